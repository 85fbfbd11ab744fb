package node

import (
	"testing"
	"time"

	"tavolo/pkg/domain/decider"
)

func TestRunningServerIgnoresJumpOfClock(t *testing.T) {
	boot := time.Date(2026, 3, 5, 9, 30, 0, 0, time.UTC)
	var system, reported time.Time
	var synchronized bool
	guard := &clockGuard{
		bootTime: boot, systemTime: func() time.Time { return system }, uptime: func() time.Duration { return 0 },
		synchronized: func() bool { return synchronized }, report: func(at time.Time) { reported = at },
	}

	for _, step := range []struct {
		systemDays   int
		synchronized bool
		wantDays     int
	}{
		{0, false, 0}, {365, true, 0}, {1, false, 1}, {21, false, 0}, {-365, false, -365}, {21, true, 21}, {22, false, 22},
	} {
		system, synchronized = boot.AddDate(0, 0, step.systemDays), step.synchronized
		if got, want := guard.now(), boot.AddDate(0, 0, step.wantDays); !got.Equal(want) {
			t.Errorf("system clock at %v: got %v, want %v", system, got, want)
		}
		if got, want := !reported.IsZero(), step.systemDays != step.wantDays; got != want {
			t.Errorf("system clock at %v: jump reported %t, want %t", system, got, want)
		}
	}
}

// The server runs on while its clock is three weeks ahead, and notes the time that it believes.
func TestRestartDoesNotAcceptIgnoredJump(t *testing.T) {
	boot := time.Date(2026, 3, 5, 9, 30, 0, 0, time.UTC)
	system := func() time.Time { return boot.AddDate(0, 0, 21) }
	guard := &clockGuard{
		bootTime: boot, systemTime: system, uptime: func() time.Duration { return time.Hour },
		synchronized: func() bool { return false }, report: func(time.Time) {},
	}

	dir := t.TempDir()
	Options{Dir: dir, Clock: guard.now}.saveLastRun()

	if err := (Options{Dir: dir, Clock: system}).CheckDate(); decider.CodeOf(err) != "clock/far-ahead" {
		t.Errorf("CheckDate = %v, want clock/far-ahead", err)
	}
}
