package decision_test

import (
	"testing"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Votes in old minutes: totals, unnamed voters and stated outcomes.

func TestUnnamedVotersRequireImportedMinutes(t *testing.T) {
	t.Parallel()
	openWithUnnamed := func(n uint32) *commandv1.OpenVoting {
		return &commandv1.OpenVoting{Electors: voters("p1"), Unnamed: map[string]uint32{"user": n}}
	}

	posed := given(t, charter(simple))
	posed.When(decidertest.Asked(importer, openWithUnnamed(decision.MaxUnnamed+1))).Refused("decision/too-many-unnamed")
	posed.When(decidertest.Asked(importer, openWithUnnamed(4))).Then(&eventv1.VotingOpened{Electors: voters("p1"), Unnamed: map[string]uint32{"user": 4}})
	posed.When(openWithUnnamed(4)).Then(&eventv1.VotingOpened{Electors: voters("p1")})
}

func TestTotalsOfOpenVotesRequireImportedMinutes(t *testing.T) {
	t.Parallel()
	report := &commandv1.ReportTally{Tally: &eventv1.TallyReported{Total: &eventv1.Tally{For: 4, Against: 1}}}
	five := &eventv1.VotingOpened{Electors: voters("p1"), Unnamed: map[string]uint32{"user": 4}}
	opened := given(t, charter(simple)).Given(decidertest.By(importer, five))
	opened.When(report).Then(report.Tally)
	opened.Given(report.Tally).When(closeVoting).Then(closedWith(adopted, 0, 4, 1))
	opened.Given(ballot("p1", yes)).When(report).Refused("decision/ballots-are-open")
	given(t, charter(simple), five).When(report).Refused("decision/ballots-are-open")
	opened.When(&commandv1.ReportTally{Tally: &eventv1.TallyReported{Total: &eventv1.Tally{For: 6}}}).Refused("decision/more-ballots-than-voters")
	vetoed := &eventv1.Rule{Method: majority, Veto: []string{"p1"}}
	given(t, charter(vetoed)).Given(decidertest.By(importer, five)).When(report).Refused("decision/totals-need-no-names")
}

func TestStatedOutcomeAppliesWithoutACount(t *testing.T) {
	t.Parallel()

	closedStating := func(stated, outcome eventv1.Outcome, reason eventv1.OutcomeReason, tally ...uint64) *eventv1.VotingClosed {
		c := closedWith(outcome, reason, tally...)
		c.Stated = stated
		return c
	}

	closeStating := &commandv1.CloseVoting{Stated: rejected}
	open := decidertest.By(importer, &eventv1.VotingOpened{Electors: voters("u1", "p1")})
	const stated = eventv1.OutcomeReason_OUTCOME_REASON_STATED
	given(t).Given(open).When(closeStating).Then(closedStating(rejected, rejected, stated))
	given(t, charter(simple)).Given(open).When(closeStating).Then(closedStating(rejected, rejected, stated))

	// The rule and the votes give another outcome.
	given(t, charter(simple)).Given(open, ballot("u1", yes)).When(closeStating).Then(closedStating(rejected, adopted, 0, 1))
	given(t).Given(open, ballot("u1", yes)).When(closeVoting).Then(closedWith(adopted, noRule, 1))
	given(t).Given(open, ballot("u1", yes), ballot("p1", no)).When(closeVoting).Then(closedWith(undecided, noRule, 1, 1))

	// A live meeting cannot state the outcome.
	given(t, &eventv1.VotingOpened{Electors: voters("u1")}).When(closeStating).Then(closedWith(undecided, noRule))
}

func TestAnImportCanInsistOnItsStatedOutcome(t *testing.T) {
	t.Parallel()

	open := decidertest.By(importer, &eventv1.VotingOpened{Electors: voters("u1", "p1")})
	given(t, charter(simple)).Given(open, ballot("u1", yes)).
		When(&commandv1.CloseVoting{Stated: rejected, StatedMustHold: true}).Refused("decision/stated-differs")
}

func TestImportedMinutesStateSecretWinners(t *testing.T) {
	t.Parallel()
	rule := daysCharter(&eventv1.Rule{Method: approval})
	rule.Charter.Secret = true
	opened := given(t, rule).Given(decidertest.By(importer, &eventv1.VotingOpened{Electors: voters("u1", "p1")}))

	// Adopted without a winner.
	opened.When(&commandv1.CloseVoting{Stated: adopted}).Refused("decision/winners-and-outcome")
	opened.When(&commandv1.CloseVoting{Stated: rejected, Winners: []string{"sat"}}).Refused("decision/winners-and-outcome")
	opened.When(&commandv1.CloseVoting{Stated: adopted, Winners: []string{"fri"}}).Refused("decision/option-unknown")
}

func TestOpenVotePublishesItsTotals(t *testing.T) {
	t.Parallel()

	if !closedVote(t, adopted, yes, yes, no).State().TotalsPublished() {
		t.Error("the totals of three open ballots are withheld, want that only in a secret vote")
	}
}
