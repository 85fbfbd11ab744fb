package evaluation

import (
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/transport/call/query"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/viewstest"
)

func TestCompareRoles_LeavesTheDepartmentOutOfItsRegion(t *testing.T) {
	t.Parallel()

	server := viewstest.New(t, features...)
	server.Import(viewstest.Minutes("dsm-a", "Umbria", "meeting", "DDDC"))
	server.Import(viewstest.Minutes("dsm-b", "Umbria", "meeting", "CCCD"))

	period := func(who string, departments ...string) *apiv1.EvidencePeriod {
		return &apiv1.EvidencePeriod{CaughtUp: true, Who: who, Departments: departments}
	}

	resp := viewstest.Call(server, query.CompareRoles, &apiv1.CompareRolesRequest{
		First:  &apiv1.ListRoleLedgerRequest{Workspace: "dsm-a", Period: period("")},
		Second: &apiv1.ListRoleLedgerRequest{Period: period("", "dsm-a", "dsm-b")}})

	if d := resp.Differences[0]; d.Points != "50.0" || d.Second.N != 1 || d.Second.Of != 4 ||
		resp.Method != "independent" ||
		resp.Departments != 1 {
		t.Errorf("got %v, want an independent difference of 50 points from 1 of 4 decisions in one other department", resp)
	}

	resp = viewstest.Call(server, query.CompareRoles, &apiv1.CompareRolesRequest{
		First:  &apiv1.ListRoleLedgerRequest{Workspace: "dsm-a", Period: period("users:strict")},
		Second: &apiv1.ListRoleLedgerRequest{Workspace: "dsm-a", Period: period("users:broad")}})
	viewstest.Equal(t, "method and difference for two views of the users",
		[]string{resp.Method, resp.Differences[0].Points}, []string{"paired", "0.0"})
}

func TestRegion_FiguresOfAnEarlierDayStay(t *testing.T) {
	t.Parallel()

	server := viewstest.New(t, features...)
	server.Import(viewstest.Minutes("dsm-a", "Umbria", "meeting", "DDD"))
	moved := time.Date(2026, 7, 1, 0, 0, 0, 0, time.UTC)

	commit := &eventv1.Commit{Id: "0198aaaa-0000-7000-8000-000000000001", Aggregate: "workspace", AggregateId: "dsm-a",
		Version: 2, RecordedAt: timestamppb.New(moved.AddDate(0, 6, 0)), Schema: 1,
		Events: []*eventv1.Event{eventv1.NewEvent(timestamppb.New(moved), &eventv1.WorkspaceDescribed{Region: "Lazio"})}}
	if _, err := server.Log.Append(t.Context(), "dsm-a", commit, 1); err != nil {
		t.Fatal(err)
	}

	for day, want := range map[time.Time]string{
		moved.Add(-time.Second): "10 decisive 1", moved.AddDate(0, 1, 0): "12 decisive 1",
	} {
		resp := viewstest.Call(server, query.ListRoleLedger, &apiv1.ListRoleLedgerRequest{Level: apiv1.LedgerLevel_LEDGER_LEVEL_REGION,
			Period: &apiv1.EvidencePeriod{CaughtUp: true, AsOf: timestamppb.New(day)}})
		if got := strings.Join(formatRows(resp.Rows), "\n"); !strings.HasPrefix(got, want) {
			t.Errorf("on %v: %s, want %s", day, got, want)
		}
	}

	server.Import(viewstest.Minutes("dsm-new", "Umbria", "meeting", "CCC"))
	server.CatchUp("dsm-new")
	past, release, err := server.Store.AsKnownAt(t.Context(), "dsm-a", timestamppb.New(moved))
	if err != nil {
		t.Fatal(err)
	}
	defer release()
	for id, want := range map[string]string{"dsm-new": "", "dsm-none": "workspace/unknown"} {
		err := checkPeriodFilters(past, &apiv1.EvidencePeriod{Departments: []string{id}}, nil)
		viewstest.Equal(t, "refusal of "+id+" in an earlier state of knowledge", decider.CodeOf(err), want)
	}

	table := viewstest.Call(server, query.GetTable3, &apiv1.GetTable3Request{
		Regional: true, Period: &apiv1.EvidencePeriod{CaughtUp: true},
	})
	viewstest.Equal(t, "population of a region's table", table.Population, 0)
	viewstest.Equal(t, "worst case of a region's table", table.Rows[0].WorstCase, nil)
}

func TestTerritory_LeavesOutDepartmentsFoundedLater(t *testing.T) {
	t.Parallel()

	server := viewstest.New(t, features...)
	server.Import(viewstest.Minutes("dsm-a", "Umbria", "meeting", "DDD"))
	founded := timestamppb.New(time.Date(2026, 7, 1, 0, 0, 0, 0, time.UTC))
	commit := &eventv1.Commit{Id: "0198aaaa-0000-7000-8000-000000000001", Aggregate: "workspace", AggregateId: "dsm-new",
		Version: 1, RecordedAt: founded, Schema: 1,
		Events: []*eventv1.Event{eventv1.NewEvent(founded, &eventv1.WorkspaceFounded{Region: "Umbria"})}}

	if err := server.Log.Create(t.Context(), "dsm-new"); err != nil {
		t.Fatal(err)
	}
	if _, err := server.Log.Append(t.Context(), "dsm-new", commit, 0); err != nil {
		t.Fatal(err)
	}

	for day, want := range map[time.Time]string{
		founded.AsTime().Add(-time.Second): "10 decisive 1: 0 0 1 0", founded.AsTime(): "10 decisive 1: 0 0 1 0 too_few 1",
	} {
		resp := viewstest.Call(server, query.ListRoleLedger, &apiv1.ListRoleLedgerRequest{
			Level:  apiv1.LedgerLevel_LEDGER_LEVEL_REGION,
			Period: &apiv1.EvidencePeriod{CaughtUp: true, AsOf: timestamppb.New(day)},
		})
		if got := strings.Join(formatRows(resp.Rows), "\n"); got != want {
			t.Errorf("on %v: %s, want %s", day, got, want)
		}
	}
}
