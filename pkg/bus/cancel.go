package bus

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/storage/lrucache"
)

// This file stops a query whose caller has gone. Other requests run until their timeout, because they change something.

// headerQuery carries the id by which a caller can cancel its query.
const headerQuery = "Tavolo-Query"

// cancelSubject carries the id of a query to every instance of the views. Their wildcard for queries permits it.
var cancelSubject = query.Service.Prefix + ".cancel"

// mayCancel is true for the gateway and the command line. The other services wait for a query until its timeout.
func mayCancel(nc *nats.Conn, subject string) bool {
	return query.Service.Owns(subject) && slices.Contains(grants[nc.Opts.User].Publish, query.Service.Wildcard())
}

// cancellations connects the running queries of one service with the cancellations that arrive for them.
type cancellations struct {
	mu      sync.Mutex
	running map[string]context.CancelFunc
	// early has the ids of cancelled queries that were not running, because they may still wait for their turn.
	early lrucache.Cache[string, struct{}]
}

func newCancellations() *cancellations {
	early := lrucache.New[string, struct{}](maxPendingMessages)
	return &cancellations{running: map[string]context.CancelFunc{}, early: early}
}

// watch calls cancel when the query with this id is cancelled, or at once if it already was. An empty id never is.
func (c *cancellations) watch(id string, cancel context.CancelFunc) (stop func()) {
	if id == "" {
		return func() {}
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if c.early.Remove(id) {
		cancel()
	}
	c.running[id] = cancel

	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.running, id)
	}
}

func (c *cancellations) receive(msg *nats.Msg) {
	c.mu.Lock()
	defer c.mu.Unlock()

	id := string(msg.Data)
	if cancel := c.running[id]; cancel != nil {
		cancel()
	} else {
		c.early.Add(id, struct{}{})
	}
}

func isCancelled(ctx context.Context) bool { return errors.Is(ctx.Err(), context.Canceled) }
