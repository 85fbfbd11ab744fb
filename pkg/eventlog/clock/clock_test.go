package clock_test

import (
	"testing"
	"time"

	"tavolo/pkg/eventlog/clock"
)

func TestNow_NeverBeforeLatestRecord(t *testing.T) {
	t.Parallel()

	noon := time.Date(2026, 5, 4, 12, 0, 0, 0, time.UTC)
	system := noon
	steady := clock.New(func() time.Time { return system })
	check := func(state string, wantNow time.Time, wantBehind time.Duration) {
		t.Helper()
		if now, behind := steady.Now(), steady.Behind(); !now.Equal(wantNow) || behind != wantBehind {
			t.Errorf("%s: Now() = %v, Behind() = %v; want %v, %v", state, now, behind, wantNow, wantBehind)
		}
	}

	check("nothing recorded", noon, 0)

	steady.Saw(noon)
	steady.Saw(noon.Add(-time.Hour)) // an earlier time has no effect
	system = noon.Add(-time.Hour)
	check("an hour back", noon, time.Hour)

	system = noon.Add(-time.Second)
	check("a second back", noon, 0)

	system = noon.Add(time.Second)
	check("a second later", system, 0)
}
