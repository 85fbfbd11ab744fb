package rpc

import (
	"context"
	"fmt"
	"slices"

	"github.com/google/uuid"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
)

// Account methods are the third kind beside commands and queries. The people service stores
// accounts; the gateway handles secrets and cookies, looks up the titles that an invitation
// shows, and records seats and names in the ledger (owed.go).

// accountMethod implements one method of accountService.
type accountMethod func(
	api *API, ctx context.Context, v *access.RequestContext, req proto.Message,
) (proto.Message, error)

// accountMethods maps the name of each method to its implementation. Startup
// fails if a method of the service is missing here.
var accountMethods = map[protoreflect.Name]accountMethod{
	"GetMe":             adaptAccount((*API).GetMe),
	"LookAtInvitation":  adaptAccount((*API).lookAtInvitation),
	"Enter":             adaptAccount((*API).enter),
	"BecomeParticipant": adaptAccount((*API).becomeParticipant),
	"Rename":            adaptAccount((*API).rename),
	"SwitchPerson":      adaptAccount((*API).switchPerson),
	"SignOut":           adaptAccount((*API).signOut),
	"ListDevices":       adaptAccount((*API).ListDevices),
	"MakeWayBack":       adaptAccount((*API).createRecoveryPhrase),
	"ComeBack":          adaptAccount((*API).recoverAccount),
	"AskBack":           adaptAccount((*API).askForConfirmation),
	"ConfirmReturn":     adaptAccount((*API).confirmReturn),
	"KnowDevice":        adaptAccount((*API).trustDevice),
	"MergeSeats":        adaptAccount((*API).mergeSeats),
	"SplitSeats":        adaptAccount((*API).splitSeats),
	"KnowSeat":          adaptAccount((*API).knowSeat),
	"GetNews":           adaptAccount((*API).getNews),
	"AskForNews":        adaptAccount((*API).askForNews),
	"StopNews":          adaptAccount((*API).stopNews),
	"AskToBeForgotten":  adaptAccount((*API).askToBeForgotten),
	"Stay":              adaptAccount((*API).cancelForgetting),
	"ForgetPerson":      adaptAccount((*API).forgetPerson),
	"Invite":            adaptAccount((*API).Invite),
	"ListInvitations":   adaptAccount((*API).ListInvitations),
	"RevokeInvitation":  adaptAccount((*API).RevokeInvitation),
	"ListGrants":        adaptAccount((*API).listGrants),
	"SetGrant":          adaptAccount((*API).setGrant),
	"ListRights":        adaptAccount((*API).ListRights),
	"WithdrawRight":     adaptAccount((*API).WithdrawRight),
	"RenewRight":        adaptAccount((*API).RenewRight),
	"CreateToken":       adaptAccount((*API).CreateToken),
	"ListTokens":        adaptAccount((*API).ListTokens),
	"WithdrawToken":     adaptAccount((*API).WithdrawToken),
	"AskPasskey":        adaptAccount((*API).askPasskey),
	"UsePasskey":        adaptAccount((*API).usePasskey),
	"ListPasskeys":      adaptAccount((*API).listPasskeys),
	"RemovePasskey":     adaptAccount((*API).removePasskey),
	"RequirePasskeys":   adaptAccount((*API).requirePasskeys),
	"AskLogin":          adaptAccount((*API).askLogin),
	"UseLogin":          adaptAccount((*API).useLogin),
	"RemoveLogin":       adaptAccount((*API).removeLogin),
}

// accountMethodFor returns the implementation of a method of accountService or access.FeedService, or nil.
func accountMethodFor(m *access.Method) accountMethod {
	if m.Descriptor.Parent().Name() == access.FeedService {
		return feedMethods[m.Descriptor.Name()]
	}
	return accountMethods[m.Descriptor.Name()]
}

// CheckAccountMethods fails if a method of accountService or access.FeedService has no implementation.
func CheckAccountMethods(methods map[string]*access.Method) error {
	for name, m := range methods {
		if m.Account && accountMethodFor(m) == nil {
			return fmt.Errorf("gateway: %s has no implementation; add it to accountMethods or feedMethods", name)
		}
	}
	return nil
}

