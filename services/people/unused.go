package people

// People are erased if they were inactive for the department's retention period. The views list those without
// recent entries in the log. This service also knows who opened Tavolo without contributing. The others get a
// notice on their devices and by e-mail, and keep their account by opening Tavolo within a month.

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"github.com/google/uuid"
	"google.golang.org/protobuf/encoding/protojson"

	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// usedSchema of accounts.db stores when a person last used a device that is no longer signed in. Unused devices
// expire, for example over a summer, while their owners are still active.
const usedSchema = `
CREATE TABLE IF NOT EXISTS used (
	account TEXT PRIMARY KEY,
	seen    INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
CREATE TRIGGER IF NOT EXISTS used_at_last BEFORE DELETE ON device BEGIN
	INSERT INTO used (account, seen) SELECT account, OLD.seen FROM (SELECT OLD.account AS account UNION SELECT account FROM device_person WHERE device = OLD.id) WHERE account IS NOT NULL
		ON CONFLICT (account) DO UPDATE SET seen = max(seen, excluded.seen);
END;
`

// returnPeriod is how long inactive people can still return after the notice.
const returnPeriod = 30 * 24 * time.Hour

// scheduleInactive schedules the erasure of inactive people, and cancels earlier ones of people who are active again.
func (a *accounts) scheduleInactive(ctx context.Context, q *peoplev1.UnusedRequest) (*peoplev1.UnusedResponse, error) {
	if held, err := a.erasuresPaused(ctx, a.now()); err != nil || held {
		return &peoplev1.UnusedResponse{Held: held}, err
	}
	if err := a.writeUses(ctx); err != nil {
		return nil, err
	}

	named := map[string]bool{}
	for _, s := range q.Seats {
		named[s.Initiative+" "+s.Participant] = true
	}

	resp := &peoplev1.UnusedResponse{}
	var devices []string

	err := a.write(ctx, func(tx *sql.Tx) error {
		resp.Told, devices = 0, nil
		gone, told := map[string]erasure{}, map[string]bool{}
		for _, s := range q.Seats {
			l := erasure{workspace: q.Workspace}
			err := tx.QueryRow(`SELECT account FROM membership WHERE workspace = ? AND initiative = ? AND participant = ?`, q.Workspace, s.Initiative, s.Participant).Scan(&l.account)
			switch {
			case errors.Is(err, sql.ErrNoRows):
				l.initiative, l.participant = s.Initiative, s.Participant
			case err != nil:
				return err
			}

			if _, known := gone[l.key()]; known || q.Since == nil {
				continue
			}

			if away, err := a.inactive(ctx, tx, l, named, q.Since.AsTime()); err != nil {
				return err
			} else if away {
				gone[l.key()] = l
			}
		}

		before, err := a.erasures(ctx, tx, `workspace = ? OR workspace = ''`, q.Workspace)
		if err != nil {
			return err
		}

		for _, l := range before {
			told[l.key()] = true
			if _, still := gone[l.key()]; still || l.begun || !a.erasureReason(l).Unused {
				continue
			}
			if _, err := tx.Exec(`DELETE FROM leaving WHERE id = ?`, l.id); err != nil {
				return err
			}

			at, err := devicesOf(ctx, tx, l.account)
			if devices = append(devices, at...); err != nil {
				return err
			}
		}

		for key, l := range gone {
			if told[key] {
				continue
			}
			if err := a.scheduleInactiveErasure(tx, l, q.Reason); err != nil {
				return err
			}

			resp.Told++
			at, err := devicesOf(ctx, tx, l.account)
			if devices = append(devices, at...); err != nil {
				return err
			}
		}

		return nil
	})
	if err != nil {
		return nil, err
	}

	a.announceDeviceChange(devices...)
	return resp, nil
}

// key identifies the person, or a seat without an account.
func (l erasure) key() string {
	if l.account != "" {
		return l.account
	}
	return l.initiative + " " + l.participant
}

func (a *accounts) scheduleInactiveErasure(tx *sql.Tx, l erasure, reason string) error {
	l.id = uuid.Must(uuid.NewV7()).String()
	text, err := protojson.Marshal(&peoplev1.Leaving{Reason: reason, Unused: true})
	if err == nil {
		l.why, err = a.encrypt(l.id, "why", string(text))
	}

	if err != nil {
		return err
	}

	_, err = tx.Exec(`INSERT INTO leaving (`+leavingColumns+`, asked) VALUES (?, ?, ?, ?, ?, ?, ?, 0, 0, ?)`,
		l.id, l.account, l.workspace, l.initiative, l.participant, l.why, a.now().Add(returnPeriod).Unix(), a.now().Unix())
	return err
}

// inactive reports whether a person has been inactive since a given time: no device was
// used, and all of their seats in the workspace are in named. Administrators of the
// workspace are never inactive, because without them no one could grant access.
func (a *accounts) inactive(
	ctx context.Context, tx *sql.Tx, l erasure, named map[string]bool, since time.Time,
) (bool, error) {
	if l.account == "" {
		return true, nil
	}

	accounts, err := signIns(ctx, tx, l.account)
	if err != nil {
		return false, err
	}

	for _, account := range accounts {
		if here, err := wasHere(tx, account, l.workspace, since); err != nil || here {
			return false, err
		}
	}

	seats, err := a.erasedSeats(ctx, tx, l)
	for _, s := range seats {
		if !named[s.Initiative+" "+s.Participant] {
			return false, err
		}
	}

	return true, err
}

// wasHere reports whether a sign-in was used since a time or belongs to an administrator of the workspace.
func wasHere(tx *sql.Tx, account, workspace string, since time.Time) (here bool, err error) {
	err = tx.QueryRow(`SELECT coalesce((SELECT administers OR created >= ?2 FROM account WHERE id = ?1), 0)
		OR EXISTS (SELECT 1 FROM membership WHERE account = ?1 AND workspace = ?3 AND (created >= ?2 OR initiative = '' AND may >= ?4))
		OR EXISTS (SELECT 1 FROM used WHERE account = ?1 AND seen >= ?2)
		OR EXISTS (SELECT 1 FROM device WHERE seen >= ?2 AND (account = ?1 OR id IN (SELECT device FROM device_person WHERE account = ?1)))`,
		account, since.Unix(), workspace, apiv1.Grant_GRANT_ADMINISTER).Scan(&here)
	return here, err
}
