package rpc

import (
	"context"
	"slices"
	"strings"

	"github.com/google/uuid"
	"google.golang.org/protobuf/proto"
	"rsc.io/qr"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/wayback"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
)

// Signing in on a new device with a recovery phrase. The gateway creates and hashes the
// phrase, and the people service stores only the hash. Wrong phrases count like wrong codes.

// recoveryPrefix precedes the phrase in a link, to distinguish it from an invitation.
const recoveryPrefix = "back-"

// pictureScale is the number of pixels per module of the QR code, which people
// store as a picture on a phone and scan from its screen.
const pictureScale = 8

// createRecoveryPhrase creates a recovery phrase for the signed-in account.
func (api *API) createRecoveryPhrase(
	ctx context.Context, v *access.RequestContext, _ *apiv1.MakeWayBackRequest,
) (*apiv1.WayBack, error) {
	if v.Account == "" {
		return nil, decider.Refuse("account/signed-out")
	}
	if err := api.checkPasskey(ctx, v.Caller, ""); err != nil {
		return nil, err
	}

	for try := 1; ; try++ {
		words, err := wayback.New()
		if err != nil {
			return nil, err
		}

		secret := wayback.Secret(words)
		err = api.People(
			ctx, "keep_way_back",
			&peoplev1.KeepWayBackRequest{Account: v.Account, Here: v.Device, Secret: access.HashSecret(secret)},
			&peoplev1.KeepWayBackResponse{},
		)
		if decider.CodeOf(err) == "account/code-taken" && try < maxCodeAttempts {
			continue
		}

		if err != nil {
			return nil, err
		}

		made := &apiv1.WayBack{Link: EnterLink(v.Base, recoveryPrefix+secret)}
		for _, w := range words {
			made.Words = append(made.Words, &apiv1.WayBackWord{It: w.It, En: w.En})
		}

		code, err := qr.Encode(made.Link, qr.M)
		if err != nil {
			return nil, err
		}

		code.Scale = pictureScale
		made.Picture = code.PNG()
		return made, nil
	}
}

// recoverAccount signs this device in to the account of the phrase.
func (api *API) recoverAccount(
	ctx context.Context, v *access.RequestContext, q *apiv1.ComeBackRequest,
) (*apiv1.MeView, error) {
	token := access.NewSecret(access.TokenBytes)
	ask := &peoplev1.ComeBackRequest{Shared: q.Shared, NewToken: access.HashSecret(token), Kind: v.Kind}
	if brought, icon := strings.CutPrefix(q.Words, IconPrefix); icon {
		_, secret, _ := strings.Cut(brought, ".")
		ask.Icon, ask.Secret = true, access.HashSecret(secret)
	} else {
		words, err := wayback.Read(strings.TrimPrefix(strings.TrimSpace(q.Words), recoveryPrefix))
		if err != nil {
			return nil, err
		}
		ask.Secret = access.HashSecret(wayback.Secret(words))
	}

	if v.Token != "" {
		ask.Token = access.HashSecret(v.Token)
	}

	var answer peoplev1.ComeBackResponse
	if err := api.LimitGuesses(ctx, v, func() error { return api.People(ctx, "come_back", ask, &answer) }); err != nil {
		return nil, err
	}

	return api.signedBackIn(ctx, v, token, &answer)
}

// signedBackIn completes the sign-in of a person who has an account.
func (api *API) signedBackIn(
	ctx context.Context, v *access.RequestContext, token string, answer *peoplev1.ComeBackResponse,
) (*apiv1.MeView, error) {
	if answer.TokenIsNew {
		v.SetToken(token)
	}

	me, err := api.loadMe(ctx, answer.Device, api.logUnrecorded(ctx))
	if err != nil || len(answer.LeftBehind) == 0 {
		return me, err
	}

	api.mergeLeftBehind(ctx, func(own *apiv1.Membership) *eventv1.Actor {
		return &eventv1.Actor{Participant: own.Participant, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}
	}, me.Memberships, answer.LeftBehind, true)

	return api.loadMe(ctx, answer.Device, api.logUnrecorded(ctx))
}

// askForConfirmation makes this device wait until a leader confirms the person at it.
func (api *API) askForConfirmation(
	ctx context.Context, v *access.RequestContext, q *apiv1.AskBackRequest,
) (*apiv1.MeView, error) {
	look, token := invitationLookup(q.Secret), access.NewSecret(access.TokenBytes)
	ask := &peoplev1.AskBackRequest{Invitation: look, Name: q.Name, NewToken: access.HashSecret(token), Kind: v.Kind}
	if v.Token != "" {
		ask.Token = access.HashSecret(v.Token)
	}

	var answer peoplev1.ComeBackResponse
	if err := api.lookupWithLimit(ctx, v, look, func() error {
		return api.People(ctx, "ask_back", ask, &answer)
	}); err != nil {
		return nil, err
	}

	if answer.TokenIsNew {
		v.SetToken(token)
	}

	return api.loadMe(ctx, answer.Device, api.logUnrecorded(ctx))
}

