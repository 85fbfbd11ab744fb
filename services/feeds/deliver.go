package feeds

import (
	"bytes"
	"cmp"
	"context"
	"database/sql"
	"errors"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"time"

	"tavolo/pkg/decider"
	"tavolo/pkg/feed"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Webhook deliveries run in one goroutine per webhook, one entry after the other, in order. A failing entry delays
// only later entries of the same webhook. It is retried with growing waits; after the last attempt the webhook is
// disabled with a reason, and continues from there when it is enabled again.
//
// Following Standard Webhooks, a 4xx response counts as a failure like any other, because the receiver's operator
// usually fixes it. Only an entry that the receiver itself has rejected on the last attempt becomes a dead letter,
// so that it does not block the others forever.

const (
	// maxAttempts is how often an entry is tried before the webhook is disabled or the entry becomes a dead letter:
	// a day and a half at most (see backoff).
	maxAttempts = feed.DeliveryAttempts
	// maxDeadLetters is the number of dead letters at which a webhook is disabled.
	maxDeadLetters = 1000
	// The wait starts at firstRetry and doubles up to longestRetry. A random part of up to half is subtracted.
	firstRetry, longestRetry = 5 * time.Second, 16 * time.Hour
	// maxRetryAfter is the longest Retry-After that the service respects.
	maxRetryAfter = 24 * time.Hour
)

// response is the receiver's response.
type response struct {
	// status is the HTTP status, or 0 if there was no response.
	status int
	// after is the wait that the receiver asked for with Retry-After, or 0.
	after time.Duration
}

// parseRetryAfter parses Retry-After, in seconds or as a date (RFC
// 9110, 10.2.3). It returns 0 if the value is invalid or past.
func parseRetryAfter(header string, now time.Time) time.Duration {
	wait := time.Duration(0)
	if seconds, err := strconv.ParseUint(header, 10, 31); err == nil {
		wait = time.Duration(seconds) * time.Second
	} else if at, err := http.ParseTime(header); err == nil {
		wait = at.Sub(now)
	}
	return min(max(wait, 0), maxRetryAfter)
}

// backoff returns the wait after the given number of failures.
func backoff(failures int) time.Duration {
	wait := min(longestRetry, firstRetry<<min(failures-1, 20))
	return wait/2 + rand.N(wait/2)
}

// delivery controls the goroutine of a webhook.
type delivery struct {
	wake   chan struct{}
	cancel context.CancelFunc
	done   chan struct{} // closed when the goroutine has ended
}

// errWebhookEnded reports that the webhook has ended and must not get anything more.
var errWebhookEnded = errors.New("feeds: this webhook has ended")

func (d *delivery) nudge() {
	select {
	case d.wake <- struct{}{}:
	default:
	}
}

// resume starts the deliveries of every webhook that still has its secret. If its subscription ended meanwhile, the
// first step deletes the secret.
func (s *Service) resume() error {
	rows, err := s.store.db.Read().QueryContext(s.ctx, `SELECT id FROM webhook WHERE length(secret) > 0`)
	if err != nil {
		return err
	}

	var ids []string
	for rows.Next() {
		var id string
		if err := rows.Scan(&id); err != nil {
			return errors.Join(err, rows.Close())
		}
		ids = append(ids, id)
	}

	if err := errors.Join(rows.Err(), rows.Close()); err != nil {
		return err
	}

	for _, id := range ids {
		s.deliver(id)
	}

	return nil
}

// deliver starts the deliveries of a webhook, or wakes its goroutine.
func (s *Service) deliver(id string) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if d := s.delivery[id]; d != nil {
		d.nudge()
		return
	}

	if s.ctx.Err() != nil {
		return
	}

	ctx, cancel := context.WithCancel(s.ctx)
	d := &delivery{wake: make(chan struct{}, 1), cancel: cancel, done: make(chan struct{})}
	s.delivery[id] = d

	s.work.Go(func() {
		defer close(d.done)
		s.serve(ctx, id, d)
		cancel()
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.delivery[id] == d {
			delete(s.delivery, id)
		}
	})
}

