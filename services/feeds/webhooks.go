package feeds

import (
	"context"
	"database/sql"
	"net/url"
	"strconv"
	"strings"
	"time"
	"uuid"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/feed"
	"tavolo/pkg/privacy/erasurelist"
	"tavolo/pkg/storage/sqlq"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// maxResendsPerRequest limits the number of rejected entries (dead letters) that one request to resend may list.
const maxResendsPerRequest = 1000

// addWebhook adds a webhook to a subscription. The response contains the webhook's secret, which cannot be retrieved
// later.
//
// Refusals: feeds/unknown, feeds/webhook-url, feeds/webhook-address, and those of checkWebhookLimit.
func (s *Service) addWebhook(ctx context.Context, request *feedv1.WebhookRequest) (*feedv1.WebhookAdded, error) {
	if err := checkURL(request.Url, s.options.Loopback, s.options.AllowedInternalAddrs...); err != nil {
		return nil, err
	}
	if _, err := s.loadSubscription(ctx, request.Subscription); err != nil { // it must exist
		return nil, err
	}

	signingKey, err := s.store.subscriptionKey(ctx, request.Subscription)
	if err != nil {
		return nil, err
	}

	id, secret := uuid.NewV7().String(), newSecret()
	sealedURL, err := s.store.seal(id, "url", request.Url)
	if err != nil {
		return nil, err
	}

	sealedSecret, err := s.store.seal(id, "secret", secret)
	if err != nil {
		return nil, err
	}

	cursor := int64(min(request.After, maxEntryNumber))
	err = sqlq.Write(ctx, s.store.db, func(tx sqlq.Conn) error {
		if err := s.checkWebhookLimit(tx, request.Subscription); err != nil {
			return err
		}
		return tx.Exec(`INSERT INTO webhook
			(id, subscription, url, secret, enabled, reason, cursor, failures, next_try, status)
			VALUES (?, ?, ?, ?, 1, '', ?, 0, 0, 0)`,
			id, request.Subscription, sealedURL, sealedSecret, cursor)
	})
	if err != nil {
		return nil, err
	}

	s.startDelivery(id)
	webhook, err := s.loadWebhook(ctx, id)
	return &feedv1.WebhookAdded{Webhook: webhook, Secret: secret, PublicKey: publicKey(signingKey)}, err
}

func (s *Service) loadWebhook(ctx context.Context, id string) (*feedv1.Webhook, error) {
	webhooks, err := s.listWebhooks(ctx, `id = ?`, id)
	if err != nil {
		return nil, err
	}
	if len(webhooks) == 0 {
		return nil, decider.Refuse("feeds/unknown")
	}

	return webhooks[0], nil
}

// listWebhooks returns the webhooks that match an SQL condition with one placeholder. Their URLs omit the query, which
// may contain a secret.
func (s *Service) listWebhooks(ctx context.Context, where string, arg any) ([]*feedv1.Webhook, error) {
	rows := s.store.query(ctx, `SELECT id, subscription, url, enabled, reason, cursor, failures, next_try, status,
		(SELECT count(*) FROM dead_letter WHERE webhook = webhook.id) FROM webhook WHERE `+where, arg)
	webhooks, err := rows.Messages(s.scanWebhook)
	return webhooks, wrap("list webhooks", err)
}

func (s *Service) scanWebhook(rows *sql.Rows, webhook *feedv1.Webhook) error {
	var sealedURL []byte
	var nextAttemptMillis int64
	err := rows.Scan(&webhook.Id, &webhook.Subscription, &sealedURL, &webhook.Enabled, &webhook.Reason, &webhook.Cursor,
		&webhook.Failures, &nextAttemptMillis, &webhook.Status, &webhook.DeadLetters)
	if err != nil {
		return err
	}

	if nextAttemptMillis > 0 {
		webhook.NextTryAt = timestamppb.New(time.UnixMilli(nextAttemptMillis))
	}
	webhook.Url = withoutQuery(s.store.unsealOrEmpty(webhook.Id, "url", sealedURL)) // the query may contain a secret

	return nil
}

// loadActiveTarget reads and decrypts a webhook, and refuses it if its subscription was revoked or has expired.
//
// Refusals: feeds/unknown, feeds/subscription-ended.
func (s *Service) loadActiveTarget(ctx context.Context, id string) (webhookTarget, error) {
	webhook, err := s.loadWebhookTarget(ctx, id)
	if err != nil {
		return webhook, err
	}

	if _, err = s.subscriptionByID(ctx, webhook.subscription); subscriptionEnded(err) {
		return webhook, decider.Refuse("feeds/subscription-ended")
	}

	return webhook, err
}

func (s *Service) testWebhook(ctx context.Context, request *feedv1.WebhookActRequest) (*feedv1.WebhookTested, error) {
	webhook, err := s.loadActiveTarget(ctx, request.Webhook)
	if err != nil {
		return nil, err
	}

	site, err := s.feedSite(ctx)
	if err != nil {
		return nil, err
	}

	messageID := "test-" + uuid.NewV7().String()
	body, err := feed.TestEvent(site, messageID)
	if err != nil {
		return nil, err
	}

	response, postErr := s.post(ctx, webhook, messageID, body) // a failure is a result of the test, not an error
	return &feedv1.WebhookTested{Status: uint32(response.status), Reason: failureCode(response.status, postErr)}, nil
}

func (s *Service) enableWebhook(ctx context.Context, request *feedv1.WebhookActRequest) (*feedv1.Webhook, error) {
	if _, err := s.loadActiveTarget(ctx, request.Webhook); err != nil {
		return nil, err
	}

	err := s.store.exec(ctx, "enable webhook", `UPDATE webhook SET enabled = 1, reason = '', failures = 0, next_try = 0
		WHERE id = ? AND length(secret) > 0`, request.Webhook)
	if err != nil {
		return nil, err
	}

	webhook, err := s.loadWebhook(ctx, request.Webhook)
	if err == nil {
		s.startDelivery(request.Webhook)
	}

	return webhook, err
}

func deleteWebhookRows(tx sqlq.Conn, id string) error {
	if err := tx.Exec(`DELETE FROM dead_letter WHERE webhook = ?`, id); err != nil {
		return err
	}
	return tx.Exec(`DELETE FROM webhook WHERE id = ?`, id)
}

// When deleteWebhook returns, no request to the webhook is in progress. For a webhook that is already deleted, it
// returns feeds/unknown.
func (s *Service) deleteWebhook(ctx context.Context, request *feedv1.WebhookActRequest) (*feedv1.WebhookEnded, error) {
	if _, err := s.loadWebhook(ctx, request.Webhook); err != nil {
		return nil, err
	}

	if err := s.options.Erased.Add(erasurelist.Withdrawal(erasurelist.Webhook, request.Webhook)); err != nil {
		return nil, wrap("list deleted webhook", err)
	}
	err := sqlq.Write(ctx, s.store.db, func(tx sqlq.Conn) error { return deleteWebhookRows(tx, request.Webhook) })
	if err != nil {
		return nil, wrap("delete webhook", err)
	}

	s.stopDelivery(request.Webhook)
	return &feedv1.WebhookEnded{}, nil
}

func (s *Service) listDeadLetters(
	ctx context.Context, request *feedv1.WebhookActRequest,
) (*feedv1.DeadLettersResponse, error) {
	if _, err := s.loadWebhook(ctx, request.Webhook); err != nil {
		return nil, err
	}

	rows := s.store.query(ctx, `SELECT d.n, d.status, d.at, e.workspace || ':' || e.seq
		FROM dead_letter d JOIN entry e ON e.n = d.n WHERE webhook = ? ORDER BY d.n`, request.Webhook)
	letters, err := rows.Messages(func(row *sql.Rows, letter *feedv1.DeadLetter) error {
		return row.Scan(&letter.N, &letter.Status, sqlq.Time(&letter.At), &letter.Entry)
	})

	return &feedv1.DeadLettersResponse{DeadLetters: letters}, wrap("list dead letters", err)
}

// replayDeadLetters schedules entries that a webhook's receiver has rejected (dead letters) to be resent before any new
// entry. It selects the entry numbers in the request, or all dead letters if the request has none.
//
// Refusals: feeds/replay-too-many, and those of loadActiveTarget.
func (s *Service) replayDeadLetters(
	ctx context.Context, request *feedv1.WebhookActRequest,
) (*feedv1.ReplayResponse, error) {
	if _, err := s.loadActiveTarget(ctx, request.Webhook); err != nil {
		return nil, err
	}
	if count := len(request.Numbers); count > maxResendsPerRequest {
		return nil, decider.Refuse("feeds/replay-too-many",
			"found", strconv.Itoa(count), "most", strconv.Itoa(maxResendsPerRequest))
	}

	where, args := `webhook = ?`, []any{request.Webhook}
	if len(request.Numbers) > 0 {
		where += ` AND n IN (` + sqlq.Repeat("?", len(request.Numbers)) + `)`
		for _, n := range request.Numbers {
			args = append(args, int64(n))
		}
	}

	var replayed int64
	err := s.store.db.Write(ctx, func(tx *sql.Tx) error {
		// The column "again" counts the requests to resend.
		updateResult, err := tx.ExecContext(ctx, `UPDATE dead_letter SET again = again + 1 WHERE `+where, args...)
		if err == nil {
			replayed, err = updateResult.RowsAffected()
		}
		return err
	})
	s.startDelivery(request.Webhook)

	return &feedv1.ReplayResponse{Replayed: uint32(replayed)}, wrap("schedule resend", err)
}

// publicKeys returns the key that verifies the webhook signatures of the token's subscription.
func (s *Service) publicKeys(ctx context.Context, request *feedv1.KeysRequest) (*feedv1.KeysResponse, error) {
	subscription, err := s.subscriptionByToken(ctx, request.Token)
	if err != nil {
		return nil, err
	}
	key, err := s.store.subscriptionKey(ctx, subscription.id)
	if err != nil {
		return nil, err
	}

	return &feedv1.KeysResponse{Keys: []string{publicKey(key)}}, nil
}

func (s *Service) feedSite(ctx context.Context) (feed.Site, error) {
	idHost, err := s.entryIDHost(ctx)
	return feed.Site{Base: strings.TrimRight(s.options.PublicURL, "/"), Authority: idHost}, err
}

// wipeWebhooks deletes each webhook's signing secret, and the query string of its URL, which may hold another secret.
// It skips webhooks that are already wiped.
func (s *Service) wipeWebhooks(tx sqlq.Conn, subscriptionID, reason string) (ids []string, err error) {
	rows := tx.Query(`SELECT id, url FROM webhook WHERE subscription = ? AND length(secret) > 0`, subscriptionID)
	webhooks, err := rows.Values(func(row *sql.Rows, webhook *webhookTarget) (err error) {
		var sealedURL []byte
		if err = row.Scan(&webhook.id, &sealedURL); err == nil {
			webhook.url = s.store.unsealOrEmpty(webhook.id, "url", sealedURL)
		}
		return err
	})
	if err != nil {
		return nil, wrap("list webhooks", err)
	}

	for _, webhook := range webhooks {
		sealedURL, err := s.store.seal(webhook.id, "url", withoutQuery(webhook.url))
		if err != nil {
			return nil, err
		}

		err = tx.Exec(`UPDATE webhook
			SET enabled = 0, reason = ?, next_try = 0, failures = 0, secret = x'', url = coalesce(?, x'') WHERE id = ?`,
			reason, sealedURL, webhook.id)
		if err != nil {
			return nil, wrap("delete secret of webhook", err)
		}
		ids = append(ids, webhook.id)
	}

	return ids, nil
}

func withoutQuery(address string) string {
	parsed, err := url.Parse(address)
	if err != nil { // cannot happen for an address that checkURL accepted
		return ""
	}
	parsed.RawQuery, parsed.Fragment = "", ""
	return parsed.String()
}
