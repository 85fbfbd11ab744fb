package tables

import (
	"testing"
	"time"

	"tavolo/pkg/domain/session"
)

func TestMeetingLeavesHomeOnlyOnceItIsSettled(t *testing.T) {
	t.Parallel()

	start := time.Date(2026, time.March, 3, 17, 0, 0, 0, time.UTC)
	end := start.Add(2 * time.Hour)
	for name, test := range map[string]struct {
		phase       session.Phase
		unconfirmed bool
		want        time.Time
	}{
		"open":            {session.Open, false, untilFurtherNotice},
		"ended by itself": {session.Closed, true, untilFurtherNotice},
		"closed":          {session.Closed, false, end.AddDate(0, 0, 60)},
		"called off":      {session.CalledOff, false, start},
	} {
		meeting := &session.State{Phase: test.phase, StartsAt: start, ClosedAt: end, End: session.End{Unconfirmed: test.unconfirmed}}
		if got := sessionShownUntil(meeting); !got.Equal(test.want) {
			t.Errorf("%s: shown until %v, want %v", name, got, test.want)
		}
	}
}
