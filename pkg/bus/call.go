package bus

import (
	"context"
	"fmt"

	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus/call"
	"tavolo/pkg/domain/decider"
)

// Call sends a request to the service that handles method, and returns the response. Timeouts and errors are as for
// Request. After an error, the response is an empty message, not nil.
func Call[Req, Resp proto.Message](
	ctx context.Context, nc *nats.Conn, method call.Method[Req, Resp], request Req,
) (Resp, error) {
	response := method.Response.New().Interface().(Resp)
	return response, Request(ctx, nc, method.Subject, request, response)
}

// Endpoint pairs a method from package call with its handler.
type Endpoint struct {
	Method  call.Description
	Handler Handler
}

// Handle returns an Endpoint that decodes the method's request, calls handle and encodes the response. If the request
// cannot be decoded, the caller gets only an error code, because the decoder's own error could quote private data.
func Handle[Req, Resp proto.Message](
	method call.Method[Req, Resp], handle func(context.Context, Req) (Resp, error),
) Endpoint {
	errUndecodable := decider.Refuse(method.Service.Unreadable)

	handler := func(ctx context.Context, data []byte) ([]byte, error) {
		request := method.Request.New().Interface().(Req)
		if err := proto.Unmarshal(data, request); err != nil {
			return nil, errUndecodable
		}

		response, err := handle(ctx, request)
		if err != nil {
			return nil, err
		}

		// The parts of a large response come from separate calls, which must give the same bytes.
		return proto.MarshalOptions{Deterministic: true}.Marshal(response)
	}

	return Endpoint{Method: method.Description, Handler: handler}
}

// ServeEndpoints is like Serve, but takes endpoints created by Handle. It fails if two endpoints have the same subject.
func ServeEndpoints(nc *nats.Conn, name, version string, endpoints ...Endpoint) (stop func(), err error) {
	handlers := make(map[string]Handler, len(endpoints))
	for _, endpoint := range endpoints {
		subject := endpoint.Method.Subject
		if handlers[subject] != nil {
			return nil, fmt.Errorf("bus: start service %s: subject %s has two handlers", name, subject)
		}
		handlers[subject] = endpoint.Handler
	}

	return Serve(nc, name, version, handlers)
}
