package decision

import (
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestFileKeepsInstantsOnlyWithinTheirMeeting(t *testing.T) {
	t.Parallel()

	agreement := altered(agreed(), func(s *State) { s.PosedAt, s.OpenedAt = marchMeeting, marchMeeting })
	membersRequest := altered(agreed(), func(s *State) { s.Phase, s.PosedAt = Asked, marchMeeting })
	opening := marchMeeting.Add(-time.Hour)
	dayBefore, dayAfter := opening.AddDate(0, 0, -1), opening.AddDate(0, 0, 1)

	for name, test := range map[string]struct {
		was          *State
		stated, want time.Time
	}{
		"the same meeting":           {agreement, opening, marchMeeting},
		"it moves to an earlier day": {agreement, dayBefore, dayBefore},
		"it moves to a later day":    {agreement, dayAfter, dayAfter},
		"a request had no opening":   {membersRequest, opening, opening},
	} {
		opened := eventv1.NewEvent(timestamppb.New(test.stated), &eventv1.VotingOpened{})
		corrected := &State{Phase: Closed, PosedAt: test.stated, ClosedAt: test.stated.Add(2 * time.Hour)}
		test.was.keepWhatFilesLack([]*eventv1.Event{opened}, corrected)
		if got := opened.OccurredAt.AsTime(); !got.Equal(test.want) {
			t.Errorf("%s: the outcome opens at %v, want %v", name, got, test.want)
		}
	}
}
