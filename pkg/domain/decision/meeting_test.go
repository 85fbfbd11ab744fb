package decision_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	facilitatorActor = &eventv1.Actor{Participant: "p1", Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	importer         = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_IMPORT}
	clerk            = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_CLERK}
	cancel           = &commandv1.CancelVoting{Reason: words}
)

func participantActor(id string) *eventv1.Actor {
	return &eventv1.Actor{Participant: id, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}
}

// afterMeeting decides commands after the meeting has ended, as the ledger does.
func afterMeeting(t *testing.T, facts ...proto.Message) decidertest.Scenario[decision.State] {
	return decidertest.For(t, decidertest.Rules[decision.State]{
		Decide: func(s *decision.State, cmd *commandv1.Command) ([]*eventv1.Event, error) {
			if err := decision.CheckMeetingNotEnded(s, decision.Meeting{Over: true}, cmd); err != nil {
				return nil, err
			}
			return decision.DecideIn(s, cmd, decision.Room{Roll: roll}, decidertest.Now)
		},
		Evolve: decision.Evolve,
	}).Given(facts...)
}

func TestNothingIsPosedOpenedOrVotedOnceTheMeetingIsOver(t *testing.T) {
	t.Parallel()
	afterMeeting(t).When(asFacilitator(pose)).Refused("decision/meeting-over")
	begun := afterMeeting(t, posed, charter(simple))
	begun.When(asFacilitator(openWith(voter("u1")))).Refused("decision/meeting-over")
	voting := begun.Given(open(voters("u1", "u2")...), ballot("u1", yes))

	for _, command := range []proto.Message{castFor(ballot("u2", no)), &commandv1.GiveAdvice{}, &commandv1.ReportTally{}, &commandv1.ClaimConsensus{Outcome: adopted}, &commandv1.NotePresence{Participant: "u2"},
		&commandv1.BeginRound{Round: eventv1.Round_ROUND_CONSENT}, &commandv1.AmendProposal{Text: words}, &commandv1.RecordAct{Act: &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED, Objector: "u2"}}} {
		voting.When(asFacilitator(command)).Refused("decision/meeting-over")
		voting.When(decidertest.Asked(&eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_OPERATOR}, command)).Refused("decision/meeting-over")
	}

	voting.When(asFacilitator(closeVoting)).Then(closed) // the ballots cast so far are counted
	voting.When(asFacilitator(cancel)).Then(&eventv1.VotingCancelled{Reason: sealed})
}

func TestAVoteWithAClosingTimeOfItsOwnGoesOnAfterTheMeeting(t *testing.T) {
	t.Parallel()
	until := timestamppb.New(decidertest.Now.Add(time.Hour))
	voting := afterMeeting(t, posed, charter(simple), &eventv1.VotingOpened{Electors: voters("u1", "u2"), ClosesAt: until})
	voting.When(asParticipant("u2", castFor(ballot("u2", no)))).Then(ballot("u2", no))
	voting.When(decidertest.Asked(clerk, closeVoting)).Then(&eventv1.VotingClosed{Outcome: undecided, Reason: notAnswered, Tally: &eventv1.Tally{}, ByDeadline: true})

	if voting.State().Stop() != nil {
		t.Error("Stop returns an event for a vote with its own closing time, want nil")
	}
}

func TestImportWorksAfterTheMeeting(t *testing.T) {
	t.Parallel()
	afterMeeting(t).When(decidertest.Asked(importer, pose)).Then(posed)
	afterMeeting(t, posed).When(decidertest.Asked(importer, openWith(voter("u1")))).Then(open(voter("u1")))
}

