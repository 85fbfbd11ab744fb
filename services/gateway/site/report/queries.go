package report

import (
	"context"
	"math"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/internal/overview"
)

// Each request gets its own period, because the gateway changes it for an evaluator.

func headlinesRequest(filter *apiv1.ListRoleLedgerRequest) *apiv1.ListHeadlinesRequest {
	return &apiv1.ListHeadlinesRequest{
		Workspace: filter.Workspace, Period: proto.CloneOf(filter.Period), Initiative: filter.Initiative,
		Scope: filter.Scope, Area: filter.Area, Stage: filter.Stage, Kind: filter.Kind, WithSmallCounts: filter.Workspace == "",
	}
}

func findingsRequest(filter *apiv1.ListRoleLedgerRequest) *apiv1.ListFindingsRequest {
	return &apiv1.ListFindingsRequest{
		Workspace: filter.Workspace, Period: proto.CloneOf(filter.Period), Initiative: filter.Initiative,
		Scope: filter.Scope, Area: filter.Area, Stage: filter.Stage, Kind: filter.Kind, Counted: filter.Workspace == "",
	}
}

func decisionsRequest(filter *apiv1.ListRoleLedgerRequest) *apiv1.ListEvaluatedDecisionsRequest {
	return &apiv1.ListEvaluatedDecisionsRequest{
		Workspace: filter.Workspace, Period: proto.CloneOf(filter.Period), Initiative: filter.Initiative,
		Scope: filter.Scope, Area: filter.Area, Stage: filter.Stage, Kind: filter.Kind,
	}
}

func (in *Input) loadHeadlines(r *site.Request, request *apiv1.ListHeadlinesRequest) error {
	list, err := rpc.ListHeadlines.Call(r.Context(), r.API, request)
	in.MainResults, in.Rules, in.AsOf, in.KnownAt = list, list.GetRules(), list.GetAsOf(), list.GetKnownAt()
	in.Filter.Period.CaughtUp = false
	return err
}

// loadCautions loads the headlines and, for a department, the findings, which name their cases. They lack the attendance
// by meeting, because members read reports, and know who missed which meeting.
func (in *Input) loadCautions(r *site.Request) (err error) {
	headlines, findings := headlinesRequest(in.Filter), findingsRequest(in.Filter)
	headlines.Years = in.years
	cases := uint32(in.maxCases())
	if in.cautionsOn != 0 {
		cases, headlines.WithRows = math.MaxInt32, true
	}
	if in.Filter.Workspace != "" {
		headlines.NamedCases, findings.Latest, findings.WithQuestions = cases, cases, true
		findings.PeopleAddedOnlyInVotes = true
	}

	if err := in.loadHeadlines(r, headlines); err != nil {
		return err
	}
	if in.Filter.Workspace == "" {
		return in.loadChangedOutcomes(r.Context(), rpc.Queries{API: r.API})
	}

	in.findings, err = rpc.ListFindings.Call(r.Context(), r.API, findings)
	if err == nil && in.cautionsOn != 0 && len(in.MainResults.Headlines) > 0 {
		keepCautionsOn(in.cautionsOn, in.MainResults.Headlines[0], in.findings)
	}
	return err
}

// loadLatest follows loadHeadlines.
func (in *Input) loadLatest(
	ctx context.Context, api overview.DecisionLister, filter *apiv1.ListEvaluatedDecisionsRequest,
) (err error) {
	for _, headline := range in.MainResults.GetHeadlines() {
		in.latest, err = overview.LoadDecisions(ctx, api, filter, headline.FirstPage.GetRows())
	}
	return err
}

func (in *Input) loadChangedOutcomes(ctx context.Context, api export.Asker) (err error) {
	request := findingsRequest(in.Filter)
	request.Code = string(evidence.OutcomeChanged)
	in.findings, err = api.ListFindings(ctx, request)
	if decider.CodeOf(err) == "gateway/not-permitted" { // a token for figures gets no findings
		return nil
	}
	return err
}

// AsPublished makes a period ask only for what a report may say, whoever prints it.
func AsPublished(period *apiv1.EvidencePeriod) {
	period.ForOutsiders, period.ForEvaluators, period.ForPublication = true, true, true
}

func asInOwnReport(period *apiv1.EvidencePeriod) {
	period.ForOutsiders, period.ForEvaluators = true, true
	period.Regions, period.Departments, period.OtherMachines = nil, nil, false
}
