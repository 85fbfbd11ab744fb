package report

import (
	"bytes"
	"net/url"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/internal/doctest"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/internal/tabs"
)

var march = timestamppb.New(time.Date(2026, 3, 5, 17, 0, 0, 0, time.UTC))

func shareOf(n, total uint32, percent string) *apiv1.TableShare {
	return &apiv1.TableShare{N: n, Of: total, Percent: percent}
}

func sampleReport() Input {
	rejected := &apiv1.DecisionRoles{
		Workspace: "dsm", Initiative: "csm", Session: "s", Id: "d1", ClosedAt: march, Matter: eventv1.Matter_MATTER_PLANS,
		Summary: &feedv1.Summary{Wording: "Close <north>", Label: "rejected", Tally: &eventv1.Tally{For: 2, Against: 8}},
		Roles:   []*apiv1.Judgement{{Role: "decisive", Reason: "binding_vote"}},
	}
	return Input{
		Workspace: &apiv1.WorkspaceView{Id: "dsm", Name: "DSM <di prova>", Region: "Umbria"}, From: "2026-01-01",
		Who: "users:strict", Rules: "roles/1", AsOf: march,
		links: tabs.Links{Workspace: "dsm", Query: url.Values{"from": {"2026-01-01"}}},
		decisions: &apiv1.ListEvaluatedDecisionsResponse{
			Total: 300, Decisions: []*apiv1.EvaluatedDecision{{Decision: rejected, Kind: "decisive"}},
		},
	}
}

func reportIn(t *testing.T, lang doc.Locale, input Input) string {
	t.Helper()
	return doctest.HTML(t, lang, departmentReport(lang, input))
}

func TestReportListsTheLatestDecisionsAndTheMethod(t *testing.T) {
	t.Parallel()

	doctest.WantTexts(t, "report", reportIn(t, "en", sampleReport()), "DSM &lt;di prova&gt;", "“Close &lt;north&gt;”",
		"Rejected", "2 for, 8 against", "Plans", "latest 1 of 300", "/w/dsm/report?annexes=all&amp;from=2026-01-01#decisions", "roles/1")
	for _, lang := range doctest.Locales() {
		doctest.WantNoTexts(t, string(lang), reportIn(t, lang, sampleReport()), "style=", "<script", "{{", "%!", ">page/")
	}
}

func TestReportWithoutDecisionsSaysSo(t *testing.T) {
	t.Parallel()
	html := reportIn(t, "en", Input{Workspace: &apiv1.WorkspaceView{Id: "dsm"}, Who: "users:strict"})
	doctest.WantTexts(t, "report", html, "Nothing is recorded", "does not rule one out", "The whole record")
}

func TestReportForWordHasAbsoluteLinks(t *testing.T) {
	t.Parallel()

	var file bytes.Buffer
	document := departmentReport("it", sampleReport()).WithAbsoluteLinks("https://tavolo.example.org")
	doctest.Want(t, "error", doc.DOCX(&file, "it", document), nil)
	entries, _ := doctest.Unzip(t, file.Bytes())
	doctest.WantTexts(t, "links", entries["word/_rels/document.xml.rels"], `"https://tavolo.example.org/w/dsm/d/csm:s:d1/page"`)
}

func TestYearsAreComparedWithTheOneBefore(t *testing.T) {
	t.Parallel()
	years := []int{2026, 2025, 2024, 2023}
	doctest.Want(t, "one year", comparedYears(years, "2025-01-01", "2025-12-31"), []int{2025, 2024})
	doctest.Want(t, "the whole record", comparedYears(years, "", ""), years)
}
