package accounts

import (
	"context"
	"database/sql"
	"encoding/hex"
	"slices"
	"strconv"
	"strings"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/valid"
)

const (
	// maxExtraWorkspaces limits the additional workspaces that one invitation can cover. It is higher than the number
	// of mental health departments in Italy.
	maxExtraWorkspaces = 500
	// setupLinkLifetime is how long the invitation link for the first account of a new installation is valid.
	setupLinkLifetime = 24 * time.Hour
	// maxCodeLifetime limits how long an invitation's short code is valid. The link may be valid for longer.
	maxCodeLifetime = 24 * time.Hour
	// maxInvitationHours is the maximum validity of an invitation: sixty days.
	maxInvitationHours = 1440
	// maxMeetingWait limits an invitation that lasts until its meeting has ended, which only the gateway can tell.
	maxMeetingWait = 365 * 24 * time.Hour
)

// whereInvitedTo is an SQL condition for the invitations to workspace ?1 and initiative ?2. An invitation that covers
// several workspaces matches each of them, so that the administrators of each can revoke it.
const whereInvitedTo = `workspace <> '' AND initiative = ?2
	AND (workspace = ?1 OR ?2 = '' AND id IN (SELECT invitation FROM invitation_place WHERE workspace = ?1))`

// lastsUntilMeetingEnds is an SQL condition on the table invitation.
const lastsUntilMeetingEnds = `id IN (SELECT invitation FROM invitation_meeting)`

// Invitation grants one permission in one initiative or workspace. It is valid for a limited time, and is accepted
// either with the long secret in its link or with a short code that people type at a meeting. Times are Unix seconds.
type Invitation struct {
	Workspace, Initiative string

	id, session string
	grant       apiv1.Grant
	// expires is when the link stops working, and codeExpires is when the short code does.
	expires, codeExpires int64
	grantExpires         int64  // when the granted permission expires; 0 means never
	maxUses, uses        uint32 // maxUses 0 means unlimited
	revoked              bool
	untilMeetingEnds     bool
	inRoom               bool
	// isByOperator is false also if the maker is not known.
	isByOperator bool
}

// FindInvitation looks an invitation up by the secret in its link or by its short code. req.Secret holds the hash of
// either; req.Code says which. It fails with account/invitation-unknown if there is no match or the short code has
// expired. It does not otherwise check that the invitation is still valid.
func FindInvitation(db *accountdb.DB, conn accountdb.Conn, req *peoplev1.LookRequest) (Invitation, error) {
	if req.GetCode() {
		return findInvitationWhere(conn, `code = ? AND code_expires > ?`, hashCode(db, req.Secret), db.Now().Unix())
	}
	return findInvitationWhere(conn, `secret = ?`, req.GetSecret())
}

func findInvitationWhere(conn accountdb.Conn, where string, args ...any) (Invitation, error) {
	// "may" is the granted permission, and "used" is how often the invitation was accepted.
	query := conn.Query(`SELECT id, workspace, initiative, session, may,
			expires, uses AS max_uses, used, revoked, coalesce(ends, 0) AS grant_expires, `+lastsUntilMeetingEnds+`,
			id IN (SELECT invitation FROM invitation_room), id IN (SELECT invitation FROM invitation_giver WHERE giver IS NULL)
		FROM invitation LEFT JOIN invitation_term ON invitation = id WHERE `+where, args...)
	var invitation Invitation
	err := query.ScanOr(decider.Refuse("account/invitation-unknown"),
		&invitation.id, &invitation.Workspace, &invitation.Initiative, &invitation.session, &invitation.grant,
		&invitation.expires, &invitation.maxUses, &invitation.uses, &invitation.revoked, &invitation.grantExpires,
		&invitation.untilMeetingEnds, &invitation.inRoom, &invitation.isByOperator)

	return invitation, err
}

func hashCode(db *accountdb.DB, code []byte) []byte {
	return db.Keys.Hash("invitation code", hex.EncodeToString(code))
}

