package views

import (
	"context"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider/decidertest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// room returns the session's only decision as sent to every client in the room.
func (h *house) room() *apiv1.DecisionView {
	h.t.Helper()
	view, err := h.views.getSession(context.Background(), &apiv1.GetSessionRequest{Workspace: "dsm", Session: "csm:s1", AtLeastSequence: h.seq, WithoutLists: true})
	if err != nil {
		h.t.Fatal(err)
	}
	return view.Items[0].Decisions[0]
}

// lines returns what the lists of an open vote contain about one person.
func (h *house) lines(who string) *apiv1.OwnLines {
	h.t.Helper()
	answer, err := h.views.getOwnBallots(context.Background(), &apiv1.GetOwnBallotsRequest{Workspace: "dsm", Session: "csm:s1", Participant: who, AtLeastSequence: h.seq})
	if err != nil {
		h.t.Fatal(err)
	}

	if len(answer.Lines) != 1 {
		h.t.Fatalf("lines of %d votes", len(answer.Lines))
	}

	return answer.Lines[0]
}

func TestSessionHasTurnoutAndPeopleTheirOwnEntry(t *testing.T) {
	t.Parallel()

	h := gathered(t)
	figures := func(when string, want *apiv1.TurnoutView) {
		t.Helper()
		d := h.room()
		if n := len(d.Electors) + len(d.PlannedElectors) + len(d.Ballots) + len(d.Advice) + len(d.Arrived); n != 0 {
			t.Errorf("%s: %d lines of people in %v", when, n, d)
		}
		if diff := decidertest.Differ(want, d.Turnout); diff != "" {
			t.Errorf("%s, wanted (-) and got (+):\n%s", when, diff)
		}
	}

	h.do(pose(d1), writeFor(d1, &eventv1.Charter{Rule: halfOrMore}, voters()...))
	figures("before the vote", &apiv1.TurnoutView{Voters: 3, Awaited: 3, Consulted: 1, Proxies: 1})
	h.do(&commandv1.OpenVoting{Workspace: "dsm", Decision: d1}, castIn(d1, ballot("u2", no), &eventv1.BallotCast{Participant: "p1", Choice: no, EnteredBy: "x1"}),
		&commandv1.GiveAdvice{Workspace: "dsm", Decision: d1, Advice: []*eventv1.AdviceGiven{{Participant: "f1", Advice: yes}}})
	figures("while it is open", &apiv1.TurnoutView{Voters: 3, Awaited: 1, Voted: 2, Consulted: 1, Advised: 1, Entered: 1, Proxies: 1})

	whole := h.decision(d1)
	for who, want := range map[string]*apiv1.OwnLines{
		// Her own entry, and that of the member whose proxy she holds.
		"u1": {Decision: d1, Electors: whole.Electors[:2], Ballots: whole.Ballots[:1]},
		"p1": {Decision: d1, Electors: whole.Electors[2:3], Ballots: whole.Ballots[1:]},
		"f1": {Decision: d1, Electors: whole.Electors[3:], Advice: whole.Advice},
		"x1": {Decision: d1},
		"":   {Decision: d1},
	} {
		if diff := decidertest.Differ(proto.Message(want), h.lines(who)); diff != "" {
			t.Errorf("lines of %q, wanted (-) and got (+):\n%s", who, diff)
		}
	}

	if whole.Turnout != nil || h.session().Items[0].Decisions[0].Turnout != nil {
		t.Error("who is told the lists is told the figures besides")
	}

	h.do(castIn(d1, ballot("u1", yes)), &commandv1.CloseVoting{Workspace: "dsm", Decision: d1})
	figures("after the close", nil)
}

func TestInitiativeWithoutListsIsUnchangedByBallots(t *testing.T) {
	t.Parallel()

	h := gathered(t)
	group := func(without bool) *apiv1.InitiativeView {
		t.Helper()
		view, err := h.views.getInitiative(context.Background(), &apiv1.GetInitiativeRequest{Workspace: "dsm", Initiative: "csm", AtLeastSequence: h.seq, WithoutLists: without})
		if err != nil {
			t.Fatal(err)
		}
		view.Sequence = 0 // live updates do not count it as a change
		return view
	}

	h.do(pose(d1), writeFor(d1, &eventv1.Charter{Rule: halfOrMore}, voters()...), &commandv1.OpenVoting{Workspace: "dsm", Decision: d1})
	followed, whole := group(true), group(false)
	if n := len(whole.Decisions[0].Awaited); n != 3 {
		t.Fatalf("%d people are awaited, want 3", n)
	}

	h.do(castIn(d1, ballot("u2", no)))
	if diff := decidertest.Differ(proto.Message(followed), group(true)); diff != "" {
		t.Errorf("a ballot changed what everybody follows, before (-) and after (+):\n%s", diff)
	}
	if n := len(group(false).Decisions[0].Awaited); n != 2 {
		t.Errorf("who asks for the lists reads %d people who are awaited, want 2", n)
	}
}

func TestGetInitiative_ReturnsOnlyRequestedPeople(t *testing.T) {
	t.Parallel()

	h := gathered(t)
	h.do(pose(d1))

	ask := func(people ...string) *apiv1.InitiativeView {
		t.Helper()
		view, err := h.views.getInitiative(context.Background(), &apiv1.GetInitiativeRequest{Workspace: "dsm", Initiative: "csm", AtLeastSequence: h.seq, People: people})
		if err != nil {
			t.Fatal(err)
		}
		return view
	}

	whole := ask()
	third := whole.Participants[2]
	want := &apiv1.InitiativeView{Sequence: whole.Sequence, Participants: []*apiv1.ParticipantView{third}}
	if diff := decidertest.Differ(proto.Message(want), ask(third.Participant, "nobody")); diff != "" {
		t.Errorf("one person, wanted (-) and got (+):\n%s", diff)
	}
}
