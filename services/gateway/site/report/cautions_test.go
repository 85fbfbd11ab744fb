package report

import (
	"strings"
	"testing"

	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/internal/doctest"
	"tavolo/services/gateway/site/doc"
)

func reportWith(headline *apiv1.Headline) Input {
	input := sampleReport()
	input.MainResults = &apiv1.ListHeadlinesResponse{Headlines: []*apiv1.Headline{headline}}
	return input
}

func TestPagesOmitWhatTheCountsTell(t *testing.T) {
	t.Parallel()

	followed := &apiv1.Caution{Code: "decided_alone", Share: shareOf(9, 22, ""), FollowedGroup: true}
	input := reportWith(&apiv1.Headline{Cautions: []*apiv1.Caution{followed}})
	input.findings = &apiv1.ListFindingsResponse{Findings: []*apiv1.FindingView{{Code: "entitled_absent"}, {Code: "not_carried_out"}}}

	doctest.Want(t, "list", report{"en", input}.cautions(cautionLinks{}), doc.Collapsible{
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
	input.findings = &apiv1.ListFindingsResponse{
		Counts: []*apiv1.FindingCount{{Code: "rerun", N: 9}},
		Findings: []*apiv1.FindingView{
			{Code: "rerun", Decisions: []string{"g:s:b"}, Questions: map[string]string{"g:s:b": "A garden"}},
			{Code: "unlogged_decision", Initiative: "g", At: march},
		},
	}

	html := reportIn(t, "en", input)
	doctest.Want(t, "title", report{"en", input}.cautions(cautionLinks{}).Title, "3 cautions")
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
	keepCautionsOn(plans, headline, findings)

	var kept []string
	for _, caution := range headline.Cautions {
		kept = append(append(kept, caution.Code), caution.Decisions...)
	}
	doctest.Want(t, "cautions", strings.Join(kept, " "), "both budget general shortened")
	doctest.Want(t, "findings", len(findings.Findings), 2)
}
