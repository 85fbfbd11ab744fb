package rpc

import (
	"context"

	"tavolo/pkg/bus/call/peoplecall"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
)

// This file manages a user's notification settings, for email and other channels. The people service stores the
// addresses and sends the notifications.

func (api *API) getNotificationSettings(
	ctx context.Context, reqCtx *access.RequestContext, _ *apiv1.GetNewsRequest,
) (*apiv1.NewsView, error) {
	return api.CallPeople(ctx, peoplecall.News, &peoplev1.NewsRequest{Account: reqCtx.Account})
}

func (api *API) addNotificationChannel(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.AskForNewsRequest,
) (*apiv1.NewsView, error) {
	return api.CallPeople(ctx, peoplecall.News, &peoplev1.NewsRequest{Account: reqCtx.Account, Here: reqCtx.Device, Ask: req})
}

func (api *API) removeNotificationChannel(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.StopNewsRequest,
) (*apiv1.NewsView, error) {
	return api.CallPeople(ctx, peoplecall.News, &peoplev1.NewsRequest{Account: reqCtx.Account, Stop: req.Id})
}
