package workspace_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/workspace"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestPlace_DepartmentMovesAndClosesFromADay(t *testing.T) {
	t.Parallel()

	day := func(month time.Month) time.Time { return time.Date(2026, month, 1, 0, 0, 0, 0, time.UTC) }
	s := &workspace.State{}
	for _, x := range []struct {
		at   time.Time
		fact *eventv1.Event
	}{
		{day(3), eventv1.NewEvent(timestamppb.New(day(3)), &eventv1.WorkspaceFounded{Region: "Umbria"})},
		{day(9), eventv1.NewEvent(timestamppb.New(day(9)), &eventv1.WorkspaceDescribed{Region: "Lazio", Closed: true, MergedInto: "roma"})},
		{day(6), eventv1.NewEvent(timestamppb.New(day(6)), &eventv1.WorkspaceDescribed{Region: "Lazio"})}, // recorded last
	} {
		workspace.Evolve(s, decider.Fact{Event: x.fact})
	}

	for at, want := range map[time.Time]workspace.Place{
		day(1): {From: day(3), Region: "Umbria"}, day(5): {From: day(3), Region: "Umbria"},
		day(6):  {From: day(6), Region: "Lazio"},
		day(10): {From: day(9), Region: "Lazio", Closed: true, MergedInto: "roma"},
	} {
		if got := s.At(at); got != want {
			t.Errorf("on %v: %+v, want %+v", at, got, want)
		}
	}

	if s.Region != "Lazio" {
		t.Errorf("now in %s", s.Region)
	}
}
