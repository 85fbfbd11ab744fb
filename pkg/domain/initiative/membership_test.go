package initiative_test

import (
	"testing"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestSpans_KeepTheMembershipBeforeAReturn(t *testing.T) {
	t.Parallel()

	left := &eventv1.MembershipEnded{Participant: "u1", End: eventv1.MembershipEnd_MEMBERSHIP_END_LEFT}
	spans := scenario(t).Given(opened, u1, left, &eventv1.MembershipResumed{Participant: "u1"}).State().Members[0].Spans()
	if len(spans) != 2 || spans[0].To.IsZero() || !spans[1].To.IsZero() {
		t.Errorf("spans = %v, want one that ended and one that lasts", spans)
	}
}
