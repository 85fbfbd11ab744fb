package rpc

import (
	"context"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
)

// This entry lets the gateway start while no admission is recorded yet.
var _ = apiHandler(func(*API, context.Context, *access.RequestContext, *apiv1.DismissAdmissionRequest) (*apiv1.MeView, error) {
	return &apiv1.MeView{}, nil
}, ownDataOnly, signedIn)