// serve delivers to a webhook until the webhook ends.
func (s *Service) serve(ctx context.Context, id string, d *delivery) {
	for {
		wait, err := s.deliverDue(ctx, id)
		if ctx.Err() != nil || errors.Is(err, errWebhookEnded) {
			return
		}

		if err != nil {
			s.log.Warn("feeds: a webhook could not be served; tried again in a moment", "webhook", id, "error", err)
			wait = pollInterval
		}

		timer := time.NewTimer(wait)
		select {
		case <-ctx.Done():
		case <-d.wake:
		case <-timer.C:
		}

		timer.Stop()
	}
}

// stopDelivery stops the deliveries to a webhook, interrupts a request in progress, and waits for the goroutine.
func (s *Service) stopDelivery(id string) {
	s.mu.Lock()
	d := s.delivery[id]
	s.mu.Unlock()
	if d != nil {
		d.cancel()
		<-d.done
	}
}

// target is the address and the state of a webhook.
type target struct {
	id, subscription, url, secret string
	enabled                       bool
	cursor                        uint64
	failures                      int
	next                          time.Time
}

func (s *Service) target(ctx context.Context, id string) (t target, err error) {
	var address, secret []byte
	var next int64
	err = s.store.db.Read().QueryRowContext(ctx, `SELECT id, subscription, url, secret, enabled, cursor, failures, next_try FROM webhook WHERE id = ?`, id).
		Scan(&t.id, &t.subscription, &address, &secret, &t.enabled, &t.cursor, &t.failures, &next)
	if errors.Is(err, sql.ErrNoRows) {
		return t, decider.Refuse("feeds/unknown")
	}

	if err != nil {
		return t, err
	}

	t.next = time.UnixMilli(next)
	if t.url, err = s.store.open(id, "url", address); err != nil {
		return t, err
	}

	t.secret, err = s.store.open(id, "secret", secret)
	return t, err
}

// deliverDue sends all entries that are due and returns how long to wait for the next one.
func (s *Service) deliverDue(ctx context.Context, id string) (wait time.Duration, err error) {
	for ctx.Err() == nil {
		t, err := s.target(ctx, id)
		if decider.CodeOf(err) == "feeds/unknown" {
			return 0, errWebhookEnded
		}

		if err != nil {
			return 0, err
		}

		r, err := s.findReader(ctx, `id = ?`, t.subscription)
		if subscriptionEnded(err) {
			return 0, s.wipeEnded(ctx, t, decider.CodeOf(err))
		}

		if err != nil {
			return 0, err
		}

		idle := min(longestRetry, r.until.Sub(s.clock())) // wake up when the subscription expires, to delete the secret
		if !t.enabled {
			return idle, nil
		}
		if wait := t.next.Sub(s.clock()); wait > 0 {
			return min(wait, idle), nil
		}

		if more, err := s.resendDeadLetter(ctx, t); err != nil || more {
			if err != nil {
				return 0, err
			}
			continue
		}

		p, err := s.order.after(ctx, r.scope, t.cursor, 1)
		if err != nil {
			return 0, err
		}

		if len(p.entries) == 0 {
			if p.completeTo > t.cursor { // entries outside the subscription's scope
				if err := s.advance(ctx, t, p.completeTo, 0); err != nil {
					return 0, err
				}
			}
			if p.more {
				continue
			}
			return idle, nil
		}

		if err := s.sendNext(ctx, t, p.entries[0]); err != nil {
			return 0, err
		}
	}

	return 0, ctx.Err()
}

