package rpc

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	"rsc.io/qr"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
)

// Invitations and grants, for the facilitators of an initiative.

// defaultInvitationHours is the default lifetime of an invitation: a week.
const defaultInvitationHours = 168

// leaderInvitationHours limits the lifetime of an invitation from a temporary leader to the day of the session.
const leaderInvitationHours = 24

// maxCodeAttempts limits the attempts to find an unused code. With a thousand valid codes, one in a million collides.
const maxCodeAttempts = 5

// checkInitiative refuses an unknown workspace or initiative (workspace/unknown, initiative/unknown).
func (api *API) checkInitiative(ctx context.Context, h access.InitiativeRef) error {
	return api.retryCaughtUp(ctx, h.Workspace, func() error { return api.checkInViews(ctx, h) })
}

// retryCaughtUp runs a query, and repeats it with caught-up views if its subject is unknown. A client that invites into
// a workspace it has just created may be ahead of the views.
func (api *API) retryCaughtUp(ctx context.Context, workspace string, look func() error) error {
	err := look()
	switch decider.CodeOf(err) {
	case "workspace/unknown", "initiative/unknown", "session/unknown":
	default:
		return err
	}

	if err := bus.Request(
		ctx, api.Conn, "query.recorded", &apiv1.RecordedRequest{Workspace: workspace, CaughtUp: true},
		&apiv1.RecordedResponse{},
	); err != nil {
		return err
	}

	return look()
}

// checkInViews is like exists, but does not wait until the views have caught up.
func (api *API) checkInViews(ctx context.Context, h access.InitiativeRef) error {
	all, err := api.Workspaces(ctx)
	if err != nil {
		return err
	}

	for _, w := range all {
		if w.Id != h.Workspace {
			continue
		}
		if h.Initiative == "" {
			return nil
		}

		for _, i := range w.Initiatives {
			if i.Id == h.Initiative {
				return nil
			}
		}

		return decider.Refuse("initiative/unknown")
	}

	return decider.Refuse("workspace/unknown", "workspace", h.Workspace)
}

// Invite creates an invitation. The gateway generates the
// secrets and sends only their hashes to the people service.
func (api *API) Invite(
	ctx context.Context, v *access.RequestContext, q *apiv1.InviteRequest,
) (*apiv1.InvitationMade, error) {
	ask, _ := proto.Clone(q).(*apiv1.InviteRequest)
	if ask.Grant == apiv1.Grant_GRANT_UNSPECIFIED {
		ask.Grant = apiv1.Grant_GRANT_TAKE_PART
	}
	if ask.Hours == 0 {
		ask.Hours = defaultInvitationHours
	}

	h := access.InitiativeRef{Workspace: q.Workspace, Initiative: q.Initiative}
	if ask.Grant > v.GrantIn(h) {
		return nil, decider.Refuse("account/grant-beyond-own")
	}

	if len(ask.Also) > 0 { // read access to further departments, from a facilitator of each
		all, err := api.Workspaces(ctx)
		if err != nil {
			return nil, err
		}

		for _, workspace := range ask.Also {
			switch {
			case !v.Facilitates(access.InitiativeRef{
				Workspace: workspace,
			}), ask.Grant != apiv1.Grant_GRANT_READ, q.Initiative != "":
				return nil, decider.Refuse("account/grant-beyond-own")
			case !slices.ContainsFunc(all, func(w *apiv1.WorkspaceView) bool { return w.Id == workspace }):
				return nil, decider.Refuse("workspace/unknown", "workspace", workspace)
			}
		}
	}

	if !v.Facilitates(h) { // a temporary leader of this session
		ask.Hours = min(ask.Hours, leaderInvitationHours)
	}
	if err := api.checkInitiative(ctx, h); err != nil {
		return nil, err
	}

	if q.Initiative == "" {
		if err := api.checkPasskey(ctx, v.Caller, q.Workspace); err != nil {
			return nil, err
		}
	}

	if q.Session != "" {
		if !strings.HasPrefix(q.Session, q.Initiative+":") {
			return nil, decider.Refuse("session/unknown")
		}

		err := api.retryCaughtUp(ctx, q.Workspace, func() error {
			return bus.Request(
				ctx, api.Conn, "query.get_session", &apiv1.GetSessionRequest{Workspace: q.Workspace, Session: q.Session},
				&apiv1.SessionView{},
			)
		})
		if err != nil {
			return nil, err
		}
	}

	made := &apiv1.InvitationMade{Secret: access.NewSecret(access.SecretBytes)}
	for try := 1; ; try++ {
		var err error
		if made.Code, err = newCode(); err != nil {
			return nil, err
		}

		var answer peoplev1.InviteResponse
		err = api.People(
			ctx, "invite",
			&peoplev1.InviteRequest{
				Account: v.Account, Invitation: ask, Secret: access.HashSecret(made.Secret), Code: access.HashSecret(made.Code),
			},
			&answer,
		)
		if decider.CodeOf(err) == "account/code-taken" && try < maxCodeAttempts {
			continue
		}

		if err != nil {
			return nil, err
		}

		made.Id, made.ExpiresAt = answer.Id, answer.ExpiresAt
		break
	}

	made.Link = EnterLink(v.Base, made.Secret)
	var err error
	made.QrSvg, err = DrawQR(made.Link)

	return made, err
}