// confirmReturn confirms the person at a waiting device. It checks the request, records the confirmation and only
// then signs the device in, so that every confirmation is on record.
func (api *API) confirmReturn(
	ctx context.Context, v *access.RequestContext, q *apiv1.ConfirmReturnRequest,
) (*apiv1.ConfirmReturnResponse, error) {
	said := &peoplev1.ConfirmRequest{By: v.Account, Said: q, OnlyLook: true}
	if err := api.People(ctx, "confirm", said, &peoplev1.ConfirmResponse{}); err != nil {
		return nil, err
	}

	if q.Participant != "" {
		id, err := uuid.NewV7()
		if err != nil {
			return nil, err
		}

		actor := v.Actor(access.InitiativeRef{Workspace: q.Workspace, Initiative: q.Initiative})
		if !v.Operator {
			actor.Capacity = eventv1.Capacity_CAPACITY_FACILITATOR // also for the leader of a single session
		}

		cmd := &commandv1.Command{Id: id.String(), Actor: actor, Correlation: bus.Correlation(
			ctx,
		), Of: &commandv1.Command_ConfirmPerson{
			ConfirmPerson: &commandv1.ConfirmPerson{
				Workspace: q.Workspace, Initiative: q.Initiative, Participant: q.Participant,
			}}}
		if err := api.sendUnsealed(ctx, q.Workspace, cmd); err != nil {
			return nil, err
		}
	}

	said.OnlyLook = false
	var answer peoplev1.ConfirmResponse
	if err := api.People(ctx, "confirm", said, &answer); err != nil {
		return nil, err
	}

	actor := v.Actor(access.InitiativeRef{Workspace: q.Workspace, Initiative: q.Initiative})
	if !v.Operator {
		actor.Capacity = eventv1.Capacity_CAPACITY_FACILITATOR // also of one meeting
	}

	own := []*apiv1.Membership{{Workspace: q.Workspace, Initiative: q.Initiative, Participant: q.Participant}}
	api.mergeLeftBehind(ctx, func(*apiv1.Membership) *eventv1.Actor { return actor }, own, answer.LeftBehind, false)
	return &apiv1.ConfirmReturnResponse{}, nil
}

// trustDevice marks another device as the account's own.
func (api *API) trustDevice(
	ctx context.Context, v *access.RequestContext, q *apiv1.KnowDeviceRequest,
) (*apiv1.MeView, error) {
	if v.Account == "" {
		return nil, decider.Refuse("account/signed-out")
	}

	if err := api.People(
		ctx, "know", &peoplev1.KnowRequest{Account: v.Account, Here: v.Device, Device: q.Device}, &peoplev1.KnowResponse{},
	); err != nil {
		return nil, err
	}

	return api.GetMe(ctx, v, nil)
}

// protectOwnVotes prevents a device that a leader recently confirmed from changing votes cast on the person's other
// devices, and from ending their disputes: the leader who confirmed it could be a party to them.
//
// The same holds for a second sign-in that a facilitator merged (merging.go), except for votes cast from itself.
func (api *API) protectOwnVotes(ctx context.Context, c access.Caller, req proto.Message) error {
	h := access.Target(req)
	if !c.RecentlyConfirmed && !c.MembershipIn(h).GetUnconfirmed() {
		return nil
	}

	own, second := c.ParticipantIn(h), c.SecondIn(h)
	switch q := req.(type) {
	case *commandv1.AnswerSettlement, *commandv1.WithdrawDispute, *commandv1.AnswerBallotClaim:
		return decider.Refuse("gateway/device-new")
	case *commandv1.ContestMinutes:
		if q.Ballot != nil {
			return decider.Refuse("gateway/device-new")
		}
	case *commandv1.SettleDispute:
		if q.ContestedBy == "" || q.ContestedBy == own {
			return decider.Refuse("gateway/device-new")
		}
	}

	if q, secret := req.(*commandv1.CastSecretBallot); secret {
		if q.Participant != own {
			return nil
		}

		answer := &apiv1.GetOwnBallotsResponse{}
		if err := bus.Request(
			ctx, api.Conn, "query.get_own_ballots",
			&apiv1.GetOwnBallotsRequest{
				Workspace: q.Workspace, Session: q.Decision[:max(0, strings.LastIndex(q.Decision, ":"))], Participant: own,
			},
			answer,
		); err != nil {
			return err
		}

		if slices.ContainsFunc(answer.Ballots, func(b *apiv1.OwnBallot) bool {
			return b.Decision == q.Decision && b.Participant == own && b.Receipt != ""
		}) {
			return decider.Refuse("gateway/voted-elsewhere")
		}

		return nil
	}

	q, ok := req.(*commandv1.CastBallots)
	if !ok {
		return nil
	}
	if !slices.ContainsFunc(q.Ballots, func(b *eventv1.BallotCast) bool { return b.Participant == own }) {
		return nil
	}

	if second != "" {
		answer := &apiv1.GetOwnBallotsResponse{}
		if err := bus.Request(
			ctx, api.Conn, "query.get_own_ballots",
			&apiv1.GetOwnBallotsRequest{
				Workspace: q.Workspace, Session: q.Decision[:max(0, strings.LastIndex(q.Decision, ":"))], Participant: own,
			},
			answer,
		); err != nil {
			return err
		}

		if slices.ContainsFunc(answer.Ballots, func(b *apiv1.OwnBallot) bool {
			return b.Decision == q.Decision && b.Participant == own && b.CastAs == second
		}) {
			return nil
		}
	}

	view := &apiv1.DecisionView{}
	if err := bus.Request(
		ctx, api.Conn, "query.get_decision", &apiv1.GetDecisionRequest{Workspace: q.Workspace, Decision: q.Decision}, view,
	); err != nil {
		return err
	}

	for _, b := range view.Ballots {
		if b.Participant == own && b.EnteredBy == "" {
			return decider.Refuse("gateway/voted-elsewhere")
		}
	}

	return nil
}

// IconPrefix precedes the language and the secret in the address of a home screen icon: /enter#icon-en.SECRET
const IconPrefix = "icon-"
