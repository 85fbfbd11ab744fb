package rights

import (
	"cmp"
	"context"
	"database/sql"
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/people/internal/accountdb"
)

// expiringGrant is one account's workspace-wide permission together with its expiry.
type expiringGrant struct {
	account   string
	grant     apiv1.Grant
	expiresAt int64  // expiry in Unix seconds; 0 means never
	lastUse   string // the day on which the permission was last used, as yyyy-mm-dd
}

// RevokeExpiredGrants revokes the workspace-wide permissions that have expired. Each such permission is stored as a
// membership. The gateways then restart the WebSockets of the affected people.
func RevokeExpiredGrants(ctx context.Context, db *accountdb.DB) error {
	// Check first without a transaction, because ChangeAccess makes the gateways drop their caches.
	if expired, err := expiredMemberships(db.Read(ctx), db.Now().Unix()); err != nil || len(expired) == 0 {
		return err
	}

	return db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		expired, err := expiredMemberships(tx.Conn, db.Now().Unix())
		if err != nil {
			return err
		}

		for _, member := range expired {
			if err := revokeElevatedGrant(tx, member); err != nil {
				return err
			}
		}

		return nil
	})
}

// expiredMemberships returns the workspace-wide memberships that have expired by now (Unix seconds) and must be
// revoked.
func expiredMemberships(conn accountdb.Conn, now int64) (expired []accountdb.Membership, err error) {
	// Read all workspace-wide permissions of each workspace in which one has expired, because grantsToRevoke must keep
	// the last administrator. "may" is the permission level. The table right_term has the expiry and the last use.
	query := conn.Query(`SELECT workspace, account, may, coalesce(ends, 0), coalesce(used, '')
		FROM membership LEFT JOIN right_term USING (account, workspace, initiative)
		WHERE initiative = '' AND may > 0
			AND workspace IN (SELECT workspace FROM right_term WHERE ends > 0 AND ends <= ?)`, now)

	grantsByWorkspace := map[string][]expiringGrant{}
	err = query.Each(func(row *sql.Rows) error {
		var workspace string
		var g expiringGrant
		err := row.Scan(&workspace, &g.account, &g.grant, &g.expiresAt, &g.lastUse)
		grantsByWorkspace[workspace] = append(grantsByWorkspace[workspace], g)
		return err
	})

	for workspace, grants := range grantsByWorkspace {
		for _, g := range grantsToRevoke(grants, now) {
			expired = append(expired, accountdb.Membership{Account: g.account, Workspace: workspace})
		}
	}

	return expired, err
}

// If all administrators' permissions have expired, grantsToRevoke omits the permission that expired last, so that the
// workspace keeps an administrator. In a tie, it omits the permission that was used most recently.
func grantsToRevoke(grants []expiringGrant, now int64) (expired []expiringGrant) {
	hasExpired := func(g expiringGrant) bool { return g.expiresAt > 0 && g.expiresAt <= now }

	var administrators []expiringGrant
	for _, g := range grants {
		if hasExpired(g) {
			expired = append(expired, g)
		}
		if g.grant >= apiv1.Grant_GRANT_ADMINISTER {
			administrators = append(administrators, g)
		}
	}

	administratorRemains := slices.ContainsFunc(administrators, func(g expiringGrant) bool { return !hasExpired(g) })
	if administratorRemains || len(administrators) == 0 {
		return expired
	}

	lastAdministrator := slices.MaxFunc(administrators, func(a, b expiringGrant) int {
		return cmp.Or(cmp.Compare(a.expiresAt, b.expiresAt), cmp.Compare(a.lastUse, b.lastUse))
	})

	return slices.DeleteFunc(expired, func(g expiringGrant) bool { return g == lastAdministrator })
}
