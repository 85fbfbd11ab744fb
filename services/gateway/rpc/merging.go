package rpc

import (
	"context"
	"slices"

	"github.com/google/uuid"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/initiative"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
)

// One person who joined as two participants (docs/rules/ownership.md, 8). The gateway first records the merge and
// then sends it to the people service. After a crash in between, the second sign-in has no vote until the same
// request is repeated.

// known reports whether the group that an invitation leads to has a member of this name. It answers only for
// invitations to take part, and ignores members who refuse to have their name shown. A visitor can test whether a
// name exists, but each name that does not exist adds them to the list of members, which the group sees.
func (api *API) known(
	ctx context.Context, v *access.RequestContext, look *peoplev1.LookRequest, name string,
) (bool, error) {
	answer := &peoplev1.LookResponse{}
	if err := api.lookupWithLimit(ctx, v, look, func() error {
		return api.People(ctx, "look_at_invitation", look, answer)
	}); err != nil {
		return false, err
	}

	i := answer.Invitation
	if i.GetInitiative() == "" || i.Grant < apiv1.Grant_GRANT_TAKE_PART {
		return false, nil
	}

	view, err := api.roll(ctx, access.InitiativeRef{Workspace: i.Workspace, Initiative: i.Initiative}, 0)
	if err != nil {
		return false, err
	}

	return slices.ContainsFunc(view.Participants, func(p *apiv1.ParticipantView) bool {
		return p.MergedInto == "" && !p.Forgotten && !access.HasConsent(p.Consents, initiative.NameInMinutes, false) &&
			initiative.SameName(p.Name, name)
	}), nil
}

func (api *API) roll(ctx context.Context, h access.InitiativeRef, atLeast uint64) (*apiv1.InitiativeView, error) {
	view := &apiv1.InitiativeView{}
	return view, bus.Request(ctx, api.Conn, "query.get_initiative",
		&apiv1.GetInitiativeRequest{
			Workspace: h.Workspace, Initiative: h.Initiative, WithoutLists: true, AtLeastSequence: atLeast,
		}, view)
}

// mergeSeats merges two participants who are one person.
func (api *API) mergeSeats(
	ctx context.Context, v *access.RequestContext, q *apiv1.MergeSeatsRequest,
) (*apiv1.MergeSeatsResponse, error) {
	h := access.InitiativeRef{Workspace: q.Workspace, Initiative: q.Initiative}
	return &apiv1.MergeSeatsResponse{}, api.merge(ctx, h, v.Actor(h), q.Participant, q.With)
}

// merge records that two participants are one person. proved lists those whose owner has proved their identity, so
// that they need not confirm the merge.
func (api *API) merge(
	ctx context.Context, h access.InitiativeRef, actor *eventv1.Actor, participant, with string, proved ...string,
) error {
	return api.regroup(ctx, h, actor, proved, func(open []string) *commandv1.Command {
		return &commandv1.Command{Of: &commandv1.Command_MergeSeats{MergeSeats: &commandv1.MergeSeats{
			Workspace: h.Workspace, Initiative: h.Initiative, Participant: participant, With: with, Sessions: open}}}
	})
}

// splitSeats records that two participants are two people. Each of the two can undo a merge. Only the facilitator
// can state that similar names are a coincidence.
//
// Refusal: gateway/for-oneself.
func (api *API) splitSeats(
	ctx context.Context, v *access.RequestContext, q *apiv1.SplitSeatsRequest,
) (*apiv1.MergeSeatsResponse, error) {
	h, actor := access.InitiativeRef{Workspace: q.Workspace, Initiative: q.Initiative}, v.Actor(
		access.InitiativeRef{Workspace: q.Workspace, Initiative: q.Initiative},
	)

	if !v.Authenticated() {
		return nil, decider.Refuse("account/signed-out")
	}

	if !v.Operator && !v.Facilitates(h) {
		own := []string{v.ParticipantIn(h), v.SecondIn(h)}
		view, err := api.roll(ctx, h, 0)
		if err != nil {
			return nil, err
		}

		person := func(who string) string {
			for _, p := range view.Participants {
				if p.Participant == who && p.MergedInto != "" {
					return p.MergedInto
				}
			}
			return who
		}

		if own[0] == "" || !slices.Contains(own, q.Participant) && !slices.Contains(own, q.From) ||
			person(q.Participant) != person(q.From) {
			return nil, decider.Refuse("gateway/for-oneself")
		}
	}

	return &apiv1.MergeSeatsResponse{}, api.regroup(ctx, h, actor, nil, func(open []string) *commandv1.Command {
		return &commandv1.Command{Of: &commandv1.Command_SplitSeats{SplitSeats: &commandv1.SplitSeats{
			Workspace: h.Workspace, Initiative: h.Initiative, Participant: q.Participant, From: q.From, Sessions: open}}}
	})
}

