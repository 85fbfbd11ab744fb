package report

import (
	"slices"
	"testing"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestQuestionedRowGivesTheDoubtAsItsReason(t *testing.T) {
	t.Parallel()

	agreed := &apiv1.DecisionRoles{Summary: &feedv1.Summary{Label: "questioned"}, Roles: []*apiv1.Judgement{{Reason: "agreed"}}}
	row := report{"en", sampleReport()}.decisionRow(&apiv1.EvaluatedDecision{Kind: "questioned", Decision: agreed})
	doctest.WantTexts(t, "reason", row.Reason, "was not so")
}

func TestOutcomeStandsApartFromItsDetails(t *testing.T) {
	t.Parallel()

	voted := &feedv1.Summary{Kind: "decision", Label: "rejected", Tally: &eventv1.Tally{For: 2, Against: 6}}
	r := report{"it", sampleReport()}
	r.input.decisions = &apiv1.ListEvaluatedDecisionsResponse{}
	for _, summary := range []*feedv1.Summary{voted, {Kind: "decision", Label: "rejected"}} {
		listed := &apiv1.EvaluatedDecision{Decision: &apiv1.DecisionRoles{Summary: summary, Roles: []*apiv1.Judgement{{}}}}
		r.input.decisions.Decisions = append(r.input.decisions.Decisions, listed)
	}

	for i, want := range []string{"Respinta (favorevoli 2, contrari 6)", "Respinta"} {
		doctest.Want(t, "outcome", doc.PlainText(r.annexTable(r.input.decisions.Decisions, true).Table.Rows[i][1]), want)
	}
}

func TestAnnexAnnouncesOnlyAnAnswerThatItQuotes(t *testing.T) {
	t.Parallel()

	for reason, want := range map[string]string{
		"": "Refused", "No money.": "Refused\nThe group wrote down the answer from the management on 5 March 2026. “No money.”",
	} {
		request := &feedv1.RequestSummary{Answer: "no", WrittenDown: true, AnsweredAt: march, Reason: reason}
		listed := []*apiv1.EvaluatedDecision{{Decision: &apiv1.DecisionRoles{
			Summary: &feedv1.Summary{Kind: "request", Label: "refused", Request: request}, Roles: []*apiv1.Judgement{{}},
		}}}
		r := report{"en", sampleReport()}
		doctest.Want(t, "outcome", doc.PlainText(r.annexTable(listed, true).Table.Rows[0][1]), want)
	}
}

func TestPlainColumnsTellWhyACellIsRed(t *testing.T) {
	t.Parallel()

	summary := &feedv1.Summary{
		Outside: &feedv1.OutsideSummary{Followed: eventv1.Followed_FOLLOWED_NO}, Request: &feedv1.RequestSummary{AnswerDue: "2026-03-01"},
	}
	row := plainDecision(&apiv1.EvaluatedDecision{Decision: &apiv1.DecisionRoles{Summary: summary}}, nil)
	for heading, want := range map[string]string{"followed_code": "no", "answer_due": "2026-03-01"} {
		doctest.Want(t, heading, row.cells[slices.Index(row.headings, heading)], want)
	}
}
