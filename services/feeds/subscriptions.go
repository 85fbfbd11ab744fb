package feeds

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"net/url"
	"time"
	"uuid"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/erasurelist"
	"tavolo/pkg/storage/sqlq"
	"tavolo/pkg/text/usertext"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

const (
	// defaultLifetimeDays and maxLifetimeDays are the default and the longest lifetime of a subscription's token.
	defaultLifetimeDays, maxLifetimeDays = 90, 366
	maxLabelLength                       = 80
	// neverExpires is stored for a subscription that lasts until it is revoked. It is the last day of the year 9999.
	neverExpires = 253402214400
	// maxScopeItems limits the departments and groups that the scope of a subscription lists.
	maxScopeItems = 500
	// defaultEntries is the default number of entries in a response, and maxEntries the maximum.
	defaultEntries, maxEntries = 50, 500
	// hashBytes is the length of a token's SHA-256 hash.
	hashBytes = 32
	// flushInterval is how often the counts of token uses are written to the database.
	flushInterval = 10 * time.Second
)

// tokenUses counts the requests that were made with a subscription's token since the last write to the database.
type tokenUses struct {
	count      uint64
	lastUsedAt time.Time
}

// subscribe creates a subscription. The caller generates the token and sends only its hash.
//
// Refusals: feeds/label-too-long, feeds/days-out-of-range, feeds/scope-too-large, feeds/scope-without-workspace,
// feeds/scope-malformed, feeds/subscriptions-too-many, feeds/days-and-until-revoked.
func (s *Service) subscribe(ctx context.Context, request *feedv1.SubscribeRequest) (*feedv1.Subscription, error) {
	lifetimeDays := cmp.Or(request.Days, defaultLifetimeDays)
	label := usertext.Line(request.Label)
	scopeItems := len(request.Scope.GetPlaces())

	excessCharacters := usertext.Excess(label, maxLabelLength)
	switch {
	case len(request.Token) != hashBytes:
		return nil, decider.Refuse("query/unreadable")
	case excessCharacters > 0:
		return nil, decider.Refuse("feeds/label-too-long",
			"over", fmt.Sprint(excessCharacters), "most", fmt.Sprint(maxLabelLength))
	case request.UntilRevoked && request.Days > 0:
		return nil, decider.Refuse("feeds/days-and-until-revoked")
	case lifetimeDays > maxLifetimeDays:
		return nil, decider.Refuse("feeds/days-out-of-range",
			"found", fmt.Sprint(lifetimeDays), "most", fmt.Sprint(maxLifetimeDays))
	case scopeItems > maxScopeItems:
		return nil, decider.Refuse("feeds/scope-too-large",
			"found", fmt.Sprint(scopeItems), "most", fmt.Sprint(maxScopeItems))
	}

	if err := checkScope(request.Scope); err != nil {
		return nil, err
	}
	// Entry ids contain the host name. Store it permanently before the subscriber can read any entry.
	if _, err := s.entryIDHost(ctx); err != nil {
		return nil, err
	}

	scope := cmp.Or(request.Scope, &feedv1.FeedScope{})
	encodedScope, err := proto.Marshal(scope)
	if err != nil {
		return nil, err
	}

	id := uuid.NewV7().String()
	sealedLabel, err := s.store.seal(id, "label", label)
	if err != nil {
		return nil, err
	}

	now := s.clock()
	expiresAt := now.AddDate(0, 0, int(lifetimeDays))
	if request.UntilRevoked {
		expiresAt = time.Unix(neverExpires, 0)
	}

	err = sqlq.Write(ctx, s.store.db, func(tx sqlq.Conn) error {
		if err := s.checkSubscriptionLimit(tx, scope); err != nil {
			return err
		}
		return tx.Exec(`INSERT INTO subscription
			(id, token, label, scope, created, expires, revoked, used, uses) VALUES (?, ?, ?, ?, ?, ?, 0, 0, 0)`,
			id, request.Token, sealedLabel, encodedScope, now.Unix(), expiresAt.Unix())
	})
	if err != nil {
		return nil, err
	}

	return s.loadSubscription(ctx, id)
}

