package views

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/session"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// The facilitator of a running meeting, and the matters that wait for them.

// ledSessions returns the sessions that a participant currently leads. It first reads the log to its end, so that a
// change of the lead takes effect at once.
func (v *Views) ledSessions(ctx context.Context, q *apiv1.LeadsRequest) (*apiv1.LeadsResponse, error) {
	if err := v.readyIn(ctx, q.Workspace, 0, true); err != nil {
		return nil, err
	}

	sessions, err := v.folds(ctx, q.Workspace, aggregate.Session, q.Initiative+":")
	if err != nil {
		return nil, err
	}

	out := &apiv1.LeadsResponse{Sequence: v.sequence(q.Workspace)}
	for _, s := range sessions {
		if q.Participant != "" && s.Session.Lead == q.Participant {
			out.Sessions = append(out.Sessions, s.ID)
		}
	}

	return out, nil
}

// leadView returns the current lead and the requests for it, or nil if only the initiative's facilitator ever led.
func leadView(s *session.State) *apiv1.LeadView {
	if s.Lead == "" && len(s.Asks) == 0 && len(s.Leads) == 0 {
		return nil
	}

	view := &apiv1.LeadView{Participant: s.Lead}
	for _, a := range s.Asks {
		present, agreed, needed := s.Count(a)
		view.Asks = append(view.Asks, &apiv1.LeadAsk{Participant: a.Participant, Among: present, Agreed: agreed, Needed: uint32(needed)})
	}

	for _, c := range s.Leads {
		view.Changes = append(view.Changes, &apiv1.LeadChange{Participant: c.Participant, At: timestamp(c.At), Agreed: c.Agreed, Present: c.Present, Sequence: c.Seq})
	}

	return view
}

// waitingItems lists what waits for the facilitator: people who ask to be recognized on a new device, raised hands on
// other items, people without a part in an open vote, entered ballots that their voters replaced, proposals and
// disputes. here are the decisions of this session with current attendance.
func (v *Views) waitingItems(
	ctx context.Context, ws string, s *aggregate.Aggregate, items, here []*aggregate.Aggregate, decisions []listedDecision,
) []*apiv1.Waiting {
	if s.Session.Phase == session.Closed {
		return raisedHands(s, items) // shown to the people who were not heard; nothing else waits after the close
	}

	var list []*apiv1.Waiting
	home, _ := s.InitiativeKey()
	for _, r := range v.waitingReturns(ctx, ws, home.ID) {
		list = append(list, &apiv1.Waiting{Kind: apiv1.WaitingKind_WAITING_KIND_RETURN, ReturnId: r.Id, Name: r.Name, At: r.At})
	}

	list = append(list, raisedHands(s, items)...)
	list = append(list, aroundVotes(s.Session, here)...)
	var proposed []*aggregate.Aggregate
	for _, i := range items { // items on the agenda, or decided in another meeting, do not wait
		decided := slices.ContainsFunc(decisions, func(d listedDecision) bool { return d.summary.Item == i.ID })
		if i.Item.Phase == item.Proposed && !decided && !slices.Contains(s.Session.Items, i.ID) {
			proposed = append(proposed, i)
		}
	}

	slices.SortStableFunc(proposed, func(a, b *aggregate.Aggregate) int { return cmp.Compare(a.Item.ProposedSeq, b.Item.ProposedSeq) })
	for _, i := range proposed {
		list = append(list, &apiv1.Waiting{Kind: apiv1.WaitingKind_WAITING_KIND_PROPOSAL, Item: i.ID, Participant: i.Item.ProposedBy, At: timestamp(i.Item.ProposedAt)})
	}

	for _, d := range decisions {
		if d.summary.Contested {
			list = append(list, &apiv1.Waiting{Kind: apiv1.WaitingKind_WAITING_KIND_DISPUTE, Decision: d.summary.Id, Item: d.summary.Item})
		}
	}

	return list
}

// aroundVotes lists people in the room who are not in the electorate of an open vote, and people who replaced the
// ballot entered for them. Electors who only advise or stay out are not listed, because the charter provides for
// them.
func aroundVotes(s *session.State, decisions []*aggregate.Aggregate) (list []*apiv1.Waiting) {
	for _, d := range decisions {
		if d.Decision.Phase != decision.Open || d.Decision.Stopped {
			continue
		}

		about := func(kind apiv1.WaitingKind, who string) {
			list = append(list, &apiv1.Waiting{Kind: kind, Decision: d.ID, Item: d.Decision.Item, Participant: who})
		}

		asked := map[string]bool{}
		for _, e := range d.Decision.Electors {
			if asked[e.Participant] = true; d.Decision.Ballots[e.Participant].Refuted {
				about(apiv1.WaitingKind_WAITING_KIND_ENTERED_REFUSED, e.Participant)
			}
		}

		for _, seat := range s.Seats {
			if !seat.Left && !asked[seat.Participant] {
				about(apiv1.WaitingKind_WAITING_KIND_WITHOUT_VOTE, seat.Participant)
			}
		}
	}

	return list
}

// raisedHands lists the raised hands on items other than the current one. They stay up until their owners lower them or
// speak.
func raisedHands(s *aggregate.Aggregate, items []*aggregate.Aggregate) (list []*apiv1.Waiting) {
	for _, id := range s.Session.Items {
		at := slices.IndexFunc(items, func(a *aggregate.Aggregate) bool { return a.ID == id })
		if at < 0 || id == s.Session.CurrentItem {
			continue
		}
		for _, who := range items[at].Item.Floor(s.ID).Hands {
			here := slices.ContainsFunc(s.Session.Seats, func(x session.Seat) bool { return x.Participant == who && !x.Left })
			if here || s.Session.Phase == session.Closed {
				list = append(list, &apiv1.Waiting{Kind: apiv1.WaitingKind_WAITING_KIND_HAND, Item: id, Participant: who})
			}
		}
	}

	return list
}

// waitingReturns lists the people who ask to be recognized on a new device, as reported by the people service.
// The meeting is shown even if the request fails.
func (v *Views) waitingReturns(ctx context.Context, ws, initiative string) []*peoplev1.Return {
	answer := &peoplev1.ReturnsResponse{}
	if err := bus.Request(ctx, v.conn, "people.returns", &peoplev1.ReturnsRequest{Workspace: ws, Initiative: initiative}, answer); err != nil {
		return nil
	}
	return answer.Returns
}

// namesakes numbers people with the same name in order of enrolment, if more than one of them is in the list at hand
// (among selects it, nil: everyone). A person has the same number in every list and sees it themselves. A short id
// would not do, because it reveals the person's constituency.
func namesakes(home *initiative.State, open opener, among func(participant string) bool) map[string]uint32 {
	type namesake struct {
		participant string
		number      uint32
	}
	count, listed := map[string]uint32{}, map[string][]namesake{}

	for _, m := range home.Members {
		name := sameName(open(m.Name))
		if name == "" {
			continue
		}
		if count[name]++; among == nil || among(m.Participant) {
			listed[name] = append(listed[name], namesake{m.Participant, count[name]})
		}
	}

	numbers := map[string]uint32{}
	for _, people := range listed {
		for _, p := range people {
			if len(people) > 1 {
				numbers[p.participant] = p.number
			}
		}
	}

	return numbers
}

// sameName normalizes a name for comparison: it ignores case and repeated spaces.
func sameName(name string) string { return strings.ToLower(strings.Join(strings.Fields(name), " ")) }
