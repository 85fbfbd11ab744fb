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

// store makes the table "merged" match req.Merged, which maps each duplicate participant to the original participant
// (column "first") of the same person. It returns the set of participants whose merge changed.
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

	// Delete the merges that the request no longer contains.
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

	// Add the new merges, and confirm the verified ones.
	for duplicate, original := range req.Merged {
		isVerified := slices.Contains(req.Proved, duplicate) // the person entered the recovery words
		if storedOriginalByDuplicate[duplicate] == original && !isVerified {
			continue
		}

		affected[duplicate], affected[original] = true, true

		// The column "known" says that the merge is confirmed. It is set at once if the merge was verified, or if the
		// original participant has no account that could confirm it.
		err := tx.Exec(`INSERT INTO merged (workspace, initiative, participant, first, created, known)
			VALUES (?1, ?2, ?3, ?4, ?5,
				?6 OR NOT EXISTS (SELECT 1 FROM membership WHERE workspace = ?1 AND initiative = ?2 AND participant = ?4))
			ON CONFLICT DO UPDATE SET known = max(known, excluded.known)`,
			req.Workspace, req.Initiative, duplicate, original, m.db.Now().Unix(), isVerified)
		if err != nil {
			return nil, err
		}
	}

	return affected, nil
}

// confirm confirms a merge: a person who joined twice states that the duplicate participant (req.Seat) is indeed them.
// The request must come from the account of the original participant.
//
// It fails with account/person-unknown if the participants are not merged, and with account/device-new if the
// requesting device (req.Here) has limited rights.
func (m merges) confirm(ctx context.Context, req *peoplev1.KnowSeatRequest) (*peoplev1.KnowSeatResponse, error) {
	return &peoplev1.KnowSeatResponse{}, m.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		if err := tx.RequireFullRights(req.Here, req.Account); err != nil {
			return err
		}

		// "first" is the original participant, and "known" marks the merge as confirmed.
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

// listUnconfirmed returns the account's unconfirmed merges. A merge states that two participants are the same person.
// One of the two belongs to the account, and each result describes the other participant.
func (m merges) listUnconfirmed(conn accountdb.Conn, account string) ([]*apiv1.MergedSeat, error) {
	// In the table "merged", "participant" is the duplicate, "first" is the original, and "known" means confirmed. The
	// two halves of the UNION cover the account being the original and being the duplicate.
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
