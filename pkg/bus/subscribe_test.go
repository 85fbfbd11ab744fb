package bus_test

import (
	"sync/atomic"
	"testing"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/announce"
	"tavolo/pkg/bus/natsserver"
)

func TestSubscription_StopWaitsForRunningHandler(t *testing.T) {
	t.Parallel()
	server := start(t, natsserver.Options{})
	gateway := connect(t, server, bus.Gateway)

	started := make(chan struct{})
	var hasReturned atomic.Bool
	subscription, err := bus.Subscribe(gateway, announce.FeedEntries, func(*nats.Msg) {
		close(started)
		waitFor(t, "Stop to unsubscribe", func() bool { return gateway.NumSubscriptions() == 0 })
		hasReturned.Store(true)
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := gateway.Flush(); err != nil {
		t.Fatal(err)
	}
	if err := connect(t, server, bus.Feeds).Publish(announce.FeedEntries, nil); err != nil {
		t.Fatal(err)
	}

	<-started
	subscription.Stop()
	if !hasReturned.Load() {
		t.Error("Stop returned while the handler was running")
	}
}
