package views

import (
	"context"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestCompareRoles_LeavesTheDepartmentOutOfItsRegion(t *testing.T) {
	t.Parallel()

	h := newHouse(t)
	h.hold("dsm-a", year("dsm-a", "Umbria", "meeting", "DDDC"))
	h.hold("dsm-b", year("dsm-b", "Umbria", "meeting", "CCCD"))

	period := func(who string, departments ...string) *apiv1.EvidencePeriod {
		return &apiv1.EvidencePeriod{CaughtUp: true, Who: who, Departments: departments}
	}

	out, err := h.views.compareRoles(context.Background(), &apiv1.CompareRolesRequest{
		First:  &apiv1.ListRoleLedgerRequest{Workspace: "dsm-a", Period: period("")},
		Second: &apiv1.ListRoleLedgerRequest{Period: period("", "dsm-a", "dsm-b")}})
	if err != nil {
		t.Fatal(err)
	}

	if d := out.Differences[0]; d.Points != "50.0" || d.Second.N != 1 || d.Second.Of != 4 || out.Method != "independent" ||
		out.Departments != 1 {
		t.Errorf("%v", out)
	}

	out, err = h.views.compareRoles(context.Background(), &apiv1.CompareRolesRequest{
		First:  &apiv1.ListRoleLedgerRequest{Workspace: "dsm-a", Period: period("users:strict")},
		Second: &apiv1.ListRoleLedgerRequest{Workspace: "dsm-a", Period: period("users:broad")}})
	if err != nil || out.Method != "paired" || out.Differences[0].Points != "0.0" {
		t.Errorf("%v, %v", out, err)
	}
}

func TestRegion_FiguresOfAnEarlierDayStay(t *testing.T) {
	t.Parallel()

	h := newHouse(t)
	h.hold("dsm-a", year("dsm-a", "Umbria", "meeting", "DDD"))
	moved := time.Date(2026, 7, 1, 0, 0, 0, 0, time.UTC)

	last, err := h.log.Last(context.Background(), "dsm-a")
	if err != nil {
		t.Fatal(err)
	}

	c := &eventv1.Commit{Id: "0198aaaa-0000-7000-8000-000000000001", Aggregate: "workspace", AggregateId: "dsm-a",
		Version: 2, RecordedAt: timestamppb.New(moved.AddDate(0, 6, 0)), Schema: 1,
		Events: []*eventv1.Event{eventv1.NewEvent(timestamppb.New(moved), &eventv1.WorkspaceDescribed{Region: "Lazio"})}}
	if _, err := h.log.Append(context.Background(), "dsm-a", c, 1); err != nil {
		t.Fatalf("after %d: %v", last, err)
	}

	for day, want := range map[time.Time]string{
		moved.Add(-time.Second): "10 decisive 1", moved.AddDate(0, 1, 0): "12 decisive 1",
	} {
		out, err := h.views.listRoleLedger(context.Background(), &apiv1.ListRoleLedgerRequest{Level: apiv1.LedgerLevel_LEDGER_LEVEL_REGION,
			Period: &apiv1.EvidencePeriod{CaughtUp: true, AsOf: timestamppb.New(day)}})
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(told(out.Rows), "\n"); !strings.HasPrefix(got, want) {
			t.Errorf("on %v: %s, want %s", day, got, want)
		}
	}

	h.hold("dsm-new", year("dsm-new", "Umbria", "meeting", "CCC"))
	then := &Views{present: h.views, upTo: map[string]uint64{"dsm-a": 1}}
	if _, err := h.views.ready(context.Background(), "", 0, true); err != nil || !then.foundedLater("dsm-new") ||
		then.foundedLater("dsm-none") {
		t.Errorf("a department that was founded later is refused, %v", err)
	}

	table, err := h.views.getTable3(context.Background(), &apiv1.GetTable3Request{
		Regional: true, Period: &apiv1.EvidencePeriod{CaughtUp: true},
	})
	if err != nil || table.Population != 0 || table.Rows[0].WorstCase != nil {
		t.Errorf("a region's table counts the departments of the country: %v, %v", table.GetPopulation(), err)
	}
}

func TestTerritory_LeavesOutDepartmentsFoundedLater(t *testing.T) {
	t.Parallel()

	h := newHouse(t)
	h.hold("dsm-a", year("dsm-a", "Umbria", "meeting", "DDD"))
	founded := timestamppb.New(time.Date(2026, 7, 1, 0, 0, 0, 0, time.UTC))
	c := &eventv1.Commit{Id: "0198aaaa-0000-7000-8000-000000000001", Aggregate: "workspace", AggregateId: "dsm-new",
		Version: 1, RecordedAt: founded, Schema: 1,
		Events: []*eventv1.Event{eventv1.NewEvent(founded, &eventv1.WorkspaceFounded{Region: "Umbria"})}}

	if err := h.log.Create(t.Context(), "dsm-new"); err != nil {
		t.Fatal(err)
	}
	if _, err := h.log.Append(t.Context(), "dsm-new", c, 0); err != nil {
		t.Fatal(err)
	}

	for day, want := range map[time.Time]string{
		founded.AsTime().Add(-time.Second): "10 decisive 1: 0 0 1 0", founded.AsTime(): "10 decisive 1: 0 0 1 0 too_few 1",
	} {
		out, err := h.views.listRoleLedger(t.Context(), &apiv1.ListRoleLedgerRequest{
			Level:  apiv1.LedgerLevel_LEDGER_LEVEL_REGION,
			Period: &apiv1.EvidencePeriod{CaughtUp: true, AsOf: timestamppb.New(day)},
		})
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(told(out.Rows), "\n"); got != want {
			t.Errorf("on %v: %s, want %s", day, got, want)
		}
	}
}
