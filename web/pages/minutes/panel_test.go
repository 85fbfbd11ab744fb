package minutes

import (
	"strings"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestPanelSaysThatAnApprovalLapsed(t *testing.T) {
	t.Parallel()

	for _, state := range []apiv1.MinutesState{
		apiv1.MinutesState_MINUTES_STATE_DRAFT, apiv1.MinutesState_MINUTES_STATE_CONTESTED,
	} {
		for _, lapse := range []*eventv1.ApprovalLapsed{nil, {}, {Denied: true}} {
			input := demoInput(t)
			input.Session.Session.Approval = &apiv1.MinutesView{State: state, Lapse: lapse}

			text := newBuilder("it", input).panel().Text
			if saysSo := strings.HasPrefix(text, "L'approvazione non vale"); saysSo != (lapse != nil) {
				t.Errorf("%v with the lapse %v: the panel says %q", state, lapse, text)
			}
		}
	}
}
