package access

import (
	"fmt"
	"slices"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The tests of this file follow docs/rules/readers.md, "What evaluators read".

func TestEvaluatorsReadWhoVotedButNotHow(t *testing.T) {
	t.Parallel()

	const voter = `participant: "ada" standing: STANDING_BINDING_VOTE present: true `
	const side = `constituency: "user" employed_by_department: true speaks_for: "aps" mandate: "vote yes"
		proxy: {to: "bea" constituency: "user"}`
	for _, test := range []struct{ name, given, want string }{
		{
			"ballots and advice",
			`ballots: {participant: "ada" choice: CHOICE_FOR selection: {} entered_by: "bea"}
				advice: {participant: "bea" advice: CHOICE_FOR selection: {}}`,
			`ballots: {participant: "ada"} advice: {participant: "bea"}`,
		},
		{
			"electors, and their totals",
			`electors: [{` + voter + side + `}, {` + voter + `}, {standing: STANDING_CONSULTED}] ballots: [{}, {}, {}] advice: [{}, {}, {}, {}]`,
			`electors: [{` + voter + `proxy: {to: "bea"}}, {` + voter + `}, {standing: STANDING_CONSULTED}]
				ballots: [{}, {}, {}] advice: [{}, {}, {}, {}]
			headcount: {voters: 2 present: 2 consulted: 1 ballots: 3 advised: 4}`,
		},
		{
			"planned electors", `planned_electors: {` + voter + side + `}`,
			`planned_electors: {` + voter + `proxy: {to: "bea"}} headcount: {voters: 1 present: 1}`,
		},
		{
			"objections",
			`acts: [{act: {kind: ACT_KIND_OBJECTION_RAISED}}, {act: {kind: ACT_KIND_OBJECTION_WITHDRAWN}}, {sequence: 4},
				{act: {kind: ACT_KIND_OBJECTION_DISMISSED objector: "ada"} reason: "Ada is wrong"}] asked_again: {objections: {}}`,
			`acts: [{sequence: 4}, {act: {kind: ACT_KIND_OBJECTION_DISMISSED}}] asked_again: {}`,
		},
		{
			"disputed and corrected ballots",
			`corrected_ballots: {} open_disputes: {by: "ada" proposed_by: "bea" text: "I said no" ballot: {}} contested_by: "ada"
			disputes: {by: "ada" settled_by: "ada"} ballots: {participant: "ada" origin: BALLOT_ORIGIN_CONFIRMED}
			record_corrections: {reason: "a slip" tally_before: {for: 5} tally_after: {for: 4}}`,
			`open_disputes: {} disputes: {} ballots: {participant: "ada"} record_corrections: {reason: "a slip"}`,
		},
		{
			"the group's own", `question: "Open?" passages: {} box: {ballots: 4 blind: {}} lapsed_proxies: {} tasks: {}
				last_task: 1 correctable: {}`,
			`question: "Open?" box: {ballots: 4}`,
		},
		{
			"votes for options", `phase: DECISION_PHASE_CLOSED options: {title: "Monday" votes: 6 advised: 2}`,
			`phase: DECISION_PHASE_CLOSED options: {title: "Monday"} counts_withheld: true`,
		},
		{
			"an open vote on options withholds nothing yet", `phase: DECISION_PHASE_OPEN options: {}`,
			`phase: DECISION_PHASE_OPEN options: {}`,
		},
		{"nor does a decision without ballots", `phase: DECISION_PHASE_CLOSED tally: {}`, `phase: DECISION_PHASE_CLOSED`},
		{"a single abstention", `tally: {abstain: 1}`, `counts_withheld: true`},
	} {
		checkReaders(t, test.name, Reader.RedactDecision, test.given, becomes{evaluators: test.want})
	}
}

func TestEvaluatorsReadTotalsOnlyIfTwoDiffer(t *testing.T) {
	t.Parallel()

	type side struct{ yes, no int }
	const bySides = `charter: {rule: {method: METHOD_CONSTITUENCIES constituencies: [{}, {}] threshold: {}}} `

	for _, test := range []struct {
		name          string
		users, others side
		change        func(*apiv1.DecisionView)
		total, sides  bool
	}{
		{name: "two differ in each side", users: side{3, 2}, others: side{2, 3}, total: true, sides: true},
		{name: "the same in secret", users: side{3, 2}, others: side{2, 3}, total: true, change: func(d *apiv1.DecisionView) {
			d.Charter.Secret, d.Ballots = true, nil
		}},
		{name: "only one differs in a side", users: side{4, 1}, others: side{2, 3}, total: true},
		{name: "a side is below the threshold", users: side{2, 2}, others: side{2, 3}, total: true},
		{name: "two differ in all", users: side{4, 1}, others: side{4, 1}, total: true},
		{name: "one differs", users: side{4, 1}, others: side{5, 0}},
		{name: "no one differs", users: side{5, 0}, others: side{5, 0}},
		{name: "five ballots", users: side{1, 1}, others: side{2, 1}, total: true},
		{name: "four ballots", users: side{1, 1}, others: side{1, 1}},
		{name: "a higher threshold", users: side{1, 1}, others: side{2, 1}, change: func(d *apiv1.DecisionView) { d.SmallCells = []uint32{6} }},
		{name: "a weight of two", users: side{3, 2}, others: side{2, 3}, change: func(d *apiv1.DecisionView) { d.Electors[0].Weight = 2 }},
		{name: "unknown weights", users: side{3, 2}, others: side{2, 3}, change: func(d *apiv1.DecisionView) { d.Electors = nil }},
		{name: "a corrected ballot", users: side{3, 2}, others: side{2, 3}, change: func(d *apiv1.DecisionView) {
			d.CorrectedTotals = eventv1.CorrectedTotals_CORRECTED_TOTALS_WITHHELD
		}},
	} {
		electors := func(name string, s side) (text string) {
			for i, choice := range slices.Concat(slices.Repeat([]string{"FOR"}, s.yes), slices.Repeat([]string{"AGAINST"}, s.no)) {
				text += fmt.Sprintf(`electors: {participant: "%[1]s%[2]d" constituency: %[1]q standing: STANDING_BINDING_VOTE weight: 1}
					ballots: {participant: "%[1]s%[2]d" choice: CHOICE_%[3]s} `, name, i, choice)
			}
			return text
		}
		total := fmt.Sprintf(`for: %d against: %d`, test.users.yes+test.others.yes, test.users.no+test.others.no)
		tally, ofAll := `tally: {`+total+`} summary: {tally: {`+total+`}} `, `conditions: {`+total+`} `
		ofSides := fmt.Sprintf(`conditions: [{of: "user" for: %d against: %d}, {of: "family" for: %d against: %d}] `,
			test.users.yes, test.users.no, test.others.yes, test.others.no)
		const ofVetoHolder = `conditions: {base: 1}`

		vote := parse[*apiv1.DecisionView](t, bySides+electors("user", test.users)+electors("family", test.others)+tally+
			`count: {`+ofSides+ofAll+ofVetoHolder+`}`)
		if test.change != nil {
			test.change(vote)
		}
		evaluator.RedactDecision(vote)

		want := `counts_withheld: true summary: {} count: {}`
		switch {
		case test.sides:
			want = tally + `count: {` + ofSides + ofAll + `}`
		case test.total:
			want = tally + `count: {` + ofAll + `}`
		}
		counts := &apiv1.DecisionView{Tally: vote.Tally, Summary: vote.Summary, Count: vote.Count, CountsWithheld: vote.CountsWithheld}
		checkMessage(t, test.name, counts, want)
	}
}
