package report

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/internal/doctest"
	"tavolo/services/gateway/site/doc"
)

func sampleTerritory() TerritoryInput {
	input := sampleReport()
	input.OverallRoles = &apiv1.LedgerRow{
		Role: "consultative", Included: 2, Distribution: map[string]uint32{"decisive": 1, "consultative": 1},
		Excluded: map[string]uint32{"too_few": 1},
	}
	input.Query, input.From = "?from=2026-02-01&place=region%2F10", "2026-02-01"

	row := func(option string, n, published uint32, d *apiv1.ShareDifference) *apiv1.Table3Row {
		return &apiv1.Table3Row{
			Item: "role", Option: option, Evidenced: shareOf(n, 2, "50.0"), Published: shareOf(published, 61, "6.6"),
			Difference: d,
		}
	}

	between := func(low, high string) *apiv1.TableInterval { return &apiv1.TableInterval{Low: low, High: high} }
	counts := []*apiv1.FindingCount{
		{Workspace: "a", Code: "token_vote", N: 9}, {Workspace: "a", Code: "overridden", N: 1},
		{Workspace: "b", Code: "overridden", N: 1},
		{Workspace: "a", Code: "advice_unanswered", N: 2}, {Workspace: "b", Code: "advice_unanswered", N: 3},
		{Workspace: "b", Code: "rerun", N: 1},
	}

	return TerritoryInput{
		Input: input, Place: "region/10", Name: "Umbria", Counts: counts,
		Departments: []*apiv1.WorkspaceView{{Id: "a", Name: "DSM", Apart: "Perugia", Region: "Umbria"}, {
			Id: "b", Name: "DSM", Apart: "Terni", Region: "Umbria",
		}},
		Rows: []*apiv1.LedgerRow{
			{Key: "a", Role: "decisive", Included: 5, Excluded: map[string]uint32{"no_rule": 2}},
			{Key: "b", Role: "consultative", Included: 3, Excluded: map[string]uint32{"no_rule": 1}},
		},
		RoleShares: []*apiv1.ShareGroup{{By: "all", Included: 8, Shares: []*apiv1.LedgerShare{{
			Role: "decisive", Share: shareOf(5, 8, "62.5"), Interval: between("20.0", "90.0"),
		}}},
			{By: "area", Key: "AREA_STAFF_TRAINING", Included: 3, Shares: []*apiv1.LedgerShare{{
				Role: "decisive", Share: shareOf(2, 3, "66.7"),
			}}},
			{By: "quarter", Key: "2026-Q1", Included: 8, Shares: []*apiv1.LedgerShare{{
				Role: "decisive", Share: shareOf(5, 8, "62.5"),
			}}}},
		SurveyComparison: &apiv1.GetTable3Response{Rows: []*apiv1.Table3Row{
			row("decisive", 1, 4, &apiv1.ShareDifference{Points: "43.4", Interval: between("7.3", "78.7")}),
			row("none", 1, 21, &apiv1.ShareDifference{Points: "-9.4", Interval: between("-33.4", "36.8"), CanBeChance: true}),
		}},
	}
}

func TestTerritoryReport_AnnexesHaveMedianTestsAndSuggestions(t *testing.T) {
	t.Parallel()

	document := Territory("en", sampleTerritory())
	if annexes := document.Blocks[len(document.Blocks)-1].Fold; annexes == nil || !annexes.Open {
		t.Fatalf("blocks = %+v, want the first page and then open annexes", document.Blocks)
	}
	doctest.WantTexts(t, "headline", section(document, "role").Blocks[1].Para.Line[0].Text,
		"In half or more of the 2 departments that count, service users have at least a consultative role.")

	table := section(document, "survey").Blocks[2].Table
	doctest.Want(t, "first difference", table.Rows[0][3][0].Text, "Unlikely to be chance: +43.4 points (+7.3 to +78.7)")
	doctest.Want(t, "second difference", table.Rows[1][3][0].Text, "Could be chance: −9.4 points (−33.4 to +36.8)")

	// Two departments come before one, and five findings before two.
	want := []string{
		"advice_unanswered Found 5 times in 2 departments.", "overridden Found 2 times in 2 departments.",
		"token_vote Found 9 times.",
	}

	items := section(document, "act").Blocks[0].List.Items
	if len(items) != len(want) {
		t.Fatalf("got %d things to act on, want %d", len(items), len(want))
	}

	for i, line := range items {
		code, found, _ := strings.Cut(want[i], " ")
		if line[2].Text != found || line[2].Href != "/territory/region/10/findings?from=2026-02-01#finding-"+code {
			t.Errorf("%q leads to %s, want %s", line[2].Text, line[2].Href, want[i])
		}
	}
}

