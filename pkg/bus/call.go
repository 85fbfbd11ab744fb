package bus

import (
	"context"
	"fmt"

	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"

	"tavolo/internal/call"
	"tavolo/pkg/decider"
)

// Call sends a request to the service that handles a declared method, and returns its response. Timeouts and errors
// are those of Request. After an error the response is empty, not nil.
func Call[Req, Resp proto.Message](
	ctx context.Context, nc *nats.Conn, method call.Method[Req, Resp], request Req,
) (Resp, error) {
	response := method.Response.New().Interface().(Resp)
	return response, Request(ctx, nc, method.Subject, request, response)
}

// Endpoint is a declared method with its handler.
type Endpoint struct {
	Method  call.Description
	Handler Handler
}

// Handle binds a handler to a declared method. A request that cannot be decoded is refused with the service's own
// code, because the decoder's error could quote the request.
func Handle[Req, Resp proto.Message](
	method call.Method[Req, Resp], handle func(context.Context, Req) (Resp, error),
) Endpoint {
	unreadable := decider.Refuse(method.Service.Unreadable)

	return Endpoint{Method: method.Description, Handler: func(ctx context.Context, data []byte) ([]byte, error) {
		request := method.Request.New().Interface().(Req)
		if err := proto.Unmarshal(data, request); err != nil {
			return nil, unreadable
		}

		response, err := handle(ctx, request)
		if err != nil {
			return nil, err
		}

		return proto.Marshal(response)
	}}
}

// ServeEndpoints is Serve for declared methods. It fails if a method has two handlers.
func ServeEndpoints(nc *nats.Conn, name, version string, endpoints ...Endpoint) (stop func(), err error) {
	handlers := make(map[string]Handler, len(endpoints))
	for _, endpoint := range endpoints {
		subject := endpoint.Method.Subject
		if handlers[subject] != nil {
			return nil, fmt.Errorf("bus: serve %s: %s has two handlers", name, subject)
		}
		handlers[subject] = endpoint.Handler
	}

	return Serve(nc, name, version, handlers)
}
