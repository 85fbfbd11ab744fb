package clerk

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/message/router/middleware"
)

// The two handlers share Watermill's router, a subscriber that hands out one message at a time, and a logger that
// omits message contents.

const (
	// retries is how often a handler is retried at once, before its message is delayed: enough for a short
	// interruption of the ledger's connection.
	retries = 2
	// firstRetry is the wait before the first retry. It doubles each time.
	firstRetry = 200 * time.Millisecond
	// maxRetryTime is after how long no further retry starts. Since a request takes at most bus.RequestTimeout, and
	// so does a read, a delivery ends before ackWait.
	maxRetryTime = 20 * time.Second
	// firstPause and longestPause bound the wait of a source after an error. The wait doubles each time.
	firstPause   = 250 * time.Millisecond
	longestPause = 30 * time.Second
)

const (
	keySubject  = "subject"
	keySequence = "sequence"
)

func newRouter(logger *slog.Logger) (*message.Router, error) {
	router, err := message.NewRouter(message.RouterConfig{CloseTimeout: closeTimeout}, routerLog{logger})
	if err != nil {
		return nil, err
	}

	retry := middleware.Retry{
		MaxRetries: retries, InitialInterval: firstRetry, Multiplier: 2, MaxInterval: longestPause,
		MaxElapsedTime: maxRetryTime,
		ShouldRetry: func(p middleware.RetryParams) bool {
			var early *earlyError
			return !errors.As(p.Err, &early)
		},
	}

	// Recoverer is the inner one: it turns panics into errors, which are then retried.
	router.AddMiddleware(retry.Middleware, middleware.Recoverer)
	return router, nil
}

// source delivers one message at a time. The next one follows only after settle reports success for the current
// one.
type source interface {
	// next waits for a message. It returns an error only when ctx ends.
	next(ctx context.Context) (*message.Message, error)
	// finish reports whether the handler succeeded with the last message from next.
	finish(ctx context.Context, done bool)
}

// subscriber turns a source into a Watermill subscriber.
type subscriber struct{ source }

// Subscribe delivers messages until ctx ends. Each message has the context of the subscription, and its handler
// must stop when this ends.
func (s subscriber) Subscribe(ctx context.Context, _ string) (<-chan *message.Message, error) {
	out := make(chan *message.Message)
	go func() {
		defer close(out)

		for {
			m, err := s.next(ctx)
			if err != nil {
				return
			}

			m.SetContext(ctx)
			out <- m // the router receives until the channel is closed

			select {
			case <-m.Acked():
				s.finish(ctx, true)
			case <-m.Nacked():
				s.finish(ctx, false)
			}
		}
	}()

	return out, nil
}

// Close does nothing: a subscription ends with its context.
func (s subscriber) Close() error { return nil }

// pause is a wait that doubles each time.
type pause struct{ last time.Duration }

func (p *pause) wait(ctx context.Context) {
	p.last = min(max(firstPause, 2*p.last), longestPause)
	timer := time.NewTimer(p.last)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
	}
}

// routerLog passes Watermill's log lines on. It keeps only the names and counts among their fields, and the type of
// a panic, because messages and panic texts may contain personal data.
type routerLog struct{ to *slog.Logger }

func (l routerLog) write(level slog.Level, msg string, fields watermill.LogFields, more ...slog.Attr) {
	attrs := more
	for _, name := range []string{"handler_name", "topic", "message_uuid", "count"} {
		if v, ok := fields[name]; ok {
			attrs = append(attrs, slog.Any(name, v))
		}
	}
	l.to.LogAttrs(context.Background(), level, "clerk: watermill: "+msg, attrs...)
}

func (l routerLog) Error(msg string, err error, fields watermill.LogFields) {
	var early *earlyError
	var panicked middleware.RecoveredPanicError
	switch {
	case errors.As(err, &early):
		l.write(slog.LevelDebug, msg, fields, slog.String("error", err.Error()))
	case errors.As(err, &panicked):
		l.write(slog.LevelError, msg, fields, slog.String("panic", fmt.Sprintf("%T", panicked.V)), slog.String("stack", panicked.Stacktrace))
	default:
		l.write(slog.LevelError, msg, fields, slog.Any("error", err))
	}
}

func (l routerLog) Info(msg string, fields watermill.LogFields) {
	l.write(slog.LevelDebug, msg, fields)
}
func (l routerLog) Debug(string, watermill.LogFields)                {}
func (l routerLog) Trace(string, watermill.LogFields)                {}
func (l routerLog) With(watermill.LogFields) watermill.LoggerAdapter { return l }
