package report

import (
	"strings"
	"testing"

	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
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

func TestReportListsOneCautionForEachStep(t *testing.T) {
	t.Parallel()

	steps := []*apiv1.PathStep{{Code: "raised", Reached: 22}, {Code: "adopted", Reached: 3, Waiting: 1, Lost: 18}}
	html := reportIn(t, "en", reportWith(&apiv1.Headline{
		Path: &apiv1.Path{All: steps, Months: []*apiv1.PathMonth{{Month: "2026-01"}, {Month: "2026-02", Meetings: 2}}},
		Cautions: []*apiv1.Caution{
			{Code: "vetoed", Step: "adopted", Share: shareOf(9, 22, "")},
			{Code: "reversed", Step: "adopted", Share: shareOf(9, 12, ""), Answer: "The law changed.", AnsweredAt: march},
		},
	}))

	list, details, _ := strings.Cut(html, `id="behind"`)
	doctest.WantTexts(t, "list", list, "Read this with the caution.", "stopped 9 of 22", "The law changed.",
		"All items", "18 stopped before", "from January 2026 to February 2026: 1 of 2")
	doctest.WantNoTexts(t, "list", list, "9 of 12", "Raised by service users")
	doctest.WantTexts(t, "details", details, "9 of 12")
}
