package rpc

import (
	"context"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/access"
)

// Feed methods: administrators and facilitators let associations follow the decisions of an initiative. The feeds
// service stores the subscriptions. The gateway creates the token, returns it once and keeps only its hash, and
// authorizes the caller. files/feeds.go serves the feeds.

// feedMethods maps the name of each method to its implementation, like accountMethods.
var feedMethods = map[protoreflect.Name]accountMethod{
	"CreateSubscription": adaptAccount((*API).createSubscription),
	"ListSubscriptions":  adaptAccount((*API).listSubscriptions),
	"RevokeSubscription": adaptAccount((*API).revokeSubscription),
	"AddWebhook":         adaptAccount((*API).addWebhook),
	"TestWebhook": adaptAccount(func(
		api *API, ctx context.Context, v *access.RequestContext, q *apiv1.TestWebhookRequest,
	) (*feedv1.WebhookTested, error) {
		return onWebhook(ctx, api, v, "test_webhook", &feedv1.WebhookActRequest{Webhook: q.Webhook}, &feedv1.WebhookTested{})
	}),
	"EnableWebhook": adaptAccount(func(
		api *API, ctx context.Context, v *access.RequestContext, q *apiv1.EnableWebhookRequest,
	) (*feedv1.Webhook, error) {
		return onWebhook(ctx, api, v, "enable", &feedv1.WebhookActRequest{Webhook: q.Webhook}, &feedv1.Webhook{})
	}),
	"EndWebhook": adaptAccount(func(
		api *API, ctx context.Context, v *access.RequestContext, q *apiv1.EndWebhookRequest,
	) (*apiv1.EndWebhookResponse, error) {
		_, err := onWebhook(ctx, api, v, "end_webhook", &feedv1.WebhookActRequest{Webhook: q.Webhook}, &feedv1.WebhookEnded{})
		return &apiv1.EndWebhookResponse{}, err
	}),
	"ListDeadLetters": adaptAccount(func(
		api *API, ctx context.Context, v *access.RequestContext, q *apiv1.ListDeadLettersRequest,
	) (*feedv1.DeadLettersResponse, error) {
		return onWebhook(
			ctx, api, v, "dead_letters", &feedv1.WebhookActRequest{Webhook: q.Webhook}, &feedv1.DeadLettersResponse{},
		)
	}),
	"ReplayDeadLetters": adaptAccount(func(
		api *API, ctx context.Context, v *access.RequestContext, q *apiv1.ReplayDeadLettersRequest,
	) (*feedv1.ReplayResponse, error) {
		return onWebhook(
			ctx, api, v, "replay", &feedv1.WebhookActRequest{Webhook: q.Webhook, Numbers: q.Numbers}, &feedv1.ReplayResponse{},
		)
	}),
	"ListEntries": adaptAccount((*API).listEntries),
}

// Feeds sends a request to the feeds service.
func (api *API) Feeds(ctx context.Context, verb string, req, answer proto.Message) error {
	return bus.Request(ctx, api.Conn, "feeds."+verb, req, answer)
}

// requireManager refuses an unknown subscription and one that the caller may not manage with the same code.
func (api *API) requireManager(ctx context.Context, v *access.RequestContext, q *feedv1.SubscriptionsRequest) error {
	var found feedv1.SubscriptionsResponse
	if q.Id != "" || q.Webhook != "" { // without either, the query would return all subscriptions
		if err := api.Feeds(ctx, "subscriptions", q, &found); err != nil {
			return err
		}
	}

	if len(found.Subscriptions) != 1 || !v.ManagesScope(found.Subscriptions[0].Scope) {
		return decider.Refuse("feeds/unknown")
	}

	return nil
}

func onWebhook[A proto.Message](
	ctx context.Context, api *API, v *access.RequestContext, verb string, q *feedv1.WebhookActRequest, answer A,
) (A, error) {
	if err := api.requireManager(ctx, v, &feedv1.SubscriptionsRequest{Webhook: q.Webhook}); err != nil {
		return answer, err
	}
	return answer, api.Feeds(ctx, verb, q, answer)
}

func (api *API) createSubscription(
	ctx context.Context, v *access.RequestContext, q *apiv1.CreateSubscriptionRequest,
) (*apiv1.SubscriptionMade, error) {
	if !v.ManagesScope(q.Scope) {
		return nil, decider.Refuse("gateway/not-permitted", "method", "CreateSubscription")
	}

	made := &apiv1.SubscriptionMade{Token: access.NewSecret(access.TokenBytes), Subscription: &feedv1.Subscription{}}
	return made, api.Feeds(
		ctx, "subscribe",
		&feedv1.SubscribeRequest{Scope: q.Scope, Label: q.Label, Days: q.Days, Token: access.HashSecret(made.Token)},
		made.Subscription,
	)
}

func (api *API) listSubscriptions(
	ctx context.Context, v *access.RequestContext, _ *apiv1.ListSubscriptionsRequest,
) (*apiv1.ListSubscriptionsResponse, error) {
	var all feedv1.SubscriptionsResponse
	err := api.Feeds(ctx, "subscriptions", &feedv1.SubscriptionsRequest{}, &all)
	theirs := slices.DeleteFunc(all.Subscriptions, func(s *feedv1.Subscription) bool { return !v.ManagesScope(s.Scope) })
	return &apiv1.ListSubscriptionsResponse{Subscriptions: theirs}, err
}

func (api *API) revokeSubscription(
	ctx context.Context, v *access.RequestContext, q *apiv1.RevokeSubscriptionRequest,
) (*feedv1.Subscription, error) {
	if err := api.requireManager(ctx, v, &feedv1.SubscriptionsRequest{Id: q.Subscription}); err != nil {
		return nil, err
	}
	answer := &feedv1.Subscription{}
	return answer, api.Feeds(ctx, "revoke", &feedv1.SubscriptionRequest{Id: q.Subscription}, answer)
}

func (api *API) addWebhook(
	ctx context.Context, v *access.RequestContext, q *apiv1.AddWebhookRequest,
) (*feedv1.WebhookAdded, error) {
	if err := api.requireManager(ctx, v, &feedv1.SubscriptionsRequest{Id: q.Subscription}); err != nil {
		return nil, err
	}
	answer := &feedv1.WebhookAdded{}
	return answer, api.Feeds(
		ctx, "add_webhook", &feedv1.WebhookRequest{Subscription: q.Subscription, Url: q.Url, After: q.After}, answer,
	)
}

func (api *API) listEntries(
	ctx context.Context, v *access.RequestContext, q *apiv1.ListEntriesRequest,
) (*apiv1.ListEntriesResponse, error) {
	if !v.ManagesScope(q.Scope) {
		return nil, decider.Refuse("gateway/not-permitted", "method", "ListEntries")
	}
	var page feedv1.PullResponse
	err := api.Feeds(ctx, "entries", &feedv1.EntriesRequest{Scope: q.Scope, After: q.After, Limit: q.Limit}, &page)
	return &apiv1.ListEntriesResponse{Entries: page.Entries, CompleteTo: page.CompleteTo, More: page.More}, err
}