// CheckValid refuses an invitation that is expired, used up or revoked (account/invitation-ended).
func (i Invitation) CheckValid(now time.Time) error {
	if i.revoked || now.Unix() >= i.expires || i.isUsedUp() {
		return decider.Refuse("account/invitation-ended")
	}
	return nil
}

func (i Invitation) isUsedUp() bool { return i.maxUses > 0 && i.uses >= i.maxUses }

// mayBeForwarded reports whether holding the invitation proves too little to enter its group without a facilitator's
// answer. The room's invitation is exempt while its meeting runs, which only the gateway can tell.
func (i Invitation) mayBeForwarded() bool {
	return i.Initiative != "" && i.maxUses != 1 && !i.isByOperator
}

// isForFirstAccount reports whether the invitation is for the first account of a new installation. That account
// administers every workspace, so its invitation names no workspace.
func (i Invitation) isForFirstAccount() bool { return i.Workspace == "" }

func (i Invitation) extraWorkspaces(conn accountdb.Conn) ([]string, error) {
	return conn.Query(`SELECT workspace FROM invitation_place WHERE invitation = ? ORDER BY workspace`, i.id).Strings()
}

// The column "may" is the granted permission. The table invitation_place holds the additional workspaces, and
// invitation_term the permission's expiry.
func (i Invitation) insert(tx *accountdb.Tx, secretHash, codeHash []byte, extraWorkspaces []string) error {
	err := tx.Exec(`INSERT INTO invitation
		(id, secret, code, code_expires, workspace, initiative, session, may, expires, uses, used, revoked)
		VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, 0, 0)`,
		i.id, secretHash, codeHash, i.codeExpires, i.Workspace, i.Initiative, i.session, i.grant, i.expires, i.maxUses)
	if err != nil {
		return err
	}

	for _, workspace := range extraWorkspaces {
		err := tx.Exec(`INSERT INTO invitation_place (invitation, workspace) VALUES (?, ?) ON CONFLICT DO NOTHING`,
			i.id, workspace)
		if err != nil {
			return err
		}
	}

	if i.inRoom {
		return tx.Exec(`INSERT INTO invitation_room (invitation) VALUES (?)`, i.id)
	}
	if i.untilMeetingEnds {
		return tx.Exec(`INSERT INTO invitation_meeting (invitation) VALUES (?)`, i.id)
	}
	if i.grantExpires == 0 {
		return nil
	}

	return tx.Exec(`INSERT INTO invitation_term (invitation, ends) VALUES (?, ?)`, i.id, i.grantExpires)
}

// RevokeUsedInvitations revokes the invitations that a demoted member once accepted and that grant more than newGrant.
// Otherwise the member could regain the lost permission by accepting such an invitation again.
func RevokeUsedInvitations(tx *accountdb.Tx, member accountdb.Membership, newGrant apiv1.Grant) error {
	// "may" is the granted permission. The table "entry" records who accepted which invitation.
	return tx.Exec(`UPDATE invitation SET revoked = 1, code = NULL
		WHERE may > ?4 AND `+whereInvitedTo+` AND id IN (SELECT invitation FROM entry WHERE account = ?3)`,
		member.Workspace, member.Initiative, member.Account, newGrant)
}

// invitations handles the requests about invitations.
type invitations struct{ db *accountdb.DB }

// createFirst stores the invitation for the first account of a new installation, and deletes earlier invitations of
// this kind. It does nothing if an account already exists.
func (h invitations) createFirst(ctx context.Context, req *peoplev1.FirstRequest) (*peoplev1.FirstResponse, error) {
	if !valid.IsSHA256(req.Secret) {
		return nil, valid.ErrMalformed
	}

	resp := &peoplev1.FirstResponse{}
	return resp, h.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		err := tx.Query(`SELECT NOT EXISTS (SELECT 1 FROM account)`).Scan(&resp.Needed)
		if err != nil || !resp.Needed {
			return err
		}
		// Only invitations for the first account have no workspace.
		if err := tx.Exec(`DELETE FROM invitation WHERE workspace = ''`); err != nil {
			return err
		}

		expires := h.db.Now().Add(setupLinkLifetime).Unix()
		invitation := Invitation{id: accountdb.NewID(), grant: apiv1.Grant_GRANT_ADMINISTER, expires: expires, maxUses: 1}
		return invitation.insert(tx, req.Secret, nil, nil)
	})
}

