package feeds

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"
	"uuid"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/sqlq"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/feeds/internal/summary"
)

const (
	defaultSummaryInterval = 5 * time.Minute
	// sendTimeout is longer than the people service waits for the mail server.
	sendTimeout = 90 * time.Second
	// During startGrace, a round is repeated after startRetryPause if it needs a service that has not started yet.
	startGrace, startRetryPause = time.Minute, time.Second
)

// pauseError says that the mail queue of the people service wants a message again later.
type pauseError struct{ pause time.Duration }

func (e pauseError) Error() string {
	return "feeds: e-mail not sent, next attempt in " + e.pause.String()
}

// sendSummariesPeriodically begins at once. A restart empties the mail queue, whose status would otherwise show no problem
// until the first interval has passed.
func (s *Service) sendSummariesPeriodically() {
	startedAt, ticks := time.Now(), time.Tick(s.summaryInterval())

	for s.ctx.Err() == nil {
		var retry <-chan time.Time
		switch err := s.sendDueMail(s.ctx); {
		case err == nil, s.ctx.Err() != nil:
		case decider.CodeOf(err) == bus.CodeUnavailable && time.Since(startedAt) < startGrace:
			clear(s.followers.nextAttempts)
			retry = time.After(startRetryPause)
		default:
			s.log.Warn("feeds: failed to send e-mail to followers, retrying later", "error", err)
		}

		select {
		case <-s.ctx.Done():
		case <-ticks:
		case <-retry:
		case <-s.followers.wake:
		}
	}
}

func (s *Service) summaryInterval() time.Duration {
	return cmp.Or(s.options.SummaryInterval, defaultSummaryInterval)
}

// dueMessage is the summary of one list, or the request to confirm all waiting lists of one address.
type dueMessage struct{ key, newestRow string }

// sendDueMail records a message after sending it, so a crash in between sends it twice and loses none.
func (s *Service) sendDueMail(ctx context.Context) error {
	if err := s.followers.deleteExpired(ctx); err != nil || s.options.Hold.Err() != nil {
		return err
	}

	var row dueMessage
	due, err := s.store.query(ctx, `
		SELECT CASE confirmed WHEN 0 THEN hex(address) ELSE id END AS message, max(id)
		FROM follower WHERE due BETWEEN 1 AND ? GROUP BY message ORDER BY max(confirmed) > 0, min(due), min(id)`,
		s.clock().Unix()).Select(&row, &row.key, &row.newestRow)
	if err != nil {
		return wrap("read due messages", err)
	}

	var firstFailure error
	nextAttempts := map[string]time.Time{}
	for _, message := range due {
		if at := s.followers.nextAttempts[message.key]; at.After(s.clock()) {
			nextAttempts[message.key] = at
			continue
		}

		err := s.sendMessage(ctx, message)
		if paused, ok := errors.AsType[pauseError](err); ok {
			nextAttempts[message.key] = s.clock().Add(paused.pause)
		} else if ctx.Err() != nil {
			return ctx.Err()
		} else if err != nil {
			firstFailure = cmp.Or(firstFailure, err)
			nextAttempts[message.key] = s.clock().Add(s.summaryInterval() / 2) // until the next regular round
		}
	}

	s.followers.nextAttempts = nextAttempts
	return firstFailure
}

// sendMessage reads the row only now, because its owner may have ended it during the round.
func (s *Service) sendMessage(ctx context.Context, message dueMessage) error {
	rows, err := s.followers.read(ctx, `id = ? AND due BETWEEN 1 AND ?`, message.newestRow, s.clock().Unix())
	switch {
	case err != nil || len(rows) == 0:
		return err
	case rows[0].confirmed:
		return s.sendSummary(ctx, rows[0])
	}
	return s.askToConfirm(ctx, message.key, rows[0])
}

// askToConfirm covers all waiting lists of the address. Over the weekly limit it sends nothing, because the links that
// the address already has open these lists too.
func (s *Service) askToConfirm(ctx context.Context, key string, newest followerRow) error {
	waiting, err := s.followers.read(ctx, `address = ? AND confirmed = 0`, newest.addressHash)
	if err != nil {
		return err
	}

	now, linkID := s.clock(), uuid.NewV7().String()
	var maySend bool
	err = sqlq.Write(ctx, s.store.db, func(tx sqlq.Conn) (err error) {
		maySend, err = tx.Change(`INSERT INTO follower_link (id, address, list, asked)
			SELECT ?1, address, list, ?2 FROM follower WHERE id = ?3
			AND (SELECT count(*) FROM follower_link WHERE address = follower.address AND asked > ?4) < ?5`,
			linkID, now.Unix(), newest.id, now.Add(-confirmWithin).Unix(), maxUnansweredPerWeek)
		return err
	})
	if err != nil {
		return wrap("store link", err)
	}

	if maySend {
		err := s.sendMail(ctx, key, newest, summary.Confirmation(newest.Language, s.followerLink(linkID, newest)), "")
		if err != nil { // only links that were sent count towards the limit
			return cmp.Or(s.store.exec(ctx, "delete link", `DELETE FROM follower_link WHERE id = ?`, linkID), err)
		}
	}

	return wrap("record request to confirm", sqlq.Write(ctx, s.store.db, func(tx sqlq.Conn) error {
		for _, row := range waiting {
			err := tx.Exec(`UPDATE follower SET due = 0 WHERE id = ? AND created = ? AND confirmed = 0`, row.id, row.created)
			if err != nil {
				return err
			}
		}
		return nil
	}))
}

// sendMail deletes an address that the queue has given up.
func (s *Service) sendMail(ctx context.Context, key string, to followerRow, message summary.Message, stopLink string) error {
	sendCtx, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()

	response, err := bus.Call(sendCtx, s.options.Conn, peoplecall.SendMail, &peoplev1.SendMailRequest{
		Key: key, To: to.Address, Subject: message.Subject, Text: message.Text, Html: message.HTML, UnsubscribeUrl: stopLink,
	})
	switch {
	case err != nil:
		return err
	case response.RetryAfter != nil:
		return pauseError{response.RetryAfter.AsDuration()}
	case response.RecipientUnknown:
		return s.followers.deleteAddress(ctx, to)
	}
	return nil
}

func (s *Service) followerLink(id string, to followerRow) string {
	return s.baseURL() + "/summaries/" + s.followers.token(id) + "?lang=" + to.Language
}

func (s *Service) baseURL() string {
	return strings.TrimRight(cmp.Or(s.options.PublicURL, s.options.LocalURL), "/")
}