// adaptAccount adapts a function with typed messages to an accountMethod.
func adaptAccount[Q, A proto.Message](
	f func(*API, context.Context, *access.RequestContext, Q) (A, error),
) accountMethod {
	return func(api *API, ctx context.Context, v *access.RequestContext, req proto.Message) (proto.Message, error) {
		q, ok := req.(Q)
		if !ok {
			return nil, decider.Refuse(reply.CodeInternal)
		}
		return f(api, ctx, v, q)
	}
}

// account authorizes the caller, or the leader of the session, and runs an account method.
func (api *API) account(
	ctx context.Context, v *access.RequestContext, m *access.Method, req proto.Message,
) (proto.Message, error) {
	if refused := access.Permit(v.Caller, m, req); refused != nil {
		if leader, ok, err := api.Guard.CallerAsLeader(ctx, v.Caller, m, req); err != nil || !ok ||
			access.Permit(leader, m, req) != nil {
			return nil, refused
		}
	}

	if access.OpenedByAdministrator[string(m.Descriptor.Name())] != "" {
		api.Guard.LogQuery(ctx, v.Caller, m, req)
	}

	api.Guard.NoteRights(ctx, v.Caller, req)
	return accountMethodFor(m)(api, ctx, v, req)
}

// CodeAlphabet omits characters that look alike: 0 and O, 1, I and L.
const CodeAlphabet, codeLength = "23456789ABCDEFGHJKMNPQRSTUVWXYZ", 6

// lookAtInvitation returns what an invitation is for, with the titles of
// the department, the initiative and the session.
func (api *API) lookAtInvitation(
	ctx context.Context, v *access.RequestContext, q *apiv1.LookAtInvitationRequest,
) (*apiv1.InvitationView, error) {
	look, answer := invitationLookup(q.Secret), &peoplev1.LookResponse{}
	if err := api.lookupWithLimit(ctx, v, look, func() error {
		return api.People(ctx, "look_at_invitation", look, answer)
	}); err != nil {
		return nil, err
	}

	i := answer.Invitation
	if i.Workspace == "" {
		return i, nil
	}

	all, err := api.Workspaces(ctx)
	if err != nil {
		return nil, err
	}

	for _, w := range all {
		if w.Id == i.Workspace {
			i.Department = w.Name
			for _, in := range w.Initiatives {
				if in.Id == i.Initiative {
					i.Title = in.Title
				}
			}
		}
	}

	if i.Session != "" {
		session := &apiv1.SessionView{}
		if err := bus.Request(
			ctx, api.Conn, "query.get_session", &apiv1.GetSessionRequest{Workspace: i.Workspace, Session: i.Session}, session,
		); err != nil {
			return nil, err
		}
		i.SessionTitle = session.GetSession().GetTitle()
	}

	return i, nil
}

// enter redeems an invitation and signs the device in. If the process crashes between creating the account and
// recording the seat, repeating the request or the next GetMe completes it.
func (api *API) enter(ctx context.Context, v *access.RequestContext, q *apiv1.EnterRequest) (*apiv1.MeView, error) {
	if id, err := uuid.Parse(q.Id); err != nil || id.Version() != 7 || id.String() != q.Id {
		return nil, decider.Refuse("gateway/command-id")
	}

	look, token := invitationLookup(q.Secret), access.NewSecret(access.TokenBytes)
	entry, _ := proto.Clone(q).(*apiv1.EnterRequest)
	entry.Secret = ""
	ask := &peoplev1.EnterRequest{Invitation: look, Entry: entry, NewToken: access.HashSecret(token), Kind: v.Kind}

	if v.Token != "" {
		ask.Token = access.HashSecret(v.Token)
	}
	if err := checkSeat(q.Constituency, slices.Concat(q.ConsentsGiven, q.ConsentsRefused, q.ConsentsUnasked)); err != nil {
		return nil, err
	}

	if q.AskIfKnown {
		var err error
		if entry.AskIfKnown, err = api.known(ctx, v, look, q.Name); err != nil {
			return nil, err
		}
	}

	var answer peoplev1.EnterResponse
	if err := api.lookupWithLimit(ctx, v, look, func() error {
		return api.People(ctx, "enter", ask, &answer)
	}); err != nil {
		return nil, err
	}

	me, err := api.loadMe(ctx, answer.Device, failUnrecorded)
	if err == nil && answer.TokenIsNew {
		v.SetToken(token)
	}

	return me, err
}

