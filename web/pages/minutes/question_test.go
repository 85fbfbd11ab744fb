package minutes

import (
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestQuestion_SharedDeviceShowsNoAnswer(t *testing.T) {
	t.Parallel()

	input := Input{Session: &apiv1.SessionView{}}
	own := ownAgreements{list: []*apiv1.OwnAgreement{{Wording: "Al lago", Confirmed: new(false)}}, isShared: true}
	if got := newQuestion("en", input, own, questionStep{}).Answer; got != "You have answered." {
		t.Errorf("answer = %q, want only that there is one", got)
	}
	if newQuestion("en", input, own, questionStep{AsksWhich: true}).Outcomes[0].Chosen {
		t.Error("the denied agreement is ticked")
	}
}
