package projection

import (
	"context"
	"errors"
	"log/slog"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"tavolo/pkg/decider"
	"tavolo/pkg/eventlog"
)

// Messages for Watermill's router, which carry a batch instead of a payload, and an adapter for its log that drops
// all contents.

// batch is the content of a message.
type batch struct {
	commits []eventlog.Recorded
	failed  error // the handler's error; read after the message is nacked
}

type batchKey struct{}

func batchOf(m *message.Message) *batch { return m.Context().Value(batchKey{}).(*batch) }

// deliver sends commits through the router and waits for the outcome. It returns the handler's error.
func deliver(ctx context.Context, out chan<- *message.Message, commits []eventlog.Recorded) error {
	b := &batch{commits: commits}
	m := message.NewMessage("", nil)
	m.SetContext(context.WithValue(ctx, batchKey{}, b))

	select {
	case out <- m:
	case <-ctx.Done():
		return ctx.Err()
	}

	// The handler ends when ctx does, so wait for it: its transaction must be over when hand returns.
	select {
	case <-m.Acked():
		return nil
	case <-m.Nacked():
		return b.failed
	}
}

// keepCause is the outermost middleware. It saves the error for the follower, because the router reports only that
// a message failed, and replaces it, because the router would log its full text.
func keepCause(next message.HandlerFunc) message.HandlerFunc {
	return func(m *message.Message) ([]*message.Message, error) {
		out, err := next(m)
		if err != nil {
			b := batchOf(m)
			if b.failed = err; decider.CodeOf(err) == "" { // a panic outside Apply, caught by Recoverer
				b.failed = decider.Refuse(CodePoisoned, "seq", number(b.commits[0].Seq))
			}
			err = errFailed
		}
		return out, err
	}
}

// errFailed replaces every error that the router logs.
var errFailed = errors.New("not folded in; the follower says why")

// routerLog forwards Watermill's log lines. It keeps only names and counts, never a message. Errors become
// warnings, because the follower logs them again with their codes.
type routerLog struct{ to *slog.Logger }

func (l routerLog) write(level slog.Level, msg string, fields watermill.LogFields) {
	if !l.to.Enabled(context.Background(), level) {
		return
	}

	var attrs []slog.Attr
	for _, name := range []string{"handler_name", "topic", "count"} {
		if v, ok := fields[name]; ok {
			attrs = append(attrs, slog.Any(name, v))
		}
	}

	l.to.LogAttrs(context.Background(), level, "watermill: "+msg, attrs...)
}

func (l routerLog) Error(msg string, _ error, fields watermill.LogFields) {
	l.write(slog.LevelWarn, msg, fields)
}
func (l routerLog) Info(msg string, fields watermill.LogFields) {
	l.write(slog.LevelDebug, msg, fields)
}
func (l routerLog) Debug(string, watermill.LogFields)                {}
func (l routerLog) Trace(string, watermill.LogFields)                {}
func (l routerLog) With(watermill.LogFields) watermill.LoggerAdapter { return l }
