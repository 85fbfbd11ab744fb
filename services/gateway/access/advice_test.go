package access

import (
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestEvaluatorsReadOnlyThatAdviceWasGiven(t *testing.T) {
	t.Parallel()

	explanation := func(reason string) string {
		return `judgement: {who: "users:strict" reason: "` + reason + `"} obstacles: [{reason: "` + reason + `"}, {reason: "no_vote"}]`
	}
	checkReaders(t, "a side's role", func(r Reader, why *apiv1.WhyResponse) { r.HideAdvice(why) },
		explanation("advice_adopted"), becomes{evaluators: explanation("advice_given")})

	checkReaders(t, "counts by reason", func(r Reader, ledger *apiv1.ListRoleLedgerResponse) { r.HideAdvice(ledger) },
		`rows: {reasons: [{key: "advice_adopted" value: 1}, {key: "advice_given" value: 2}]}
			rows: {reasons: {key: "advice_adopted" value: 1}}`,
		becomes{evaluators: `rows: {reasons: {key: "advice_given" value: 3}} rows: {reasons: {key: "advice_given" value: 1}}`})
}
