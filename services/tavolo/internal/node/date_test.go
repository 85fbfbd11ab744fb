package node

import (
	"log/slog"
	"testing"
	"time"
)

func TestRunningServerIgnoresJumpOfClock(t *testing.T) {
	expected := time.Date(2026, 3, 5, 9, 30, 0, 0, time.UTC)
	var system time.Time
	clock := ignoreJumps(
		func() time.Time { return system }, func() time.Time { return expected }, slog.New(slog.DiscardHandler))

	for _, step := range []struct{ systemDays, wantDays int }{{0, 0}, {365, 0}, {1, 1}, {-365, -365}} {
		system = expected.AddDate(0, 0, step.systemDays)
		if got, want := clock(), expected.AddDate(0, 0, step.wantDays); !got.Equal(want) {
			t.Errorf("system clock at %v: got %v, want %v", system, got, want)
		}
	}
}
