package bus

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/micro"

	"tavolo/pkg/bus/call"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/ops/inflight"
	"tavolo/pkg/storage/failedwrites"
)

// This file serves requests with the NATS micro framework, which provides discovery, statistics and queue groups. The
// framework handles the requests of an endpoint sequentially. Serve instead runs each in its own goroutine, because the
// ledger's throughput depends on many commands sharing one disk sync.

const (
	// Concurrency is the maximum number of requests that one Serve handles at once. Further requests wait in order. The
	// limit bounds memory, and exceeds the 64 concurrent clients that the event log's group commit is designed for.
	Concurrency = 128
	// maxPendingMessages is the maximum number of requests that wait at an endpoint. Further requests are dropped and
	// time out, because a longer queue could not be served within RequestTimeout anyway.
	maxPendingMessages = 4096
	// maxPendingBytes is the maximum total size of the requests that wait at an endpoint.
	maxPendingBytes = 64 << 20
	// lastResponsesTimeout limits how long a stop waits until the server has the last responses. The services stop one
	// after another, and must all end within the minute that systemd allows, also if the server does not respond.
	lastResponsesTimeout = 2 * time.Second
)

// Handler handles one request. ctx ends at the caller's timeout, and for a query also when the caller has gone. It
// carries the request's Correlation and Subject. A *decider.Refusal in the returned error's chain is sent to the
// caller; any other error is logged here and sent as CodeInternal.
type Handler func(ctx context.Context, data []byte) ([]byte, error)

// Serve starts a service with the given name and semantic version, which handles the subjects in endpoints (wildcards
// are allowed). Instances with the same name form a queue group, so each request reaches one of them.
//
// stop makes the service reject new requests with CodeUnavailable, and waits until the running requests are answered.
// It may be called more than once.
//
// If a handler panics, the caller gets CodeInternal, and the log entry omits the request. A request whose reply subject
// is not an inbox is dropped, because a caller could otherwise make this service publish on a subject that the caller
// may not use.
func Serve(nc *nats.Conn, name, version string, endpoints map[string]Handler) (stop func(), err error) {
	s := &dispatcher{nc: nc, name: name, semaphore: make(chan struct{}, Concurrency), cancellations: newCancellations()}
	if s.micro, err = micro.AddService(nc, micro.Config{Name: name, Version: version, QueueGroup: name}); err != nil {
		return nil, fmt.Errorf("bus: register service %s: %w", name, err)
	}

	for _, subject := range slices.Sorted(maps.Keys(endpoints)) {
		handler := endpoints[subject]
		onRequest := micro.HandlerFunc(func(request micro.Request) { s.startRequest(request, handler) })
		err := s.micro.AddEndpoint(endpointName(subject), onRequest,
			micro.WithEndpointSubject(subject), micro.WithEndpointPendingLimits(maxPendingMessages, maxPendingBytes))
		if err != nil {
			_ = s.micro.Stop()
			return nil, fmt.Errorf("bus: subscribe service %s to subject %s: %w", name, subject, err)
		}
	}

	if name == Views {
		if s.cancelSubscription, err = Subscribe(nc, cancelSubject, s.cancellations.receive); err != nil {
			s.stop()
			return nil, err
		}
	}

	if err := nc.Flush(); err != nil { // returns when the server has registered the subscriptions
		s.stop()
		return nil, fmt.Errorf("bus: wait for NATS to register the subscriptions of service %s: %w", name, err)
	}

	return s.stop, nil
}

func endpointName(subject string) string {
	return strings.NewReplacer(".", "-", "*", "any", ">", "all").Replace(subject)
}

// dispatcher runs the requests of one service concurrently and sends their responses.
type dispatcher struct {
	nc        *nats.Conn
	name      string // of the service
	micro     micro.Service
	semaphore chan struct{} // holds one token for each running request

	cancellations      *cancellations
	cancelSubscription *Subscription // nil in a service without queries

	requests inflight.Gate
}

// startRequest blocks while the maximum number of requests is running, so that further requests wait in the queue of
// the NATS micro framework.
func (s *dispatcher) startRequest(request micro.Request, handler Handler) {
	if !isInbox(request.Reply()) { // the caller could otherwise make this service publish on a forbidden subject
		slog.Warn("bus: dropped a request whose reply subject is not an inbox",
			"service", s.name, "subject", request.Subject())
		return
	}

	if request.Headers().Get(headerFailedWrites) != "" {
		handler = func(ctx context.Context, _ []byte) ([]byte, error) { return nil, failedwrites.Check(ctx, s.nc) }
	}

	s.semaphore <- struct{}{}
	if !s.requests.Enter() {
		<-s.semaphore
		s.respond(request, nil, decider.Refuse(CodeUnavailable, "service", s.name))
		return
	}

	go func() {
		defer s.releaseRequest()
		response, err := s.handle(parseMetadata(request), request.Data(), handler)
		s.respond(request, response, err)
	}()
}

func (s *dispatcher) releaseRequest() {
	<-s.semaphore
	s.requests.Leave()
}

// metadata holds the subject and the parsed headers of a request. The handler receives them through its context.
type metadata struct {
	subject, correlation string
	timeout              time.Duration // how long the caller still waits
	knownSequence        uint64        // event log sequence of the caller's cached response, or 0
	member               string        // the value of headerMember
	audience             string        // the value of headerAudience
	queryID              string        // the value of headerQuery
	caughtUp             bool
}

