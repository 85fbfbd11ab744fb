package accountdb

import (
	"database/sql"
	"errors"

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

// GiverNow returns an account that acts at this moment.
func GiverNow(account string) Giver { return Giver{Account: account, Mark: NewID()} }

// ofRight and questionedGivers are SQL with the parameters of Giver.parameters. The latter selects the people in whose
// name a right is given while their devices ask about a new one: the giver, and those on whose word she can give it.
const (
	ofRight          = `account = ?3 AND workspace = ?4 AND initiative = ?5`
	questionedGivers = `(SELECT account AS giver, ?2 AS mark FROM question WHERE account = ?1
		UNION SELECT giver, mark FROM questioned_right
		WHERE account = ?1 AND workspace = ?4 AND initiative IN ('', ?5) AND mark < ?2 AND coalesce(former_may, 0) < ?6)`
)

func (by Giver) parameters(to Membership, grant apiv1.Grant) []any {
	return []any{by.Account, by.Mark, to.Account, to.Workspace, to.Initiative, max(grant, apiv1.Grant_GRANT_FACILITATE)}
}

// NoteRightGiven must be called before a membership gets a grant. It ignores a new seat in a group, which is part of the
// record. A right that an unquestioned person gives again is no longer in question.
func (c Conn) NoteRightGiven(by Giver, before Membership, grant apiv1.Grant) error {
	isSeat := before.Initiative != "" && grant == apiv1.Grant_GRANT_TAKE_PART && !before.Blocked()
	if grant < before.Grant || isSeat {
		return nil
	}

	err := c.Exec(`DELETE FROM questioned_right WHERE `+ofRight+` AND NOT EXISTS `+questionedGivers,
		by.parameters(before, grant)...)
	if err != nil {
		return err
	}
	return c.noteFormerRight(by, before, grant)
}

// NoteRenewal must be called before a right gets another last day.
func (c Conn) NoteRenewal(by Giver, right Membership) error {
	return c.noteFormerRight(by, right, right.Grant)
}

func (c Conn) noteFormerRight(by Giver, before Membership, grant apiv1.Grant) error {
	return c.Exec(`INSERT INTO questioned_right (giver, mark, account, workspace, initiative, former_may, former_ends)
		SELECT giver, mark, ?3, ?4, ?5, (SELECT may FROM membership WHERE `+ofRight+`),
			coalesce((SELECT ends FROM right_term WHERE `+ofRight+`), 0)
		FROM `+questionedGivers, by.parameters(before, grant)...)
}

// formerRight is what an account had before a right in question.
type formerRight struct {
	account, workspace, initiative string
	grant                          sql.Null[apiv1.Grant]
	expiresAt                      int64
}

// TakeRightsBack undoes what was given in a person's name after a mark, and returns the accounts that had got it. It
// takes only what she could withdraw herself, so that the old phone of a former facilitator cannot depose her successor.
func (tx *Tx) TakeRightsBack(giver, after string) (accounts []string, err error) {
	// Of several rows of one right, min selects the earliest.
	query := tx.Query(`SELECT account, workspace, initiative, former_may, former_ends, min(given.rowid)
		FROM questioned_right AS given LEFT JOIN membership USING (account, workspace, initiative)
		WHERE giver = ?1 AND mark > ?2 AND account <> ?1
			AND `+HoldsGrant("?1", "given.workspace", "given.initiative", "max(coalesce(membership.may, 0), ?3)")+`
		GROUP BY account, workspace, initiative`, giver, after, apiv1.Grant_GRANT_FACILITATE)
	rights, err := query.Values(func(row *sql.Rows, r *formerRight) error {
		return row.Scan(&r.account, &r.workspace, &r.initiative, &r.grant, &r.expiresAt, new(int64))
	})
	if err != nil {
		return nil, err
	}

	for _, former := range rights {
		if err := errors.Join(tx.returnTo(former), tx.AnnounceAccount(former.account)); err != nil {
			return nil, err
		}
		accounts = append(accounts, former.account)
	}
	return accounts, tx.Exec(`DELETE FROM questioned_right WHERE giver = ? AND mark > ?`, giver, after)
}

// returnTo never raises a grant. Without a former one, the account keeps only its seat.
func (c Conn) returnTo(former formerRight) error {
	member, err := c.Membership(former.account, former.workspace, former.initiative)
	switch {
	case err != nil || !member.Exists || member.Blocked():
		return err
	case former.grant.Valid:
		member.Grant = min(member.Grant, former.grant.V)
	case member.Participant != "":
		member.Grant = apiv1.Grant_GRANT_TAKE_PART
	default:
		return c.DeleteMembership(member)
	}

	if err := c.SaveMembership(member); err != nil || member.Initiative != "" { // only a workspace's rights expire
		return err
	}
	return c.SetGrantExpiry(member, former.expiresAt)
}
