package projector

import (
	"context"
	"maps"
	"slices"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/storage/sqlq"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/tables"
)

// This file maintains the tables behind the home page: home lists the aggregates that may appear on it, and home_change
// has the last relevant commit of each initiative.

// homeChanges collects what a batch changes on the members' home pages.
type homeChanges struct {
	rows                map[int64]homeRow // by row id of the aggregate
	lastSeqByInitiative map[string]uint64 // by initiative id: the sequence of the last commit that affects home pages
}

// homeRow is a row of the "home" table. It says until when an aggregate is shown on the members' home pages.
type homeRow struct {
	initiative string
	shownUntil int64 // when home pages stop showing the aggregate, in unix ms; 0 deletes the row
}

func (c *homeChanges) track(rowID int64, agg *aggregate.Aggregate, commit *eventv1.Commit) {
	initiativeKey, ok := agg.InitiativeKey()
	if !ok || !affects(commit, homePages) {
		return
	}
	if c.rows == nil {
		c.rows, c.lastSeqByInitiative = map[int64]homeRow{}, map[string]uint64{}
	}

	c.rows[rowID] = homeRow{initiative: initiativeKey.ID, shownUntil: unixMilli(tables.ShownUntil(agg))}
	c.lastSeqByInitiative[initiativeKey.ID] = agg.Seq
}

func (b *batch) writeHomePages(ctx context.Context) error {
	for _, rowID := range slices.Sorted(maps.Keys(b.homePages.rows)) {
		row := b.homePages.rows[rowID]
		var err error
		if row.shownUntil == 0 {
			err = sqlq.On(ctx, b.tx).Exec(`DELETE FROM home WHERE aggregate = ?`, rowID)
		} else {
			err = sqlq.On(ctx, b.tx).Exec(`INSERT INTO home (aggregate, initiative, until) VALUES (?, ?, ?)
				ON CONFLICT DO UPDATE SET until = excluded.until`, rowID, row.initiative, row.shownUntil)
		}
		if err != nil {
			return err
		}
	}

	const upsert = `INSERT INTO home_change (initiative, seq) VALUES (?, ?) ON CONFLICT DO UPDATE SET seq = excluded.seq`
	for _, initiativeID := range slices.Sorted(maps.Keys(b.homePages.lastSeqByInitiative)) {
		seq := int64(b.homePages.lastSeqByInitiative[initiativeID])
		if err := sqlq.On(ctx, b.tx).Exec(upsert, initiativeID, seq); err != nil {
			return err
		}
	}

	return nil
}
