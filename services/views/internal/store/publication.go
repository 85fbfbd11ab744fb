package store

import (
	"context"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/storage/sqlq"
)

// This file says which decisions of a public group the public does not get (docs/rules/names.md). The projector decides
// that for each closed decision, and stores it with the decision's feed entries.

const (
	// PrivatePast selects the row ids of the decisions whose group was private when they would first have been
	// published, and has not published its past since.
	PrivatePast = `SELECT decision FROM entry WHERE private = 1`
	// Unpublished selects the row ids of the decisions that belong to a private past, or wait for their meeting.
	Unpublished = PrivatePast + ` UNION ALL SELECT decision FROM entry WHERE waits = 1`
)

// StaysPrivate reports whether a decision of a public group belongs to the group's private past. A decision that has
// never closed does so if it was posed before the group became public.
func (w *Workspace) StaysPrivate(ctx context.Context, vote *aggregate.Aggregate, group *initiative.State) (bool, error) {
	if !group.Public || !group.KeepsPastPrivate {
		return false, nil
	}

	var hasClosed, isPrivate bool
	err := sqlq.On(ctx, w.Current().DB).Query(`SELECT count(*) > 0, total(private) > 0 FROM entry
		WHERE decision = (SELECT id FROM aggregate WHERE kind = 'decision' AND key = ?)`, vote.ID).
		Scan(&hasClosed, &isPrivate)
	return isPrivate || !hasClosed && vote.Decision.FirstSeq < group.PublicSinceSeq, err
}
