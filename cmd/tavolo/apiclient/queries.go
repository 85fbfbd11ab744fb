// Package apiclient lets CLI commands query and change Tavolo's data, either over NATS from services in this process or
// over HTTP from a running server.
package apiclient

import (
	"context"

	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"

	"tavolo/cmd/tavolo/importer"
	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call"
	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/privacy/publishedcounts"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Queries lists the API queries that the commands for roles, reports and exports need.
type Queries interface {
	export.Asker
	GetInitiative(context.Context, *apiv1.GetInitiativeRequest) (*apiv1.InitiativeView, error)
	GetFacts(context.Context, *apiv1.GetFactsRequest) (*apiv1.Facts, error)
	ListPersonRoles(context.Context, *apiv1.ListPersonRolesRequest) (*apiv1.ListPersonRolesResponse, error)
	SummariseRoles(context.Context, *apiv1.SummariseRolesRequest) (*apiv1.SummariseRolesResponse, error)
	Why(context.Context, *apiv1.WhyRequest) (*apiv1.WhyResponse, error)
}

// Client queries Tavolo's data and imports minutes files, either over HTTP or over NATS.
type Client struct {
	Queries
	Import  importer.ImportFunc
	Release export.ReleaseFunc
}

// OverNATS returns a Client that calls the services directly, over the operator's NATS connection.
func OverNATS(nc *nats.Conn) Client {
	return Client{queries{overNATS: nc}, importer.Importer{Conn: nc}.ImportFile, publishedcounts.OverNATS(nc)}
}

// queries implements Queries. Exactly one of its fields is set.
type queries struct {
	overNATS *nats.Conn
	overHTTP *httpAPI
}

// message is needed because Connect's type parameters are structs, and those of the bus are pointers to them.
type message[T any] interface {
	*T
	proto.Message
}

func sendQuery[Req, Resp any, ReqPtr message[Req], RespPtr message[Resp]](
	ctx context.Context, q queries, method call.Method[ReqPtr, RespPtr], path string, req *Req,
) (*Resp, error) {
	if q.overHTTP != nil {
		return callHTTP[Resp](ctx, q.overHTTP, path, req)
	}
	return bus.Call(audience.ForReport(asOperator(ctx), req), q.overNATS, method, ReqPtr(req))
}

// asOperator gives the same texts as the operator's token gets over HTTP.
func asOperator(ctx context.Context) context.Context {
	return audience.ForMinutes(audience.ForMembers(ctx, audience.Everywhere))
}

func (q queries) ListRoleLedger(
	ctx context.Context, req *apiv1.ListRoleLedgerRequest,
) (*apiv1.ListRoleLedgerResponse, error) {
	return sendQuery(ctx, q, query.ListRoleLedger, apipath.EvidenceServiceListRoleLedger, req)
}

func (q queries) GetInitiative(ctx context.Context, req *apiv1.GetInitiativeRequest) (*apiv1.InitiativeView, error) {
	return sendQuery(ctx, q, query.GetInitiative, apipath.InitiativeServiceGetInitiative, req)
}

func (q queries) GetTable3(ctx context.Context, req *apiv1.GetTable3Request) (*apiv1.GetTable3Response, error) {
	return sendQuery(ctx, q, query.GetTable3, apipath.EvidenceServiceGetTable3, req)
}

func (q queries) ListFindings(
	ctx context.Context, req *apiv1.ListFindingsRequest,
) (*apiv1.ListFindingsResponse, error) {
	return sendQuery(ctx, q, query.ListFindings, apipath.EvidenceServiceListFindings, req)
}

func (q queries) ListHeadlines(
	ctx context.Context, req *apiv1.ListHeadlinesRequest,
) (*apiv1.ListHeadlinesResponse, error) {
	return sendQuery(ctx, q, query.ListHeadlines, apipath.HeadlineServiceListHeadlines, req)
}

func (q queries) GetFacts(ctx context.Context, req *apiv1.GetFactsRequest) (*apiv1.Facts, error) {
	return sendQuery(ctx, q, query.GetFacts, apipath.FactServiceGetFacts, req)
}

func (q queries) ListPersonRoles(
	ctx context.Context, req *apiv1.ListPersonRolesRequest,
) (*apiv1.ListPersonRolesResponse, error) {
	return sendQuery(ctx, q, query.ListPersonRoles, apipath.RoleServiceListPersonRoles, req)
}

func (q queries) GetPeopleTable(ctx context.Context, req *apiv1.GetPeopleTableRequest) (*apiv1.PeopleTable, error) {
	return sendQuery(ctx, q, query.GetPeopleTable, apipath.RoleServiceGetPeopleTable, req)
}

func (q queries) ListEvents(ctx context.Context, req *apiv1.ListEventsRequest) (*apiv1.ListEventsResponse, error) {
	return sendQuery(ctx, q, query.ListEvents, apipath.EvidenceServiceListEvents, req)
}

func (q queries) ListWorkspaces(
	ctx context.Context, req *apiv1.ListWorkspacesRequest,
) (*apiv1.ListWorkspacesResponse, error) {
	return sendQuery(ctx, q, query.ListWorkspaces, apipath.WorkspaceServiceListWorkspaces, req)
}

func (q queries) ListRoles(ctx context.Context, req *apiv1.ListRolesRequest) (*apiv1.ListRolesResponse, error) {
	return query.AllRoles(req, func(page *apiv1.ListRolesRequest) (*apiv1.ListRolesResponse, error) {
		return sendQuery(ctx, q, query.ListRoles, apipath.RoleServiceListRoles, page)
	})
}

func (q queries) SummariseRoles(
	ctx context.Context, req *apiv1.SummariseRolesRequest,
) (*apiv1.SummariseRolesResponse, error) {
	return sendQuery(ctx, q, query.SummariseRoles, apipath.RoleServiceSummariseRoles, req)
}

// Why asks why a person or a group was decisive, was consulted or had no part in a decision.
func (q queries) Why(ctx context.Context, req *apiv1.WhyRequest) (*apiv1.WhyResponse, error) {
	return sendQuery(ctx, q, query.Why, apipath.RoleServiceWhy, req)
}

func (q queries) GetDecision(ctx context.Context, req *apiv1.GetDecisionRequest) (*apiv1.DecisionView, error) {
	return sendQuery(ctx, q, query.GetDecision, apipath.DecisionServiceGetDecision, req)
}
