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

// The views keep answering queries even when they lag behind the event log. So the gateway polls their progress and
// tells clients when a response is out of date: in an HTTP header, and on WebSockets in a separate message.

const (
	// headerCurrentUntil is the response header that is set when the views lag behind the event log. Its value is the
	// time (RFC 3339) up to which the response is complete.
	headerCurrentUntil = "Tavolo-Current-Until"
	// freshnessInterval is how often the hub polls the progress of the views.
	freshnessInterval = 2 * time.Second
	// viewsSilenceLimit is how long the views service may be silent before clients hear that their data is out of date.
	viewsSilenceLimit = 3 * freshnessInterval
)

// freshness says whether the views of a workspace lag behind the event log.
type freshness struct {
	// currentUntil is the time up to which the views are complete, or zero if they are up to date.
	currentUntil time.Time
	// code is the error code that explains the lag, or "".
	code string
}

// isBehind reports whether the views lag behind the event log.
func (f freshness) isBehind() bool { return !f.currentUntil.IsZero() }

// freshnessByWorkspace holds the last reported freshness of all workspaces.
type freshnessByWorkspace struct {
	mu           sync.Mutex // guards the fields below
	byWorkspace  map[string]freshness
	lastResponse time.Time // when the views last reported their progress; zero if they never did
}

// get returns how far the read models of a workspace lag behind the event log. If workspace is empty, it returns the
// lag of the workspace that is furthest behind.
func (f *freshnessByWorkspace) get(workspace string) freshness {
	f.mu.Lock()
	defer f.mu.Unlock()

	if workspace != "" {
		return f.byWorkspace[workspace]
	}

	furthestBehind := freshness{}
	for _, entry := range f.byWorkspace {
		if !entry.isBehind() {
			continue
		}
		if !furthestBehind.isBehind() || entry.currentUntil.Before(furthestBehind.currentUntil) {
			furthestBehind = entry
		}
	}

	return furthestBehind
}

// update stores a new progress report, keyed by workspace, and returns the entries that have changed.
func (f *freshnessByWorkspace) update(report map[string]freshness) (changed map[string]freshness) {
	f.mu.Lock()
	defer f.mu.Unlock()

	changed = map[string]freshness{}
	for workspace, entry := range report {
		previous := f.byWorkspace[workspace]
		if !previous.currentUntil.Equal(entry.currentUntil) || previous.code != entry.code {
			changed[workspace] = entry
		}
	}

	f.byWorkspace, f.lastResponse = report, time.Now()
	return changed
}

// markUnresponsive handles a failed progress poll of the views service. If the service has not responded for
// viewsSilenceLimit, it marks every up-to-date workspace as lagging, with code as the reason. It returns the entries
// that changed.
func (f *freshnessByWorkspace) markUnresponsive(code string) (changed map[string]freshness) {
	f.mu.Lock()
	defer f.mu.Unlock()

	changed = map[string]freshness{}
	if f.lastResponse.IsZero() || time.Since(f.lastResponse) < viewsSilenceLimit {
		return changed
	}

	for workspace, entry := range f.byWorkspace {
		if !entry.isBehind() {
			changed[workspace] = freshness{currentUntil: f.lastResponse, code: code}
		}
	}

	maps.Copy(f.byWorkspace, changed)
	return changed
}

// watchFreshness polls the progress of the views until the hub closes. It notifies the sockets when a workspace falls
// behind or catches up.
func (h *Hub) watchFreshness() {
	tick := time.NewTicker(freshnessInterval)
	defer tick.Stop()

	for {
		ctx, cancel := context.WithTimeout(h.ctx, freshnessInterval)
		progress, err := bus.Call(ctx, h.Conn, query.Progress, &apiv1.StandingRequest{})
		cancel()

		if h.ctx.Err() != nil {
			return
		}

		var changed map[string]freshness
		if err != nil {
			changed = h.freshness.markUnresponsive(decider.CodeOf(err))
		} else {
			changed = h.freshness.update(parseProgress(progress))
		}

		h.broadcastFreshness(changed)
		select {
		case <-h.ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// parseProgress converts the views service's progress report into a map from workspace id to how far that workspace's
// views lag.
func parseProgress(progress *apiv1.StandingResponse) map[string]freshness {
	report := map[string]freshness{}
	for _, status := range progress.Standings { // one for each workspace
		entry := freshness{}
		if status.CurrentUntil != nil { // the views lag; Unverified is the error code if they have stopped
			entry = freshness{currentUntil: status.CurrentUntil.AsTime(), code: status.Unverified}
		}
		report[status.Workspace] = entry
	}

	return report
}

// broadcastFreshness tells clients that the views of their workspace have fallen behind the event log or have caught
// up. changed is keyed by workspace id.
func (h *Hub) broadcastFreshness(changed map[string]freshness) {
	if len(changed) == 0 {
		return
	}

	h.mu.Lock()
	defer h.mu.Unlock()

	for workspace, entry := range changed {
		message := freshnessFrame(workspace, entry)
		for s := range h.sockets {
			if s.isSubscribedToAny(func(key topicKey) bool { return key.workspace == workspace }) {
				s.push(message)
			}
		}
	}
}

// freshnessFrame builds the WebSocket message that tells a client whether a workspace's views lag behind the event log.
// The protocol calls it "standing". A message without currentUntil means that the views have caught up.
func freshnessFrame(workspace string, state freshness) *frame {
	type body struct {
		Workspace    string `json:"workspace"`
		CurrentUntil string `json:"currentUntil,omitempty"`
		Code         string `json:"code,omitempty"`
	}
	content := body{Workspace: workspace, Code: state.code}

	if state.isBehind() {
		content.CurrentUntil = state.currentUntil.UTC().Format(time.RFC3339)
	}

	return newFrame(map[string]body{"standing": content})
}

// SetFreshness adds the Tavolo-Current-Until header to a response if the workspace's views lag behind the event log.
func (h *Hub) SetFreshness(header http.Header, workspace string) {
	if state := h.freshness.get(workspace); state.isBehind() {
		header.Set(headerCurrentUntil, state.currentUntil.UTC().Format(time.RFC3339))
	}
}
