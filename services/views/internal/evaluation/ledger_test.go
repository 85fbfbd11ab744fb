package evaluation

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/roles"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/viewstest"
)

var features = []viewstest.EndpointsFunc{
	func(s *store.Store) []bus.Endpoint { return New(s, roles.New(s)).Endpoints() },
	func(s *store.Store) []bus.Endpoint { return roles.New(s).Endpoints() },
}

func formatRows(rows []*apiv1.LedgerRow) []string {
	var lines []string
	for _, row := range rows {
		line := fmt.Sprintf("%s %d:", row.Key, row.Included)
		for _, word := range []role.Role{role.None, role.Consultative, role.Decisive, role.Other} {
			line += fmt.Sprint(" ", row.Distribution[string(word)])
		}
		if n := row.Excluded["no_decision"]; n > 0 {
			line += fmt.Sprint(" no_decision ", n)
		}
		lines = append(lines, line)
	}

	return lines
}

func TestListRoleLedger_CountsEachDepartment(t *testing.T) {
	t.Parallel()

	server := viewstest.Departments(t, features...)
	list := func(req *apiv1.ListRoleLedgerRequest) []string {
		t.Helper()
		if req.Period == nil {
			req.Period = &apiv1.EvidencePeriod{}
		}
		req.Period.CaughtUp = true
		resp := viewstest.Call(server, query.ListRoleLedger, req)
		return formatRows(resp.Rows)
	}

	march := func(day int) *timestamppb.Timestamp {
		return timestamppb.New(time.Date(2026, 3, day, 12, 0, 0, 0, time.UTC))
	}

	for _, c := range []struct {
		name   string
		filter *apiv1.ListRoleLedgerRequest
		want   []string
	}{
		{"departments", &apiv1.ListRoleLedgerRequest{}, []string{
			"dsm-a 3: 0 1 2 0", "dsm-b 3: 1 2 0 0 no_decision 1", "dsm-c 4: 1 3 0 0",
			"dsm-d 1: 0 0 1 0 no_decision 1",
		}},
		{
			"before the reversals",
			&apiv1.ListRoleLedgerRequest{Period: &apiv1.EvidencePeriod{AsOf: march(19), Regions: []string{"08"}}},
			[]string{"dsm-a 3: 0 1 2 0", "dsm-c 4: 1 0 3 0"},
		},
		{
			"before everything",
			&apiv1.ListRoleLedgerRequest{Workspace: "dsm-a", Period: &apiv1.EvidencePeriod{AsOf: march(1)}},
			[]string{"dsm-a 0: 0 0 0 0"},
		},
		{
			"focus groups",
			&apiv1.ListRoleLedgerRequest{Workspace: "dsm-b", Kind: eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP},
			[]string{"dsm-b 3: 1 2 0 0 no_decision 1"},
		},
		{
			"another area",
			&apiv1.ListRoleLedgerRequest{Workspace: "dsm-a", Area: eventv1.Area_AREA_NEW_SERVICES}, []string{"dsm-a 0: 0 0 0 0"},
		},
		{
			"the scope and the stage",
			&apiv1.ListRoleLedgerRequest{
				Scope: eventv1.Scope_SCOPE_STRATEGIC_PLANNING, Stage: eventv1.Stage_STAGE_DESIGN, Workspace: "dsm-a",
			},
			[]string{"dsm-a 3: 0 1 2 0"},
		},
		{
			"another period",
			&apiv1.ListRoleLedgerRequest{Workspace: "dsm-a", Period: &apiv1.EvidencePeriod{From: march(6)}}, []string{"dsm-a 0: 0 0 0 0"},
		},
		{
			"the professionals",
			&apiv1.ListRoleLedgerRequest{Workspace: "dsm-b", Period: &apiv1.EvidencePeriod{Who: "constituency:professional"}},
			[]string{"dsm-b 3: 0 0 3 0 no_decision 1"},
		},
	} {
		viewstest.Equal(t, c.name, list(c.filter), c.want)
	}

	for code, req := range map[string]*apiv1.ListRoleLedgerRequest{
		"evidence/groups-only":     {Period: &apiv1.EvidencePeriod{Who: "u1"}},
		"workspace/unknown":        {Workspace: "nowhere"},
		"territory/unknown-region": {Period: &apiv1.EvidencePeriod{Regions: []string{"Atlantide"}}},
	} {
		viewstest.Refused(server, query.ListRoleLedger, req, code)
	}
}

func TestListEvaluatedDecisions_FiltersByRole(t *testing.T) {
	t.Parallel()

	server := viewstest.Departments(t, features...)
	for filter, want := range map[string]uint32{"": 4, "none": 1, "consultative": 2, "other": 0, "counted": 3, "left_out": 1} {
		list := viewstest.Call(server, query.ListEvaluatedDecisions,
			&apiv1.ListEvaluatedDecisionsRequest{Workspace: "dsm-b", Role: filter, Period: &apiv1.EvidencePeriod{CaughtUp: true}})
		viewstest.Equal(t, "decisions with the filter "+filter, list.Total, want)
	}
}

