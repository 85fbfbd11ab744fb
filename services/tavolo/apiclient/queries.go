// Package apiclient lets CLI commands query and change Tavolo's data, either over NATS from services in this process or
// over HTTP from a running server.
package apiclient

import (
	"context"

	"github.com/nats-io/nats.go"

	"tavolo/internal/audience"
	"tavolo/internal/call/query"
	"tavolo/pkg/bus"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/tavolo/importer"
)

// Queries lists the API queries that the commands for roles, reports and exports need.
type Queries interface {
	export.FigureAsker
	export.SummaryClient
	export.PersonRolesClient
	ListShares(context.Context, *apiv1.ListSharesRequest) (*apiv1.ListSharesResponse, error)
	SummariseRoles(context.Context, *apiv1.SummariseRolesRequest) (*apiv1.SummariseRolesResponse, error)
	Why(context.Context, *apiv1.WhyRequest) (*apiv1.WhyResponse, error)
}

// Client queries Tavolo's data and imports minutes files, either over HTTP or over NATS.
type Client struct {
	Queries
	Import importer.ImportFunc
}

// OverNATS returns a Client that calls the services directly, over the operator's NATS connection.
func OverNATS(nc *nats.Conn) Client {
	return Client{natsQueries{nc}, importer.Importer{Conn: nc}.ImportFile}
}

// natsQueries implements Queries with NATS requests to the views service.
type natsQueries struct{ nc *nats.Conn }

// asOperator gives the same texts as the operator's token gets over HTTP.
func asOperator(ctx context.Context) context.Context {
	return audience.ForMinutes(audience.ForMembers(ctx, audience.Everywhere))
}

func (q natsQueries) ListRoleLedger(
	ctx context.Context, req *apiv1.ListRoleLedgerRequest,
) (*apiv1.ListRoleLedgerResponse, error) {
	return bus.Call(asOperator(ctx), q.nc, query.ListRoleLedger, req)
}

func (q natsQueries) GetTable3(ctx context.Context, req *apiv1.GetTable3Request) (*apiv1.GetTable3Response, error) {
	return bus.Call(asOperator(ctx), q.nc, query.GetTable3, req)
}

func (q natsQueries) ListFindings(
	ctx context.Context, req *apiv1.ListFindingsRequest,
) (*apiv1.ListFindingsResponse, error) {
	return bus.Call(asOperator(ctx), q.nc, query.ListFindings, req)
}

func (q natsQueries) GetFigures(ctx context.Context, req *apiv1.GetFiguresRequest) (*apiv1.GetFiguresResponse, error) {
	return bus.Call(asOperator(ctx), q.nc, query.GetFigures, req)
}

func (q natsQueries) ListHeadlines(
	ctx context.Context, req *apiv1.ListHeadlinesRequest,
) (*apiv1.ListHeadlinesResponse, error) {
	return bus.Call(asOperator(ctx), q.nc, query.ListHeadlines, req)
}

func (q natsQueries) ListShares(ctx context.Context, req *apiv1.ListSharesRequest) (*apiv1.ListSharesResponse, error) {
	return bus.Call(asOperator(ctx), q.nc, query.ListShares, req)
}

func (q natsQueries) ListPersonRoles(
	ctx context.Context, req *apiv1.ListPersonRolesRequest,
) (*apiv1.ListPersonRolesResponse, error) {
	return bus.Call(asOperator(ctx), q.nc, query.ListPersonRoles, req)
}

func (q natsQueries) ListTrends(ctx context.Context, req *apiv1.ListTrendsRequest) (*apiv1.ListTrendsResponse, error) {
	return bus.Call(asOperator(ctx), q.nc, query.ListTrends, req)
}

func (q natsQueries) ListEvents(ctx context.Context, req *apiv1.ListEventsRequest) (*apiv1.ListEventsResponse, error) {
	return bus.Call(asOperator(ctx), q.nc, query.ListEvents, req)
}

func (q natsQueries) ListWorkspaces(
	ctx context.Context, req *apiv1.ListWorkspacesRequest,
) (*apiv1.ListWorkspacesResponse, error) {
	return bus.Call(asOperator(ctx), q.nc, query.ListWorkspaces, req)
}

func (q natsQueries) ListRoles(ctx context.Context, req *apiv1.ListRolesRequest) (*apiv1.ListRolesResponse, error) {
	return bus.Call(asOperator(ctx), q.nc, query.ListRoles, req)
}

func (q natsQueries) SummariseRoles(
	ctx context.Context, req *apiv1.SummariseRolesRequest,
) (*apiv1.SummariseRolesResponse, error) {
	return bus.Call(asOperator(ctx), q.nc, query.SummariseRoles, req)
}

// Why asks why a person or a group was decisive, was consulted or had no part in a decision.
func (q natsQueries) Why(ctx context.Context, req *apiv1.WhyRequest) (*apiv1.WhyResponse, error) {
	return bus.Call(asOperator(ctx), q.nc, query.Why, req)
}

func (q natsQueries) GetDecision(ctx context.Context, req *apiv1.GetDecisionRequest) (*apiv1.DecisionView, error) {
	return bus.Call(asOperator(ctx), q.nc, query.GetDecision, req)
}
