package rights

import (
	"context"
	"database/sql"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/signin"
	"tavolo/services/people/internal/valid"
)

// errBeyondOwnGrant rejects a change that involves a higher permission than the caller has.
var errBeyondOwnGrant error = decider.Refuse("account/grant-beyond-own")

// groupPermissions handles the permissions of the people in an initiative.
type groupPermissions struct {
	db       *accountdb.DB
	recovery signin.Recovery
}

// list includes blocked people, so that an administrator can unblock them. It also lists the people who lost their
// device and are waiting for account recovery (the API calls them "returning").
func (g groupPermissions) list(ctx context.Context, req *apiv1.ListGrantsRequest) (*apiv1.ListGrantsResponse, error) {
	// Each account gets its highest permission level ("may") in the initiative or the workspace. "administers * ?" is
	// GRANT_ADMINISTER for the installation's administrator, and 0 for everyone else. A participant's right to evaluate
	// does not count as one in the whole workspace, because it ends when she leaves.
	query := g.db.Read(ctx).Query(`
		SELECT id, name, coalesce(max(participant), ''), max(coalesce(max(may), 0), administers * ?),
			administers OR max(iif(initiative = '', may, 0)) > iif(max(participant) <> '', ?, 0),
			`+accountdb.HasOwnDevice+`, (SELECT created FROM card WHERE card.account = account.id)
		FROM account LEFT JOIN membership ON account = id AND workspace = ? AND initiative IN ('', ?)
		WHERE administers OR workspace IS NOT NULL GROUP BY id ORDER BY id`,
		apiv1.Grant_GRANT_ADMINISTER, apiv1.Grant_GRANT_READ, req.Workspace, req.Initiative)
	people, err := query.Messages(func(row *sql.Rows, person *apiv1.GrantLine) error {
		var encryptedName []byte
		err := row.Scan(&person.Account, &encryptedName, &person.Participant, &person.Grant, &person.WholeWorkspace,
			&person.HasDevice, sqlq.Time(&person.CardPrintedAt))
		person.Name = g.db.DecryptName(person.Account, encryptedName)
		return err
	})
	if err != nil {
		return nil, err
	}

	resp := &apiv1.ListGrantsResponse{Grants: people}
	recoveries, err := g.recovery.ListRequests(ctx,
		&peoplev1.ReturnsRequest{Workspace: req.Workspace, Initiative: req.Initiative})
	for _, request := range recoveries.GetReturns() {
		resp.Returning = append(resp.Returning, &apiv1.Returning{
			ReturnId: request.Id, Name: request.Name, At: request.At,
			NewcomerId: request.NewcomerId, Grant: request.Grant, Account: request.Account,
		})
	}

	return resp, err
}

// set changes a person's permission in an initiative, or in the whole workspace if the request names no initiative.
//
// If the person has a higher workspace-wide permission, set lowers that permission too. This affects other initiatives,
// so the caller's own workspace-wide permission must be at least as high as the person's.
//
// It fails with account/person-unknown, account/last-administrator, or account/grant-beyond-own if a permission exceeds
// the caller's. It makes no member an evaluator (account/evaluator-in-group), and puts no evaluator into a group
// (account/evaluator-not-asked).
func (g groupPermissions) set(ctx context.Context, req *peoplev1.SetGrantRequest) (*apiv1.ListGrantsResponse, error) {
	change := req.GetChange()
	if !valid.ID(change.GetWorkspace()) || change.Grant < 0 || change.Grant > apiv1.Grant_GRANT_ADMINISTER {
		return nil, valid.ErrMalformed
	}

	if err := g.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error { return setGrant(tx, req) }); err != nil {
		return nil, err
	}

	return g.list(ctx, &apiv1.ListGrantsRequest{Workspace: change.Workspace, Initiative: change.Initiative})
}

// The caller can neither grant nor remove a permission above their own. req.Own is the caller's permission in the
// initiative, and req.OwnInWorkspace in the whole workspace.
func setGrant(tx *accountdb.Tx, req *peoplev1.SetGrantRequest) error {
	change := req.Change
	member, err := changeableMembership(tx, change.Account, change.Workspace, change.Initiative)
	if err != nil {
		return err
	}

	workspaceMember, err := tx.Membership(change.Account, change.Workspace, "")
	switch {
	case err != nil:
		return err
	case !member.Exists && !workspaceMember.Exists:
		return decider.Refuse("account/person-unknown")
	case max(change.Grant, member.Grant, workspaceMember.Grant) > req.Own:
		return errBeyondOwnGrant
	}

	// Otherwise a facilitator could end the right of the person who evaluates her group.
	evaluates := workspaceMember.Grant == apiv1.Grant_GRANT_READ
	if evaluates && member.Grant == apiv1.Grant_GRANT_UNSPECIFIED && change.Grant > member.Grant {
		return decider.Refuse("account/evaluator-not-asked")
	}

	// A higher workspace-wide permission would override the change, so it is lowered too. A participant's right to
	// evaluate ends by itself, with a notice.
	if workspaceMember.Grant > change.Grant && (!evaluates || member.Participant == "") {
		if workspaceMember.Grant > req.OwnInWorkspace {
			return errBeyondOwnGrant
		}
		if err := requireAnotherAdministrator(tx, workspaceMember); err != nil {
			return err
		}

		workspaceMember.Grant = change.Grant
		if err := tx.SaveMembership(workspaceMember); err != nil {
			return err
		}
	}

	// Blocking a person also deletes the expiry dates of their permissions.
	if isBlock := change.Grant == apiv1.Grant_GRANT_UNSPECIFIED; isBlock {
		err := tx.Exec(`DELETE FROM right_term WHERE account = ? AND workspace = ? AND initiative IN ('', ?)`,
			change.Account, change.Workspace, change.Initiative)
		if err != nil {
			return err
		}
	}

	if err := tx.NoteRightGiven(accountdb.GiverNow(req.Account), member, change.Grant); err != nil {
		return err
	}
	if err := saveGrant(tx, member, change.Grant); err != nil {
		return err
	}

	if change.Initiative != "" || member.Grant == change.Grant {
		return nil
	}

	own, err := tx.OwnDepartments(change.Account)
	if err != nil {
		return err
	}
	if len(own) > 0 {
		return accountdb.ErrEvaluatorInGroup
	}
	return tx.SetGiver(member, req.Account)
}

// makeAdministrator gives an account the administrator permission in a workspace. The gateway sends this BelongRequest
// so that a person who created a workspace, or one of its initiatives, belongs to the workspace as its administrator.
func (g groupPermissions) makeAdministrator(
	ctx context.Context, req *peoplev1.BelongRequest,
) (*peoplev1.BelongResponse, error) {
	if !valid.UUID(req.Account) || !valid.ID(req.Workspace) {
		return nil, valid.ErrMalformed
	}

	return &peoplev1.BelongResponse{}, g.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		member, err := tx.Membership(req.Account, req.Workspace, "")
		if err != nil || member.Grant >= apiv1.Grant_GRANT_ADMINISTER {
			return err
		}
		return saveGrant(tx, member, apiv1.Grant_GRANT_ADMINISTER)
	})
}

func saveGrant(tx *accountdb.Tx, member accountdb.Membership, grant apiv1.Grant) error {
	member.Grant = grant
	if err := tx.SaveMembership(member); err != nil {
		return err
	}
	if err := tx.PassOnGrant(member); err != nil {
		return err
	}
	return tx.AnnounceAccount(member.Account)
}
