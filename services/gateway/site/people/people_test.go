package people

import (
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/internal/doctest"
	"tavolo/services/gateway/site/internal/tabs"
)

func agreed(n int) *apiv1.MarkCell {
	return &apiv1.MarkCell{
		Marks:  slices.Repeat([]*apiv1.RoleMark{{Kind: "decisive", Reason: "agreed"}}, n),
		Counts: []*apiv1.MarkCount{{Kind: "decisive", Decisions: uint32(n)}},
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

func TestTable_CountsAndSortsByAttendance(t *testing.T) {
	t.Parallel()

	march := timestamppb.New(time.Date(2026, time.March, 5, 15, 0, 0, 0, time.UTC))
	once := &apiv1.MarkCell{Counts: []*apiv1.MarkCount{{Kind: "decisive", Decisions: 1}, {Kind: "absent", Decisions: 3}}}
	never := &apiv1.MarkCell{Counts: []*apiv1.MarkCount{{Kind: "left_out", Decisions: 1}, {Kind: "absent", Decisions: 3}}}
	table := newWriter("en").groupTable(&apiv1.MarkTable{Columns: []*apiv1.MarkColumn{{}}, People: []*apiv1.MarkRow{
		{Number: 1, Meetings: 4, Cells: []*apiv1.MarkCell{never}},
		{Number: 2, Meetings: 4, Attended: 1, LastAttended: march, Cells: []*apiv1.MarkCell{once}},
		{Number: 3, Cells: []*apiv1.MarkCell{{}}},
	}}, nil, tabs.Links{})

	var got [][3]string
	for _, person := range table.People {
		got = append(got, [3]string{person.Text, person.LastCame, person.Cells[0].Counts})
	}
	doctest.Want(t, "rows", got, [][3]string{
		{"Person 2", "5 Mar 2026", "Decisive in 1 of 4, absent from 3"}, {"Person 1", "Never", "No say in 1 of 4, absent from 3"},
		{"Person 3", "–", ""},
	})
}
