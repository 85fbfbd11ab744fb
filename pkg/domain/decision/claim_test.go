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

// Correction of a counted ballot that is wrong: docs/rules/ownership.md, 4.

// claims disputes the counted ballot of a voter; answers is another person's reply.
func claims(who string, c eventv1.Choice) *commandv1.ContestMinutes {
	return &commandv1.ContestMinutes{By: who, Text: words, Ballot: &eventv1.BallotClaim{Choice: c}}
}

func answers(who, whose string, agreed bool) *commandv1.AnswerBallotClaim {
	return &commandv1.AnswerBallotClaim{By: who, ClaimedBy: whose, Agreed: agreed}
}

func claimed(who string, c eventv1.Choice) *eventv1.Commit {
	return decidertest.By(as(who), &eventv1.MinutesContested{
		By: who, Text: sealed, Ballot: &eventv1.BallotClaim{Choice: c},
	})
}

func answered(who, whose string, agreed bool) *eventv1.BallotClaimAnswered {
	return &eventv1.BallotClaimAnswered{By: who, ClaimedBy: whose, Agreed: agreed}
}

func corrected(
	who string, c eventv1.Choice, o eventv1.Outcome, yes, no uint64, agreed ...string,
) *eventv1.BallotCorrected {
	now := timestamppb.New(decidertest.Now)
	return &eventv1.BallotCorrected{
		Participant: who, Choice: c, Agreed: agreed, CorrectedAt: now,
		Count: &eventv1.VotingClosed{Outcome: o, Tally: &eventv1.Tally{For: yes, Against: no}},
	}
}

func over(who string) *eventv1.DisputeSettled {
	return &eventv1.DisputeSettled{By: who, ContestedBy: who, End: eventv1.DisputeEnd_DISPUTE_END_AGREED}
}

// voted is a closed vote of u1, u2, u3, p1 and p2, each with a signed ballot.
func voted(t *testing.T, o eventv1.Outcome, choices ...eventv1.Choice) decidertest.Scenario[decision.State] {
	people := []string{"u1", "u2", "u3", "p1", "p2"}
	s := given(t, charter(simple), decidertest.By(lead, open(all(people...)...)))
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

	vote := voted(t, adopted, yes, yes, yes, no, no)
	vote.When(seated("p1", claims("p1", yes))).Then(&eventv1.MinutesContested{
		By: "p1", Text: sealed, Ballot: &eventv1.BallotClaim{Choice: yes},
	})
	asked := vote.Given(claimed("p1", yes))
	asked.When(seated("u1", answers("u1", "p1", false))).Then(answered("u1", "p1", false))
	asked.When(seated("u1", answers("u1", "p1", true))).Then(
		answered("u1", "p1", true), corrected("p1", yes, adopted, 4, 1, "u1"), over("p1"),
	)
	s := asked.Given(answered("u1", "p1", true), corrected("p1", yes, adopted, 4, 1, "u1"), over("p1")).State()
	c := s.CorrectedBallots

	switch {
	case s.Choice("p1") != yes || s.Tally.For != 4 || s.Outcome != adopted || s.Disputed:
		t.Errorf("the count still says the old vote: %v %v", s.Choice("p1"), s.Tally)
	case len(c) != 1 || c[0].Before.Choice != no || c[0].CountedBefore.Tally.For != 3 ||
		c[0].CountedBefore.Tally.Against != 2:
		t.Errorf("the old count cannot be read any more: %+v", c)
	case len(s.Settled) != 1 || s.Settled[0].SettledBy != "u1":
		t.Errorf("how the dispute ended: %+v", s.Settled)
	}
}

