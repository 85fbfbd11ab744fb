package feeds

import (
	"context"
	"database/sql"
	"errors"
	"net/url"
	"slices"
	"strconv"

	"google.golang.org/protobuf/proto"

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

// liveSubscription is a live subscription with its number of webhooks.
type liveSubscription struct {
	id         string
	workspaces map[string]bool
	webhooks   int
}

// scopeWorkspaces returns the workspaces whose limits a scope counts against. A scope without workspaces covers
// everything and has its own limit, under "".
func scopeWorkspaces(s *feedv1.FeedScope) map[string]bool {
	all := map[string]bool{}
	for _, p := range s.GetPlaces() {
		all[p.Workspace] = true
	}

	if len(all) == 0 {
		all[""] = true
	}

	return all
}

// liveSubscriptions returns the live subscriptions.
func (s *Service) liveSubscriptions(ctx context.Context, tx *sql.Tx) (all []liveSubscription, err error) {
	rows, err := tx.QueryContext(ctx, `SELECT s.id, s.scope, count(w.id) FROM subscription s LEFT JOIN webhook w ON w.subscription = s.id WHERE s.revoked = 0 AND s.expires > ? GROUP BY s.id`, s.clock().Unix())
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, rows.Close()) }()

	for rows.Next() {
		h, kept, scope := liveSubscription{}, []byte(nil), &feedv1.FeedScope{}
		if err := rows.Scan(&h.id, &kept, &h.webhooks); err != nil {
			return nil, err
		}
		if err := proto.Unmarshal(kept, scope); err != nil {
			return nil, err
		}
		h.workspaces = scopeWorkspaces(scope)
		all = append(all, h)
	}

	return all, rows.Err()
}

// limitReached reports whether one of the workspaces has reached the limit most.
func limitReached(all []liveSubscription, workspaces map[string]bool, count func(liveSubscription) int, most int) bool {
	for ws := range workspaces {
		n := 0
		for _, h := range all {
			if h.workspaces[ws] {
				n += count(h)
			}
		}
		if n >= most {
			return true
		}
	}

	return false
}

// checkSubscriptionLimit checks the limits within the transaction that adds a subscription.
//
// Refusals: feeds/subscriptions-too-many.
func (s *Service) checkSubscriptionLimit(ctx context.Context, tx *sql.Tx, scope *feedv1.FeedScope) error {
	all, err := s.liveSubscriptions(ctx, tx)
	if err == nil && limitReached(all, scopeWorkspaces(scope), func(liveSubscription) int {
		return 1
	}, subscriptionsPerWorkspace) {
		err = decider.Refuse("feeds/subscriptions-too-many", "most", strconv.Itoa(subscriptionsPerWorkspace))
	}
	return err
}

// checkWebhookLimit checks the limits within the transaction that adds a webhook.
//
// Refusals: feeds/subscription-ended, feeds/webhooks-too-many, feeds/webhooks-too-many-here.
func (s *Service) checkWebhookLimit(ctx context.Context, tx *sql.Tx, subscription string) error {
	all, err := s.liveSubscriptions(ctx, tx)
	if err != nil {
		return err
	}

	at := slices.IndexFunc(all, func(h liveSubscription) bool { return h.id == subscription })
	switch {
	case at < 0:
		return decider.Refuse("feeds/subscription-ended")
	case all[at].webhooks >= webhooksPerSubscription:
		return decider.Refuse("feeds/webhooks-too-many", "most", strconv.Itoa(webhooksPerSubscription))
	case limitReached(all, all[at].workspaces, func(h liveSubscription) int { return h.webhooks }, webhooksPerWorkspace):
		return decider.Refuse("feeds/webhooks-too-many-here", "most", strconv.Itoa(webhooksPerWorkspace))
	}

	return nil
}

// checkLive refuses a webhook whose subscription has ended.
//
// Refusals: feeds/unknown, feeds/subscription-ended.
func (s *Service) checkLive(ctx context.Context, webhook string) error {
	t, err := s.target(ctx, webhook)
	if err != nil {
		return err
	}

	if _, err = s.findReader(ctx, `id = ?`, t.subscription); subscriptionEnded(err) {
		return decider.Refuse("feeds/subscription-ended")
	}

	return err
}

// wipe disables the webhooks of an ended subscription. It deletes their secrets and the parameters of their
// addresses, which may be secret too; the rest of the address stays visible. It returns the ids of these webhooks,
// and none when repeated.
func (s *Service) wipe(ctx context.Context, tx *sql.Tx, subscription, reason string) ([]string, error) {
	addresses, err := s.webhooksWithSecret(ctx, tx, subscription)
	if err != nil {
		return nil, err
	}

	var ids []string
	for id, sealed := range addresses {
		address, err := s.store.open(id, "url", sealed)
		if err != nil {
			return nil, err
		}

		if sealed, err = s.store.seal(id, "url", withoutParameters(address)); err != nil {
			return nil, err
		}
		if _, err := tx.ExecContext(ctx, `UPDATE webhook SET enabled = 0, reason = ?, next_try = 0, failures = 0, secret = x'', url = ? WHERE id = ?`, reason, sealed, id); err != nil {
			return nil, err
		}

		ids = append(ids, id)
	}

	return ids, nil
}

// webhooksWithSecret returns the webhooks of a subscription that still have a secret, with their encrypted addresses.
func (s *Service) webhooksWithSecret(
	ctx context.Context, tx *sql.Tx, subscription string,
) (all map[string][]byte, err error) {
	rows, err := tx.QueryContext(ctx, `SELECT id, url FROM webhook WHERE subscription = ? AND length(secret) > 0`, subscription)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, rows.Close()) }()

	all = map[string][]byte{}
	for rows.Next() {
		var id string
		var sealed []byte
		if err := rows.Scan(&id, &sealed); err != nil {
			return nil, err
		}
		all[id] = sealed
	}

	return all, rows.Err()
}

func withoutParameters(address string) string {
	u, err := url.Parse(address)
	if err != nil { // cannot happen for an address that checkURL accepted
		return ""
	}
	u.RawQuery, u.Fragment = "", ""
	return u.String()
}
