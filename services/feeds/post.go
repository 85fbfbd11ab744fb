package feeds

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/message/router/middleware"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog/messaging"
	"tavolo/pkg/formats/feed"
	"tavolo/pkg/ops/safehttp"
	"tavolo/pkg/storage/sqlq"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// The message handler in this file posts an entry to a webhook once, and stores the outcome. A failed entry is retried
// after growing delays. After the last attempt the webhook is disabled; when a manager enables it again, it continues
// with the same entry. The retry schedule is stored in feeds.db, because Watermill's Retry middleware would lose it at
// a restart.
//
// As Standard Webhooks recommends, a 4xx response is retried like any other failure, because the receiver's operator
// usually fixes the cause. If the receiver still rejects the entry at the last attempt, the entry becomes a dead letter
// instead of disabling the webhook, so that it does not block later entries forever.

const (
	// maxAttempts is how often an entry is posted before the webhook is disabled or the entry becomes a dead letter.
	// The attempts span three to six days (see backoff), so that they outlast a long weekend.
	maxAttempts = feed.DeliveryAttempts
	// maxDeadLetters is the number of dead letters (entries that the receiver rejected) at which a webhook is disabled.
	maxDeadLetters = 1000
	// firstRetryDelay is the delay before the first retry. The delay doubles with each failure, up to maxRetryDelay.
	firstRetryDelay, maxRetryDelay = 5 * time.Second, 16 * time.Hour
	// maxRetryAfter is the longest Retry-After that the service respects.
	maxRetryAfter = 24 * time.Hour
)

// The metadata keys of a message to the handler. The payload of such a message is a feedv1.Entry.
const (
	metadataWebhook     = "webhook"
	metadataEntryNumber = "number"
	metadataResendCount = "resend_requests" // how often a manager asked to resend the dead letter; 0 for a new entry
	metadataStatus      = "status"          // HTTP status with which the receiver rejected the entry
)

// errRejected makes Watermill move a message to its poison queue, which stores it as a dead letter.
var errRejected = errors.New("feeds: the receiver rejected the entry")

func (s *Service) webhookHandler() messaging.Handler {
	isRejected := func(err error) bool { return errors.Is(err, errRejected) }
	// The constructor fails only for an empty topic.
	poisonQueue, _ := middleware.PoisonQueueWithFilter(deadLetterQueue{s}, "dead_letter", isRejected)

	return messaging.Handler{
		Name: "webhooks", Subscriber: s.webhookAttempts, Middleware: poisonQueue,
		Handle: func(msg *message.Message) error {
			err := s.handleAttempt(msg.Context(), msg)
			return cmp.Or(msg.Context().Err(), err) // prefer the cancellation, which the router does not log
		},
	}
}

func (s *Service) handleAttempt(ctx context.Context, msg *message.Message) error {
	entry := &feedv1.NumberedEntry{N: messaging.Number(msg, metadataEntryNumber), Entry: &feedv1.Entry{}}
	if err := proto.Unmarshal(msg.Payload, entry.Entry); err != nil {
		return wrap("decode entry", err)
	}

	webhook, err := s.loadWebhookTarget(ctx, msg.Metadata.Get(metadataWebhook))
	if err != nil && decider.CodeOf(err) != "feeds/unknown" {
		return err
	}
	if !webhook.enabled { // disabled, or just deleted; an unknown webhook has the zero value
		return nil
	}

	response, postErr := s.postEntry(ctx, webhook, entry)
	if ctx.Err() != nil {
		return ctx.Err() // interrupted by Stop: sent again after the next start
	}

	isResend := messaging.Number(msg, metadataResendCount) > 0
	isLastAttempt := webhook.failures+1 >= maxAttempts
	verdict := classify(response.status)
	switch {
	case verdict == accepted && isResend:
		return s.store.exec(ctx, "delete dead letter",
			`DELETE FROM dead_letter WHERE webhook = ? AND n = ?`, webhook.id, int64(entry.N))
	case verdict == accepted:
		return wrap("advance cursor", sqlq.Write(ctx, s.store.db, func(tx sqlq.Conn) error {
			return advanceCursor(tx, webhook.id, entry.N, response.status)
		}))
	case verdict == rejected && (isResend || isLastAttempt):
		messaging.SetNumber(msg, metadataStatus, uint64(response.status))
		return errRejected
	case isLastAttempt, verdict == endpointGone && !isResend:
		return s.disable(ctx, webhook.id, failureCode(response.status, postErr), response.status)
	default:
		nextAttempt := s.clock().Add(max(s.options.Retry(webhook.failures+1), response.retryAfter))
		return s.store.exec(ctx, "schedule retry",
			`UPDATE webhook SET failures = failures + 1, next_try = ?, status = ? WHERE id = ?`,
			nextAttempt.UnixMilli(), response.status, webhook.id)
	}
}

