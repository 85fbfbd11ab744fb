package report

import (
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/internal/doctest"
)

func TestQuestionedRowGivesTheDoubtAsItsReason(t *testing.T) {
	t.Parallel()

	agreed := &apiv1.DecisionRoles{Summary: &feedv1.Summary{Label: "questioned"}, Roles: []*apiv1.Judgement{{Reason: "agreed"}}}
	row := report{"en", sampleReport()}.decisionRow(&apiv1.EvaluatedDecision{Kind: "questioned", Decision: agreed})
	doctest.WantTexts(t, "reason", row.Reason, "was not so")
}