// localIDHost is the host name in tag: URIs while Tavolo has no public address.
const localIDHost = "localhost"

// entryIDHost returns the host name for the tag: URIs that identify entries. The first public host name is stored and
// then never changes, because feed readers would treat entries with changed ids as new. Until the installation has a
// public host name, it returns localIDHost.
func (s *Service) entryIDHost(ctx context.Context) (string, error) {
	publicURL, err := url.Parse(s.options.PublicURL)
	if err != nil || publicURL.Hostname() == "" {
		storedHost, err := s.store.lookup(ctx, "authority")
		return cmp.Or(string(storedHost), localIDHost), err
	}

	publicHostAsBytes := func() ([]byte, error) { return []byte(publicURL.Hostname()), nil }
	storedHost, err := s.store.getOrCreate(ctx, "authority", publicHostAsBytes)
	return string(storedHost), err
}

func (s *Service) loadSubscription(ctx context.Context, id string) (*feedv1.Subscription, error) {
	response, err := s.listSubscriptions(ctx, &feedv1.SubscriptionsRequest{Id: id})
	if err != nil {
		return nil, err
	}
	if len(response.Subscriptions) == 0 {
		return nil, decider.Refuse("feeds/unknown")
	}

	return response.Subscriptions[0], nil
}

func (s *Service) listSubscriptions(
	ctx context.Context, request *feedv1.SubscriptionsRequest,
) (*feedv1.SubscriptionsResponse, error) {
	if err := s.flushUses(ctx); err != nil { // so that the use counts are current
		return nil, err
	}

	rows := s.store.query(ctx, `SELECT id, label, scope, created, expires, revoked, used, uses FROM subscription
		WHERE (? = '' OR id = ?) AND (? = '' OR id = (SELECT subscription FROM webhook WHERE id = ?)) ORDER BY id`,
		request.Id, request.Id, request.Webhook, request.Webhook)
	subscriptions, err := rows.Messages(s.scanSubscription)
	if err != nil {
		return nil, wrap("list subscriptions", err)
	}

	if request.Id != "" && len(subscriptions) == 0 { // so that an administrator can revoke it
		if _, isDamaged, err := s.followers.findDamaged(ctx, request.Id); err != nil || isDamaged {
			standIn := &feedv1.Subscription{Id: request.Id, Scope: &feedv1.FeedScope{}}
			return &feedv1.SubscriptionsResponse{Subscriptions: []*feedv1.Subscription{standIn}}, err
		}
	}

	for _, subscription := range subscriptions {
		if subscription.Webhooks, err = s.listWebhooks(ctx, `subscription = ? ORDER BY id`, subscription.Id); err != nil {
			return nil, err
		}
	}

	return &feedv1.SubscriptionsResponse{Subscriptions: subscriptions}, nil
}

func (s *Service) scanSubscription(row *sql.Rows, subscription *feedv1.Subscription) error {
	var sealedLabel, encodedScope []byte
	err := row.Scan(&subscription.Id, &sealedLabel, &encodedScope,
		sqlq.Time(&subscription.CreatedAt), sqlq.Time(&subscription.ExpiresAt), sqlq.Time(&subscription.RevokedAt),
		sqlq.Time(&subscription.UsedAt), &subscription.Uses)
	if err != nil {
		return err
	}

	if subscription.ExpiresAt.GetSeconds() == neverExpires {
		subscription.ExpiresAt = nil
	}

	subscription.Label = usertext.Line(s.store.unsealOrEmpty(subscription.Id, "label", sealedLabel))
	subscription.Scope = &feedv1.FeedScope{}
	return proto.Unmarshal(encodedScope, subscription.Scope)
}

func (s *Service) endSubscription(tx sqlq.Conn, id string) (webhookIDs []string, err error) {
	if err := tx.Exec(`UPDATE subscription SET revoked = ? WHERE id = ? AND revoked = 0`, s.clock().Unix(), id); err != nil {
		return nil, wrap("revoke subscription", err)
	}
	return s.wipeWebhooks(tx, id, "feeds/token-revoked")
}

