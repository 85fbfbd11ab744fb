package rpc

import (
	"context"
	"errors"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
)

// CallerQueries queries the views with the rights of a caller.
type CallerQueries struct {
	g *API
	C access.Caller
}

// QueriesFor returns the queries of a caller.
func QueriesFor(api *API, c access.Caller) CallerQueries { return CallerQueries{api, c} }

// ListRoleLedger implements the queries of package export.
func (a CallerQueries) ListRoleLedger(
	ctx context.Context, q *apiv1.ListRoleLedgerRequest,
) (*apiv1.ListRoleLedgerResponse, error) {
	return QueryAs[*apiv1.ListRoleLedgerResponse](ctx, a.g, a.C, "EvidenceService.ListRoleLedger", q)
}

// GetTable3 implements the queries of package export.
func (a CallerQueries) GetTable3(ctx context.Context, q *apiv1.GetTable3Request) (*apiv1.GetTable3Response, error) {
	return QueryAs[*apiv1.GetTable3Response](ctx, a.g, a.C, "EvidenceService.GetTable3", q)
}

// ListFindings implements the queries of package export.
func (a CallerQueries) ListFindings(
	ctx context.Context, q *apiv1.ListFindingsRequest,
) (*apiv1.ListFindingsResponse, error) {
	return QueryAs[*apiv1.ListFindingsResponse](ctx, a.g, a.C, "EvidenceService.ListFindings", q)
}

// GetFigures implements the queries of package export.
func (a CallerQueries) GetFigures(ctx context.Context, q *apiv1.GetFiguresRequest) (*apiv1.GetFiguresResponse, error) {
	return QueryAs[*apiv1.GetFiguresResponse](ctx, a.g, a.C, "EvidenceService.GetFigures", q)
}

// ListTrends implements the queries of package export.
func (a CallerQueries) ListTrends(ctx context.Context, q *apiv1.ListTrendsRequest) (*apiv1.ListTrendsResponse, error) {
	return QueryAs[*apiv1.ListTrendsResponse](ctx, a.g, a.C, "EvidenceService.ListTrends", q)
}

// ListEvents implements the queries of package export.
func (a CallerQueries) ListEvents(ctx context.Context, q *apiv1.ListEventsRequest) (*apiv1.ListEventsResponse, error) {
	return QueryAs[*apiv1.ListEventsResponse](ctx, a.g, a.C, "EvidenceService.ListEvents", q)
}

// ListWorkspaces implements the queries of package export.
func (a CallerQueries) ListWorkspaces(
	ctx context.Context, q *apiv1.ListWorkspacesRequest,
) (*apiv1.ListWorkspacesResponse, error) {
	return QueryAs[*apiv1.ListWorkspacesResponse](ctx, a.g, a.C, "WorkspaceService.ListWorkspaces", q)
}

// ListRoles implements the queries of package export.
func (a CallerQueries) ListRoles(ctx context.Context, q *apiv1.ListRolesRequest) (*apiv1.ListRolesResponse, error) {
	return QueryAs[*apiv1.ListRolesResponse](ctx, a.g, a.C, "RoleService.ListRoles", q)
}

// GetDecision implements the queries of package export.
func (a CallerQueries) GetDecision(ctx context.Context, q *apiv1.GetDecisionRequest) (*apiv1.DecisionView, error) {
	// Readers need the whole decision here: the file counts people by side and
	// names none, and for that it needs the side of each person.
	if err := access.Permit(a.C, a.g.Methods[access.APIPrefix+"DecisionService.GetDecision"], q); err != nil {
		return nil, err
	}

	d, err := QueryUnrestricted(ctx, a.g, "DecisionService.GetDecision", q, &apiv1.DecisionView{})
	if err == nil && a.C.CommonAudience(q).Evaluates {
		sides := export.Count(d).ForEvaluators(export.Thresholds(d).Current()).Sides
		if access.WithholdCounts(d); !sides {
			d.Ballots = nil
		}
	}

	return d, err
}

// QueryAs sends a query of the API with the rights of a caller.
func QueryAs[A proto.Message](
	ctx context.Context, api *API, c access.Caller, name string, req proto.Message,
) (answer A, err error) {
	a, err := api.query(ctx, c, api.Methods[access.APIPrefix+name], req)
	if err != nil {
		return answer, err
	}

	answer, ok := a.(A)
	if !ok {
		return answer, errors.New("gateway: " + name + " is answered by something else")
	}

	return answer, nil
}

// QueryUnrestricted sends a query without authorization and returns the full response. Use it only for public
// pages, for readers who were already authorized, or for consents, which minutes respect but do not show.
func QueryUnrestricted[A proto.Message](
	ctx context.Context, api *API, name string, req proto.Message, answer A,
) (A, error) {
	return answer, bus.Request(ctx, api.Conn, api.Methods[access.APIPrefix+name].QuerySubject, req, answer)
}
