package feeds

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog/messaging"
	"tavolo/pkg/storage/sqlq"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Each webhook has its own goroutine. It waits until an entry is due and passes the entries one by one to the handler
// in post.go. A failing entry therefore delays only the later entries of the same webhook.

// delivery controls the goroutine that delivers entries to one webhook.
type delivery struct {
	wake   chan struct{}
	cancel context.CancelFunc
	done   chan struct{}
}

// errWebhookEnded reports that a webhook was deleted or its subscription has ended, so that its goroutine must stop.
var errWebhookEnded = errors.New("feeds: webhook was deleted, or its subscription was revoked or has expired")

// noResendRequests marks the delivery of an entry that is no dead letter.
const noResendRequests = 0

// If a webhook's subscription ended while the service was stopped, its goroutine deletes the secret and exits.
func (s *Service) resumeDeliveries() error {
	ids, err := s.store.query(s.ctx, `SELECT id FROM webhook WHERE length(secret) > 0`).Strings()
	if err != nil {
		return fmt.Errorf("feeds: list webhooks: %w", err)
	}

	for _, id := range ids {
		s.startDelivery(id)
	}

	return nil
}

// startDelivery starts the goroutine of a webhook. If it is already running, startDelivery wakes it.
func (s *Service) startDelivery(webhookID string) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if running := s.deliveries[webhookID]; running != nil {
		signal(running.wake)
		return
	}
	if s.ctx.Err() != nil {
		return
	}

	ctx, cancel := context.WithCancel(s.ctx)
	worker := &delivery{wake: make(chan struct{}, 1), cancel: cancel, done: make(chan struct{})}
	s.deliveries[webhookID] = worker

	s.workers.Go(func() {
		defer close(worker.done)
		defer cancel()
		s.runDelivery(ctx, webhookID, worker.wake)

		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.deliveries, webhookID)
	})
}

func (s *Service) stopDelivery(webhookID string) {
	s.mu.Lock()
	running := s.deliveries[webhookID]
	s.mu.Unlock()

	if running != nil {
		running.cancel()
		<-running.done
	}
}

func (s *Service) runDelivery(ctx context.Context, webhookID string, wake <-chan struct{}) {
	for {
		wait, err := s.deliverNext(ctx, webhookID)
		if ctx.Err() != nil || errors.Is(err, errWebhookEnded) {
			return
		}
		if err != nil {
			s.log.Warn("feeds: failed to deliver to a webhook, retrying", "webhook", webhookID, "error", err)
			wait = pollInterval
		}

		select {
		case <-ctx.Done():
		case <-wake:
		case <-time.After(wait):
		}
	}
}

// deliverNext makes one delivery attempt if an entry is due for a webhook. Rejected entries (dead letters) that a
// manager asked to resend go first. It returns how long to wait before the next call.
func (s *Service) deliverNext(ctx context.Context, webhookID string) (wait time.Duration, err error) {
	webhook, err := s.loadWebhookTarget(ctx, webhookID)
	if decider.CodeOf(err) == "feeds/unknown" {
		return 0, errWebhookEnded
	}
	if err != nil {
		return 0, err
	}

	subscription, err := s.subscriptionByID(ctx, webhook.subscription)
	if subscriptionEnded(err) {
		return 0, s.wipeEndedSubscription(ctx, webhook.subscription, decider.CodeOf(err))
	}
	if err != nil {
		return 0, err
	}

	// Even an idle webhook wakes up when its subscription expires, to delete its secret.
	idleWait := min(maxRetryDelay, subscription.expires.Sub(s.clock()))
	if !webhook.enabled || s.options.Hold.Err() != nil {
		return idleWait, nil
	}
	if wait := webhook.nextAttempt.Sub(s.clock()); wait > 0 {
		return min(wait, idleWait), nil
	}
	resent, err := s.resendDeadLetter(ctx, webhookID)
	if resent || err != nil {
		return 0, err
	}

	// The page is read first, so that a group which becomes public in between still has its older entries sent first.
	const oneEntry = 1
	page, err := s.index.pageAfter(ctx, subscription.scope, webhook.cursor, oneEntry)
	if err != nil {
		return 0, err
	}
	postponed, hasPostponed, err := s.nextPostponed(ctx, webhookID)

	switch {
	case err != nil:
		return 0, err
	case postponed != nil:
		return 0, s.deliverPostponed(ctx, webhookID, postponed)
	case len(page.entries) > 0:
		return 0, s.attemptDelivery(ctx, webhookID, page.entries[0], noResendRequests)
	case page.resumeAfter > webhook.cursor: // past entries that are private, or outside the subscription's scope
		return 0, s.skipEntries(ctx, webhookID, page)
	case page.hasMore, hasPostponed: // nothing announces that the views have been rebuilt, or that a group is public again
		return min(pollInterval, idleWait), nil
	}
	return idleWait, nil
}