func TestLedgerRowHasSharesWithIntervals(t *testing.T) {
	t.Parallel()
	server := viewstest.Departments(t, features...)
	resp := viewstest.Call(server, query.ListRoleLedger,
		&apiv1.ListRoleLedgerRequest{Workspace: "dsm-a", Period: &apiv1.EvidencePeriod{CaughtUp: true}})

	viewstest.Equal(t, "first share", resp.Rows[0].Shares[0], &apiv1.LedgerShare{
		Role: "decisive", Share: &apiv1.TableShare{N: 2, Of: 3, Percent: "66.7"},
		Interval: &apiv1.TableInterval{Low: "20.8", High: "93.9"},
	})
}

// Tables and folds give the same results: rows, Table 3 and filters agree at any instant.
func TestTablesMatchFolds(t *testing.T) {
	t.Parallel()

	server := viewstest.Departments(t, features...)
	ctx := t.Context()
	for _, asOf := range []time.Time{
		time.Date(2026, 3, 4, 0, 0, 0, 0, time.UTC), time.Date(2026, 3, 10, 0, 0, 0, 0, time.UTC),
		time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC),
	} {
		for _, who := range []string{evidence.Strict, evidence.Broad} {
			s, err := New(server.Store, nil).newSelection(ctx, server.Store.Current(), &apiv1.ListRoleLedgerRequest{
				Scope:  eventv1.Scope_SCOPE_STRATEGIC_PLANNING,
				Period: &apiv1.EvidencePeriod{Who: who, AsOf: timestamppb.New(asOf), CaughtUp: true},
			})
			if err != nil {
				t.Fatal(err)
			}

			for _, d := range s.departments {
				record, _, err := referenceRecord(ctx, d.Workspace, "csm", asOf)
				if err != nil {
					t.Fatal(err)
				}

				want := record.Department(who, time.Time{}, time.Time{})
				got, err := s.surveyAnswers(ctx, d)
				if err != nil {
					t.Fatal(err)
				}
				if got.Planning, got.PlansWord, err = s.plansAnswer(ctx, d); err != nil {
					t.Fatal(err)
				}

				if asOf.Month() == time.December && len(got.Planning) < 1 || asOf.Day() == 4 && len(got.Planning) != 0 {
					t.Errorf("%s as of %s: got %d tallies, want none before the meeting and some after it", d.ID, asOf,
						len(got.Planning))
				}

				viewstest.Equal(t, fmt.Sprint("answers of ", d.ID, " as of ", asOf), fmt.Sprintf("%+v", got),
					fmt.Sprintf("%+v", want))
			}
		}
	}
}

