// Package messaging connects Tavolo's services to Watermill's router.
//
// A service registers its handlers once, at startup. Any number of goroutines can then deliver messages to a handler
// through its Subscriber: commits of the event log (FollowLog), messages of a work queue (ConsumeQueue), or the
// service's own messages (Deliver). Each goroutine delivers one message at a time, so its messages keep their order,
// and a slow message delays no other goroutine.
package messaging

import (
	"context"
	"strconv"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/message/router/middleware"
)

// Handler handles the messages of a Subscriber. Handle must return soon after the message's context ends.
type Handler struct {
	Name       string
	Subscriber *Subscriber
	Handle     message.NoPublishHandlerFunc
	// Middleware wraps Handle. A panic in Handle reaches it as an error.
	Middleware message.HandlerMiddleware
}

// StartRouter runs the handlers in a Watermill router until stop is called. The caller must finish all deliveries
// before calling stop.
func StartRouter(log Logger, handlers ...Handler) (stop func()) {
	router := message.NewDefaultRouter(log)
	for _, handler := range handlers {
		topic := handler.Name // only for the logs: Subscriber ignores the topic
		router.AddConsumerHandler(handler.Name, topic, handler.Subscriber, handler.Handle).
			AddMiddleware(handler.Middleware, middleware.Recoverer)
	}

	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		_ = router.Run(context.Background()) // fails only if it runs twice or if Subscribe fails
	}()
	<-router.Running()

	return func() {
		if err := router.Close(); err != nil {
			log.Error("failed to close the Watermill message router", err, nil)
		}
		<-stopped
	}
}

// Subscriber is a Watermill subscriber for one handler.
type Subscriber struct{ messages chan *message.Message }

func NewSubscriber() *Subscriber { return &Subscriber{make(chan *message.Message)} }

// Subscribe implements message.Subscriber. The channel receives the messages passed to Deliver, and is closed when ctx
// ends.
func (s *Subscriber) Subscribe(ctx context.Context, _ string) (<-chan *message.Message, error) {
	context.AfterFunc(ctx, func() { close(s.messages) })
	return s.messages, nil
}

// Close does nothing: the subscription ends with its context.
func (s *Subscriber) Close() error { return nil }

// Deliver passes msg to the handler with the context ctx, waits until it is handled, and reports whether the handler
// succeeded. The router logs the handler's error.
func (s *Subscriber) Deliver(ctx context.Context, msg *message.Message) (acked bool) {
	msg.SetContext(ctx)
	s.messages <- msg

	select {
	case <-msg.Acked():
		return true
	case <-msg.Nacked():
		return false
	}
}

// SetNumber stores a number in the metadata of a message.
func SetNumber(msg *message.Message, key string, n uint64) {
	msg.Metadata.Set(key, strconv.FormatUint(n, 10))
}

// Number returns the number that SetNumber stored under key, or 0.
func Number(msg *message.Message, key string) uint64 {
	n, _ := strconv.ParseUint(msg.Metadata.Get(key), 10, 64)
	return n
}