// keepStatus can be passed to advanceCursor instead of an HTTP status, to leave the webhook's last status unchanged.
const keepStatus = 0

// advanceCursor records that a webhook is done with an entry. A postponed entry lies behind the cursor already.
func advanceCursor(tx sqlq.Conn, webhookID string, entryNumber uint64, status int) error {
	if err := endPostponement(tx, webhookID, entryNumber); err != nil {
		return err
	}
	return tx.Exec(`UPDATE webhook
		SET cursor = max(cursor, ?), failures = 0, next_try = 0, status = coalesce(nullif(?, 0), status) WHERE id = ?`,
		int64(entryNumber), status, webhookID)
}

// A webhook whose secret was deleted has ended, and is left unchanged.
func (s *Service) disable(ctx context.Context, webhookID, reason string, status int) error {
	s.log.Warn("feeds: a webhook was disabled", "webhook", webhookID, "reason", reason, "status", status)
	return s.store.exec(ctx, "disable webhook", `UPDATE webhook SET enabled = 0, reason = ?, next_try = 0, status = ?
		WHERE id = ? AND length(secret) > 0`, reason, status, webhookID)
}

// deadLetterQueue is the message.Publisher for Watermill's poison queue. It stores the messages as dead letters.
type deadLetterQueue struct{ service *Service }

// Publish stores a dead letter. The poison queue publishes one message at a time.
func (q deadLetterQueue) Publish(_ string, messages ...*message.Message) error {
	return q.service.storeDeadLetter(messages[0].Context(), messages[0])
}

func (deadLetterQueue) Close() error { return nil }

// storeDeadLetter records that a receiver rejected an entry. If the entry was a dead letter already, it updates the
// existing row. Otherwise it adds a dead letter and moves the webhook's cursor past the entry. It disables a webhook
// that has reached maxDeadLetters.
func (s *Service) storeDeadLetter(ctx context.Context, msg *message.Message) error {
	webhookID := msg.Metadata.Get(metadataWebhook)
	entryNumber := int64(messaging.Number(msg, metadataEntryNumber))
	status := int(messaging.Number(msg, metadataStatus))

	// The column "again" counts the pending requests to resend. Requests that arrived during this attempt stay pending.
	if servedRequests := int64(messaging.Number(msg, metadataResendCount)); servedRequests > 0 {
		return s.store.exec(ctx, "update dead letter",
			`UPDATE dead_letter SET again = again - ?, status = ?, at = ? WHERE webhook = ? AND n = ?`,
			servedRequests, status, s.clock().Unix(), webhookID, entryNumber)
	}

	var deadLetterCount int
	err := sqlq.Write(ctx, s.store.db, func(tx sqlq.Conn) error {
		err := tx.Exec(`INSERT INTO dead_letter (webhook, n, status, at, again)
			SELECT id, ?, ?, ?, 0 FROM webhook WHERE id = ? ON CONFLICT DO NOTHING`,
			entryNumber, status, s.clock().Unix(), webhookID)
		if err != nil {
			return err
		}
		if err := advanceCursor(tx, webhookID, uint64(entryNumber), status); err != nil {
			return err
		}
		return tx.Query(`SELECT count(*) FROM dead_letter WHERE webhook = ?`, webhookID).Scan(&deadLetterCount)
	})
	if err != nil || deadLetterCount < maxDeadLetters {
		return wrap("add dead letter", err)
	}

	return s.disable(ctx, webhookID, "feeds/webhook-refuses", status)
}

// response is the receiver's answer to a webhook request.
type response struct {
	status     int           // 0 if there was no response
	retryAfter time.Duration // the wait that the receiver asked for, or 0
}