func TestMeetingEndStopsVoteUntilReopened(t *testing.T) {
	t.Parallel()

	voting := given(t, charter(simple), open(voters("u1", "u2")...), ballot("u1", yes))
	if _, stops := voting.State().Stop().(*eventv1.VotingStopped); !stops || voting.State().Resume() != nil {
		t.Fatal("an open vote lacks its Stop event or has a Resume event, want only the first")
	}

	stopped := voting.Given(&eventv1.VotingStopped{})
	stopped.When(castFor(ballot("u2", no))).Refused("decision/meeting-over")
	stopped.When(closeVoting).Then(closed)

	if s := stopped.State(); s.MayVote("u2", decidertest.Now) || len(s.Awaited()) > 0 || s.Stop() != nil {
		t.Errorf("stopped vote: got the awaited voters %v and Stop = %v, want neither, and no ballots accepted", s.Awaited(), s.Stop())
	}
	if _, resumes := stopped.State().Resume().(*eventv1.VotingResumed); !resumes {
		t.Fatalf("Resume = %v, want VotingResumed", stopped.State().Resume())
	}

	stopped.Given(&eventv1.VotingResumed{}).When(castFor(ballot("u2", no))).Then(ballot("u2", no))
	if given(t, open(), closed).State().Stop() != nil {
		t.Error("Stop returns an event for a closed vote, want nil")
	}
}

func TestAVoteOpenedByMistakeIsCancelledWhileItsResultIsUnknown(t *testing.T) {
	t.Parallel()

	voting := given(t, charter(simple), open(voters("u1", "u2")...), ballot("u1", yes))
	voting.When(cancel).Then(&eventv1.VotingCancelled{Reason: sealed})
	voting.When(&commandv1.CancelVoting{}).Refused("decision/reason-missing")
	voting.Given(closed).When(cancel).Refused("decision/result-known")
	voting.Given(&eventv1.ConsensusClaimed{Outcome: adopted}).When(cancel).Refused("decision/result-known")
	given(t).When(cancel).Refused("decision/not-open")
	cancelled := voting.Given(&eventv1.VotingCancelled{Reason: sealed})
	cancelled.When(cancel).Then()
	cancelled.When(closeVoting).Refused("decision/cancelled")
	cancelled.When(castFor(ballot("u2", yes))).Refused("decision/cancelled")

	s := cancelled.State()
	if s.Phase != decision.Cancelled || s.Outcome != 0 || s.Final() != 0 || s.Ballots != nil || s.CancelledBecause.Sealed == nil || s.Charter == nil || len(s.Electors) != 2 {
		t.Errorf("state = %+v, want it cancelled with reason, charter and electors, but no ballots or outcome", s)
	}
}

func TestCancelVoting_RefusedOnceTotalsAreKnown(t *testing.T) {
	t.Parallel()
	secret := &eventv1.CharterWritten{Charter: &eventv1.Charter{Secret: true, Rule: simple}}
	given(t, secret, open(voters("u1")...), &eventv1.TallyReported{Total: &eventv1.Tally{Against: 1}, TookPart: []string{"u1"}}).When(cancel).Refused("decision/result-known")
}

func TestAQuestionThatWasOnlyBegunIsThrownAway(t *testing.T) {
	t.Parallel()
	given(t, charter(simple)).When(&commandv1.StrikeDecision{}).Then(&eventv1.DecisionStruck{})
	given(t, charter(simple), open()).When(&commandv1.StrikeDecision{}).Refused("decision/reason-missing")
}

func TestAQuestionThatWasOnlyBegunIsReworded(t *testing.T) {
	t.Parallel()
	reword := &commandv1.PoseDecision{Reword: true, Question: words}
	begun := given(t, charter(simple))
	begun.When(reword).Then(posed)

	if s := begun.Given(posed).State(); s.Phase != decision.Posed || s.Charter == nil || s.Item != posed.Item {
		t.Errorf("state after rewording = %+v, want it posed, with its charter and item", s)
	}

	begun.When(&commandv1.PoseDecision{Reword: true}).Refused("decision/question-missing")
	given(t, charter(simple), open()).When(reword).Refused("decision/text-frozen")
	given(t, &eventv1.DecisionStruck{}).When(reword).Refused("decision/unknown")
}

func TestClosedVoteTakesStepsAfterTheMeeting(t *testing.T) {
	t.Parallel()

	withdrawn := objection(takenBack, "u1")
	afterMeeting(t, posed, charter(byConsent), open(voters("u1", "u2")...), ballot("u1", no), closed).
		When(asParticipant("u1", record(withdrawn))).Then(withdrawn)
}
