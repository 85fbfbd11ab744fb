package rpc

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	"rsc.io/qr"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
)

const (
	// defaultInvitationHours is the default lifetime of an invitation: a week.
	defaultInvitationHours = 7 * 24
	// roomInvitationHours is the maximum lifetime of an invitation that is shown in the room, or whose creator is not a
	// facilitator, but only chairs one meeting.
	roomInvitationHours = 24
)

// EnterLink returns the URL of an invitation. The secret is in the URL fragment, so browsers never send it to a server
// or proxy.
func EnterLink(base, secret string) string { return strings.TrimRight(base, "/") + "/enter#" + secret }

func invitesToSession(req *apiv1.InviteRequest) bool {
	return req.Session != "" && req.Grant <= apiv1.Grant_GRANT_TAKE_PART
}

// The gateway generates the secrets and sends only their hashes to the people service.
func (api *API) invite(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.InviteRequest,
) (*apiv1.InvitationMade, error) {
	invitation := proto.CloneOf(req)
	invitation.Grant = cmp.Or(req.Grant, apiv1.Grant_GRANT_TAKE_PART)
	invitation.Hours = cmp.Or(req.Hours, defaultInvitationHours)

	target := access.InitiativeRef{Workspace: req.Workspace, Initiative: req.Initiative}
	if invitation.Grant > reqCtx.GrantIn(target) {
		return nil, decider.Refuse("account/grant-beyond-own")
	}
	isForOneDay := req.InRoom || !reqCtx.Facilitates(target) // a stand-in only leads this one meeting
	if req.InRoom {
		invitation.Grant = min(invitation.Grant, apiv1.Grant_GRANT_TAKE_PART)
	}
	if isForOneDay {
		invitation.Hours, invitation.UntilMeetingEnds = min(invitation.Hours, roomInvitationHours), false
	}
	if err := api.checkInvitation(ctx, reqCtx.Caller, invitation); err != nil {
		return nil, err
	}
	if req.Session != "" && req.Hours == 0 && !isForOneDay {
		ended, err := api.hasMeetingEnded(ctx, req.Workspace, req.Session)
		if err != nil {
			return nil, err
		}
		invitation.UntilMeetingEnds = !ended
	}

	linkSecret, linkSecretHash := NewInvitation()
	return retryWhileTaken(func() (*apiv1.InvitationMade, error) { // the random short code may already be in use
		shortCode := newCode()
		stored, err := api.CallPeople(ctx, peoplecall.Invite, &peoplev1.InviteRequest{
			Account: reqCtx.Account, Invitation: invitation, Secret: linkSecretHash, Code: access.HashSecret(shortCode),
		})
		if err != nil {
			return nil, err
		}

		link := EnterLink(reqCtx.Base, linkSecret)
		qrSVG, err := DrawQR(link)

		return &apiv1.InvitationMade{
			Id: stored.Id, ExpiresAt: stored.ExpiresAt, Secret: linkSecret, Code: shortCode, Link: link, QrSvg: qrSVG,
			CodeExpiresAt: stored.CodeExpiresAt, UntilMeetingEnds: invitation.UntilMeetingEnds,
		}, err
	})
}

// checkInvitation requires that the invitation's workspace, initiative and session exist. For an invitation to a whole
// workspace, the caller must also pass the passkey check.
func (api *API) checkInvitation(ctx context.Context, caller access.Caller, invitation *apiv1.InviteRequest) error {
	// A read-only invitation to a whole workspace may cover more workspaces, if the caller facilitates each of them.
	extraWorkspaces := invitation.Also
	isForWholeWorkspace := invitation.Initiative == ""
	allowsExtraWorkspaces := isForWholeWorkspace && invitation.Grant == apiv1.Grant_GRANT_READ
	for _, workspace := range extraWorkspaces {
		if !allowsExtraWorkspaces || !caller.Facilitates(access.InitiativeRef{Workspace: workspace}) {
			return decider.Refuse("account/grant-beyond-own")
		}
		if err := api.requireExists(ctx, workspace, ""); err != nil {
			return err
		}
	}

	if err := api.requireExists(ctx, invitation.Workspace, invitation.Initiative); err != nil {
		return err
	}
	if isForWholeWorkspace {
		if err := api.checkPasskey(ctx, caller, invitation.Workspace); err != nil {
			return err
		}
	}

	_, group, err := api.findInViews(ctx, invitation.Workspace, invitation.Initiative)
	if err != nil {
		return err
	}
	if group.GetEndedAt() != nil {
		return decider.Refuse("initiative/ended")
	}

	if invitation.Session == "" {
		return nil
	}
	if !strings.HasPrefix(invitation.Session, invitation.Initiative+":") { // a session id is initiative:name
		return decider.Refuse("session/unknown")
	}

	ended, err := api.hasMeetingEnded(ctx, invitation.Workspace, invitation.Session)
	if ended && invitation.UntilMeetingEnds {
		return decider.Refuse("account/meeting-ended")
	}
	return err
}

