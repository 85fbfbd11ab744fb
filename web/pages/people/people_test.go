package people

import (
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
	"tavolo/pkg/readmodel/peopletable"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/web/pages/internal/tabs"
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

// row returns a person with one matter. An empty kind is a decision outside her membership.
func row(number uint32, kinds ...string) *apiv1.MarkRow {
	marks := &apiv1.MarkCell{}
	for _, kind := range kinds {
		marks.Marks = append(marks.Marks, &apiv1.RoleMark{Kind: kind})
	}
	for _, kind := range peopletable.Kinds() {
		if n := len(slices.DeleteFunc(slices.Clone(kinds), func(k string) bool { return k != kind })); n > 0 {
			marks.Counts = append(marks.Counts, &apiv1.MarkCount{Kind: kind, Decisions: uint32(n)})
		}
	}
	return &apiv1.MarkRow{Number: number, Cells: []*apiv1.MarkCell{marks}}
}

func tableOf(people ...*apiv1.MarkRow) groupTable {
	return newWriter("en").groupTable(&apiv1.MarkTable{Columns: []*apiv1.MarkColumn{{}}, People: people}, nil, tabs.Links{})
}

func TestTable_HasNoColumnWithoutDecisions(t *testing.T) {
	t.Parallel()

	table := &apiv1.MarkTable{
		Columns: []*apiv1.MarkColumn{{Matter: eventv1.Matter_MATTER_SERVICE, Decisions: []*apiv1.MarkedDecision{{}}}},
		People:  []*apiv1.MarkRow{row(1, "decisive")},
	}
	drawn := newWriter("en").groupTable(table, decision.Matters(), tabs.Links{})
	doctest.Want(t, "columns", drawn.Columns, []column{{"The services", "Services", "1 decision"}})
	doctest.Want(t, "cells", len(drawn.People[0].Cells), 1)
}

func TestTable_CountsAndSortsByAttendance(t *testing.T) {
	t.Parallel()

	never, once := row(1, "left_out", "absent", "absent", "absent"), row(2, "decisive", "absent", "absent", "absent")
	never.Meetings, once.Meetings, once.Attended = 4, 4, 1
	once.LastAttended = timestamppb.New(time.Date(2026, time.March, 5, 15, 0, 0, 0, time.UTC))

	var got [][3]string
	for _, person := range tableOf(never, once, row(3, "", "", "", "")).People {
		got = append(got, [3]string{person.Text, person.LastCame, person.Cells[0].Counts})
	}
	doctest.Want(t, "rows", got, [][3]string{
		{"Person 2", "5 Mar 2026", "Decisive in 1 of 4, absent from 3"}, {"Person 1", "Never", "No say in 1 of 4, absent from 3"},
		{"Person 3", "–", ""},
	})
}

func TestTable_HasAColumnForEachMarkedDecision(t *testing.T) {
	t.Parallel()

	table := tableOf(row(1, "", "left_out", "decisive", "absent"), row(2, "", "", "did_not_vote", "other"))
	doctest.Want(t, "the first row", table.People[0].Cells[0].Squares, []doc.Square{{Kind: "none"}, {Kind: "decisive"}, {Kind: "absent"}})
	doctest.Want(t, "the newcomer's row", table.People[1].Cells[0].Squares, []doc.Square{{}, {Kind: "did_not_vote"}, {Kind: "other"}})
}

func TestTable_HasABarAboveTwentyDecisions(t *testing.T) {
	t.Parallel()

	twenty := slices.Repeat([]string{"decisive"}, 20)
	squares := tableOf(row(1, append(twenty, "")...)).People[0].Cells[0]
	doctest.Want(t, "squares and shares of twenty", []int{len(squares.Squares), len(squares.Bar)}, []int{20, 0})

	doctest.Want(t, "the cell of twenty-one", tableOf(row(1, append(twenty, "left_out")...)).People[0].Cells[0], cell{
		Counts: "Decisive in 20 of 21, no say in 1", Bar: []share{{"decisive", "95.2%"}, {"none", "4.8%"}},
	})
}

func TestKey_ListsOnlyWhatThePageHas(t *testing.T) {
	t.Parallel()

	words := func(people ...*apiv1.MarkRow) (words []string) {
		for _, entry := range newWriter("en").key([]groupTable{tableOf(people...)}) {
			words = append(words, entry.Word)
		}
		return words
	}
	doctest.Want(t, "key", words(row(1, "", "did_not_vote", "left_out")), []string{"No say", "Did not vote"})
	doctest.Want(t, "key with a newcomer", words(row(1, "other", "other"), row(2, "", "other")), []string{"Other", "Blank"})
}
