package notify

import (
	"context"
	"errors"
	"slices"
	"time"

	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/erasure"
)

const (
	// minMessageInterval is the minimum time between two messages to one channel, unless a notice is urgent.
	minMessageInterval = 6 * time.Hour
	// unconfirmedLifetime is the age at which an unconfirmed address is deleted.
	unconfirmedLifetime = 3 * 24 * time.Hour
)

// NoticeSender sends members notifications about their groups, by e-mail or browser push.
type NoticeSender struct {
	// Wake signals that Send should run before the next interval.
	Wake Signal

	db     *accountdb.DB
	eraser *erasure.Eraser
	// mail is nil if e-mail is disabled.
	mail *Mail
	// push is nil if browser notifications are disabled.
	push      *pusher
	pushQueue queue
	messages  messageBuilder
}

func (n *NoticeSender) canSend(toBrowser bool) bool {
	if toBrowser {
		return n.push != nil
	}
	return n.mail != nil
}

// queueFor requires canSend.
func (n *NoticeSender) queueFor(to channel) *queue {
	if to.isBrowser {
		return &n.pushQueue
	}
	return &n.mail.queue
}

// forgetFailures ends the pause of a channel, and takes its rejection out of the status.
func (n *NoticeSender) forgetFailures(channelID string) {
	n.pushQueue.forget(channelID)
	if n.mail != nil {
		n.mail.queue.forget(channelID)
	}
}

// Send sends the pending notifications to every confirmed channel (an e-mail address or a browser). It sends a
// confirmation link to every new e-mail address, and deletes addresses that were not confirmed in time. So it must
// run even without a mail server.
func (n *NoticeSender) Send(ctx context.Context) error {
	err := deleteChannels(ctx, n.db, `confirmed = 0 AND created < ?`, n.db.Ago(unconfirmedLifetime))
	if err != nil {
		return err
	}
	channels, err := readChannels(n.db, n.db.Read(ctx), `TRUE`)
	if err != nil {
		return err
	}

	channels = slices.DeleteFunc(channels, func(c channel) bool { return c.decryptErr != nil })

	source := newNoticeSource(n.db, n.eraser)
	var sendErrs error
	for _, to := range channels {
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case !n.canSend(to.isBrowser) || n.queueFor(to).remainingPause(to.id) > 0:
			continue
		case to.confirmed:
			sendErrs = errors.Join(sendErrs, n.sendNotices(ctx, to, source))
		case !to.confirmationSent:
			sendErrs = errors.Join(sendErrs, n.sendConfirmation(ctx, to))
		}
	}

	return sendErrs
}

func (n *NoticeSender) sendConfirmation(ctx context.Context, to channel) error {
	return n.deliver(ctx, to, n.messages.confirmationMessage(to), func(tx accountdb.Conn, isSent bool) error {
		// The table "way" holds the notification channels. "asked" records that the confirmation e-mail was sent.
		return tx.Exec(`UPDATE way SET asked = ? WHERE id = ?`, isSent, to.id)
	})
}

// sendNotices waits until minMessageInterval has passed since the previous message, unless a notice is urgent.
func (n *NoticeSender) sendNotices(ctx context.Context, to channel, source *noticeSource) error {
	lastTold, err := readFacts(n.db.Read(ctx), to.id)
	if err != nil {
		return err
	}
	noticesByKey, err := source.currentNotices(ctx, to, lastTold)
	if err != nil {
		return err // do not continue with a partial list, because syncNotices would delete the missing notices
	}
	unsentKeys, err := n.syncNotices(ctx, to, noticesByKey, lastTold, source.now)
	if err != nil {
		return err
	}
	if len(unsentKeys) == 0 {
		n.forgetFailures(to.id)
		return nil
	}

	var notices []notice
	isDue := source.now.Sub(time.Unix(to.lastMessageAt, 0)) >= minMessageInterval
	for _, key := range unsentKeys {
		unsentNotice := noticesByKey[key]
		if !unsentNotice.suppressed { // a suppressed notice is marked as sent, but is left out of the message
			notices = append(notices, unsentNotice)
		}
		isDue = isDue || unsentNotice.isUrgent(source.now)
	}
	if !isDue {
		return nil
	}

	// setSent marks the notices as sent or unsent. The table "tiding" holds the notices, and "way" holds the channels.
	// In both tables, the column "told" is the time of sending, or 0.
	setSent := func(tx accountdb.Conn, isSent bool) error {
		var sentAt int64
		if isSent {
			sentAt = source.now.Unix()
		}
		for _, key := range unsentKeys {
			if err := tx.Exec(`UPDATE tiding SET told = ? WHERE way = ? AND key = ?`, sentAt, to.id, key); err != nil {
				return err
			}

			sent := noticesByKey[key]
			if sent.fact.status == "" {
				continue
			}
			if !isSent {
				sent.fact = lastTold[sent.factKey]
			}
			if err := writeFact(tx, to.id, sent.factKey, sent.fact, source.now); err != nil {
				return err
			}
		}
		return tx.Exec(`UPDATE way SET told = ? WHERE id = ?`, max(sentAt, to.lastMessageAt), to.id)
	}

	if len(notices) == 0 {
		return n.db.Write(ctx, func(tx accountdb.Conn) error { return setSent(tx, true) })
	}

	return n.deliver(ctx, to, n.messages.newsMessage(to, sortAndDeduplicate(notices)), setSent)
}

