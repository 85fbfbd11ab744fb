package aggregate_test

import (
	"testing"

	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/initiative"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func agreesToBeAdded(participant string) *commandv1.CorrectAttendance {
	cmd := cameFor(participant, 0)
	cmd.ByOutcome.AcceptsShownSide = true
	return cmd
}

func TestForgottenMemberWhoAgreesIsAdded(t *testing.T) {
	t.Parallel()

	showsSide := func(isGiven bool) *commandv1.StateConsents {
		return &commandv1.StateConsents{
			Workspace: "dsm", Initiative: "csm", Participant: "u1",
			Consents: []*eventv1.ConsentStated{{Consent: initiative.CapacityBesideName, Given: isGiven}},
		}
	}
	e := newEvening(t, members("u1", "f1", "p1"), "f1", "p1")
	e.must(hoursAgo(2, agreement(groupDecides)), hoursAgo(1, closeEvening), showsSide(false))
	_, events, err := e.decide(decidertest.Asked(noteTaker, agreesToBeAdded("u1")))
	if err != nil || !events[0].GetAttendanceCorrected().GetAcceptsShownSide() {
		t.Errorf("got %v and %v, want a correction that records his agreement", events, err)
	}

	himself := &eventv1.Actor{Participant: "u1", Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}
	e.must(decidertest.Asked(himself, showsSide(false)))
	e.try(t, agreesToBeAdded("u1")).Refused("decision/side-kept-private")

	e.must(decidertest.Asked(himself, showsSide(true)), &commandv1.ReopenSession{Workspace: "dsm", Session: first})
	e.try(t, byStandIn(writtenIn(first, 0, agreesToBeAdded("u1")))).Refused("decision/stand-in-picks-present")
	if e.must(agreesToBeAdded("u1")); !e.decision(d1).ElectorOf("u1").GetPresent() {
		t.Error("he does not count in the agreement")
	}
}

func TestAgreeingAddsNoOneWhereSidesCount(t *testing.T) {
	t.Parallel()

	needsFamily := &eventv1.Quorum{Constituencies: map[string]uint32{"family": 1}}
	e := newEvening(t, members("u1", "f1", "p1"), "f1", "p1")
	e.must(&commandv1.SetStandingRule{
		Workspace: "dsm", Initiative: "csm", Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_AGREEMENT, Quorum: needsFamily},
		Source: sealedAs("statute"),
	}, hoursAgo(2, agreement(groupDecides)), hoursAgo(1, closeEvening))
	e.try(t, agreesToBeAdded("u1")).Refused("decision/side-counted")
}
