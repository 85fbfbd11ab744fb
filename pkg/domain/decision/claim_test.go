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

// Correction of a counted ballot that is wrong: docs/rules/ownership.md, 4.

// claimBallot disputes the counted ballot of a voter; answerClaim is another person's reply.
func claimBallot(who string, c eventv1.Choice) *commandv1.ContestMinutes {
	return &commandv1.ContestMinutes{By: who, Text: words, Ballot: &eventv1.BallotClaim{Choice: c}}
}

func answerClaim(who, claimant string, agreed bool) *commandv1.AnswerBallotClaim {
	return &commandv1.AnswerBallotClaim{By: who, ClaimedBy: claimant, Agreed: agreed}
}

func ballotClaimed(who string, c eventv1.Choice) *eventv1.MinutesContested {
	return &eventv1.MinutesContested{By: who, Text: sealed, Ballot: &eventv1.BallotClaim{Choice: c}}
}

func claimCommit(who string, c eventv1.Choice) *eventv1.Commit {
	return decidertest.By(participantActor(who), ballotClaimed(who, c))
}

func claimAnswered(who, claimant string, agreed bool) *eventv1.BallotClaimAnswered {
	return &eventv1.BallotClaimAnswered{By: who, ClaimedBy: claimant, Agreed: agreed}
}

func ballotCorrected(
	who string, c eventv1.Choice, o eventv1.Outcome, yes, no uint64, agreed ...string,
) *eventv1.BallotCorrected {
	now := timestamppb.New(decidertest.Now)
	return &eventv1.BallotCorrected{
		Participant: who, Choice: c, Agreed: agreed, CorrectedAt: now,
		Count: &eventv1.VotingClosed{Outcome: o, Tally: &eventv1.Tally{For: yes, Against: no}},
	}
}

func disputeAgreed(who string) *eventv1.DisputeSettled {
	return &eventv1.DisputeSettled{By: who, ContestedBy: who, End: eventv1.DisputeEnd_DISPUTE_END_AGREED}
}

// closedVote is a closed vote of u1, u2, u3, p1 and p2, each with a signed ballot.
func closedVote(t *testing.T, o eventv1.Outcome, choices ...eventv1.Choice) decidertest.Scenario[decision.State] {
	people := []string{"u1", "u2", "u3", "p1", "p2"}
	s := given(t, charter(simple), decidertest.By(facilitatorActor, open(voters(people...)...)))
	tally := &eventv1.Tally{}
	for i, c := range choices {
		s = s.Given(castBy(people[i], ballot(people[i], c)))
		if c == yes {
			tally.For++
		} else {
			tally.Against++
		}
	}

	return s.Given(&eventv1.VotingClosed{Outcome: o, Tally: tally})
}

func TestAWrongBallotIsCorrectedWithOneWitnessWhileTheOutcomeStays(t *testing.T) {
	t.Parallel()

	vote := closedVote(t, adopted, yes, yes, yes, no, no)
	vote.When(asParticipant("p1", claimBallot("p1", yes))).Then(ballotClaimed("p1", yes))
	disputed := vote.Given(claimCommit("p1", yes))
	disputed.When(asParticipant("u1", answerClaim("u1", "p1", false))).Then(claimAnswered("u1", "p1", false))
	disputed.When(asParticipant("u1", answerClaim("u1", "p1", true))).Then(
		claimAnswered("u1", "p1", true), ballotCorrected("p1", yes, adopted, 4, 1, "u1"), disputeAgreed("p1"),
	)
	s := disputed.Given(claimAnswered("u1", "p1", true), ballotCorrected("p1", yes, adopted, 4, 1, "u1"), disputeAgreed("p1")).State()
	c := s.CorrectedBallots

	switch {
	case s.Choice("p1") != yes || s.Tally.For != 4 || s.Outcome != adopted || s.Disputed:
		t.Errorf("got the choice %v and the tally %v, want a ballot for, 4 for, and no dispute", s.Choice("p1"), s.Tally)
	case len(c) != 1 || c[0].Before.Choice != no || c[0].CountedBefore.Tally.For != 3 ||
		c[0].CountedBefore.Tally.Against != 2:
		t.Errorf("CorrectedBallots = %+v, want the earlier ballot against and the count of 3 to 2", c)
	case len(s.Settled) != 1 || s.Settled[0].SettledBy != "u1":
		t.Errorf("Settled = %+v, want one dispute settled by u1", s.Settled)
	}
}