func TestAnotherOutcomeNeedsMoreThanHalfOfTheOtherVoters(t *testing.T) {
	t.Parallel()

	// 3 to 2 against would become 3 to 2 for
	asked := voted(t, rejected, yes, yes, no, no, no).Given(claimed("u3", yes))
	asked.When(running(answers("p1", "u3", true))).Then(answered("p1", "u3", true))

	two := asked.Given(answered("p1", "u3", true), answered("u1", "u3", true), answered("u1", "u3", true))
	if s := two.State(); s.Choice("u3") != no || s.Outcome != rejected || !s.Disputed {
		t.Error("two of four others are enough to change the outcome")
	}

	two.When(seated("u2", answers("u2", "u3", true))).Then(
		answered("u2", "u3", true), corrected("u3", yes, adopted, 3, 2, "p1", "u1", "u2"), over("u3"),
	)

	// u1 changed their mind
	two.Given(answered("u1", "u3", false)).When(seated("u2", answers("u2", "u3", true))).Then(answered("u2", "u3", true))
}

func TestAFacilitatorAloneChangesNoBallot(t *testing.T) {
	t.Parallel()

	vote := voted(t, adopted, yes, yes, yes, no, no)
	vote.When(running(claims("u1", no))).Refused("decision/own-ballot")
	own := vote.Given(decidertest.By(running(end).Actor, &eventv1.MinutesContested{
		By: "p1", Text: sealed, Ballot: &eventv1.BallotClaim{Choice: yes},
	}))
	own.When(running(answers("p1", "p1", true))).Refused("decision/claim-not-yours-to-answer")

	// On behalf of another person.
	own.When(running(answers("u1", "p1", true))).Refused("decision/claim-not-yours-to-answer")
	own.When(from(
		eventv1.Capacity_CAPACITY_OPERATOR, "", answers("", "p1", true),
	)).Refused("decision/claim-not-yours-to-answer")

	// For a person without a device the facilitator enters the claim, and another person has to agree.
	entered := given(t, charter(simple), decidertest.By(lead, open(all("u1", "u2", "u3", "p1")...))).Given(
		wrote("u1", no), wrote("u2", yes), wrote("u3", yes), castBy("p1", ballot("p1", yes)), closedWith(adopted, 0, 3, 1),
	)
	entered.When(running(claims("u1", yes))).Then(&eventv1.MinutesContested{
		By: "u1", Text: sealed, Ballot: &eventv1.BallotClaim{Choice: yes},
	})
	written := entered.Given(decidertest.By(running(end).Actor, &eventv1.MinutesContested{
		By: "u1", Text: sealed, Ballot: &eventv1.BallotClaim{Choice: yes},
	}))
	written.When(running(answers("p1", "u1", true))).Refused("decision/claim-not-yours-to-answer")
	written.When(seated("u2", answers("u2", "u1", true))).Then(
		answered("u2", "u1", true), corrected("u1", yes, adopted, 4, 0, "u2"), over("u1"),
	)

	// A correction of the whole decision and a minutes file keep every counted ballot, too.
	steps := func(u1 eventv1.Choice, last ...proto.Message) *commandv1.CorrectDecision {
		c := &commandv1.CorrectDecision{Reason: words}
		for _, step := range append([]proto.Message{
			pose, write(simple), openWith(all("u1", "u2", "u3", "p1")...),
			castFor(ballot("u1", u1), ballot("u2", yes), ballot("u3", yes), ballot("p1", yes)),
		}, last...) {
			c.Steps = append(c.Steps, decidertest.Command(step))
		}
		return c
	}

	for _, capacity := range []eventv1.Capacity{
		eventv1.Capacity_CAPACITY_FACILITATOR, eventv1.Capacity_CAPACITY_OPERATOR, eventv1.Capacity_CAPACITY_IMPORT,
	} {
		entered.When(from(capacity, "p1", steps(yes, end))).Refused("decision/counted-ballot")
		// This would reopen the vote.
		entered.When(from(capacity, "p1", steps(no))).Refused("decision/counted-ballot")
	}
}