func TestEvaluatorsGetTable3AndFindings(t *testing.T) {
	t.Parallel()

	server := viewstest.Departments(t, features...)
	period := &apiv1.EvidencePeriod{CaughtUp: true}
	table := viewstest.Call(server, query.GetTable3, &apiv1.GetTable3Request{Period: period})

	viewstest.Equal(t, "departments, those with too few decisions, population and rows",
		[]uint32{table.Departments, table.TooFew, table.Population, uint32(len(table.Rows))}, []uint32{4, 1, 135, 19})

	var lines []string
	for _, row := range table.Rows {
		if row.Evidenced != nil && row.Evidenced.N > 0 {
			lines = append(
				lines,
				fmt.Sprintf("%s %s %d of %d %s, published %d", row.Item, row.Option, row.Evidenced.N, row.Evidenced.Of,
					row.Evidenced.Percent, row.Published.N),
			)
		}
	}

	if want := []string{"role consultative 2 of 4 50.0, published 35", "role decisive 1 of 4 25.0, published 4", "role other 1 of 4 25.0, published 1", "tools yes 1 of 4 25.0, published 17",
		"engages yes 4 of 4 100.0, published 35"}; !slices.Equal(lines, want) {
		t.Errorf("evidenced rows: got %q\nwant %q", lines, want)
	}

	after := timestamppb.New(time.Date(2026, 7, 1, 0, 0, 0, 0, time.UTC))
	server.Import(strings.ReplaceAll(viewstest.Minutes("dsm-e", "Umbria", "focus_group", "DDD"), "2026-03", "2026-08"))

	silent := viewstest.Call(server, query.GetTable3, &apiv1.GetTable3Request{
		Period: &apiv1.EvidencePeriod{CaughtUp: true, From: after},
	})

	viewstest.Equal(t, "departments since July: all, silent, too few",
		[]uint32{silent.Departments, silent.Silent, silent.TooFew}, []uint32{5, 4, 0})

	for _, row := range silent.Rows { // one department answers; the others are unknown
		if row.Item == "tools" {
			continue // it has only a minimum
		}
		if row.Item == "role" && row.Option == "decisive" || row.Item != "role" && row.Option == "yes" {
			if row.Evidenced.Percent != "100.0" || row.Missing != 4 || row.Possible.Low != "20.0" ||
				row.Possible.High != "100.0" || row.WorstCase.Low != "0.7" {
				t.Errorf("got row %v, want 100 %% evidenced, 4 missing, 20 to 100 %% possible, and a worst case from 0.7 %%", row)
			}
		} else if row.Option == "no" && (row.Evidenced.N != 0 || row.Possible.High != "80.0") {
			t.Errorf("got row %v, want silent departments as possible (80 %%), but not as evidenced", row)
		}
	}

	constituency := &apiv1.EvidencePeriod{Who: "constituency:user"}
	viewstest.Refused(server, query.GetTable3, &apiv1.GetTable3Request{Period: constituency}, "evidence/users-only")

	found := viewstest.Call(server, query.ListFindings, &apiv1.ListFindingsRequest{Period: period})
	if len(found.Findings) != 3 || found.Findings[0].Workspace != "dsm-c" || found.Findings[0].Code != "overridden" ||
		len(found.Findings[0].Evidence) == 0 || found.Findings[0].People != 2 {
		t.Errorf("findings: got %v, want 3, first an overridden decision of 2 people in dsm-c with its evidence",
			found.Findings)
	}

	counts := viewstest.Call(server, query.ListFindings, &apiv1.ListFindingsRequest{Period: period, Counted: true})
	viewstest.Equal(t, "findings beside their counts", counts.Findings, nil)

	listed, counted := map[string]uint32{}, map[string]uint32{}
	for _, finding := range found.Findings {
		listed[finding.Workspace+" "+finding.Code]++
	}
	for _, count := range counts.Counts {
		counted[count.Workspace+" "+count.Code] = count.N
	}
	viewstest.Equal(t, "counts of findings", counted, listed)

	viewstest.Refused(server, query.ListHeadlines, &apiv1.ListHeadlinesRequest{WithRows: true}, "evidence/workspace-missing")

	twoDepartments := viewstest.Call(server, query.GetTable3,
		&apiv1.GetTable3Request{Period: &apiv1.EvidencePeriod{Departments: []string{"dsm-a", "dsm-b"}}})
	viewstest.Equal(t, "selected departments", twoDepartments.Departments, 2)

	both := viewstest.Call(server, query.ListHeadlines, &apiv1.ListHeadlinesRequest{
		Period: &apiv1.EvidencePeriod{Departments: []string{"dsm-a", "dsm-c"}},
	})
	viewstest.Equal(t, "decisions of two departments, with 3 and 4", both.Basis.Decisions, 7)
}

// Evaluators do not see rows of people who refuse research, while the rows of groups stay the same. Participants see
// all rows.
func TestEvaluatorsDoNotSeePeopleWhoRefuseResearch(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	server.Decide("d", viewstest.Majority(),
		[]*eventv1.Elector{viewstest.Voter("u1", "user"), viewstest.Voter("p1", "professional")}, nil)
	parties := func(decision *apiv1.DecisionRoles) (names []string) {
		for _, judgement := range decision.Roles {
			names = append(names, judgement.Who)
		}
		return names
	}
	listParties := func(forResearch bool) []string {
		req := &apiv1.ListRolesRequest{Workspace: "dsm", CaughtUp: true, ForResearch: forResearch}
		return parties(viewstest.Call(server, query.ListRoles, req).Decisions[0])
	}

	viewstest.Equal(t, "anyone before a yes", slices.Contains(listParties(true), "u1"), false)
	for _, person := range []string{"u1", "u2", "p1", "x1"} {
		server.Do(&commandv1.StateConsents{
			Workspace: "dsm", Initiative: "csm", Participant: person, Consents: []*eventv1.ConsentStated{{Consent: "research", Given: true}},
		})
	}

	before := listParties(true)
	if !slices.Contains(before, "u1") || !slices.Contains(before, "p1") {
		t.Fatalf("parties before the refusal: got %v, want u1 and p1 among them", before)
	}

	server.Do(
		&commandv1.StateConsents{
			Workspace: "dsm", Initiative: "csm", Participant: "u1", Consents: []*eventv1.ConsentStated{{Consent: "research"}},
		},
	)
	withoutU1 := slices.DeleteFunc(slices.Clone(before), func(name string) bool { return name == "u1" })
	viewstest.Equal(t, "parties for evaluators", listParties(true), withoutU1)
	viewstest.Equal(t, "parties for the group", listParties(false), before)
}
