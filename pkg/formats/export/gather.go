package export

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Asker is an API client with the queries that an export needs. An implementation must apply the permissions of the
// user who requested the export.
type Asker interface {
	ListRoleLedger(context.Context, *apiv1.ListRoleLedgerRequest) (*apiv1.ListRoleLedgerResponse, error)
	GetTable3(context.Context, *apiv1.GetTable3Request) (*apiv1.GetTable3Response, error)
	ListFindings(context.Context, *apiv1.ListFindingsRequest) (*apiv1.ListFindingsResponse, error)
	ListEvents(context.Context, *apiv1.ListEventsRequest) (*apiv1.ListEventsResponse, error)
	ListWorkspaces(context.Context, *apiv1.ListWorkspacesRequest) (*apiv1.ListWorkspacesResponse, error)
	ListRoles(context.Context, *apiv1.ListRolesRequest) (*apiv1.ListRolesResponse, error)
	GetDecision(context.Context, *apiv1.GetDecisionRequest) (*apiv1.DecisionView, error)
	ListHeadlines(context.Context, *apiv1.ListHeadlinesRequest) (*apiv1.ListHeadlinesResponse, error)
	GetPeopleTable(context.Context, *apiv1.GetPeopleTableRequest) (*apiv1.PeopleTable, error)
}

// DataPackage asks GatherFor for the tables of a workbook, and for the table of people.
const DataPackage = "package"

// GatherFor fetches the data for one named table of an evaluation export through the API client api, or for all tables
// of a workbook if table is "". The filter selects decisions by workspace (all if ""), period, initiative, scope, area,
// stage and kind of session.
//
// The comparison with Table 3 of the published national survey describes whole departments. It is therefore left empty
// if the filter excludes some of their decisions.
func GatherFor(ctx context.Context, api Asker, filter *apiv1.ListRoleLedgerRequest, table string) (*Evaluation, error) {
	period := filter.Period
	evaluation := &Evaluation{
		KnownAt: period.KnownAt, From: timeOrZero(period.From), To: timeOrZero(period.To),
		Chosen: describeFilter(filter),
	}
	if table == "decisions" { // this table is derived from the table "roles"
		table = "roles"
	}
	loader := &exportLoader{
		Evaluation: evaluation, api: api, filter: filter, period: period, table: table,
		wantsMarks: table == marksName || table == DataPackage,
	}
	if table == DataPackage {
		loader.table = ""
	}

	var err error
	if evaluation.Departments, err = api.ListRoleLedger(ctx, filter); err != nil {
		return nil, err
	}
	period.AsOf = evaluation.Departments.AsOf // pin all further requests to the same point in time

	if err := loader.gatherSurveyComparison(ctx); err != nil {
		return nil, err
	}

	loader.planDepartmentRequests(ctx)
	steps := []func(context.Context) error{
		loader.gatherFindings, loader.gatherEvents,
		loader.gatherSummaries, loader.gatherWorkspaces, loader.gatherRoles, loader.gatherMarks,
	}
	for _, load := range steps {
		if err := load(ctx); err != nil {
			return nil, err
		}
	}

	return evaluation, nil
}

// exportLoader sends the API requests for one export, and stores the responses in the embedded Evaluation.
type exportLoader struct {
	*Evaluation
	api    Asker
	filter *apiv1.ListRoleLedgerRequest
	period *apiv1.EvidencePeriod
	// table is the name of the only table that is needed, or "" if all are.
	table      string
	wantsMarks bool

	// workspaceIDs are the departments in the export. Each is queried separately, because the size of a response is
	// limited.
	workspaceIDs []string
	// departmentPeriod is a copy of the field period, used in requests about a single department. Its filters by
	// department and by region are removed.
	departmentPeriod *apiv1.EvidencePeriod
	progress         *progress
}

func (g *exportLoader) includesTable(table string) bool { return g.table == "" || g.table == table }

func (g *exportLoader) isAboutServiceUsers() bool {
	return evidence.IsUserGroup(cmp.Or(g.departmentPeriod.Who, evidence.Strict))
}

