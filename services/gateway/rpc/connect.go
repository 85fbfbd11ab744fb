package rpc

import (
	"cmp"
	"context"
	"net/http"
	"strings"

	"connectrpc.com/connect"

	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
)

// headerCommandID is the HTTP header in which a client may choose the id of a command, so that a retry after a broken
// connection is idempotent. The response echoes the id.
const headerCommandID = "Tavolo-Command-Id"

// IsProcedure reports whether a path belongs to an RPC.
func IsProcedure(path string) bool { return strings.HasPrefix(path, "/"+access.APIPackage+".") }

// Handler returns the Connect handler for an API method. It refuses the caller before it reads the body.
func (api *API) Handler(method *Method) http.Handler {
	idempotency := connect.IdempotencyUnknown
	if method.ReadOnly() {
		idempotency = connect.IdempotencyNoSideEffects
	}

	limit := method.BodyLimit(api.Limits)
	handler := connect.NewUnaryHandler(method.Procedure,
		func(ctx context.Context, r *connect.Request[envelope]) (*connect.Response[envelope], error) {
			return api.serveConnect(ctx, method, r)
		},
		connect.WithSchema(method.Descriptor),
		connect.WithIdempotency(idempotency),
		connect.WithRequestInitializer(func(_ connect.Spec, message any) error {
			message.(*envelope).Message = method.requestType.New().Interface()
			return nil
		}),
		connect.WithReadMaxBytes(int(limit.Bytes)), // for a compressed message in the address
		connect.WithCompressMinBytes(reply.MinBytesToCompress),
		connect.WithCodec(jsonCodec{"json"}), connect.WithCodec(jsonCodec{"json; charset=utf-8"}),
		connect.WithCodec(binaryCodec{}),
	)

	return api.Replies.Serve(func(w http.ResponseWriter, r *http.Request) error {
		if err := api.admit(w, r, method, limit); err != nil {
			id, _ := commandID(method, r.Header) // a faulty id is not echoed
			setCommandID(w.Header(), id)
			return err
		}
		handler.ServeHTTP(w, r)
		return nil
	})
}

// serveConnect authorizes and executes one decoded Connect request, and sets the response headers and cookie. The id of
// a command is echoed in a header, also after an error.
func (api *API) serveConnect(
	ctx context.Context, method *Method, r *connect.Request[envelope],
) (*connect.Response[envelope], error) {
	cmdID, idErr := commandID(method, r.Header())
	toConnectError := func(err error) error {
		connectErr := api.Replies.ConnectError(ctx, r.Header(), err)
		setCommandID(connectErr.Meta(), cmdID)
		return connectErr
	}
	ctx, offlineErr := api.withOfflineEntry(ctx, method, r.Header())
	if err := cmp.Or(idErr, offlineErr, r.Msg.decodeErr); err != nil {
		return nil, toConnectError(err)
	}

	reqCtx := access.FromContext(ctx)
	req := access.NewRequest(reqCtx.Caller, method.Method, r.Msg.Message)
	req.WrittenIn = r.Header().Get(headerWrittenIn)
	result, err := api.run(ctx, method, req, cmdID)
	if err != nil {
		return nil, toConnectError(method.nameField(req.Message, err))
	}
	api.addSentences(ctx, req.Message, result, r.Header())

	response := connect.NewResponse(&envelope{Message: result})
	setCommandID(response.Header(), cmdID)
	if method.isQuery {
		api.SetFreshness(response.Header(), req.Target().Workspace)
	}
	if reqCtx.Cookie != nil {
		response.Header().Set("Set-Cookie", reqCtx.Cookie.String())
	}

	return response, nil
}
