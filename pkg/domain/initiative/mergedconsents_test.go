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

func TestSplitSeats_GivesBothSeatsANoOfTheMerge(t *testing.T) {
	t.Parallel()

	merged := scenario(t).Given(opened, u1, u2, nameConsent("u1", true), nameConsent("u2", true), mergedTwo)
	merged.When(splitTwo).Then(splitAgain)
	merged.Given(ownNameConsent("u1", false)).When(splitTwo).Then(splitAgain, nameConsent("u2", false))

	refusedBefore := scenario(t).Given(opened, u1, u2, nameConsent("u1", false), nameConsent("u2", true), mergedTwo)
	refusedBefore.When(splitTwo).Then(splitAgain)
}

func TestSplitSeats_GivesNeitherSeatAYesOfTheMerge(t *testing.T) {
	t.Parallel()

	scenario(t).Given(opened, u1, u2, nameConsent("u1", false), mergedTwo, ownNameConsent("u1", true)).
		When(splitTwo).Then(splitAgain, nameConsent("u1", false))

	unasked := nameConsent("u1", false)
	unasked.Unasked = true
	scenario(t).Given(opened, u1, u2, mergedTwo, ownNameConsent("u1", true)).When(splitTwo).Then(splitAgain, unasked)
}

func TestSplitSeats_LetsAFacilitatorAskOnlyWhoDoesNotAnswerHerself(t *testing.T) {
	t.Parallel()

	split := decidertest.By(leader, splitAgain, nameConsent("u2", false))
	scenario(t).Given(opened, u1, u2, ownNameConsent("u2", true), mergedTwo, ownNameConsent("u1", false), split).
		When(enterYes("u2")).Refused("initiative/consent-of-another")
	scenario(t).Given(opened, u1, u2, mergedTwo, ownNameConsent("u1", false), split).
		When(enterYes("u2")).Then(nameConsent("u2", true))

	joinsOnHerPhone := decidertest.By(&eventv1.Actor{Participant: "u2", Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}, u2)
	listedAndPhone := scenario(t).Given(opened, u1, joinsOnHerPhone, mergedTwo, ownNameConsent("u1", false), split)
	listedAndPhone.When(enterYes("u2")).Refused("initiative/consent-of-another")
	listedAndPhone.When(enterYes("u1")).Then(nameConsent("u1", true))

	restored := decidertest.By(leader, splitAgain, nameConsent("u1", false))
	scenario(t).Given(opened, u1, u2, ownNameConsent("u1", false), mergedTwo, ownNameConsent("u1", true), restored).
		When(enterYes("u1")).Refused("initiative/consent-of-another")
}

func TestSplitSeats_KeepsTheRefusalOfAThirdSeat(t *testing.T) {
	t.Parallel()

	threeSeats := scenario(t).Given(opened, u1, u2, u3, ownNameConsent("u2", false), ownNameConsent("u3", false),
		decidertest.By(leader, mergedTwo, nameConsent("u1", false)), &eventv1.SeatsMerged{Participant: "u3", Into: "u1"})

	twoSeats := threeSeats.Given(splitAgain)
	twoSeats.When(enterYes("u1")).Refused("initiative/consent-of-another")
	twoSeats.Given(&eventv1.SeatsSplit{Participant: "u3", From: "u1"}).When(enterYes("u1")).Then(nameConsent("u1", true))

	saidYes := threeSeats.Given(ownNameConsent("u1", true))
	saidYes.When(splitTwo).Then(splitAgain, nameConsent("u1", false))
	saidYes.Given(decidertest.By(leader, splitAgain, nameConsent("u1", false))).
		When(enterYes("u1")).Refused("initiative/consent-of-another")
}

func TestSplitSeats_RemembersEveryNoOfTheMerge(t *testing.T) {
	t.Parallel()

	scenario(t).Given(opened, u1, u2, nameConsent("u1", true), nameConsent("u2", true), mergedTwo).
		Given(ownNameConsent("u1", false), ownNameConsent("u1", true)).
		When(splitTwo).Then(splitAgain, nameConsent("u1", false), nameConsent("u2", false))

	enterNo := decidertest.Asked(leader, &commandv1.StateConsents{
		Participant: "u1", Consents: []*eventv1.ConsentStated{nameConsent("u1", false)},
	})
	firstHasRefused := scenario(t).Given(opened, u1, u2, ownNameConsent("u1", false), nameConsent("u2", true), mergedTwo)
	firstHasRefused.When(enterNo).Then(nameConsent("u1", false))

	repeated := firstHasRefused.Given(decidertest.By(leader, nameConsent("u1", false)))
	repeated.When(enterNo).Then()
	repeated.When(enterYes("u1")).Refused("initiative/consent-of-another")
	repeated.When(splitTwo).Then(splitAgain, nameConsent("u2", false))
}

func TestSplitSeats_FollowsAChainOfMerges(t *testing.T) {
	t.Parallel()

	thirdIntoSecond := &eventv1.SeatsMerged{Participant: "u3", Into: "u2"}
	splitThird := &eventv1.SeatsSplit{Participant: "u3", From: "u1"}
	allAgree := scenario(t).Given(opened, u1, u2, u3, nameConsent("u1", true), nameConsent("u2", true), nameConsent("u3", true))

	allAgree.Given(ownNameConsent("u2", false), thirdIntoSecond, ownNameConsent("u2", true), mergedTwo, splitThird).
		When(splitTwo).Then(splitAgain, nameConsent("u2", false))
	allAgree.Given(thirdIntoSecond, ownNameConsent("u2", false), decidertest.By(leader, mergedTwo, nameConsent("u1", false))).
		When(&commandv1.SplitSeats{Participant: "u3", From: "u1"}).Then(splitThird, nameConsent("u3", false))
}
