package rpc

import (
	"context"

	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
)

// Queries gives package export access to the API's queries. It implements export.Asker.
// Each query runs with the rights of the caller in its context.
type Queries struct{ API *API }

func (q Queries) ListRoleLedger(
	ctx context.Context, req *apiv1.ListRoleLedgerRequest,
) (*apiv1.ListRoleLedgerResponse, error) {
	return ListRoleLedger.Call(ctx, q.API, req)
}

// GetTable3 runs the API query of the same name with the caller's rights. The result has the layout of Table 3 in the
// national survey.
func (q Queries) GetTable3(ctx context.Context, req *apiv1.GetTable3Request) (*apiv1.GetTable3Response, error) {
	return GetTable3.Call(ctx, q.API, req)
}

func (q Queries) ListFindings(
	ctx context.Context, req *apiv1.ListFindingsRequest,
) (*apiv1.ListFindingsResponse, error) {
	return ListFindings.Call(ctx, q.API, req)
}

func (q Queries) ListHeadlines(
	ctx context.Context, req *apiv1.ListHeadlinesRequest,
) (*apiv1.ListHeadlinesResponse, error) {
	return ListHeadlines.Call(ctx, q.API, req)
}

func (q Queries) GetFacts(ctx context.Context, req *apiv1.GetFactsRequest) (*apiv1.Facts, error) {
	return GetFacts.Call(ctx, q.API, req)
}

func (q Queries) ListEvaluatedDecisions(
	ctx context.Context, req *apiv1.ListEvaluatedDecisionsRequest,
) (*apiv1.ListEvaluatedDecisionsResponse, error) {
	return ListEvaluatedDecisions.Call(ctx, q.API, req)
}

func (q Queries) GetPeopleTable(ctx context.Context, req *apiv1.GetPeopleTableRequest) (*apiv1.PeopleTable, error) {
	return GetPeopleTable.Call(ctx, q.API, req)
}

func (q Queries) ListEvents(ctx context.Context, req *apiv1.ListEventsRequest) (*apiv1.ListEventsResponse, error) {
	return ListEvents.Call(ctx, q.API, req)
}

func (q Queries) ListWorkspaces(
	ctx context.Context, req *apiv1.ListWorkspacesRequest,
) (*apiv1.ListWorkspacesResponse, error) {
	return ListWorkspaces.Call(ctx, q.API, req)
}

func (q Queries) ListRoles(ctx context.Context, req *apiv1.ListRolesRequest) (*apiv1.ListRolesResponse, error) {
	return query.AllRoles(req, func(page *apiv1.ListRolesRequest) (*apiv1.ListRolesResponse, error) {
		return ListRoles.Call(ctx, q.API, page)
	})
}

// GetDecision returns a decision for an export file. The API method hides each voter's stakeholder group, but this
// method does not. That is safe, because export files contain only totals per group and no names, and members get no
// such files. For evaluators, it removes the counts and ballots that could reveal how a person voted.
func (q Queries) GetDecision(ctx context.Context, req *apiv1.GetDecisionRequest) (*apiv1.DecisionView, error) {
	request := q.API.newRequest(ctx, req)
	if err := request.Permit(); err != nil {
		return nil, err
	}

	decision, err := GetDecision.Unredacted(audience.ForMinutes(request.WithAudience(ctx)), q.API, req)
	if err != nil {
		return nil, err
	}
	if !request.Reader().IsEvaluator {
		return decision, nil
	}

	tallies := export.Count(decision)
	privacyThreshold := export.Thresholds(decision).Current()
	mayShowTallyPerGroup := tallies.ForEvaluators(privacyThreshold).Sides && !decision.SidesChanged
	access.WithholdCounts(decision)
	if !mayShowTallyPerGroup {
		decision.Ballots = nil
	}

	return decision, nil
}