// resendDeadLetter resends one dead letter that was requested, and reports whether there was one.
func (s *Service) resendDeadLetter(ctx context.Context, t target) (bool, error) {
	var p entryRef
	var asked int
	err := s.store.db.Read().QueryRowContext(ctx, `SELECT e.n, e.workspace, e.seq, d.again FROM dead_letter d JOIN entry e ON e.n = d.n WHERE webhook = ? AND again > 0 ORDER BY d.n LIMIT 1`, t.id).
		Scan(&p.n, &p.workspace, &p.seq, &asked)
	if errors.Is(err, sql.ErrNoRows) {
		return false, nil
	}

	if err != nil {
		return false, err
	}

	entries, read, err := s.order.read(ctx, []entryRef{p})
	switch {
	case err != nil || read == 0:
		return false, err
	case len(entries) == 0: // withheld: it stays a dead letter, and can be resent when its initiative is public again
		return true, s.write(ctx, `UPDATE dead_letter SET again = 0 WHERE webhook = ? AND n = ?`, t.id, int64(p.n))
	}

	got, failed := s.sendEntry(ctx, t, entries[0])
	if ctx.Err() != nil {
		return false, ctx.Err()
	}

	switch classify(got.status) {
	case arrived:
		return true, s.write(ctx, `DELETE FROM dead_letter WHERE webhook = ? AND n = ?`, t.id, int64(p.n))
	case refused: // keep resend requests that arrived meanwhile
		return true, s.write(ctx, `UPDATE dead_letter SET again = again - ?, status = ?, at = ? WHERE webhook = ? AND n = ?`, asked, got.status, s.clock().Unix(), t.id, int64(p.n))
	default:
		return true, s.scheduleRetry(ctx, t, got, failed)
	}
}

// sendNext sends the next entry and stores the outcome.
func (s *Service) sendNext(ctx context.Context, t target, e *feedv1.NumberedEntry) error {
	got, failed := s.sendEntry(ctx, t, e)
	if ctx.Err() != nil {
		return ctx.Err() // interrupted by Stop: sent again after the next start
	}

	switch v := classify(got.status); {
	case v == arrived:
		return s.advance(ctx, t, e.N, got.status)
	case v == endpointGone:
		return s.disable(ctx, t, failureCode(got.status, failed), got.status)
	case v == refused && t.failures+1 >= maxAttempts:
		return s.addDeadLetter(ctx, t, e.N, got.status)
	default:
		return s.scheduleRetry(ctx, t, got, failed)
	}
}

func (s *Service) sendEntry(ctx context.Context, t target, e *feedv1.NumberedEntry) (response, error) {
	site, err := s.site(ctx)
	if err != nil {
		return response{}, err
	}

	body, err := feed.CloudEvent(site, e)
	if err != nil {
		return response{}, err
	}

	// The webhook id omits the host name, because its dots would
	// be ambiguous: dots separate the parts of the signed text.
	return s.send(ctx, t, feed.ID(e.Entry.Workspace, e.Entry.Sequence), body)
}

// send posts a message and returns the response, or an error if there was none.
func (s *Service) send(ctx context.Context, t target, id string, body []byte) (response, error) {
	keys, err := s.store.signers(ctx, t.id, t.subscription)
	if err != nil {
		return response{}, err
	}

	ctx, cancel := context.WithTimeout(ctx, postTimeout)
	defer cancel()

	r, err := http.NewRequestWithContext(ctx, http.MethodPost, t.url, bytes.NewReader(body))
	if err != nil {
		return response{}, err
	}

	r.Header.Set("Content-Type", feed.CloudEventType)
	r.Header.Set("User-Agent", "Tavolo")

	if err := sign(r.Header, t.id, id, s.clock(), body, t.secret, keys...); err != nil {
		return response{}, err
	}

	answer, err := s.post.Do(r)
	if err != nil {
		return response{}, err
	}

	_, _ = io.CopyN(io.Discard, answer.Body, maxResponseBytes) // read the body, so that the connection can be reused
	return response{answer.StatusCode, parseRetryAfter(answer.Header.Get("Retry-After"), s.clock())}, answer.Body.Close()
}

// verdict classifies the result of an attempt.
type verdict int

const (
	arrived      verdict = iota // 2xx
	refused                     // 4xx: the receiver rejects this message
	failed                      // no response, 5xx, a redirect, or a 4xx that concerns the receiver's setup or load
	endpointGone                // 410: the receiver wants no more messages
)

