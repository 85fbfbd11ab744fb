// Package rights manages permissions: each person's permission in an initiative, workspace-wide permissions with their
// expiry, and API tokens.
package rights

import (
	"context"
	"database/sql"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/accounts"
	"tavolo/services/people/internal/signin"
	"tavolo/services/people/internal/valid"
)

// errLastAdministrator rejects a change that would leave a workspace or the installation without an administrator.
var errLastAdministrator error = decider.Refuse("account/last-administrator")

// Endpoints returns the handlers for three kinds of permission: those within a group ("grants" in the API),
// workspace-wide and facilitator permissions ("rights"), and API tokens.
func Endpoints(db *accountdb.DB, recovery signin.Recovery) []bus.Endpoint {
	inGroup, elevated, tokens := groupPermissions{db, recovery}, elevatedPermissions{db}, apiTokens{db}

	return []bus.Endpoint{
		bus.Handle(peoplecall.ListGrants, inGroup.list),
		bus.Handle(peoplecall.SetGrant, inGroup.set),
		bus.Handle(peoplecall.MakeAdmin, inGroup.makeAdministrator),
		bus.Handle(peoplecall.HandOver, Handovers{db}.handOver),
		bus.Handle(peoplecall.AnswerHandover, Handovers{db}.answer),

		bus.Handle(peoplecall.ListRights, elevated.list),
		bus.Handle(peoplecall.ListReaders, elevated.listReaders),
		bus.Handle(peoplecall.WithdrawRight, elevated.revoke),
		bus.Handle(peoplecall.RenewRight, elevated.renew),
		bus.Handle(peoplecall.RecordRightUse, elevated.recordUse),
		bus.Handle(peoplecall.NoteSubscription, elevated.noteSubscription),
		bus.Handle(peoplecall.Visitor, visitors{db}.describe),

		bus.Handle(peoplecall.StoreToken, tokens.store),
		bus.Handle(peoplecall.IdentifyToken, tokens.identify),
		bus.Handle(peoplecall.ListTokens, tokens.list),
		bus.Handle(peoplecall.WithdrawToken, tokens.withdraw),
	}
}

// elevatedPermissions is the request handler for reviewing workspace-wide permissions and facilitators' permissions.
type elevatedPermissions struct{ db *accountdb.DB }

func (r elevatedPermissions) list(
	ctx context.Context, req *apiv1.ListRightsRequest,
) (*apiv1.ListRightsResponse, error) {
	rights, err := r.rightsOfPeople(ctx, req.Workspace)
	if err != nil {
		return nil, err
	}

	leftBehind, err := r.leftBehind(ctx, req.Workspace)
	if err != nil {
		return nil, err
	}

	ended, err := r.db.Read(ctx).EndedEvaluations(req.Workspace)
	return &apiv1.ListRightsResponse{Rights: rights, EndedEvaluations: ended, LeftBehind: leftBehind}, err
}

// listReaders serves members' pages, so it reads nothing that has ended.
func (r elevatedPermissions) listReaders(
	ctx context.Context, req *apiv1.ListRightsRequest,
) (*apiv1.ListRightsResponse, error) {
	people, err := r.rightsOfPeople(ctx, req.Workspace)
	if err != nil {
		return nil, err
	}

	programs, err := apiTokens(r).facilitators(ctx, req.Workspace)
	return &apiv1.ListRightsResponse{Rights: append(people, programs...)}, err
}

// rightsOfPeople returns everyone with a workspace-wide permission, and the facilitators of the workspace's groups.
// Everywhere marks an administrator of all workspaces. It first revokes expired permissions.
func (r elevatedPermissions) rightsOfPeople(ctx context.Context, workspace string) ([]*apiv1.RightView, error) {
	if err := RevokeExpiredGrants(ctx, r.db); err != nil {
		return nil, err
	}

	// Select the installation's administrators, the workspace-wide members (initiative ''), and the facilitators. The
	// subquery "held" yields the permissions that they hold; "may" is the level. The table right_term adds each
	// permission's expiry ("ends") and last use.
	query := r.db.Read(ctx).Query(`SELECT id, name, held.initiative, held.may, administers, ends, coalesce(used, '') FROM (
			SELECT id AS account, '' AS initiative, ?2 AS may FROM account WHERE administers
			UNION ALL
			SELECT account, initiative, may FROM membership JOIN account ON id = account
			WHERE workspace = ?1 AND NOT administers AND may >= CASE initiative WHEN '' THEN 1 ELSE ?3 END
		) AS held JOIN account ON id = held.account
		LEFT JOIN right_term AS t ON t.account = id AND t.workspace = ?1 AND t.initiative = held.initiative
		ORDER BY held.initiative, held.may DESC, id`,
		workspace, apiv1.Grant_GRANT_ADMINISTER, apiv1.Grant_GRANT_FACILITATE)
	return query.Messages(func(row *sql.Rows, view *apiv1.RightView) error {
		var encryptedName []byte
		err := row.Scan(&view.Account, &encryptedName, &view.Initiative, &view.Grant, &view.Everywhere,
			sqlq.Time(&view.EndsAt), &view.UsedOn)
		view.Name = r.db.DecryptName(view.Account, encryptedName)
		return err
	})
}

