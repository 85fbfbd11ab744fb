package people_test

import (
	"testing"
	"time"

	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// An incorrect year in the system clock must not erase the people of a whole department.
func TestErasuresPauseAfterTheClockJumpsAhead(t *testing.T) {
	t.Parallel()

	const year = 365 * 24 * time.Hour
	dir := t.TempDir()
	d, _, dina := facilitatorAndParticipant(t, dir)

	held := func() bool {
		t.Helper()
		r := must[*peoplev1.UnusedResponse](t)(ask[peoplev1.UnusedResponse](d, "unused", &peoplev1.UnusedRequest{Workspace: "dsm"}))
		if r.Held && len(d.leaving()) > 0 {
			t.Error("somebody is to be forgotten all the same")
		}
		return r.Held
	}

	if held() {
		t.Error("held at the first start")
	}

	must[time.Time](t)(d.askToForget(&peoplev1.AskToForgetRequest{Account: dina.Account, Here: dina.Device}))
	if d.advanceClock(year); !held() {
		t.Fatal("a year ahead in a moment, and nothing is held")
	}
	if d.advanceClock(2 * time.Hour); !held() {
		t.Error("an hour later it counts")
	}
	if d.advanceClock(-year); held() || len(d.leaving()) > 0 {
		t.Error("the clock was set, and the leap still counts")
	}

	d.advanceClock(year)
	held()
	d.stop()
	now := d.now
	d = openDoor(t, dir)
	d.advanceClock(now.Add(time.Hour).Sub(d.now))

	if !held() {
		t.Error("a restart ends it")
	}
	if d.advanceClock(week); held() || len(d.leaving()) != 1 {
		t.Error("a week later the clock is taken for right, and she is not forgotten")
	}
}
