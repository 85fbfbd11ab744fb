package report

import (
	"bytes"
	"image/png"
	"regexp"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/internal/doctest"
	"tavolo/services/gateway/site/doc"
)

var march = timestamppb.New(time.Date(2026, 3, 5, 17, 0, 0, 0, time.UTC))

func shareOf(n, total uint32, percent string) *apiv1.TableShare {
	return &apiv1.TableShare{N: n, Of: total, Percent: percent}
}

func sampleReport() Input {
	row := func(key string) *apiv1.LedgerRow {
		return &apiv1.LedgerRow{
			Key: key, Role: "consultative", Best: "decisive", Worst: "consultative", BestDecision: "dsm/csm:s:d1",
			WorstDecision: "dsm/csm:s:d2", Included: 3,
			Distribution: map[string]uint32{"decisive": 1, "consultative": 2}, Excluded: map[string]uint32{"no_decision": 1},
			Shares: []*apiv1.LedgerShare{{
				Role: "decisive", Share: shareOf(1, 3, "33.3"), Interval: &apiv1.TableInterval{Low: "6.1", High: "79.2"},
			}},
		}
	}

	return Input{
		Workspace: &apiv1.WorkspaceView{Id: "dsm", Name: "DSM <di prova>", Region: "Umbria"}, From: "2026-01-01",
		Query: "?from=2026-01-01", Who: "users:strict", Rules: "roles/1", AsOf: march,
		OverallRoles: row("dsm"), AlternativeRoles: &apiv1.LedgerRow{Role: "other"},
		Quarters: []*apiv1.LedgerRow{row("dsm/2026-Q1")},
		Indicators: &apiv1.GetFiguresResponse{
			Success: shareOf(2, 3, "66.7"), ConditionalSuccess: shareOf(1, 2, "50.0"), Pivotal: shareOf(1, 3, "33.3"),
			MedianPower: 0.625, WithPower: 2, Agenda: shareOf(0, 0, ""),
		},
		Findings: []*apiv1.FindingView{{Code: "token_vote", Decisions: []string{"csm:s:d2"}, At: march}, {
			Code: "unlogged_decision", Initiative: "csm", At: march, People: 1,
		}},
		Decisions: []*apiv1.DecisionRoles{
			{
				Workspace: "dsm", Initiative: "csm", Session: "s", Id: "d1", Question: "Aprire <il sabato>?", ClosedAt: march,
				Outcome: eventv1.Outcome_OUTCOME_ADOPTED,
				Roles:   []*apiv1.Judgement{{Who: "users:strict", Role: "decisive", Reason: "binding_vote"}},
			},
			{
				Workspace: "dsm", Initiative: "csm", Session: "s", Id: "d2", ClosedAt: march,
				Roles: []*apiv1.Judgement{{Who: "users:broad", Role: "none", Reason: "absent"}},
			},
		},
	}
}

func reportIn(t *testing.T, lang doc.Locale, input Input) string {
	t.Helper()
	return doctest.HTML(t, lang, departmentReport(lang, input))
}

func TestReportShowsChangedTextsAndMedianMargin(t *testing.T) {
	t.Parallel()
	input := sampleReport()
	input.Indicators.MedianMargin, input.Indicators.WithMargin, input.Indicators.Changed = 2, 3, shareOf(1, 2, "50.0")
	doctest.WantTexts(t, "report", reportIn(t, "en", input), "Texts changed", "1 of 2 (50.0%)", ">2, over 3 decisions")

	input.Indicators.MedianMargin = 1.5
	doctest.WantTexts(t, "report", reportIn(t, "en", input), ">1.5, over 3 decisions")
}

func TestReportShowsItsBasisAndLinksDecisions(t *testing.T) {
	t.Parallel()

	for _, lang := range doctest.Locales() {
		html := reportIn(t, lang, sampleReport())
		doctest.WantTexts(t, string(lang), html,
			"DSM &lt;di prova&gt;", "Aprire &lt;il sabato&gt;?", `href="/w/dsm/d/csm:s:d1/page"`,
			`href="/w/dsm/d/csm:s:d2/page"`, "roles/1", "/v1/workspaces/dsm/export/tavolo.xlsx?from=2026-01-01",
		)

		doctest.WantNoTexts(t, string(lang), html, "style=", "<script", "{{", "%!")

		key := regexp.MustCompile(`>(page|role|reason|finding)/[a-z-]+<`).FindString(html)
		doctest.Want(t, string(lang)+": key without a text", key, "")
	}

	it := reportIn(t, "it", sampleReport())
	doctest.WantTexts(t, "page", it,
		"33,3%", "6,1–79,2%", "1° trimestre 2026", "Casi noti finora: 2.", "62, in 2 decisioni",
	)

	doctest.WantTexts(t, "English page", reportIn(t, "en", sampleReport()), "33.3%")
}

func TestAnnexesListTheLatestEntries(t *testing.T) {
	t.Parallel()

	input := sampleReport()
	input.Decisions, input.Findings = nil, nil
	for n := range 300 {
		id := "d" + doc.Itoa(n)
		input.Decisions = append(input.Decisions, &apiv1.DecisionRoles{Initiative: "csm", Session: "s", Id: id, ClosedAt: march})
		input.Findings = append(input.Findings, &apiv1.FindingView{Code: "token_vote", Decisions: []string{"csm:s:" + id}})
	}

	html := reportIn(t, "en", input)
	doctest.WantTexts(t, "short report", html, "latest 50 of 300", "latest 10 of 300", "csm:s:d250/page", "csm:s:d299/page",
		`/w/dsm/report?from=2026-01-01&amp;annexes=all#decisions`)
	doctest.WantNoTexts(t, "short report", html, "csm:s:d249/page")

	input.FullAnnexes = true
	doctest.Want(t, "links to a decision in the whole report", strings.Count(reportIn(t, "en", input), "csm:s:d100/page"), 2)
}

