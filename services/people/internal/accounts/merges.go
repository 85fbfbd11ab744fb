package accounts

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"tavolo/pkg/domain/decider"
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
// A facilitator could hold either account. So each reads the other's secrets only once the other has agreed. Until the
// first has, and for a day at most, the second cannot replace its ballots (services/gateway/rpc/newdevice.go).

// merges handles the requests about merged participants, that is, two participants who are the same person.
type merges struct{ db *accountdb.DB }

// replace overwrites an initiative's stored merges with those in the request, which come from the event log. A merge
// states that two participants are the same person. replace tells the gateways to refresh the affected people's
// devices.
func (m merges) replace(ctx context.Context, req *peoplev1.SetMergedRequest) (*peoplev1.SetMergedResponse, error) {
	if !valid.ID(req.Workspace) || !valid.ID(req.Initiative) {
		return nil, valid.ErrMalformed
	}

	var keptHashes strings.Builder
	for _, name := range req.KeptSecrets {
		fmt.Fprintf(&keptHashes, "%X ", enteredSecrets(m).hash(name))
	}

	return &peoplev1.SetMergedResponse{}, m.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		affectedParticipants, err := m.store(tx, req)
		if err != nil {
			return err
		}

		spared, err := spareSplitSeats(tx, req)
		if err != nil {
			return err
		}
		for _, participant := range spared {
			affectedParticipants[participant] = true
		}

		for participant := range affectedParticipants {
			devices, err := tx.Query(`SELECT id FROM device JOIN membership USING (account)
				WHERE workspace = ? AND initiative = ? AND participant = ?`,
				req.Workspace, req.Initiative, participant).Strings()
			if err != nil {
				return err
			}
			tx.Announce(devices...)

			// While two seats are apart, no note says that another device has replaced a secret.
			err = tx.Exec(`DELETE FROM entered_secret WHERE device IN (SELECT device FROM device_person
				JOIN membership USING (account) WHERE workspace = ? AND initiative = ? AND participant = ?)
				AND instr(?, hex(secret)) = 0`, req.Workspace, req.Initiative, participant, keptHashes.String())
			if err != nil {
				return err
			}
		}

		return nil
	})
}

// spareSplitSeats cancels the erasure of each seat that was only erased with another person's, and is not merged any more.
func spareSplitSeats(tx *accountdb.Tx, req *peoplev1.SetMergedRequest) (spared []string, err error) {
	stillMerged := slices.AppendSeq(slices.Collect(maps.Keys(req.Merged)), maps.Values(req.Merged))
	return tx.Query(`DELETE FROM leaving WHERE NOT begun AND instr(id, ?) AND workspace = ? AND initiative = ?
		AND NOT instr(?, participant) RETURNING participant`,
		accountdb.MergedSeatMark, req.Workspace, req.Initiative, strings.Join(stillMerged, " ")).Strings()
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
		// An erasure ends a merge here, although the record keeps it.
		if m.db.Erased.HasParticipant(req.Workspace, duplicate) || m.db.Erased.HasParticipant(req.Workspace, original) {
			continue
		}

		isProved := slices.Contains(req.Proved, duplicate)
		if storedOriginalByDuplicate[duplicate] == original && !isProved {
			continue
		}

		affected[duplicate], affected[original] = true, true

		if err := m.insert(tx, req, duplicate, isProved); err != nil {
			return nil, err
		}
	}

	return affected, nil
}

func (m merges) insert(tx *accountdb.Tx, req *peoplev1.SetMergedRequest, duplicate string, isProved bool) error {
	// The column "known" means confirmed. It is set at once if the merge is proved, or if the seat has no account that
	// could confirm it.
	err := tx.Exec(`INSERT INTO merged (workspace, initiative, participant, first, created, known)
		VALUES (?1, ?2, ?3, ?4, ?5, ?6 OR NOT EXISTS (SELECT 1 FROM membership
			LEFT JOIN merged USING (workspace, initiative, participant)
			WHERE workspace = ?1 AND initiative = ?2 AND coalesce(first, participant) = ?4))
		ON CONFLICT DO UPDATE SET known = max(known, excluded.known)`,
		req.Workspace, req.Initiative, duplicate, req.Merged[duplicate], m.db.Now().Unix(), isProved)
	switch {
	case err != nil:
		return err
	case isProved:
		seat := []any{req.Workspace, req.Initiative, duplicate}
		return errors.Join(
			tx.Exec(`INSERT OR IGNORE INTO proved_merge (workspace, initiative, participant) VALUES (?, ?, ?)`, seat...),
			tx.Exec(`DELETE FROM merge_notice WHERE workspace = ? AND initiative = ? AND participant = ?`, seat...),
		)
	}

	return tx.Exec(`INSERT OR REPLACE INTO merge_notice (workspace, initiative, participant, id, merged_by)
		VALUES (?, ?, ?, ?, ?)`, req.Workspace, req.Initiative, duplicate, accountdb.NewID(), req.By)
}

