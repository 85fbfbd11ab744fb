package report

import (
	"bytes"
	"encoding/xml"
	"net/url"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/web/pages/internal/tabs"
)

var march = timestamppb.New(time.Date(2026, 3, 5, 17, 0, 0, 0, time.UTC))

func shareOf(n, total uint32, percent string) *apiv1.TableShare {
	return &apiv1.TableShare{N: n, Of: total, Percent: percent}
}

// factsWith returns the facts of March 2026. As the views do, it moves the cautions out of the headlines.
func factsWith(counts *apiv1.ListHeadlinesResponse) *apiv1.Facts {
	counts.Rules, counts.AsOf = "roles/1", march
	facts := &apiv1.Facts{Counts: counts}
	for _, headline := range counts.Headlines {
		facts.Departments = append(facts.Departments, &apiv1.DepartmentFacts{Workspace: headline.Workspace, Cautions: headline.Cautions})
		headline.Cautions = nil
	}
	for _, file := range counts.LeftOut {
		facts.Departments = append(facts.Departments, &apiv1.DepartmentFacts{Workspace: file.Id, CautionsUnknown: true})
	}
	return facts
}

func sampleReport() Input {
	rejected := &apiv1.DecisionRoles{
		Workspace: "dsm", Initiative: "csm", Session: "s", Id: "d1", ClosedAt: march, Matter: eventv1.Matter_MATTER_PLANS,
		Summary: &feedv1.Summary{Wording: "Close <north>", Label: "rejected", Tally: &eventv1.Tally{For: 2, Against: 8}},
		Roles:   []*apiv1.Judgement{{Role: "decisive", Reason: "binding_vote"}},
	}
	return Input{
		Workspace: &apiv1.WorkspaceView{Id: "dsm", Name: "DSM <di prova>", Region: "Umbria"}, From: "2026-01-01",
		Who: "users:strict", Version: "9.8.7", facts: factsWith(&apiv1.ListHeadlinesResponse{}),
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

	page := reportIn(t, "en", sampleReport())
	doctest.WantTexts(t, "report", page, "DSM &lt;di prova&gt;", "Rejected", "2 for, 8 against", "latest 1 of 300",
		"/w/dsm/report?annexes=all&amp;from=2026-01-01#decisions", "Made with Tavolo 9.8.7. Figures and outcomes as of 5 March 2026.")
	doctest.WantNoTexts(t, "report", page, "roles/1", `id="cautions"`)
	doctest.Want(t, "times that the decision is listed", strings.Count(page, "“Close &lt;north&gt;”"), 1)
	for _, lang := range doctest.Locales() {
		doctest.WantNoTexts(t, string(lang), reportIn(t, lang, sampleReport()), "style=", "<script>", "{{", "%!", ">page/")
	}
}

func TestAnnexSetsUndecidedVoteApartDespiteWithheldRole(t *testing.T) {
	t.Parallel()

	for label, wantApart := range map[string]bool{"no_decision": true, "rejected": false} {
		input := sampleReport()
		listed := input.decisions.Decisions[0]
		listed.Kind, listed.RoleWithheld, listed.Decision.Roles = "", true, nil
		listed.Decision.Summary.Label = label

		isApart := strings.Contains(reportIn(t, "en", input), "Not in the count")
		doctest.Want(t, label+" is listed apart", isApart, wantApart)
	}
}

func TestReportNamesBothClocksIfTheyDiffer(t *testing.T) {
	t.Parallel()

	input := sampleReport()
	input.facts.Counts.KnownAt = timestamppb.New(march.AsTime().AddDate(0, 1, 0))
	doctest.WantTexts(t, "report", reportIn(t, "en", input), "happened until 5 March 2026 and was recorded until 5 April 2026.")
}

func TestReportFilesDrawSquaresAndLinkNowhere(t *testing.T) {
	t.Parallel()

	for format, texts := range map[string][]string{
		"docx": {`w:fill="F7D48A"`, `w:instr="NUMPAGES"`}, "odt": {`fo:background-color="#F7D48A"`, "<text:page-count>"},
	} {
		var file bytes.Buffer
		input := yearOf(departmentIn("<a>", advised(2, "refused")))
		input.Workspace.Id = "<a>"
		doctest.Want(t, "error", doc.Formats[format].Write(&file, "it", departmentReport("it", input)), nil)

		entries, _ := doctest.Unzip(t, file.Bytes())
		var all string
		for name, entry := range entries {
			if name != "mimetype" {
				doctest.Want(t, name, xml.Unmarshal([]byte(entry), new(struct{})), nil)
			}
			all += name + entry
		}
		doctest.WantTexts(t, format, all, texts...)
		doctest.Want(t, format+": two squares and the key", strings.Count(all, "✕"), 3)
		doctest.WantNoTexts(t, format, all, "/w/dsm", ".png")
	}
}

func TestGroupsReportHasItsTitleAndFileName(t *testing.T) {
	t.Parallel()

	input := sampleReport()
	input.To, input.Filter = "2026-12-31", &apiv1.ListRoleLedgerRequest{Initiative: "g1"}
	input.Workspace.Initiatives = []*apiv1.InitiativeSummary{{Id: "g1", Title: "Città \"aperta\"/\r\n"}}
	fileName := func() string { r := report{"it", input}; return r.fileName(r.namesInFile()...) }

	document := departmentReport("it", input)
	doctest.WantTexts(t, "title", doc.PlainText(document.Title), "Città", "2026 (finora)")
	doctest.Want(t, "kind", document.Kind, "Rapporto del gruppo · DSM <di prova>")
	doctest.Want(t, "file", fileName(), "rapporto-dsm-di-prova-citta-aperta-2026")

	input.Workspace = &apiv1.WorkspaceView{Id: "w78ce8875a9", Name: "w78ce8875a9"}
	doctest.Want(t, "file without names", fileName(), "rapporto-2026")

	input.From, input.To = "2026-03-01", "2026-06-30"
	doctest.Want(t, "file of some months", fileName(), "rapporto-dal-1-marzo-2026-al-30-giugno-2026")
}

func TestYearsAreComparedWithTheOneBefore(t *testing.T) {
	t.Parallel()
	years := []int{2026, 2025, 2024, 2023}
	doctest.Want(t, "one year", comparedYears(years, "2025-01-01", "2025-12-31"), []int{2025, 2024})
	doctest.Want(t, "the whole record", comparedYears(years, "", ""), years)
}
