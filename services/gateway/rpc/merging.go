package rpc

import (
	"cmp"
	"context"
	"slices"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
)

// This file merges two participants who are really the same person (see docs/rules/ownership.md, section 8). A "seat"
// here is one participant identity in a group. The gateway first records the merge in the ledger and then sends it to
// the people service. If the process crashes in between, the second account cannot vote until the request is repeated.

func (api *API) queryGroup(ctx context.Context, target access.InitiativeRef) (*apiv1.InitiativeView, error) {
	return api.queryGroupAfter(ctx, target, 0)
}

func (api *API) queryGroupAfter(
	ctx context.Context, target access.InitiativeRef, minSequence uint64,
) (*apiv1.InitiativeView, error) {
	return bus.Call(audience.ForProgram(ctx), api.Conn, query.GetInitiative, &apiv1.GetInitiativeRequest{
		Workspace: target.Workspace, Initiative: target.Initiative, WithoutLists: true, AtLeastSequence: minSequence,
		Recent: true, // WithoutLists omits who has yet to vote, but keeps the participants
	})
}

func resolveMerged(group *apiv1.InitiativeView, participant string) string {
	return cmp.Or(findParticipant(group, participant).GetMergedInto(), participant)
}

func openSessions(group *apiv1.InitiativeView) (ids []string) {
	for _, session := range group.Sessions {
		if session.Phase == apiv1.SessionPhase_SESSION_PHASE_OPEN {
			ids = append(ids, session.Id)
		}
	}
	return ids
}

func (api *API) mergeParticipants(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.MergeSeatsRequest,
) (*apiv1.MergeSeatsResponse, error) {
	target := access.Target(req)
	return &apiv1.MergeSeatsResponse{}, api.merge(ctx, target, reqCtx.Actor(target), req.Participant, req.With)
}

// Normally the person must confirm the merge afterwards. verifiedIDs lists the participant ids that the person has
// already proved to own; these need no confirmation. The command calls a participant a "seat", and the duplicate
// "With".
func (api *API) merge(
	ctx context.Context, target access.InitiativeRef, actor *eventv1.Actor, participant, duplicate string,
	verifiedIDs ...string,
) error {
	group, err := api.queryGroup(ctx, target)
	if err != nil {
		return err
	}

	cmd := newCommand(ctx, actor)
	cmd.Of = &commandv1.Command_MergeSeats{MergeSeats: &commandv1.MergeSeats{
		Workspace: target.Workspace, Initiative: target.Initiative, Participant: participant, With: duplicate,
		Sessions: unapprovedSessions(group),
	}}

	return api.recordMerges(ctx, target, cmd, verifiedIDs)
}

// splitParticipants records that two participants ("seats" in the API) are different people. Their ids are
// req.Participant and req.From. Participants may only undo a merge that involves themselves. A facilitator may split
// any two participants, even two who were never merged but have similar names.
func (api *API) splitParticipants(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.SplitSeatsRequest,
) (*apiv1.MergeSeatsResponse, error) {
	if !reqCtx.Authenticated() {
		return nil, decider.Refuse("account/signed-out")
	}

	target := access.Target(req)
	group, err := api.queryGroup(ctx, target)
	if err != nil {
		return nil, err
	}

	ownID, idBeforeMerge := reqCtx.ParticipantIn(target), reqCtx.FormerParticipantIn(target)
	pair := []string{req.Participant, req.From}
	includesCaller := ownID != "" && (slices.Contains(pair, ownID) || slices.Contains(pair, idBeforeMerge))
	isMerged := resolveMerged(group, req.Participant) == resolveMerged(group, req.From)
	undoesOwnMerge := includesCaller && isMerged
	if !reqCtx.Facilitates(target) && !undoesOwnMerge {
		return nil, decider.Refuse("gateway/for-oneself")
	}

	return &apiv1.MergeSeatsResponse{}, api.split(ctx, target, reqCtx.Actor(target), group, req.Participant, req.From)
}

func (api *API) split(
	ctx context.Context, target access.InitiativeRef, actor *eventv1.Actor, group *apiv1.InitiativeView,
	participant, from string,
) error {
	cmd := newCommand(ctx, actor)
	cmd.Of = &commandv1.Command_SplitSeats{SplitSeats: &commandv1.SplitSeats{
		Workspace: target.Workspace, Initiative: target.Initiative, Participant: participant, From: from,
		Sessions: unapprovedSessions(group),
	}}
	return api.recordMerges(ctx, target, cmd, nil)
}

// splitFromAll undoes every merge of one seat.
func (api *API) splitFromAll(ctx context.Context, target access.InitiativeRef, actor *eventv1.Actor, seat string) error {
	for {
		group, err := api.queryGroup(ctx, target)
		if err != nil {
			return err
		}

		other := findParticipant(group, seat).GetMergedInto()
		for _, participant := range group.Participants {
			if other == "" && participant.MergedInto == seat { // the earliest takes along the seats that were merged into it
				other = participant.Participant
			}
		}
		if other == "" {
			return nil
		}

		if err := api.split(ctx, target, actor, group, seat, other); err != nil {
			return err
		}
	}
}

