package minutesfile_test

import (
	"fmt"
	"testing"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/formats/minutesfile"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestFilesThatShareAnItem(t *testing.T) {
	t.Parallel()

	const text = `format: tavolo-minutes/1
department: {id: dsm}
initiative: {id: csm}
session: {id: s%d, opened_at: 2026-0%[1]d-05, closed_at: 2026-0%[1]d-05}
participants: [{id: u1, constituency: user}, {id: u2, constituency: user}]
items: [{id: i1, %s}]
`
	record := newTestRecord(t)
	for i, step := range []struct {
		month               int
		item, result, title string
	}{
		{1, "title: Trip", "changed", "Trip"},
		{2, "title: Trip, proposed_by: u1", "changed", "Trip"},
		{1, "title: Trip", "unchanged", "Trip"},
		{3, "title: Trip, proposed_by: u2", "refused", "Trip"},
		{3, "title: Lunch, proposed_by: u1", "refused", "Trip"},
		{3, "title: Lunch, earlier_titles: [Trip]", "changed", "Lunch"},
		{2, "title: Trip, proposed_by: u1", "unchanged", "Lunch"},
		{3, "title: Dinner", "changed", "Dinner"},
		{3, "title: Lunch", "changed", "Lunch"},
		{4, "title: Meals, earlier_titles: [Lunch]", "changed", "Meals"},
		{3, "title: Lunch, earlier_titles: [Meals]", "unchanged", "Meals"},
		{5, "title: Lunch", "changed", "Meals"},
		{6, "title: Lunch, earlier_titles: [Meals]", "changed", "Lunch"},
	} {
		f := parse(t, "f", fmt.Appendf(nil, text, step.month, step.item))
		snapshot := record.snapshot()
		meeting, _ := record.load(aggregate.Key{Kind: aggregate.Session, ID: "csm:" + f.Session.ID})
		snapshot.SessionID, snapshot.Session, snapshot.Decisions = f.Session.ID, meeting.Session, nil
		recorded := snapshot.Recorded(decrypt)

		steps, result := minutesfile.Steps(f, recorded, idsAsPseudonyms(f)), "changed"
		if len(steps) == 0 {
			result = "unchanged"
		} else if len(minutesfile.Conflicts(f, recorded)) > 0 {
			steps, result = nil, "refused"
		}
		for _, s := range steps {
			s.Command.Actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_IMPORT}
			seal(s.Command.ProtoReflect())
			record.execute(s.Command)
		}

		title := decrypt(record.snapshot().Items[0].Title)
		if result != step.result || title != step.title {
			t.Errorf("import %d is %s and leaves %q; want %+v", i+1, result, title, step)
		}
	}
}

func TestItemIDsReusedAmongFiles(t *testing.T) {
	t.Parallel()

	const text = `format: tavolo-minutes/1
department: {id: dsm}
initiative: {id: csm}
session: {id: %s, opened_at: 2026-03-05}
participants: []
items: [{id: 1, %s}]
`
	for _, c := range []struct {
		first, second string
		want          int
	}{
		{"title: Trip", "title: Lunch", 1},
		{"title: Trip", "title: Trip", 0},
		{"title: Trip", "title: Lunch, earlier_titles: [Trip]", 0},
		{"title: Lunch, earlier_titles: [Trip]", "title: Trip", 0},
	} {
		files := []*minutesfile.File{
			parse(t, "a", fmt.Appendf(nil, text, "s1", c.first)), parse(t, "b", fmt.Appendf(nil, text, "s2", c.second)),
		}
		if got := minutesfile.ItemIDsReusedAmong(files); len(got) != c.want {
			t.Errorf("%q and %q give %v, want %d problems", c.first, c.second, got, c.want)
		}
	}
}
