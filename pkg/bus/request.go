package bus

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/micro"
	"github.com/nats-io/nuid"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus/call"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/failedwrites"
)

// This file sends requests and encodes refusals (errors with a stable code). A refusal's code travels in the micro
// framework's error header, and its arguments as JSON in the header Tavolo-Args. Request thus returns a
// *decider.Refusal equal to the one that the Handler returned, and errors.Is works across the network.

const (
	// RequestTimeout is the timeout of a Request whose context has no deadline.
	RequestTimeout = 10 * time.Second
	// headerArgs carries a refusal's arguments as a JSON object of strings.
	headerArgs = "Tavolo-Args"
	// headerCorrelation carries the id that identifies one request across all services.
	headerCorrelation = "Tavolo-Correlation"
	// headerTimeout carries the caller's remaining timeout in milliseconds, so that the service can stop working when
	// the caller gives up.
	headerTimeout = "Tavolo-Timeout"
	// headerKnownSequence carries the event log sequence of the response that the caller has cached, so that the
	// service can omit unchanged parts.
	headerKnownSequence = "Tavolo-Known"
	// headerMember says that a member reads the response. Its value is memberPrefix and the member's pseudonym, if any.
	headerMember, memberPrefix = "Tavolo-Member", "@"
	// headerAudience carries the place of the response's reader.
	headerAudience = "Tavolo-Audience"
	// headerCaughtUp asks the views to answer only when they have every commit that the log has.
	headerCaughtUp = "Tavolo-Caught-Up"
	// headerFailedWrites asks a service for its failed writes, in place of the response to the request.
	headerFailedWrites = "Tavolo-Failed-Writes"
	// HeaderCalm is the NATS header that means "not urgent". Subscribers may debounce a change notification that has
	// it. It is set for frequent events such as ballots and raised hands.
	HeaderCalm = "Tavolo-Calm"
)

// The error codes of the bus itself. Each has the argument "service".
const (
	// CodeUnavailable means that no instance of the service is reachable. The request was not executed, so retrying is
	// safe.
	CodeUnavailable = "bus/unavailable"
	// CodeTimeout means that no response arrived in time. The service may have executed the request.
	CodeTimeout = "bus/timeout"
	// CodeInternal means that the service failed. The reason is in the service's log.
	CodeInternal = "bus/internal"
	// CodeTooLarge means that the request exceeds MaxPayload and was not sent. The arguments "size" and "most" give its
	// size and the limit in KiB.
	CodeTooLarge = "bus/too-large"
	// CodeResponseTooLarge means that the service executed the request, but its response exceeds MaxResponse, or one
	// message if the request is no query. Its arguments are those of CodeTooLarge.
	CodeResponseTooLarge = "bus/response-too-large"
)

type correlationKey struct{}

// WithCorrelation returns a context that attaches a correlation id to every request sent with it. Handlers read the id
// with Correlation.
func WithCorrelation(ctx context.Context, id string) context.Context {
	return context.WithValue(ctx, correlationKey{}, id)
}

// Correlation returns the id that WithCorrelation or a received request put into ctx, or "".
func Correlation(ctx context.Context) string {
	id, _ := ctx.Value(correlationKey{}).(string)
	return id
}

// cachedSequenceKey is the context key for the event log sequence at which the caller cached its last response.
type cachedSequenceKey struct{}

// WithKnownSequence returns a context whose requests tell the handler that the caller has a cached response as of the
// given event log sequence. The handler may then omit the parts that have not changed since.
func WithKnownSequence(ctx context.Context, sequence uint64) context.Context {
	return context.WithValue(ctx, cachedSequenceKey{}, sequence)
}

// KnownSequence returns the event log sequence at which the caller cached its last response, or 0 if it has none. The
// value comes from WithKnownSequence or from the header of a received request.
func KnownSequence(ctx context.Context) uint64 {
	sequence, _ := ctx.Value(cachedSequenceKey{}).(uint64)
	return sequence
}

type memberKey struct{}

// ForMember returns a context whose queries are answered without other people's sides. participant is the reader's
// pseudonym, or empty if several members share the response.
func ForMember(ctx context.Context, participant string) context.Context {
	return context.WithValue(ctx, memberKey{}, memberPrefix+participant)
}

// WithAllSides undoes ForMember.
func WithAllSides(ctx context.Context) context.Context {
	return context.WithValue(ctx, memberKey{}, "")
}

// Member returns the reader that ForMember or a received request put into ctx.
func Member(ctx context.Context) (participant string, ok bool) {
	value, _ := ctx.Value(memberKey{}).(string)
	return strings.CutPrefix(value, memberPrefix)
}

type caughtUpKey struct{}

// WithCaughtUp returns a context whose queries about one workspace see every command that has got its receipt.
func WithCaughtUp(ctx context.Context) context.Context {
	return context.WithValue(ctx, caughtUpKey{}, true)
}

// CaughtUp reports whether ctx, or that of a received request, comes from WithCaughtUp.
func CaughtUp(ctx context.Context) bool { return ctx.Value(caughtUpKey{}) == true }