// perDepartment runs query in parallel for every department, and returns the responses in the order of g.workspaceIDs.
// It returns nil if the export does not need the named table.
func perDepartment[T any](g *exportLoader, table string, query func(workspace string) (T, error)) ([]T, error) {
	if !g.includesTable(table) {
		return nil, nil
	}

	responses := make([]T, len(g.workspaceIDs))
	err := inParallel(len(responses), func(i int) (err error) {
		responses[i], err = query(g.workspaceIDs[i])
		g.progress.add(1)
		return err
	})

	return responses, err
}

// perLocalDepartment is perDepartment for single decisions and events, which other servers do not send. It returns the
// zero value for their departments.
func perLocalDepartment[T any](g *exportLoader, table string, query func(workspace string) (T, error)) ([]T, error) {
	return perDepartment(g, table, func(workspace string) (none T, err error) {
		if g.isReceived(workspace) {
			return none, nil
		}
		return query(workspace)
	})
}

// about returns the workspace and the period of a request about one department, on this server or another. The period
// is a copy, because the gateway changes it for an evaluator.
func (g *exportLoader) about(id string) (workspace string, period *apiv1.EvidencePeriod) {
	if !g.isReceived(id) {
		return id, proto.CloneOf(g.departmentPeriod)
	}

	period = proto.CloneOf(g.period)
	period.Only, period.CaughtUp = []string{id}, false
	return "", period
}

func (g *exportLoader) planDepartmentRequests(ctx context.Context) {
	// Remove the period's filters by department and region, because each request names its own department.
	g.departmentPeriod = proto.CloneOf(g.period)
	g.departmentPeriod.Departments, g.departmentPeriod.Regions, g.departmentPeriod.Only = nil, nil, nil
	for _, row := range g.Departments.Rows {
		g.workspaceIDs = append(g.workspaceIDs, row.Key)
	}

	requestCount := 0
	for _, table := range []string{"findings", "events", "roles"} {
		if g.includesTable(table) {
			requestCount += len(g.workspaceIDs)
		}
	}
	if slices.ContainsFunc(summaryTables, g.includesTable) {
		requestCount += len(g.workspaceIDs)
	}
	if g.wantsMarks {
		requestCount += len(g.workspaceIDs)
	}
	g.progress = startProgress(ctx, requestCount)
}

// gatherSurveyComparison leaves the comparison empty if the export does not include it, or if a filter excludes some
// decisions: the comparison describes whole departments.
func (g *exportLoader) gatherSurveyComparison(ctx context.Context) (err error) {
	if filterText := g.Chosen; filterText != "" || !g.includesTable("table3") {
		g.Table3 = &apiv1.GetTable3Response{Rules: g.Departments.Rules, AsOf: g.Departments.AsOf, Who: g.Departments.Who}
		return nil
	}
	g.Table3, err = g.api.GetTable3(ctx, &apiv1.GetTable3Request{Workspace: g.filter.Workspace, Period: g.period})
	return err
}

func (g *exportLoader) gatherFindings(ctx context.Context) error {
	responses, err := perLocalDepartment(g, "findings", func(workspace string) (*apiv1.ListFindingsResponse, error) {
		return g.api.ListFindings(ctx, &apiv1.ListFindingsRequest{
			Workspace: workspace, Period: g.departmentPeriod, Initiative: g.filter.Initiative,
			Scope: g.filter.Scope, Area: g.filter.Area, Stage: g.filter.Stage, Kind: g.filter.Kind,
		})
	})
	if err != nil {
		return err
	}

	merged := &apiv1.ListFindingsResponse{}
	for _, response := range responses {
		if response == nil {
			continue
		}
		response.Findings = append(merged.Findings, response.Findings...)
		response.WordingErasures += merged.WordingErasures
		merged = response // has all findings so far; its other fields come from the latest response
	}
	g.Findings = merged
	return nil
}