// revoke ends a subscription, deletes the secrets of its webhooks and closes its streams. It is idempotent. It also
// deletes a follower whose address is damaged, because her own link no longer opens.
func (s *Service) revoke(ctx context.Context, request *feedv1.SubscriptionRequest) (*feedv1.Subscription, error) {
	if wasDamaged, err := s.followers.deleteDamaged(ctx, request.Id); err != nil || wasDamaged {
		return &feedv1.Subscription{Id: request.Id}, err
	}

	exists, err := s.store.query(ctx, `SELECT 1 FROM subscription WHERE id = ?`, request.Id).Exists()
	if exists {
		err = s.options.Erased.Add(erasurelist.Withdrawal(erasurelist.Subscription, request.Id))
	}
	if err != nil {
		return nil, wrap("list revoked subscription", err)
	}

	var webhookIDs []string
	err = sqlq.Write(ctx, s.store.db, func(tx sqlq.Conn) (err error) {
		webhookIDs, err = s.endSubscription(tx, request.Id)
		return err
	})
	if err != nil {
		return nil, err
	}

	for _, id := range webhookIDs {
		s.stopDelivery(id)
	}

	s.announceNewEntries() // makes open streams read again, and so notice the revocation
	if s.natsReaders != nil {
		// Close the reader's NATS connections. Even if that fails, the reader gets no more entries.
		if err := s.natsReaders.authenticator.Dismiss(ctx, request.Id); err != nil {
			s.log.Warn("feeds: failed to disconnect a revoked reader", "subscription", request.Id, "error", err)
		}
	}

	return s.loadSubscription(ctx, request.Id)
}

// subscriptionInfo holds the fields of a feed subscription that are needed to serve entries to its client.
type subscriptionInfo struct {
	id      string
	expires time.Time
	scope   *feedv1.FeedScope
}

func (s *Service) subscriptionByID(ctx context.Context, id string) (subscriptionInfo, error) {
	return s.findSubscription(ctx, `id = ?`, id)
}

func (s *Service) subscriptionByToken(ctx context.Context, tokenHash []byte) (subscriptionInfo, error) {
	return s.findSubscription(ctx, `token = ?`, tokenHash)
}

// findSubscription returns the subscription that matches an SQL condition with one placeholder. For a revoked or
// expired subscription, it returns the id together with the refusal.
//
// Refusals: feeds/token-unknown, feeds/token-revoked, feeds/token-expired.
func (s *Service) findSubscription(
	ctx context.Context, where string, arg any,
) (subscription subscriptionInfo, err error) {
	var encodedScope []byte
	var expiresAt, revokedAt int64
	err = s.store.query(ctx, `SELECT id, scope, expires, revoked FROM subscription WHERE `+where, arg).
		ScanOr(decider.Refuse("feeds/token-unknown"), &subscription.id, &encodedScope, &expiresAt, &revokedAt)
	switch {
	case err != nil:
		return subscription, err
	case revokedAt != 0:
		return subscription, decider.Refuse("feeds/token-revoked")
	case s.clock().Unix() >= expiresAt:
		return subscription, decider.Refuse("feeds/token-expired")
	}

	subscription.scope, subscription.expires = &feedv1.FeedScope{}, time.Unix(expiresAt, 0)
	return subscription, proto.Unmarshal(encodedScope, subscription.scope)
}

// subscriptionEnded reports whether err means that a subscription is unknown, revoked or expired. Any other error of
// findSubscription is temporary.
func subscriptionEnded(err error) bool {
	code := decider.CodeOf(err)
	return code == "feeds/token-unknown" || code == "feeds/token-revoked" || code == "feeds/token-expired"
}