// Request sends req on a subject and decodes the response into resp. It waits until the deadline of ctx, or for
// RequestTimeout if there is none, but never longer than AnswerWithin.
//
// If the service rejects the request, the error is the service's *decider.Refusal. Failures of the bus have the code
// CodeUnavailable, CodeTimeout, CodeInternal, CodeTooLarge or CodeResponseTooLarge. If ctx was cancelled, the error also
// wraps ctx.Err().
// Publishing on a subject without permission results in CodeTimeout, because the server reports the violation only to
// the connection's error handler.
func Request(ctx context.Context, nc *nats.Conn, subject string, req, resp proto.Message) error {
	data, err := proto.Marshal(req)
	if err != nil {
		return fmt.Errorf("bus: encode request for %s: %w", subject, err)
	}

	timeout := RequestTimeout
	if deadline, ok := ctx.Deadline(); ok {
		timeout = min(time.Until(deadline), AnswerWithin)
	}

	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	msg := nats.NewMsg(subject)
	msg.Data = data
	timeoutMillis := max(1, timeout.Milliseconds()) // the service would ignore 0
	msg.Header.Set(headerTimeout, strconv.FormatInt(timeoutMillis, 10))

	if id := Correlation(ctx); id != "" {
		msg.Header.Set(headerCorrelation, id)
	}
	if sequence := KnownSequence(ctx); sequence > 0 {
		msg.Header.Set(headerKnownSequence, strconv.FormatUint(sequence, 10))
	}
	if participant, ok := Member(ctx); ok {
		msg.Header.Set(headerMember, memberPrefix+participant)
	}
	if place := call.Audience(ctx); place != "" {
		msg.Header.Set(headerAudience, place)
	}
	if CaughtUp(ctx) {
		msg.Header.Set(headerCaughtUp, "1")
	}
	if failedwrites.IsInquiry(ctx) {
		msg.Header.Set(headerFailedWrites, "1")
	}

	send := requestOnce
	if isRepeatable(subject) {
		send = requestRepeatedly
	}

	response, err := requestWhole(ctx, nc, msg, send)
	if err != nil {
		return err
	}

	if err := proto.Unmarshal(response, resp); err != nil {
		return fmt.Errorf("%w: the response on subject %s is not a valid %s message",
			decider.Refuse(CodeInternal, "service", serviceForSubject(subject)),
			subject, resp.ProtoReflect().Descriptor().Name())
	}

	return nil
}

func requestOnce(ctx context.Context, nc *nats.Conn, msg *nats.Msg) (*nats.Msg, error) {
	if mayCancel(nc, msg.Subject) {
		id := nuid.Next()
		msg = withHeader(msg, headerQuery, id)
		defer func() {
			if ctx.Err() != nil {
				_ = nc.Publish(cancelSubject, []byte(id)) // if this is lost, the query ends at its timeout
			}
		}()
	}

	response, err := nc.RequestMsgWithContext(ctx, msg)
	if errors.Is(err, nats.ErrMaxPayload) {
		tooLarge := decider.Refuse(CodeTooLarge, "service", serviceForSubject(msg.Subject),
			"size", kibibytes(msg.Size()), "most", kibibytes(MaxPayload))
		return nil, fmt.Errorf("%w: the request exceeds the NATS message size limit and was not sent: %w", tooLarge, err)
	}
	if err != nil {
		return nil, requestError(msg.Subject, err)
	}
	if code := response.Header.Get(micro.ErrorCodeHeader); code != "" {
		return nil, readRefusal(code, response.Header)
	}

	return response, nil
}

// withHeader returns a copy of msg, because attempts to send it can overlap.
func withHeader(msg *nats.Msg, name, value string) *nats.Msg {
	header := maps.Clone(msg.Header)
	header.Set(name, value)
	return &nats.Msg{Subject: msg.Subject, Header: header, Data: msg.Data}
}

// requestError wraps an error of the NATS client with CodeUnavailable if the request was certainly not delivered, and
// otherwise with CodeTimeout.
func requestError(subject string, err error) error {
	code := CodeTimeout // the request may have been executed
	if errors.Is(err, nats.ErrNoResponders) || errors.Is(err, nats.ErrConnectionClosed) ||
		errors.Is(err, nats.ErrReconnectBufExceeded) {
		code = CodeUnavailable // nothing was sent
	}

	refusal := decider.Refuse(code, "service", serviceForSubject(subject))
	return fmt.Errorf("%w: the NATS request to this service got no response: %w", refusal, err)
}

// writeRefusal stores a refusal (an error code with arguments) in the headers of a response. The NATS micro framework
// also requires an error description, so the code is repeated there.
func writeRefusal(header nats.Header, refusal *decider.Refusal) {
	header.Set(micro.ErrorCodeHeader, refusal.Code)
	header.Set(micro.ErrorHeader, refusal.Code)
	if len(refusal.Args) > 0 {
		args, _ := json.Marshal(refusal.Args) // a map of strings always marshals
		header.Set(headerArgs, string(args))
	}
}

func readRefusal(code string, header nats.Header) *decider.Refusal {
	refusal := &decider.Refusal{Code: code}
	if argsJSON := header.Get(headerArgs); argsJSON != "" {
		if err := json.Unmarshal([]byte(argsJSON), &refusal.Args); err != nil {
			refusal.Args = nil
		}
	}
	return refusal
}