// The chart must match the table beside it: a third of the decisions takes a third of the bar.
func TestReportChartMatchesItsTable(t *testing.T) {
	t.Parallel()
	html := reportIn(t, "it", sampleReport())
	widths := regexp.MustCompile(`class="role-(\w+)" x="(\d+)" width="(\d+)"`).FindAllStringSubmatch(html, -1)
	doctest.Want(t, "first part", widths[0][1:], []string{"decisive", "0", "333"})
	doctest.Want(t, "second part", widths[1][1:], []string{"consultative", "333", "667"})
}

// The median role and the most frequent one can differ. The headline states both, and the missing decisions.
func TestReportHeadlineStatesMedianAndMostFrequentRole(t *testing.T) {
	t.Parallel()

	input := sampleReport()
	row := input.OverallRoles
	row.Included, row.Frequent = 6, []string{"none"}
	row.Distribution = map[string]uint32{"none": 3, "consultative": 1, "decisive": 2}
	row.Missing, row.Lowest, row.Highest = 1, "none", "consultative"
	row.Shares[0].Possible = &apiv1.TableInterval{Low: "28.6", High: "42.9"}
	html := reportIn(t, "it", input)

	doctest.WantTexts(t, "page", html,
		"Almeno consultivo in metà delle decisioni o più.", "Più spesso: Nessuno, in 3 decisioni su 6.", "Manca 1 decisione",
		"da «Nessuno» a «Consultivo»", "28,6–42,9%",
	)

	row.Distribution, row.Frequent = map[string]uint32{"none": 3, "decisive": 3}, []string{"decisive", "none"}
	doctest.WantTexts(
		t, "two equally frequent roles", reportIn(t, "en", input), "Decisive, None, each in 3 of 6 decisions",
	)
}

func TestAnnexesHaveTheMedianOfAllDecisions(t *testing.T) {
	t.Parallel()
	html := reportIn(t, "it", sampleReport())
	position := strings.Index(html, "<main")
	for _, next := range []string{`"page">Rapporto del dipartimento</li>`, "DSM &lt;di prova&gt;", "Dal 1 gennaio 2026",
		"Tutte le decisioni insieme", "Almeno consultivo in metà delle decisioni o più.",
		`class="role-decisive" x=`, "Decisionale: 1", "Consultivo: 2", "<table", "Come si arriva a queste cifre",
		"Umbria", "roles/1"} {
		found := strings.Index(html[position:], next)
		if found < 0 {
			t.Fatalf("want %q next in:\n%s", next, html[position:])
		}
		position += found
	}
}

func TestReportWithoutDecisionsSaysSo(t *testing.T) {
	t.Parallel()
	html := reportIn(t, "it", Input{
		Workspace: &apiv1.WorkspaceView{Id: "dsm"}, OverallRoles: &apiv1.LedgerRow{Role: "other", TooFew: true},
		Who: "users:strict",
	})
	doctest.WantTexts(t, "page", html,
		"Le decisioni sono meno di tre", "In questo periodo non ci sono decisioni.", "Nulla da segnalare",
		"Tutto il registro",
	)
	doctest.WantNoTexts(t, "page", html, `<rect class="role-decisive" x=`)
}

// The report for a word processor contains the charts with alternative texts, and absolute links.
func TestReportForWordContainsItsCharts(t *testing.T) {
	t.Parallel()

	row := &apiv1.LedgerRow{
		Role: "consultative", Included: 4, Distribution: map[string]uint32{"consultative": 3, "decisive": 1},
		Frequent: []string{"consultative"},
	}
	quarter := proto.CloneOf(row)
	quarter.Key = "dsm/2026-Q1"
	input := Input{
		Workspace: &apiv1.WorkspaceView{Id: "dsm", Name: "DSM"}, Who: "users:strict",
		OverallRoles: row, AlternativeRoles: row,
		Quarters:  []*apiv1.LedgerRow{quarter},
		Decisions: []*apiv1.DecisionRoles{{Initiative: "orari", Session: "s", Id: "d", Question: "Apriamo il sabato?"}},
	}

	var b bytes.Buffer
	if err := doc.DOCX(&b, "it",
		departmentReport("it", input).WithAbsoluteLinks("https://tavolo.example.org")); err != nil {
		t.Fatal(err)
	}

	pictures := 0
	entries, _ := doctest.Unzip(t, b.Bytes())
	for name, content := range entries {
		if strings.HasSuffix(name, ".png") {
			_, err := png.Decode(strings.NewReader(content))
			doctest.Want(t, "error of decoding "+name, err, nil)
			pictures++
		}
	}

	doctest.Want(t, "pictures", pictures, 2+2*4) // a bar for the period and one for the quarter, each with a key of four
	doctest.WantTexts(t, "document", entries["word/document.xml"], `descr="Decisionale 1, Consultivo 3"`)
	doctest.WantTexts(t, "links", entries["word/_rels/document.xml.rels"],
		`Target="https://tavolo.example.org/w/dsm/d/orari:s:d/page"`)
}
