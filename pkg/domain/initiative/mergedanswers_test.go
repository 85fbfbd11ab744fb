package initiative_test

import (
	"testing"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/initiative"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	leader = &eventv1.Actor{Participant: "p1", Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	u3     = &eventv1.ParticipantEnrolled{Participant: "u3", Ref: sealed}
)

func nameConsent(participant string, given bool) *eventv1.ConsentStated {
	return &eventv1.ConsentStated{Participant: participant, Consent: initiative.NameInMinutes, Given: given, Version: 3}
}

func ownNameConsent(participant string, given bool) *eventv1.Commit {
	member := &eventv1.Actor{Participant: participant, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}
	return decidertest.By(member, nameConsent(participant, given))
}

func enterYes(participant string) *commandv1.Command {
	return decidertest.Asked(leader, &commandv1.StateConsents{
		Participant: participant, Consents: []*eventv1.ConsentStated{nameConsent(participant, true)},
	})
}

// onSecondPhone is the member u1, signed in with her seat u2.
var onSecondPhone = &eventv1.Actor{Participant: "u1", Seat: "u2", Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}

func TestAnswerStaysUnderTheSeatThatGaveIt(t *testing.T) {
	t.Parallel()

	no := decidertest.Asked(onSecondPhone, &commandv1.StateConsents{
		Participant: "u1", Consents: []*eventv1.ConsentStated{nameConsent("u1", false)},
	})
	scenario(t).Given(opened, u1, u2, mergedTwo).When(no).Then(nameConsent("u2", false))
	scenario(t).Given(opened, u1, u2, ownNameConsent("u1", false), mergedTwo).When(no).Then(nameConsent("u2", false))

	scenario(t).Given(opened, u1, u2, mergedTwo).
		When(decidertest.Asked(onSecondPhone, &commandv1.DeclareCapacity{Participant: "u1", Constituency: "psw"})).
		Then(&eventv1.CapacityDeclared{Participant: "u2", Constituency: "psw"})
}

func TestFacilitatorCannotReverseTheOtherSeatsNo(t *testing.T) {
	t.Parallel()

	scenario(t).Given(opened, u1, u2, ownNameConsent("u2", false), mergedTwo).
		When(enterYes("u1")).Refused("initiative/consent-of-another")
	scenario(t).Given(opened, u1, u2, ownNameConsent("u2", false), mergedTwo, splitAgain).
		When(enterYes("u1")).Then(nameConsent("u1", true))
}

func TestOnlyTheSeatOfASideShowsIt(t *testing.T) {
	t.Parallel()

	show := func(participant string) *eventv1.ConsentStated {
		return &eventv1.ConsentStated{Participant: participant, Consent: initiative.CapacityBesideName, Given: true}
	}
	command := decidertest.Asked(onSecondPhone, &commandv1.StateConsents{Participant: "u1", Consents: []*eventv1.ConsentStated{show("")}})
	restated := decidertest.By(onSecondPhone, &eventv1.CapacityDeclared{Participant: "u2", Constituency: "user"})

	scenario(t).Given(opened, u1, u2, mergedTwo).When(command).Refused("initiative/side-of-other-seat")
	scenario(t).Given(opened, u1, u2, mergedTwo, restated).When(command).Then(show("u2"))
}

// Up to version 2.0.0 both browsers answered under the first seat, and a merge copied the second seat's refusals there.
func TestEarlierMergesKeepEveryRefusal(t *testing.T) {
	t.Parallel()

	mergedWithCopy := decidertest.By(leader, mergedTwo, nameConsent("u1", false))
	scenario(t).Given(opened, u1, u2, ownNameConsent("u2", false), mergedWithCopy).
		When(enterYes("u1")).Refused("initiative/consent-of-another")

	s := scenario(t).Given(opened, u1, u2, ownNameConsent("u1", true), ownNameConsent("u2", false), mergedWithCopy, splitAgain).State()
	if s.SaysNo("u1", initiative.NameInMinutes) || !s.SaysNo("u2", initiative.NameInMinutes) {
		t.Error("after the split, want only the second seat to refuse")
	}

	s = scenario(t).Given(opened, u1, u2, ownNameConsent("u2", true), mergedTwo, ownNameConsent("u1", false), splitAgain).State()
	if !s.SaysNo("u1", initiative.NameInMinutes) || !s.SaysNo("u2", initiative.NameInMinutes) {
		t.Error("after a no that either browser may have given, want both seats to refuse")
	}
}
