package workspace_test

import (
	"testing"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/workspace"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestPlace_DepartmentMovesAndClosesFromADay(t *testing.T) {
	t.Parallel()

	day := func(month time.Month) time.Time { return time.Date(2026, month, 1, 0, 0, 0, 0, time.UTC) }
	s := &workspace.State{}
	for _, event := range []*eventv1.Event{
		decidertest.At(day(3), &eventv1.WorkspaceFounded{Region: "Umbria"}),
		decidertest.At(day(9), &eventv1.WorkspaceDescribed{Region: "Lazio", Closed: true, MergedInto: "roma"}),
		decidertest.At(day(6), &eventv1.WorkspaceDescribed{Region: "Lazio"}), // recorded last
	} {
		workspace.Evolve(s, decider.Fact{Event: event})
	}

	for at, want := range map[time.Time]workspace.Place{
		day(1): {From: day(3), Region: "Umbria"}, day(5): {From: day(3), Region: "Umbria"},
		day(6):  {From: day(6), Region: "Lazio"},
		day(10): {From: day(9), Region: "Lazio", Closed: true, MergedInto: "roma"},
	} {
		if got := s.At(at); got != want {
			t.Errorf("At(%v) = %+v, want %+v", at, got, want)
		}
	}

	if s.Region != "Lazio" {
		t.Errorf("Region = %s, want Lazio", s.Region)
	}
}