func (api *API) lookAtInvitation(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.LookAtInvitationRequest,
) (*apiv1.InvitationView, error) {
	lookup := invitationLookup(req.Secret)
	invitation, err := api.findInvitation(ctx, lookup)
	if req.RecogniseMember && reqCtx.Account != "" {
		switch code := decider.CodeOf(err); {
		case err == nil:
			invitation.Member = gainsNothing(reqCtx.Caller, invitation)
		case !lookup.Code && (code == "account/invitation-ended" || code == "account/meeting-ended"):
			invitation, err = api.findEndedInvitation(ctx, lookup, err)
		}
	}
	if err != nil {
		return nil, err
	}
	if invitation.Workspace == "" {
		return invitation, nil
	}

	workspace, initiative, err := api.findInViews(ctx, invitation.Workspace, invitation.Initiative)
	if err != nil {
		return nil, err
	}
	invitation.Department, invitation.Title = workspace.GetName(), initiative.GetTitle()

	if invitation.Session != "" {
		meeting, err := api.meetingSummary(ctx, invitation.Workspace, invitation.Session)
		if err != nil {
			return nil, err
		}
		invitation.SessionTitle = meeting.GetTitle()
		invitation.Waits = invitation.Waits && !(invitation.InRoom && isRunning(meeting))
	}

	return invitation, nil
}

func gainsNothing(caller access.Caller, invitation *apiv1.InvitationView) bool {
	group := access.InitiativeRef{Workspace: invitation.Workspace, Initiative: invitation.Initiative}
	return caller.MembershipIn(group) != nil && (invitation.Ended || caller.GrantIn(group) >= invitation.Grant)
}

// findEndedInvitation fails with errEnded for everyone but the members of the invitation's group.
func (api *API) findEndedInvitation(
	ctx context.Context, lookup *peoplev1.LookRequest, errEnded error,
) (*apiv1.InvitationView, error) {
	found, err := api.CallPeople(ctx, peoplecall.ViewInvitation, &peoplev1.LookRequest{Secret: lookup.Secret, AlsoEnded: true})
	if err != nil {
		return nil, err
	}

	invitation := found.Invitation
	invitation.Ended, invitation.Member = true, true
	if !gainsNothing(access.CallerFrom(ctx), invitation) {
		return nil, errEnded
	}
	return invitation, nil
}

func (api *API) findInvitation(ctx context.Context, lookup *peoplev1.LookRequest) (*apiv1.InvitationView, error) {
	response, err := api.callWithInvitation(ctx, lookup, peoplecall.ViewInvitation, lookup)
	if err != nil || !response.Invitation.GetUntilMeetingEnds() {
		return response.GetInvitation(), err
	}

	ended, err := api.hasMeetingEnded(ctx, response.Invitation.Workspace, response.Invitation.Session)
	if ended {
		return nil, decider.Refuse("account/meeting-ended")
	}
	return response.Invitation, err
}

func (api *API) meetingSummary(ctx context.Context, workspace, session string) (*apiv1.SessionSummary, error) {
	meeting, err := bus.Call(ctx, api.Conn, query.GetSession, &apiv1.GetSessionRequest{
		Workspace: workspace, Session: session, WithoutLists: true, SeatOf: query.NoSeats,
	})
	return meeting.GetSession(), err
}

func (api *API) hasMeetingEnded(ctx context.Context, workspace, session string) (bool, error) {
	meeting, err := api.meetingSummary(ctx, workspace, session)
	return err == nil && hasEnded(meeting), err
}

// hasEnded reports whether a meeting was closed or called off, or is long past and was left as it is.
func hasEnded(meeting *apiv1.SessionSummary) bool {
	return meeting.GetClosedAt() != nil || meeting.GetCalledOffAt() != nil || meeting.GetForgotten()
}

func isRunning(meeting *apiv1.SessionSummary) bool {
	return meeting.GetPhase() == apiv1.SessionPhase_SESSION_PHASE_OPEN && !hasEnded(meeting)
}

func withoutEnded[Req interface {
	proto.Message
	GetWorkspace() string
}](method call.Method[Req, *apiv1.ListInvitationsResponse]) handler[Req, *apiv1.ListInvitationsResponse] {
	return func(
		api *API, ctx context.Context, _ *access.RequestContext, req Req,
	) (*apiv1.ListInvitationsResponse, error) {
		stored, err := api.CallPeople(ctx, method, req)
		if err != nil {
			return nil, err
		}

		valid := &apiv1.ListInvitationsResponse{}
		for _, invitation := range stored.Invitations {
			ended := false
			if invitation.UntilMeetingEnds {
				if ended, err = api.hasMeetingEnded(ctx, req.GetWorkspace(), invitation.Session); err != nil {
					return nil, err
				}
			}
			if !ended {
				valid.Invitations = append(valid.Invitations, invitation)
			}
		}

		return valid, nil
	}
}

