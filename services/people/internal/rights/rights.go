// Package rights manages permissions: each person's permission in an initiative, workspace-wide permissions with their
// expiry, and API tokens.
package rights

import (
	"context"
	"database/sql"
	"time"

	"tavolo/internal/call/peoplecall"
	"tavolo/internal/sqlq"
	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/accounts"
	"tavolo/services/people/internal/signin"
	"tavolo/services/people/internal/valid"
)

// errLastAdministrator rejects a change that would leave a workspace or the installation without an administrator.
var errLastAdministrator error = decider.Refuse("account/last-administrator")

// Endpoints returns the handlers of this package.
func Endpoints(db *accountdb.DB, recovery signin.Recovery) []bus.Endpoint {
	grants, rights, tokens := grants{db, recovery}, rights{db}, tokens{db}

	return []bus.Endpoint{
		bus.Handle(peoplecall.ListGrants, grants.list),
		bus.Handle(peoplecall.SetGrant, grants.set),
		bus.Handle(peoplecall.MakeAdmin, grants.makeAdministrator),

		bus.Handle(peoplecall.ListRights, rights.list),
		bus.Handle(peoplecall.WithdrawRight, rights.withdraw),
		bus.Handle(peoplecall.RenewRight, rights.renew),
		bus.Handle(peoplecall.RecordRightUse, rights.recordUse),

		bus.Handle(peoplecall.StoreToken, tokens.store),
		bus.Handle(peoplecall.IdentifyToken, tokens.identify),
		bus.Handle(peoplecall.ListTokens, tokens.list),
		bus.Handle(peoplecall.WithdrawToken, tokens.withdraw),
	}
}

// rights handles the requests with which administrators review elevated permissions: workspace-wide permissions, and
// those of group facilitators.
type rights struct{ db *accountdb.DB }

// list returns everyone with a workspace-wide permission, and the facilitators of the workspace's groups. It first
// revokes expired permissions.
func (r rights) list(ctx context.Context, req *apiv1.ListRightsRequest) (*apiv1.ListRightsResponse, error) {
	if err := EndExpired(ctx, r.db); err != nil {
		return nil, err
	}

	// The subquery "held" lists the installation's administrators, and then the members whose permission level ("may")
	// is high enough: any level for the whole workspace (initiative ''), and at least facilitator for an initiative.
	// The table right_term adds the expiry and the last use.
	query := r.db.Read(ctx).Query(`SELECT id, name, held.initiative, held.may, administers, ends, coalesce(used, '') FROM (
			SELECT id AS account, '' AS initiative, ?2 AS may FROM account WHERE administers
			UNION ALL
			SELECT account, initiative, may FROM membership JOIN account ON id = account
			WHERE workspace = ?1 AND NOT administers AND may >= CASE initiative WHEN '' THEN 1 ELSE ?3 END
		) AS held JOIN account ON id = held.account
		LEFT JOIN right_term AS t ON t.account = id AND t.workspace = ?1 AND t.initiative = held.initiative
		ORDER BY held.initiative, held.may DESC, id`,
		req.Workspace, apiv1.Grant_GRANT_ADMINISTER, apiv1.Grant_GRANT_FACILITATE)
	views, err := sqlq.Messages(query, func(row *sql.Rows, view *apiv1.RightView) error {
		var encryptedName []byte
		err := row.Scan(&view.Account, &encryptedName, &view.Initiative, &view.Grant, &view.Everywhere,
			sqlq.Time(&view.EndsAt), &view.UsedOn)
		view.Name = r.db.DecryptName(view.Account, encryptedName)
		return err
	})

	return &apiv1.ListRightsResponse{Rights: views}, err
}

// withdraw revokes a workspace-wide or facilitator permission at once. It is idempotent. The person is not blocked, and
// may accept a new invitation later. It fails with account/last-administrator.
func (r rights) withdraw(ctx context.Context, req *apiv1.WithdrawRightRequest) (*apiv1.ListRightsResponse, error) {
	err := r.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		member, err := changeableMembership(tx, req.Account, req.Workspace, req.Initiative)
		if err != nil {
			return err
		}
		isOrdinaryGroupMember := req.Initiative != "" && member.Grant < apiv1.Grant_GRANT_FACILITATE
		if !member.Exists || member.Blocked() || isOrdinaryGroupMember {
			return nil // nothing to revoke
		}
		if req.Initiative == "" {
			if err := requireAnotherAdministrator(tx, member); err != nil {
				return err
			}
		}

		// Otherwise the person could regain the permission by accepting an old invitation again.
		if err := accounts.RevokeUsedInvitations(tx, member, remainingGrant(member)); err != nil {
			return err
		}

		return revokeElevatedGrant(tx, member)
	})
	if err != nil {
		return nil, err
	}

	return r.list(ctx, &apiv1.ListRightsRequest{Workspace: req.Workspace})
}

