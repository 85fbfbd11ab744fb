// Package wrongcalls has the mistakes that typed calls turn into compile errors.
package wrongcalls

import (
	"context"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
)

func getSession(context.Context, *apiv1.GetSessionRequest) (*apiv1.SessionView, error) {
	return nil, nil
}

func calls(ctx context.Context, request *apiv1.GetSessionRequest) (session *apiv1.SessionView, err error) {
	session, err = bus.Call(ctx, nil, query.GetSession, request)
	session, err = bus.Call(ctx, nil, query.GetSesion, request)                       // wrong
	_, err = bus.Call(ctx, nil, query.GetDecision, request)                           // wrong
	session, err = bus.Call(ctx, nil, query.GetDecision, &apiv1.GetDecisionRequest{}) // wrong

	bus.Handle(query.GetSession, getSession)
	bus.Handle(query.GetDecision, getSession) // wrong

	session, err = rpc.GetSession.Call(ctx, nil, request)
	session, err = rpc.GetSesion.Call(ctx, nil, request)                       // wrong
	session, err = rpc.GetDecision.Call(ctx, nil, &apiv1.GetDecisionRequest{}) // wrong

	return session, err
}
