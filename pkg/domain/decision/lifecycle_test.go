package decision_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestQuestionIsPosedOnlyOnce(t *testing.T) {
	t.Parallel()
	decidertest.For(t, rules).When(pose).Then(posed)
	given(t).When(pose).Refused("decision/already-posed")
	given(t, open(), closed).When(pose).Refused("decision/already-posed")
}

func TestCommandsAreRefusedBeforeTheQuestion(t *testing.T) {
	t.Parallel()
	unposed := decidertest.For(t, rules)
	unposed.When(write(simple)).Refused("decision/unknown")
	unposed.When(closeVoting).Refused("decision/unknown")
	unposed.When(&commandv1.CorrectDecision{Steps: []*commandv1.Command{decidertest.Command(pose)}}).Refused("decision/unknown")
}

func TestTheCharterMayBeRewrittenUntilVotingOpens(t *testing.T) {
	t.Parallel()
	given(t).When(write(simple)).Then(charter(simple))
	other := &eventv1.Rule{Method: consent}
	given(t, charter(simple)).When(write(other)).Then(charter(other))
	if s := given(t, charter(simple), charter(other)).State(); s.Charter.Rule.Method != consent || s.CharterSeq != 3 {
		t.Errorf("got the charter %v from commit %d, want consent from 3", s.Charter, s.CharterSeq)
	}
}

func TestCharterCannotChangeOnceVotingIsOpen(t *testing.T) {
	t.Parallel()
	given(t, charter(simple), open(voter("u1"))).When(write(simple)).Refused("decision/charter-frozen")
	given(t, charter(simple), open(voter("u1")), closed).When(write(simple)).Refused("decision/charter-frozen")
}

func TestTheElectorateCannotChangeOnceVotingIsOpen(t *testing.T) {
	t.Parallel()
	given(t, open(voter("u1"))).When(openWith(voter("u2"))).Refused("decision/already-opened")
	given(t, open(voter("u1")), closed).When(openWith(voter("u2"))).Refused("decision/already-opened")
}

func TestCharterRequiresEnrolledPrecommitter(t *testing.T) {
	t.Parallel()
	given(t).When(&commandv1.WriteCharter{Charter: &eventv1.Charter{PrecommittedBy: "x9"}}).Refused("decision/not-enrolled")
	given(t).When(&commandv1.WriteCharter{Charter: &eventv1.Charter{PrecommittedBy: "dir"}}).
		Then(&eventv1.CharterWritten{Charter: &eventv1.Charter{PrecommittedBy: "dir"}})
}

func TestVoteWithoutRuleHasNoDecision(t *testing.T) {
	t.Parallel()
	given(t).When(openWith()).Then(open())
	given(t, open(voters("u1", "u2")...), ballot("u1", yes)).When(closeVoting).Then(closedWith(undecided, noRule, 1))
}

func TestThereIsExactlyOneClose(t *testing.T) {
	t.Parallel()
	given(t).When(closeVoting).Refused("decision/not-open")
	given(t, charter(simple), open(voter("u1")), ballot("u1", yes)).When(closeVoting).Then(closed)
	given(t, charter(simple), open(voter("u1")), ballot("u1", yes), closed).When(closeVoting).Then()
}

func TestTheClerkClosesAtTheDeadline(t *testing.T) {
	t.Parallel()
	given(t, charter(simple), open(voter("u1")), ballot("u1", yes)).When(decidertest.Asked(clerk, closeVoting)).
		Then(&eventv1.VotingClosed{Outcome: adopted, Tally: &eventv1.Tally{For: 1}, ByDeadline: true})
}

func TestDeadlineIsStoredWithTheVote(t *testing.T) {
	t.Parallel()
	at := timestamppb.New(decidertest.Now.Add(time.Hour))
	given(t).When(&commandv1.OpenVoting{Electors: voters("u1"), ClosesAt: at}).Then(&eventv1.VotingOpened{Electors: voters("u1"), ClosesAt: at})
	if s := given(t, &eventv1.VotingOpened{Electors: voters("u1"), ClosesAt: at}).State(); !s.ClosesAt.Equal(at.AsTime()) {
		t.Errorf("ClosesAt = %v, want %v", s.ClosesAt, at.AsTime())
	}
}

func TestMinutesAreContestedByAMemberOnceVotingIsClosed(t *testing.T) {
	t.Parallel()

	settled := &eventv1.DisputeSettled{By: "p1", Text: sealed}
	afterClose := given(t, open(), closed)
	given(t, open()).When(contest).Refused("decision/not-closed")
	afterClose.When(contest).Then(contested)
	afterClose.When(&commandv1.ContestMinutes{By: "x9"}).Refused("decision/not-enrolled")
	afterClose.When(&commandv1.ContestMinutes{}).Refused("decision/not-enrolled")
	afterClose.Given(contested).When(contest).Refused("decision/already-contested")
	afterClose.When(propose).Refused("decision/not-contested")
	afterClose.Given(contested).When(&commandv1.SettleDispute{By: "x9"}).Refused("decision/not-enrolled")
	afterClose.Given(contested, settled).When(contest).Then(contested)

	if s := afterClose.Given(contested).State(); !s.Disputed || s.DisputedSeq != 4 {
		t.Errorf("got Disputed %v since commit %d, want true since 4", s.Disputed, s.DisputedSeq)
	}
}

