package rpc

import (
	"cmp"
	"context"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call"
	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/feedcall"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
)

// This file manages feed subscriptions, with which administrators and facilitators let outside associations follow an
// initiative's decisions. The feeds service stores the subscriptions. The gateway authorizes the caller and creates the
// token, which is returned once and stored only as a hash. files/feeds.go serves the feeds themselves.

// requireManager returns feeds/unknown both for a missing subscription and for a forbidden one, so that the error does
// not reveal which subscriptions exist.
func (api *API) requireManager(ctx context.Context, filter *feedv1.SubscriptionsRequest) error {
	if filter.Id == "" && filter.Webhook == "" { // an empty filter would return all subscriptions
		return decider.Refuse("feeds/unknown")
	}

	list, err := bus.Call(ctx, api.Conn, feedcall.ListSubscriptions, filter)
	if err != nil {
		return err
	}
	if len(list.Subscriptions) != 1 || !access.CallerFrom(ctx).ManagesWebhooksOf(list.Subscriptions[0]) {
		return decider.Refuse("feeds/unknown")
	}

	return nil
}

// callOnWebhook sends a request about a webhook to the feeds service, after checking that the caller manages the
// webhook's subscription. entriesToReplay has the numbers of undelivered feed entries; only the method Replay uses it.
func (api *API) callOnWebhook[Resp proto.Message](
	ctx context.Context, method call.Method[*feedv1.WebhookActRequest, Resp], webhook string,
	entriesToReplay ...uint64,
) (response Resp, err error) {
	if err := api.requireManager(ctx, &feedv1.SubscriptionsRequest{Webhook: webhook}); err != nil {
		return response, err
	}
	return bus.Call(ctx, api.Conn, method, &feedv1.WebhookActRequest{Webhook: webhook, Numbers: entriesToReplay})
}

// Only the token's hash is stored.
func (api *API) createSubscription(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.CreateSubscriptionRequest,
) (*apiv1.SubscriptionMade, error) {
	if !reqCtx.ManagesScope(req.Scope) {
		return nil, access.NotPermitted(apipath.FeedServiceCreateSubscription)
	}

	token := NewToken()
	subscription, err := bus.Call(ctx, api.Conn, feedcall.Subscribe, &feedv1.SubscribeRequest{
		Scope: req.Scope, Label: req.Label, Days: req.Days, UntilRevoked: req.UntilRevoked, Token: access.HashSecret(token),
	})
	if err == nil && reqCtx.Account != "" {
		_, err = api.CallPeople(ctx, peoplecall.NoteSubscription, &peoplev1.NoteSubscriptionRequest{
			Subscription: subscription.Id, Scope: req.Scope, Account: reqCtx.Account,
		})
	}

	return &apiv1.SubscriptionMade{Token: token, Subscription: subscription}, err
}

func (api *API) listSubscriptions(
	ctx context.Context, reqCtx *access.RequestContext, _ *apiv1.ListSubscriptionsRequest,
) (*apiv1.ListSubscriptionsResponse, error) {
	list, err := bus.Call(ctx, api.Conn, feedcall.ListSubscriptions, &feedv1.SubscriptionsRequest{Id: reqCtx.Subscription})
	return &apiv1.ListSubscriptionsResponse{Subscriptions: list.Subscriptions}, err
}

func (api *API) revokeSubscription(
	ctx context.Context, _ *access.RequestContext, req *apiv1.RevokeSubscriptionRequest,
) (*feedv1.Subscription, error) {
	if err := api.requireManager(ctx, &feedv1.SubscriptionsRequest{Id: req.Subscription}); err != nil {
		return nil, err
	}
	return bus.Call(ctx, api.Conn, feedcall.Revoke, &feedv1.SubscriptionRequest{Id: req.Subscription})
}

func (api *API) addWebhook(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.AddWebhookRequest,
) (*feedv1.WebhookAdded, error) {
	subscription := cmp.Or(req.Subscription, reqCtx.Subscription)
	if err := api.requireManager(ctx, &feedv1.SubscriptionsRequest{Id: subscription}); err != nil {
		return nil, err
	}
	return bus.Call(ctx, api.Conn, feedcall.AddWebhook, &feedv1.WebhookRequest{
		Subscription: subscription, Url: req.Url, After: req.After,
	})
}

func (api *API) testWebhook(
	ctx context.Context, _ *access.RequestContext, req *apiv1.TestWebhookRequest,
) (*feedv1.WebhookTested, error) {
	return api.callOnWebhook(ctx, feedcall.TestWebhook, req.Webhook)
}

func (api *API) enableWebhook(
	ctx context.Context, _ *access.RequestContext, req *apiv1.EnableWebhookRequest,
) (*feedv1.Webhook, error) {
	return api.callOnWebhook(ctx, feedcall.EnableWebhook, req.Webhook)
}

func (api *API) endWebhook(
	ctx context.Context, _ *access.RequestContext, req *apiv1.EndWebhookRequest,
) (*apiv1.EndWebhookResponse, error) {
	_, err := api.callOnWebhook(ctx, feedcall.EndWebhook, req.Webhook)
	return &apiv1.EndWebhookResponse{}, err
}

func (api *API) listDeadLetters(
	ctx context.Context, _ *access.RequestContext, req *apiv1.ListDeadLettersRequest,
) (*feedv1.DeadLettersResponse, error) {
	return api.callOnWebhook(ctx, feedcall.DeadLetters, req.Webhook)
}

func (api *API) replayDeadLetters(
	ctx context.Context, _ *access.RequestContext, req *apiv1.ReplayDeadLettersRequest,
) (*feedv1.ReplayResponse, error) {
	return api.callOnWebhook(ctx, feedcall.Replay, req.Webhook, req.Numbers...)
}

// listEntries returns one page of a feed of decisions. req.Scope selects the decisions, and the caller must manage that
// scope.
func (api *API) listEntries(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.ListEntriesRequest,
) (*apiv1.ListEntriesResponse, error) {
	if !reqCtx.ManagesScope(req.Scope) {
		return nil, access.NotPermitted(apipath.FeedServiceListEntries)
	}

	page, err := bus.Call(ctx, api.Conn, feedcall.Entries, &feedv1.EntriesRequest{
		Scope: req.Scope, After: req.After, Limit: req.Limit,
	})

	return &apiv1.ListEntriesResponse{Entries: page.Entries, CompleteTo: page.CompleteTo, More: page.More}, err
}