func (s *Service) postEntry(ctx context.Context, webhook webhookTarget, entry *feedv1.NumberedEntry) (response, error) {
	site, err := s.feedSite(ctx)
	if err != nil {
		return response{}, err
	}

	body, err := feed.CloudEvent(site, entry)
	if err != nil {
		return response{}, err
	}

	// The message id has no host name, because the signature format uses dots as separators.
	return s.post(ctx, webhook, strings.TrimPrefix(entry.Entry.Id, feed.Tag(site.Authority, "")), body)
}

func (s *Service) post(ctx context.Context, webhook webhookTarget, messageID string, body []byte) (response, error) {
	key, err := s.store.subscriptionKey(ctx, webhook.subscription)
	if err != nil {
		return response{}, err
	}

	const timeout, maxBodyBytes = safehttp.Within, safehttp.AnswerMost // the limits for all outgoing requests
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	request, err := http.NewRequestWithContext(ctx, http.MethodPost, webhook.url, bytes.NewReader(body))
	if err != nil {
		return response{}, err
	}
	request.Header.Set("Content-Type", feed.CloudEventType)
	request.Header.Set("User-Agent", "Tavolo")
	signedAt := time.Now() // the receiver compares it with its own clock
	if err := sign(request.Header, webhook.id, messageID, signedAt, body, webhook.secret, key); err != nil {
		return response{}, err
	}

	reply, err := s.client.Do(request)
	if err != nil {
		return response{}, err
	}
	_, _ = io.CopyN(io.Discard, reply.Body, maxBodyBytes) // so that the connection can be reused

	retryAfter := parseRetryAfter(reply.Header.Get("Retry-After"), time.Now())
	return response{status: reply.StatusCode, retryAfter: retryAfter}, reply.Body.Close()
}

// parseRetryAfter returns the delay that a Retry-After header asks for, in seconds or as a date (RFC 9110, 10.2.3), up
// to maxRetryAfter. It returns 0 if the value is invalid or in the past.
func parseRetryAfter(header string, now time.Time) time.Duration {
	var wait time.Duration
	if seconds, err := strconv.ParseUint(header, 10, 31); err == nil { // 31 bits cannot overflow a Duration
		wait = time.Duration(seconds) * time.Second
	} else if date, err := http.ParseTime(header); err == nil {
		wait = date.Sub(now)
	}
	return min(max(wait, 0), maxRetryAfter)
}

// backoff returns the delay before the next attempt after the given number of failures. It subtracts a random part of
// up to half, so that retries spread out.
func backoff(failures int) time.Duration {
	const maxDoublings = 20 // prevents an overflow
	wait := min(maxRetryDelay, firstRetryDelay<<min(failures-1, maxDoublings))
	return wait/2 + rand.N(wait/2)
}

// verdict classifies the result of a webhook request.
type verdict int

const (
	accepted     verdict = iota // 2xx
	rejected                    // 4xx: the receiver rejects this message
	failed                      // no response, 5xx, a redirect, or one of receiverNotReadyStatuses
	endpointGone                // 410: the receiver wants no more messages
)

// receiverNotReadyStatuses lists the 4xx statuses that concern the receiver's setup or load, not the message.
var receiverNotReadyStatuses = []int{
	http.StatusUnauthorized, http.StatusForbidden, http.StatusNotFound, http.StatusRequestTimeout, http.StatusConflict,
	http.StatusTooEarly, http.StatusTooManyRequests,
}

// classify maps the HTTP status of a webhook response to a verdict. status is 0 if there was no response.
func classify(status int) verdict {
	switch {
	case status >= 200 && status < 300:
		return accepted
	case status == http.StatusGone:
		return endpointGone
	case status >= 400 && status < 500 && !slices.Contains(receiverNotReadyStatuses, status):
		return rejected
	default:
		return failed
	}
}

func failureCode(status int, err error) string {
	verdict := classify(status)
	switch {
	case verdict == accepted:
		return ""
	case verdict == endpointGone:
		return "feeds/webhook-gone"
	case verdict == rejected:
		return "feeds/webhook-refuses"
	case decider.CodeOf(err) != "":
		return decider.CodeOf(err)
	case status >= 300 && status < 400:
		return "feeds/webhook-redirects"
	case status == 0:
		return "feeds/webhook-unreachable"
	default:
		return "feeds/webhook-fails"
	}
}
