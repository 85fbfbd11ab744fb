package store_test

import (
	"context"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/initiative"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/viewstest"
)

func TestReleased_RestrictsOnlyMembers(t *testing.T) {
	t.Parallel()

	member := bus.ForMember(t.Context(), "u1")
	viewstest.Equal(t, "an evaluator", store.Released(t.Context(), "waits"), "TRUE")
	viewstest.Equal(t, "an evaluator under AllSides", store.Released(store.AllSides(t.Context()), "waits"), "TRUE")
	viewstest.Equal(t, "a member", store.Released(member, "waits"), "NOT waits")
	viewstest.Equal(t, "a member under AllSides", store.Released(store.AllSides(member), "waits"), "NOT waits")
}

func TestFiguresOfRaisedHandsWaitForTheClose(t *testing.T) {
	t.Parallel()

	const hands, formal = "csm:s1:hands", "csm:s1:formal"
	bySides := &eventv1.Rule{
		Method:         eventv1.Method_METHOD_CONSTITUENCIES,
		Constituencies: []*eventv1.ConstituencyRule{{Of: []string{"user"}}, {Of: []string{"professional"}}},
	}
	server := viewstest.Meeting(t)
	server.Do(
		&commandv1.SetStandingRule{Workspace: "dsm", Initiative: "csm", Rule: bySides, Source: viewstest.Sealed("s")},
		decidertest.Asked(&eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}, &commandv1.RecordAgreement{
			Workspace: "dsm", Decision: hands, Item: "csm:i1", Wording: viewstest.Sealed("w"),
			LastWord: eventv1.LastWord_LAST_WORD_GROUP, Hands: &commandv1.ShowOfHands{Against: []string{"u1"}},
		}))
	server.Decide("formal", bySides, []*eventv1.Elector{viewstest.Voter("u1", "user"), viewstest.Voter("p1", "professional")}, nil)

	getsFigures := func(reader context.Context, id string) bool {
		vote, err := server.CatchUp("dsm").Get(reader, aggregate.Decision, id)
		if err != nil {
			t.Fatal(err)
		}
		return vote.Release() != nil
	}

	member := bus.ForMember(t.Context(), "u1")
	viewstest.Equal(t, "an evaluator gets those of the hands", getsFigures(t.Context(), hands), true)
	viewstest.Equal(t, "a member gets those of a formal vote", getsFigures(member, formal), true)
	viewstest.Equal(t, "a member gets those of the hands", getsFigures(member, hands), false)

	server.Do(&commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"})
	viewstest.Equal(t, "a member gets those of the hands after the close", getsFigures(member, hands), true)
}

func TestWithdrawnConsentHidesTheSideInThePast(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t)
	server.UseLastCommitTime()
	showSide := func(participant string, given bool) *commandv1.Command {
		consents := []*eventv1.ConsentStated{{Consent: initiative.CapacityBesideName, Version: 1, Given: given}}
		return viewstest.As(participant,
			&commandv1.StateConsents{Workspace: "dsm", Initiative: "csm", Participant: participant, Consents: consents})
	}
	server.Do(showSide("p1", true), showSide("f1", true))
	beforeWithdrawal := timestamppb.New(server.Now)
	server.Do(showSide("p1", false))
	server.CatchUp("dsm")

	past, release, err := server.Store.AsKnownAt(t.Context(), "dsm", beforeWithdrawal)
	if err != nil {
		t.Fatal(err)
	}
	defer release()
	ws, err := past.Workspace(t.Context(), "dsm", store.Freshness{})
	if err != nil {
		t.Fatal(err)
	}
	group, err := ws.Get(bus.ForMember(t.Context(), "u1"), aggregate.Initiative, "csm")
	if err != nil {
		t.Fatal(err)
	}

	var shown []string
	for _, member := range group.Initiative.Members {
		if member.Constituency != "" {
			shown = append(shown, member.Participant)
		}
	}
	viewstest.Equal(t, "members whose side u1 reads", shown, []string{"u1", "f1"})
}