// A missing or invalid timeout becomes RequestTimeout.
func parseMetadata(r micro.Request) metadata {
	meta := metadata{subject: r.Subject(), correlation: r.Headers().Get(headerCorrelation), timeout: RequestTimeout}
	meta.member, meta.audience = r.Headers().Get(headerMember), r.Headers().Get(headerAudience)
	meta.queryID, meta.caughtUp = r.Headers().Get(headerQuery), r.Headers().Get(headerCaughtUp) != ""
	if cachedSeq := r.Headers().Get(headerKnownSequence); cachedSeq != "" {
		meta.knownSequence, _ = strconv.ParseUint(cachedSeq, 10, 64)
	}

	timeoutMillis, err := strconv.ParseInt(r.Headers().Get(headerTimeout), 10, 32)
	if err == nil && timeoutMillis > 0 {
		const maxTimeout = AnswerWithin // the NATS server drops later responses
		meta.timeout = min(time.Duration(timeoutMillis)*time.Millisecond, maxTimeout)
	}

	return meta
}

// requestContext is the context that a Handler gets. It holds all of a request's metadata in one value, to avoid
// allocating a nested context for each.
type requestContext struct {
	context.Context
	metadata
}

// Value provides the request's metadata, and passes other keys to the parent context.
func (c requestContext) Value(key any) any {
	switch key.(type) {
	case correlationKey:
		return c.correlation
	case cachedSequenceKey:
		return c.knownSequence
	case memberKey:
		return c.member
	case caughtUpKey:
		return c.caughtUp
	}

	return c.Context.Value(key)
}

// handle runs handler with the caller's timeout. The returned error is nil or a *decider.Refusal, an error with a code
// that the caller may see. handle replaces panics and other errors with CodeInternal or CodeTimeout, and logs those
// that are unexpected.
func (s *dispatcher) handle(meta metadata, request []byte, handler Handler) (response []byte, err error) {
	timeoutCtx, cancel := context.WithTimeout(context.Background(), meta.timeout)
	defer cancel()

	stopWatching := s.cancellations.watch(meta.queryID, cancel)
	defer stopWatching()
	if isCancelled(timeoutCtx) {
		return nil, decider.Refuse(CodeTimeout, "service", s.name)
	}

	ctx := call.WithAudience(requestContext{timeoutCtx, meta}, meta.audience)
	defer func() {
		if panicValue := recover(); panicValue != nil {
			// The panic's text may quote the request, so the log contains only its type and the stack.
			slog.Error("bus: handler panicked", "service", s.name, "subject", meta.subject, "correlation", meta.correlation,
				"panic", fmt.Sprintf("%T", panicValue), "stack", string(debug.Stack()))
			response, err = nil, decider.Refuse(CodeInternal, "service", s.name)
		}
	}()

	response, err = handler(ctx, request)

	switch _, isRefusal := errors.AsType[*decider.Refusal](err); {
	case err == nil || isRefusal:
		return response, err
	case errors.Is(err, context.DeadlineExceeded), isCancelled(ctx):
		return nil, decider.Refuse(CodeTimeout, "service", s.name)
	case timeoutCtx.Err() != nil: // the timeout can surface as another error, such as a closed transaction
		slog.Warn("bus: handler ran out of time", "service", s.name, "subject", meta.subject,
			"correlation", meta.correlation, "error", err)
		return nil, decider.Refuse(CodeTimeout, "service", s.name)
	default:
		slog.Error("bus: handler failed", "service", s.name, "subject", meta.subject,
			"correlation", meta.correlation, "error", err)
		return nil, decider.Refuse(CodeInternal, "service", s.name)
	}
}

// respond does not use request.Respond, which must not be called after the framework's callback has returned.
func (s *dispatcher) respond(request micro.Request, data []byte, err error) {
	response := nats.NewMsg(request.Reply())
	response.Data = data

	if refusal, ok := errors.AsType[*decider.Refusal](err); ok {
		response.Data = nil
		writeRefusal(response.Header, refusal)
	}

	s.fit(request, response)
	if err := s.nc.PublishMsg(response); err != nil {
		slog.Error("bus: failed to send response", "service", s.name, "subject", request.Subject(),
			"bytes", len(response.Data), "error", err)
	}
}

func (s *dispatcher) stop() {
	s.requests.Close()
	if err := s.micro.Stop(); err != nil {
		slog.Error("bus: failed to stop service", "service", s.name, "error", err)
	}

	s.requests.Drain()
	s.cancelSubscription.Stop()
	failedwrites.AwaitRetests(s.nc)

	if s.nc.IsConnected() {
		_ = s.nc.FlushTimeout(lastResponsesTimeout) // a caller whose response is lost repeats its request
	}
}

// isInbox reports whether a reply subject is the inbox of a known service, that is _INBOX_<service>.<id>. It also
// accepts the prefix "_R_.", which the server substitutes for the inbox when a request crosses NATS accounts.
func isInbox(reply string) bool {
	if strings.HasPrefix(reply, "_R_.") {
		return true
	}
	serviceAndID, hasInboxPrefix := strings.CutPrefix(reply, inboxPrefix(""))
	service, _, hasID := strings.Cut(serviceAndID, ".")
	_, isKnownService := grants[service]
	return hasInboxPrefix && hasID && isKnownService
}
