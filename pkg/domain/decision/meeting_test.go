package decision_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	lead     = &eventv1.Actor{Participant: "p1", Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	importer = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_IMPORT}
	clerk    = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_CLERK}
	cancel   = &commandv1.CancelVoting{Reason: words}
)

// as is an ordinary participant, who speaks only for themselves.
func as(id string) *eventv1.Actor {
	return &eventv1.Actor{Participant: id, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}
}

// afterwards decides commands after the meeting has ended, as the ledger does.
func afterwards(t *testing.T, facts ...proto.Message) decidertest.Scenario[decision.State] {
	return decidertest.For(t, decidertest.Rules[decision.State]{
		Decide: func(s *decision.State, cmd *commandv1.Command) ([]*eventv1.Event, error) {
			if err := decision.During(s, decision.Meeting{Over: true}, cmd); err != nil {
				return nil, err
			}
			return decision.Decide(s, cmd, roll, decidertest.Now)
		},
		Evolve: decision.Evolve,
	}).Given(facts...)
}

func TestNothingIsPosedOpenedOrVotedOnceTheMeetingIsOver(t *testing.T) {
	t.Parallel()
	afterwards(t).When(decidertest.Asked(lead, pose)).Refused("decision/meeting-over")
	begun := afterwards(t, posed, charter(simple))
	begun.When(decidertest.Asked(lead, openWith(who("u1")))).Refused("decision/meeting-over")
	voting := begun.Given(open(all("u1", "u2")...), ballot("u1", yes))

	for _, asked := range []proto.Message{castFor(ballot("u2", no)), &commandv1.GiveAdvice{}, &commandv1.ReportTally{}, &commandv1.ClaimConsensus{Outcome: adopted}, &commandv1.NotePresence{Participant: "u2"},
		&commandv1.BeginRound{Round: eventv1.Round_ROUND_CONSENT}, &commandv1.AmendProposal{Text: words}, &commandv1.RecordAct{Act: &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED, Objector: "u2"}}} {
		voting.When(decidertest.Asked(lead, asked)).Refused("decision/meeting-over")
		voting.When(decidertest.Asked(&eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_OPERATOR}, asked)).Refused("decision/meeting-over")
	}

	voting.When(decidertest.Asked(lead, end)).Then(closed) // the ballots cast so far are counted
	voting.When(decidertest.Asked(lead, cancel)).Then(&eventv1.VotingCancelled{Reason: sealed})
}

func TestAVoteWithAClosingTimeOfItsOwnGoesOnAfterTheMeeting(t *testing.T) {
	t.Parallel()
	until := timestamppb.New(decidertest.Now.Add(time.Hour))
	voting := afterwards(t, posed, charter(simple), &eventv1.VotingOpened{Electors: all("u1", "u2"), ClosesAt: until})
	voting.When(decidertest.Asked(as("u2"), castFor(ballot("u2", no)))).Then(ballot("u2", no))
	voting.When(decidertest.Asked(clerk, end)).Then(&eventv1.VotingClosed{Outcome: undecided, Reason: eventv1.OutcomeReason_OUTCOME_REASON_NOT_ANSWERED, Tally: &eventv1.Tally{}, ByDeadline: true})

	if voting.State().Stop() != nil {
		t.Error("the end of the meeting stops it")
	}
}

func TestImportWorksAfterTheMeeting(t *testing.T) {
	t.Parallel()
	afterwards(t).When(decidertest.Asked(importer, pose)).Then(posed)
	afterwards(t, posed).When(decidertest.Asked(importer, openWith(who("u1")))).Then(open(who("u1")))
}

func TestMeetingEndStopsVoteUntilReopened(t *testing.T) {
	t.Parallel()

	voting := given(t, charter(simple), open(all("u1", "u2")...), ballot("u1", yes))
	if _, stops := voting.State().Stop().(*eventv1.VotingStopped); !stops || voting.State().Resume() != nil {
		t.Fatal("an open vote is not stopped")
	}

	stopped := voting.Given(&eventv1.VotingStopped{})
	stopped.When(castFor(ballot("u2", no))).Refused("decision/meeting-over")
	stopped.When(end).Then(closed)

	if s := stopped.State(); s.MayVote("u2", decidertest.Now) || len(s.Awaited()) > 0 || s.Stop() != nil {
		t.Error("somebody is still asked to vote")
	}
	if _, resumes := stopped.State().Resume().(*eventv1.VotingResumed); !resumes {
		t.Fatal("a stopped vote does not go on with its meeting")
	}

	stopped.Given(&eventv1.VotingResumed{}).When(castFor(ballot("u2", no))).Then(ballot("u2", no))
	if given(t, open(), closed).State().Stop() != nil {
		t.Error("a closed vote is stopped")
	}
}

func TestAVoteOpenedByMistakeIsCancelledWhileItsResultIsUnknown(t *testing.T) {
	t.Parallel()

	voting := given(t, charter(simple), open(all("u1", "u2")...), ballot("u1", yes))
	voting.When(cancel).Then(&eventv1.VotingCancelled{Reason: sealed})
	voting.When(&commandv1.CancelVoting{}).Refused("decision/reason-missing")
	voting.Given(closed).When(cancel).Refused("decision/result-known")
	voting.Given(&eventv1.ConsensusClaimed{Outcome: adopted}).When(cancel).Refused("decision/result-known")
	given(t).When(cancel).Refused("decision/not-open")
	cancelled := voting.Given(&eventv1.VotingCancelled{Reason: sealed})
	cancelled.When(cancel).Then()
	cancelled.When(end).Refused("decision/cancelled")
	cancelled.When(castFor(ballot("u2", yes))).Refused("decision/cancelled")

	s := cancelled.State()
	if s.Phase != decision.Cancelled || s.Outcome != 0 || s.Final() != 0 || s.Ballots != nil || s.CancelledBecause.Sealed == nil || s.Charter == nil || len(s.Electors) != 2 {
		t.Errorf("what is kept of it: %+v", s)
	}
}

func TestCancelVoting_RefusedOnceTotalsAreKnown(t *testing.T) {
	t.Parallel()
	secret := &eventv1.CharterWritten{Charter: &eventv1.Charter{Secret: true, Rule: simple}}
	given(t, secret, open(all("u1")...), &eventv1.TallyReported{Total: &eventv1.Tally{Against: 1}, TookPart: []string{"u1"}}).When(cancel).Refused("decision/result-known")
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
		t.Errorf("what was written down for it is gone: %+v", s)
	}

	begun.When(&commandv1.PoseDecision{Reword: true}).Refused("decision/question-missing")
	given(t, charter(simple), open()).When(reword).Refused("decision/text-frozen")
	given(t, &eventv1.DecisionStruck{}).When(reword).Refused("decision/unknown")
}
