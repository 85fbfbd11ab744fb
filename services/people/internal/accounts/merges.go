package accounts

import (
	"context"
	"database/sql"
	"slices"

	"tavolo/internal/sqlq"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/valid"
)

// A person who joins an initiative twice has two accounts and two participants (docs/rules/ownership.md, 8). A merge in
// the event log states that the two participants are one person. The second account then acts as the first participant.
// Accounts, devices and permissions stay separate, so a merge gives no one more rights, and undoing it deletes one row.
//
//	set_merged ──► both accounts are notified ──know_seat, sent by the first account──► confirmed
//
// Until the merge is confirmed, and for a day at most, the second account cannot replace ballots that the first account
// cast (services/gateway/rpc/newdevice.go).

// merges handles the requests about merged participants, that is, two participants who are the same person.
type merges struct{ db *accountdb.DB }

// replace overwrites an initiative's stored merges with those in the request, which come from the event log. A merge
// states that two participants are the same person. replace tells the gateways to refresh the affected people's
// devices.
func (m merges) replace(ctx context.Context, req *peoplev1.SetMergedRequest) (*peoplev1.SetMergedResponse, error) {
	if !valid.ID(req.Workspace) || !valid.ID(req.Initiative) {
		return nil, valid.ErrMalformed
	}

	return &peoplev1.SetMergedResponse{}, m.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		affectedParticipants, err := m.store(tx, req)
		if err != nil {
			return err
		}

		for participant := range affectedParticipants {
			devices, err := tx.Query(`SELECT id FROM device JOIN membership USING (account)
				WHERE workspace = ? AND initiative = ? AND participant = ?`,
				req.Workspace, req.Initiative, participant).Strings()
			if err != nil {
				return err
			}
			tx.Announce(devices...)
		}

		return nil
	})
}

// store makes the table "merged" match req.Merged. That map links the duplicate participant of a person who joined
// twice to the original participant (column "first"). store returns the set of participants whose merge changed.
func (m merges) store(tx *accountdb.Tx, req *peoplev1.SetMergedRequest) (affected map[string]bool, err error) {
	storedOriginalByDuplicate := map[string]string{}
	err = tx.Query(`SELECT participant, first FROM merged WHERE workspace = ? AND initiative = ?`,
		req.Workspace, req.Initiative).Each(func(row *sql.Rows) error {
		var duplicate, original string
		err := row.Scan(&duplicate, &original)
		storedOriginalByDuplicate[duplicate] = original
		return err
	})
	if err != nil {
		return nil, err
	}

	affected = map[string]bool{}
	for duplicate, original := range storedOriginalByDuplicate {
		if req.Merged[duplicate] == original {
			continue
		}

		affected[duplicate], affected[original] = true, true
		err := tx.Exec(`DELETE FROM merged WHERE workspace = ? AND initiative = ? AND participant = ?`,
			req.Workspace, req.Initiative, duplicate)
		if err != nil {
			return nil, err
		}
	}

	// Add the new merges. A merge needs no confirmation if the person proved ownership with their recovery words.
	for duplicate, original := range req.Merged {
		isProved := slices.Contains(req.Proved, duplicate)
		if storedOriginalByDuplicate[duplicate] == original && !isProved {
			continue
		}

		affected[duplicate], affected[original] = true, true

		// The column "known" means confirmed. It is set at once if the merge is proved, or if the original participant
		// has no account that could confirm it.
		err := tx.Exec(`INSERT INTO merged (workspace, initiative, participant, first, created, known)
			VALUES (?1, ?2, ?3, ?4, ?5,
				?6 OR NOT EXISTS (SELECT 1 FROM membership WHERE workspace = ?1 AND initiative = ?2 AND participant = ?4))
			ON CONFLICT DO UPDATE SET known = max(known, excluded.known)`,
			req.Workspace, req.Initiative, duplicate, original, m.db.Now().Unix(), isProved)
		if err != nil {
			return nil, err
		}
	}

	return affected, nil
}

// confirm records that a person who joined a group twice recognizes the duplicate participant as themselves. req.Seat
// identifies the duplicate. req.Account must be the account of the original participant.
//
// It fails with account/person-unknown if the two are not merged, and with account/device-new if the requesting device
// has limited rights.
func (m merges) confirm(ctx context.Context, req *peoplev1.KnowSeatRequest) (*peoplev1.KnowSeatResponse, error) {
	return &peoplev1.KnowSeatResponse{}, m.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		if err := tx.RequireFullRights(req.RequestingDevice(), req.Account); err != nil {
			return err
		}

		// Mark the merge as confirmed (known = 1), if its original participant ("first") belongs to the account.
		err := tx.Query(`UPDATE merged SET known = 1 WHERE workspace = ?1 AND initiative = ?2 AND participant = ?3
			AND first IN (SELECT participant FROM membership WHERE account = ?4 AND workspace = ?1 AND initiative = ?2)
			RETURNING 1`, req.Seat.GetWorkspace(), req.Seat.GetInitiative(), req.Seat.GetParticipant(), req.Account).
			RequireRow(decider.Refuse("account/person-unknown"))
		if err != nil {
			return err
		}

		return tx.AnnounceAccount(req.Account)
	})
}

func (m merges) listUnconfirmed(conn accountdb.Conn, account string) ([]*apiv1.MergedSeat, error) {
	// Select the other participant of each unconfirmed merge (NOT known). A row of "merged" links a duplicate (column
	// "participant") to its original (column "first"). The UNION covers both, because the account may own either.
	query := conn.Query(`
		SELECT pair.workspace, pair.initiative, pair.other, pair.is_first, coalesce(account.id, ''), account.name FROM (
			SELECT merged.workspace, merged.initiative, merged.participant AS other, 0 AS is_first
			FROM merged JOIN membership AS own USING (workspace, initiative)
			WHERE own.account = ?1 AND own.participant = merged.first AND NOT known
			UNION ALL
			SELECT merged.workspace, merged.initiative, merged.first, 1
			FROM merged JOIN membership AS own USING (workspace, initiative)
			WHERE own.account = ?1 AND own.participant = merged.participant AND NOT known
		) AS pair
		LEFT JOIN membership AS theirs
			ON theirs.workspace = pair.workspace AND theirs.initiative = pair.initiative AND theirs.participant = pair.other
		LEFT JOIN account ON account.id = theirs.account ORDER BY pair.workspace, pair.initiative, pair.other`, account)

	return sqlq.Messages(query, func(row *sql.Rows, other *apiv1.MergedSeat) error {
		var otherAccount string
		var encryptedName []byte
		err := row.Scan(&other.Workspace, &other.Initiative, &other.Participant, &other.First,
			&otherAccount, &encryptedName)
		if err == nil && otherAccount != "" {
			other.Name = m.db.DecryptName(otherAccount, encryptedName)
		}
		return err
	})
}
