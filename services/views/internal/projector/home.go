package projector

import (
	"context"
	"maps"
	"slices"

	"tavolo/pkg/domain/aggregate"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/tables"
)

// This file maintains the tables behind the home page: home lists the aggregates that may appear on it, and home_change
// has the last relevant commit of each initiative.

// homeChanges collects what a batch changes on the members' home pages.
type homeChanges struct {
	rows     map[int64]homeRow // by row id of the aggregate
	lastSeqs map[string]uint64 // by initiative id: the sequence of the last commit that affects home pages
}

// homeRow is a row of the "home" table. It says until when an aggregate is shown on the members' home pages.
type homeRow struct {
	initiative string
	until      int64 // unix ms until which the aggregate is shown; 0 deletes the row
}

// track records how a commit changes the members' home pages. It notes until when the aggregate is shown there, and
// that this commit is the initiative's latest change. agg is the commit's aggregate, with the commit applied.
func (c *homeChanges) track(rowID int64, agg *aggregate.Aggregate, commit *eventv1.Commit) {
	initiativeKey, ok := agg.InitiativeKey()
	if !ok || !slices.ContainsFunc(commit.Events, changesHome) {
		return
	}
	if c.rows == nil {
		c.rows, c.lastSeqs = map[int64]homeRow{}, map[string]uint64{}
	}

	c.rows[rowID] = homeRow{initiative: initiativeKey.ID, until: unixMilli(tables.ShownUntil(agg))}
	c.lastSeqs[initiativeKey.ID] = agg.Seq
}

// changesHome reports whether an event can change the home page of anyone other than its author. The other events are
// ignored, so that open home pages do not reload after each of them.
func changesHome(event *eventv1.Event) bool {
	switch event.Fact.(type) {
	case *eventv1.Event_ContributionRecorded, *eventv1.Event_ContributionWorded, *eventv1.Event_FloorGiven,
		*eventv1.Event_FloorReturned, *eventv1.Event_AnswersSubmitted, *eventv1.Event_DatesAnswered,
		*eventv1.Event_PresenceNoted:
		return false
	case *eventv1.Event_TutorChosen, *eventv1.Event_TutorCalled: // private to a person and their tutor
		return false
	}

	return !isHighVolume(event)
}

// writeHome stores until when home pages show each changed aggregate, and each initiative's last relevant commit.
func (b *batch) writeHome(ctx context.Context) error {
	for _, rowID := range slices.Sorted(maps.Keys(b.home.rows)) {
		row := b.home.rows[rowID]
		statement := tables.SQL("store home page row", `INSERT INTO home (aggregate, initiative, until) VALUES (?, ?, ?)
			ON CONFLICT DO UPDATE SET until = excluded.until`, rowID, row.initiative, row.until)
		if row.until == 0 { // the aggregate is no longer shown
			statement = tables.SQL("delete home page row", `DELETE FROM home WHERE aggregate = ?`, rowID)
		}

		if err := statement.Exec(ctx, b.tx); err != nil {
			return err
		}
	}

	const upsert = `INSERT INTO home_change (initiative, seq) VALUES (?, ?) ON CONFLICT DO UPDATE SET seq = excluded.seq`
	for _, initiativeID := range slices.Sorted(maps.Keys(b.home.lastSeqs)) {
		seq := int64(b.home.lastSeqs[initiativeID])
		if err := tables.SQL("store last home page change", upsert, initiativeID, seq).Exec(ctx, b.tx); err != nil {
			return err
		}
	}

	return nil
}
