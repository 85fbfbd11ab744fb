package aggregate_test

import (
	"testing"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	mergeSeats = &commandv1.MergeSeats{
		Workspace: "dsm", Initiative: "csm", Participant: "u1", With: "u2", Sessions: []string{s1},
	}
	splitSeats = &commandv1.SplitSeats{
		Workspace: "dsm", Initiative: "csm", Participant: "u1", From: "u2", Sessions: []string{s1},
	}
)

func (ledger *testLedger) seat(who string) session.Seat {
	for _, s := range ledger.aggregates[aggregate.Key{Kind: aggregate.Session, ID: s1}].Session.Seats {
		if s.Participant == who {
			return s
		}
	}
	return session.Seat{Left: true}
}

func sit(who string, offices ...eventv1.Office) *commandv1.SeatParticipants {
	return &commandv1.SeatParticipants{
		Workspace: "dsm", Session: s1, Seats: []*eventv1.ParticipantSeated{{Participant: who, Offices: offices}},
	}
}

// A person who took a seat only as the second participant is present as the first one after the merge, and again
// as the second one after the split.
func TestMergeSeats_KeepsThePersonInTheRoomOnce(t *testing.T) {
	t.Parallel()
	ledger := newMeeting(t)
	ledger.when(t, sit("u2", eventv1.Office_OFFICE_SECRETARY)).Accepted()
	ledger.when(t, mergeSeats).Accepted()

	if first, second := ledger.seat("u1"), ledger.seat("u2"); first.Left || len(first.Offices) != 1 || !second.Left ||
		second.MergedInto != "u1" {
		t.Fatalf("after the merge: got %+v and %+v, want the first present with the office of the second", first, second)
	}

	ledger.when(t, splitSeats).Accepted()
	if first, second := ledger.seat("u1"), ledger.seat("u2"); !first.Left || second.Left || second.MergedInto != "" {
		t.Errorf("after the split: got %+v and %+v, want only the second present", first, second)
	}
}

func TestMergeSeats_LeavesOneApprovalOfTheMinutes(t *testing.T) {
	t.Parallel()

	approve := func(who string) *commandv1.ApproveMinutes {
		return &commandv1.ApproveMinutes{Workspace: "dsm", Session: s1, Participant: who}
	}
	ledger := newMeeting(t)
	ledger.accept(t, seatAll("u1", "u2", "p1"), mergeSeats, closeSession, approve("u1"))
	ledger.when(t, approve("u2")).Refused("session/had-no-seat")

	// An earlier version recorded the duplicate's approval.
	meeting := ledger.minutes().Clone()
	meeting.Approvals = []session.Approval{{Participant: "u2", Seq: meeting.MinutesSeq + 1}}
	if meeting.MajorityApprovesWith("u1", meeting.MinutesSeq) {
		t.Error("MajorityApprovesWith = true for both ids of one of two people, want false")
	}
}

func TestMergeSeats_KeepsWordsAndTurn(t *testing.T) {
	t.Parallel()

	ledger := newMeeting(t)
	for _, who := range []string{"u1", "u2"} {
		ledger.when(t, sit(who)).Accepted()
	}

	ledger.when(t, &commandv1.AdmitItem{Workspace: "dsm", Item: "csm:i1", Reason: reason}).Accepted()
	ledger.when(t, &commandv1.SetAgenda{Workspace: "dsm", Session: s1, Items: []string{"csm:i1"}}).Accepted()
	ledger.when(t, &commandv1.SetCurrentItem{Workspace: "dsm", Session: s1, Item: "csm:i1"}).Accepted()
	ledger.when(t, &commandv1.RecordContributions{Workspace: "dsm", Item: "csm:i1", Session: s1,
		Contributions: []*commandv1.Contribution{{
			By: "u2", Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT, Text: reason,
		}}}).Accepted()

	for _, who := range []string{"u1", "u2"} {
		ledger.when(t, &commandv1.RaiseHand{Workspace: "dsm", Item: "csm:i1", Session: s1, Participant: who}).Accepted()
	}

	withdraw := &commandv1.WithdrawContribution{Workspace: "dsm", Item: "csm:i1", Session: s1, Number: 1, By: "u1"}
	ledger.when(t, withdraw).Refused("item/not-their-words")
	ledger.when(t, mergeSeats).Accepted()

	if hands := ledger.aggregates[aggregate.Key{Kind: aggregate.Item, ID: "csm:i1"}].Item.Floor(s1).Hands; len(hands) != 1 ||
		hands[0] != "u1" {
		t.Errorf("raised hands after the merge = %v, want [u1]", hands)
	}

	ledger.when(t, withdraw).Accepted()
}
