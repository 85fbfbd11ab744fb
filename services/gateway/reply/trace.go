package reply

import (
	"context"
	"sync/atomic"

	"tavolo/pkg/domain/decider"
)

// Trace collects what the log needs to know of a request. A page's queries write to it in parallel.
type Trace struct {
	isSecret atomic.Bool
	refusal  atomic.Pointer[decider.Refusal]
}

type traceKey struct{}

// WithTrace begins the trace of a request.
func WithTrace(ctx context.Context) (context.Context, *Trace) {
	trace := &Trace{}
	return context.WithValue(ctx, traceKey{}, trace), trace
}

// TraceOf returns the trace of a request. Work outside a request gets one that no one reads.
func TraceOf(ctx context.Context) *Trace {
	if trace, ok := ctx.Value(traceKey{}).(*Trace); ok {
		return trace
	}
	return &Trace{}
}

// MarkSecret keeps the request out of the log, because its time alone could tell who sent it.
func (t *Trace) MarkSecret() { t.isSecret.Store(true) }

// IsSecret reports whether MarkSecret was called.
func (t *Trace) IsSecret() bool { return t.isSecret.Load() }

// FailedService returns the service that the request's last refusal names, or "".
func (t *Trace) FailedService() string {
	if refusal := t.refusal.Load(); refusal != nil {
		return refusal.Args["service"]
	}
	return ""
}