// create stores a new invitation. It fails with:
//   - account/hours-out-of-range if the invitation's lifetime is invalid;
//   - account/last-day if the expiry of the granted permission is invalid;
//   - account/invitation-for-one if anyone but the operator invites several people to a whole workspace;
//   - account/code-taken if another valid invitation has the same short code.
func (h invitations) create(ctx context.Context, req *peoplev1.InviteRequest) (*peoplev1.InviteResponse, error) {
	if !valid.IsSHA256(req.Secret) || !valid.IsSHA256(req.Code) {
		return nil, valid.ErrMalformed
	}

	now := h.db.Now()
	codeHash := hashCode(h.db, req.Code)
	invitation, err := newInvitation(req.Invitation, now)
	if err != nil {
		return nil, err
	}

	// A department has no facilitator for whom the holder of a forwarded link could wait.
	if invitation.Initiative == "" && req.Account != "" {
		if invitation.maxUses > 1 {
			return nil, decider.Refuse("account/invitation-for-one")
		}
		invitation.maxUses = 1
	}

	resp := &peoplev1.InviteResponse{
		Id: invitation.id, ExpiresAt: sqlq.Timestamp(invitation.expires),
		CodeExpiresAt: sqlq.Timestamp(invitation.codeExpires),
	}
	return resp, h.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		// Free the short codes of expired and revoked invitations, so that they can be reused.
		err := tx.Exec(`UPDATE invitation SET code = NULL WHERE code_expires <= ? OR revoked`, now.Unix())
		if err != nil {
			return err
		}

		err = tx.Query(`SELECT 1 FROM invitation WHERE code = ?`, codeHash).
			RequireNoRow(decider.Refuse("account/code-taken"))
		if err != nil {
			return err
		}

		extraWorkspaces := req.Invitation.Also
		if err := invitation.insert(tx, req.Secret, codeHash, extraWorkspaces); err != nil {
			return err
		}

		return tx.Exec(`INSERT INTO invitation_giver (invitation, giver) SELECT ?1, nullif(?2, '')
			WHERE ?2 = '' OR EXISTS (SELECT 1 FROM account WHERE id = ?2)`, invitation.id, req.Account)
	})
}

// The invitation expires no later than the permission that it grants (form.RightEndsAt). The additional workspaces are
// only validated; the caller stores them.
func newInvitation(form *apiv1.InviteRequest, now time.Time) (Invitation, error) {
	extraWorkspaces := form.GetAlso()
	isInvalidID := func(id string) bool { return !valid.ID(id) }
	switch {
	case form.GetGrant() == apiv1.Grant_GRANT_UNSPECIFIED:
		return Invitation{}, valid.ErrMalformed
	case (form.UntilMeetingEnds || form.InRoom) && (form.Session == "" || form.Initiative == ""):
		return Invitation{}, valid.Malformed("session", 0)
	case form.Hours < 1 || form.Hours > maxInvitationHours:
		return Invitation{}, decider.Refuse("account/hours-out-of-range", "found", strconv.Itoa(int(form.Hours)))
	case isInvalidID(form.Workspace), slices.ContainsFunc(extraWorkspaces, isInvalidID):
		return Invitation{}, valid.Malformed("workspace", 0)
	case form.Initiative != "" && (len(extraWorkspaces) > 0 || form.RightEndsAt != nil):
		// Only a workspace-wide invitation may have additional workspaces or an expiring permission.
		return Invitation{}, valid.ErrMalformed
	case len(extraWorkspaces) > maxExtraWorkspaces:
		return Invitation{}, valid.ErrMalformed
	}

	grantExpires, err := valid.CheckGrantExpiry(form.RightEndsAt, now)
	if err != nil {
		return Invitation{}, err
	}

	expires := now.Add(time.Duration(form.Hours) * time.Hour).Unix()
	if form.UntilMeetingEnds {
		expires = now.Add(maxMeetingWait).Unix()
	}
	if grantExpires > 0 {
		expires = min(expires, grantExpires)
	}
	codeExpires := min(expires, now.Add(maxCodeLifetime).Unix())

	return Invitation{
		id: accountdb.NewID(), Workspace: form.Workspace, Initiative: form.Initiative, session: form.Session,
		grant: form.Grant, maxUses: form.Uses, grantExpires: grantExpires, expires: expires, codeExpires: codeExpires,
		untilMeetingEnds: form.UntilMeetingEnds, inRoom: form.InRoom,
	}, nil
}