func (s *Service) pull(ctx context.Context, request *feedv1.PullRequest) (*feedv1.PullResponse, error) {
	subscription, err := s.subscriptionByToken(ctx, request.Token)
	if err != nil {
		return nil, err
	}
	if !request.Uncounted { // an open stream counts only once
		s.countUse(subscription.id)
	}

	response, err := s.readPage(ctx, subscription.scope, request.After, request.Limit, request.NewestFirst)
	if err != nil {
		return nil, err
	}
	response.Subscription = subscription.id
	response.Authority, err = s.entryIDHost(ctx)

	return response, err
}

// listEntries serves the public feeds and the people who manage subscriptions.
func (s *Service) listEntries(ctx context.Context, request *feedv1.EntriesRequest) (*feedv1.PullResponse, error) {
	if err := checkScope(request.Scope); err != nil {
		return nil, err
	}

	if request.Filter != nil {
		return s.listFiltered(ctx, request)
	}

	response, err := s.readPage(ctx, request.Scope, request.After, request.Limit, request.NewestFirst)
	if err == nil && request.NewestFirst { // only the public feeds, which list the newest first, need the host name
		response.Authority, err = s.entryIDHost(ctx)
	}

	return response, err
}

// readPage returns a page of the entries that match a scope. Normally these are the entries after the cursor, oldest
// first. With newestFirst, they are the entries before the cursor, newest first.
func (s *Service) readPage(
	ctx context.Context, scope *feedv1.FeedScope, cursor uint64, limit uint32, newestFirst bool,
) (*feedv1.PullResponse, error) {
	loadPage := s.index.pageAfter
	if newestFirst {
		loadPage = s.index.pageBefore
	}

	page, err := loadPage(ctx, scope, cursor, int(min(cmp.Or(limit, defaultEntries), maxEntries)))
	return &feedv1.PullResponse{
		Entries: page.entries, ReleasedAt: page.releasedAt, Scope: scope, CompleteTo: page.resumeAfter, More: page.hasMore,
	}, err
}

func (s *Service) countUse(subscriptionID string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pendingUses[subscriptionID] = tokenUses{count: s.pendingUses[subscriptionID].count + 1, lastUsedAt: s.clock()}
}

// Uses are stored in batches, because a durable write for each use would take longer than the response.
func (s *Service) flushUsesPeriodically() {
	for {
		select {
		case <-s.ctx.Done():
			return
		case <-time.After(flushInterval):
			if err := s.flushUses(s.ctx); err != nil && s.ctx.Err() == nil {
				s.log.Warn("feeds: failed to store token usage counts, retrying", "error", err)
			}
		}
	}
}

// If storing the counts fails, flushUses keeps them for the next call.
func (s *Service) flushUses(ctx context.Context) error {
	s.flushing.Lock()
	defer s.flushing.Unlock()

	s.mu.Lock()
	pending := s.pendingUses
	s.pendingUses = map[string]tokenUses{}
	s.mu.Unlock()

	err := s.storeUses(ctx, pending)
	if err != nil {
		s.putBackUses(pending)
	}
	return err
}

func (s *Service) storeUses(ctx context.Context, usesBySubscription map[string]tokenUses) error {
	if len(usesBySubscription) == 0 {
		return nil
	}

	err := sqlq.Write(ctx, s.store.db, func(tx sqlq.Conn) error {
		const update = `UPDATE subscription SET uses = uses + ?, used = max(used, ?) WHERE id = ?`
		for id, uses := range usesBySubscription {
			lastUseMinute := uses.lastUsedAt.Truncate(time.Minute).Unix()
			if err := tx.Exec(update, int64(uses.count), lastUseMinute, id); err != nil {
				return err
			}
		}
		return nil
	})

	return wrap("store token uses", err)
}

func (s *Service) putBackUses(usesBySubscription map[string]tokenUses) {
	s.mu.Lock()
	defer s.mu.Unlock()

	for id, uses := range usesBySubscription {
		if newer, wasUsedAgain := s.pendingUses[id]; wasUsedAgain {
			uses = tokenUses{count: uses.count + newer.count, lastUsedAt: newer.lastUsedAt}
		}
		s.pendingUses[id] = uses
	}
}
