package report

import (
	"context"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/formats/export"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/web/pages/internal/tabs"
)

// Queries are those of the API that a report needs.
type Queries interface {
	export.Asker
	GetFacts(context.Context, *apiv1.GetFactsRequest) (*apiv1.Facts, error)
}

// AsPublished makes a period ask only for what a report may say, whoever prints it.
func AsPublished(period *apiv1.EvidencePeriod) {
	period.ForOutsiders, period.ForEvaluators, period.ForPublication = true, true, true
}

// load gets the facts. The filter completes request, which says only how much detail is wanted.
func (in *Input) load(ctx context.Context, api Queries, request *apiv1.GetFactsRequest) (err error) {
	filter := in.Filter
	request.Workspace, request.Initiative = filter.Workspace, filter.Initiative
	request.Scope, request.Area, request.Stage, request.Kind = filter.Scope, filter.Area, filter.Stage, filter.Kind
	request.Period = proto.CloneOf(filter.Period) // the gateway changes it for an evaluator

	in.facts, err = api.GetFacts(ctx, request)
	filter.Period.CaughtUp = false // the views have caught up for all further queries
	return err
}

// loadReport returns a tab's report with its facts.
func loadReport(s *tabs.Selection, request *apiv1.GetFactsRequest) (report, error) {
	r := newReport(s)
	err := r.input.load(s.Context(), rpc.Queries{API: s.API}, request)
	return r, err
}

// LoadOverview gets the facts for DepartmentOverview or, if the filter names no department, for TerritoryOverview.
func (in *Input) LoadOverview(ctx context.Context, api Queries) error {
	request := &apiv1.GetFactsRequest{Years: &apiv1.YearsWanted{Latest: latestYears}, Quoted: apiv1.QuotedDecisions_QUOTED_DECISIONS_LATEST}
	if in.Filter.Workspace == "" {
		request.Years.Matter, request.Quoted = eventv1.Matter_MATTER_PLANS, apiv1.QuotedDecisions_QUOTED_DECISIONS_LATEST_PLANS
	}
	return in.load(ctx, api, request)
}

// LoadTerritoryReport gets the facts for TerritoryDocument.
func (in *Input) LoadTerritoryReport(ctx context.Context, api Queries) (err error) {
	// Only the facts say on which matter the report opens, so it needs the years of each.
	request := &apiv1.GetFactsRequest{Years: &apiv1.YearsWanted{}, Quoted: apiv1.QuotedDecisions_QUOTED_DECISIONS_LATEST_PLANS}
	if in.isOneDepartment {
		request.Years.Latest = latestYears
	}
	if in.calendarYear() != "" {
		request.Quoted = apiv1.QuotedDecisions_QUOTED_DECISIONS_ALL_PLANS
	}
	if err := in.load(ctx, api, request); err != nil || !in.isLikeSurvey() {
		return err
	}

	period := proto.CloneOf(in.Filter.Period)
	period.AsOf = in.asOf()
	in.table3, err = api.GetTable3(ctx, &apiv1.GetTable3Request{Period: period, Regional: true})
	return err
}

// isLikeSurvey reports whether the report asks what the survey did: about the plans of whole departments in one year.
func (in *Input) isLikeSurvey() bool {
	filter := in.Filter
	isFiltered := filter.Initiative != "" || filter.Scope != 0 || filter.Area != 0 || filter.Stage != 0 || filter.Kind != 0 ||
		filter.Period.GetOrigin() != 0 || in.links.Query.Has("ws")
	return in.calendarYear() != "" && in.Who != evidence.Broad && !isFiltered && !in.isOneDepartment
}

func decisionsRequest(filter *apiv1.ListRoleLedgerRequest) *apiv1.ListEvaluatedDecisionsRequest {
	return &apiv1.ListEvaluatedDecisionsRequest{
		Workspace: filter.Workspace, Period: proto.CloneOf(filter.Period), Initiative: filter.Initiative,
		Scope: filter.Scope, Area: filter.Area, Stage: filter.Stage, Kind: filter.Kind,
	}
}