func (h invitations) view(ctx context.Context, req *peoplev1.LookRequest) (*peoplev1.LookResponse, error) {
	invitation, err := FindInvitation(h.db, h.db.Read(ctx), req)
	if err != nil {
		return nil, err
	}
	errEnded := invitation.CheckValid(h.db.Now())
	if errEnded != nil && !req.AlsoEnded {
		return nil, errEnded
	}

	extraWorkspaces, err := invitation.extraWorkspaces(h.db.Read(ctx))
	return &peoplev1.LookResponse{Invitation: &apiv1.InvitationView{
		Workspace: invitation.Workspace, Initiative: invitation.Initiative, Session: invitation.session,
		Grant: invitation.grant, Also: uint32(len(extraWorkspaces)), UntilMeetingEnds: invitation.untilMeetingEnds,
		ExpiresAt: sqlq.Timestamp(invitation.expires), RightEndsAt: sqlq.Timestamp(invitation.grantExpires),
		Ended: errEnded != nil, Waits: invitation.mayBeForwarded(), InRoom: invitation.inRoom,
	}}, err
}

func (h invitations) list(
	ctx context.Context, req *apiv1.ListInvitationsRequest,
) (*apiv1.ListInvitationsResponse, error) {
	// Select the valid invitations, with their permission ("may"), use count ("used") and use limit ("uses"; 0: none).
	query := h.db.Read(ctx).Query(`SELECT id, session, may, expires, used, uses, `+lastsUntilMeetingEnds+` FROM invitation
		WHERE `+whereInvitedTo+` AND NOT revoked AND expires > ?3 AND (uses = 0 OR used < uses) ORDER BY id DESC`,
		req.Workspace, req.Initiative, h.db.Now().Unix())
	validInvitations, err := query.Messages(func(row *sql.Rows, i *apiv1.Invitation) error {
		return row.Scan(&i.Id, &i.Session, &i.Grant, sqlq.Time(&i.ExpiresAt), &i.Used, &i.Uses, &i.UntilMeetingEnds)
	})

	return &apiv1.ListInvitationsResponse{Invitations: validInvitations}, err
}

// revoke changes nothing if the invitation is already revoked.
func (h invitations) revoke(
	ctx context.Context, req *apiv1.RevokeInvitationRequest,
) (*apiv1.ListInvitationsResponse, error) {
	err := h.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		return tx.Query(`UPDATE invitation SET revoked = 1, code = NULL WHERE id = ?3 AND `+whereInvitedTo+` RETURNING 1`,
			req.Workspace, req.Initiative, strings.ToLower(req.Id)).
			RequireRow(decider.Refuse("account/invitation-unknown"))
	})
	if err != nil {
		return nil, err
	}

	return h.list(ctx, &apiv1.ListInvitationsRequest{Workspace: req.Workspace, Initiative: req.Initiative})
}