// NewInvitation creates the secret of a link and its hash for the people service, for the first facilitator.
func NewInvitation() (secret string, hash []byte) {
	secret = access.NewSecret(access.SecretBytes)
	return secret, access.HashSecret(secret)
}

// NewToken creates a token for programs of the operator.
func NewToken() string { return access.NewSecret(access.TokenBytes) }

func (api *API) ListInvitations(
	ctx context.Context, _ *access.RequestContext, q *apiv1.ListInvitationsRequest,
) (*apiv1.ListInvitationsResponse, error) {
	answer := &apiv1.ListInvitationsResponse{}
	return answer, api.People(ctx, "invitations", q, answer)
}

func (api *API) RevokeInvitation(
	ctx context.Context, _ *access.RequestContext, q *apiv1.RevokeInvitationRequest,
) (*apiv1.ListInvitationsResponse, error) {
	answer := &apiv1.ListInvitationsResponse{}
	return answer, api.People(ctx, "revoke", q, answer)
}

func (api *API) listGrants(
	ctx context.Context, _ *access.RequestContext, q *apiv1.ListGrantsRequest,
) (*apiv1.ListGrantsResponse, error) {
	answer := &apiv1.ListGrantsResponse{}
	return answer, api.People(ctx, "grants", q, answer)
}

func (api *API) setGrant(
	ctx context.Context, v *access.RequestContext, q *apiv1.SetGrantRequest,
) (*apiv1.ListGrantsResponse, error) {
	if q.Initiative == "" {
		if err := api.checkPasskey(ctx, v.Caller, q.Workspace); err != nil {
			return nil, err
		}
	}

	answer := &apiv1.ListGrantsResponse{}
	return answer, api.People(ctx, "set_grant", &peoplev1.SetGrantRequest{Own: v.GrantIn(
		access.InitiativeRef{Workspace: q.Workspace, Initiative: q.Initiative},
	),
		OwnInWorkspace: v.GrantIn(access.InitiativeRef{Workspace: q.Workspace}), Change: q}, answer)
}

// DrawQR renders a text as a QR code: SVG, black on white, with the required margin of four modules.
func DrawQR(text string) (string, error) {
	code, err := qr.Encode(text, qr.M)
	if err != nil {
		return "", fmt.Errorf("gateway: a link does not fit into a QR code: %w", err)
	}

	const edge = 4
	var path strings.Builder
	for y := range code.Size {
		for x := 0; x < code.Size; x++ {
			from := x
			for x < code.Size && code.Black(x, y) {
				x++
			}
			if x > from {
				fmt.Fprintf(&path, "M%d %dh%dv1h-%dz", from+edge, y+edge, x-from, x-from)
			}
		}
	}

	size := code.Size + 2*edge
	return fmt.Sprintf(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" shape-rendering="crispEdges"><path fill="#fff" d="M0 0h%dv%dh-%dz"/><path d="%s"/></svg>`,
		size, size, size, size, size, path.String()), nil
}

// Limits for wrong codes per minute, from one address and in total.
const (
	wrongCodesPerAddress = 10
	wrongCodesInTotal    = 100
)
