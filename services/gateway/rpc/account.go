package rpc

import (
	"cmp"
	"context"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus/call"
	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
)

// This file implements the account methods. The people service stores the accounts. The gateway handles secrets and
// cookies, and records new participants and their names in the ledger (see pending.go).

func (api *API) getMe(
	ctx context.Context, reqCtx *access.RequestContext, _ *apiv1.GetMeRequest,
) (*apiv1.MeView, error) {
	reqCtx.RenewToken()
	return api.syncAndLoadMe(ctx, reqCtx.Device, logLedgerFailure)
}

// ledgerFailureMode says what syncAndLoadMe does if a write to the event log fails: log the error (false) or return it
// (true).
type ledgerFailureMode bool

// logLedgerFailure and returnLedgerFailure choose what syncAndLoadMe does if it cannot write a pending change to the
// ledger: log the error and go on, or return the error.
const logLedgerFailure, returnLedgerFailure ledgerFailureMode = false, true

// syncAndLoadMe first writes the account's pending changes to the event log. These are enrolments and name changes that
// so far only the people service has stored.
func (api *API) syncAndLoadMe(ctx context.Context, device string, mode ledgerFailureMode) (*apiv1.MeView, error) {
	request := &peoplev1.MeRequest{Device: device}
	reqCtx := access.FromContext(ctx)
	if signsOut := reqCtx.Cookie != nil && reqCtx.Cookie.MaxAge < 0; !signsOut && device == reqCtx.Device {
		request.Token = reqCtx.TokenHash()
	}

	response, err := api.CallPeople(ctx, peoplecall.Me, request)
	if err != nil {
		return nil, err
	}

	for _, pending := range response.Owed {
		err := api.recordPending(ctx, pending)
		if err != nil && mode == returnLedgerFailure {
			return nil, err
		}
		if err != nil {
			api.warn(ctx, "gateway: failed to record a pending enrolment or name change; will retry on the next request",
				pending.Workspace, err)
		}
	}

	me := response.Me
	me.BlindVotes, me.Demo = api.BlindVotes, api.HasDemoLinks
	if me.Administers {
		return me, api.addAdminMemberships(ctx, me)
	}

	return me, nil
}

// addAdminMemberships lists every workspace among the memberships of me, who is a server-wide administrator. Clients
// need these entries, because they find workspaces only through the memberships.
func (api *API) addAdminMemberships(ctx context.Context, me *apiv1.MeView) error {
	workspaces, err := api.Workspaces(ctx)
	if err != nil {
		return err
	}

	for _, workspace := range workspaces {
		i := slices.IndexFunc(me.Memberships, func(m *apiv1.Membership) bool {
			return m.Workspace == workspace.Id && m.Initiative == ""
		})
		if i < 0 {
			i = len(me.Memberships)
			me.Memberships = append(me.Memberships, &apiv1.Membership{Workspace: workspace.Id})
		}
		me.Memberships[i].Grant = apiv1.Grant_GRANT_ADMINISTER
	}

	return nil
}

func (api *API) becomeParticipant(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.BecomeParticipantRequest,
) (*apiv1.MeView, error) {
	if err := checkEnrolment(req.Constituency, req.ConsentsGiven, req.ConsentsRefused, req.ConsentsUnasked); err != nil {
		return nil, err
	}
	if err := api.requireExists(ctx, req.Workspace, req.Initiative); err != nil {
		return nil, err
	}

	joinReq := &peoplev1.BecomeRequest{Account: reqCtx.Account, Here: reqCtx.Device, Seat: req}
	if _, err := api.CallPeople(ctx, peoplecall.JoinAsParticipant, joinReq); err != nil {
		return nil, err
	}

	return api.syncAndLoadMe(ctx, reqCtx.Device, returnLedgerFailure)
}

func (api *API) rename(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.RenameRequest,
) (*apiv1.MeView, error) {
	// Write any pending enrolment to the event log first, so that the log shows the name that the person joined with.
	if _, err := api.syncAndLoadMe(ctx, reqCtx.Device, returnLedgerFailure); err != nil {
		return nil, err
	}

	renameReq := &peoplev1.RenameRequest{Account: reqCtx.Account, Name: req.Name}
	if _, err := api.CallPeople(ctx, peoplecall.Rename, renameReq); err != nil {
		return nil, err
	}

	return api.syncAndLoadMe(ctx, reqCtx.Device, returnLedgerFailure)
}

