package bus

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/micro"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
)

// Requests, and the encoding of refusals: the code travels in the micro framework's error header, the arguments as
// JSON in the header Tavolo-Args. Request thus returns the same *decider.Refusal that the Handler returned, and
// errors.Is works across the network.

const (
	// RequestTimeout is the timeout of a Request whose context has no deadline.
	RequestTimeout = 10 * time.Second
	// headerArgs carries a refusal's arguments as a JSON object of strings.
	headerArgs = "Tavolo-Args"
	// headerCorrelation carries the id that identifies one request across all services.
	headerCorrelation = "Tavolo-Correlation"
	// headerTimeout carries how many milliseconds the caller still waits, so that the service does not work past
	// that time.
	headerTimeout = "Tavolo-Timeout"
	// headerKnownSequence carries the sequence of WithKnownSequence.
	headerKnownSequence = "Tavolo-Known"
	// HeaderCalm marks an announcement of the views about frequent changes only, such as ballots and raised hands.
	// Clients may delay it and show several together.
	HeaderCalm = "Tavolo-Calm"
)

// Refusals of the bus itself.
const (
	// CodeUnavailable: no instance of the service responds. The request was not executed; retrying is safe.
	// Argument service.
	CodeUnavailable = "bus/unavailable"
	// CodeTimeout: no response in time. The service may have executed the request. Argument service.
	CodeTimeout = "bus/timeout"
	// CodeInternal: the service failed and logged the reason. Argument service.
	CodeInternal = "bus/internal"
	// CodeTooLarge: the request is larger than MaxPayload. Nothing was sent. Arguments service; size and most, in KiB.
	CodeTooLarge = "bus/too-large"
)

type correlationKey struct{}

// WithCorrelation returns a context whose requests carry id. Their handlers read it with Correlation.
func WithCorrelation(ctx context.Context, id string) context.Context {
	return context.WithValue(ctx, correlationKey{}, id)
}

// Correlation returns the id that WithCorrelation or a received request put into ctx, or "".
func Correlation(ctx context.Context) string {
	id, _ := ctx.Value(correlationKey{}).(string)
	return id
}

type knownSequenceKey struct{}

// WithKnownSequence returns a context whose requests tell the handler that the caller has cached the response as of
// this sequence of the log. The handler may then omit parts that have not changed since.
func WithKnownSequence(ctx context.Context, sequence uint64) context.Context {
	return context.WithValue(ctx, knownSequenceKey{}, sequence)
}

// KnownSequence returns the sequence that WithKnownSequence or a received request put into ctx, or 0.
func KnownSequence(ctx context.Context) uint64 {
	sequence, _ := ctx.Value(knownSequenceKey{}).(uint64)
	return sequence
}

// Request sends req on a subject and reads the response into resp. It waits until ctx's deadline, or
// RequestTimeout without one, but never longer than AnswerWithin.
//
// A refusal by the service is returned as the same *decider.Refusal. The bus itself refuses with CodeUnavailable,
// CodeTimeout, CodeInternal or CodeTooLarge. If ctx was cancelled, the error wraps ctx's error too. A subject
// outside the caller's grant ends as CodeTimeout, because the server reports the violation only to the
// connection's error handler.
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
	msg.Header.Set(headerTimeout, strconv.FormatInt(max(1, timeout.Milliseconds()), 10))

	if id := Correlation(ctx); id != "" {
		msg.Header.Set(headerCorrelation, id)
	}
	if sequence := KnownSequence(ctx); sequence > 0 {
		msg.Header.Set(headerKnownSequence, strconv.FormatUint(sequence, 10))
	}

	send := requestOnce
	if isRepeatable(subject) {
		send = requestRepeatedly
	}

	response, err := send(ctx, nc, msg)
	if err != nil {
		return err
	}

	if err := proto.Unmarshal(response.Data, resp); err != nil {
		return fmt.Errorf("%w: decode the response to %s as %s",
			decider.Refuse(CodeInternal, "service", serviceForSubject(subject)),
			subject, resp.ProtoReflect().Descriptor().Name())
	}

	return nil
}

// requestOnce sends a request and returns its response, or the refusal of the service or of the bus.
func requestOnce(ctx context.Context, nc *nats.Conn, m *nats.Msg) (*nats.Msg, error) {
	response, err := nc.RequestMsgWithContext(ctx, m)
	if errors.Is(err, nats.ErrMaxPayload) {
		const kiB = 1 << 10
		sizeKiB := (m.Size() + kiB - 1) / kiB // rounded up
		return nil, fmt.Errorf("%w: %w", decider.Refuse(CodeTooLarge, "service", serviceForSubject(m.Subject),
			"size", strconv.Itoa(sizeKiB), "most", strconv.Itoa(MaxPayload/kiB)), err)
	}
	if err != nil {
		return nil, requestError(m.Subject, err)
	}
	if code := response.Header.Get(micro.ErrorCodeHeader); code != "" {
		return nil, readRefusal(code, response.Header)
	}

	return response, nil
}

func requestError(subject string, err error) error {
	code := CodeTimeout // the request may have been executed
	if errors.Is(err, nats.ErrNoResponders) || errors.Is(err, nats.ErrConnectionClosed) ||
		errors.Is(err, nats.ErrReconnectBufExceeded) {
		code = CodeUnavailable // nothing was sent
	}

	return fmt.Errorf("%w: %w", decider.Refuse(code, "service", serviceForSubject(subject)), err)
}

// writeRefusal writes a refusal into the headers of a response. The framework requires a description; the code
// serves as its own.
func writeRefusal(h nats.Header, r *decider.Refusal) {
	h.Set(micro.ErrorCodeHeader, r.Code)
	h.Set(micro.ErrorHeader, r.Code)
	if len(r.Args) > 0 {
		args, _ := json.Marshal(r.Args) // a map of strings always marshals
		h.Set(headerArgs, string(args))
	}
}

// readRefusal reads the refusal that writeRefusal wrote. It drops arguments that it cannot decode.
func readRefusal(code string, h nats.Header) *decider.Refusal {
	r := &decider.Refusal{Code: code}
	if args := h.Get(headerArgs); args != "" {
		if json.Unmarshal([]byte(args), &r.Args) != nil {
			r.Args = nil
		}
	}
	return r
}
