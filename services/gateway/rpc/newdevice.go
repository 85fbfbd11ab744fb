package rpc

import (
	"context"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/access"
)

// This file limits what a caller with an unproven identity may do. A facilitator can sign a device in to a person's
// account by vouching for them, and she could have a stake in the person's votes or disputes. So for a while
// the device may not change votes cast on the person's other devices, or end the person's disputes. The same applies to
// a second account that a facilitator merged (see merging.go), except for the votes that this account cast itself.

var errVotedElsewhere = decider.Refuse("gateway/voted-elsewhere")

// hasUnprovenIdentity reports whether the caller's identity rests only on another person's word. That is so if a
// facilitator recently vouched for the device, or if a facilitator merged the account and its owner has not yet
// confirmed the merge.
func hasUnprovenIdentity(req *access.Request) bool {
	return req.Caller.OnlyVouchedFor || req.Caller.MembershipIn(req.Target()).GetUnconfirmed()
}

func requireProvenIdentity[Command proto.Message](_ *API, _ context.Context, req *access.Request, _ Command) error {
	if req.Caller.HoldsCard {
		return decider.Refuse("account/card-words")
	}
	if hasUnprovenIdentity(req) {
		return decider.Refuse("gateway/device-new")
	}
	return nil
}

// guardBallotDispute prevents impersonation in a command that disputes the minutes. If the dispute is about how a
// ballot was recorded, the caller needs a proven identity (see hasUnprovenIdentity). Other disputes need no proof.
func (api *API) guardBallotDispute(ctx context.Context, req *access.Request, cmd *commandv1.ContestMinutes) error {
	if cmd.Ballot == nil {
		return nil
	}
	return requireProvenIdentity(api, ctx, req, cmd)
}

// guardOwnSettlement keeps an impostor from settling a dispute that the account's real owner raised. The caller
// therefore needs a proven identity (see hasUnprovenIdentity), unless the command says that another participant raised
// the dispute.
func (api *API) guardOwnSettlement(ctx context.Context, req *access.Request, cmd *commandv1.SettleDispute) error {
	if cmd.ContestedBy != "" && cmd.ContestedBy != req.Participant() {
		return nil
	}
	return requireProvenIdentity(api, ctx, req, cmd)
}

// protectSecretBallot guards against impersonation. A caller whose identity is not yet proven (see hasUnprovenIdentity)
// may cast a first secret ballot as themselves, but may not replace an existing one.
func (api *API) protectSecretBallot(ctx context.Context, req *access.Request, cmd *commandv1.CastSecretBallot) error {
	if !hasUnprovenIdentity(req) || cmd.Participant != req.Participant() {
		return nil
	}

	ballots, err := api.queryOwnBallots(ctx, req, cmd.Decision)
	if err != nil {
		return err
	}
	isCast := func(ballot *apiv1.OwnBallot) bool { return ballot.Receipt != "" }
	if slices.ContainsFunc(ballots, isCast) {
		return errVotedElsewhere
	}

	return nil
}

// protectBallot guards against impersonation. A caller whose identity is not yet proven (see hasUnprovenIdentity) might
// not be the real voter, so they may not replace a ballot that the voter cast directly. They may replace a ballot that
// someone else, such as a facilitator, entered for the voter.
func (api *API) protectBallot(ctx context.Context, req *access.Request, cmd *commandv1.CastBallots) error {
	isCallersBallot := func(ballot *eventv1.BallotCast) bool { return ballot.Participant == req.Participant() }
	if !hasUnprovenIdentity(req) || !slices.ContainsFunc(cmd.Ballots, isCallersBallot) {
		return nil
	}

	// Exception: the caller's account was merged into this participant, and cast the ballot itself before the merge.
	if idBeforeMerge := req.Caller.FormerParticipantIn(req.Target()); idBeforeMerge != "" {
		ballots, err := api.queryOwnBallots(ctx, req, cmd.Decision)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(ballots, func(ballot *apiv1.OwnBallot) bool { return ballot.CastAs == idBeforeMerge }) {
			return nil
		}
	}

	decision, err := bus.Call(ctx, api.Conn, query.GetDecision, &apiv1.GetDecisionRequest{
		Workspace: cmd.Workspace, Decision: cmd.Decision,
	})
	if err != nil {
		return err
	}

	for _, ballot := range decision.Ballots {
		if isCallersBallot(ballot) && ballot.EnteredBy == "" && ballot.Origin != eventv1.BallotOrigin_BALLOT_ORIGIN_ENTERED {
			return errVotedElsewhere
		}
	}

	return nil
}

func (api *API) queryOwnBallots(ctx context.Context, req *access.Request, decision string) ([]*apiv1.OwnBallot, error) {
	session := decision[:max(0, strings.LastIndex(decision, ":"))] // the id of a decision is session:name
	response, err := bus.Call(ctx, api.Conn, query.GetOwnBallots, &apiv1.GetOwnBallotsRequest{
		Workspace: req.Target().Workspace, Session: session, Participant: req.Participant(),
	})
	if err != nil {
		return nil, err
	}

	return slices.DeleteFunc(response.Ballots, func(ballot *apiv1.OwnBallot) bool {
		return ballot.Decision != decision || ballot.Participant != req.Participant()
	}), nil
}
