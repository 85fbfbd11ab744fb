package projector

import (
	"context"
	"math"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/storage/sqlq"
)

// writeClassification keeps the history of an initiative's classification (its purpose, topic and stage of work). Each
// row of the table "label" is valid for the log sequences in [since, until). If the last commit of agg changed the
// classification, writeClassification ends the previous row and inserts a new one.
func (b *batch) writeClassification(ctx context.Context, agg *aggregate.Aggregate) error {
	if agg.Kind != aggregate.Initiative {
		return nil
	}

	classification := agg.Initiative.Classifications.At(agg.Seq)
	if classification.Seq != agg.Seq {
		return nil
	}

	const update = `UPDATE label SET until = ?2 WHERE initiative = ?1 AND until > ?2`
	if err := sqlq.On(ctx, b.tx).Exec(update,
		agg.ID, int64(classification.Seq)); err != nil {
		return err
	}

	const insert = `INSERT INTO label (initiative, since, until, at, scope, area, stage, advises)
		VALUES (?, ?, ?, ?, ?, ?, ?, ?)`
	const openEnded int64 = math.MaxInt64
	return sqlq.On(ctx, b.tx).Exec(insert, agg.ID, int64(classification.Seq), openEnded,
		unixMilli(classification.At),
		int32(classification.Scope), int32(classification.Area), int32(classification.Stage), classification.Advises)
}
