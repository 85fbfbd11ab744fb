package notify

import (
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestNoticeOfARemoval(t *testing.T) {
	t.Parallel()

	day := func(n int) time.Time { return time.Date(2026, 3, n, 12, 0, 0, 0, time.UTC) }
	ended := func(how eventv1.MembershipEnd) *apiv1.MembershipEndView {
		return &apiv1.MembershipEndView{End: how, At: timestamppb.New(day(1))}
	}
	group := &apiv1.InitiativeView{
		Participants: []*apiv1.ParticipantView{
			{Participant: "removed", MembershipEnd: ended(eventv1.MembershipEnd_MEMBERSHIP_END_REMOVED)},
			{Participant: "left", MembershipEnd: ended(eventv1.MembershipEnd_MEMBERSHIP_END_LEFT)},
		},
	}

	for participant, want := range map[string]int{"removed": 1, "left": 0, "member": 0} {
		if got := membershipNotices(group, participant, day(2)); len(got) != want {
			t.Errorf("notices of %s = %v, want %d", participant, got, want)
		}
	}
}
