package people

// Two sign-ins of one person (docs/rules/ownership.md, 8). The log states which participants are one person. The
// second sign-in then acts for the first participant of that initiative. Accounts, devices and grants stay
// separate, so a merge gives no one more rights, and undoing it deletes one row.
//
//	set_merged ──► both sign-ins are notified ──know_seat, by the first one──► confirmed
//
// Until the merge is confirmed, and for a day at most, the second sign-in cannot replace ballots that the first one
// cast (services/gateway/rpc/recovery.go).

import (
	"context"
	"database/sql"
	"errors"
	"slices"

	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// mergedSchema of accounts.db.
const mergedSchema = `
CREATE TABLE IF NOT EXISTS merged (
	workspace   TEXT NOT NULL,
	initiative  TEXT NOT NULL,
	participant TEXT NOT NULL,     -- the second pseudonym
	first       TEXT NOT NULL,     -- the one as whom the person takes part
	known       INTEGER NOT NULL,  -- 1: the person said that both are theirs
	created     INTEGER NOT NULL,
	PRIMARY KEY (workspace, initiative, participant)
) STRICT, WITHOUT ROWID;
`

// setMerged replaces the merges of an initiative by those in the log.
func (a *accounts) setMerged(ctx context.Context, q *peoplev1.SetMergedRequest) (*peoplev1.SetMergedResponse, error) {
	if !isID(q.Workspace) || !isID(q.Initiative) {
		return nil, decider.Refuse("people/request-unreadable")
	}

	var devices []string
	err := a.write(ctx, func(tx *sql.Tx) error {
		was := map[string]string{}
		err := each(ctx, tx, func(rows *sql.Rows) error {
			var second, first string
			err := rows.Scan(&second, &first)
			was[second] = first
			return err
		}, `SELECT participant, first FROM merged WHERE workspace = ? AND initiative = ?`, q.Workspace, q.Initiative)
		if err != nil {
			return err
		}

		changed := map[string]bool{}
		for second, first := range was {
			if q.Merged[second] == first {
				continue
			}
			changed[second], changed[first] = true, true
			if _, err := tx.Exec(
				`DELETE FROM merged WHERE workspace = ? AND initiative = ? AND participant = ?`, q.Workspace, q.Initiative, second,
			); err != nil {
				return err
			}
		}

		for second, first := range q.Merged {
			proved := slices.Contains(q.Proved, second)
			if was[second] == first && !proved {
				continue
			}

			changed[second], changed[first] = true, true
			_, err := tx.Exec(`INSERT INTO merged (workspace, initiative, participant, first, created, known)
				VALUES (?1, ?2, ?3, ?4, ?5, ?6 OR NOT EXISTS (SELECT 1 FROM membership WHERE workspace = ?1 AND initiative = ?2 AND participant = ?4))
				ON CONFLICT DO UPDATE SET known = max(known, excluded.known)`, q.Workspace, q.Initiative, second, first,
				a.now().Unix(), proved)
			if err != nil {
				return err
			}
		}

		devices = nil
		for who := range changed {
			err := each(ctx, tx, func(rows *sql.Rows) error {
				var id string
				err := rows.Scan(&id)
				devices = append(devices, id)
				return err
			}, `SELECT id FROM device JOIN membership USING (account) WHERE workspace = ? AND initiative = ? AND participant = ?`, q.Workspace, q.Initiative, who)
			if err != nil {
				return err
			}
		}

		return nil
	})
	if err != nil {
		return nil, err
	}

	a.announceDeviceChange(devices...)
	return &peoplev1.SetMergedResponse{}, nil
}

// confirmSeat stores that a person confirmed another participant as theirs. Only the first sign-in can do this, and
// only from a device that is not new itself.
//
// Refusals: account/person-unknown if the two are not merged; account/device-new.
func (a *accounts) confirmSeat(ctx context.Context, q *peoplev1.KnowSeatRequest) (*peoplev1.KnowSeatResponse, error) {
	s := q.GetSeat()
	var devices []string

	err := a.write(ctx, func(tx *sql.Tx) error {
		if err := a.requireKnownDevice(ctx, tx, q.Here, q.Account); err != nil {
			return err
		}

		r, err := tx.Exec(`UPDATE merged SET known = 1 WHERE workspace = ?1 AND initiative = ?2 AND participant = ?3
			AND first IN (SELECT participant FROM membership WHERE account = ?4 AND workspace = ?1 AND initiative = ?2)`, s.GetWorkspace(), s.GetInitiative(), s.GetParticipant(), q.Account)
		if err != nil {
			return err
		}

		if n, err := r.RowsAffected(); err != nil || n == 0 {
			return errors.Join(err, decider.Refuse("account/person-unknown"))
		}

		devices, err = devicesOf(ctx, tx, q.Account)
		return err
	})
	if err != nil {
		return nil, err
	}

	a.announceDeviceChange(devices...)
	return &peoplev1.KnowSeatResponse{}, nil
}

// mergedSeats lists the other participants of a person that the person has not confirmed yet.
func (a *accounts) mergedSeats(ctx context.Context, r reader, account string) (all []*apiv1.MergedSeat, err error) {
	err = each(ctx, r, func(rows *sql.Rows) error {
		s, sealed, whose := &apiv1.MergedSeat{}, []byte(nil), ""
		if err := rows.Scan(&s.Workspace, &s.Initiative, &s.Participant, &s.First, &whose, &sealed); err != nil {
			return err
		}
		if whose != "" {
			s.Name = a.nameOf(whose, sealed)
		}
		all = append(all, s)
		return nil
	}, `SELECT pair.workspace, pair.initiative, pair.other, pair.is_first, coalesce(account.id, ''), account.name
		FROM (
			SELECT s.workspace, s.initiative, s.participant AS other, 0 AS is_first FROM merged AS s JOIN membership AS m USING (workspace, initiative) WHERE m.account = ?1 AND m.participant = s.first AND NOT known
			UNION ALL
			SELECT s.workspace, s.initiative, s.first, 1 FROM merged AS s JOIN membership AS m USING (workspace, initiative) WHERE m.account = ?1 AND m.participant = s.participant AND NOT known
		) AS pair
		LEFT JOIN membership AS theirs ON theirs.workspace = pair.workspace AND theirs.initiative = pair.initiative AND theirs.participant = pair.other
		LEFT JOIN account ON account.id = theirs.account ORDER BY pair.workspace, pair.initiative, pair.other`, account)

	return all, err
}

// signIns lists the accounts of a person: the given one, and those that the person confirmed as theirs.
func signIns(ctx context.Context, r reader, account string) ([]string, error) {
	all := []string{account}
	for i := 0; i < len(all); i++ {
		err := each(ctx, r, func(rows *sql.Rows) error {
			var other string
			err := rows.Scan(&other)
			if err == nil && !slices.Contains(all, other) {
				all = append(all, other)
			}
			return err
		}, `SELECT DISTINCT theirs.account FROM membership AS own
			JOIN merged AS s ON s.known AND s.workspace = own.workspace AND s.initiative = own.initiative AND own.participant IN (s.participant, s.first)
			JOIN membership AS theirs ON theirs.workspace = s.workspace AND theirs.initiative = s.initiative AND theirs.participant IN (s.participant, s.first)
			WHERE own.account = ?`, all[i])
		if err != nil {
			return nil, err
		}
	}

	return all, nil
}

// secondSeats adds the participants that a person confirmed as theirs and that have no account.
func secondSeats(ctx context.Context, r reader, seats []*peoplev1.Seat) ([]*peoplev1.Seat, error) {
	for _, own := range slices.Clone(seats) {
		err := each(ctx, r, func(rows *sql.Rows) error {
			s := &peoplev1.Seat{Workspace: own.Workspace, Initiative: own.Initiative}
			err := rows.Scan(&s.Participant)
			if err == nil && !slices.ContainsFunc(seats, func(x *peoplev1.Seat) bool {
				return x.Workspace == s.Workspace && x.Initiative == s.Initiative && x.Participant == s.Participant
			}) {
				seats = append(seats, s)
			}
			return err
		}, `SELECT participant FROM merged WHERE known AND workspace = ? AND initiative = ? AND first = ?`, own.Workspace,
			own.Initiative, own.Participant)
		if err != nil {
			return nil, err
		}
	}

	return seats, nil
}
