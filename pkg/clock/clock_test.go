package clock_test

import (
	"testing"
	"time"

	"tavolo/pkg/clock"
)

func TestNow_NeverBeforeLatestRecord(t *testing.T) {
	t.Parallel()

	noon := time.Date(2026, 5, 4, 12, 0, 0, 0, time.UTC)
	system := noon
	c := clock.New(func() time.Time { return system })
	if !c.Now().Equal(noon) || c.Behind() != 0 {
		t.Fatalf("nothing recorded: %v, behind %v", c.Now(), c.Behind())
	}

	c.Saw(noon)
	c.Saw(noon.Add(-time.Hour)) // an earlier time has no effect
	system = noon.Add(-time.Hour)

	if !c.Now().Equal(noon) || c.Behind() != time.Hour {
		t.Errorf("an hour back: %v, behind %v", c.Now(), c.Behind())
	}

	system = noon.Add(-time.Second)
	if !c.Now().Equal(noon) || c.Behind() != 0 {
		t.Errorf("a second back is no wrong clock: %v, behind %v", c.Now(), c.Behind())
	}

	system = noon.Add(time.Second)
	if !c.Now().Equal(system) {
		t.Errorf("a second later: %v", c.Now())
	}
}