func (g *exportLoader) gatherEvents(ctx context.Context) (err error) {
	g.Events, err = perLocalDepartment(g, "events", func(workspace string) (Events, error) {
		req := &apiv1.ListEventsRequest{Workspace: workspace, Period: g.departmentPeriod, Initiative: g.filter.Initiative}
		return listAllEvents(ctx, g.api, req)
	})
	return err
}

func (g *exportLoader) gatherWorkspaces(ctx context.Context) (err error) {
	// A department's region can change, so look it up at a fixed time, usually the end of the period.
	lookupTime := PlacedAt(g.period, g.period.AsOf.AsTime())
	req := &apiv1.ListWorkspacesRequest{AsOf: lookupTime, KnownAt: g.period.KnownAt, OtherMachines: g.period.OtherMachines}
	g.Workspaces, err = g.api.ListWorkspaces(ctx, req)
	return err
}

func (g *exportLoader) gatherRoles(ctx context.Context) error {
	responses, err := perLocalDepartment(g, "roles", func(workspace string) (*apiv1.ListRolesResponse, error) {
		return g.api.ListRoles(ctx, &apiv1.ListRolesRequest{
			Workspace: workspace, UsersOnly: true, Initiative: g.filter.Initiative,
			From: g.period.From, To: g.period.To, AsOf: g.period.AsOf, KnownAt: g.period.KnownAt, Origin: g.period.Origin,
			Scope: g.filter.Scope, Area: g.filter.Area, Stage: g.filter.Stage, Kind: g.filter.Kind,
		})
	})
	if err != nil {
		return err
	}

	g.Roles = &apiv1.ListRolesResponse{Rules: g.Departments.Rules, AsOf: g.period.AsOf, KnownAt: g.Departments.KnownAt}
	for _, response := range responses {
		g.Roles.Decisions = append(g.Roles.Decisions, response.GetDecisions()...)
	}
	return nil
}

// PlacedAt returns the reference time for placing departments in regions. A department's region can change, so a report
// uses the region that it had at this time. The time is the earliest of period.To (if that is in the past), period.AsOf
// and period.KnownAt. It is nil, meaning now, if none of them applies.
func PlacedAt(period *apiv1.EvidencePeriod, now time.Time) *timestamppb.Timestamp {
	var candidates []time.Time
	if period.To != nil && period.To.AsTime().Before(now) {
		candidates = append(candidates, period.To.AsTime().Add(-time.Millisecond)) // To is exclusive
	}

	for _, limit := range []*timestamppb.Timestamp{period.AsOf, period.KnownAt} {
		if limit != nil {
			candidates = append(candidates, limit.AsTime())
		}
	}

	if len(candidates) == 0 {
		return nil
	}

	return timestamppb.New(slices.MinFunc(candidates, time.Time.Compare))
}

// Events lists the events of a department.
type Events struct {
	Workspace string
	List      []*apiv1.EventView
}

// listAllEvents modifies req.After.
func listAllEvents(ctx context.Context, api Asker, req *apiv1.ListEventsRequest) (Events, error) {
	events := Events{Workspace: req.Workspace}
	for {
		page, err := api.ListEvents(ctx, req)
		if err != nil {
			return events, err
		}

		events.List = append(events.List, page.Events...)
		if !page.More {
			return events, nil
		}
		req.After = page.Events[len(page.Events)-1].Sequence
	}
}

func describeFilter(filter *apiv1.ListRoleLedgerRequest) string {

	var conditions []string
	fields := []struct{ name, code string }{
		{"initiative", filter.Initiative}, {"scope", enumCode(filter.Scope)}, {"area", enumCode(filter.Area)},
		{"stage", enumCode(filter.Stage)}, {"session_kind", enumCode(filter.Kind)},
		{"origin", enumCode(filter.Period.GetOrigin())},
	}
	for _, field := range fields {
		if field.code != "" {
			conditions = append(conditions, field.name+" = "+field.code)
		}
	}

	return strings.Join(conditions, ", ")
}

