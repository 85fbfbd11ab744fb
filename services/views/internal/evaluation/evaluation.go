// Package evaluation answers the queries of evaluators, which the gateway refuses to members (see groupfigures.go for
// theirs). It selects rows from the views' tables, and package evidence computes the results. The main terms are:
//   - role ledger: the role (none, consultative or decisive) that a stakeholder group had in each decision;
//   - headline: a department's counts of roles by matter, with cautions about how far they can be trusted;
//   - Table 3: the table of a national survey on user involvement, recomputed from recorded decisions;
//   - finding: a sign in the event log that participation was obstructed or only nominal;
//   - facts (evidence.Reading): the data extracted from the event log, from which the statistics are computed.
package evaluation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/territory"
	"tavolo/pkg/formats/signedfigures/regioninbox"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/storage/lrucache"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/roles"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// Queries holds this package's query handlers and their caches.
type Queries struct {
	store *store.Store
	roles *roles.Queries
	// initiativeCache holds the input data for statistics per working group.
	initiativeCache lrucache.Cache[initiativeFactsKey, cachedInitiativeFacts]
	// pastRoleCache caches roles that were recomputed as of a past time.
	pastRoleCache lrucache.Cache[pastRoleKey, pastRole]
}

// New returns the query handlers, with empty caches.
func New(s *store.Store, roleQueries *roles.Queries) *Queries {
	return &Queries{
		store: s, roles: roleQueries,
		initiativeCache: lrucache.New[initiativeFactsKey, cachedInitiativeFacts](initiativeCacheSize),
		pastRoleCache:   lrucache.New[pastRoleKey, pastRole](pastRoleCacheSize),
	}
}

// Endpoints returns the queries of this package.
func (q *Queries) Endpoints() []bus.Endpoint {
	return []bus.Endpoint{
		bus.Handle(query.ListRoleLedger, store.WithReader(q.store, q.listRoleLedger)),
		bus.Handle(query.GetTable3, store.WithReader(q.store, q.getTable3)),
		bus.Handle(query.ListFindings, store.WithReader(q.store, q.listFindings)),
		bus.Handle(query.ListHeadlines, store.WithReader(q.store, q.listHeadlines)),
		bus.Handle(query.GetFacts, store.WithReader(q.store, q.getFacts)),
		bus.Handle(query.ListPersonRoles, store.WithReader(q.store, q.listPersonRoles)),
		bus.Handle(query.GetPeopleTable, store.WithReader(q.store, q.getPeopleTable)),
		bus.Handle(query.ListEvaluatedDecisions, store.WithReader(q.store, q.listEvaluatedDecisions)),
		bus.Handle(query.ListYears, store.WithReader(q.store, q.listYears)),
		bus.Handle(query.GroupFigures, store.WithReader(q.store, q.groupFigures)),
		bus.Handle(query.GroupFigureDecisions, store.WithReader(q.store, q.groupFigureDecisions)),
		bus.Handle(query.PublicMeetings, store.WithWorkspace(q.store, nil, publicMeetings)),
		bus.Handle(query.ListEvents, store.WithWorkspace(q.store, eventsFreshness, listEvents)),
		bus.Handle(query.GetSignals, store.WithReader(q.store, getSignals)),
		bus.Handle(query.DepartmentFigures, store.WithReader(q.store, q.departmentFigures)),
		bus.Handle(query.ReceivedFiles, q.receivedFiles),
		bus.Handle(query.AddFile, q.addFile),
		bus.Handle(query.RemoveFile, q.removeFile),
	}
}

// WarmUp queries every department once, so that the first real query after a start finds the databases open and the
// caches filled. It calls yield before each department, so that client queries can go first. It stops at the first
// error.
func (q *Queries) WarmUp(ctx context.Context, yield func()) {
	unfiltered := &selection{
		ListRoleLedgerRequest: &apiv1.ListRoleLedgerRequest{}, queries: q,
		stakeholders: evidence.Strict, asOf: q.store.Now(),
	}
	for _, ws := range q.store.Workspaces() {
		yield()
		d := department{Workspace: ws}
		_, err := unfiltered.departmentFacts(ctx, d) // fills the caches of facts extracted from the event log
		if err == nil {
			_, err = unfiltered.summarizeRoles(ctx, d)
		}

		if err != nil {
			if ctx.Err() == nil { // an error during shutdown is expected
				q.store.Logger.Warn("views: failed to preload a workspace's caches", "workspace", ws.ID, "error", err)
			}
			return
		}
	}
}

