package edge

import (
	"context"
	"io"
	"net/http"
)

// holdings are what one request has taken from the limits that all share. Only its own goroutine uses them.
type holdings struct {
	hasSlot       bool // in Edge.queue
	hasUnreadBody bool
	releases      []func()
}

type holdingsKey struct{}

// holdingsFrom panics for a request that has not passed Edge.Wrap.
func holdingsFrom(ctx context.Context) *holdings { return ctx.Value(holdingsKey{}).(*holdings) }

func (h *holdings) release() {
	for _, release := range h.releases {
		release()
	}
}

// lendSlot frees the request's slot until takeBack, so that requests which wait for their sender or for the budget
// cannot fill all slots.
func (e *Edge) lendSlot(held *holdings) (takeBack func()) {
	if !held.hasSlot {
		return func() {}
	}

	<-e.queue.slots
	return func() { e.queue.slots <- struct{}{} }
}

// discardBody sends the response, and then reads the rest of the body until its deadline. Closing the connection
// earlier would reset it, and a client that is still sending would lose the response.
func discardBody(w http.ResponseWriter, r *http.Request) {
	if http.NewResponseController(w).Flush() == nil {
		_, _ = io.Copy(io.Discard, r.Body)
	}
}
