package rpc

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"rsc.io/qr"

	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/recoverywords"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
)

// This file implements account recovery, which signs a person in on a new device. The gateway generates and hashes the
// recovery phrase, and the people service stores only the hash. Wrong phrases are rate-limited like wrong codes.

const (
	// recoveryPrefix precedes the recovery phrase in a sign-in link, to distinguish the link from an invitation.
	recoveryPrefix = "back-"
	// IconPrefix starts the URL fragment of a sign-in shortcut (an icon) on a phone's home screen. A language and a
	// sign-in secret follow, as in /enter#icon-en.SECRET.
	IconPrefix = "icon-"
	// pixelsPerModule is the width in pixels of one square (module) of the recovery QR code. People save the code as a
	// picture on a phone and scan it from that screen.
	pixelsPerModule = 8
)

func (api *API) createRecoveryPhrase(
	ctx context.Context, reqCtx *access.RequestContext, _ *apiv1.MakeWayBackRequest,
) (*apiv1.WayBack, error) {
	if err := api.checkPasskey(ctx, reqCtx.Caller, noWorkspace); err != nil {
		return nil, err
	}

	return newRecoveryPhrase(reqCtx.Base, func(secretHash []byte) error {
		_, err := api.CallPeople(ctx, peoplecall.SetRecoveryWords, &peoplev1.KeepWayBackRequest{
			Account: reqCtx.Account, Here: reqCtx.Device, Secret: secretHash,
		})
		return err
	})
}

func newRecoveryPhrase(base string, store func(secretHash []byte) error) (*apiv1.WayBack, error) {
	return retryWhileTaken(func() (*apiv1.WayBack, error) {
		words, err := recoverywords.New()
		if err != nil {
			return nil, fmt.Errorf("gateway: generate recovery phrase: %w", err)
		}

		secret := recoverywords.Secret(words)
		if err := store(access.HashSecret(secret)); err != nil {
			return nil, err
		}

		phrase := &apiv1.WayBack{Link: EnterLink(base, recoveryPrefix+secret)}
		for _, word := range words {
			phrase.Words = append(phrase.Words, &apiv1.WayBackWord{It: word.It, En: word.En})
		}

		code, err := qr.Encode(phrase.Link, qr.M)
		if err != nil {
			return nil, fmt.Errorf("gateway: encode QR code: %w", err)
		}
		code.Scale = pixelsPerModule
		phrase.Picture = code.PNG()

		return phrase, nil
	})
}

// makeCard creates a member's personal card. Like confirmRecovery, it records who vouches for the person before the
// card can sign anyone in.
func (api *API) makeCard(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.MakeCardRequest,
) (*apiv1.WayBack, error) {
	if err := api.checkPasskey(ctx, reqCtx.Caller, noWorkspace); err != nil {
		return nil, err
	}

	target := access.InitiativeRef{Workspace: req.Workspace, Initiative: req.Initiative}
	group, err := api.queryGroup(ctx, target)
	if err != nil {
		return nil, err
	}

	member := findParticipant(group, resolveMerged(group, req.Participant))
	switch {
	case member == nil || member.Guest:
		return nil, decider.Refuse("initiative/not-enrolled", "participant", req.Participant)
	case member.MembershipEnd != nil:
		return nil, decider.Refuse("initiative/former-member")
	case member.Participant == reqCtx.ParticipantIn(target):
		return nil, decider.Refuse("account/card-own")
	}

	keep := &peoplev1.KeepCardRequest{
		By: reqCtx.Account, Name: cmp.Or(member.Name, member.Ref), OnlyLook: true,
		Card: &apiv1.MakeCardRequest{Workspace: req.Workspace, Initiative: req.Initiative, Participant: member.Participant},
	}
	if _, err := api.CallPeople(ctx, peoplecall.KeepCard, keep); err != nil {
		return nil, err
	}

	cmd := newCommand(ctx, reqCtx.Actor(target))
	cmd.Of = &commandv1.Command_ConfirmPerson{ConfirmPerson: &commandv1.ConfirmPerson{
		Workspace: req.Workspace, Initiative: req.Initiative, Participant: member.Participant, Card: true,
	}}
	if err := api.sendBatch(ctx, req.Workspace, cmd); err != nil {
		return nil, err
	}

	return newRecoveryPhrase(reqCtx.Base, func(secretHash []byte) error {
		keep.OnlyLook, keep.Secret = false, secretHash
		_, err := api.CallPeople(ctx, peoplecall.KeepCard, keep)
		return err
	})
}

