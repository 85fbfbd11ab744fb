package accountdb

import (
	"time"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file remembers who gave a right and who has lost one. An evaluator's visit needs both.

// formerLeadKept is how long a lost right to facilitate is remembered. A visit can be a year old, and covers the year
// before it.
const formerLeadKept = (2*366 + 1) * 24 * time.Hour

// SetGiver stores who gave a right in a whole workspace. An empty giver is the operator.
func (c Conn) SetGiver(m Membership, giver string) error {
	return c.Exec(`INSERT INTO right_giver (account, workspace, initiative, giver) VALUES (?, ?, '', nullif(?, ''))
		ON CONFLICT DO UPDATE SET giver = excluded.giver`, m.Account, m.Workspace, giver)
}

// NoteLeadEnds must be called before a stored membership gets the permission newGrant, or is deleted.
func (c Conn) NoteLeadEnds(m Membership, newGrant apiv1.Grant) error {
	if newGrant >= apiv1.Grant_GRANT_FACILITATE {
		return nil
	}

	return c.Exec(`INSERT INTO former_lead (account, workspace, initiative, ended)
		SELECT account, workspace, initiative, ? FROM membership
		WHERE account = ? AND workspace = ? AND initiative = ? AND may >= ?
		ON CONFLICT DO UPDATE SET ended = excluded.ended`,
		c.db.Now().Unix(), m.Account, m.Workspace, m.Initiative, apiv1.Grant_GRANT_FACILITATE)
}

// ForgetFormerLeads deletes the lost rights that no visit can concern any more.
func (c Conn) ForgetFormerLeads() error {
	return c.Exec(`DELETE FROM former_lead WHERE ended < ?`, c.db.Ago(formerLeadKept))
}