// revoke revokes a workspace-wide or facilitator permission at once. It is idempotent. The person is not blocked, and
// may accept a new invitation later. It fails with account/last-administrator if the person administers the whole
// installation or is the workspace's only administrator.
func (r elevatedPermissions) revoke(
	ctx context.Context, req *apiv1.WithdrawRightRequest,
) (*apiv1.ListRightsResponse, error) {
	err := r.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		member, err := changeableMembership(tx, req.Account, req.Workspace, req.Initiative)
		if err != nil {
			return err
		}
		isOrdinaryGroupMember := req.Initiative != "" && member.Grant < apiv1.Grant_GRANT_FACILITATE
		if !member.Exists || member.Blocked() || isOrdinaryGroupMember {
			return nil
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

// renew sets a new expiry for a workspace-wide permission (a "right" in the API). It fails with:
//   - account/last-day if the new expiry date is missing or invalid;
//   - account/person-unknown if the person has no such permission;
//   - account/last-administrator if the person administers the whole installation.
func (r elevatedPermissions) renew(
	ctx context.Context, request *peoplev1.RenewRightRequest,
) (*apiv1.ListRightsResponse, error) {
	req := request.GetRenewal()
	expiresAt, err := valid.CheckGrantExpiry(req.GetEndsAt(), r.db.Now())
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

		if err := tx.NoteRenewal(accountdb.GiverNow(request.By), member); err != nil {
			return err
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

// recordUse stores nothing unless the person has a permission in the requested scope or administers the installation.
// The date of the last use is deleted with the permission or account.
func (r elevatedPermissions) recordUse(
	ctx context.Context, req *peoplev1.RightUsedRequest,
) (*peoplev1.RightUsedResponse, error) {
	// The table right_term has each permission's expiry ("ends"; 0: never) and last use. "may" is the permission level.
	return &peoplev1.RightUsedResponse{}, r.db.Exec(ctx, `
		INSERT INTO right_term (account, workspace, initiative, ends, used)
		SELECT id, ?2, ?3, 0, ?4 FROM account WHERE id = ?1 AND (administers OR EXISTS (
			SELECT 1 FROM membership WHERE account = ?1 AND workspace = ?2 AND initiative = ?3 AND may > 0))
		ON CONFLICT DO UPDATE SET used = excluded.used`,
		req.Account, req.Workspace, req.Initiative, italy.Day(r.db.Now()))
}

// changeableMembership fails with account/last-administrator for the administrator of the whole installation, whose
// permissions only a handover reduces.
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

func requireAnotherAdministrator(tx *accountdb.Tx, member accountdb.Membership) error {
	if member.Grant < apiv1.Grant_GRANT_ADMINISTER {
		return nil
	}

	return tx.Query(`SELECT 1 FROM account WHERE administers UNION ALL
		SELECT 1 FROM membership WHERE workspace = ? AND initiative = '' AND may >= ? AND account <> ?`,
		member.Workspace, apiv1.Grant_GRANT_ADMINISTER, member.Account).RequireRow(errLastAdministrator)
}

func remainingGrant(member accountdb.Membership) apiv1.Grant {
	if member.Participant != "" {
		return apiv1.Grant_GRANT_TAKE_PART
	}
	return apiv1.Grant_GRANT_UNSPECIFIED
}

// A member who takes part in the group keeps the basic permission to do so. Any other member loses the membership.
func revokeElevatedGrant(tx *accountdb.Tx, member accountdb.Membership) error {
	if err := tx.AnnounceAccount(member.Account); err != nil {
		return err
	}

	member.Grant = remainingGrant(member)
	if member.Grant == apiv1.Grant_GRANT_UNSPECIFIED {
		return tx.DeleteMembership(member)
	}

	err := tx.Exec(`DELETE FROM right_term WHERE account = ? AND workspace = ? AND initiative = ?`,
		member.Account, member.Workspace, member.Initiative)
	if err != nil {
		return err
	}
	return tx.SaveMembership(member)
}