func TestTerritoryReport_CautionsOfOtherMachinesAreUnknown(t *testing.T) {
	t.Parallel()

	input := sampleTerritory()
	input.MainResults, input.RemoteDepartments = nil, []*apiv1.ReceivedDepartment{{Id: "c", Name: "DSM", Role: "decisive"}}

	var page strings.Builder
	if err := doc.Text(&page, Territory("en", input)); err != nil {
		t.Fatal(err)
	}
	if got := page.String(); strings.Contains(got, "no cautions") || !strings.Contains(got, "are not known here") {
		t.Errorf("report = %s\nwant the cautions to be unknown, not absent", got)
	}
}

func TestTerritoryReport_SaysNothingAboutDepartmentsThatItLeavesOut(t *testing.T) {
	t.Parallel()

	input := sampleTerritory()
	input.MainResults, input.Counts, input.OmittedRemoteCount = nil, nil, 1
	input.SurveyComparison = &apiv1.GetTable3Response{}

	html := doctest.HTML(t, "en", Territory("en", input))
	doctest.WantTexts(t, "report", html, "data of some departments are missing")
	doctest.WantNoTexts(t, "report", html, "No department has recorded", "Nothing to point out")
}

func TestTerritoryReport_InEachLanguageAndAsWordFile(t *testing.T) {
	t.Parallel()

	for _, lang := range doctest.Locales() {
		document := Territory(lang, sampleTerritory())
		html := doctest.HTML(t, lang, document)
		doctest.WantTexts(t, string(lang), html,
			"DSM (Perugia)", `href="/w/b/report?from=2026-02-01"`, `/v1/report.docx?from=2026-02-01&amp;place=region%2F10`,
			`href="/territory/region/10/ledger?area=AREA_STAFF_TRAINING&amp;from=2026-02-01&amp;role=decisive"`,
			`href="/territory/region/10/ledger?from=2026-02-01&amp;role=decisive&amp;to=2026-03-31"`,
		)
		doctest.WantNoTexts(t, string(lang), html, "page/")

		var docx bytes.Buffer
		if err := doc.DOCX(&docx, lang, document.WithAbsoluteLinks("https://tavolo.example")); err != nil {
			t.Fatal(err)
		}
		entries, _ := doctest.Unzip(t, docx.Bytes())
		doctest.WantTexts(
			t, "links", entries["word/_rels/document.xml.rels"], "https://tavolo.example/territory/region/10/findings",
		)
	}
}

func TestEveryFindingSaysWhatToDo(t *testing.T) {
	t.Parallel()
	for _, code := range evidence.Codes {
		input := sampleTerritory()
		input.Counts = []*apiv1.FindingCount{{Workspace: "a", Code: string(code), N: 1}}
		for _, lang := range doctest.Locales() {
			doctest.WantNoTexts(t, string(lang), firstAction(Territory(lang, input)), string(code))
		}
	}
}

func section(document doc.Document, id string) *doc.Section {
	blocks := slices.Concat(document.Blocks, document.Blocks[len(document.Blocks)-1].Fold.Blocks)
	i := slices.IndexFunc(blocks, func(b doc.Block) bool { return b.Section != nil && b.Section.ID == id })
	return blocks[i].Section
}

func firstAction(document doc.Document) string {
	return section(document, "act").Blocks[0].List.Items[0][0].Text
}

func TestEveryCautionAndCheckHasItsTexts(t *testing.T) {
	t.Parallel()

	headline := &apiv1.Headline{}
	for _, code := range evidence.CheckCodes {
		headline.Checks = append(headline.Checks, &apiv1.RoleCheck{Code: string(code), Initiative: "csm"})
	}

	for _, code := range evidence.CautionCodes {
		subject := map[evidence.CautionCode]string{evidence.Fragile: "planning", evidence.FrequentFinding: "rerun"}[code]
		headline.Cautions = []*apiv1.Caution{
			{Code: string(code), Subject: subject, Role: "none", Share: shareOf(7, 9, "77.8"), Decisions: []string{"csm:s:d1"},
				Inconclusive: code.IsInconclusive()},
		}
		input := sampleReport()
		input.MainResults = &apiv1.ListHeadlinesResponse{Headlines: []*apiv1.Headline{headline}}

		for _, lang := range doctest.Locales() {
			var text strings.Builder
			if err := doc.Text(&text, departmentReport(lang, input).Document); err != nil {
				t.Fatal(err)
			}
			doctest.WantNoTexts(t, string(lang)+" "+string(code), text.String(), "page/", "…")
		}
	}
}
