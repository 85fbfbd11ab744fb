package projector

import (
	"context"
	"math"

	"tavolo/pkg/domain/aggregate"
	"tavolo/services/views/internal/tables"
)

// writeLabel keeps the history of an initiative's classification (its scope, area and stage) in the "label" table. If
// the last commit of agg changed the classification, it ends the validity of the previous row and inserts a new one.
func (b *batch) writeLabel(ctx context.Context, agg *aggregate.Aggregate) error {
	if agg.Kind != aggregate.Initiative {
		return nil
	}

	label := agg.Initiative.Classifications.At(agg.Seq)
	if label.Seq != agg.Seq { // the classification comes from an earlier commit
		return nil
	}

	const update = `UPDATE label SET until = ?2 WHERE initiative = ?1 AND until > ?2`
	if err := tables.SQL("end previous classification", update, agg.ID, int64(label.Seq)).Exec(ctx, b.tx); err != nil {
		return err
	}

	const insert = `INSERT INTO label (initiative, since, until, at, scope, area, stage) VALUES (?, ?, ?, ?, ?, ?, ?)`
	const openEnded int64 = math.MaxInt64
	return tables.SQL("store classification", insert, agg.ID, int64(label.Seq), openEnded, unixMilli(label.At),
		int32(label.Scope), int32(label.Area), int32(label.Stage)).Exec(ctx, b.tx)
}
