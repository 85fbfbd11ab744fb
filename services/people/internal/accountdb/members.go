package accountdb

import (
	"database/sql"
	"fmt"

	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// CreateAccount creates an account and returns its id.
func (c Conn) CreateAccount(name string) (string, error) {
	id := NewID()
	encryptedName, err := c.db.Encrypt(id, FieldName, name)
	if err != nil {
		return "", err
	}

	return id, c.Exec(`INSERT INTO account (id, name, administers, created) VALUES (?, ?, 0, ?)`,
		id, encryptedName, c.db.Now().Unix())
}

// AccountName returns the name of an existing account.
func (c Conn) AccountName(account string) (string, error) {
	var encryptedName []byte
	if err := c.Query(`SELECT name FROM account WHERE id = ?`, account).Scan(&encryptedName); err != nil {
		return "", fmt.Errorf("read account: %w", err)
	}
	return c.db.DecryptName(account, encryptedName), nil
}

// AdministersAll reports whether an account administers every workspace.
func (c Conn) AdministersAll(account string) (bool, error) {
	return c.Query(`SELECT 1 FROM account WHERE id = ? AND administers`, account).Exists()
}

// ParticipantAccount returns the id of the account behind a participant of an initiative, or "" if the participant has
// no account.
func (c Conn) ParticipantAccount(workspace, initiative, participant string) (account string, err error) {
	_, err = c.Query(`SELECT account FROM membership WHERE workspace = ? AND initiative = ? AND participant = ?`,
		workspace, initiative, participant).Find(&account)
	return account, err
}

// Membership is a row of the membership table: one account's permission in an initiative or in a whole workspace.
type Membership struct {
	Account, Workspace string
	// Initiative is empty if the membership covers the whole workspace.
	Initiative string
	// Participant is the person's pseudonym in the initiative. It is empty if the person is not a participant.
	Participant string
	// Grant is the permission level. GRANT_UNSPECIFIED in an existing row means that the person is blocked.
	Grant apiv1.Grant
	// Pending is the encrypted enrolment or name change that is not recorded in the event log yet.
	Pending []byte
	// Exists reports whether the row was found in the table.
	Exists bool
}

// Blocked reports whether an administrator has blocked the person. A block is stored as a membership without any
// permission.
func (m Membership) Blocked() bool { return m.Exists && m.Grant == apiv1.Grant_GRANT_UNSPECIFIED }

// Membership returns an account's membership in an initiative, or in the whole workspace if initiative is empty. If
// there is no such membership, the result's Exists field is false. The column "may" is the permission level, and "owed"
// is a change that is waiting to be written to the event log.
func (c Conn) Membership(account, workspace, initiative string) (m Membership, err error) {
	m = Membership{Account: account, Workspace: workspace, Initiative: initiative}
	m.Exists, err = c.Query(`SELECT participant, may, owed FROM membership
		WHERE account = ? AND workspace = ? AND initiative = ?`, account, workspace, initiative).
		Find(&m.Participant, &m.Grant, &m.Pending)
	return m, err
}

// SaveMembership inserts or updates a membership. The column "may" is the permission level, and "owed" is a change that
// is waiting to be written to the event log.
func (c Conn) SaveMembership(m Membership) error {
	stored, err := c.Membership(m.Account, m.Workspace, m.Initiative)
	if err != nil {
		return err
	}
	if err := c.NoteLeadEnds(m, m.Grant); err != nil {
		return err
	}

	err = c.Exec(`INSERT INTO membership (account, workspace, initiative, participant, may, owed, created)
		VALUES (?, ?, ?, ?, ?, ?, ?)
		ON CONFLICT DO UPDATE SET participant = excluded.participant, may = excluded.may, owed = excluded.owed`,
		m.Account, m.Workspace, m.Initiative, m.Participant, m.Grant, m.Pending, c.db.Now().Unix())
	if err != nil || m.Grant >= stored.Grant {
		return err
	}

	return c.EndInvitationsOf(m.Account)
}

// DeleteMembership deletes a membership with its last day.
func (c Conn) DeleteMembership(m Membership) error {
	if err := c.NoteLeadEnds(m, apiv1.Grant_GRANT_UNSPECIFIED); err != nil {
		return err
	}

	for _, table := range []string{"right_term", "membership"} {
		err := c.Exec(`DELETE FROM `+table+` WHERE account = ? AND workspace = ? AND initiative = ?`,
			m.Account, m.Workspace, m.Initiative)
		if err != nil {
			return err
		}
	}
	return c.EndInvitationsOf(m.Account)
}

// SetGrantExpiry stores when the membership's permission expires (table "right_term"). expiresAt is in Unix seconds; 0
// means never.
func (c Conn) SetGrantExpiry(m Membership, expiresAt int64) error {
	return c.Exec(`INSERT INTO right_term (account, workspace, initiative, ends, used) VALUES (?, ?, ?, ?, '')
		ON CONFLICT DO UPDATE SET ends = excluded.ends`, m.Account, m.Workspace, m.Initiative, expiresAt)
}

// MergedSeatMark is in the id of an erasure (table "leaving") that covers a seat only because it is merged.
const MergedSeatMark = "/"

// ReleaseSeat takes an erased seat from the account that holds it, if there is one. The account keeps a right to do
// more than take part.
func (c Conn) ReleaseSeat(workspace, initiative, participant string) (account string, err error) {
	if account, err = c.ParticipantAccount(workspace, initiative, participant); account == "" {
		return "", err
	}

	m, err := c.Membership(account, workspace, initiative)
	switch {
	case err != nil:
		return "", err
	case m.Grant > apiv1.Grant_GRANT_TAKE_PART || m.Blocked():
		m.Participant, m.Pending = "", nil
		return account, c.SaveMembership(m)
	}
	return account, c.DeleteMembership(m)
}

// hasSilentSecond is an SQL condition on membership and merged: a facilitator merged another account into this seat, and
// that account has not agreed.
const hasSilentSecond = `EXISTS (SELECT 1 FROM merged AS pair
	JOIN merge_notice USING (workspace, initiative, participant)
	JOIN membership AS other USING (workspace, initiative, participant)
	WHERE pair.workspace = membership.workspace AND pair.initiative = membership.initiative
		AND pair.first = coalesce(merged.first, membership.participant) AND other.account <> membership.account
		AND NOT EXISTS (SELECT 1 FROM dismissed
			WHERE dismissed.account = other.account AND notice = merge_notice.id AND dismissed.device = ''))`

// ActiveMemberships returns the memberships of an account, except those in which it is blocked.
//
// A person who joined twice has an original and a duplicate participant id, which can be merged. If the account has the
// duplicate id, the result has the original id in Participant and the duplicate id in Second.
func (c Conn) ActiveMemberships(account string) ([]*apiv1.Membership, error) {
	if account == "" {
		return nil, nil
	}

	// Columns: "may" is the permission level (0 means blocked), "first" is the original id of a merged participant, and
	// "known" is set when the person confirms the merge. After a day (LimitedRightsFor), a merge counts as confirmed.
	query := c.Query(`SELECT workspace, initiative, coalesce(first, participant), may,
			CASE WHEN first IS NULL THEN '' ELSE participant END AS second_participant,
			coalesce(NOT known AND merged.created > ?, 0) AS is_unconfirmed, ends,
			coalesce(NOT known, 0) AS secrets_withheld, `+hasSilentSecond+`
		FROM membership LEFT JOIN merged USING (workspace, initiative, participant)
		LEFT JOIN right_term USING (account, workspace, initiative)
		WHERE account = ? AND may > 0 ORDER BY workspace, initiative`, c.db.Ago(LimitedRightsFor), account)

	return query.Messages(func(row *sql.Rows, m *apiv1.Membership) error {
		return row.Scan(&m.Workspace, &m.Initiative, &m.Participant, &m.Grant, &m.Second, &m.Unconfirmed,
			sqlq.Time(&m.EndsAt), &m.SecretsWithheld, &m.SecondWithheld)
	})
}

// FormerMemberships returns the memberships that the account lost by being blocked as a participant. A block is stored
// as permission level ("may") 0. After a confirmed merge, the column "first" has the original participant id.
func (c Conn) FormerMemberships(account string) ([]*apiv1.Membership, error) {
	query := c.Query(`SELECT workspace, initiative, iif(known, first, participant)
		FROM membership LEFT JOIN merged USING (workspace, initiative, participant)
		WHERE account = ? AND may = 0 AND participant <> '' ORDER BY workspace, initiative`, account)

	return query.Messages(func(row *sql.Rows, m *apiv1.Membership) error {
		return row.Scan(&m.Workspace, &m.Initiative, &m.Participant)
	})
}
