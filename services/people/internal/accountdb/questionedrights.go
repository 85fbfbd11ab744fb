package accountdb

import (
	"database/sql"
	"errors"

	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// While a person's devices ask about a new one, an intruder may be giving rights in her name. This file remembers those
// rights, and those that their holders pass on, so that her answer can take them back.

// Giver says in whose name a right is given.
type Giver struct {
	// Account is empty for the operator.
	Account string
	// Mark is a UUIDv7 of the moment at which she acted, which for an invitation is its making.
	Mark string
}

// NoteRightGiven must be called before a membership gets a higher grant. It ignores a seat in a group, which is part of
// the record.
func (c Conn) NoteRightGiven(by Giver, before Membership, grant apiv1.Grant) error {
	if grant <= before.Grant || before.Initiative != "" && grant == apiv1.Grant_GRANT_TAKE_PART {
		return nil
	}

	formerGrant := sql.Null[apiv1.Grant]{V: before.Grant, Valid: before.Exists}
	return c.Exec(`INSERT INTO questioned_right (giver, mark, account, workspace, initiative, former_may)
		SELECT giver, mark, ?3, ?4, ?5, ?6 FROM (
			SELECT account AS giver, ?2 AS mark FROM question WHERE account = ?1
			UNION
			SELECT giver, mark FROM questioned_right
			WHERE account = ?1 AND workspace = ?4 AND initiative IN ('', ?5) AND mark < ?2)`,
		by.Account, by.Mark, before.Account, before.Workspace, before.Initiative, formerGrant)
}

// TakeRightsBack undoes what was given in a person's name after a mark, and returns the accounts that it lowered. It
// takes only what she could withdraw herself, so that the old phone of a former facilitator cannot depose her successor.
func (tx *Tx) TakeRightsBack(giver, after string) (lowered []string, err error) {
	type right struct {
		member      Membership
		formerGrant sql.Null[apiv1.Grant]
	}

	// The earliest row of a right comes last, so that it decides.
	query := tx.Query(`SELECT account, workspace, initiative, former_may
		FROM questioned_right AS given JOIN membership USING (account, workspace, initiative)
		WHERE giver = ?1 AND mark > ?2 AND account <> ?1
			AND `+HoldsGrant("?1", "given.workspace", "given.initiative", "max(membership.may, ?3)")+`
		ORDER BY given.rowid DESC`, giver, after, apiv1.Grant_GRANT_FACILITATE)
	rights, err := sqlq.Values(query, func(row *sql.Rows, r *right) error {
		return row.Scan(&r.member.Account, &r.member.Workspace, &r.member.Initiative, &r.formerGrant)
	})
	if err != nil {
		return nil, err
	}

	for _, r := range rights {
		if err := errors.Join(tx.lowerGrant(r.member, r.formerGrant), tx.AnnounceAccount(r.member.Account)); err != nil {
			return nil, err
		}
		lowered = append(lowered, r.member.Account)
	}
	return lowered, tx.Exec(`DELETE FROM questioned_right WHERE giver = ? AND mark > ?`, giver, after)
}

// lowerGrant never raises a grant. Without a former one, the account keeps only its seat.
func (c Conn) lowerGrant(place Membership, former sql.Null[apiv1.Grant]) error {
	member, err := c.Membership(place.Account, place.Workspace, place.Initiative)
	switch {
	case err != nil || !member.Exists || member.Blocked():
		return err
	case former.Valid:
		member.Grant = min(member.Grant, former.V)
	case member.Participant != "":
		member.Grant = apiv1.Grant_GRANT_TAKE_PART
	default:
		return c.DeleteMembership(member)
	}
	return c.SaveMembership(member)
}