// selection says which decisions a request for statistics covers. It holds the request's filters, the departments that
// match them, and the period. Every such request is first converted to a ListRoleLedgerRequest, because that type has
// all the filters.
type selection struct {
	*apiv1.ListRoleLedgerRequest
	queries *Queries
	reader  *store.Reader
	// stakeholders is the code of the stakeholder group to evaluate. For example, "users:strict" means the service
	// users whom the department does not employ.
	stakeholders   string
	asOf, from, to time.Time // from and to may be zero; to is exclusive
	departments    []department
	// onlyPublic limits departmentFacts to the public initiatives, and to their published decisions.
	onlyPublic bool
	// withoutSides limits departmentFacts to what members and the public may get.
	withoutSides bool
	// withAttendance adds who came to the headline of a single department.
	withAttendance bool
	// withWaits lets a department among others say which of its waiting requests went to another body.
	withWaits bool
	// These are the options of the same names in the request.
	withSmallCounts, withDeniedDecisions, withDeciders, withPublicReasons bool
	// readsSince is zero unless the facts that have not changed since then are left out.
	readsSince time.Time
	// years is zero unless the facts of other years are left out.
	years yearSpan
	// matter limits a first page to one row.
	matter eventv1.Matter
	// summaries are the departments whose signed files have version 1.
	summaries []*regioninbox.Department
	// leftOut are the departments whose signed files do not answer the request.
	leftOut []*regioninbox.Department
}

// department is a workspace and its region. For a department on another server, signed is set, and the workspace has
// nothing but its id.
type department struct {
	*store.Workspace
	region string
	signed *signedDepartment
}

// requestWithFilters is any request that has the same filters as ListRoleLedgerRequest.
type requestWithFilters interface {
	tables.ClassificationFilter
	GetWorkspace() string
	GetPeriod() *apiv1.EvidencePeriod
	GetInitiative() string
	GetKind() eventv1.SessionKind
}

func toLedgerRequest(req requestWithFilters) *apiv1.ListRoleLedgerRequest {
	return &apiv1.ListRoleLedgerRequest{
		Workspace: req.GetWorkspace(), Period: req.GetPeriod(), Initiative: req.GetInitiative(),
		Scope: req.GetScope(), Area: req.GetArea(), Stage: req.GetStage(), Kind: req.GetKind(),
	}
}

// selectForUsers refuses a request about any stakeholder group except service users, because most statistics are
// defined only for them.
func (q *Queries) selectForUsers(
	ctx context.Context, reader *store.Reader, req *apiv1.ListRoleLedgerRequest,
) (*selection, error) {
	s, err := q.newSelection(ctx, reader, req)
	if err != nil {
		return s, err
	}
	if isServiceUsers := evidence.IsUserGroup(s.stakeholders); !isServiceUsers {
		return nil, decider.Refuse("evidence/users-only")
	}

	return s, nil
}

// If req.Period.CaughtUp is set, newSelection first waits until the views have caught up with the event log.
func (q *Queries) newSelection(
	ctx context.Context, reader *store.Reader, req *apiv1.ListRoleLedgerRequest,
) (*selection, error) {
	options := cmp.Or(req.Period, &apiv1.EvidencePeriod{})
	stakeholders := cmp.Or(options.Who, evidence.Strict) // default: service users not employed by the department
	s := &selection{ListRoleLedgerRequest: req, queries: q, reader: reader, stakeholders: stakeholders,
		asOf: reader.AsOf(options.AsOf)}
	if !role.IsGroup(s.stakeholders) {
		return nil, decider.Refuse("evidence/groups-only")
	}
	if options.From != nil {
		s.from = options.From.AsTime()
	}
	if options.To != nil {
		s.to = options.To.AsTime()
	}

	workspaces, err := reader.Workspaces(ctx, req.Workspace, store.Freshness{WaitForLogEnd: options.CaughtUp})
	if err != nil {
		return nil, err
	}
	if err := checkPeriodFilters(reader, options, workspaces); err != nil {
		return nil, err
	}

	slices.SortFunc(workspaces, func(a, b *store.Workspace) int { return cmp.Compare(a.ID, b.ID) })
	for _, ws := range workspaces {
		if !isListed(options.Departments, ws.ID) || !isListed(options.Only, ws.ID) {
			continue
		}

		region, existed, err := s.regionInPeriod(ctx, ws)
		if err != nil {
			return nil, err
		}
		if existed && isInRegions(region, options.Regions) {
			s.departments = append(s.departments, department{Workspace: ws, region: region})
		}
	}

	return s, nil
}

