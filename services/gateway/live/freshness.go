package live

import (
	"context"
	"maps"
	"net/http"
	"sync"
	"time"

	"tavolo/internal/call/query"
	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Freshness of responses, and readiness. Views that stopped or are behind still answer
// queries. So the gateway polls their progress and reports when responses are not current:
// in a header, and on live sockets in a separate message.

const (
	// headerCurrentUntil is the time (RFC 3339) up to which a response shows the
	// record; it is missing if the response is current.
	headerCurrentUntil = "Tavolo-Current-Until"
	// freshnessInterval is the polling interval. After silenceLimit without a response the views count as behind.
	freshnessInterval = 2 * time.Second
	silenceLimit      = 3 * freshnessInterval
)

// freshness is the freshness of a workspace's views.
type freshness struct {
	currentUntil time.Time // zero: they are current
	code         string    // a stable code, or ""
}

// freshnessByWorkspace holds the last reported freshness of all workspaces.
type freshnessByWorkspace struct {
	mu           sync.Mutex // guards the fields below
	byWorkspace  map[string]freshness
	lastResponse time.Time // time of the last response; zero: none yet
}

// ofWorkspace returns the freshness of a workspace, or for "" the oldest of all.
func (a *freshnessByWorkspace) ofWorkspace(workspace string) freshness {
	a.mu.Lock()
	defer a.mu.Unlock()

	if workspace != "" {
		return a.byWorkspace[workspace]
	}

	oldest := freshness{}
	for _, one := range a.byWorkspace {
		if !one.currentUntil.IsZero() && (oldest.currentUntil.IsZero() || one.currentUntil.Before(oldest.currentUntil)) {
			oldest = one
		}
	}

	return oldest
}

// update stores a new report and returns the workspaces that changed.
func (a *freshnessByWorkspace) update(now map[string]freshness) (changed map[string]freshness) {
	a.mu.Lock()
	defer a.mu.Unlock()

	changed = map[string]freshness{}
	for ws, one := range now {
		if was := a.byWorkspace[ws]; !was.currentUntil.Equal(one.currentUntil) || was.code != one.code {
			changed[ws] = one
		}
	}

	a.byWorkspace, a.lastResponse = now, time.Now()
	return changed
}

// markSilent records that the views did not respond. After silenceLimit,
// everything they show counts as old as their last response.
func (a *freshnessByWorkspace) markSilent(why string) (changed map[string]freshness) {
	a.mu.Lock()
	defer a.mu.Unlock()

	changed = map[string]freshness{}
	if a.lastResponse.IsZero() || time.Since(a.lastResponse) < silenceLimit {
		return changed
	}

	for ws, one := range a.byWorkspace {
		if one.currentUntil.IsZero() {
			changed[ws] = freshness{a.lastResponse, why}
		}
	}

	maps.Copy(a.byWorkspace, changed)
	return changed
}

// watchFreshness polls the views until the hub closes, and sends changes to the sockets.
func (h *Hub) watchFreshness() {
	tick := time.NewTicker(freshnessInterval)
	defer tick.Stop()

	for {
		ctx, cancel := context.WithTimeout(h.ctx, freshnessInterval)
		answer, err := bus.Call(ctx, h.Conn, query.Progress, &apiv1.StandingRequest{})
		cancel()

		if h.ctx.Err() != nil {
			return
		}

		var changed map[string]freshness
		if err != nil {
			changed = h.freshness.markSilent(decider.CodeOf(err))
		} else {
			changed = h.freshness.update(freshnessIn(answer))
		}

		h.broadcastFreshness(changed)
		select {
		case <-h.ctx.Done():
			return
		case <-tick.C:
		}
	}
}

func freshnessIn(answer *apiv1.StandingResponse) map[string]freshness {
	now := map[string]freshness{}
	for _, s := range answer.Standings {
		one := freshness{}
		if s.CurrentUntil != nil {
			one = freshness{s.CurrentUntil.AsTime(), s.Unverified}
		}
		now[s.Workspace] = one
	}

	return now
}

func (h *Hub) broadcastFreshness(changed map[string]freshness) {
	if len(changed) == 0 {
		return
	}

	h.mu.Lock()
	defer h.mu.Unlock()

	for ws, one := range changed {
		f := freshnessFrame(ws, one)
		for s := range h.sockets {
			if s.followsWorkspace(ws) {
				s.push(f)
			}
		}
	}
}

// followsWorkspace reports whether the socket has a subscription in a workspace.
func (s *socket) followsWorkspace(workspace string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	for key := range s.topics {
		if key.workspace == workspace {
			return true
		}
	}

	return false
}

// freshnessFrame builds the message about freshness; without currentUntil the views are current again.
func freshnessFrame(workspace string, a freshness) *frame {
	type body struct {
		Workspace    string `json:"workspace"`
		CurrentUntil string `json:"currentUntil,omitempty"`
		Code         string `json:"code,omitempty"`
	}
	b := body{Workspace: workspace, Code: a.code}

	if !a.currentUntil.IsZero() {
		b.CurrentUntil = a.currentUntil.UTC().Format(time.RFC3339)
	}

	return newFrame(map[string]body{"standing": b})
}

// SetFreshness sets the header with the freshness of a response.
func (h *Hub) SetFreshness(header http.Header, workspace string) {
	if a := h.freshness.ofWorkspace(workspace); !a.currentUntil.IsZero() {
		header.Set(headerCurrentUntil, a.currentUntil.UTC().Format(time.RFC3339))
	}
}