func (api *API) recoverAccount(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.ComeBackRequest,
) (*apiv1.MeView, error) {
	var secret string
	shortcutSecret, isShortcut := strings.CutPrefix(req.Words, IconPrefix)
	if isShortcut {
		_, secret, _ = strings.Cut(shortcutSecret, ".") // the format is language.secret
	} else {
		phrase := strings.TrimPrefix(strings.TrimSpace(req.Words), recoveryPrefix)
		words, err := recoverywords.Read(phrase)
		if err != nil {
			return nil, err
		}
		secret = recoverywords.Secret(words)
	}

	newDeviceToken := NewToken()
	signIn, err := api.CallWithCode(ctx, peoplecall.Recover, &peoplev1.ComeBackRequest{
		Secret: access.HashSecret(secret), Icon: isShortcut, Shared: req.Shared,
		Token: reqCtx.TokenHash(), NewToken: access.HashSecret(newDeviceToken), Kind: reqCtx.DeviceKind,
	})
	if err != nil {
		return nil, err
	}

	return api.completeSignIn(ctx, reqCtx, newDeviceToken, signIn)
}

// completeSignIn sets the device cookie if a new token was issued. If the person had joined groups with a temporary
// account on this device, it merges those duplicate participants.
func (api *API) completeSignIn(
	ctx context.Context, reqCtx *access.RequestContext, newDeviceToken string, signIn *peoplev1.ComeBackResponse,
) (*apiv1.MeView, error) {
	if signIn.TokenIsNew {
		reqCtx.SetToken(newDeviceToken)
	}

	me, err := api.syncAndLoadMe(ctx, signIn.Device, logLedgerFailure)
	temporaryMemberships := signIn.LeftBehind
	if err != nil || len(temporaryMemberships) == 0 {
		return me, err
	}

	// Pass nil, because no facilitator had to confirm who the person is. The merge changes the account, so reload it.
	api.mergeTemporaryParticipants(ctx, nil, me.Memberships, temporaryMemberships)

	return api.syncAndLoadMe(ctx, signIn.Device, logLedgerFailure)
}

// requestRecovery starts account recovery for a person who has no recovery phrase. The request ("ask back" in the API)
// carries the secret of a group's invitation. The device then waits until a facilitator confirms the person's
// identity.
func (api *API) requestRecovery(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.AskBackRequest,
) (*apiv1.MeView, error) {
	if req.Withdraw {
		withdrawal := &peoplev1.AskBackRequest{Token: reqCtx.TokenHash(), Withdraw: true}
		return api.changeAccount(ctx, peoplecall.RequestRecovery, withdrawal)
	}

	invitation, newDeviceToken := invitationLookup(req.Secret), NewToken()
	if _, err := api.findInvitation(ctx, invitation); err != nil {
		return nil, err
	}

	pendingSignIn, err := api.callWithInvitation(ctx, invitation, peoplecall.RequestRecovery, &peoplev1.AskBackRequest{
		Invitation: invitation, Name: req.Name, Token: reqCtx.TokenHash(), NewToken: access.HashSecret(newDeviceToken),
		Kind: reqCtx.DeviceKind, Shared: req.Shared, EndsEvaluation: req.EndsEvaluation,
	})
	if err != nil {
		return nil, err
	}

	if pendingSignIn.TokenIsNew {
		reqCtx.SetToken(newDeviceToken)
	}

	return api.syncAndLoadMe(ctx, pendingSignIn.Device, logLedgerFailure)
}

// confirmRecovery completes an account recovery (a "return" in the API) in which a facilitator vouches for the
// person's identity. It does a dry run first, then records the confirmation in the ledger, and only then signs the
// device in. This order ensures that no sign-in goes unrecorded.
func (api *API) confirmRecovery(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.ConfirmReturnRequest,
) (*apiv1.ConfirmReturnResponse, error) {
	if len(req.NewcomerIds) > 0 {
		return api.admitNewcomers(ctx, reqCtx, req)
	}

	dryRun := &peoplev1.ConfirmRequest{By: reqCtx.Account, Said: req, OnlyLook: true}
	if _, err := api.CallPeople(ctx, peoplecall.ConfirmRecovery, dryRun); err != nil {
		return nil, err
	}

	actor := reqCtx.Actor(access.InitiativeRef{Workspace: req.Workspace, Initiative: req.Initiative})
	if req.Participant != "" { // empty if the facilitator does not recognize the person
		cmd := newCommand(ctx, actor)
		cmd.Of = &commandv1.Command_ConfirmPerson{ConfirmPerson: &commandv1.ConfirmPerson{
			Workspace: req.Workspace, Initiative: req.Initiative, Participant: req.Participant,
		}}
		if err := api.sendBatch(ctx, req.Workspace, cmd); err != nil {
			return nil, err
		}
	}

	confirmation := &peoplev1.ConfirmRequest{By: reqCtx.Account, Said: req}
	recoveryResult, err := api.CallPeople(ctx, peoplecall.ConfirmRecovery, confirmation)
	if err != nil {
		return nil, err
	}

	// While locked out, the person may have joined the group again with a temporary account. Merge that duplicate.
	temporaryMemberships := recoveryResult.LeftBehind
	originalMembership := &apiv1.Membership{
		Workspace: req.Workspace, Initiative: req.Initiative, Participant: req.Participant,
	}
	api.mergeTemporaryParticipants(ctx, actor, []*apiv1.Membership{originalMembership}, temporaryMemberships)

	return &apiv1.ConfirmReturnResponse{}, nil
}
