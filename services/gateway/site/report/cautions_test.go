package report

import (
	"strings"
	"testing"

	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/internal/doctest"
)

func reportWith(headline *apiv1.Headline) Input {
	input := sampleReport()
	input.MainResults = &apiv1.ListHeadlinesResponse{Headlines: []*apiv1.Headline{headline}, Path: headline.Path}
	return input
}

func TestNoCautionsOnlyWhereOneCouldShow(t *testing.T) {
	t.Parallel()

	const none = "There are no cautions"
	doctest.WantTexts(t, "complete record", reportIn(t, "en", reportWith(&apiv1.Headline{Path: &apiv1.Path{}})), none)

	for _, code := range evidence.BlindSpotCodes {
		spots := []*apiv1.BlindSpot{{Code: string(code), Share: shareOf(1, 12, "")}}
		input := reportWith(&apiv1.Headline{Path: &apiv1.Path{}, BlindSpots: spots})
		doctest.WantTexts(t, string(code), reportIn(t, "en", input), "What the record cannot tell")
		for _, lang := range doctest.Locales() {
			doctest.WantNoTexts(t, string(code), reportIn(t, lang, input), none, "page/blind")
		}
	}
}

func TestAWardIsNotToldThatUsersStayAway(t *testing.T) {
	t.Parallel()

	newUsers := &apiv1.Caution{Code: "new_users", Share: shareOf(9, 9, ""), Inconclusive: true}
	html := reportIn(t, "en", reportWith(&apiv1.Headline{Path: &apiv1.Path{}, Cautions: []*apiv1.Caution{newUsers}}))
	doctest.WantTexts(t, "report", html, "as on a ward", "No caution appears here")
	doctest.WantNoTexts(t, "report", html, "come back", "Read this with")
}

func TestCautionsAndFindingsAreOneList(t *testing.T) {
	t.Parallel()

	share := shareOf(9, 22, "")
	input := reportWith(&apiv1.Headline{Cautions: []*apiv1.Caution{
		{Code: "no_role", Share: share}, {Code: "fragile", Subject: "planning", Role: "none", Share: share},
		{Code: "vetoed", Step: "adopted", Share: share, Decisions: []string{"g:s:a"}, Wordings: map[string]string{"g:s:a": "A bus"}},
		{Code: "reversed", Step: "adopted", Share: share, Answer: "The law changed.", AnsweredAt: march},
		{Code: "frequent_finding", Subject: "rerun", Share: share},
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
	doctest.Want(t, "mentions of a finding that a caution sums up", strings.Count(html, "voted on again"), 1)
	doctest.WantTexts(t, "report", html, `g:s:a/page">«A bus»`, "The law changed.", "«A garden»", "and 8 more", "/w/dsm/i/g/unlogged")
	doctest.WantNoTexts(t, "report", html, "had no role", "overall role")
}

func TestEveryCautionHasItsTexts(t *testing.T) {
	t.Parallel()

	for _, code := range evidence.CautionCodes {
		caution := &apiv1.Caution{Code: string(code), Share: shareOf(7, 9, ""), Inconclusive: code.IsInconclusive()}
		if code == evidence.FrequentFinding {
			caution.Subject = "rerun"
		}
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
