package session_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestEarlierEnd(t *testing.T) {
	type entry struct {
		hour float64
		fact proto.Message
	}
	at := func(hour float64) time.Time {
		return time.Date(2027, 6, 23, 0, 0, 0, 0, time.UTC).Add(time.Duration(hour * float64(time.Hour)))
	}
	write, closed, reopened := &eventv1.AgendaSet{}, &eventv1.SessionClosed{}, &eventv1.SessionReopened{}

	for name, c := range map[string]struct {
		entries []entry
		others  []time.Time
		want    time.Time
	}{
		"it runs late":               {entries: []entry{{18, write}, {21, write}}},
		"typos on the next day":      {entries: []entry{{18, write}, {33, write}, {34, write}, {40, write}}, want: at(18)},
		"a task before the pause":    {entries: []entry{{18, write}, {33, write}}, others: []time.Time{at(19)}, want: at(19)},
		"a task on the next day":     {entries: []entry{{18, write}}, others: []time.Time{at(33)}, want: at(18)},
		"votes fill the pause":       {entries: []entry{{22, write}}, others: []time.Time{at(21), at(19)}},
		"an entry arrives late":      {entries: []entry{{33, write}, {18, write}}, want: at(18)},
		"reopened":                   {entries: []entry{{18, closed}, {20, reopened}}, others: []time.Time{at(19)}, want: at(18)},
		"reopened, and it goes on":   {entries: []entry{{18, closed}, {18.1, reopened}, {19, write}}},
		"reopened for a typo, later": {entries: []entry{{18, closed}, {33, reopened}, {33.1, write}}, want: at(18)},
	} {
		var s session.State
		begin := []entry{{0, &eventv1.SessionPrepared{StartsAt: timestamppb.New(at(17))}}, {9, &eventv1.SessionOpened{}}, {17, write}}
		for _, e := range append(begin, c.entries...) {
			session.Evolve(&s, decider.Fact{Event: eventv1.NewEvent(timestamppb.New(at(e.hour)), e.fact)})
		}
		if got := s.EarlierEnd(c.others); !got.Equal(c.want) {
			t.Errorf("%s: EarlierEnd = %v, want %v", name, got, c.want)
		}
	}
}