// becomeParticipant gives a seat to an account that runs an initiative.
func (api *API) becomeParticipant(
	ctx context.Context, v *access.RequestContext, q *apiv1.BecomeParticipantRequest,
) (*apiv1.MeView, error) {
	if v.Account == "" {
		return nil, decider.Refuse("account/signed-out")
	}
	if err := checkSeat(q.Constituency, slices.Concat(q.ConsentsGiven, q.ConsentsRefused, q.ConsentsUnasked)); err != nil {
		return nil, err
	}

	if err := api.checkInitiative(ctx, access.InitiativeRef{
		Workspace: q.Workspace, Initiative: q.Initiative,
	}); err != nil {
		return nil, err
	}

	if err := api.People(
		ctx, "become", &peoplev1.BecomeRequest{Account: v.Account, Seat: q}, &peoplev1.BecomeResponse{},
	); err != nil {
		return nil, err
	}

	return api.loadMe(ctx, v.Device, failUnrecorded)
}

// rename changes the name of the signed-in person, and records it in each initiative where they have a seat.
func (api *API) rename(ctx context.Context, v *access.RequestContext, q *apiv1.RenameRequest) (*apiv1.MeView, error) {
	if v.Account == "" {
		return nil, decider.Refuse("account/signed-out")
	}
	if _, err := api.loadMe(ctx, v.Device, failUnrecorded); err != nil { // records a pending seat under the old name first
		return nil, err
	}

	if err := api.People(
		ctx, "rename", &peoplev1.RenameRequest{Account: v.Account, Name: q.Name}, &peoplev1.RenameResponse{},
	); err != nil {
		return nil, err
	}

	return api.loadMe(ctx, v.Device, failUnrecorded)
}

// switchPerson changes the active account on a shared device.
func (api *API) switchPerson(
	ctx context.Context, v *access.RequestContext, q *apiv1.SwitchPersonRequest,
) (*apiv1.MeView, error) {
	if v.Device == "" {
		return nil, decider.Refuse("account/signed-out")
	}

	if err := api.People(
		ctx, "switch", &peoplev1.SwitchRequest{Device: v.Device, Account: q.Account}, &peoplev1.SwitchResponse{},
	); err != nil {
		return nil, err
	}

	return api.GetMe(ctx, v, nil)
}

// deviceAccount returns the account whose devices are meant: the caller's own, or the account that the operator names.
func deviceAccount(v *access.RequestContext, named string) (string, error) {
	switch {
	case v.Operator && named != "":
		return named, nil
	case named != "" && named != v.Account:
		return "", decider.Refuse("gateway/not-permitted", "method", "ListDevices")
	case v.Account == "":
		return "", decider.Refuse("account/signed-out")
	}

	return v.Account, nil
}

// signOut signs out a device of the caller. Without a signed-in device
// it clears the cookie and answers as GetMe does.
func (api *API) signOut(ctx context.Context, v *access.RequestContext, q *apiv1.SignOutRequest) (*apiv1.MeView, error) {
	if q.Account != "" {
		if _, err := deviceAccount(v, q.Account); err != nil {
			return nil, err
		}
		if v.Operator {
			return &apiv1.MeView{}, api.People(
				ctx, "sign_out", &peoplev1.SignOutRequest{Account: q.Account, Device: q.Device}, &peoplev1.SignOutResponse{},
			)
		}
	}

	if v.Device == "" {
		v.SetToken("")
		return api.GetMe(ctx, v, nil)
	}

	ask := &peoplev1.SignOutRequest{Account: v.Account, Here: v.Device, Device: q.Device}
	if ask.Device == "" {
		ask.Device = v.Device
	}

	var answer peoplev1.SignOutResponse
	if err := api.People(ctx, "sign_out", ask, &answer); err != nil {
		return nil, err
	}
	if answer.Gone {
		v.SetToken("")
	}

	return api.GetMe(ctx, v, nil)
}

// ListDevices returns the devices of an account.
func (api *API) ListDevices(
	ctx context.Context, v *access.RequestContext, q *apiv1.ListDevicesRequest,
) (*apiv1.ListDevicesResponse, error) {
	account, err := deviceAccount(v, q.GetAccount())
	if err != nil {
		return nil, err
	}
	answer := &apiv1.ListDevicesResponse{}
	return answer, api.People(ctx, "devices", &peoplev1.DevicesRequest{Account: account, Here: v.Device}, answer)
}
