package meeting

import (
	"cmp"
	"context"
	"slices"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/session"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

func listLedSessions(ctx context.Context, ws *store.Workspace, req *apiv1.LeadsRequest) (*apiv1.LeadsResponse, error) {
	ledSessions, err := ws.Linked(ctx, tables.SessionToLeader, req.Participant)
	resp := &apiv1.LeadsResponse{Sequence: ws.Sequence()}
	for _, meeting := range ledSessions {
		if tables.InitiativeID(meeting.ID) == req.Initiative {
			resp.Sessions = append(resp.Sessions, meeting.ID)
		}
	}

	return resp, err
}

func leadView(meeting *session.State) *apiv1.LeadView {
	if meeting.Lead == "" && len(meeting.Asks) == 0 && len(meeting.Leads) == 0 {
		return nil
	}

	view := &apiv1.LeadView{Participant: meeting.Lead}
	for _, request := range meeting.Asks {
		eligibleVoters, supporters, supportersNeeded := meeting.CountLeadSupport(request)
		view.Asks = append(view.Asks, &apiv1.LeadAsk{
			Participant: request.Participant, Among: eligibleVoters, Agreed: supporters,
			Needed: uint32(supportersNeeded),
		})
	}

	for _, change := range meeting.Leads {
		view.Changes = append(view.Changes, &apiv1.LeadChange{
			Participant: change.Participant, At: present.Time(change.At), Agreed: change.Agreed,
			Present: change.Present, Sequence: change.Seq,
		})
	}

	return view
}

func (r *sessionRecord) facilitatorTodos(ctx context.Context, ws *store.Workspace) []*apiv1.Waiting {
	if r.meeting.Session.Phase == session.Closed {
		return r.raisedHands() // after the close, only the people who did not get to speak are listed
	}

	return slices.Concat(
		pendingRecoveries(ctx, ws, r.group.ID), r.raisedHands(), r.voteProblems(), r.proposalTodos(), r.disputeTodos(),
	)
}

func (r *sessionRecord) disputeTodos() (todos []*apiv1.Waiting) {
	byCreationTime := func(a, b *aggregate.Aggregate) int { return a.Decision.PosedAt.Compare(b.Decision.PosedAt) }
	for _, vote := range slices.SortedStableFunc(slices.Values(r.disputedDecisions), byCreationTime) {
		todos = append(todos, &apiv1.Waiting{
			Kind: apiv1.WaitingKind_WAITING_KIND_DISPUTE, Decision: vote.ID, Item: vote.Decision.Item,
		})
	}

	return todos
}

// pendingRecoveries lists the people on a new device who ask the facilitator to confirm their identity. It returns nil
// if the people service fails.
func pendingRecoveries(ctx context.Context, ws *store.Workspace, initiativeID string) (todos []*apiv1.Waiting) {
	recoveriesRequest := &peoplev1.ReturnsRequest{Workspace: ws.ID, Initiative: initiativeID}
	resp, err := bus.Call(ctx, ws.Reader.Store.Conn, peoplecall.ListRecoveries, recoveriesRequest)
	if err != nil {
		return nil
	}

	for _, recovery := range resp.Returns {
		todos = append(todos, &apiv1.Waiting{
			Kind: apiv1.WaitingKind_WAITING_KIND_RETURN, ReturnId: recovery.Id, Name: recovery.Name, At: recovery.At,
		})
	}

	return todos
}

// raisedHands skips the current item. A hand stays raised until the person lowers it or speaks.
func (r *sessionRecord) raisedHands() (todos []*apiv1.Waiting) {
	meeting := r.meeting.Session
	for _, itemID := range meeting.Items {
		storedItem := findByID(r.items, itemID)
		if storedItem == nil || itemID == meeting.CurrentItem {
			continue
		}

		for _, id := range storedItem.Item.Floor(r.meeting.ID).Hands {
			isPresent := slices.ContainsFunc(meeting.Seats, func(s session.Seat) bool { return s.Participant == id && !s.Left })
			// After the close, everyone who did not get to speak is listed, even if they have left.
			if isPresent || meeting.Phase == session.Closed {
				todos = append(todos, &apiv1.Waiting{Kind: apiv1.WaitingKind_WAITING_KIND_HAND, Item: itemID, Participant: id})
			}
		}
	}

	return todos
}

// voteProblems returns the facilitator's to-do entries about the open votes. It reports each voter who rejected the
// ballot that someone else entered for them, and each person who is present but not in the electorate. It does not
// report electors who may only advise, because the vote's rules intend that.
func (r *sessionRecord) voteProblems() (todos []*apiv1.Waiting) {
	for _, agg := range r.decisions {
		vote := agg.Decision
		if vote.Phase != decision.Open || vote.Stopped {
			continue
		}

		add := func(kind apiv1.WaitingKind, participant string) {
			todos = append(todos, &apiv1.Waiting{Kind: kind, Decision: agg.ID, Item: vote.Item, Participant: participant})
		}

		for _, elector := range vote.Electors {
			if vote.Ballots[elector.Participant].Refuted {
				add(apiv1.WaitingKind_WAITING_KIND_ENTERED_REFUSED, elector.Participant)
			}
		}

		for _, seat := range r.meeting.Session.Seats {
			if !seat.Left && vote.ElectorOf(seat.Participant) == nil {
				add(apiv1.WaitingKind_WAITING_KIND_WITHOUT_VOTE, seat.Participant)
			}
		}
	}

	return todos
}

func (r *sessionRecord) proposalTodos() (todos []*apiv1.Waiting) {
	proposedItems := slices.DeleteFunc(slices.Clone(r.proposals), func(proposal *aggregate.Aggregate) bool {
		return slices.Contains(r.meeting.Session.Items, proposal.ID)
	})
	slices.SortStableFunc(proposedItems, func(a, b *aggregate.Aggregate) int {
		return cmp.Compare(a.Item.ProposedSeq, b.Item.ProposedSeq)
	})

	for _, proposal := range proposedItems {
		todos = append(todos, &apiv1.Waiting{
			Kind: apiv1.WaitingKind_WAITING_KIND_PROPOSAL, Item: proposal.ID,
			Participant: proposal.Item.ProposedBy, At: present.Time(proposal.Item.ProposedAt),
		})
	}

	return todos
}
