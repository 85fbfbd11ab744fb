package feeds

import (
	"database/sql"
	"slices"
	"strconv"

	"google.golang.org/protobuf/proto"

	"tavolo/internal/sqlq"
	"tavolo/pkg/decider"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Each department has limits of its own, and there is no common limit: so one department cannot use up what others
// need. Only live subscriptions and their webhooks count.

const (
	// subscriptionsPerWorkspace allows for a dozen associations per department, each with a token for its feed reader
	// and one for its program. When tokens are replaced, every 90 days, the old and the new one exist together.
	subscriptionsPerWorkspace = 50
	// webhooksPerWorkspace allows one webhook per subscription. Each has a goroutine that checks for new entries:
	// 3,050 goroutines if all 61 departments of the survey reach the limit.
	webhooksPerWorkspace = 50
	// webhooksPerSubscription allows for the programs of one association, including replacements in progress.
	webhooksPerSubscription = 10
)

// liveSubscription is a subscription that is neither revoked nor expired, with its number of webhooks.
type liveSubscription struct {
	id         string
	workspaces map[string]bool
	webhooks   int
}

// scopeWorkspaces returns the workspaces whose limits a scope counts against. A scope without workspaces covers
// everything and has its own limit, under "".
func scopeWorkspaces(s *feedv1.FeedScope) map[string]bool {
	workspaces := map[string]bool{}
	for _, place := range s.GetPlaces() {
		workspaces[place.Workspace] = true
	}

	if len(workspaces) == 0 {
		workspaces[""] = true
	}

	return workspaces
}

func (s *Service) liveSubscriptions(tx sqlq.Conn) ([]liveSubscription, error) {
	rows := tx.Query(`SELECT s.id, s.scope, count(w.id)
		FROM subscription s LEFT JOIN webhook w ON w.subscription = s.id
		WHERE s.revoked = 0 AND s.expires > ? GROUP BY s.id`, s.clock().Unix())

	return sqlq.Values(rows, func(row *sql.Rows, subscription *liveSubscription) error {
		var encodedScope []byte
		if err := row.Scan(&subscription.id, &encodedScope, &subscription.webhooks); err != nil {
			return err
		}
		scope := &feedv1.FeedScope{}
		err := proto.Unmarshal(encodedScope, scope)
		subscription.workspaces = scopeWorkspaces(scope)
		return wrap("decode scope", err)
	})
}

// highestUsage returns the most subscriptions and the most webhooks that any of the workspaces has.
func highestUsage(live []liveSubscription, workspaces map[string]bool) (maxSubscriptions, maxWebhooks int) {
	for ws := range workspaces {
		var subscriptions, webhooks int
		for _, subscription := range live {
			if subscription.workspaces[ws] {
				subscriptions++
				webhooks += subscription.webhooks
			}
		}
		maxSubscriptions = max(maxSubscriptions, subscriptions)
		maxWebhooks = max(maxWebhooks, webhooks)
	}

	return maxSubscriptions, maxWebhooks
}

// checkSubscriptionLimit checks the limits within the transaction that adds a subscription.
//
// Refusals: feeds/subscriptions-too-many.
func (s *Service) checkSubscriptionLimit(tx sqlq.Conn, scope *feedv1.FeedScope) error {
	live, err := s.liveSubscriptions(tx)
	if err != nil {
		return err
	}

	if subscriptions, _ := highestUsage(live, scopeWorkspaces(scope)); subscriptions >= subscriptionsPerWorkspace {
		return decider.Refuse("feeds/subscriptions-too-many", "most", strconv.Itoa(subscriptionsPerWorkspace))
	}
	return nil
}

// checkWebhookLimit checks the limits within the transaction that adds a webhook.
//
// Refusals: feeds/subscription-ended, feeds/webhooks-too-many, feeds/webhooks-too-many-here.
func (s *Service) checkWebhookLimit(tx sqlq.Conn, subscription string) error {
	live, err := s.liveSubscriptions(tx)
	if err != nil {
		return err
	}

	i := slices.IndexFunc(live, func(candidate liveSubscription) bool { return candidate.id == subscription })
	if i < 0 {
		return decider.Refuse("feeds/subscription-ended")
	}
	if live[i].webhooks >= webhooksPerSubscription {
		return decider.Refuse("feeds/webhooks-too-many", "most", strconv.Itoa(webhooksPerSubscription))
	}
	if _, webhooks := highestUsage(live, live[i].workspaces); webhooks >= webhooksPerWorkspace {
		return decider.Refuse("feeds/webhooks-too-many-here", "most", strconv.Itoa(webhooksPerWorkspace))
	}

	return nil
}