func TestOnlyPeopleWhoWereThereAnswerForThemselves(t *testing.T) {
	t.Parallel()

	vote := given(t, charter(simple), open(who("u1"), who("u2"), who("u3", away), who("p1"))).Given(
		castBy("u1", ballot("u1", yes)), castBy("u2", ballot("u2", yes)), closedWith(adopted, 0, 2, 0),
	)
	vote.When(seated("p1", claims("p1", yes))).Refused("decision/claim-without-ballot")
	vote.When(seated("u1", claims("u1", yes))).Refused("decision/claim-says-the-same")
	vote.When(seated("u1", claims("u1", none))).Refused("decision/ballot-without-choice")
	vote.When(seated("u2", answers("u2", "u1", true))).Refused("decision/no-claim")

	// A dispute without a claimed ballot.
	vote.Given(contested).When(seated("u2", answers("u2", "u1", true))).Refused("decision/no-claim")

	asked := vote.Given(claimed("u1", abstain))
	asked.When(seated("u3", answers("u3", "u1", true))).Refused("decision/claim-not-yours-to-answer")
	asked.When(seated("u2", answers("p1", "u1", true))).Refused("decision/claim-not-yours-to-answer")
	stoodAside := corrected("u1", abstain, adopted, 1, 0, "p1")
	stoodAside.Count.Tally.Abstain = 1
	asked.When(seated("p1", answers("p1", "u1", true))).Then(answered("p1", "u1", true), stoodAside, over("u1"))
}

func TestAnOutcomeThatPeopleActedOnStays(t *testing.T) {
	t.Parallel()
	vote := voted(t, adopted, yes, yes, yes, no, no)
	for _, a := range []*eventv1.ActRecorded{
		act(putOff), act(done), act(notDone), {Kind: reversed, ByElectorate: true}, {Kind: finalAct, By: "p2"},
	} {
		acted := vote.Given(a)
		acted.When(seated("u1", claims("u1", no))).Refused("decision/outcome-acted-on")
		acted.When(seated("p1", claims("p1", yes))).Then(&eventv1.MinutesContested{
			By: "p1", Text: sealed, Ballot: &eventv1.BallotClaim{Choice: yes},
		})
		vote.Given(claimed("u1", no), a).When(seated("u2", answers("u2", "u1", true))).Refused("decision/outcome-acted-on")
	}
}

func TestNoCorrectionLeavesTheOutcomeToALot(t *testing.T) {
	t.Parallel()

	_, written := lotOnDays()
	people := []string{"u1", "u2", "u3"}
	vote := given(
		t, written, decidertest.By(lead, &eventv1.VotingOpened{Electors: all(people...), LotHash: written.LotHash}),
	)

	for i, day := range []string{"sat", "mon", "sat"} {
		vote = vote.Given(castBy(people[i], picks(people[i], day)))
	}

	vote = vote.Given(&eventv1.VotingClosed{Outcome: adopted, Winners: []string{"sat"}})
	level := &eventv1.BallotClaim{Selection: picks("u3", "sun").Selection}
	vote.When(seated("u3", &commandv1.ContestMinutes{
		By: "u3", Text: words, Ballot: level,
	})).Refused("decision/outcome-by-lot")
}

func TestAHolderOfTheProxyIsAmongThoseWhoAgree(t *testing.T) {
	t.Parallel()
	vote := given(t, charter(simple), open(who("u1"), who("u2", away, proxyTo("u1")), who("u3"), who("p1"))).
		Given(
			castBy("u1", ballot("u1", yes)), castBy("u1", ballot("u2", no)), castBy("u3", ballot("u3", yes)),
			castBy("p1", ballot("p1", yes)), closedWith(adopted, 0, 3, 1), claimed("u2", yes),
		)
	vote.When(seated("u3", answers("u3", "u2", true))).Then(answered("u3", "u2", true))
	vote.When(seated("u1", answers("u1", "u2", true))).Then(
		answered("u1", "u2", true), corrected("u2", yes, adopted, 4, 0, "u1"), over("u2"),
	)
}

