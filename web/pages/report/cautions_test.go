package report

import (
	"strings"
	"testing"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func reportWith(headline *apiv1.Headline) Input {
	input := sampleReport()
	input.facts = factsWith(&apiv1.ListHeadlinesResponse{Headlines: []*apiv1.Headline{headline}})
	return input
}

func cautionsIn(input Input) doc.Collapsible {
	r := report{"en", input}
	return r.cautionsFold(r.listCautions(cautionLinks{}))
}

func TestPagesOmitWhatTheCountsTell(t *testing.T) {
	t.Parallel()

	input := reportWith(&apiv1.Headline{})
	input.facts.Findings = &apiv1.ListFindingsResponse{Findings: []*apiv1.FindingView{{Code: "entitled_absent"}, {Code: "not_carried_out"}}}

	doctest.Want(t, "list", cautionsIn(input), doc.Collapsible{
		Title: "Cautions", Blocks: []doc.Block{doc.Note("No caution appears here, but that does not rule one out.")},
	})
}

func TestCautionsAndFindingsAreOneList(t *testing.T) {
	t.Parallel()

	share := shareOf(9, 22, "")
	input := reportWith(&apiv1.Headline{Cautions: []*apiv1.Caution{
		{Code: "users_absent", Share: share, Decisions: []string{"g:s:a"}, Wordings: map[string]string{"g:s:a": "A bus"}},
		{Code: "unrecorded", Share: share, Answer: "The law changed.", AnsweredAt: march},
	}})
	input.facts.Findings = &apiv1.ListFindingsResponse{
		Counts: []*apiv1.FindingCount{{Code: "rerun", N: 9}},
		Findings: []*apiv1.FindingView{
			{Code: "rerun", Decisions: []string{"g:s:b"}, Questions: map[string]string{"g:s:b": "A garden"}},
			{Code: "unlogged_decision", Initiative: "g", At: march},
		},
	}

	html := reportIn(t, "en", input)
	doctest.Want(t, "title", cautionsIn(input).Title, "3 cautions")
	doctest.WantTexts(t, "report", html, "Service users were not there.", `g:s:a/page">“A bus”`, "The law changed.", "“A garden”",
		"and 8 more", "/w/dsm/i/g/unlogged")
	doctest.WantNoTexts(t, "a finding that a caution sums up", html, "A member says that a decision was taken")
}

func TestEveryCautionHasItsTexts(t *testing.T) {
	t.Parallel()

	for _, code := range evidence.CautionCodes {
		caution := &apiv1.Caution{Code: string(code), Share: shareOf(7, 9, "")}
		for _, lang := range doctest.Locales() {
			html := reportIn(t, lang, reportWith(&apiv1.Headline{Cautions: []*apiv1.Caution{caution}}))
			doctest.WantNoTexts(t, string(lang)+" "+string(code), html, "page/", "…")
		}
	}
}

func TestMatterHidesCautionsAboutOtherMatters(t *testing.T) {
	t.Parallel()

	const plans = eventv1.Matter_MATTER_PLANS
	headline := &apiv1.Headline{
		Votes: []*apiv1.VoteRow{{Decision: "budget", Matter: plans}, {Decision: "trip", Matter: eventv1.Matter_MATTER_GROUP}},
		Cautions: []*apiv1.Caution{
			{Code: "both", Decisions: []string{"trip", "budget"}}, {Code: "other", Decisions: []string{"trip"}}, {Code: "general"},
			{Code: "shortened", Decisions: []string{"trip"}, Share: shareOf(300, 400, "")},
		},
	}
	findings := &apiv1.ListFindingsResponse{Findings: []*apiv1.FindingView{
		{Decisions: []string{"trip"}}, {Decisions: []string{"budget"}}, {Item: "garden"},
	}}
	input := reportWith(headline)
	input.facts.Findings = findings
	report{"en", input}.keepCautionsOn(plans)

	var kept []string
	for _, caution := range input.ownFacts().Cautions {
		kept = append(append(kept, caution.Code), caution.Decisions...)
	}
	doctest.Want(t, "cautions", strings.Join(kept, " "), "both budget general shortened")
	doctest.Want(t, "findings", len(findings.Findings), 2)
}

func TestEachCautionOfARowNamesItsPeriod(t *testing.T) {
	t.Parallel()

	d := departmentIn("Alba")
	d.Cautions = []*apiv1.Caution{
		{Code: "outvoted"}, {Code: "one_meeting", Years: &apiv1.YearSpan{First: 2023, Last: 2025}}, {Code: "abstained"},
		{Code: "denied", Years: &apiv1.YearSpan{}},
	}

	doctest.Want(t, "cell", doc.PlainText(report{"en", yearOf(d)}.cautionsCell("Alba")),
		"Caution for 2025: Regularly outvoted. Abstentions.\nCaution for 2023–2025: A single meeting.\n"+
			"Caution for the whole record: Agreements denied.")
}

func TestCautionOfOtherYearsIsAnsweredForThoseYears(t *testing.T) {
	t.Parallel()

	caution := &apiv1.Caution{Code: "outvoted", Years: &apiv1.YearSpan{First: 2023, Last: 2025}}
	line := report{"en", sampleReport()}.answer(caution, cautionLinks{mayAnswer: true})
	doctest.Want(t, "form", line[len(line)-1].Href, "/w/dsm/audit/answer?caution=outvoted&from=2023-01-01&to=2025-12-31")
}
