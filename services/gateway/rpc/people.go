package rpc

import (
	"context"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/internal/call"
	"tavolo/internal/call/peoplecall"
	"tavolo/pkg/bus"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
)

// readOnlyPeopleCalls are the subjects of requests to the people service that change no sign-in and no permission.
var readOnlyPeopleCalls = []string{
	peoplecall.Me.Subject, peoplecall.ListDevices.Subject, peoplecall.ListInvitations.Subject,
	peoplecall.ListGrants.Subject, peoplecall.ViewInvitation.Subject, peoplecall.News.Subject,
	peoplecall.ListPasskeys.Subject, peoplecall.BeginPasskey.Subject, peoplecall.CheckPasskey.Subject,
}

// CallPeople sends a request to the people service, without authorization. If it may change a sign-in or a permission,
// the change holds from the next request on.
func CallPeople[Req, Resp proto.Message](
	ctx context.Context, api *API, method call.Method[Req, Resp], req Req,
) (Resp, error) {
	if !slices.Contains(readOnlyPeopleCalls, method.Subject) {
		defer api.Guard.ForgetCallers()
	}
	return bus.Call(ctx, api.Conn, method, req)
}

// toPeople returns a handler that passes its request on to the people service.
func toPeople[Req, Resp proto.Message](method call.Method[Req, Resp]) handler[Req, Resp] {
	return func(api *API, ctx context.Context, _ *access.RequestContext, req Req) (Resp, error) {
		return CallPeople(ctx, api, method, req)
	}
}

// changeAccount sends a request to the people service, and returns the signed-in account afterwards.
func changeAccount[Req, Resp proto.Message](
	ctx context.Context, api *API, method call.Method[Req, Resp], req Req,
) (*apiv1.MeView, error) {
	if _, err := CallPeople(ctx, api, method, req); err != nil {
		return nil, err
	}
	return api.getMe(ctx, access.FromContext(ctx), nil)
}
