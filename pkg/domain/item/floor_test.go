package item_test

import (
	"slices"
	"testing"
	"time"

	"tavolo/pkg/domain/decider/decidertest"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func handRaised(who string) *eventv1.HandRaised {
	return &eventv1.HandRaised{Session: "a:s1", Participant: who}
}

func handLowered(who string) *eventv1.HandLowered {
	return &eventv1.HandLowered{Session: "a:s1", Participant: who}
}

func floorGiven(who string) *eventv1.FloorGiven {
	return &eventv1.FloorGiven{Session: "a:s1", Participant: who}
}

func floorReturned(who string, contribution uint32) *eventv1.FloorReturned {
	return &eventv1.FloorReturned{Session: "a:s1", Participant: who, Contribution: contribution}
}

func raiseHand(who string) *commandv1.RaiseHand {
	return &commandv1.RaiseHand{Session: "a:s1", Participant: who}
}

func giveFloor(who string) *commandv1.GiveFloor {
	return &commandv1.GiveFloor{Session: "a:s1", Participant: who}
}

func returnFloor(who string) *commandv1.ReturnFloor {
	return &commandv1.ReturnFloor{Session: "a:s1", Participant: who}
}

func eventBefore(d time.Duration, fact *eventv1.FloorGiven) *eventv1.Event {
	return decidertest.At(decidertest.Now.Add(-d), fact)
}

func TestHandIsRaisedOnce(t *testing.T) {
	t.Parallel()
	given := scenario(t).Given(proposed)
	given.When(raiseHand("u1")).Then(handRaised("u1"))
	given.Given(handRaised("u1")).When(raiseHand("u1")).Then()
	given.Given(handRaised("u1")).When(raiseHand("u2")).Then(handRaised("u2"))
	given.Given(floorGiven("u1")).When(raiseHand("u1")).Then()
	given.Given(handRaised("u1"), handLowered("u1")).When(raiseHand("u1")).Then(handRaised("u1"))
	given.Given(handRaised("u1")).When(&commandv1.RaiseHand{Session: "a:s2", Participant: "u1"}).Then(&eventv1.HandRaised{Session: "a:s2", Participant: "u1"})
	given.When(raiseHand("x9")).Refused("item/not-enrolled")
	given.When(raiseHand("")).Refused("item/nobody-named")
	given.Given(withdrawn).When(raiseHand("u1")).Refused("item/not-on-any-agenda")
	scenario(t).When(raiseHand("u1")).Refused("item/unknown")
}

func TestLoweringALoweredHandChangesNothing(t *testing.T) {
	t.Parallel()
	lower := &commandv1.LowerHand{Session: "a:s1", Participant: "u1"}
	scenario(t).Given(proposed, handRaised("u1")).When(lower).Then(handLowered("u1"))
	scenario(t).Given(proposed).When(lower).Then()
	scenario(t).Given(proposed, handRaised("u1"), floorGiven("u1")).When(lower).Then()
}

func TestOnePersonSpeaksAtATime(t *testing.T) {
	t.Parallel()
	given := scenario(t).Given(proposed)
	given.When(giveFloor("u1")).Then(floorGiven("u1")) // without a raised hand
	given.Given(floorGiven("u1")).When(giveFloor("u1")).Then()
	given.Given(floorGiven("u1")).When(giveFloor("u2")).Refused("item/floor-taken")
	given.Given(floorGiven("u1"), floorReturned("u1", 0)).When(giveFloor("u2")).Then(floorGiven("u2"))
	given.Given(floorGiven("u1")).When(&commandv1.GiveFloor{Session: "a:s2", Participant: "u2"}).Then(&eventv1.FloorGiven{Session: "a:s2", Participant: "u2"})
	given.When(giveFloor("x9")).Refused("item/not-enrolled")
	given.When(giveFloor("")).Refused("item/nobody-named")
	given.Given(refused).When(giveFloor("u1")).Refused("item/not-on-any-agenda")
}

func TestSpeakerLeavesTheListOfHands(t *testing.T) {
	t.Parallel()
	s := scenario(t).Given(proposed, handRaised("u1"), handRaised("u2"), eventBefore(time.Minute, floorGiven("u1"))).State()
	f := s.Floor("a:s1")
	if f.Speaking != "u1" || !f.Since.Equal(decidertest.Now.Add(-time.Minute)) || !slices.Equal(f.Hands, []string{"u2"}) {
		t.Errorf("floor = %+v, want u1 speaking for a minute and the hand of u2", f)
	}
	if f := s.Floor("a:s2"); f.Speaking != "" || len(f.Hands) != 0 {
		t.Errorf("floor of another session = %+v, want it empty", f)
	}
}

func TestRefusedOrWithdrawnItemHasNoFloor(t *testing.T) {
	t.Parallel()
	for _, ending := range []*eventv1.Event{decidertest.At(decidertest.Now, withdrawn), decidertest.At(decidertest.Now, refused)} {
		given := scenario(t).Given(proposed, floorGiven("u1"), handRaised("u2"), ending)
		if f := given.State().Floor("a:s1"); f.Speaking != "" || len(f.Hands) != 0 {
			t.Errorf("floor after %s = %+v, want it empty", ending.Name(), f)
		}
		given.When(returnFloor("u1")).Then()
	}
}

// The turn and its contribution are in the same commit.
func TestTurnBecomesAContributionWithItsDuration(t *testing.T) {
	t.Parallel()

	turn := func(number, seconds uint32) *eventv1.ContributionRecorded {
		return &eventv1.ContributionRecorded{Session: "a:s1", Number: number, By: "u1", Kind: statement, Seconds: seconds}
	}

	for length, seconds := range map[time.Duration]uint32{
		0: 1, -time.Hour: 1, 400 * time.Millisecond: 1, 90 * time.Second: 90, 90*time.Second + 500*time.Millisecond: 91, 4 * time.Hour: 14400, 5 * time.Hour: 14400,
	} {
		scenario(t).Given(
			proposed, recorded("a:s1", 1), recorded("a:s2", 1), eventBefore(length, floorGiven("u1")),
		).When(returnFloor("u1")).Then(floorReturned("u1", 2), turn(2, seconds))
	}

	given := scenario(t).Given(proposed, eventBefore(time.Minute, floorGiven("u1")))
	withDetails := &commandv1.ReturnFloor{Session: "a:s1", Participant: "u1", Kind: advice, Text: words, EnteredBy: "u2", Seconds: 75}
	given.When(withDetails).Then(floorReturned("u1", 1), &eventv1.ContributionRecorded{Session: "a:s1", Number: 1, By: "u1", Kind: advice, Text: sealed, EnteredBy: "u2", Seconds: 75})
	given.When(&commandv1.ReturnFloor{Session: "a:s1", Participant: "u1", Seconds: 14400}).Then(floorReturned("u1", 1), turn(1, 14400))
	given.When(&commandv1.ReturnFloor{Session: "a:s1", Participant: "u1", Seconds: 14401}).Refused("item/turn-too-long")
	given.When(&commandv1.ReturnFloor{Session: "a:s1", Participant: "u1", EnteredBy: "x9"}).Refused("item/not-enrolled")
}

func TestTurnByMistakeLeavesNoContribution(t *testing.T) {
	t.Parallel()
	mistaken := &commandv1.ReturnFloor{Session: "a:s1", Participant: "u1", Mistaken: true, Seconds: 30}
	scenario(t).Given(proposed, floorGiven("u1")).When(mistaken).Then(floorReturned("u1", 0))
	if s := scenario(t).Given(proposed, floorGiven("u1"), floorReturned("u1", 0)).State(); s.Floor("a:s1").Speaking != "" || len(s.Contributions) != 0 {
		t.Errorf("got the floor %+v and the contributions %v, want neither", s.Floor("a:s1"), s.Contributions)
	}
}

// The facilitator ends a turn just before the speaker does.
func TestReturnFloor_TurnHasEnded(t *testing.T) {
	t.Parallel()
	ended := scenario(t).Given(proposed, floorGiven("u1"), floorReturned("u1", 1), recorded("a:s1", 1))
	ended.When(returnFloor("u1")).Then()
	ended.When(&commandv1.ReturnFloor{Session: "a:s1", Participant: "u1", Kind: advice, Text: words}).
		Then(&eventv1.ContributionRecorded{Session: "a:s1", Number: 2, By: "u1", Kind: advice, Text: sealed})
	ended.When(&commandv1.ReturnFloor{Session: "a:s1", Participant: "u1", Text: words, Mistaken: true}).Then()
	scenario(t).Given(proposed, floorGiven("u1")).When(returnFloor("u2")).Then()
	scenario(t).Given(proposed, floorGiven("u1")).When(&commandv1.ReturnFloor{Session: "a:s2", Participant: "u1"}).Then()
	scenario(t).Given(proposed, floorGiven("u1")).When(returnFloor("")).Refused("item/not-speaking")
}