// resendDeadLetter resends one dead letter, which is an entry that the webhook's receiver rejected. It picks the oldest
// dead letter that a user has asked to resend; the column "again" counts these requests. It reports whether there was
// such an entry.
func (s *Service) resendDeadLetter(ctx context.Context, webhookID string) (found bool, err error) {
	var ref entryRef
	var resendRequestCount uint64
	found, err = s.store.query(ctx, `SELECT e.n, e.workspace, e.seq, d.again
		FROM dead_letter d JOIN entry e ON e.n = d.n WHERE webhook = ?1 AND again > 0
		AND d.n NOT IN (SELECT n FROM postponed_delivery WHERE webhook = ?1) ORDER BY d.n LIMIT 1`, webhookID).
		Find(&ref.number, &ref.workspace, &ref.logSequence, &resendRequestCount)
	if !found {
		return false, wrap("find dead letter", err)
	}

	var loaded page
	countKnownToViews, err := s.index.loadEntries(ctx, []entryRef{ref}, &loaded)
	switch {
	case err != nil || countKnownToViews == 0: // 0: the views service does not have the entry yet
		return false, err
	case len(loaded.entries) == 0: // not public now
		return true, wrap("postpone resend", sqlq.Write(ctx, s.store.db, func(tx sqlq.Conn) error {
			return postponeDelivery(tx, webhookID, ref.number)
		}))
	default:
		return true, s.attemptDelivery(ctx, webhookID, loaded.entries[0], resendRequestCount)
	}
}

// attemptDelivery takes in resendRequests how often a manager has asked to resend an entry that the receiver rejected.
func (s *Service) attemptDelivery(
	ctx context.Context, webhookID string, entry *feedv1.NumberedEntry, resendRequests uint64,
) error {
	payload, err := proto.Marshal(entry.Entry)
	if err != nil {
		return fmt.Errorf("encode entry %d: %w", entry.N, err)
	}

	msg := message.NewMessage(fmt.Sprint(webhookID, "/", entry.N), payload)
	msg.Metadata.Set(metadataWebhook, webhookID)
	messaging.SetNumber(msg, metadataEntryNumber, entry.N)
	messaging.SetNumber(msg, metadataResendCount, resendRequests)
	if !s.webhookAttempts.Deliver(ctx, msg) {
		return fmt.Errorf("deliver feed entry %d to webhook: failed to store the attempt's result", entry.N)
	}

	return nil
}

// wipeEndedSubscription deletes the secrets of all webhooks of an ended subscription. On success it returns
// errWebhookEnded, which stops the calling delivery goroutine.
func (s *Service) wipeEndedSubscription(ctx context.Context, subscriptionID, reason string) error {
	err := sqlq.Write(ctx, s.store.db, func(tx sqlq.Conn) error {
		_, err := s.wipeWebhooks(tx, subscriptionID, reason)
		return err
	})
	return cmp.Or(err, errWebhookEnded)
}

// webhookTarget is a webhook with its decrypted URL and secret, and the state of its deliveries.
type webhookTarget struct {
	id, subscription, url, secret string
	enabled                       bool
	// cursor is the number of the last entry that was delivered, skipped or postponed.
	cursor uint64
	// failures counts the failed attempts for the current entry.
	failures    int
	nextAttempt time.Time
}

// For an unknown id, loadWebhookTarget returns the error code feeds/unknown.
func (s *Service) loadWebhookTarget(ctx context.Context, id string) (webhookTarget, error) {
	webhook := webhookTarget{id: id}
	var sealedURL, sealedSecret []byte
	var nextAttemptMillis int64
	const query = `SELECT subscription, url, secret, enabled, cursor, failures, next_try FROM webhook WHERE id = ?`
	err := s.store.query(ctx, query, id).ScanOr(decider.Refuse("feeds/unknown"),
		&webhook.subscription, &sealedURL, &sealedSecret,
		&webhook.enabled, &webhook.cursor, &webhook.failures, &nextAttemptMillis)
	if err != nil {
		return webhook, err
	}

	webhook.nextAttempt = time.UnixMilli(nextAttemptMillis)
	if webhook.url, err = s.store.unseal(id, "url", sealedURL); err != nil {
		return webhook, err
	}
	webhook.secret, err = s.store.unseal(id, "secret", sealedSecret)

	return webhook, err
}
