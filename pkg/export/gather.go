package export

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Collection of the data for an export, all from the same instant. The Asker enforces the caller's permissions.

// Asker provides the API's responses with the permissions of the caller.
type Asker interface {
	ListRoleLedger(context.Context, *apiv1.ListRoleLedgerRequest) (*apiv1.ListRoleLedgerResponse, error)
	GetTable3(context.Context, *apiv1.GetTable3Request) (*apiv1.GetTable3Response, error)
	ListFindings(context.Context, *apiv1.ListFindingsRequest) (*apiv1.ListFindingsResponse, error)
	ListEvents(context.Context, *apiv1.ListEventsRequest) (*apiv1.ListEventsResponse, error)
	ListWorkspaces(context.Context, *apiv1.ListWorkspacesRequest) (*apiv1.ListWorkspacesResponse, error)
	ListRoles(context.Context, *apiv1.ListRolesRequest) (*apiv1.ListRolesResponse, error)
	GetDecision(context.Context, *apiv1.GetDecisionRequest) (*apiv1.DecisionView, error)
}

// Gather collects the evaluation for the filter of a role ledger request: workspace (all if ""), period,
// initiative, scope, area, stage, kind of session. Table 3 describes whole departments, so it is empty if the
// filter excludes some of their decisions.
func Gather(ctx context.Context, ask Asker, q *apiv1.ListRoleLedgerRequest) (*Evaluation, error) {
	return GatherFor(ctx, ask, q, "")
}

// GatherFor collects only what one table of the document needs; the other tables stay empty. "" collects
// everything.
func GatherFor(ctx context.Context, ask Asker, q *apiv1.ListRoleLedgerRequest, table string) (*Evaluation, error) {
	needs := func(tables ...string) bool { return table == "" || slices.Contains(tables, table) }
	p := q.Period
	e := &Evaluation{KnownAt: p.KnownAt, From: instant(p.From), To: instant(p.To), Regional: len(p.Regions) > 0, Chosen: chosen(q)}

	var err error
	if e.Departments, err = ask.ListRoleLedger(ctx, q); err != nil {
		return nil, err
	}

	p.AsOf = e.Departments.AsOf // all further requests use the same instant and the same state of knowledge
	if e.Chosen != "" || !needs("table3") {
		e.Table3 = &apiv1.GetTable3Response{Rules: e.Departments.Rules, AsOf: p.AsOf, Who: e.Departments.Who}
	} else if e.Table3, err = ask.GetTable3(ctx, &apiv1.GetTable3Request{Workspace: q.Workspace, Period: p}); err != nil {
		return nil, err
	}

	of := proto.CloneOf(p) // for the requests per department
	of.Departments, of.Regions = nil, nil
	var departments []string // one request for each, because responses have a maximum size
	for _, d := range e.Departments.Rows {
		departments = append(departments, d.Key)
	}

	requests := 0
	for _, parts := range [][]string{{"findings"}, {"events"}, {"strength"}, {"trends"}, {"roles", "decisions"}} {
		if needs(parts...) {
			requests += len(departments)
		}
	}

	counter := progressIn(ctx, requests)
	e.Findings = &apiv1.ListFindingsResponse{}
	if needs("findings") {
		found, err := each(counter, departments, func(d string) (*apiv1.ListFindingsResponse, error) {
			return ask.ListFindings(ctx, &apiv1.ListFindingsRequest{
				Workspace: d, Period: of, Initiative: q.Initiative, Scope: q.Scope, Area: q.Area, Stage: q.Stage, Kind: q.Kind,
			})
		})
		if err != nil {
			return nil, err
		}

		for _, f := range found {
			f.Findings = append(e.Findings.Findings, f.Findings...)
			e.Findings = f
		}
	}

	if needs("events") {
		if e.Events, err = each(counter, departments, func(d string) (Events, error) {
			return eventsOf(ctx, ask, &apiv1.ListEventsRequest{Workspace: d, Period: of, Initiative: q.Initiative})
		}); err != nil {
			return nil, err
		}
	}

	if err := e.gatherFigures(ctx, ask, q, of, counter, departments, needs); err != nil {
		return nil, err
	}

	if e.Workspaces, err = ask.ListWorkspaces(ctx, &apiv1.ListWorkspacesRequest{
		AsOf: PlacedAt(p, p.AsOf.AsTime()), KnownAt: p.KnownAt,
	}); err != nil {
		return nil, err
	}

	e.Roles = &apiv1.ListRolesResponse{Rules: e.Departments.Rules, AsOf: p.AsOf, KnownAt: e.Departments.KnownAt}
	if needs("roles", "decisions") {
		lists, err := each(counter, departments, func(d string) (*apiv1.ListRolesResponse, error) {
			return ask.ListRoles(ctx, &apiv1.ListRolesRequest{Workspace: d, UsersOnly: true, From: p.From, To: p.To,
				AsOf: p.AsOf, KnownAt: p.KnownAt,
				Initiative: q.Initiative, Scope: q.Scope, Area: q.Area, Stage: q.Stage, Kind: q.Kind})
		})
		if err != nil {
			return nil, err
		}

		for _, list := range lists {
			e.Roles.Decisions = append(e.Roles.Decisions, list.Decisions...)
		}
	}

	e.HideSmall()
	return e, nil
}

