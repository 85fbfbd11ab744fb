package store

import (
	"context"
	"database/sql"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/storage/sqlq"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/views/internal/namesearch"
	"tavolo/services/views/internal/projector"
)

// listPositions reads and decrypts the texts of each group in which one of the names can still be read.
func (w *Workspace) listPositions(ctx context.Context, names []projector.FormerName) error {
	var sealed []*peoplev1.SealedWords
	for _, former := range names {
		sealed = append(sealed, former.Name)
	}
	opened, err := w.open(ctx, sealed)
	if err != nil {
		return err
	}

	changesByGroup := map[string][]namesearch.Change{}
	for i, former := range names {
		if opened[i].Text != "" {
			change := namesearch.Change{Seq: former.Seq, Participant: former.Participant}
			changesByGroup[former.Initiative] = append(changesByGroup[former.Initiative], change)
		}
	}

	for groupID, changes := range changesByGroup {
		positions, err := w.findPositions(ctx, groupID, changes)
		if err != nil {
			return err
		}
		for batch := range slices.Chunk(positions, maxKeysPerRequest) {
			w.database.formerNames.isListing = true
			req := &peoplev1.DestroyRequest{FoundNames: batch}
			if _, err := bus.Call(ctx, w.Reader.Store.Conn, peoplecall.Destroy, req); err != nil {
				return err
			}
		}
	}
	return nil
}

func (w *Workspace) findPositions(
	ctx context.Context, groupID string, changes []namesearch.Change,
) ([]*peoplev1.NamePosition, error) {
	// The search folds the group and its meetings. Of everything else, such as a vote, it needs only the texts.
	query := sqlq.On(ctx, w.DB).Query(`WITH searched AS (SELECT id, kind IN (?3, ?4) AS is_folded FROM aggregate
			WHERE kind = ?2 OR key = ?1 OR key > ?1 || ':' AND key < ?1 || ';')
		SELECT seq, body FROM record WHERE (aggregate, seq) IN (SELECT id, seq FROM (
			SELECT id, seq FROM searched CROSS JOIN record ON aggregate = id WHERE is_folded
			UNION ALL SELECT id, seq FROM searched CROSS JOIN origin ON aggregate = id))
		ORDER BY aggregate, seq`,
		groupID, string(aggregate.Workspace), string(aggregate.Initiative), string(aggregate.Session))

	search := namesearch.New(groupID, changes)
	var seq uint64
	var body sql.RawBytes
	err := query.EachInto([]any{&seq, &body}, func() error {
		commit := &eventv1.Commit{}
		if err := proto.Unmarshal(body, commit); err != nil {
			return err
		}
		return search.Add(seq, commit)
	})
	if err != nil {
		return nil, err
	}

	opened, err := w.open(ctx, search.Texts())
	if err != nil {
		return nil, err
	}
	return search.Positions(opened), nil
}
