// Package feedcall declares the requests to the feeds service.
package feedcall

import (
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/emptypb"

	"tavolo/pkg/bus/call"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Service describes the NATS API of the feeds service, which publishes decisions to subscribers.
var Service = &call.Service{Prefix: "feeds", Unreadable: "query/unreadable"}

// The methods that manage feed subscriptions and read their entries.
var (
	Subscribe         = declare[*feedv1.SubscribeRequest, *feedv1.Subscription]("subscribe")
	ListSubscriptions = declare[*feedv1.SubscriptionsRequest, *feedv1.SubscriptionsResponse]("subscriptions")
	Revoke            = declare[*feedv1.SubscriptionRequest, *feedv1.Subscription]("revoke")
	// Pull returns the feed entries of the subscription that the request's access token belongs to.
	Pull = declare[*feedv1.PullRequest, *feedv1.PullResponse]("pull")
	// Entries returns feed entries without an access token, for public feeds and for those who manage subscriptions.
	Entries = declare[*feedv1.EntriesRequest, *feedv1.PullResponse]("entries")
	// WithdrawnVotes lists the votes that a version up to 1.0.0 has published, and that wait for their meeting since.
	WithdrawnVotes = declare[*feedv1.WithdrawnVotesRequest, *feedv1.WithdrawnVotesResponse]("withdrawn_votes")
)

// The methods that manage webhooks. A dead letter is a feed entry whose delivery failed permanently; Replay sends those
// entries again.
var (
	AddWebhook    = declare[*feedv1.WebhookRequest, *feedv1.WebhookAdded]("add_webhook")
	TestWebhook   = declare[*feedv1.WebhookActRequest, *feedv1.WebhookTested]("test_webhook")
	EnableWebhook = declare[*feedv1.WebhookActRequest, *feedv1.Webhook]("enable")
	// EndWebhook deletes a webhook. A WebhookActRequest holds the id of the webhook to act on.
	EndWebhook  = declare[*feedv1.WebhookActRequest, *feedv1.WebhookEnded]("end_webhook")
	DeadLetters = declare[*feedv1.WebhookActRequest, *feedv1.DeadLettersResponse]("dead_letters")
	Replay      = declare[*feedv1.WebhookActRequest, *feedv1.ReplayResponse]("replay")
	// Keys returns the public key that verifies the signatures of webhook requests.
	Keys = declare[*feedv1.KeysRequest, *feedv1.KeysResponse]("keys")
)

// Check refuses if the key of the feeds is damaged, or a stored value cannot be decrypted.
var Check = declare[*emptypb.Empty, *emptypb.Empty]("check")

// The methods for summaries by e-mail.
var (
	// Follow stores an address, and sends it a link to confirm.
	Follow = declare[*feedv1.FollowRequest, *feedv1.FollowResponse]("follow")
	// FollowLink confirms or ends the summaries to which a link belongs.
	FollowLink = declare[*feedv1.FollowLinkRequest, *feedv1.FollowLinkResponse]("follow_link")
)

func declare[Request, Response proto.Message](name string, flags ...call.Flag) call.Method[Request, Response] {
	return call.Declare[Request, Response](Service, name, flags...)
}
