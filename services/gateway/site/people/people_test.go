package people

import (
	"slices"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

func agreed(n int) *apiv1.MarkCell {
	return &apiv1.MarkCell{
		Marks:  slices.Repeat([]*apiv1.RoleMark{{Kind: "decisive", Reason: "agreed"}}, n),
		Counts: []*apiv1.MarkCount{{Kind: "decisive", Decisions: uint32(n)}},
	}
}

func TestCell_MergesManyMarksIntoABar(t *testing.T) {
	t.Parallel()

	for decisions, want := range map[int][2]int{7: {7, 0}, 8: {8, 1}, 20: {20, 1}, 21: {0, 1}} {
		drawn := newWriter("en").cell(column{}, agreed(decisions))
		if got := [2]int{len(drawn.Marks), len(drawn.Bar)}; got != want {
			t.Errorf("marks and parts of the bar for %d decisions = %v, want %v", decisions, got, want)
		}
	}
}

func TestYear_FoldsAllButTheLatestTen(t *testing.T) {
	t.Parallel()

	marks := agreed(13)
	marks.Marks[0] = &apiv1.RoleMark{} // before the membership
	part := OwnYear("en", "dsm", &apiv1.OwnYear{Table: &apiv1.MarkTable{
		Columns: []*apiv1.MarkColumn{{Decisions: slices.Repeat([]*apiv1.MarkedDecision{{}}, 13)}},
		People:  []*apiv1.MarkRow{{Cells: []*apiv1.MarkCell{marks}}},
	}}).Matters[0]

	if len(part.Earlier) != 2 || len(part.Latest) != 10 {
		t.Errorf("got %d folded and %d shown decisions, want 2 and 10", len(part.Earlier), len(part.Latest))
	}
}

func TestCell_StatesLeftOutBesideAbsences(t *testing.T) {
	t.Parallel()

	marks := &apiv1.MarkCell{Counts: []*apiv1.MarkCount{{Kind: "left_out", Decisions: 2}, {Kind: "absent", Decisions: 4}}}
	if got := newWriter("en").cell(column{}, marks).Counts[1]; got.IsMinor {
		t.Errorf("%q is hidden, want it shown", got.Text)
	}
}
