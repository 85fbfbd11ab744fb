package monitor

import (
	"context"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
)

const (
	// proxyCheckTimeout is shorter than the second that a proxy should wait for a check.
	proxyCheckTimeout = 800 * time.Millisecond
	// proxyCheckValidity is how long a result is reused, because anyone may ask.
	proxyCheckValidity = 200 * time.Millisecond
)

type proxyCheck struct {
	mu        sync.Mutex // guards the fields below, and is held during a check
	detours   []*nats.Conn
	passed    bool
	checkedAt time.Time
}

// AddDetour gives ReachesCluster a connection of the operator that stays with one server of the cluster.
func (m *Monitor) AddDetour(nc *nats.Conn) {
	m.proxyCheck.mu.Lock()
	defer m.proxyCheck.mu.Unlock()
	m.proxyCheck.detours = append(m.proxyCheck.detours, nc)
}

// ReachesCluster reports whether this machine reaches what a meeting needs: most servers of the cluster, and the
// views. While the views are stopped it asks only for the servers. The proxy would otherwise give up all gateways, which
// keep requests waiting during a restart, and show /status if none follows.
func (m *Monitor) ReachesCluster() bool {
	check := &m.proxyCheck
	check.mu.Lock()
	defer check.mu.Unlock()

	if time.Since(check.checkedAt) > proxyCheckValidity {
		ctx, cancel := context.WithTimeout(context.Background(), proxyCheckTimeout)
		defer cancel()

		hasMajority := make(chan bool, 1)
		go func() { hasMajority <- bus.ReachesMajority(ctx, m.Cluster) }()
		missesViews := len(check.detours) > 0 && bus.IsCutOffFrom(bus.Views, m.Cluster, check.detours, proxyCheckTimeout)
		check.passed, check.checkedAt = <-hasMajority && !missesViews, time.Now()
	}
	return check.passed
}
