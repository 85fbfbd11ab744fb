package public

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestRoleNotes_NameAVisitOnlyIfTheWordDoes(t *testing.T) {
	t.Parallel()

	row := func(matter eventv1.Matter, word string, questioned uint32) *apiv1.MatterRow {
		return &apiv1.MatterRow{
			Matter: matter, Word: word, Decisions: 4, Parts: []*apiv1.RowPart{{Kind: "questioned", Decisions: questioned}},
		}
	}
	page := &apiv1.FirstPage{Rows: []*apiv1.MatterRow{
		row(eventv1.Matter_MATTER_PLANS, "questioned", 1), row(eventv1.Matter_MATTER_SERVICE, "questioned", 2),
		row(eventv1.Matter_MATTER_GROUP, "not_confirmed", 1),
	}}

	want := []string{
		"Service users told an evaluator that the record is wrong on the department's plans.",
		"At least one member says that the record is wrong on the services.",
	}
	if d := cmp.Diff(want, denials("en", page)); d != "" {
		t.Errorf("Denials (-want +got):\n%s", d)
	}
}