func (api *API) setLanguage(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.SetLanguageRequest,
) (*apiv1.MeView, error) {
	if !slices.Contains(catalogue.Languages(), req.Language) {
		return nil, decider.Refuse("account/language-unknown")
	}

	reqCtx.Cookie = reqCtx.NewLanguageCookie(req.Language)
	if reqCtx.Account == "" {
		return api.getMe(ctx, reqCtx, nil)
	}

	languageReq := &peoplev1.LanguageRequest{Account: reqCtx.Account, Language: req.Language}
	return api.changeAccount(ctx, peoplecall.SetLanguage, languageReq)
}

func (api *API) switchPerson(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.SwitchPersonRequest,
) (*apiv1.MeView, error) {
	if reqCtx.Device == "" {
		return nil, decider.Refuse("account/signed-out")
	}
	return api.changeAccount(ctx, peoplecall.SwitchPerson, &peoplev1.SwitchRequest{
		Device: reqCtx.Device, Account: req.Account,
	})
}

// Only the server's operator may request another person's account.
func selectAccount(caller access.Caller, requestedID string) (string, error) {
	switch {
	case caller.Operator && requestedID != "":
		return requestedID, nil
	case requestedID != "" && requestedID != caller.Account:
		return "", access.NotPermitted(apipath.AccountServiceListDevices)
	case caller.Account == "":
		return "", decider.Refuse("account/signed-out")
	}

	return caller.Account, nil
}

// signOut signs a device out of an account. By default, these are the requesting device and the caller's account. Only
// the server's operator may name another person's account.
func (api *API) signOut(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.SignOutRequest,
) (*apiv1.MeView, error) {
	if req.Account != "" {
		if _, err := selectAccount(reqCtx.Caller, req.Account); err != nil {
			return nil, err
		}
		if reqCtx.Operator {
			signOutReq := &peoplev1.SignOutRequest{Account: req.Account, Device: req.Device}
			_, err := api.CallPeople(ctx, peoplecall.SignOut, signOutReq)
			return &apiv1.MeView{}, err
		}
	}

	if reqCtx.Device == "" { // the requesting device is unknown, so just clear its cookie
		reqCtx.SetToken("")
		return api.getMe(ctx, reqCtx, nil)
	}

	method := peoplecall.SignOut
	if req.Intruder {
		method = peoplecall.ExpelIntruder
	}

	response, err := api.CallPeople(ctx, method, &peoplev1.SignOutRequest{
		Account: reqCtx.Account,
		Here:    reqCtx.Device,
		Device:  cmp.Or(req.Device, reqCtx.Device),
	})
	if err != nil {
		return nil, err
	}
	if response.Gone {
		reqCtx.SetToken("")
	}

	return api.getMe(ctx, reqCtx, nil)
}

func (api *API) listDevices(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.ListDevicesRequest,
) (*apiv1.ListDevicesResponse, error) {
	account, err := selectAccount(reqCtx.Caller, req.Account)
	if err != nil {
		return nil, err
	}
	return api.CallPeople(ctx, peoplecall.ListDevices, &peoplev1.DevicesRequest{Account: account, Here: reqCtx.Device})
}

func (api *API) approveDevice(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.KnowDeviceRequest,
) (*apiv1.MeView, error) {
	return api.changeAccount(ctx, peoplecall.ApproveDevice, &peoplev1.KnowRequest{
		Account: reqCtx.Account,
		Here:    reqCtx.Device,
		Device:  req.Device,
	})
}

func (api *API) dismissAdmission(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.DismissAdmissionRequest,
) (*apiv1.MeView, error) {
	return api.changeAccount(ctx, peoplecall.DismissAdmission, &peoplev1.DismissRequest{
		Account: reqCtx.Account, Here: reqCtx.Device, Admission: req.Admission,
	})
}

func (api *API) changeAccount[Req, Resp proto.Message](
	ctx context.Context, method call.Method[Req, Resp], req Req,
) (*apiv1.MeView, error) {
	if _, err := api.CallPeople(ctx, method, req); err != nil {
		return nil, err
	}
	return api.getMe(ctx, access.FromContext(ctx), nil)
}
