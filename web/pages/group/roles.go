package group

import (
	"cmp"
	"context"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/italy"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/wording/overviewtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/web/pages/internal/overview"
	"tavolo/web/pages/internal/tabs"
)

// The values of the query parameter "year" that select a period other than one calendar year.
const allYears, recentYears = "all", ""

// buildRolesPage gives the overview of a group's own role, which is the same whoever opens it. The page covers
// the year in the query parameter "year", or by default the recent years.
func buildRolesPage(req groupRequest) (doc.Page, error) {
	filter := &apiv1.EvidencePeriod{}
	period := req.http.URL.Query().Get("year")
	if year := int(parseNumber(period)); year > 0 && year < 9999 {
		filter = calendarYear(year)
	} else if period != allYears {
		period = recentYears
		filter.From = timestamppb.New(overviewtext.RecentSince(req.now))
	}

	// Request a single decision. Only the response's Extent is used: the first and the last year with decisions.
	yearRangeResponse, err := req.loadDecisions(&apiv1.ListGroupDecisionsRequest{Page: &apiv1.ListPage{Size: 1}})
	if err != nil {
		return nil, err
	}
	figures, err := req.loadFigures(filter)
	if err != nil {
		return nil, err
	}
	view, err := req.loadGroup()
	if err != nil {
		return nil, err
	}

	categoryLabel := req.areaAndStage(view.GetGroup().GetInitiative())
	page := doc.Document{Kind: categoryLabel, Title: req.Plain("page/role-of-group")}
	page.Add(req.Paragraph("page/group-role-lead"))
	page.Add(doc.Paragraph(req.periodLinks(period, yearRangeResponse.Extent)))
	page.Add(doc.Block{Overview: figures.Overview()})
	if req.Facilitates || req.isEvaluator {
		evaluation := tabs.Links{Workspace: req.Workspace}.With("initiative", req.groupID).Page(tabs.Overview)
		page.Add(doc.Paragraph(doc.Line{{Text: req.Say("page/overview-with-sides"), Href: evaluation}}))
	}
	return page, nil
}

func calendarYear(year int) *apiv1.EvidencePeriod {
	start := time.Date(year, time.January, 1, 0, 0, 0, 0, doc.Rome)
	return &apiv1.EvidencePeriod{From: timestamppb.New(start), To: timestamppb.New(start.AddDate(1, 0, 0))}
}

// figureQueries sends the queries for a group's figures, whose readers pageRoute has authorized. Their texts are those of
// the minutes, because the overview is printed.
type figureQueries struct{ api *rpc.API }

func (q figureQueries) headlines(ctx context.Context, req *apiv1.ListHeadlinesRequest) (*apiv1.ListHeadlinesResponse, error) {
	return rpc.GroupFigures.Unredacted(audience.ForMinutes(access.AsCaller(ctx)), q.api, req)
}

// ListEvaluatedDecisions implements overview.DecisionLister.
func (q figureQueries) ListEvaluatedDecisions(
	ctx context.Context, req *apiv1.ListEvaluatedDecisionsRequest,
) (*apiv1.ListEvaluatedDecisionsResponse, error) {
	return rpc.GroupFigureDecisions.Unredacted(audience.ForMinutes(access.AsCaller(ctx)), q.api, req)
}

func (req groupRequest) loadFigures(period *apiv1.EvidencePeriod) (overview.Figures, error) {
	ctx, queries := req.http.Context(), figureQueries{req.http.API}
	// FirstPageOnly would miss a request that has waited since before the period.
	list, err := queries.headlines(ctx, &apiv1.ListHeadlinesRequest{Workspace: req.Workspace, Initiative: req.groupID, Period: period})
	if err != nil {
		return overview.Figures{}, err
	}

	var firstDay string
	if period.From != nil {
		firstDay = italy.Day(period.From.AsTime())
	}
	figures := overview.Figures{Words: overview.NewWriter(req.Locale, list, firstDay), IsOfGroup: true, Links: overview.Links{
		Decision: func(d *apiv1.DecisionRoles) string { return doc.DecisionAddress(req.Workspace, doc.FullID(d)) },
	}}
	if len(list.Headlines) == 0 {
		return figures, nil
	}

	figures.Headline = list.Headlines[0]
	for _, visit := range figures.Headline.FirstPage.GetVisits() {
		visit.Initiative = "" // the page is about one group
	}
	filter := &apiv1.ListEvaluatedDecisionsRequest{Workspace: req.Workspace, Initiative: req.groupID, Period: period}
	figures.Decisions, err = overview.LoadDecisions(ctx, queries, filter, figures.Headline.FirstPage.GetRows())
	return figures, err
}

func (s pageState) areaAndStage(group *apiv1.InitiativeSummary) string {
	area := cmp.Or(s.Label(group.GetArea()), s.Label(group.GetScope()))
	stage := s.Label(group.GetStage())
	if area == "" || stage == "" {
		return area + stage
	}
	return area + " · " + stage
}

func (req groupRequest) periodLinks(selectedPeriod string, extent *apiv1.ListExtent) doc.Line {
	line := req.Plain("page/group-period")
	add := func(separator, period, label string) {
		piece := doc.Piece{Text: label, Strong: true}
		if period != selectedPeriod {
			piece = doc.Piece{Text: label, Href: req.address("/roles") + "?year=" + period}
		}
		line = line.Add(separator, piece)
	}

	add(" ", recentYears, req.Say("page/group-role-recent", "year", overviewtext.RecentSince(req.now).Year()))
	for _, year := range yearOptions(req.http.URL, extent) {
		add(" · ", year.Value, year.Text)
	}
	add(" · ", allYears, req.Say("page/group-all-years"))

	return line
}
