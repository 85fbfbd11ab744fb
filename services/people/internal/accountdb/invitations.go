package accountdb

import (
	"fmt"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// HoldsGrant returns an SQL condition: an account has at least a grant in a place, or in the whole workspace or
// installation around it. Its arguments are SQL expressions.
func HoldsGrant(account, workspace, initiative, grant string) string {
	return fmt.Sprintf(`(EXISTS (SELECT 1 FROM account AS holder WHERE holder.id = %[1]s AND holder.administers)
		OR EXISTS (SELECT 1 FROM membership AS held WHERE held.account = %[1]s AND held.workspace = %[2]s
			AND held.initiative IN ('', %[3]s) AND held.may >= %[4]s))`, account, workspace, initiative, grant)
}

// EndInvitationsOf revokes the invitations that an account made and could not make now. Every change that takes a
// right to facilitate or to administer away must call it afterwards, or the person could return with one of them.
func (c Conn) EndInvitationsOf(account string) error {
	const neededGrant = `max(invitation.may, ?2)`
	return c.Exec(`UPDATE invitation SET revoked = 1, code = NULL
		WHERE NOT revoked AND expires > ?3 AND id IN (SELECT invitation FROM invitation_giver WHERE giver = ?1)
		AND (NOT `+HoldsGrant("?1", "invitation.workspace", "invitation.initiative", neededGrant)+`
			OR EXISTS (SELECT 1 FROM invitation_place AS further WHERE further.invitation = invitation.id
				AND NOT `+HoldsGrant("?1", "further.workspace", "''", neededGrant)+`))`,
		account, apiv1.Grant_GRANT_FACILITATE, c.db.Now().Unix())
}

// endEarlierInvitations revokes those that outlived their maker's right in an earlier version. It runs once, because a
// former facilitator may later invite as a stand-in.
func (c Conn) endEarlierInvitations() error {
	isFirstRun, err := c.Change(`INSERT OR IGNORE INTO converted (name) VALUES ('invitations')`)
	if err != nil || !isFirstRun {
		return err
	}

	// A stand-in invites only to a session.
	givers, err := c.Query(`SELECT account FROM former_lead UNION
		SELECT giver FROM invitation_giver JOIN invitation ON id = invitation WHERE giver IS NOT NULL AND session = ''`).Strings()
	if err != nil {
		return err
	}

	for _, giver := range givers {
		if err := c.EndInvitationsOf(giver); err != nil {
			return err
		}
	}
	return nil
}

// limitDepartmentInvitations leaves one more use to the reusable invitations to a whole workspace that an earlier
// version stored, unless the operator made them.
func (c Conn) limitDepartmentInvitations() error {
	return c.Exec(`UPDATE invitation SET uses = used + 1 WHERE initiative = '' AND (uses = 0 OR uses > used + 1)
		AND id NOT IN (SELECT invitation FROM invitation_giver WHERE giver IS NULL)`)
}
