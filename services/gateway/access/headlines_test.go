package access

import (
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestTokenReadsTotalsWithoutSingleDecisions(t *testing.T) {
	t.Parallel()

	const given = `headlines: [{}, {first_page: {}}, {
		cautions: {code: "few_users" share: {n: 18 of: 18} decisions: "orari:s:d"
			wordings: {key: "orari:s:d"} answer: "Ada"}
		first_page: {
			rows: {parts: {decisions: 2 latest: {}}} next_steps: {code: "answer" decision: {}} proposals: {raised: 2 listed: {}}
			longest_waits: {decision: "orari:s:d" wording: "Open" label: "D1" tally: {} at: {}}
			visits: {day: "2026-03-05" evaluator: "Eva" organisation: "Region" right_given_by: "Ada"
				right_given_by_operator: true denied_decisions: "orari:s:d"}}}]`
	const forTokens = `headlines: [{}, {first_page: {}}, {
		cautions: {code: "few_users" share: {n: 18 of: 18}}
		first_page: {rows: {parts: {decisions: 2}} next_steps: {code: "answer"} proposals: {raised: 2}
			longest_waits: {at: {}} visits: {day: "2026-03-05"}}}]`

	for kind, want := range map[kinds]string{aFiguresToken: forTokens, anEvaluator: given, anEvaluatingProgram: given, theOperator: given} {
		list := parse[*apiv1.ListHeadlinesResponse](t, given)
		kind.reader().RedactHeadlines(list)
		checkMessage(t, kind.String(), list, want)
	}
}