// recordMerges records cmd, which merges or splits two participants. It then sends the initiative's updated list of
// merges to the people service. verifiedIDs lists the participants who have proved their identity, and so need not
// confirm their merge.
func (api *API) recordMerges(
	ctx context.Context, target access.InitiativeRef, cmd *commandv1.Command, verifiedIDs []string,
) error {
	keptSecrets, err := api.answersKeptByMerge(ctx, cmd.GetMergeSeats())
	if err != nil {
		return err
	}
	receipt, err := bus.Record(ctx, api.Conn, target.Workspace, cmd)
	if err != nil {
		return err
	}

	group, err := api.queryGroupAfter(ctx, target, receipt.Sequence)
	if err != nil {
		return err
	}

	mainIDByDuplicate := map[string]string{}
	for _, participant := range group.Participants {
		if participant.MergedInto != "" {
			mainIDByDuplicate[participant.Participant] = participant.MergedInto
		}
	}

	_, err = api.CallPeople(ctx, peoplecall.SetMerged, &peoplev1.SetMergedRequest{
		Workspace: target.Workspace, Initiative: target.Initiative, Merged: mainIDByDuplicate, Proved: verifiedIDs,
		By: access.CallerFrom(ctx).Account, KeptSecrets: keptSecrets,
	})

	return err
}

func (api *API) confirmMerge(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.KnowSeatRequest,
) (*apiv1.MeView, error) {
	return api.changeAccount(ctx, peoplecall.ConfirmSeat, &peoplev1.KnowSeatRequest{
		Account: reqCtx.Account, Here: reqCtx.Device, Seat: req,
	})
}

// mergeTemporaryParticipants removes duplicates after an account recovery. While locked out, the person may have joined
// groups again with a temporary account. Each temporary membership is merged into the original membership in the same
// group. confirmer is the facilitator who vouched for the person, or nil.
//
// Failures are only logged, because the facilitator still sees the two similar names and can merge them.
func (api *API) mergeTemporaryParticipants(
	ctx context.Context, confirmer *eventv1.Actor, original, temporary []*apiv1.Membership,
) {
	for _, duplicate := range temporary {
		isParticipant := duplicate.Initiative != "" && duplicate.Participant != ""
		if !isParticipant || duplicate.Second != "" {
			continue
		}

		i := slices.IndexFunc(original, func(m *apiv1.Membership) bool {
			inSameGroup := m.Workspace == duplicate.Workspace && m.Initiative == duplicate.Initiative
			return inSameGroup && m.Participant != "" && m.Participant != duplicate.Participant
		})
		if i >= 0 {
			err := api.mergeIntoOriginal(ctx, confirmer, duplicate, original[i])
			if err == nil {
				continue
			}
			api.warn(ctx, "gateway: failed to merge duplicate participants after account recovery", duplicate.Workspace, err)
		}

		// The duplicate was not merged, so at least remove it from the meetings in progress.
		if err := api.leaveSessions(ctx, duplicate); err != nil {
			api.warn(ctx, "gateway: failed to remove a duplicate participant from open meetings", duplicate.Workspace, err)
		}
	}
}

// mergeIntoOriginal handles a person who joined a group twice, by merging their duplicate participant into the
// original. vouchedBy is the facilitator who confirmed the person's identity, or nil if the person proved it
// by signing in.
func (api *API) mergeIntoOriginal(
	ctx context.Context, vouchedBy *eventv1.Actor, duplicate, original *apiv1.Membership,
) error {
	originalID := original.Participant
	target := access.InitiativeRef{Workspace: duplicate.Workspace, Initiative: duplicate.Initiative}
	if vouchedBy != nil || original.SecretsWithheld { // words that descend from a card or a confirmation prove nothing
		return api.merge(ctx, target, cmp.Or(vouchedBy, participantActor(originalID)), originalID, duplicate.Participant)
	}

	// The person was signed in to both accounts, so they need not confirm the merge.
	verifiedIDs := []string{duplicate.Participant, originalID}
	return api.merge(ctx, target, participantActor(originalID), originalID, duplicate.Participant, verifiedIDs...)
}

func (api *API) leaveSessions(ctx context.Context, membership *apiv1.Membership) error {
	group, err := api.queryInitiative(ctx, membership.Workspace, membership.Initiative)
	if err != nil {
		return err
	}

	for _, session := range openSessions(group) {
		cmd := newCommand(ctx, participantActor(membership.Participant))
		cmd.Of = &commandv1.Command_UnseatParticipant{UnseatParticipant: &commandv1.UnseatParticipant{
			Workspace: membership.Workspace, Session: session, Participant: membership.Participant,
		}}
		err := api.sendBatch(ctx, membership.Workspace, cmd)
		if err != nil && decider.CodeOf(err) != "session/not-in-the-room" {
			return err
		}
	}

	return nil
}
