package feeds

import (
	"database/sql"
	"slices"
	"strconv"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/sqlq"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// The limits apply to each department separately, and there is no overall limit, so that one department cannot use up
// what others need. Only subscriptions that are neither revoked nor expired count, together with their webhooks.

const (
	// subscriptionsPerWorkspace limits the active subscriptions of a department. It suffices for a dozen associations
	// with two tokens each. That holds even while old and new tokens overlap.
	subscriptionsPerWorkspace = 50
	// webhooksPerWorkspace limits the webhooks of a department, because each webhook has a goroutine. For example, an
	// installation with 61 departments needs at most 3,050 goroutines for them.
	webhooksPerWorkspace = 50
	// webhooksPerSubscription limits the webhooks of one subscription. It leaves room to add a webhook before removing
	// its predecessor.
	webhooksPerSubscription = 10
)

// activeSubscription is a subscription that is neither revoked nor expired, with its number of webhooks.
type activeSubscription struct {
	id           string
	workspaces   map[string]bool
	webhookCount int
}

// scopeWorkspaces returns the workspaces against whose quotas of subscriptions and webhooks a subscription counts. A
// scope that lists no workspace covers the whole installation. All subscriptions with such a scope share one extra
// quota, under the key "".
func scopeWorkspaces(scope *feedv1.FeedScope) map[string]bool {
	workspaces := map[string]bool{}
	for _, place := range scope.GetPlaces() {
		workspaces[place.Workspace] = true
	}

	if len(workspaces) == 0 {
		workspaces[""] = true
	}

	return workspaces
}

func (s *Service) listActiveSubscriptions(tx sqlq.Conn) ([]activeSubscription, error) {
	rows := tx.Query(`SELECT s.id, s.scope, count(w.id)
		FROM subscription s LEFT JOIN webhook w ON w.subscription = s.id
		WHERE s.revoked = 0 AND s.expires > ? GROUP BY s.id`, s.clock().Unix())

	return rows.Values(func(row *sql.Rows, subscription *activeSubscription) error {
		var encodedScope []byte
		if err := row.Scan(&subscription.id, &encodedScope, &subscription.webhookCount); err != nil {
			return err
		}
		scope := &feedv1.FeedScope{}
		err := proto.Unmarshal(encodedScope, scope)
		subscription.workspaces = scopeWorkspaces(scope)
		return wrap("decode scope", err)
	})
}

func highestUsage(active []activeSubscription, workspaces map[string]bool) (maxSubscriptions, maxWebhooks int) {
	for ws := range workspaces {
		var subscriptions, webhooks int
		for _, subscription := range active {
			if subscription.workspaces[ws] {
				subscriptions++
				webhooks += subscription.webhookCount
			}
		}
		maxSubscriptions = max(maxSubscriptions, subscriptions)
		maxWebhooks = max(maxWebhooks, webhooks)
	}

	return maxSubscriptions, maxWebhooks
}

// checkSubscriptionLimit must run in the transaction that adds the subscription.
func (s *Service) checkSubscriptionLimit(tx sqlq.Conn, scope *feedv1.FeedScope) error {
	active, err := s.listActiveSubscriptions(tx)
	if err != nil {
		return err
	}

	mostInAnyWorkspace, _ := highestUsage(active, scopeWorkspaces(scope))
	if mostInAnyWorkspace >= subscriptionsPerWorkspace {
		return decider.Refuse("feeds/subscriptions-too-many", "most", strconv.Itoa(subscriptionsPerWorkspace))
	}
	return nil
}

// checkWebhookLimit refuses a new webhook if its subscription has ended, or if the subscription or one of its
// workspaces has reached the limit. It must run in the transaction that adds the webhook.
//
// Refusals: feeds/subscription-ended, feeds/webhooks-too-many, feeds/webhooks-too-many-here.
func (s *Service) checkWebhookLimit(tx sqlq.Conn, subscriptionID string) error {
	active, err := s.listActiveSubscriptions(tx)
	if err != nil {
		return err
	}

	i := slices.IndexFunc(active, func(candidate activeSubscription) bool { return candidate.id == subscriptionID })
	if i < 0 {
		return decider.Refuse("feeds/subscription-ended")
	}
	if active[i].webhookCount >= webhooksPerSubscription {
		return decider.Refuse("feeds/webhooks-too-many", "most", strconv.Itoa(webhooksPerSubscription))
	}
	if _, webhooks := highestUsage(active, active[i].workspaces); webhooks >= webhooksPerWorkspace {
		return decider.Refuse("feeds/webhooks-too-many-here", "most", strconv.Itoa(webhooksPerWorkspace))
	}

	return nil
}