func TestAnotherOutcomeNeedsMoreThanHalfOfTheOtherVoters(t *testing.T) {
	t.Parallel()

	// 3 to 2 against would become 3 to 2 for
	disputed := closedVote(t, rejected, yes, yes, no, no, no).Given(claimCommit("u3", yes))
	disputed.When(asFacilitator(answerClaim("p1", "u3", true))).Then(claimAnswered("p1", "u3", true))

	two := disputed.Given(claimAnswered("p1", "u3", true), claimAnswered("u1", "u3", true), claimAnswered("u1", "u3", true))
	if s := two.State(); s.Choice("u3") != no || s.Outcome != rejected || !s.Disputed {
		t.Errorf("with two of four in agreement: got %v and disputed %v, want rejected and disputed", s.Outcome, s.Disputed)
	}

	two.When(asParticipant("u2", answerClaim("u2", "u3", true))).Then(
		claimAnswered("u2", "u3", true), ballotCorrected("u3", yes, adopted, 3, 2, "p1", "u1", "u2"), disputeAgreed("u3"),
	)

	// u1 changed their mind
	two.Given(claimAnswered("u1", "u3", false)).When(asParticipant("u2", answerClaim("u2", "u3", true))).Then(claimAnswered("u2", "u3", true))
}

func TestAFacilitatorAloneChangesNoBallot(t *testing.T) {
	t.Parallel()

	vote := closedVote(t, adopted, yes, yes, yes, no, no)
	vote.When(asFacilitator(claimBallot("u1", no))).Refused("decision/own-ballot")
	ownClaim := vote.Given(decidertest.By(facilitatorActor, ballotClaimed("p1", yes)))
	ownClaim.When(asFacilitator(answerClaim("p1", "p1", true))).Refused("decision/claim-not-yours-to-answer")

	// On behalf of another person.
	ownClaim.When(asFacilitator(answerClaim("u1", "p1", true))).Refused("decision/claim-not-yours-to-answer")
	ownClaim.When(sentAs(
		eventv1.Capacity_CAPACITY_OPERATOR, "", answerClaim("", "p1", true),
	)).Refused("decision/claim-not-yours-to-answer")

	// For a person without a device the facilitator enters the claim, and another person has to agree.
	entered := given(t, charter(simple), decidertest.By(facilitatorActor, open(voters("u1", "u2", "u3", "p1")...))).Given(
		enteredCommit("u1", no), enteredCommit("u2", yes), enteredCommit("u3", yes), castBy("p1", ballot("p1", yes)), closedWith(adopted, 0, 3, 1),
	)
	entered.When(asFacilitator(claimBallot("u1", yes))).Then(ballotClaimed("u1", yes))
	enteredClaim := entered.Given(decidertest.By(facilitatorActor, ballotClaimed("u1", yes)))
	enteredClaim.When(asFacilitator(answerClaim("p1", "u1", true))).Refused("decision/claim-not-yours-to-answer")
	enteredClaim.When(asParticipant("u2", answerClaim("u2", "u1", true))).Then(
		claimAnswered("u2", "u1", true), ballotCorrected("u1", yes, adopted, 4, 0, "u2"), disputeAgreed("u1"),
	)

	// A correction of the whole decision and a minutes file keep every counted ballot, too.
	steps := func(u1 eventv1.Choice, last ...proto.Message) *commandv1.CorrectDecision {
		return correction(append([]proto.Message{
			pose, write(simple), openWith(voters("u1", "u2", "u3", "p1")...),
			castFor(ballot("u1", u1), ballot("u2", yes), ballot("u3", yes), ballot("p1", yes)),
		}, last...)...)
	}

	for _, capacity := range []eventv1.Capacity{
		eventv1.Capacity_CAPACITY_FACILITATOR, eventv1.Capacity_CAPACITY_OPERATOR, eventv1.Capacity_CAPACITY_IMPORT,
	} {
		entered.When(sentAs(capacity, "p1", steps(yes, closeVoting))).Refused("decision/counted-ballot")
		// This would reopen the vote.
		entered.When(sentAs(capacity, "p1", steps(no))).Refused("decision/counted-ballot")
	}
}

