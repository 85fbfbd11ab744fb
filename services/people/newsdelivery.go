package people

// The database accounts.db stores accounts, their devices and their permissions. It is separate from the keys: a
// key is destroyed when a person is erased, a device is deleted when a person signs out.
//
//	invitation ──enter──► account ──► memberships (workspace, initiative, pseudonym, grant)
//	                         ▲
//	device (token) ──────────┘  one person, or several who take turns
//
// Invitation secrets and device tokens are stored as SHA-256 only, which is safe because they are long and random.
// A six-character code could be guessed from a plain hash, so it is hashed with the secret key of the blind
// indexes. Each name is encrypted with its own key, which is wrapped like those in keys.db.

import (
	"context"
	"database/sql"
	"errors"
	"slices"
	"time"

	"github.com/google/uuid"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// channel is one channel to a person: an e-mail address or a browser.
type channel struct {
	id, account, address, language string
	browser                        bool
	asked, primed                  bool
	confirmed, told                int64
}

// sendAll sends all people their news.
func (n *news) sendAll(ctx context.Context) error {
	now := n.a.now()
	if err := n.forget(ctx, `confirmed = 0 AND created < ?`, now.Add(-unconfirmedLifetime).Unix()); err != nil {
		return err
	}

	var all []channel
	err := each(ctx, n.a.db.Read(), func(rows *sql.Rows) error {
		var w channel
		var sealed []byte
		err := rows.Scan(&w.id, &w.account, &w.browser, &sealed, &w.language, &w.asked, &w.confirmed, &w.primed, &w.told)
		if err == nil {
			w.address, err = n.a.decrypt(w.account, "way", sealed)
		}

		if decider.CodeOf(err) != "" { // the key was destroyed or changed, so the address is lost
			return nil
		}

		all = append(all, w)
		return err
	}, `SELECT id, account, browser, address, language, asked, confirmed, primed, told FROM way ORDER BY account, id`)
	if err != nil {
		return err
	}

	n.deliveries.retainFailures(all)
	views, kept := map[string]*apiv1.InitiativeView{}, map[string]*apiv1.RetentionView{}
	var failed error
	for _, w := range all {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if w.browser && n.push.post == nil || !w.browser && n.mail == nil || !n.deliveries.due(w.id, time.Now()) {
			continue
		}

		if w.confirmed == 0 {
			if !w.asked {
				failed = errors.Join(failed, n.sendConfirmation(ctx, w))
			}
			continue
		}

		failed = errors.Join(failed, n.sendNews(ctx, w, views, kept, now))
	}

	return failed
}

// sendConfirmation sends the e-mail that asks a person to confirm an address.
func (n *news) sendConfirmation(ctx context.Context, w channel) error {
	return n.send(ctx, w, n.confirmationMessage(w), func(tx *sql.Tx, sent bool) error {
		_, err := tx.Exec(`UPDATE way SET asked = ? WHERE id = ?`, sent, w.id)
		return err
	})
}

// sendNews sends one message with all news for a person, if there is any.
func (n *news) sendNews(
	ctx context.Context, w channel, views map[string]*apiv1.InitiativeView, kept map[string]*apiv1.RetentionView,
	now time.Time,
) error {
	current := map[string]notice{}
	seats, err := n.a.memberships(ctx, n.a.db.Read(), w.account)
	if err != nil {
		return err
	}

	own, err := n.a.erasures(ctx, n.a.db.Read(), `account = ? AND NOT begun`, w.account)
	if err != nil {
		return err
	}

	for _, l := range own {
		if due := time.Unix(l.due, 0); due.After(now) && n.a.erasureReason(l).Unused {
			t := notice{kind: accountDeleted, about: l.id, when: due, until: due}
			current[t.key()] = t
		}
	}

	for _, m := range seats {
		if m.Initiative == "" || m.Participant == "" {
			continue
		}

		if kept[m.Workspace] == nil {
			v := &apiv1.RetentionView{}
			ask := bus.WithCorrelation(ctx, uuid.Must(uuid.NewV7()).String())
			if err := bus.Request(
				ask, n.nc, "query.get_retention", &apiv1.GetRetentionRequest{Workspace: m.Workspace, WithoutCounts: true}, v,
			); err != nil {
				return err
			}
			kept[m.Workspace] = v
		}

		for _, t := range deletionNotices(kept[m.Workspace], now) {
			current[m.Workspace+" "+t.key()] = t.withAddresses(m.Workspace)
		}

		place := m.Workspace + " " + m.Initiative
		if views[place] == nil {
			v := &apiv1.InitiativeView{}
			ask := bus.WithCorrelation(ctx, uuid.Must(uuid.NewV7()).String())
			if err := bus.Request(
				ask, n.nc, "query.get_initiative", &apiv1.GetInitiativeRequest{Workspace: m.Workspace, Initiative: m.Initiative}, v,
			); err != nil {
				return err // send nothing: missing tidings would count as obsolete
			}
			views[place] = v
		}

		votes, err := voteNotices(views[place], m.Participant, now,
			func(session string) (*apiv1.GetOwnBallotsResponse, error) {
				answer := &apiv1.GetOwnBallotsResponse{}
				ask := bus.WithCorrelation(ctx, uuid.Must(uuid.NewV7()).String())
				return answer, bus.Request(
					ask, n.nc, "query.get_own_ballots",
					&apiv1.GetOwnBallotsRequest{Workspace: m.Workspace, Session: session, Participant: m.Participant}, answer,
				)
			})
		if err != nil {
			return err
		}

		questions := &apiv1.AwaitedAnswersResponse{}
		ask := bus.WithCorrelation(ctx, uuid.Must(uuid.NewV7()).String())

		req := &apiv1.AwaitedAnswersRequest{Workspace: m.Workspace, Initiative: m.Initiative, Participant: m.Participant}
		if err := bus.Request(ask, n.nc, "query.awaited_answers", req, questions); err != nil {
			return err
		}

		own := slices.Concat(
			questionNotices(questions.Questionnaires, now), votes, proxyNotices(views[place], m.Participant),
			ownNotices(views[place], m.Participant, now),
		)

		for _, t := range slices.Concat(meetingNotices(views[place], now), own) {
			current[m.Workspace+" "+t.key()] = t.withAddresses(m.Workspace)
		}
	}

	waiting, err := n.syncNotices(ctx, w, current, now)
	if err != nil {
		return err
	}

	if len(waiting) == 0 {
		n.deliveries.clearFailures(w.id)
		return nil
	}

	var told []notice
	due := now.Sub(time.Unix(w.told, 0)) >= minMessageInterval
	for _, key := range waiting {
		if !current[key].quiet {
			told = append(told, current[key])
		}
		due = due || current[key].urgent(now)
	}

	if !due {
		return nil
	}

	note := func(tx *sql.Tx, sent bool) error {
		at := int64(0)
		if sent {
			at = now.Unix()
		}

		for _, key := range waiting {
			if _, err := tx.Exec(`UPDATE tiding SET told = ? WHERE way = ? AND key = ?`, at, w.id, key); err != nil {
				return err
			}
		}

		_, err := tx.Exec(`UPDATE way SET told = ? WHERE id = ?`, max(at, w.told), w.id)
		return err
	}

	if len(told) == 0 {
		return n.a.db.Write(ctx, func(tx *sql.Tx) error { return note(tx, true) })
	}

	return n.send(ctx, w, n.newsMessage(w, digest(told)), note)
}

// syncNotices compares the stored tidings of a way with the current ones. It adds new ones, deletes obsolete ones, and
// returns the keys of those to send. For a new way, existing news counts as told, except reminders of coming events.
func (n *news) syncNotices(
	ctx context.Context, w channel, current map[string]notice, now time.Time,
) (waiting []string, err error) {
	err = n.a.db.Write(ctx, func(tx *sql.Tx) error {
		waiting = nil
		had := map[string]int64{}

		err := each(ctx, tx, func(rows *sql.Rows) error {
			var key string
			var told int64
			err := rows.Scan(&key, &told)
			had[key] = told
			return err
		}, `SELECT key, told FROM tiding WHERE way = ?`, w.id)
		if err != nil {
			return err
		}

		for key, told := range had {
			if _, still := current[key]; !still && told == 0 {
				if _, err := tx.Exec(`DELETE FROM tiding WHERE way = ? AND key = ?`, w.id, key); err != nil {
					return err
				}
			}
		}

		for key, t := range current {
			told, is := had[key]
			if !is {
				if !w.primed && t.kind != meetingSoon && t.kind != voteEnds && t.kind != agendaReady && t.kind != taskDue {
					told = now.Unix()
				}
				if _, err := tx.Exec(
					`INSERT INTO tiding (way, key, until, told) VALUES (?, ?, ?, ?)`, w.id, key, t.until.Unix(), told,
				); err != nil {
					return err
				}
			}

			if told == 0 {
				waiting = append(waiting, key)
			}
		}

		if _, err := tx.Exec(
			`DELETE FROM tiding WHERE way = ? AND until < ?`, w.id, now.Add(-reminderLead).Unix(),
		); err != nil {
			return err
		}

		_, err = tx.Exec(`UPDATE way SET primed = 1 WHERE id = ? AND primed = 0`, w.id)
		return err
	})

	return waiting, err
}

// outcome is the result of sending a message.
type outcome int

const (
	sent        outcome = iota // the message was sent, or may have been
	later                      // not sent; can be tried again
	refused                    // not sent; the recipient does not exist
	channelGone                // the way no longer exists
)

// send sends a message. It calls note with sent set to true just before the message leaves, and again with false if
// the message was certainly not delivered.
func (n *news) send(ctx context.Context, w channel, m message, note func(tx *sql.Tx, sent bool) error) error {
	write := func(sent bool) error {
		return n.a.db.Write(context.WithoutCancel(ctx), func(tx *sql.Tx) error { return note(tx, sent) })
	}

	leaving := func() error { return write(true) }
	var became outcome
	var err error
	if w.browser {
		became, err = n.push.send(ctx, n.base, w.address, m, leaving)
	} else {
		became, err = n.mail.send(ctx, w.address, m, leaving)
	}

	n.deliveries.note(w, became, err, time.Now())
	switch became {
	case sent:
		if err != nil {
			n.log.Warn("people: it is not known whether a message arrived; it is not sent again", "way", w.id, "error", err)
		}
		return n.failures(ctx, w.id, 0)
	case channelGone:
		return n.forget(ctx, `id = ?`, w.id)
	case refused:
		n.log.Warn("people: a message was refused", "way", w.id, "error", err)
		if err := n.failures(ctx, w.id, 1); err != nil {
			return err
		}
		return errors.Join(write(false), n.forget(ctx, `id = ? AND failures >= ?`, w.id, maxFailures))
	}

	return errors.Join(err, write(false))
}

// failures increments the number of consecutive failures, or resets it if more is 0.
func (n *news) failures(ctx context.Context, id string, more int) error {
	return n.a.db.Write(ctx, func(tx *sql.Tx) error {
		_, err := tx.Exec(
			`UPDATE way SET failures = CASE ? WHEN 0 THEN 0 ELSE failures + 1 END WHERE id = ? AND (failures > 0 OR ? > 0)`,
			more, id, more,
		)
		return err
	})
}