func classify(status int) verdict {
	later := []int{http.StatusRequestTimeout, http.StatusConflict, http.StatusTooEarly, http.StatusTooManyRequests, http.StatusUnauthorized, http.StatusForbidden, http.StatusNotFound}
	switch {
	case status == 0:
		return failed
	case status >= 200 && status < 300:
		return arrived
	case status == http.StatusGone:
		return endpointGone
	case status >= 400 && status < 500 && !slices.Contains(later, status):
		return refused
	}

	return failed
}

// failureCode returns the stable code for a failed attempt, or "" if the message arrived.
func failureCode(status int, err error) string {
	switch v := classify(status); {
	case v == arrived:
		return ""
	case v == endpointGone:
		return "feeds/webhook-gone"
	case v == refused:
		return "feeds/webhook-refuses"
	case decider.CodeOf(err) != "":
		return decider.CodeOf(err)
	case status >= 300 && status < 400:
		return "feeds/webhook-redirects"
	case status == 0:
		return "feeds/webhook-unreachable"
	}

	return "feeds/webhook-fails"
}

// wipeEnded deletes the secrets of all webhooks of an ended subscription. It returns errWebhookEnded.
func (s *Service) wipeEnded(ctx context.Context, t target, reason string) error {
	err := s.store.db.Write(ctx, func(tx *sql.Tx) error {
		_, err := s.wipe(ctx, tx, t.subscription, reason)
		return err
	})
	return cmp.Or(err, errWebhookEnded)
}

func (s *Service) write(ctx context.Context, query string, args ...any) error {
	return s.store.db.Write(ctx, func(tx *sql.Tx) error {
		_, err := tx.ExecContext(ctx, query, args...)
		return err
	})
}

func (s *Service) advance(ctx context.Context, t target, n uint64, status int) error {
	return s.write(ctx, `UPDATE webhook SET cursor = ?, failures = 0, next_try = 0, status = CASE ? WHEN 0 THEN status ELSE ? END WHERE id = ?`, int64(n), status, status, t.id)
}

// scheduleRetry schedules another attempt, or disables the webhook after the last one.
func (s *Service) scheduleRetry(ctx context.Context, t target, got response, err error) error {
	if t.failures+1 >= maxAttempts {
		return s.disable(ctx, t, failureCode(got.status, err), got.status)
	}
	next := s.clock().Add(max(s.o.Retry(t.failures+1), got.after))
	return s.write(ctx, `UPDATE webhook SET failures = failures + 1, next_try = ?, status = ? WHERE id = ?`, next.UnixMilli(), got.status, t.id)
}

func (s *Service) disable(ctx context.Context, t target, reason string, status int) error {
	s.log.Warn("feeds: a webhook was disabled", "webhook", t.id, "reason", reason, "status", status)
	return s.write(ctx, `UPDATE webhook SET enabled = 0, reason = ?, next_try = 0, status = ? WHERE id = ? AND length(secret) > 0`, reason, status, t.id)
}

// addDeadLetter turns an entry into a dead letter and moves on to the
// next one. It disables the webhook when there are too many.
func (s *Service) addDeadLetter(ctx context.Context, t target, n uint64, status int) error {
	var letters int
	err := s.store.db.Write(ctx, func(tx *sql.Tx) error {
		if _, err := tx.ExecContext(ctx, `INSERT INTO dead_letter (webhook, n, status, at, again) SELECT id, ?, ?, ?, 0 FROM webhook WHERE id = ? ON CONFLICT DO NOTHING`, int64(n), status, s.clock().Unix(), t.id); err != nil {
			return err
		}
		if _, err := tx.ExecContext(ctx, `UPDATE webhook SET cursor = ?, failures = 0, next_try = 0, status = ? WHERE id = ?`, int64(n), status, t.id); err != nil {
			return err
		}
		return tx.QueryRowContext(ctx, `SELECT count(*) FROM dead_letter WHERE webhook = ?`, t.id).Scan(&letters)
	})
	if err == nil && letters >= maxDeadLetters {
		return s.disable(ctx, t, "feeds/webhook-refuses", status)
	}

	return err
}