func TestOnlyPeopleWhoWereThereAnswerForThemselves(t *testing.T) {
	t.Parallel()

	vote := given(t, charter(simple), open(voter("u1"), voter("u2"), voter("u3", away), voter("p1"))).Given(
		castBy("u1", ballot("u1", yes)), castBy("u2", ballot("u2", yes)), closedWith(adopted, 0, 2, 0),
	)
	vote.When(asParticipant("p1", claimBallot("p1", yes))).Refused("decision/claim-without-ballot")
	vote.When(asParticipant("u1", claimBallot("u1", yes))).Refused("decision/claim-says-the-same")
	vote.When(asParticipant("u1", claimBallot("u1", none))).Refused("decision/ballot-without-choice")
	vote.When(asParticipant("u2", answerClaim("u2", "u1", true))).Refused("decision/no-claim")

	// A dispute without a claimed ballot.
	vote.Given(contested).When(asParticipant("u2", answerClaim("u2", "u1", true))).Refused("decision/no-claim")

	disputed := vote.Given(claimCommit("u1", abstain))
	disputed.When(asParticipant("u3", answerClaim("u3", "u1", true))).Refused("decision/claim-not-yours-to-answer")
	disputed.When(asParticipant("u2", answerClaim("p1", "u1", true))).Refused("decision/claim-not-yours-to-answer")
	stoodAside := ballotCorrected("u1", abstain, adopted, 1, 0, "p1")
	stoodAside.Count.Tally.Abstain = 1
	disputed.When(asParticipant("p1", answerClaim("p1", "u1", true))).Then(claimAnswered("p1", "u1", true), stoodAside, disputeAgreed("u1"))
}

func TestAnOutcomeThatPeopleActedOnStays(t *testing.T) {
	t.Parallel()
	vote := closedVote(t, adopted, yes, yes, yes, no, no)
	for _, a := range []*eventv1.ActRecorded{
		act(putOff), act(implemented), act(implementationRefused), {Kind: reversed, ByElectorate: true}, {Kind: finalAct, By: "p2"},
	} {
		acted := vote.Given(a)
		acted.When(asParticipant("u1", claimBallot("u1", no))).Refused("decision/outcome-acted-on")
		acted.When(asParticipant("p1", claimBallot("p1", yes))).Then(ballotClaimed("p1", yes))
		vote.Given(claimCommit("u1", no), a).When(asParticipant("u2", answerClaim("u2", "u1", true))).Refused("decision/outcome-acted-on")
	}
}

func TestNoCorrectionLeavesTheOutcomeToALot(t *testing.T) {
	t.Parallel()

	_, enteredClaim := lotOnDays()
	people := []string{"u1", "u2", "u3"}
	vote := given(
		t, enteredClaim, decidertest.By(facilitatorActor, &eventv1.VotingOpened{Electors: voters(people...), LotHash: enteredClaim.LotHash}),
	)

	for i, day := range []string{"sat", "mon", "sat"} {
		vote = vote.Given(castBy(people[i], selects(people[i], day)))
	}

	vote = vote.Given(&eventv1.VotingClosed{Outcome: adopted, Winners: []string{"sat"}})
	tying := &eventv1.BallotClaim{Selection: selects("u3", "sun").Selection}
	vote.When(asParticipant("u3", &commandv1.ContestMinutes{
		By: "u3", Text: words, Ballot: tying,
	})).Refused("decision/outcome-by-lot")
}

func TestAHolderOfTheProxyIsAmongThoseWhoAgree(t *testing.T) {
	t.Parallel()
	vote := given(t, charter(simple), open(voter("u1"), voter("u2", away, proxyTo("u1")), voter("u3"), voter("p1"))).
		Given(
			castBy("u1", ballot("u1", yes)), castBy("u1", ballot("u2", no)), castBy("u3", ballot("u3", yes)),
			castBy("p1", ballot("p1", yes)), closedWith(adopted, 0, 3, 1), claimCommit("u2", yes),
		)
	vote.When(asParticipant("u3", answerClaim("u3", "u2", true))).Then(claimAnswered("u3", "u2", true))
	vote.When(asParticipant("u1", answerClaim("u1", "u2", true))).Then(
		claimAnswered("u1", "u2", true), ballotCorrected("u2", yes, adopted, 4, 0, "u1"), disputeAgreed("u2"),
	)
}

func TestCorrectionThatAdoptsSetsTheDueDate(t *testing.T) {
	t.Parallel()
	day := &eventv1.CharterWritten{Charter: &eventv1.Charter{Rule: simple, Implementer: "p2", Due: "2026-04-01"}}
	vote := given(t, day, open(voters("u1", "u2")...)).Given(
		castBy("u1", ballot("u1", yes)), castBy("u2", ballot("u2", no)),
		closedWith(rejected, eventv1.OutcomeReason_OUTCOME_REASON_TIE_STATUS_QUO, 1, 1), claimCommit("u2", yes),
	)
	vote.When(asParticipant("u1", answerClaim("u1", "u2", true))).Then(claimAnswered("u1", "u2", true),
		ballotCorrected("u2", yes, adopted, 2, 0, "u1"), disputeAgreed("u2"),
		&eventv1.ActRecorded{Kind: due, Owner: "p2", Due: "2026-04-01"})
}

