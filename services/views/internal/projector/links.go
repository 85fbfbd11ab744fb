package projector

import (
	"context"
	"slices"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/storage/sqlq"
	"tavolo/services/views/internal/tables"
)

// linkChange holds a changed aggregate and the references to other aggregates (links) that it had before the batch.
type linkChange struct {
	agg      *aggregate.Aggregate
	oldLinks []tables.Link
}

// trackLinks remembers an aggregate's links (its references to other aggregates) as they were before the batch, so that
// writeLinks can write only the differences. It must be called before each commit is applied to agg.
func (b *batch) trackLinks(rowID int64, agg *aggregate.Aggregate) {
	change, tracked := b.linkChanges[rowID]
	if !tracked {
		change.oldLinks = tables.Links(agg)
	}

	change.agg = agg // a different object if the aggregate was evicted and reloaded during the batch
	b.linkChanges[rowID] = change
}

func (b *batch) writeLinks(ctx context.Context) error {
	for rowID, change := range b.linkChanges {
		write := func(query string, links, except []tables.Link) error {
			for _, link := range links {
				if slices.Contains(except, link) {
					continue
				}
				err := sqlq.On(ctx, b.tx).Exec(query, string(link.Relation), link.Target, link.At, rowID)
				if err != nil {
					return err
				}
			}
			return nil
		}

		const remove = `DELETE FROM link WHERE relation = ? AND target = ? AND at = ? AND aggregate = ?`
		const insert = `INSERT INTO link (relation, target, at, aggregate) VALUES (?, ?, ?, ?)`
		newLinks := tables.Links(change.agg)
		if err := write(remove, change.oldLinks, newLinks); err != nil {
			return err
		}
		if err := write(insert, newLinks, change.oldLinks); err != nil {
			return err
		}
	}

	return nil
}