// regroup records a merge or a split, and then sends all merges of the initiative to the people service.
func (api *API) regroup(
	ctx context.Context, h access.InitiativeRef, actor *eventv1.Actor, proved []string,
	of func(open []string) *commandv1.Command,
) error {
	view, err := api.roll(ctx, h, 0)
	if err != nil {
		return err
	}

	var open []string
	for _, s := range view.Sessions {
		if s.Phase == apiv1.SessionPhase_SESSION_PHASE_OPEN {
			open = append(open, s.Id)
		}
	}

	id, err := uuid.NewV7()
	if err != nil {
		return err
	}

	cmd := of(open)
	cmd.Id, cmd.Actor, cmd.Correlation = id.String(), actor, bus.Correlation(ctx)
	receipt, err := bus.Record(ctx, api.Conn, h.Workspace, cmd)
	if err != nil {
		return err
	}

	if view, err = api.roll(ctx, h, receipt.Sequence); err != nil {
		return err
	}

	said := &peoplev1.SetMergedRequest{
		Workspace: h.Workspace, Initiative: h.Initiative, Merged: map[string]string{}, Proved: proved,
	}
	for _, p := range view.Participants {
		if p.MergedInto != "" {
			said.Merged[p.Participant] = p.MergedInto
		}
	}

	return api.People(ctx, "set_merged", said, &peoplev1.SetMergedResponse{})
}

// knowSeat confirms that another participant is the same person as the sender.
func (api *API) knowSeat(
	ctx context.Context, v *access.RequestContext, q *apiv1.KnowSeatRequest,
) (*apiv1.MeView, error) {
	if v.Account == "" {
		return nil, decider.Refuse("account/signed-out")
	}

	if err := api.People(
		ctx, "know_seat", &peoplev1.KnowSeatRequest{Account: v.Account, Here: v.Device, Seat: q},
		&peoplev1.KnowSeatResponse{},
	); err != nil {
		return nil, err
	}

	return api.GetMe(ctx, v, nil)
}

// mergeLeftBehind merges the seats that a person took under a new sign-in with their earlier seats in own. Where
// there is no earlier seat, or the merge fails, the new seat leaves the session. A failure is logged; the
// facilitator still sees that the two names are similar.
func (api *API) mergeLeftBehind(
	ctx context.Context, actor func(own *apiv1.Membership) *eventv1.Actor, own, leftBehind []*apiv1.Membership,
	proved bool,
) {
	for _, m := range leftBehind {
		if m.Initiative == "" || m.Participant == "" || m.Second != "" {
			continue // no seat, or already merged
		}

		i := slices.IndexFunc(own, func(o *apiv1.Membership) bool {
			return o.Workspace == m.Workspace && o.Initiative == m.Initiative && o.Participant != "" &&
				o.Participant != m.Participant
		})

		if i < 0 {
			api.leaveSessions(ctx, []*apiv1.Membership{m})
			continue
		}

		var seconds []string
		if proved {
			seconds = []string{m.Participant, own[i].Participant} // the later one is the second
		}

		if err := api.merge(ctx, access.InitiativeRef{
			Workspace: m.Workspace, Initiative: m.Initiative,
		}, actor(own[i]), own[i].Participant, m.Participant, seconds...); err != nil {
			api.Logger.Warn(
				"gateway: merge the two seats of a person who came back", "workspace", m.Workspace,
				"correlation", bus.Correlation(ctx), "error", api.Replies.RefusalFor(ctx, err),
			)
			api.leaveSessions(ctx, []*apiv1.Membership{m})
		}
	}
}