func TestACorrectedBallotOutlastsALaterCorrectionOfTheDecision(t *testing.T) {
	t.Parallel()

	vote := closedVote(t, adopted, yes, yes, yes, no, no).Given(
		claimCommit("p1", yes), ballotCorrected("p1", yes, adopted, 4, 1, "u1"), disputeAgreed("p1"),
	)

	steps := func(p1 eventv1.Choice) *commandv1.CorrectDecision {
		return correction(pose, write(simple), openWith(voters("u1", "u2", "u3", "p1", "p2")...),
			castFor(ballot("u1", yes), ballot("u2", yes), ballot("u3", yes), ballot("p1", p1), ballot("p2", no)), closeVoting)
	}

	vote.When(asFacilitator(steps(no))).Refused("decision/own-ballot")
	again := vote.Given(claimCommit("p2", yes), &eventv1.DecisionCorrected{Reason: sealed, KeepsDisputes: true}, posed)

	// The disputed ballot no longer counts.
	again.When(asParticipant("u1", answerClaim("u1", "p2", true))).Refused("decision/no-claim")
	if s := vote.Given(&eventv1.DecisionCorrected{Reason: sealed}, posed).State(); len(s.CorrectedBallots) != 1 {
		t.Errorf("CorrectedBallots after a correction of the decision = %v, want the one kept", s.CorrectedBallots)
	}
}

// Disputes of earlier versions ended with a text and changed no ballot. Their votes keep the recorded count.
func TestADisputeSettledInWordsChangesNoBallot(t *testing.T) {
	t.Parallel()
	s := closedVote(t, rejected, yes, yes, no, no, no).Given(
		&eventv1.MinutesContested{By: "u3", Text: sealed},
		&eventv1.SettlementProposed{By: "p1", Text: sealed, ContestedBy: "u3"}, disputeAgreed("u3"),
	).State()
	if s.Choice("u3") != no || s.Outcome != rejected || s.Tally.For != 2 || len(s.CorrectedBallots) != 0 {
		t.Errorf("got %v, %v and %v, want the recorded ballot against and the rejection", s.Choice("u3"), s.Outcome, s.Tally)
	}
}

// The correction is dated at the close, so a replay up to any moment after it shows the right ballot.
func TestACorrectionIsDatedAtTheClose(t *testing.T) {
	t.Parallel()
	vote := closedVote(t, adopted, yes, yes, yes, no, no)
	cmd := asParticipant("u1", answerClaim("u1", "p1", true))
	cmd.OccurredAt = timestamppb.New(decidertest.Now.Add(48 * time.Hour))
	at := timestamppb.New(cmd.OccurredAt.AsTime())
	fact := ballotCorrected("p1", yes, adopted, 4, 1, "u1")
	fact.CorrectedAt = at
	vote.Given(claimCommit("p1", yes)).When(cmd).Then(
		claimAnswered("u1", "p1", true), decidertest.At(decidertest.Now, fact), decidertest.At(at.AsTime(), disputeAgreed("p1")),
	)
}

func TestClaimEndsWithTheBallotThatItNames(t *testing.T) {
	t.Parallel()

	s := closedVote(t, adopted, yes, yes, yes, no).State()
	for claimant, want := range map[string]bool{"p1": true, "p2": false} {
		if got := s.Answerable(decision.Dispute{By: claimant, Claim: &decision.Claim{}}); got != want {
			t.Errorf("others can agree to the claim of %s: %t, want %t", claimant, got, want)
		}
	}
}

func TestCorrectedBallotGivesARejectionNoDeadline(t *testing.T) {
	t.Parallel()

	terms := &eventv1.CharterWritten{Charter: &eventv1.Charter{Rule: simple, Due: "2030-01-01"}}
	disputed := given(t, terms, decidertest.By(facilitatorActor, open(voters("u1", "u2", "u3")...)),
		ownCommit("u1", no), ownCommit("u2", no), ownCommit("u3", yes), closedWith(rejected, 0, 1, 2), claimCommit("u3", no))
	disputed.When(asParticipant("u1", answerClaim("u1", "u3", true))).Then(
		claimAnswered("u1", "u3", true), ballotCorrected("u3", no, rejected, 0, 3, "u1"), disputeAgreed("u3"),
	)
}
