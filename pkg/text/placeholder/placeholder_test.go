package placeholder_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"

	"tavolo/pkg/text/placeholder"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestTranslate_LeavesTypedWordsAlone(t *testing.T) {
	t.Parallel()

	got := &apiv1.DecisionView{
		Question: "Le candidate 2 e 3 parlano?", Proposal: placeholder.Waiting,
		Options: []*apiv1.OptionView{{Title: "Eleggere " + placeholder.Candidate(12) + " e […]"}, {Title: "Le candidate 2027"}},
	}
	placeholder.Translate(got.ProtoReflect(), func() string { return "it" })

	want := &apiv1.DecisionView{
		Question: "Le candidate 2 e 3 parlano?", Proposal: "[Il testo si vede quando l'incontro è chiuso]",
		Options: []*apiv1.OptionView{{Title: "Eleggere candidatura 12 e […]"}, {Title: "Le candidate 2027"}},
	}
	if d := cmp.Diff(want, got, protocmp.Transform()); d != "" {
		t.Errorf("Translate (-want +got):\n%s", d)
	}
	if !placeholder.IsWaiting(got.Proposal) || placeholder.IsWaiting("[…]") {
		t.Errorf("IsWaiting must hold for %q, and not for a text that is only a name", got.Proposal)
	}
}
