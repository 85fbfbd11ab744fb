package voting_test

import (
	"testing"

	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/viewstest"
)

func roomDecision(server *viewstest.Server) *apiv1.DecisionView {
	return viewstest.Call(server, query.GetSession, &apiv1.GetSessionRequest{
		Workspace: "dsm", Session: "csm:s1", AtLeastSequence: server.Seq, WithoutLists: true,
	}).Items[0].Decisions[0]
}

// ownLines returns what the lists of open votes contain about one person.
func ownLines(server *viewstest.Server, who string) []*apiv1.OwnLines {
	req := &apiv1.GetOwnBallotsRequest{Workspace: "dsm", Session: "csm:s1", Participant: who, AtLeastSequence: server.Seq}
	return viewstest.Call(server, query.GetOwnBallots, req).Lines
}

func TestSessionHasTurnoutAndPeopleTheirOwnEntry(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	checkTurnout := func(when string, want *apiv1.TurnoutView) {
		t.Helper()
		d := roomDecision(server)
		viewstest.Equal(t, "entries of people "+when,
			len(d.Electors)+len(d.PlannedElectors)+len(d.Ballots)+len(d.Advice)+len(d.Arrived), 0)
		viewstest.Equal(t, "turnout "+when, d.Turnout, want)
	}

	server.Do(pose(d1), writeCharter(d1, &eventv1.Charter{Rule: majorityWithQuorum}, voters()...))
	checkTurnout("before the vote", &apiv1.TurnoutView{Voters: 3, Awaited: 3, Consulted: 1, Proxies: 1})
	server.Do(&commandv1.OpenVoting{Workspace: "dsm", Decision: d1},
		viewstest.Cast(d1, viewstest.Ballot("u2", no), &eventv1.BallotCast{Participant: "p1", Choice: no, EnteredBy: "x1"}),
		&commandv1.GiveAdvice{Workspace: "dsm", Decision: d1, Advice: []*eventv1.AdviceGiven{
			{Participant: "f1", Advice: yes},
		}})
	checkTurnout("while it is open", &apiv1.TurnoutView{
		Voters: 3, Awaited: 1, Voted: 2, Consulted: 1, Advised: 1, Entered: 1, Proxies: 1,
	})

	whole := getDecision(server, d1)
	for who, want := range map[string]*apiv1.OwnLines{
		// Her own entry, and that of the member whose proxy she holds.
		"u1": {Decision: d1, Electors: whole.Electors[:2], Ballots: whole.Ballots[:1]},
		"p1": {Decision: d1, Electors: whole.Electors[2:3], Ballots: whole.Ballots[1:]},
		"f1": {Decision: d1, Electors: whole.Electors[3:], Advice: whole.Advice},
		"x1": {Decision: d1},
		"":   {Decision: d1},
	} {
		viewstest.Equal(t, "own lines of "+who, ownLines(server, who), []*apiv1.OwnLines{want})
	}

	viewstest.Equal(t, "turnout in the decision with lists", whole.Turnout, nil)
	viewstest.Equal(t, "turnout in the session with lists", server.Session().Items[0].Decisions[0].Turnout, nil)

	server.Do(viewstest.Cast(d1, viewstest.Ballot("u1", yes)), &commandv1.CloseVoting{Workspace: "dsm", Decision: d1})
	checkTurnout("after the close", nil)
}

func TestInitiativeWithoutListsIsUnchangedByBallots(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	getInitiative := func(withoutLists bool) *apiv1.InitiativeView {
		t.Helper()
		view := viewstest.Call(
			server, query.GetInitiative,
			&apiv1.GetInitiativeRequest{
				Workspace: "dsm", Initiative: "csm", AtLeastSequence: server.Seq, WithoutLists: withoutLists,
			},
		)
		view.Sequence = 0 // live updates do not count it as a change
		return view
	}

	server.Do(pose(d1), writeCharter(d1, &eventv1.Charter{Rule: majorityWithQuorum}, voters()...),
		&commandv1.OpenVoting{Workspace: "dsm", Decision: d1})
	followed, whole := getInitiative(true), getInitiative(false)
	if n := len(whole.Decisions[0].Awaited); n != 3 {
		t.Fatalf("%d people are awaited, want 3", n)
	}

	server.Do(viewstest.Cast(d1, viewstest.Ballot("u2", no)))
	viewstest.Equal(t, "initiative without lists after a ballot", getInitiative(true), followed)
	viewstest.Equal(t, "awaited people after a ballot", len(getInitiative(false).Decisions[0].Awaited), 2)
}

func TestGetInitiative_ReturnsOnlyRequestedPeople(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	server.Do(pose(d1))

	getPeople := func(people ...string) *apiv1.InitiativeView {
		t.Helper()
		return viewstest.Call(server, query.GetInitiative,
			&apiv1.GetInitiativeRequest{Workspace: "dsm", Initiative: "csm", AtLeastSequence: server.Seq, People: people})
	}

	whole := getPeople()
	third := whole.Participants[2]
	want := &apiv1.InitiativeView{Sequence: whole.Sequence, Participants: []*apiv1.ParticipantView{third}}
	viewstest.Equal(t, "initiative with one person", getPeople(third.Participant, "stranger"), want)
}
