package projector

import (
	"bytes"
	"context"
	"database/sql"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/storage/sqlq"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// writeErasure notes when each erased text was written, because a report counts the erasures of its own period's texts.
func (b *batch) writeErasure(ctx context.Context, initiativeID string, seq uint64, event *eventv1.Event) error {
	for _, keyID := range event.GetWordingForgotten().GetDestroyedKeys() {
		writtenAt, err := b.findWritingTime(ctx, initiativeID, keyID)
		if err != nil {
			return err
		}

		err = sqlq.On(ctx, b.tx).Exec(`INSERT OR IGNORE INTO erased (key_id, initiative, seq, erased_at, written_at)
			VALUES (?, ?, ?, ?, ?)`, keyID, initiativeID, int64(seq), unixMilli(event.OccurredAt.AsTime()), unixMilli(writtenAt))
		if err != nil {
			return err
		}
	}

	return nil
}

// findWritingTime searches the group's commits, because erasures are too rare to be worth an index of all keys.
func (b *batch) findWritingTime(ctx context.Context, initiativeID string, keyID []byte) (at time.Time, err error) {
	if err := b.writeCommits(ctx); err != nil {
		return at, err
	}

	query := sqlq.On(ctx, b.tx).Query(`SELECT body FROM aggregate CROSS JOIN record ON record.aggregate = aggregate.id
		WHERE (key = ?1 OR key > ?1 || ':' AND key < ?1 || ';') AND instr(body, ?2) > 0`, initiativeID, keyID)
	var body sql.RawBytes
	err = query.EachInto([]any{&body}, func() error {
		commit := &eventv1.Commit{}
		if err := proto.Unmarshal(body, commit); err != nil {
			return err
		}

		for _, wording := range aggregate.FindWordings(commit) {
			if bytes.Equal(wording.Sealed.KeyId, keyID) {
				at = wording.WrittenAt
			}
		}
		return nil
	})

	return at, err
}