func fullID(d *apiv1.DecisionRoles) string { return d.Initiative + ":" + d.Session + ":" + d.Id }

// Votes fetches each decision of an evaluation through the API client api. It returns the data for a public export of
// the votes: only the totals that may be published, and no ballots. If onProgress is not nil, it is called after each
// decision.
func Votes(ctx context.Context, api Asker, e *Evaluation, onProgress func()) (*Published, error) {
	publicVotes := &Published{Departments: map[string]string{}}
	for _, workspace := range e.Workspaces.GetWorkspaces() {
		publicVotes.Departments[workspace.Id] = workspace.Name
	}

	for _, decision := range e.Roles.Decisions {
		req := &apiv1.GetDecisionRequest{Workspace: decision.Workspace, Decision: fullID(decision), KnownAt: e.KnownAt}
		view, err := api.GetDecision(ctx, req)
		if err != nil {
			return nil, err
		}

		vote := VoteOf(decision, view)
		if len(e.Departments.GetRows()) > 1 { // apply the strictest privacy threshold of all departments
			thresholds := Thresholds(view).AtLeast(e.smallCellThreshold())
			vote.Told = publishableFigures(view, thresholds)
			vote.SmallCells = thresholds.Current()
		}

		publicVotes.Votes = append(publicVotes.Votes, vote)
		if onProgress != nil {
			onProgress()
		}
	}

	return publicVotes, nil
}

// VoteOf converts a closed decision to a Vote, the summary of the decision in a public export. It leaves Question
// empty.
func VoteOf(decision *apiv1.DecisionRoles, view *apiv1.DecisionView) Vote {
	vote := Vote{
		Workspace: decision.Workspace, Initiative: decision.Initiative,
		Session: decision.Initiative + ":" + decision.Session, Decision: fullID(decision),
		Rule: enumCode(view.Charter.GetRule().GetMethod()), Outcome: enumCode(decision.Outcome),
		Opened: timeOrZero(view.OpenedAt), Closed: timeOrZero(decision.ClosedAt),
		State: decision.State, NextDeadline: view.Summary.GetUntil(),
		Kind: view.Summary.GetKind(), Label: view.Summary.GetLabel(),

		Told:           Figures(view),
		SmallCells:     Thresholds(view).Current(),
		AbstainUnknown: view.Tally.GetAbstainUnknown(),
	}

	for _, judgement := range decision.Roles {
		switch {
		case judgement.Who == evidence.Strict:
			vote.Role, vote.Reason = judgement.Role, judgement.Reason
		case role.IsOfGroup(judgement.Who):
			vote.GroupRole, vote.GroupReason = judgement.Role, judgement.Reason
		}
	}

	return vote
}

func timeOrZero(t *timestamppb.Timestamp) time.Time {
	if t == nil {
		return time.Time{}
	}
	return t.AsTime()
}

// Open builds the open-data document, the part of an evaluation that anyone may read. For each decision, it has the
// roles by standing and their reasons. The other tables are omitted, because they include decisions that are not public.
func (e *Evaluation) Open() *Document {
	roles := e.rolesTable(role.IsByStanding)
	public := Table{Name: roles.Name, Labels: roles.Labels, Rows: make([][]any, len(roles.Rows))}
	publicColumns := []string{
		"workspace", "region", "initiative", "session", "decision", "scope", "area", "stage", "closed_on", "outcome",
		"who", "role", "rule", "reason", "state", "until", "origin",
	}
	for _, column := range slices.Concat(outcomeColumns(), matterColumns()) {
		publicColumns = append(publicColumns, column.Name)
	}

	for _, name := range publicColumns {
		sourceIndex := roles.columnIndex(name)
		public.Columns = append(public.Columns, roles.Columns[sourceIndex])
		for i, row := range roles.Rows {
			public.Rows[i] = append(public.Rows[i], row[sourceIndex])
		}
	}

	public.column("who").Values = standingValues()

	document := e.newDocument("tavolo_open_data", "document/open-data", public)
	document.isOpenData = true
	return document
}