// mergesOfAccount is an SQL source with each merge (pair) into a seat of the account ?1. otherSeat is the participant
// whom the account is asked about.
const mergesOfAccount, otherSeat = `membership AS own
	LEFT JOIN merged AS own_merge USING (workspace, initiative, participant)
	JOIN merged AS pair ON own.account = ?1 AND pair.workspace = own.workspace AND pair.initiative = own.initiative
		AND pair.first = coalesce(own_merge.first, own.participant)
	LEFT JOIN merge_notice ON merge_notice.workspace = pair.workspace AND merge_notice.initiative = pair.initiative
		AND merge_notice.participant = pair.participant`,
	`iif(pair.participant = own.participant, pair.first, pair.participant)`

// confirm records that a person who joined a group twice recognizes the participant req.Seat as themselves. On a device
// that another person let in, it only ends the notice there. It fails with account/person-unknown if the two are not
// merged.
func (m merges) confirm(ctx context.Context, req *peoplev1.KnowSeatRequest) (*peoplev1.KnowSeatResponse, error) {
	seat := req.GetSeat()
	return &peoplev1.KnowSeatResponse{}, m.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		var notice, duplicate string
		var holdsSeat bool
		err := tx.Query(`SELECT coalesce(merge_notice.id, ''), pair.participant, coalesce(own_merge.known, 1)
			FROM `+mergesOfAccount+` WHERE own.workspace = ?2 AND own.initiative = ?3 AND `+otherSeat+` = ?4`,
			req.Account, seat.GetWorkspace(), seat.GetInitiative(), seat.GetParticipant()).
			ScanOr(decider.Refuse("account/person-unknown"), &notice, &duplicate, &holdsSeat)
		if err != nil {
			return err
		}
		if err := tx.Dismiss(req.Account, req.RequestingDevice(), notice); err != nil {
			return err
		}

		scope, err := tx.Scope(req.Account, accountdb.DeviceHolder(req.RequestingDevice()))
		if err != nil {
			return err
		}
		if !scope.IsAdmitted() {
			err := errors.Join(
				tx.Exec(`INSERT OR IGNORE INTO merge_confirmation (account, notice, created) VALUES (?, ?, ?)`,
					req.Account, notice, m.db.Now().Unix()),
				tx.Exec(`UPDATE merged SET known = 1 WHERE ? AND workspace = ? AND initiative = ? AND participant = ?`,
					holdsSeat, seat.Workspace, seat.Initiative, duplicate),
			)
			if err != nil {
				return err
			}
		}

		return tx.AnnounceAccount(req.Account)
	})
}

func (m merges) listNotices(conn accountdb.Conn, account, device string) ([]*apiv1.MergedSeat, error) {
	query := conn.Query(`SELECT pair.workspace, pair.initiative, `+otherSeat+`, pair.participant = own.participant,
			coalesce(other.id, ''), other.name, coalesce(facilitator.id, ''), facilitator.name
		FROM `+mergesOfAccount+`
		LEFT JOIN membership AS theirs ON theirs.workspace = pair.workspace AND theirs.initiative = pair.initiative
			AND theirs.participant = `+otherSeat+`
		LEFT JOIN account AS other ON other.id = theirs.account
		LEFT JOIN account AS facilitator ON facilitator.id = merged_by
		WHERE merge_notice.id IS NOT NULL AND other.id IS NOT NULL AND NOT `+accountdb.IsDismissed("merge_notice.id")+`
		ORDER BY 1, 2, 3`, account, device)

	return query.Messages(func(row *sql.Rows, seat *apiv1.MergedSeat) error {
		var other, facilitator string
		var otherName, facilitatorName []byte
		err := row.Scan(&seat.Workspace, &seat.Initiative, &seat.Participant, &seat.First,
			&other, &otherName, &facilitator, &facilitatorName)
		if err != nil {
			return err
		}

		seat.Name = m.db.DecryptName(other, otherName)
		if facilitator != "" {
			seat.MergedBy = m.db.DecryptName(facilitator, facilitatorName)
		}
		return nil
	})
}
