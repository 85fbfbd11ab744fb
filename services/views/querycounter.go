package views

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Warm-up after a start: the views open the tables of every department and compute its readings. Client queries go
// first.

// maxWarmUpDelay is the longest delay of the warm-up of one department in favour of queries. Without the limit,
// constant queries about one meeting would delay all others.
const maxWarmUpDelay = 200 * time.Millisecond

// warm reads every department once after the start, so that the first query finds open tables and cached readings.
func (v *Views) warm() {
	v.mu.RLock()
	workspaces := slices.Sorted(maps.Keys(v.stores))
	v.mu.RUnlock()

	s := &evidenceQuery{ListRoleLedgerRequest: &apiv1.ListRoleLedgerRequest{}, who: evidence.Strict, asOf: v.clock()}
	for _, ws := range workspaces {
		v.running.waitForIdle(v.ctx, maxWarmUpDelay)
		_, err := v.readingOf(v.ctx, s, ws)
		if err == nil {
			_, err = v.aggregates(v.ctx, s, department{workspace: ws}, evidence.ByWorkspace, 0, true)
		}

		if err != nil {
			if v.ctx.Err() == nil {
				v.logger.Warn("views: the readings of a workspace could not be made after the start", "workspace", ws, "error", err)
			}
			return
		}
	}
}

// queryCounter counts the running queries.
type queryCounter struct {
	mu   sync.Mutex // guards the fields below
	n    int
	rest chan struct{} // closed when n returns to 0; nil if no goroutine waits
}

// during counts a query while answer runs.
func (a *queryCounter) during(answer bus.Handler) bus.Handler {
	return func(ctx context.Context, data []byte) ([]byte, error) {
		a.mu.Lock()
		a.n++
		a.mu.Unlock()
		defer a.leave()
		return answer(ctx, data)
	}
}

func (a *queryCounter) leave() {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.n--; a.n == 0 && a.rest != nil {
		close(a.rest)
		a.rest = nil
	}
}

// waitForIdle waits until no query is running, but no longer than most.
func (a *queryCounter) waitForIdle(ctx context.Context, most time.Duration) {
	a.mu.Lock()
	if a.n == 0 {
		a.mu.Unlock()
		return
	}

	if a.rest == nil {
		a.rest = make(chan struct{})
	}

	rest := a.rest
	a.mu.Unlock()

	late := time.NewTimer(most)
	defer late.Stop()

	select {
	case <-rest:
	case <-late.C:
	case <-ctx.Done():
	}
}
