package live

import (
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestParticipantCache_ForgetsAnEmptiedList(t *testing.T) {
	t.Parallel()

	var cache participantCache
	for i, step := range []struct {
		view *apiv1.SessionView
		want int
	}{
		{&apiv1.SessionView{Sequence: 1, Seats: []*apiv1.ParticipantView{{Participant: "p1", Excused: true}}}, 1},
		{&apiv1.SessionView{Sequence: 2}, 1},
		{&apiv1.SessionView{Sequence: 3, NoSeats: true}, 0},
		{&apiv1.SessionView{Sequence: 4}, 0},
	} {
		cache.cacheOrRestore(step.view, true)
		if len(step.view.Seats) != step.want || step.view.NoSeats {
			t.Errorf("response %d: got %v, want %d seats and no flag", i, step.view, step.want)
		}
	}
}
