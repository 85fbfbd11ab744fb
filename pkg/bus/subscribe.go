package bus

import (
	"fmt"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/ops/inflight"
)

// Subscription passes the messages of a subject to a handler, one at a time.
type Subscription struct {
	nats     *nats.Subscription
	handlers inflight.Gate
}

// Subscribe calls handle for each message on subject, which may have wildcards, until Stop.
func Subscribe(nc *nats.Conn, subject string, handle nats.MsgHandler) (*Subscription, error) {
	const noQueueGroup = ""
	return subscribeInGroup(nc, subject, noQueueGroup, handle)
}

func subscribeInGroup(nc *nats.Conn, subject, queueGroup string, handle nats.MsgHandler) (*Subscription, error) {
	s := &Subscription{}
	handleUntilStop := func(msg *nats.Msg) {
		if s.handlers.Enter() {
			defer s.handlers.Leave()
			handle(msg)
		}
	}

	var err error
	if s.nats, err = nc.QueueSubscribe(subject, queueGroup, handleUntilStop); err != nil {
		return nil, fmt.Errorf("bus: subscribe to %s: %w", subject, err)
	}
	return s, nil
}

// Stop ends the subscription. Unlike the library's Unsubscribe, it waits for a running handler, so the handler must not
// call it. It may be called more than once, and on nil.
func (s *Subscription) Stop() {
	if s == nil {
		return
	}

	_ = s.nats.Unsubscribe() // fails only if the subscription or its connection has ended already
	s.handlers.Drain()
}