// An empty filter passes all.
func isListed(ids []string, id string) bool { return len(ids) == 0 || slices.Contains(ids, id) }

func checkPeriodFilters(reader *store.Reader, period *apiv1.EvidencePeriod, workspaces []*store.Workspace) error {
	for _, id := range period.Departments {
		if reader.IsPast() && reader.Store.Has(id) {
			continue // the department exists today, even if it did not at the reader's time
		}
		if !slices.ContainsFunc(workspaces, func(ws *store.Workspace) bool { return ws.ID == id }) {
			return decider.Refuse("workspace/unknown", "workspace", id)
		}
	}

	for _, name := range period.Regions {
		if _, found := territory.Find(name); !found {
			return decider.Refuse("territory/unknown-region", "region", name)
		}
	}

	return nil
}

// If the request names a single workspace, that workspace always counts as existing.
func (s *selection) regionInPeriod(ctx context.Context, ws *store.Workspace) (region string, existed bool, err error) {
	department, err := store.Cached(ws, "workspace", func() (*aggregate.Aggregate, error) {
		return ws.Find(ctx, aggregate.Workspace, ws.ID)
	})
	if err != nil || department == nil { // department is nil if the log exists but its first commit failed
		return "", false, err
	}

	periodEnd := s.periodEnd()
	regionAndClosure := department.Workspace.At(periodEnd)
	closedBeforePeriod := regionAndClosure.Closed && !s.from.IsZero() && !regionAndClosure.From.After(s.from)
	switch {
	case s.Workspace != "":
		existed = true
	case closedBeforePeriod:
		existed = false
	case !department.Workspace.FoundedAt().After(periodEnd):
		existed = true
	default: // the workspace was created after the period, but may have imported the minutes of earlier meetings
		existed, err = hasMeetingBy(ctx, ws, periodEnd)
	}

	return regionAndClosure.Region, existed, err
}

func (s *selection) periodEnd() time.Time {
	if !s.to.IsZero() && s.to.Before(s.asOf) {
		return s.to.Add(-time.Millisecond)
	}
	return s.asOf
}

// hasMeetingBy caches its result under a key that includes t. The table "facet" has a row for each meeting, whose
// opened_at is 0 until the meeting begins.
func hasMeetingBy(ctx context.Context, ws *store.Workspace, t time.Time) (bool, error) {
	return store.Cached(ws, fmt.Sprint("met by ", t.UnixMilli()), func() (exists bool, err error) {
		const query = `SELECT EXISTS (SELECT 1 FROM facet WHERE opened_at BETWEEN 1 AND ?)`
		err = sqlq.On(ctx, ws.DB).Query(query, t.UnixMilli()).Scan(&exists)
		return exists, err
	})
}

// An empty list matches every region.
func isInRegions(regionName string, regions []string) bool {
	if len(regions) == 0 {
		return true
	}

	region, found := territory.Find(regionName)
	return found && slices.ContainsFunc(regions, func(name string) bool {
		wantedRegion, _ := territory.Find(name)
		return wantedRegion.Code == region.Code || wantedRegion.Code == region.Within
	})
}

func (s *selection) filtersDecisions() bool {
	return s.Initiative != "" || s.Session != "" || s.filtersByLabel() || s.Kind != 0 || s.Period.GetOrigin() != 0
}

func mapDepartments[Result any](
	ctx context.Context, s *selection, read func(context.Context, department) (Result, error),
) ([]Result, error) {
	results, errs := make([]Result, len(s.departments)), make([]error, len(s.departments))
	semaphore := make(chan struct{}, runtime.GOMAXPROCS(0))
	var wg sync.WaitGroup
	for i, d := range s.departments {
		semaphore <- struct{}{}
		wg.Go(func() {
			defer func() { <-semaphore }()
			results[i], errs[i] = read(ctx, d)
		})
	}
	wg.Wait()

	return results, errors.Join(errs...)
}
