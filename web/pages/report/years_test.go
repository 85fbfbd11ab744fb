package report

import (
	"bytes"
	"regexp"
	"strings"
	"testing"

	"tavolo/pkg/domain/followup"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func adviceWith(refused uint32) []*apiv1.RowPart {
	results := []*apiv1.ResultCount{{Code: "answer_overdue", Decisions: 2}, {Code: "refused", Decisions: refused}}
	return []*apiv1.RowPart{{Kind: "consultative", Decisions: refused + 2, Results: results}, {Kind: "none", Decisions: 1}}
}

func TestCellBecomesABarAboveThirty(t *testing.T) {
	t.Parallel()

	draw := func(refused uint32) string {
		cell := report{Locale: "en"}.cell(adviceWith(refused), "/list")
		return doctest.HTML(t, "en", doc.Document{Blocks: []doc.Block{doc.Paragraph(cell)}})
	}
	thirty, more := draw(27), draw(28)

	for square, want := range map[string]int{"consultative sign-overdue": 2, "consultative sign-stopped": 27, "none": 1} {
		doctest.Want(t, square, strings.Count(thirty, `<i class="square `+square+`"`), want)
	}
	const name = "Consultative in 29, No say in 1 · 2\u00a0without an answer, 27\u00a0refused"
	doctest.WantTexts(t, "thirty", thirty, `href="/list" title="`+name+`"><span class="visually-hidden">`+name+"<")
	doctest.Want(t, "links", strings.Count(thirty, `href="/list"`), 1)

	doctest.WantNoTexts(t, "more", more, `<i class="square consultative`)
	doctest.WantTexts(t, "more", more, `width="96.8%"><text x="50%" y="50%">30<`, `width="3.2%"><text x="50%" y="50%">1<`,
		`sign-overdue" aria-hidden="true"></i>2<`, `sign-stopped" aria-hidden="true"></i>28<`)
}

func TestTerritoryOpensWithItsYearsAndCautions(t *testing.T) {
	t.Parallel()

	const plans = eventv1.Matter_MATTER_PLANS
	input, local := sampleTerritory(), headlineOf("a", "decisive")
	local.Cautions = []*apiv1.Caution{{Code: "few_users"}}
	input.To, input.facts = "2026-12-31", factsWith(&apiv1.ListHeadlinesResponse{
		Headlines: []*apiv1.Headline{local}, LeftOut: []*apiv1.ReceivedDepartment{{Id: "b"}},
		Years: []*apiv1.YearCounts{
			{Year: 2024, Rows: []*apiv1.YearRow{{Workspace: "unlisted", Matter: plans, Parts: adviceWith(1)}}},
			{Year: 2025, Rows: []*apiv1.YearRow{
				{Workspace: "a", Matter: plans}, {Workspace: "b", Matter: plans, Parts: []*apiv1.RowPart{{Kind: "decisive", Decisions: 2}}},
			}},
			{Year: 2026, Rows: []*apiv1.YearRow{{Workspace: "a", Matter: plans, Parts: adviceWith(1)}}},
		},
	})

	var text strings.Builder
	doctest.Want(t, "error", doc.Text(&text, TerritoryOverview("en", input)), nil)
	doctest.WantTexts(t, "terminal", strings.Join(strings.Fields(text.String()), " "),
		"Decisions on the department's plans Decisive: the minutes count",
		"Caution for 2026: Few of those who decided were service users. · 5 requests",
		"2025 No decision counted 2026 (so far) Consultative in 3, No say in 1 · 2 without",
		"Cautions: not in the file · Service users among those present: not in the file. Items that they proposed: not in the file.",
		"2025 Decisive in 2 · What came of it: not in the file",
		"2026 (so far) not in the file", "Total 2025 Decisive in 2 · What came of 2 decisions is not in the file.",
		"2 without an answer, 1 refused · 1 department is missing.")

	r := report{"en", input}
	page := doctest.HTML(t, "en", doc.Document{Blocks: r.overview(r.departments(), plans)})
	doctest.WantTexts(t, "page", page, "/w/a/audit/decisions?from=2026-01-01&amp;matter=plans&amp;to=2026-12-31")
	doctest.WantNoTexts(t, "page", page, "/w/b/", `<details class="rest">`, "sign-counts", "who came")
	doctest.WantTexts(t, "page", page, "In 2026 (so far), the role of service users on the plans of 1 department of 2 was "+
		"<strong>decisive in 6 of 6 decisions</strong>. 1 department is missing.",
		"Items proposed by service users (2026)", "the result is not in the file", "/departments.csv",
		`<tbody role="rowgroup">`+"\n"+`<tr role="row"><th scope="row" role="rowheader">Total<`)
}

func openingOf(input Input) string {
	r := report{"en", input}
	return doc.PlainText(r.overview(r.departments(), eventv1.Matter_MATTER_PLANS)[0].Para.Line)
}

func TestOpeningCountsTheDepartmentsThatDecided(t *testing.T) {
	t.Parallel()

	alba, fermo := departmentIn("Alba", advised(1, "done")), departmentIn("Fermo", advised(2, "done"))
	for want, input := range map[string]Input{
		"2 departments": yearOf(alba, fermo), "2 of 3 departments": yearOf(alba, fermo, departmentIn("Zocca")),
	} {
		want = "In 2025, the role of service users on the plans of " + want + " was consultative in 3 of 3 decisions."
		doctest.Want(t, "chosen year", openingOf(input), want)
		input.From, input.To = "", ""
		doctest.Want(t, "no period", openingOf(input), want)
	}
}

func TestOpeningFollowsTheChosenPeriod(t *testing.T) {
	t.Parallel()

	const spring = "From 1 April 2025 to 30 June 2025, "
	for want, inSpring := range map[string]*apiv1.Headline{
		spring + "the role of service users on the plans of 1 department was consultative in 4 of 4 decisions.": departmentIn(
			"Alba", advised(4, "done")),
		spring + "no decision on the department's plans is counted.": departmentIn("Alba"),
		"These figures are not available for 1 department.":          {Workspace: "Alba"},
	} {
		input := yearOf(departmentIn("Alba", advised(9, "done")))
		input.From, input.To, input.facts.Counts.Headlines[0] = "2025-04-01", "2025-06-30", inSpring
		doctest.Want(t, "opening", openingOf(input), want)
	}
}

func TestReportNamesItsRolesInVisibleWords(t *testing.T) {
	t.Parallel()

	input := yearOf(departmentIn("Alba", adviceWith(1)...), departmentIn("Zocca", adviceWith(40)...))
	hidden := regexp.MustCompile(`<w:vanish/></w:rPr><w:t[^>]*>[^<]*`)
	visibleText := func(document doc.Document) string {
		var file bytes.Buffer
		doctest.Want(t, "error", doc.DOCX(&file, "en", document), nil)
		entries, _ := doctest.Unzip(t, file.Bytes())
		return hidden.ReplaceAllString(entries["word/document.xml"], "")
	}

	doctest.WantTexts(t, "territory", visibleText(TerritoryDocument("en", input)), ">Consultative in 45, no say in 2<",
		">Consultative in\u00a03 of\u00a04, no say in\u00a01<", ">Consultative in\u00a042 of\u00a043, no say in\u00a01<")
	const caption = ">Consultative in 42, no say in 1<"
	doctest.WantNoTexts(t, "the bar of the period", visibleText(TerritoryDocument("en", input)), caption)
	input.To, input.facts.Counts.Headlines[1] = "2025-06-30", departmentIn("Zocca", adviceWith(35)...)
	doctest.WantTexts(t, "a bar of more than the period", visibleText(TerritoryDocument("en", input)), caption)

	input = yearOf(departmentIn("Alba", adviceWith(1)...))
	input.isOneDepartment = true
	_, years, _ := strings.Cut(visibleText(TerritoryDocument("en", input)), "by matter and year")
	doctest.WantTexts(t, "department", years, ">Consultative in 3, no say in 1<")
}

func TestListHasTheWordsAndSquareOfItsCell(t *testing.T) {
	t.Parallel()

	for _, lang := range []doc.Locale{"it", "it-x-facile", "en"} {
		for _, result := range followup.Results {
			r, counted := report{Locale: lang}, []*apiv1.ResultCount{{Code: string(result), Decisions: 1}}
			cell := r.cell([]*apiv1.RowPart{{Kind: "consultative", Decisions: 1, Results: counted}}, "")[0]
			evaluated := &apiv1.EvaluatedDecision{
				Kind: "consultative", Result: string(result), Decision: &apiv1.DecisionRoles{Summary: &feedv1.Summary{Label: "refused"}},
			}

			_, words, _ := strings.Cut(cell.Text, "\n")
			doctest.Want(t, "words", "1\u00a0"+strings.ToLower(r.statusAsInCell(evaluated).Text), words)
			doctest.Want(t, "square", doc.SquareOf(evaluated).HTML(), cell.Tally.HTML())
		}
	}
}
