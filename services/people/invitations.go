package people

// An invitation has a secret for its link and a code for people in the room. It grants one permission in one
// initiative or workspace for a limited time.

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"encoding/hex"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/vault"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// furtherWorkspacesSchema of accounts.db: the further workspaces of an invitation. The table is created if it is missing.
const furtherWorkspacesSchema = `
CREATE TABLE IF NOT EXISTS invitation_place (
	invitation TEXT NOT NULL REFERENCES invitation (id) ON DELETE CASCADE,
	workspace  TEXT NOT NULL,
	PRIMARY KEY (invitation, workspace)
) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS invitation_place_by_workspace ON invitation_place (workspace);
`

const (
	// maxFurtherWorkspaces is the maximum number of further workspaces in
	// one invitation: more than there are departments in Italy.
	maxFurtherWorkspaces = 500
	// firstLinkLifetime is how long the first facilitator's link is valid, and the maximum for a code.
	firstLinkLifetime = 24 * time.Hour
	// hoursMax is the maximum validity of an invitation: sixty days.
	hoursMax = 1440
)

// invitation is a row of the invitation table.
type invitation struct {
	id, workspace, initiative, session string
	may                                apiv1.Grant
	expires, codeExpires               int64
	rightEnds                          int64 // when the right ends that it gives; 0: no last day
	uses, used                         uint32
	revoked                            bool
}

// first stores the invitation of the first facilitator if there is no account yet. It replaces earlier ones.
func (a *accounts) first(ctx context.Context, req *peoplev1.FirstRequest) (*peoplev1.FirstResponse, error) {
	if len(req.Secret) != hashBytes {
		return nil, decider.Refuse("people/request-unreadable")
	}

	resp := &peoplev1.FirstResponse{}
	err := a.write(ctx, func(tx *sql.Tx) error {
		if err := tx.QueryRow(`SELECT NOT EXISTS (SELECT 1 FROM account)`).Scan(&resp.Needed); err != nil || !resp.Needed {
			return err
		}
		if _, err := tx.Exec(`DELETE FROM invitation WHERE workspace = ''`); err != nil {
			return err
		}
		i := invitation{may: apiv1.Grant_GRANT_ADMINISTER, expires: a.now().Add(firstLinkLifetime).Unix(), uses: 1}
		return i.insert(tx, req.Secret, nil)
	})

	return resp, err
}

func (i *invitation) insert(tx *sql.Tx, secret, code []byte) error {
	id, err := uuid.NewV7()
	if err != nil {
		return err
	}

	i.id = id.String()
	_, err = tx.Exec(`INSERT INTO invitation (id, secret, code, code_expires, workspace, initiative, session, may, expires, uses, used, revoked)
		VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, 0, 0)`, i.id, secret, code, i.codeExpires, i.workspace, i.initiative, i.session, i.may, i.expires, i.uses)

	return err
}

// codeIndex returns the keyed hash under which a code is stored. There are so few codes that a plain hash could be
// reversed from a copy of the file.
func (a *accounts) codeIndex(hash []byte) []byte {
	return vault.BlindIndex(a.keys.index, "", "invitation code", hex.EncodeToString(hash))
}

// findInvitation returns the invitation with a secret or a code, even if it has ended. It does not find expired codes.
// Refusal: account/invitation-unknown.
func (a *accounts) findInvitation(ctx context.Context, r reader, look *peoplev1.LookRequest) (i invitation, err error) {
	where, args := `secret = ?`, []any{look.GetSecret()}
	if look.GetCode() {
		where, args = `code = ? AND code_expires > ?`, []any{a.codeIndex(look.GetSecret()), a.now().Unix()}
	}

	err = r.QueryRowContext(ctx, `SELECT id, workspace, initiative, session, may, expires, uses, used, revoked, coalesce(ends, 0)
		FROM invitation LEFT JOIN invitation_term ON invitation = id WHERE `+where, args...).
		Scan(&i.id, &i.workspace, &i.initiative, &i.session, &i.may, &i.expires, &i.uses, &i.used, &i.revoked, &i.rightEnds)
	if errors.Is(err, sql.ErrNoRows) {
		err = decider.Refuse("account/invitation-unknown")
	}

	return i, err
}

// checkValid refuses an invitation that is expired, used up or revoked (account/invitation-ended).
func (i invitation) checkValid(now time.Time) error {
	if i.revoked || now.Unix() >= i.expires || i.uses > 0 && i.used >= i.uses {
		return decider.Refuse("account/invitation-ended")
	}
	return nil
}

func (a *accounts) viewInvitation(ctx context.Context, req *peoplev1.LookRequest) (*peoplev1.LookResponse, error) {
	i, err := a.findInvitation(ctx, a.db.Read(), req)
	if err == nil {
		err = i.checkValid(a.now())
	}

	if err != nil {
		return nil, err
	}

	also, err := a.furtherWorkspaces(ctx, a.db.Read(), i.id)
	if err != nil {
		return nil, err
	}

	return &peoplev1.LookResponse{Invitation: &apiv1.InvitationView{Workspace: i.workspace, Initiative: i.initiative, Session: i.session, Grant: i.may, Also: uint32(len(also)),
		ExpiresAt: timestamppb.New(time.Unix(i.expires, 0)), RightEndsAt: endOf(i.rightEnds)}}, nil
}

