package rpc

import (
	"context"

	"tavolo/internal/call/peoplecall"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
)

// This file manages a user's notification settings, for email and other channels. The people service stores the
// addresses and sends the notifications.

// getNotificationSettings returns the caller's notification settings. The API calls notifications "news".
func (api *API) getNotificationSettings(
	ctx context.Context, reqCtx *access.RequestContext, _ *apiv1.GetNewsRequest,
) (*apiv1.NewsView, error) {
	return CallPeople(ctx, api, peoplecall.News, &peoplev1.NewsRequest{Account: reqCtx.Account})
}

// addNotificationChannel subscribes the caller to notifications on a channel, such as an email address.
func (api *API) addNotificationChannel(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.AskForNewsRequest,
) (*apiv1.NewsView, error) {
	return CallPeople(ctx, api, peoplecall.News, &peoplev1.NewsRequest{Account: reqCtx.Account, Ask: req})
}

// removeNotificationChannel removes one of the caller's notification channels. The people service has a single call for
// notification settings, News, whose field Stop names the channel to remove.
func (api *API) removeNotificationChannel(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.StopNewsRequest,
) (*apiv1.NewsView, error) {
	return CallPeople(ctx, api, peoplecall.News, &peoplev1.NewsRequest{Account: reqCtx.Account, Stop: req.Id})
}