// DrawQR renders a text as a QR code in SVG, black on white, with the required margin of four modules (squares).
func DrawQR(text string) (string, error) {
	code, err := qr.Encode(text, qr.M)
	if err != nil {
		return "", fmt.Errorf("gateway: encode QR code: %w", err)
	}

	const margin = 4
	var path strings.Builder
	for y := range code.Size {
		for x := 0; x < code.Size; x++ {
			start := x
			for x < code.Size && code.Black(x, y) {
				x++
			}
			if width := x - start; width > 0 {
				fmt.Fprintf(&path, "M%d %dh%dv1h-%dz", start+margin, y+margin, width, width)
			}
		}
	}

	const svg = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %[1]d %[1]d" shape-rendering="crispEdges">` +
		`<path fill="#fff" d="M0 0h%[1]dv%[1]dh-%[1]dz"/><path d="%[2]s"/></svg>`

	return fmt.Sprintf(svg, code.Size+2*margin, path.String()), nil
}

// DrawQRAsPNG is DrawQR for a file that cannot have SVG.
func DrawQRAsPNG(text string) ([]byte, error) {
	code, err := qr.Encode(text, qr.M)
	if err != nil {
		return nil, fmt.Errorf("gateway: encode QR code: %w", err)
	}
	return code.PNG(), nil
}

// If the process crashes after creating the account but before recording the enrolment, a retry or the next GetMe
// completes the enrolment.
func (api *API) enter(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.EnterRequest,
) (me *apiv1.MeView, err error) {
	if err := checkCommandID("id", req.Id); err != nil {
		return nil, err
	}
	if err := checkEnrolment(req.Constituency, req.ConsentsGiven, req.ConsentsRefused, req.ConsentsUnasked); err != nil {
		return nil, err
	}

	lookup := invitationLookup(req.Secret)
	invitation, err := api.findInvitation(ctx, lookup)
	// A retry may follow the last use of an invitation, so the people service decides about those that it ended.
	if err != nil && decider.CodeOf(err) != "account/invitation-ended" {
		return nil, err
	}

	forwardedReq := proto.CloneOf(req)
	forwardedReq.Secret = "" // the people service gets only its hash
	// With AskIfKnown, the client offers to ask "is this you?" when a member already has the same name. Keep the flag
	// only if there is such a member.
	if req.AskIfKnown {
		if forwardedReq.AskIfKnown, err = api.hasMemberNamed(ctx, invitation, req.Name); err != nil {
			return nil, err
		}
	}

	var meeting *apiv1.SessionSummary
	if invitation.GetInRoom() {
		if meeting, err = api.meetingSummary(ctx, invitation.Workspace, invitation.Session); err != nil {
			return nil, err
		}
	}

	newDeviceToken := NewToken()
	signIn, err := api.callWithInvitation(ctx, lookup, peoplecall.Enter, &peoplev1.EnterRequest{
		Invitation: lookup, Entry: forwardedReq, Token: reqCtx.TokenHash(), NewToken: access.HashSecret(newDeviceToken),
		Kind: reqCtx.DeviceKind, MeetingRuns: isRunning(meeting),
	})
	if err != nil {
		return nil, err
	}

	me, err = api.syncAndLoadMe(ctx, signIn.Device, returnLedgerFailure)
	if err == nil && signIn.TokenIsNew {
		reqCtx.SetToken(newDeviceToken)
	}

	return me, err
}

// hasMemberNamed reports whether the invitation's group already has a member with this name. It ignores members who
// refused to have their name shown, and returns false for read-only invitations.
//
// Probing for names would be noticed. If no member has the name, the visitor is enrolled under it, and the whole group
// sees that. A visitor who has to wait for a facilitator never gets the answer.
func (api *API) hasMemberNamed(ctx context.Context, invitation *apiv1.InvitationView, name string) (bool, error) {
	if invitation.GetInitiative() == "" || invitation.Grant < apiv1.Grant_GRANT_TAKE_PART {
		return false, nil
	}

	members, err := bus.Call(audience.ForProgram(ctx), api.Conn, query.KnownMembers,
		&apiv1.NamedPeopleRequest{Workspace: invitation.Workspace, Initiative: invitation.Initiative})
	hasName := func(member *apiv1.NamedPerson) bool { return initiative.SameName(member.Name, name) }
	return slices.ContainsFunc(members.GetPeople(), hasName), err
}
