package group

import (
	"cmp"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/firstpagetext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
)

// The values of the query parameter "year" that select a period other than one calendar year.
const allYears, recentYears = "all", ""

// buildRolesPage gives the role of service users in each matter, with its decisions by role. The page covers
// the year in the query parameter "year", or by default the recent years.
func buildRolesPage(req groupRequest) (doc.Page, error) {
	filter := &apiv1.EvidencePeriod{}
	period := req.http.URL.Query().Get("year")
	if year := int(parseNumber(period)); year > 0 && year < 9999 {
		start := time.Date(year, time.January, 1, 0, 0, 0, 0, doc.Rome)
		filter.From, filter.To = timestamppb.New(start), timestamppb.New(start.AddDate(1, 0, 0))
	} else if period != allYears {
		period = recentYears
		filter.From = timestamppb.New(firstpagetext.RecentSince(req.now))
	}

	// Request a single decision. Only the response's Extent is used: the first and the last year with decisions.
	yearRangeResponse, err := req.loadDecisions(&apiv1.ListGroupDecisionsRequest{Page: &apiv1.ListPage{Size: 1}})
	if err != nil {
		return nil, err
	}
	matters, err := req.loadMatterRows(filter)
	if err != nil {
		return nil, err
	}
	view, err := req.loadGroup()
	if err != nil {
		return nil, err
	}

	categoryLabel := req.areaAndStage(view.GetGroup().GetInitiative())
	page := doc.Document{Kind: categoryLabel, Title: req.Plain("page/group-users-role"), Blocks: req.RoleMeanings()}
	page.Add(doc.Paragraph(req.periodLinks(period, yearRangeResponse.Extent)))
	page.Add(req.mattersInWords(matters)...)
	doc.SetLevels(page.Blocks, 2)

	return page, nil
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

	add(" ", recentYears, req.Say("page/group-role-recent", "year", firstpagetext.RecentSince(req.now).Year()))
	for _, year := range yearOptions(req.http.URL, extent) {
		add(" · ", year.Value, year.Text)
	}
	add(" · ", allYears, req.Say("page/group-all-years"))

	return line
}
