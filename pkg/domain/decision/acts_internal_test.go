package decision

import (
	"testing"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestObjectorOwnsHerReasons(t *testing.T) {
	t.Parallel()

	for kind, want := range map[eventv1.ActKind]string{
		eventv1.ActKind_ACT_KIND_OBJECTION_RAISED: "u1", eventv1.ActKind_ACT_KIND_OBJECTION_WITHDRAWN: "u1",
		eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED: "", eventv1.ActKind_ACT_KIND_OBJECTION_INTEGRATED: "",
	} {
		if got := reasonOwner(&step{Kind: kind, Objector: "u1", By: "p1"}); got != want {
			t.Errorf("the reason of %v belongs to %q, want %q", kind, got, want)
		}
	}
}
