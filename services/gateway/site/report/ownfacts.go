package report

import (
	"context"
	"slices"

	"tavolo/internal/wording/firstpagetext"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A response about several departments has only what a signed file could. This file asks the departments of this server
// for two facts of their own reports: where a request waits, and whether a caution has an answer.

// loadWaits follows the headlines.
func (in *TerritoryInput) loadWaits(ctx context.Context, api export.SummaryClient) error {
	r := in.unworded()
	in.ownWaits = map[string][]*apiv1.Quote{}
	for _, d := range r.departments() {
		if len(d.Page().GetLongestWaits()) == 0 || r.isRemote(d.ID) {
			continue
		}

		own, err := in.loadOwnHeadline(ctx, api, d.ID, nil)
		if err != nil {
			return err
		}
		in.ownWaits[d.ID] = firstpagetext.KnownWaits(own.GetFirstPage())
	}
	return nil
}

// loadAnswers follows the cautions of the printed years.
func (in *TerritoryInput) loadAnswers(ctx context.Context, api export.SummaryClient, matter eventv1.Matter) error {
	r := in.unworded()
	departments := r.departments()
	years := r.yearsWithDecisions(departments, matter)

	for _, d := range departments {
		if r.isRemote(d.ID) {
			continue
		}
		for _, caution := range r.rowCautions(yearRow{department: d.ID, matter: matter}, years) {
			own, err := in.loadOwnHeadline(ctx, api, d.ID, caution.span)
			if err != nil {
				return err
			}
			if i := slices.IndexFunc(own.GetCautions(), func(c *apiv1.Caution) bool { return c.Code == caution.Code }); i >= 0 {
				caution.Answer, caution.AnsweredAt = own.Cautions[i].Answer, own.Cautions[i].AnsweredAt
			}
		}
	}
	return nil
}

// loadOwnHeadline asks for some years or, if span is nil, for the chosen period.
func (in *TerritoryInput) loadOwnHeadline(
	ctx context.Context, api export.SummaryClient, department string, span *yearSpan,
) (*apiv1.Headline, error) {
	request := headlinesRequest(in.Filter)
	request.Workspace, request.WithSmallCounts = department, false
	asInOwnReport(request.Period)
	if span != nil {
		span.limit(request.Period)
	}

	list, err := api.ListHeadlines(ctx, request)
	return headlineIn(list.GetHeadlines(), department), err
}