// renew sets a new expiry for a workspace-wide permission. It fails with account/last-day if the expiry is missing or
// invalid, and with account/person-unknown or account/last-administrator.
func (r rights) renew(ctx context.Context, req *apiv1.RenewRightRequest) (*apiv1.ListRightsResponse, error) {
	expiresAt, err := valid.GrantExpiry(req.EndsAt, r.db.Now())
	if err != nil || expiresAt == 0 {
		return nil, decider.Refuse("account/last-day")
	}

	err = r.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		member, err := changeableMembership(tx, req.Account, req.Workspace, "")
		if err != nil {
			return err
		}
		if !member.Exists || member.Blocked() {
			return decider.Refuse("account/person-unknown")
		}

		if err := tx.SetGrantExpiry(member, expiresAt); err != nil {
			return err
		}

		return tx.AnnounceAccount(req.Account)
	})
	if err != nil {
		return nil, err
	}

	return r.list(ctx, &apiv1.ListRightsRequest{Workspace: req.Workspace})
}

// recordUse stores today as the last day on which a person used a permission (table "right_term"). The person must be
// the installation's administrator, or have a permission ("may" > 0) in the request's workspace and initiative;
// otherwise nothing is stored. The date is deleted together with the permission or the account.
func (r rights) recordUse(ctx context.Context, req *peoplev1.RightUsedRequest) (*peoplev1.RightUsedResponse, error) {
	return &peoplev1.RightUsedResponse{}, r.db.Exec(ctx, `
		INSERT INTO right_term (account, workspace, initiative, ends, used)
		SELECT id, ?2, ?3, 0, ?4 FROM account WHERE id = ?1 AND (administers OR EXISTS (
			SELECT 1 FROM membership WHERE account = ?1 AND workspace = ?2 AND initiative = ?3 AND may > 0))
		ON CONFLICT DO UPDATE SET used = excluded.used`,
		req.Account, req.Workspace, req.Initiative, r.db.Now().UTC().Format(time.DateOnly))
}

// changeableMembership returns a membership that the caller is about to change. It fails with
// account/last-administrator for the administrator of the whole installation, whose permissions cannot be reduced.
func changeableMembership(tx *accountdb.Tx, account, workspace, initiative string) (accountdb.Membership, error) {
	administersAll, err := tx.AdministersAll(account)
	if err != nil {
		return accountdb.Membership{}, err
	}
	if administersAll {
		return accountdb.Membership{}, errLastAdministrator
	}
	return tx.Membership(account, workspace, initiative)
}

// requireAnotherAdministrator returns errLastAdministrator if member is the only administrator of their workspace.
func requireAnotherAdministrator(tx *accountdb.Tx, member accountdb.Membership) error {
	if member.Grant < apiv1.Grant_GRANT_ADMINISTER {
		return nil
	}

	return tx.Query(`SELECT 1 FROM account WHERE administers UNION ALL
		SELECT 1 FROM membership WHERE workspace = ? AND initiative = '' AND may >= ? AND account <> ?`,
		member.Workspace, apiv1.Grant_GRANT_ADMINISTER, member.Account).RequireRow(errLastAdministrator)
}

// remainingGrant returns the permission that a member keeps after losing an elevated permission. A participant may
// still take part; anyone else keeps nothing.
func remainingGrant(member accountdb.Membership) apiv1.Grant {
	if member.Participant != "" {
		return apiv1.Grant_GRANT_TAKE_PART
	}
	return apiv1.Grant_GRANT_UNSPECIFIED
}

// revokeElevatedGrant revokes a workspace-wide or facilitator permission, and deletes its expiry (table "right_term").
// A participant is demoted to an ordinary participant. Any other member loses the membership.
func revokeElevatedGrant(tx *accountdb.Tx, member accountdb.Membership) error {
	const where = ` WHERE account = ? AND workspace = ? AND initiative = ?`
	membershipKey := []any{member.Account, member.Workspace, member.Initiative}
	if err := tx.Exec(`DELETE FROM right_term`+where, membershipKey...); err != nil {
		return err
	}
	if err := tx.AnnounceAccount(member.Account); err != nil {
		return err
	}

	member.Grant = remainingGrant(member)
	if member.Grant == apiv1.Grant_GRANT_UNSPECIFIED {
		return tx.Exec(`DELETE FROM membership`+where, membershipKey...)
	}

	return tx.SaveMembership(member)
}