func TestCorrectionThatAdoptsSetsTheDueDate(t *testing.T) {
	t.Parallel()
	day := &eventv1.CharterWritten{Charter: &eventv1.Charter{Rule: simple, Implementer: "p2", Due: "2026-04-01"}}
	vote := given(t, day, open(all("u1", "u2")...)).Given(
		castBy("u1", ballot("u1", yes)), castBy("u2", ballot("u2", no)),
		closedWith(rejected, eventv1.OutcomeReason_OUTCOME_REASON_TIE_STATUS_QUO, 1, 1), claimed("u2", yes),
	)
	vote.When(seated("u1", answers("u1", "u2", true))).Then(answered("u1", "u2", true),
		corrected("u2", yes, adopted, 2, 0, "u1"), over("u2"),
		&eventv1.ActRecorded{Kind: due, Owner: "p2", Due: "2026-04-01"})
}

func TestACorrectedBallotOutlastsALaterCorrectionOfTheDecision(t *testing.T) {
	t.Parallel()

	vote := voted(t, adopted, yes, yes, yes, no, no).Given(
		claimed("p1", yes), corrected("p1", yes, adopted, 4, 1, "u1"), over("p1"),
	)

	steps := func(p1 eventv1.Choice) *commandv1.CorrectDecision {
		c := &commandv1.CorrectDecision{Reason: words}
		for _, step := range []proto.Message{
			pose, write(simple), openWith(all("u1", "u2", "u3", "p1", "p2")...),
			castFor(ballot("u1", yes), ballot("u2", yes), ballot("u3", yes), ballot("p1", p1), ballot("p2", no)), end,
		} {
			c.Steps = append(c.Steps, decidertest.Command(step))
		}
		return c
	}

	vote.When(running(steps(no))).Refused("decision/own-ballot")
	again := vote.Given(claimed("p2", yes), &eventv1.DecisionCorrected{Reason: sealed, KeepsDisputes: true}, posed)

	// The disputed ballot no longer counts.
	again.When(seated("u1", answers("u1", "p2", true))).Refused("decision/no-claim")
	if s := vote.Given(&eventv1.DecisionCorrected{Reason: sealed}, posed).State(); len(s.CorrectedBallots) != 1 {
		t.Error("that the ballot was corrected is forgotten")
	}
}

// Disputes of earlier versions ended with a text and changed no ballot. Their votes keep the recorded count.
func TestADisputeSettledInWordsChangesNoBallot(t *testing.T) {
	t.Parallel()
	s := voted(t, rejected, yes, yes, no, no, no).Given(
		&eventv1.MinutesContested{By: "u3", Text: sealed},
		&eventv1.SettlementProposed{By: "p1", Text: sealed, ContestedBy: "u3"}, over("u3"),
	).State()
	if s.Choice("u3") != no || s.Outcome != rejected || s.Tally.For != 2 || len(s.CorrectedBallots) != 0 {
		t.Errorf("it opens otherwise: %v %v %v", s.Choice("u3"), s.Outcome, s.Tally)
	}
}

// The correction is dated at the close, so a replay up to any moment after it shows the right ballot.
func TestACorrectionIsDatedAtTheClose(t *testing.T) {
	t.Parallel()
	vote := voted(t, adopted, yes, yes, yes, no, no)
	cmd := seated("u1", answers("u1", "p1", true))
	cmd.OccurredAt = timestamppb.New(decidertest.Now.Add(48 * time.Hour))
	at := timestamppb.New(cmd.OccurredAt.AsTime())
	fact := corrected("p1", yes, adopted, 4, 1, "u1")
	fact.CorrectedAt = at
	vote.Given(claimed("p1", yes)).When(cmd).Then(
		answered("u1", "p1", true), decidertest.At(decidertest.Now, fact), decidertest.At(at.AsTime(), over("p1")),
	)
}