// gatherFigures collects the tables strength and trends.
func (e *Evaluation) gatherFigures(
	ctx context.Context, ask Asker, q *apiv1.ListRoleLedgerRequest, of *apiv1.EvidencePeriod, counter *progress,
	departments []string, needs func(...string) bool,
) (err error) {
	figures, answers := ask.(FigureAsker)
	if !answers || !evidence.UserView(cmp.Or(of.Who, evidence.Strict)) {
		return nil
	}

	// The gateway changes the period of an evaluator's request, so each has its own.
	if needs("strength") {
		if e.strengths, err = each(counter, departments, func(d string) (departmentFigures, error) {
			f, err := figures.GetFigures(ctx, &apiv1.GetFiguresRequest{
				Workspace: d, Period: proto.CloneOf(of), Initiative: q.Initiative, Scope: q.Scope, Area: q.Area, Stage: q.Stage,
				Kind: q.Kind,
			})
			return departmentFigures{d, f}, err
		}); err != nil {
			return err
		}
	}

	if needs("trends") {
		e.trendSeries, err = each(counter, departments, func(d string) (*apiv1.ListTrendsResponse, error) {
			return figures.ListTrends(ctx, &apiv1.ListTrendsRequest{Workspace: d, Period: proto.CloneOf(of),
				Step:       apiv1.TrendStep_TREND_STEP_QUARTER,
				Initiative: q.Initiative, Scope: q.Scope, Area: q.Area, Stage: q.Stage, Kind: q.Kind})
		})
	}

	return err
}

// PlacedAt returns the instant that decides to which region a department belongs: the end of the period, or of what is
// read. It returns nil for the present state.
func PlacedAt(p *apiv1.EvidencePeriod, now time.Time) *timestamppb.Timestamp {
	var ends []time.Time
	if p.To != nil && p.To.AsTime().Before(now) {
		ends = append(ends, p.To.AsTime().Add(-time.Millisecond))
	}

	for _, at := range []*timestamppb.Timestamp{p.AsOf, p.KnownAt} {
		if at != nil {
			ends = append(ends, at.AsTime())
		}
	}

	if len(ends) == 0 {
		return nil
	}

	return timestamppb.New(slices.MinFunc(ends, time.Time.Compare))
}

// Events lists the events of a department.
type Events struct {
	Workspace string
	List      []*apiv1.EventView
}

func eventsOf(ctx context.Context, ask Asker, q *apiv1.ListEventsRequest) (Events, error) {
	in := Events{Workspace: q.Workspace}
	for {
		answer, err := ask.ListEvents(ctx, q)
		if err != nil {
			return in, err
		}
		if in.List = append(in.List, answer.Events...); !answer.More {
			return in, nil
		}
		q.After = answer.Events[len(answer.Events)-1].Sequence
	}
}

