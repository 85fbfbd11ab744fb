package minutes_test

import (
	"fmt"
	"testing"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/minutes"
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
		month          int
		item           string
		changes, warns bool
		title          string
	}{
		{1, "title: Trip, proposed_by: u1", true, false, "Trip"},
		{2, "title: Trip, proposed_by: u2", true, true, "Trip"},
		{1, "title: Trip, proposed_by: u1", false, true, "Trip"},
		{3, "title: Lunch", true, true, "Lunch"},
		{1, "title: Trip, proposed_by: u1", false, true, "Lunch"},
		{2, "title: Trip, proposed_by: u2", false, true, "Lunch"},
		{3, "title: Dinner", true, false, "Dinner"},
		{3, "title: Lunch", true, false, "Lunch"},
		{4, "title: Meals, earlier_titles: [Lunch]", true, false, "Meals"},
		{3, "title: Lunch, earlier_titles: [Meals]", false, true, "Meals"},
	} {
		f := parse(t, "f", fmt.Appendf(nil, text, step.month, step.item))
		snapshot := record.snapshot()
		meeting, _ := record.load(aggregate.Key{Kind: aggregate.Session, ID: "csm:" + f.Session.ID})
		snapshot.SessionID, snapshot.Session, snapshot.Decisions = f.Session.ID, meeting.Session, nil
		recorded := snapshot.Recorded(decrypt)

		warns := len(minutes.ItemsWithOtherTitle(f, recorded)) > 0
		steps := minutes.Steps(f, recorded, idsAsPseudonyms(f))
		for _, s := range steps {
			s.Command.Actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_IMPORT}
			seal(s.Command.ProtoReflect())
			record.execute(s.Command)
		}

		title := decrypt(record.snapshot().Items[0].Title)
		if changes := len(steps) > 0; changes != step.changes || warns != step.warns || title != step.title {
			t.Errorf("import %d changes %t, warns %t and leaves %q; want %+v", i+1, changes, warns, title, step)
		}
	}
}
