package decision_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestUndoneStepLosesOnlyItsOwnReason(t *testing.T) {
	t.Parallel()

	const notYet = eventv1.ActKind_ACT_KIND_NOT_YET
	news := func(meeting string) *eventv1.ActRecorded {
		return &eventv1.ActRecorded{Kind: notYet, InSession: meeting, Reason: &eventv1.Sealed{KeyId: []byte(meeting)}}
	}
	s := outcomeOf(t, ownDecision, news("a:april"), news("a:may")).State()

	got := s.KeysTakenBack(later(0, &eventv1.ActTakenBack{Sequence: 3, Kind: notYet}))
	if d := cmp.Diff([][]byte{[]byte("a:may")}, got); d != "" {
		t.Errorf("destroyed keys (-want +got):\n%s", d)
	}
}
