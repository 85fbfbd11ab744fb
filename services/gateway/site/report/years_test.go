package report

import (
	"strings"
	"testing"

	"tavolo/internal/outcomes/followup"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/internal/doctest"
	"tavolo/services/gateway/site/doc"
)

func adviceWith(refused uint32) []*apiv1.RowPart {
	results := []*apiv1.ResultCount{{Code: "answer_overdue", Decisions: 2}, {Code: "refused", Decisions: refused}}
	return []*apiv1.RowPart{{Kind: "consultative", Decisions: refused + 2, Results: results}, {Kind: "none", Decisions: 1}}
}

func TestCellMergesItsMarksAboveTwelve(t *testing.T) {
	t.Parallel()

	draw := func(refused uint32) string {
		return doctest.HTML(t, "en", doc.Document{Blocks: []doc.Block{doc.Paragraph(report{Locale: "en"}.cell(adviceWith(refused), ""))}})
	}
	twelve, thirteen := draw(9), draw(10)

	doctest.Want(t, "marks of twelve", strings.Count(twelve, `<i class="role-sign`), 12)
	doctest.Want(t, "red marks", strings.Count(twelve, "consultative stalled"), 2)
	doctest.WantTexts(t, "twelve", twelve, "Consultative in 11, No say in 1", "\"stalled\">2\u00a0without an answer, </strong>9\u00a0refused")
	doctest.Want(t, "marks of thirteen", strings.Count(thirteen, `<i class="role-sign`), 0)
	doctest.WantTexts(t, "thirteen", thirteen, `consultative" width="76.9%"`, `consultative stalled" width="15.4%"`)
}

func TestTerritoryOpensWithItsYearsAndCautions(t *testing.T) {
	t.Parallel()

	const plans = eventv1.Matter_MATTER_PLANS
	input, local := sampleTerritory(), headlineOf("a", "decisive")
	local.Cautions = []*apiv1.Caution{{Code: "few_users"}, {Code: "fragile"}}
	input.To, input.MainResults = "2026-12-31", &apiv1.ListHeadlinesResponse{
		Headlines: []*apiv1.Headline{local}, LeftOut: []*apiv1.ReceivedDepartment{{Id: "b"}},
		Years: []*apiv1.YearCounts{
			{Year: 2024, Rows: []*apiv1.YearRow{{Workspace: "unlisted", Matter: plans, Parts: adviceWith(1)}}},
			{Year: 2025, Rows: []*apiv1.YearRow{
				{Workspace: "a", Matter: plans}, {Workspace: "b", Matter: plans, Parts: []*apiv1.RowPart{{Kind: "decisive", Decisions: 2}}},
			}},
			{Year: 2026, Rows: []*apiv1.YearRow{{Workspace: "a", Matter: plans, Parts: adviceWith(1)}}},
		},
	}

	var text strings.Builder
	doctest.Want(t, "error", doc.Text(&text, TerritoryOverview("en", input)), nil)
	doctest.WantTexts(t, "terminal", strings.Join(strings.Fields(text.String()), " "),
		"Decisions on the department's plans Decisive: the minutes count",
		"Caution for 2026: Few service users vote. · A request has waited",
		"2025 No decision counted 2026 (so far) Consultative in 3, No say in 1 · 2 without",
		"Cautions: not in the file · Service users among those present: not in the file. Items that they proposed: not in the file.",
		"2025 Decisive in 2 · What came of it: not in the file",
		"2026 (so far) not in the file", "Total 2025 Decisive in 2 · What came of 2 decisions is not in the file.",
		"2 without an answer, 1 refused · 1 department is missing.")

	page := doctest.HTML(t, "en", TerritoryDocument("en", input))
	doctest.WantTexts(t, "page", page, "/w/a/audit/decisions?from=2026-01-01&amp;matter=plans&amp;to=2026-12-31")
	doctest.WantNoTexts(t, "page", page, "/w/b/")
}

func TestListHasTheWordsAndRedOfItsCell(t *testing.T) {
	t.Parallel()

	for _, lang := range []doc.Locale{"it", "it-x-facile", "en"} {
		for _, result := range followup.Results {
			r := report{Locale: lang}
			cell := r.results([]*apiv1.RowPart{{Results: []*apiv1.ResultCount{{Code: string(result), Decisions: 1}}}})[0]
			status := r.statusAsInCell(&apiv1.EvaluatedDecision{
				Result: string(result), Decision: &apiv1.DecisionRoles{Summary: &feedv1.Summary{Label: "refused"}},
			})

			doctest.Want(t, "words", "1\u00a0"+strings.ToLower(status.Text), cell.Text)
			doctest.Want(t, status.Text+" is red", status.Tone == "stop", cell.Class == doc.Stalled)
		}
	}
}
