package decision_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider/decidertest"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func afterWaiting(waited time.Duration, cmd *commandv1.Command) *commandv1.Command {
	cmd.WaitedMs = uint64(waited.Milliseconds())
	return cmd
}

// chosenAgo is a choice that is recorded now.
func chosenAgo(waited time.Duration, choice proto.Message) *eventv1.Event {
	event := decidertest.At(decidertest.Now, choice)
	event.ChosenAt = timestamppb.New(decidertest.Now.Add(-waited))
	return event
}

func TestWaitingBallotNeverReplacesALaterChoice(t *testing.T) {
	t.Parallel()
	room := given(t, charter(simple), open(voter("u1"), voter("u2", away, proxyTo("u1")), voter("p1")))
	minuteAgo := decidertest.Now.Add(-time.Minute)

	for name, test := range map[string]struct {
		later         *eventv1.Actor
		sender, voter string
	}{
		"her other phone":         {participantActor("u1"), "u1", "u1"},
		"the facilitator's entry": {facilitatorActor, "u1", "u1"},
		"her proxy's other phone": {participantActor("u1"), "u1", "u2"},
	} {
		t.Run(name, func(t *testing.T) {
			voted := room.Given(decidertest.By(test.later, decidertest.At(minuteAgo, ballot(test.voter, no))))
			cast := func(waited time.Duration, choice eventv1.Choice) decidertest.Outcome {
				return voted.When(afterWaiting(waited, asParticipant(test.sender, castFor(ballot(test.voter, choice)))))
			}

			cast(time.Minute+time.Millisecond, yes).Refused("decision/overtaken")
			cast(time.Minute+time.Millisecond, no).Refused("decision/overtaken") // the refusal tells no choice
			cast(time.Minute, yes).Then(chosenAgo(time.Minute, ballot(test.voter, yes)))
			cast(0, yes).Then(ballot(test.voter, yes))
		})
	}
}

func TestLaterOfTwoWaitingBallotsCounts(t *testing.T) {
	t.Parallel()
	arrivedFirst := decidertest.By(participantActor("u1"), chosenAgo(5*time.Minute, ballot("u1", no)))
	voted := given(t, charter(simple), open(voter("u1"))).Given(arrivedFirst)
	inFavour := func() *commandv1.Command { return asParticipant("u1", castFor(ballot("u1", yes))) }

	voted.When(afterWaiting(4*time.Minute, inFavour())).Then(chosenAgo(4*time.Minute, ballot("u1", yes)))
	voted.When(afterWaiting(6*time.Minute, inFavour())).Refused("decision/overtaken")
}

func TestWaitingAdviceNeverReplacesLaterAdvice(t *testing.T) {
	t.Parallel()
	advice := &eventv1.AdviceGiven{Participant: "f1", Advice: yes}
	advised := given(t, charter(simple), open(voter("u1"), voter("f1", withStanding(consulted)))).
		Given(decidertest.By(participantActor("f1"), chosenAgo(time.Minute, advice)))
	give := func() *commandv1.Command {
		return asParticipant("f1", &commandv1.GiveAdvice{Advice: []*eventv1.AdviceGiven{advice}})
	}

	advised.When(afterWaiting(time.Hour, give())).Refused("decision/overtaken")
	advised.When(afterWaiting(time.Second, give())).Then(chosenAgo(time.Second, advice))
}

func TestAgeGetsNoBallotPastTheClose(t *testing.T) {
	t.Parallel()
	late := afterWaiting(time.Hour, asParticipant("u1", castFor(ballot("u1", yes))))
	given(t, charter(simple), open(voter("u1")), closed).When(late).Refused("decision/not-open")

	deadline := timestamppb.New(decidertest.Now.Add(-time.Minute))
	expired := given(t, charter(simple), &eventv1.VotingOpened{Electors: voters("u1"), ClosesAt: deadline})
	expired.When(late).Refused("decision/too-late")
}

func TestOnlyReplacementsAreCountedAsReplaced(t *testing.T) {
	t.Parallel()
	voted := given(t, charter(simple), open(voters("u1", "u2")...), ballot("u1", yes), ballot("u2", yes), ballot("u1", no))
	if got := voted.State().ReplacedBallots; got != 1 {
		t.Errorf("ReplacedBallots = %d, want 1", got)
	}
}