func TestADecisionIsStruckWithAReason(t *testing.T) {
	t.Parallel()
	given(t, open()).When(&commandv1.StrikeDecision{}).Refused("decision/reason-missing")
	given(t, open()).When(&commandv1.StrikeDecision{Reason: words}).Then(&eventv1.DecisionStruck{Reason: sealed})
}

func TestStruckDecisionCanBePosedAgain(t *testing.T) {
	t.Parallel()
	struck := given(t, charter(simple), open(voter("u1")), ballot("u1", yes), closed, &eventv1.MinutesContested{By: "u1"}, &eventv1.DecisionStruck{Reason: sealed})
	struck.When(closeVoting).Refused("decision/unknown")
	struck.When(&commandv1.SettleDispute{}).Refused("decision/unknown")
	struck.When(pose).Then(posed)

	s := struck.Given(posed).State()
	if s.Phase != decision.Posed || s.Charter != nil || s.Ballots != nil || s.Outcome != 0 || s.Disputed || s.FirstSeq != 1 || s.PosedSeq != 8 {
		t.Errorf("state = %+v, want only the new question and FirstSeq 1", s)
	}
}

func TestADecisionTakesNoOtherCommands(t *testing.T) {
	t.Parallel()
	given(t).When(&commandv1.OpenSession{}).Refused("decision/not-its-command")
}

func TestCorrectionReplacesTheWholeRecord(t *testing.T) {
	t.Parallel()

	before := given(t, charter(&eventv1.Rule{Method: consent}), open(voters("u1", "u2")...), ballot("u2", yes), closed)
	corrected := []proto.Message{&eventv1.DecisionCorrected{Reason: sealed}, posed, charter(simple), open(voter("u1")), ballot("u1", no), closedWith(rejected, 0, 0, 1)}
	before.When(correction(pose, write(simple), openWith(voter("u1")), castFor(ballot("u1", no)), closeVoting)).
		Then(corrected...)

	s := before.Given(corrected...).State()
	fresh := decidertest.For(t, rules).Given(corrected[1:]...).State()

	if s.Corrections != 1 || s.FirstSeq != 1 || len(s.CorrectedBecause) != 1 || s.CorrectedBecause[0].Commit != "c6" {
		t.Errorf("got %d corrections because of %v, first posed in %d, want 1, c6 and 1", s.Corrections, s.CorrectedBecause, s.FirstSeq)
	}

	s.CorrectedBecause, s.Rewrites, s.Corrected = nil, nil, nil
	s.Corrections, s.FirstSeq, fresh.FirstSeq = 0, 0, 0
	for _, state := range []*decision.State{s, fresh} { // only the positions in the log may differ
		state.PosedSeq, state.CharterSeq, state.OpenedSeq, state.ClosedSeq, state.Question.Commit = 0, 0, 0, 0, ""
		state.MinutesSeq, state.LastClosedSeq = 0, 0
		for id, b := range state.Ballots {
			b.Seq = 0
			state.Ballots[id] = b
		}
	}

	if diff := decidertest.Differ(fresh, s); diff != "" {
		t.Errorf("state (-fresh +corrected):\n%s", diff)
	}
}

func TestCorrectionWithInvalidStepIsRefused(t *testing.T) {
	t.Parallel()
	given(t).When(correction()).Refused("decision/correction-empty")
	given(t).When(correction(closeVoting)).Refused("decision/unknown")
	given(t).When(correction(pose, openWith(voter("x9")))).Refused("decision/not-enrolled")
	given(t).When(correction(pose, correction(pose))).Refused("decision/not-its-command")
	given(t).When(correction(pose, &commandv1.StrikeDecision{Reason: words})).Refused("decision/not-its-command")
	given(t).When(correction(pose, openWith(), closeVoting, contest, contest)).Refused("decision/already-contested")
}

func TestCorrectionRestoresAStruckDecision(t *testing.T) {
	t.Parallel()
	given(t, &eventv1.DecisionStruck{Reason: sealed}).When(&commandv1.CorrectDecision{Steps: []*commandv1.Command{decidertest.Command(pose)}}).
		Then(&eventv1.DecisionCorrected{}, posed)
}

func TestAnIDNamesInitiativeSessionAndDecision(t *testing.T) {
	t.Parallel()
	initiative, session, own := decision.Split("csm:2026-03-05:d1")
	if initiative != "csm" || session != "csm:2026-03-05" || own != "d1" {
		t.Errorf("Split = %s, %s, %s, want csm, csm:2026-03-05, d1", initiative, session, own)
	}

	for _, id := range []string{"", "d1", "csm:d1"} {
		if i, s, own := decision.Split(id); i != "" || s != "" || own != id {
			t.Errorf("Split(%q) = %q, %q, %q, want only the last, unchanged", id, i, s, own)
		}
	}
}

func TestClone_IsIndependent(t *testing.T) {
	t.Parallel()
	before := given(t, charter(simple), open(voters("u1", "u2")...), ballot("u1", yes), &eventv1.AdviceGiven{Participant: "u1", Advice: yes})
	s := before.State()
	for _, f := range []*eventv1.Event{later(0, ballot("u1", no)), later(0, &eventv1.PresenceNoted{Participant: "u2"}),
		later(0, &eventv1.AdviceGiven{Participant: "u2", Advice: no}), later(0, closed), later(0, act(eventv1.ActKind_ACT_KIND_IMPLEMENTED))} {
		decision.Evolve(s.Clone(), decider.Fact{Event: f})
		if diff := decidertest.Differ(before.State(), s); diff != "" {
			t.Errorf("folding %s into the clone changed the original:\n%s", f.Name(), diff)
		}
	}
}