// chosen describes the filter of a request with stable codes. It returns "" if the filter includes all decisions
// of the period.
func chosen(q *apiv1.ListRoleLedgerRequest) string {
	var all []string
	for _, x := range [][2]string{
		{"initiative", q.Initiative}, {"scope", enumSuffix(q.Scope.String())}, {"area", enumSuffix(q.Area.String())},
		{"stage", enumSuffix(q.Stage.String())}, {"session_kind", strings.TrimPrefix(enumSuffix(q.Kind.String()), "kind_")},
	} {
		if x[1] != "" && x[1] != "unspecified" {
			all = append(all, x[0]+" = "+x[1])
		}
	}

	return strings.Join(all, ", ")
}

func fullID(x *apiv1.DecisionRoles) string { return x.Initiative + ":" + x.Session + ":" + x.Id }

// Votes requests the votes of an evaluation one by one and keeps only their counts, not the ballots. It calls done
// after each; done may be nil.
func Votes(ctx context.Context, ask Asker, e *Evaluation, done func()) (*Published, error) {
	p := &Published{Departments: map[string]string{}}
	for _, w := range e.Workspaces.GetWorkspaces() {
		p.Departments[w.Id] = w.Name
	}

	for _, x := range e.Roles.Decisions {
		view, err := ask.GetDecision(ctx, &apiv1.GetDecisionRequest{Workspace: x.Workspace, Decision: fullID(x), KnownAt: e.KnownAt})
		if err != nil {
			return nil, err
		}

		vote := VoteOf(x, view)
		if len(e.Departments.GetRows()) > 1 { // the largest threshold of all departments applies
			thresholds := Thresholds(view).AtLeast(e.smallCells())
			vote.Told, vote.SmallCells = figuresUnder(view, thresholds), thresholds.Current()
		}

		p.Votes = append(p.Votes, vote)
		if done != nil {
			done()
		}
	}

	return p, nil
}

// VoteOf converts a decision into a Vote without its question.
func VoteOf(x *apiv1.DecisionRoles, view *apiv1.DecisionView) Vote {
	v := Vote{Workspace: x.Workspace, Initiative: x.Initiative, Session: x.Initiative + ":" + x.Session,
		Decision: fullID(x), Rule: enumSuffix(view.Charter.GetRule().GetMethod().String()),
		Outcome: enumSuffix(x.Outcome.String()), Opened: instant(view.OpenedAt), Closed: instant(x.ClosedAt),
		Told: Figures(view), SmallCells: Thresholds(view).Current()}

	for _, j := range x.Roles {
		if j.Who == evidence.Strict {
			v.Role, v.Reason = j.Role, j.Reason
		}
	}

	return v
}

// enumSuffix returns the code of an enumeration value: METHOD_MAJORITY becomes majority, an unspecified value "".
func enumSuffix(name string) string {
	_, word, _ := strings.Cut(name, "_")
	if word == "UNSPECIFIED" {
		return ""
	}
	return strings.ToLower(word)
}

func instant(t *timestamppb.Timestamp) time.Time {
	if t == nil {
		return time.Time{}
	}
	return t.AsTime()
}

// Open returns the part of an evaluation that may be public: the roles of the users with their reasons. It omits
// flags and power, because some of them reveal how a group voted, and all other tables, because the figures of a
// department would include decisions that are not public.
func (e *Evaluation) Open() *Document {
	t := e.roles()
	keep := []string{"workspace", "region", "initiative", "session", "decision", "scope", "area", "stage", "closed_on", "outcome", "who", "role", "rule", "reason"}
	open := Table{Name: t.Name, Labels: t.Labels}
	var places []int

	for i := range t.Columns {
		if slices.Contains(keep, t.Columns[i].Name) {
			open.Columns, places = append(open.Columns, t.Columns[i]), append(places, i)
		}
	}

	for _, row := range t.Rows {
		var cells []any
		for _, i := range places {
			cells = append(cells, row[i])
		}
		open.Rows = append(open.Rows, cells)
	}

	return &Document{
		Name: "tavolo_open_data", Title: LabelsFor("document/open-data"), At: e.Roles.AsOf.AsTime(), Method: e.method(), Tables: []Table{open},
	}
}
