package notify

import (
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestNoticesOfTheLastWordAndOfARemoval(t *testing.T) {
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
		Decisions: []*apiv1.DecisionSummary{
			{Summary: &feedv1.Summary{WaitsFor: "management"}, Confirmation: &apiv1.ConfirmationView{Confirmer: "dir", Due: "2026-03-20"}},
			{Confirmation: &apiv1.ConfirmationView{Confirmer: "dir", AnsweredAt: timestamppb.New(day(10))}},
		},
	}

	for _, c := range []struct {
		participant string
		day         int
		want        []string
	}{
		{"dir", 11, []string{noticeConfirmByDate}}, {"dir", 18, []string{noticeConfirmDueSoon}},
		{"dir", 28, []string{noticeConfirmDueSoon}},
		{"member", 11, []string{noticeManagementAnswered}}, {"member", 18, nil},
	} {
		var got []string
		for _, n := range confirmationNotices(group, c.participant, day(c.day)) {
			got = append(got, n.kind)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("notices of %s on day %d = %v, want %v", c.participant, c.day, got, c.want)
		}
	}

	for participant, want := range map[string]int{"removed": 1, "left": 0, "member": 0} {
		if got := membershipNotices(group, participant, day(2)); len(got) != want {
			t.Errorf("notices of %s = %v, want %d", participant, got, want)
		}
	}
}