// invite stores an invitation. Refusals: account/hours-out-of-range, account/last-day;
// account/code-taken if another valid invitation has the same code.
func (a *accounts) invite(ctx context.Context, req *peoplev1.InviteRequest) (*peoplev1.InviteResponse, error) {
	q := req.Invitation
	switch {
	case len(req.Secret) != hashBytes || len(req.Code) != hashBytes || q.GetGrant() == apiv1.Grant_GRANT_UNSPECIFIED:
		return nil, decider.Refuse("people/request-unreadable")
	case q.Hours < 1 || q.Hours > hoursMax:
		return nil, decider.Refuse("account/hours-out-of-range", "found", strconv.Itoa(int(q.Hours)))
	case !isID(q.Workspace), slices.ContainsFunc(q.Also, func(id string) bool { return !isID(id) }):
		return nil, malformed("workspace", 0)
	case (len(q.Also) > 0 || q.RightEndsAt != nil) && q.Initiative != "" || len(q.Also) > maxFurtherWorkspaces:
		return nil, decider.Refuse("people/request-unreadable")
	}

	rightEnds, err := a.checkLastDay(q.RightEndsAt)
	if err != nil {
		return nil, err
	}

	now := a.now()
	i := invitation{workspace: q.Workspace, initiative: q.Initiative, session: q.Session, may: q.Grant, uses: q.Uses,
		expires: now.Add(time.Duration(q.Hours) * time.Hour).Unix()}
	if rightEnds > 0 {
		i.expires = min(i.expires, rightEnds)
	}

	i.codeExpires = min(i.expires, now.Add(firstLinkLifetime).Unix())
	code := a.codeIndex(req.Code)

	err = a.write(ctx, func(tx *sql.Tx) error {
		if _, err := tx.Exec(`UPDATE invitation SET code = NULL WHERE code_expires <= ? OR revoked`, now.Unix()); err != nil {
			return err
		}

		var taken bool
		if err := tx.QueryRow(`SELECT EXISTS (SELECT 1 FROM invitation WHERE code = ?)`, code).Scan(&taken); err != nil {
			return err
		}
		if taken {
			return decider.Refuse("account/code-taken")
		}
		if err := i.insert(tx, req.Secret, code); err != nil {
			return err
		}

		if rightEnds > 0 {
			if _, err := tx.Exec(`INSERT INTO invitation_term (invitation, ends) VALUES (?, ?)`, i.id, rightEnds); err != nil {
				return err
			}
		}

		for _, workspace := range q.Also {
			if _, err := tx.Exec(`INSERT INTO invitation_place (invitation, workspace) VALUES (?, ?) ON CONFLICT DO NOTHING`, i.id, workspace); err != nil {
				return err
			}
		}

		return nil
	})
	if err != nil {
		return nil, err
	}

	return &peoplev1.InviteResponse{Id: i.id, ExpiresAt: timestamppb.New(time.Unix(i.expires, 0))}, nil
}

// furtherWorkspaces returns the further workspaces of an invitation.
func (a *accounts) furtherWorkspaces(
	ctx context.Context, r reader, invitation string,
) (workspaces []string, err error) {
	err = each(ctx, r, func(rows *sql.Rows) error {
		var workspace string
		err := rows.Scan(&workspace)
		workspaces = append(workspaces, workspace)
		return err
	}, `SELECT workspace FROM invitation_place WHERE invitation = ? ORDER BY workspace`, invitation)
	return workspaces, err
}

// invitationsOfScope selects the invitations of an initiative or a workspace. An invitation to several workspaces belongs to
// each of them, so that each one's administrators can revoke it.
const invitationsOfScope = `workspace <> '' AND initiative = ?2 AND (workspace = ?1 OR ?2 = '' AND id IN (SELECT invitation FROM invitation_place WHERE workspace = ?1))`

// invitations returns the valid invitations of an initiative, the latest first.
func (a *accounts) invitations(ctx context.Context, req *apiv1.ListInvitationsRequest) (*apiv1.ListInvitationsResponse, error) {
	resp := &apiv1.ListInvitationsResponse{}
	err := each(ctx, a.db.Read(), func(rows *sql.Rows) error {
		i := &apiv1.Invitation{}
		var expires int64
		err := rows.Scan(&i.Id, &i.Session, &i.Grant, &expires, &i.Used, &i.Uses)
		i.ExpiresAt = timestamppb.New(time.Unix(expires, 0))
		resp.Invitations = append(resp.Invitations, i)
		return err
	}, `SELECT id, session, may, expires, used, uses FROM invitation WHERE `+invitationsOfScope+` AND NOT revoked AND expires > ?3
		AND (uses = 0 OR used < uses) ORDER BY id DESC`, req.Workspace, req.Initiative, a.now().Unix())

	return resp, err
}

// revoke ends an invitation. Repeating it changes nothing.
func (a *accounts) revoke(ctx context.Context, req *apiv1.RevokeInvitationRequest) (*apiv1.ListInvitationsResponse, error) {
	err := a.write(ctx, func(tx *sql.Tx) error {
		r, err := tx.Exec(
			`UPDATE invitation SET revoked = 1, code = NULL WHERE id = ?3 AND `+invitationsOfScope, req.Workspace,
			req.Initiative, strings.ToLower(req.Id),
		)
		if err != nil {
			return err
		}

		if n, err := r.RowsAffected(); err != nil || n == 0 {
			return errors.Join(err, decider.Refuse("account/invitation-unknown"))
		}

		return nil
	})
	if err != nil {
		return nil, err
	}

	return a.invitations(ctx, &apiv1.ListInvitationsRequest{Workspace: req.Workspace, Initiative: req.Initiative})
}

// entryHash returns the hash under which an entry id is stored. The id itself would allow others to resume the entry.
func entryHash(id string) []byte {
	sum := sha256.Sum256([]byte(id))
	return sum[:]
}