// For a new channel, syncNotices marks all notices except reminders as sent, so that the person gets no backlog.
func (n *NoticeSender) syncNotices(
	ctx context.Context, to channel, noticesByKey map[string]notice, lastTold map[string]fact, now time.Time,
) (unsentKeys []string, err error) {
	err = n.db.Write(ctx, func(tx accountdb.Conn) error {
		// Store the current notices in the table "tiding". Its columns are the channel's id ("way"), the notice's key,
		// its expiry ("until"), and the time at which it was sent ("told"; 0 means unsent).
		for key, notice := range noticesByKey {
			if notice.isChange {
				unsentKeys = append(unsentKeys, key)
				continue
			}

			var sentAt int64
			if !to.backlogSkipped && !notice.isReminder() {
				sentAt = now.Unix() // the channel is new, so its backlog is skipped now
			}
			// A notice can last longer than first expected, for example when a questionnaire is extended. Its row must
			// then stay longer too, or the notice would be sent again.
			err := tx.Exec(`INSERT INTO tiding (way, key, until, told) VALUES (?, ?, ?, ?)
				ON CONFLICT DO UPDATE SET until = excluded.until WHERE until < excluded.until`,
				to.id, key, notice.obsoleteAt.Unix(), sentAt)
			if err != nil {
				return err
			}
		}

		// Read the keys of the unsent notices (told = 0) of this channel ("way") from the notices table ("tiding").
		storedUnsentKeys, err := tx.Query(`SELECT key FROM tiding WHERE way = ? AND told = 0`, to.id).Strings()
		if err != nil {
			return err
		}
		for _, key := range storedUnsentKeys {
			if _, isCurrent := noticesByKey[key]; isCurrent {
				unsentKeys = append(unsentKeys, key)
			} else if err := tx.Exec(`DELETE FROM tiding WHERE way = ? AND key = ?`, to.id, key); err != nil {
				return err
			}
		}

		// A notice that was skipped as backlog, or sent by an earlier version, has left no fact.
		for key, notice := range noticesByKey {
			_, hasFact := lastTold[notice.factKey]
			if notice.fact.status != "" && !hasFact && !slices.Contains(unsentKeys, key) {
				if err := writeFact(tx, to.id, notice.factKey, notice.fact, now); err != nil {
					return err
				}
			}
		}
		if err := tx.Exec(`DELETE FROM last_told WHERE way = ? AND until < ?`, to.id, now.Unix()); err != nil {
			return err
		}

		// Delete the notices that expired more than one day (the length of reminderLead) ago.
		err = tx.Exec(`DELETE FROM tiding WHERE way = ? AND until < ?`, to.id, now.Add(-reminderLead).Unix())
		if err != nil {
			return err
		}

		// Record that the channel has had its first check ("primed"), so that later notices are delivered.
		return tx.Exec(`UPDATE way SET primed = 1 WHERE id = ? AND primed = 0`, to.id)
	})

	return unsentKeys, err
}

// deliver sends a message to a notification channel. It deletes a channel whose recipient no longer exists.
//
// setSent writes the message's "sent" flag. deliver sets the flag just before sending, and clears it again if the
// message was certainly not delivered.
func (n *NoticeSender) deliver(
	ctx context.Context, to channel, content message, setSent func(accountdb.Conn, bool) error,
) error {
	commitSentFlag := func(isSent bool) error {
		return n.db.Write(context.WithoutCancel(ctx), func(tx accountdb.Conn) error { return setSent(tx, isSent) })
	}

	send := n.mail.send
	if to.isBrowser {
		send = n.push.send
	}
	result, err := n.queueFor(to).attempt(to.id, to.address, func() (outcome, error) {
		return send(ctx, to.address, content, func() error { return commitSentFlag(true) })
	})

	switch result {
	case sentOrUnknown:
		if err != nil {
			n.db.Log.Warn("people: a notification may not have been delivered; it will not be sent again",
				"channel", to.id, "error", err)
		}
		return nil
	case channelGone:
		return deleteChannels(ctx, n.db, `id = ?`, to.id)
	case recipientUnknown:
		n.db.Log.Warn("people: deleting an address that the mail server does not know", "channel", to.id, "error", err)
		return deleteChannels(ctx, n.db, `id = ?`, to.id)
	default:
		return errors.Join(err, commitSentFlag(false))
	}
}
