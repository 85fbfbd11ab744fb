package live

import (
	"context"
	"maps"
	"net/http"
	"sync"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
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

// viewLag says whether the views (read models) of a workspace lag behind the event log.
type viewLag struct {
	// behindSince is when the views fell behind: they contain everything up to that time. It is zero if there is no
	// lag.
	behindSince time.Time
	// code is the error code that says why the views have stopped following the event log, or "".
	code string
}

func (f viewLag) isBehind() bool { return !f.behindSince.IsZero() }

// viewLagTracker holds the last reported lag of each workspace.
type viewLagTracker struct {
	mu           sync.Mutex // guards the fields below
	byWorkspace  map[string]viewLag
	lastResponse time.Time // when the views last reported their progress; zero if they never did
}

// If workspace is empty, it returns the lag of the workspace that is furthest behind.
func (f *viewLagTracker) get(workspace string) viewLag {
	f.mu.Lock()
	defer f.mu.Unlock()

	if workspace != "" {
		return f.byWorkspace[workspace]
	}

	worstLag := viewLag{}
	for _, lag := range f.byWorkspace {
		if !lag.isBehind() {
			continue
		}
		if !worstLag.isBehind() || lag.behindSince.Before(worstLag.behindSince) {
			worstLag = lag
		}
	}

	return worstLag
}

func (f *viewLagTracker) update(report map[string]viewLag) (changed map[string]viewLag) {
	f.mu.Lock()
	defer f.mu.Unlock()

	changed = map[string]viewLag{}
	for workspace, entry := range report {
		previous := f.byWorkspace[workspace]
		if !previous.behindSince.Equal(entry.behindSince) || previous.code != entry.code {
			changed[workspace] = entry
		}
	}

	f.byWorkspace, f.lastResponse = report, time.Now()
	return changed
}

// If the service has not responded for viewsSilenceLimit, it marks every up-to-date workspace as lagging, with code as
// the reason. It returns the entries that changed.
func (f *viewLagTracker) markUnresponsive(code string, now time.Time) (changed map[string]viewLag) {
	f.mu.Lock()
	defer f.mu.Unlock()

	changed = map[string]viewLag{}
	silence := time.Since(f.lastResponse)
	if f.lastResponse.IsZero() || silence < viewsSilenceLimit {
		return changed
	}

	for workspace, entry := range f.byWorkspace {
		if !entry.isBehind() {
			changed[workspace] = viewLag{behindSince: now.Add(-silence), code: code}
		}
	}

	maps.Copy(f.byWorkspace, changed)
	return changed
}

func (h *Hub) watchFreshness() {
	ticks := time.Tick(freshnessInterval)
	for {
		ctx, cancel := context.WithTimeout(h.ctx, freshnessInterval)
		viewProgress, err := bus.Call(ctx, h.Conn, query.Progress, &apiv1.StandingRequest{})
		cancel()

		if h.ctx.Err() != nil {
			return
		}

		var changed map[string]viewLag
		if err != nil {
			changed = h.viewLags.markUnresponsive(decider.CodeOf(err), h.Now())
		} else {
			changed = h.viewLags.update(parseProgress(viewProgress))
		}

		h.broadcastFreshness(changed)
		select {
		case <-h.ctx.Done():
			return
		case <-ticks:
		}
	}
}

func parseProgress(progress *apiv1.StandingResponse) map[string]viewLag {
	report := map[string]viewLag{}
	for _, status := range progress.Standings {
		lag := viewLag{}
		if status.CurrentUntil != nil { // set only if the views lag
			lag = viewLag{behindSince: status.CurrentUntil.AsTime(), code: status.ErrorCode()}
		}
		report[status.Workspace] = lag
	}

	return report
}

func (h *Hub) broadcastFreshness(changed map[string]viewLag) {
	if len(changed) == 0 {
		return
	}

	h.mu.Lock()
	defer h.mu.Unlock()

	for workspace, lag := range changed {
		message := viewLagMessage(workspace, lag)
		for s := range h.sockets {
			if s.isSubscribedToAny(func(key topicKey) bool { return key.workspace == workspace }) {
				s.push(message)
			}
		}
	}
}

// viewLagMessage builds the WebSocket message that tells a client whether a workspace's views lag behind the event log.
// If they lag, the message has the time up to which they are complete. If they have caught up, it has no time.
func viewLagMessage(workspace string, lag viewLag) *frame {
	type body struct {
		Workspace    string `json:"workspace"`
		CurrentUntil string `json:"currentUntil,omitempty"`
		Code         string `json:"code,omitempty"`
	}
	content := body{Workspace: workspace, Code: lag.code}

	if lag.isBehind() {
		content.CurrentUntil = lag.behindSince.UTC().Format(time.RFC3339)
	}

	return newFrame(map[string]body{"standing": content})
}

// SetFreshness adds the Tavolo-Current-Until header to a response if the workspace's views lag behind the event log.
func (h *Hub) SetFreshness(header http.Header, workspace string) {
	if state := h.viewLags.get(workspace); state.isBehind() {
		header.Set(headerCurrentUntil, state.behindSince.UTC().Format(time.RFC3339))
	}
}

// HasStopped reports whether a workspace's views lag because of a fault, and not only because they are busy.
func (h *Hub) HasStopped(workspace string) bool {
	return workspace != "" && h.viewLags.get(workspace).code != ""
}
