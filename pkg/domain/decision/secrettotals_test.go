package decision_test

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func doubleMajority(tie eventv1.Tie) *eventv1.Rule {
	return &eventv1.Rule{
		Method: constituencies, Tie: tie,
		Constituencies: []*eventv1.ConstituencyRule{{Of: []string{"user"}}, {Of: []string{"professional"}}},
	}
}

func TestSecretDoubleMajority_HasNoTotalsBySideAndNoFalseTie(t *testing.T) {
	t.Parallel()

	// The five professionals come first.
	bothAgree := []eventv1.Choice{yes, yes, yes, no, no, yes, yes, yes, yes, no, no}
	usersAreTied := []eventv1.Choice{yes, yes, yes, yes, no, yes, yes, yes, no, no, no}
	for name, test := range map[string]struct {
		choices   []eventv1.Choice
		tie       eventv1.Tie
		outcome   eventv1.Outcome
		reason    eventv1.OutcomeReason
		undecided string
	}{
		"both sides agree":   {choices: bothAgree, outcome: adopted},
		"a side's tie loses": {choices: usersAreTied, outcome: rejected},
		"a side's tie defers": {
			usersAreTied, eventv1.Tie_TIE_DEFER, undecided, eventv1.OutcomeReason_OUTCOME_REASON_TIE_DEFERRED, "tie_of_side",
		},
	} {
		vote := given(t, &eventv1.CharterWritten{Charter: boxed(doubleMajority(test.tie))},
			&eventv1.VotingOpened{Electors: voters(eleven...), Box: box})
		events, err := rules.Decide(vote.State(), closeWithBallots(vote, secretBallots(eleven, test.choices...)...))
		if err != nil {
			t.Fatal(err)
		}

		closed := events[0].GetVotingClosed()
		if len(closed.Box.ByConstituency) > 0 {
			t.Errorf("%s: recorded %v, want no totals by side", name, closed.Box.ByConstituency)
		}

		state := vote.Given(closed).State()
		if count := state.Count(); count.Tie || len(count.Conditions) > 0 {
			t.Errorf("%s: count %+v, want no tie and nothing by side", name, count)
		}
		if hasTotals := state.Tally.GetFor() == 7; hasTotals != (test.outcome == adopted) {
			t.Errorf("%s: totals %v, want them unless a side stopped the majority", name, state.Tally)
		}
		if state.Outcome != test.outcome || state.OutcomeReason != test.reason || state.NoDecisionReason() != test.undecided {
			t.Errorf("%s: %v, %v, %q; want %v, %v, %q", name, state.Outcome, state.OutcomeReason, state.NoDecisionReason(),
				test.outcome, test.reason, test.undecided)
		}
	}
}

func TestStoredSecretTotals_AllAndAllButOneReadAlike(t *testing.T) {
	t.Parallel()

	for _, test := range []struct {
		tally   *eventv1.Tally
		outcome eventv1.Outcome
		want    eventv1.Telling
	}{
		{&eventv1.Tally{Against: 11}, rejected, largeMajority},
		{&eventv1.Tally{For: 1, Against: 10}, rejected, largeMajority},
		{&eventv1.Tally{For: 10, Abstain: 1}, adopted, largeMajority},
		{&eventv1.Tally{For: 1, Abstain: 10}, adopted, outcomeOnly},
		{&eventv1.Tally{For: 2, Against: 9}, rejected, allTotals},
	} {
		stored := &eventv1.VotingClosed{Outcome: test.outcome, Tally: test.tally, Box: &eventv1.BoxOpened{
			Telling: allTotals, TookPart: eleven, ByConstituency: map[string]*eventv1.Tally{"user": {Against: 6}},
		}}
		before := proto.CloneOf(stored)
		onPhones := secretVote(t, eleven, stored).State()
		if !proto.Equal(stored, before) || onPhones.ReportedTotals().ByConstituency != nil {
			t.Errorf("%v: the fold changed the event or kept its totals by side", test.tally)
		}

		inMinutes := given(t, &eventv1.CharterWritten{Charter: &eventv1.Charter{Rule: simple, Secret: true}},
			&eventv1.VotingOpened{Electors: voters(eleven...)}, &eventv1.TallyReported{Total: test.tally, TookPart: eleven},
			&eventv1.VotingClosed{Outcome: test.outcome, Tally: test.tally}).State()

		for way, state := range map[string]*decision.State{"on phones": onPhones, "in minutes": inMinutes} {
			hasNumbers := state.Tally != nil || len(state.Count().Conditions) > 0
			if state.Telling() != test.want || hasNumbers != (test.want == allTotals) || state.Outcome != test.outcome {
				t.Errorf("%v %s: %v, totals %v, %v; want %v and %v",
					test.tally, way, state.Telling(), state.Tally, state.Outcome, test.want, test.outcome)
			}
		}
	}
}

func TestStoredSecretOptionFigures_AllAndAllButOneReadAlike(t *testing.T) {
	t.Parallel()

	dots := &eventv1.Rule{Method: eventv1.Method_METHOD_DOTS, Dots: 5, Most: 3}
	for _, test := range []struct {
		rule  *eventv1.Rule
		votes uint64
		want  eventv1.Telling
	}{
		{&eventv1.Rule{Method: approval}, 11, largeMajority},
		{&eventv1.Rule{Method: approval}, 10, largeMajority},
		{&eventv1.Rule{Method: approval}, 9, allTotals},
		{dots, 28, largeMajority},
		{dots, 27, allTotals},
	} {
		written := daysCharter(test.rule)
		written.Charter.Secret, written.Charter.Boxed = true, true
		state := given(t, written, &eventv1.VotingOpened{Electors: voters(eleven...), Box: box},
			&eventv1.VotingClosed{Outcome: adopted, Winners: []string{"sat"}, Box: &eventv1.BoxOpened{
				Telling: allTotals, TookPart: eleven, Options: []*eventv1.OptionFigure{{Option: "sat", Votes: test.votes}},
			}}).State()

		if hasFigure := state.OptionResult().Figure(0) > 0; state.Telling() != test.want || hasFigure != (test.want == allTotals) {
			t.Errorf("%d by %v: %v with %+v, want %v", test.votes, test.rule.Method, state.Telling(), state.OptionResult(), test.want)
		}
	}
}
