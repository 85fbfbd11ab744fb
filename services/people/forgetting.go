package people

// Erasing a person deletes their data here and lets the clerk erase it in the log.
//
//	ask_to_forget ──► leaving, for a week ──stay──► cancelled
//	                    │ due
//	                    ▼
//	clerk ──leaving──► signed out everywhere ──► ForgetParticipant for each seat ──forget──► list, keys, account
//
// Every step can be repeated: after a crash, the table leaving has the erasures to continue. The list (listed.go)
// gets its line before the last step deletes the row.

import (
	"context"
	"database/sql"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// leavingSchema of accounts.db. The table is created if it is missing.
const leavingSchema = `
CREATE TABLE IF NOT EXISTS leaving (
	id          TEXT PRIMARY KEY,     -- UUIDv7
	account     TEXT NOT NULL,        -- '': of a seat that nobody has an account for
	workspace   TEXT NOT NULL,        -- '': everywhere
	initiative  TEXT NOT NULL,        -- of such a seat
	participant TEXT NOT NULL,
	why         BLOB,                 -- sealed: who asked, and why; NULL: the person
	asked       INTEGER NOT NULL,
	due         INTEGER NOT NULL,
	begun       INTEGER NOT NULL,     -- 1: it cannot be stopped any more
	again       INTEGER NOT NULL      -- 1: they were forgotten before an older copy was put back
) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS leaving_by_account ON leaving (account);
`

const (
	// erasureDelay is how long an erasure can be cancelled. A week is enough to notice a stolen phone or to
	// reconsider, and leaves time to comply within a month (GDPR, article 12(3)).
	erasureDelay = 7 * 24 * time.Hour
	// maxReasonCharacters is the maximum length of a reason.
	maxReasonCharacters = 500
)

// erasure is a row of the table: a requested erasure.
type erasure struct {
	id, account, workspace, initiative, participant string
	why                                             []byte
	due                                             int64
	begun, again                                    bool
}

const leavingColumns = `id, account, workspace, initiative, participant, why, due, begun, again`

func (l *erasure) scan(scan func(...any) error) error {
	return scan(&l.id, &l.account, &l.workspace, &l.initiative, &l.participant, &l.why, &l.due, &l.begun, &l.again)
}

func (a *accounts) erasures(ctx context.Context, r reader, where string, args ...any) (all []erasure, err error) {
	err = each(ctx, r, func(rows *sql.Rows) error {
		var l erasure
		err := l.scan(rows.Scan)
		all = append(all, l)
		return err
	}, `SELECT `+leavingColumns+` FROM leaving WHERE `+where+` ORDER BY id`, args...)
	return all, err
}

// requestErasure schedules the erasure of a person. A repeated request changes nothing, except that the operator can
// make the erasure due at once.
//
// Refusals: account/runs-everything for the person who administers everything; account/device-new;
// account/person-unknown; account/reason-missing.
func (a *accounts) requestErasure(
	ctx context.Context, q *peoplev1.AskToForgetRequest,
) (*peoplev1.AskToForgetResponse, error) {
	l := erasure{account: q.Account, due: a.now().Add(erasureDelay).Unix()}
	if q.AtOnce {
		l.due = a.now().Unix()
	}

	reason := typed.Text(q.Reason)
	switch {
	case q.Account != "":
	case reason == "":
		return nil, decider.Refuse("account/reason-missing")
	case typed.Over(reason, maxReasonCharacters) > 0:
		return nil, decider.Refuse("account/reason-too-long", "over", strconv.Itoa(typed.Over(reason, maxReasonCharacters)))
	case !isID(q.Workspace) || !isID(q.Initiative) || !isUUID(q.Participant):
		return nil, decider.Refuse("account/person-unknown")
	}

	l.id = uuid.Must(uuid.NewV7()).String()
	if q.Account == "" {
		text, err := protojson.Marshal(&peoplev1.Leaving{Reason: reason, Actor: q.Actor})
		if err != nil {
			return nil, err
		}
		if l.why, err = a.encrypt(l.id, "why", string(text)); err != nil {
			return nil, err
		}
	}

	var devices []string
	err := a.write(ctx, func(tx *sql.Tx) error {
		if q.Account == "" {
			if err := a.findSeat(tx, &l, q); err != nil {
				return err
			}
		} else if err := a.requireKnownDevice(ctx, tx, q.Here, q.Account); err != nil {
			return err
		}

		accounts, err := signIns(ctx, tx, l.account)
		if err != nil {
			return err
		}

		runs := false
		for _, account := range accounts {
			var all bool
			if err := tx.QueryRow(
				`SELECT coalesce((SELECT administers FROM account WHERE id = ?), 0)`, account,
			).Scan(&all); err != nil {
				return err
			}
			runs = runs || all
		}

		if runs && !q.AtOnce {
			return decider.Refuse("account/runs-everything")
		}

		before, err := a.erasures(
			ctx, tx, `account = ? AND workspace = ? AND initiative = ? AND participant = ?`, l.account, l.workspace,
			l.initiative, l.participant,
		)
		if err != nil {
			return err
		}

		if len(before) > 0 {
			l.due = min(l.due, before[0].due)
			_, err := tx.Exec(`UPDATE leaving SET due = ? WHERE id = ?`, l.due, before[0].id)
			return err
		}

		if _, err := tx.Exec(`INSERT INTO leaving (`+leavingColumns+`, asked) VALUES (?, ?, ?, ?, ?, ?, ?, 0, 0, ?)`,
			l.id, l.account, l.workspace, l.initiative, l.participant, l.why, l.due, a.now().Unix()); err != nil {
			return err
		}

		devices, err = devicesOf(ctx, tx, l.account)
		return err
	})
	if err != nil {
		return nil, err
	}

	a.announceDeviceChange(devices...) // each device shows the planned erasure at once
	return &peoplev1.AskToForgetResponse{DueAt: timestamppb.New(time.Unix(l.due, 0))}, nil
}

// findSeat finds the account that has a seat. A seat without an account is erased by itself.
func (a *accounts) findSeat(tx *sql.Tx, l *erasure, q *peoplev1.AskToForgetRequest) error {
	err := tx.QueryRow(`SELECT account FROM membership WHERE workspace = ? AND initiative = ? AND participant = ?`, q.Workspace, q.Initiative, q.Participant).Scan(&l.account)
	if errors.Is(err, sql.ErrNoRows) {
		l.workspace, l.initiative, l.participant = q.Workspace, q.Initiative, q.Participant
		return nil
	}
	l.workspace = q.Workspace
	return err
}

// cancelErasure cancels a person's erasure, from any of their devices. It refuses once the erasure has begun
// (account/forgetting-begun).
func (a *accounts) cancelErasure(ctx context.Context, q *peoplev1.StayRequest) (*peoplev1.StayResponse, error) {
	var devices []string
	err := a.write(ctx, func(tx *sql.Tx) error {
		var begun bool
		if err := tx.QueryRow(`SELECT EXISTS (SELECT 1 FROM leaving WHERE account = ? AND begun)`, q.Account).Scan(&begun); err != nil {
			return err
		}
		if begun || q.Account == "" {
			return decider.Refuse("account/forgetting-begun")
		}

		_, err := tx.Exec(`DELETE FROM leaving WHERE account = ?`, q.Account)
		if err == nil {
			devices, err = devicesOf(ctx, tx, q.Account)
		}

		return err
	})
	if err != nil {
		return nil, err
	}

	a.announceDeviceChange(devices...)
	return &peoplev1.StayResponse{}, nil
}

// addPlannedErasure adds a planned erasure to a person's view of their account.
func (a *accounts) addPlannedErasure(ctx context.Context, r reader, me *apiv1.MeView) error {
	if me.Account == "" {
		return nil
	}

	all, err := a.erasures(ctx, r, `account = ?`, me.Account)
	for _, l := range all {
		if me.ForgottenAt == nil || l.due < me.ForgottenAt.Seconds {
			why := a.erasureReason(l)
			me.ForgottenAt, me.ForgottenBecause, me.ForgottenUnused = timestamppb.New(time.Unix(l.due, 0)), why.Reason, why.Unused
		}
	}

	return err
}

// erasureReason returns who requested the erasure and why, if it was not the person.
func (a *accounts) erasureReason(l erasure) *peoplev1.Leaving {
	why := &peoplev1.Leaving{}
	if l.why == nil {
		return why
	}

	text, err := a.decrypt(l.id, "why", l.why)
	if err == nil {
		err = protojson.Unmarshal([]byte(text), why)
	}

	if err != nil {
		a.log.Error("people: a reason does not open: accounts.db or the key file was changed", "leaving", l.id)
	}

	return why
}

// beginErasures returns the people to erase now. It first signs them
// out, so that they add nothing while their data is being erased.
func (a *accounts) beginErasures(ctx context.Context, _ *peoplev1.LeavingRequest) (*peoplev1.LeavingResponse, error) {
	resp := &peoplev1.LeavingResponse{}
	now := a.now()
	if held, err := a.erasuresPaused(ctx, now); err != nil || held {
		return resp, err
	}

	// a begun erasure continues even if the clock was set back
	all, err := a.erasures(ctx, a.db.Read(), `due <= ? OR begun`, now.Unix())
	if err != nil || len(all) == 0 {
		return resp, err
	}

	var devices []string
	err = a.write(ctx, func(tx *sql.Tx) error {
		for _, l := range all {
			if _, err := tx.Exec(`UPDATE leaving SET begun = 1 WHERE id = ?`, l.id); err != nil {
				return err
			}

			seats, err := a.erasedSeats(ctx, tx, l)
			if err != nil {
				return err
			}

			why := a.erasureReason(l)
			resp.People = append(resp.People, &peoplev1.Leaving{Id: l.id, Seats: seats, Reason: why.Reason, Actor: why.Actor, Again: l.again, Unused: why.Unused})

			if l.account == "" {
				continue
			}

			accounts, err := signIns(ctx, tx, l.account)
			if err != nil {
				return err
			}

			for _, l.account = range accounts {
				at, err := devicesOf(ctx, tx, l.account)
				if err != nil {
					return err
				}

				devices = append(devices, at...)
				if _, err := tx.Exec(
					`UPDATE membership SET may = 0, owed = NULL WHERE account = ? AND (? = '' OR workspace = ?)`, l.account,
					l.workspace, l.workspace,
				); err != nil {
					return err
				}

				if err := signOutEverywhere(tx, l); err != nil {
					return err
				}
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

// signOutEverywhere removes a person from all devices if they leave
// every workspace. Shared devices stay signed in for the others.
func signOutEverywhere(tx *sql.Tx, l erasure) error {
	if l.workspace != "" {
		return nil
	}

	for _, do := range []string{
		`UPDATE device SET account = NULL WHERE account = ?`,
		`DELETE FROM device WHERE id IN (SELECT device FROM device_person WHERE account = ?) AND (SELECT count(*) FROM device_person WHERE device = id) = 1`,
		`DELETE FROM device_person WHERE account = ?`,
	} {
		if _, err := tx.Exec(do, l.account); err != nil {
			return err
		}
	}

	return nil
}

// erasedSeats returns the seats that an erasure covers.
func (a *accounts) erasedSeats(ctx context.Context, r reader, l erasure) (seats []*peoplev1.Seat, err error) {
	if l.account == "" {
		return []*peoplev1.Seat{{Workspace: l.workspace, Initiative: l.initiative, Participant: l.participant}}, nil
	}

	accounts, err := signIns(ctx, r, l.account)
	for _, account := range accounts {
		err = errors.Join(err, each(ctx, r, func(rows *sql.Rows) error {
			s := &peoplev1.Seat{}
			seats = append(seats, s)
			return rows.Scan(&s.Workspace, &s.Initiative, &s.Participant)
		}, `SELECT workspace, initiative, participant FROM membership WHERE account = ? AND participant <> '' AND (? = '' OR workspace = ?) ORDER BY workspace, initiative`, account, l.workspace, l.workspace))
	}

	if err != nil {
		return nil, err
	}

	return secondSeats(ctx, r, seats)
}

// completeErasure completes an erasure: it deletes the person's data, also from the free space of the files.
func (a *accounts) completeErasure(ctx context.Context, q *peoplev1.ForgetRequest) (*peoplev1.ForgetResponse, error) {
	all, err := a.erasures(ctx, a.db.Read(), `id = ? AND begun`, q.Id)
	if err != nil || len(all) == 0 { // already completed
		return &peoplev1.ForgetResponse{}, err
	}

	l := all[0]
	seats, err := a.erasedSeats(ctx, a.db.Read(), l)
	if err != nil {
		return nil, err
	}

	accounts, err := signIns(ctx, a.db.Read(), l.account)
	if err != nil {
		return nil, err
	}

	if !l.again { // a repeated erasure is already in the list
		for _, account := range accounts {
			if err := a.erasureList.add(account, l.workspace, seats); err != nil {
				return nil, err
			}
		}
	}

	if err := a.keys.destroyKeysOf(ctx, seats); err != nil {
		return nil, err
	}

	err = a.write(ctx, func(tx *sql.Tx) error {
		for _, account := range accounts {
			if err := removeAccount(tx, account, l.workspace); err != nil {
				return err
			}
		}

		for _, s := range seats {
			if _, err := tx.Exec(
				`DELETE FROM merged WHERE workspace = ? AND initiative = ? AND ? IN (participant, first)`, s.Workspace,
				s.Initiative, s.Participant,
			); err != nil {
				return err
			}
		}

		_, err := tx.Exec(`DELETE FROM leaving WHERE id = ?`, l.id)
		return err
	})
	if err != nil {
		return nil, err
	}

	return &peoplev1.ForgetResponse{}, a.db.Rewrite(ctx)
}

// removeAccount deletes a person's memberships in one workspace
// or in all. It deletes the whole account when none is left.
func removeAccount(tx *sql.Tx, account, workspace string) error {
	if account == "" {
		return nil
	}

	for _, table := range []string{"membership", "right_term"} {
		if _, err := tx.Exec(
			`DELETE FROM `+table+` WHERE account = ? AND (? = '' OR workspace = ?)`, account, workspace, workspace,
		); err != nil {
			return err
		}
	}

	var belongs bool
	if err := tx.QueryRow(`SELECT EXISTS (SELECT 1 FROM membership WHERE account = ?) OR coalesce((SELECT administers FROM account WHERE id = ?), 0)`, account, account).Scan(&belongs); err != nil {
		return err
	}
	if workspace != "" && belongs {
		return nil
	}
	if err := signOutEverywhere(tx, erasure{account: account}); err != nil {
		return err
	}

	for _, do := range []string{
		`DELETE FROM tiding WHERE way IN (SELECT id FROM way WHERE account = ?)`, `DELETE FROM way WHERE account = ?`,
		`DELETE FROM opened WHERE account = ?`, `DELETE FROM coded WHERE account = ?`, `DELETE FROM coding WHERE account = ?`,
		`DELETE FROM way_back WHERE account = ?`, `DELETE FROM icon WHERE account = ?`,
		`DELETE FROM login WHERE account = ?`, `DELETE FROM login_attempt WHERE account = ?`,
		`DELETE FROM passkey WHERE account = ?`, `DELETE FROM passkey_confirmed WHERE account = ?`,
		`DELETE FROM returned WHERE account = ?`, `DELETE FROM entry WHERE account = ?`, `DELETE FROM used WHERE account = ?`,
		`DELETE FROM account WHERE id = ?`,
	} {
		if _, err := tx.Exec(do, account); err != nil {
			return err
		}
	}

	return nil
}

// repeatErasures repeats all erasures after a restore from an older backup. It deletes restored data here before the
// service handles requests, and schedules the erasures in the log for the clerk.
func (a *accounts) repeatErasures(ctx context.Context) error {
	all := a.erasureList.all()
	if len(all) == 0 {
		return nil
	}

	var seats []*peoplev1.Seat
	for _, was := range all {
		seats = append(seats, was.seats()...)
	}

	if err := a.keys.destroyKeysOf(ctx, seats); err != nil {
		return err
	}

	err := a.write(ctx, func(tx *sql.Tx) error {
		for _, was := range all {
			if err := removeAccount(tx, was.Account, was.Workspace); err != nil {
				return err
			}

			// the erasure had begun when the backup was made
			if _, err := tx.Exec(
				`DELETE FROM leaving WHERE account <> '' AND account = ? AND workspace = ?`, was.Account, was.Workspace,
			); err != nil {
				return err
			}

			for _, s := range was.seats() {
				if _, err := tx.Exec(`INSERT INTO leaving (`+leavingColumns+`, asked) SELECT ?, '', ?, ?, ?, NULL, 0, 1, 1, 0
					WHERE NOT EXISTS (SELECT 1 FROM leaving WHERE account = '' AND workspace = ? AND initiative = ? AND participant = ?)`,
					uuid.Must(uuid.NewV7()).String(), s.Workspace, s.Initiative, s.Participant, s.Workspace, s.Initiative, s.Participant); err != nil {
					return err
				}
			}
		}

		return nil
	})
	if err != nil {
		return err
	}

	return a.db.Rewrite(ctx)
}

// destroyKeysOf destroys all keys of the seats: those of names and texts,
// and those of repeated requests that never reached the log.
func (k *keyStore) destroyKeysOf(ctx context.Context, seats []*peoplev1.Seat) error {
	// keys without a participant belong to the group
	seats = slices.DeleteFunc(slices.Clone(seats), func(s *peoplev1.Seat) bool { return s.Participant == "" })
	gone := false

	err := k.db.Write(ctx, func(tx *sql.Tx) error {
		// no index covers these columns: one scan handles many people at once
		for some := range slices.Chunk(seats, lookupMax) {
			args := []any{time.Now().Unix()}
			for _, s := range some {
				args = append(args, s.Workspace, s.Participant)
			}

			r, err := tx.Exec(destroyKey+`(workspace, subject) IN (VALUES (?, ?)`+strings.Repeat(", (?, ?)", len(some)-1)+`)`, args...)
			if err != nil {
				return err
			}

			n, err := r.RowsAffected()
			if gone = gone || n > 0; err != nil {
				return err
			}
		}

		return nil
	})
	if err != nil || !gone {
		return err
	}

	return k.db.Rewrite(ctx)
}
