package projector

import (
	"context"
	"database/sql"
	"encoding/json"
	"slices"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/privacy/erasurelist"
	"tavolo/pkg/storage/sqlq"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// This file notes what the people service must destroy, and what it must add to the list of erasures. The tables
// "destroyed" and "withdrawal" hold it both before and after that.

// writeDestroyed needs the state before the commit.
func (b *batch) writeDestroyed(ctx context.Context, agg *aggregate.Aggregate, recorded eventlog.Recorded) error {
	tx := sqlq.On(ctx, b.tx)
	for _, event := range recorded.Commit.Events {
		toErase, destroyed := agg.KeysTakenBack(event), event.DestroyedKeys()
		if len(destroyed) > 0 {
			if successors := erasurelist.Successors(recorded.Commit.Actor, event); len(successors) == 0 {
				toErase = slices.Concat(toErase, destroyed)
			} else if err := b.writeCorrected(tx, destroyed, successors); err != nil {
				return err
			}
		}

		if err := b.writeErased(tx, toErase); err != nil {
			return err
		}
		if err := b.writeFormerName(tx, agg, recorded.Seq, event); err != nil {
			return err
		}
	}

	return nil
}

// A correction is named after the first of its new keys.
func (b *batch) writeCorrected(tx sqlq.Conn, replaced, successors [][]byte) error {
	correction := successors[0]
	for _, keyID := range successors[1:] {
		if err := tx.Exec(`INSERT OR IGNORE INTO successor (key_id, correction) VALUES (?, ?)`, keyID, correction); err != nil {
			return err
		}
	}
	for _, keyID := range replaced {
		if err := tx.Exec(`INSERT OR IGNORE INTO destroyed (key_id, correction) VALUES (?, ?)`, keyID, correction); err != nil {
			return err
		}
	}

	b.ToDestroy.ReplacedKeys = append(b.ToDestroy.ReplacedKeys, replaced...)
	return nil
}

// writeErased also erases the earlier wordings of each text, because older backups still have their keys.
func (b *batch) writeErased(tx sqlq.Conn, keyIDs [][]byte) error {
	for len(keyIDs) > 0 {
		keyID := keyIDs[0]
		if err := tx.Exec(`INSERT OR REPLACE INTO destroyed (key_id) VALUES (?)`, keyID); err != nil {
			return err
		}

		query := tx.Query(`UPDATE destroyed SET correction = NULL
			WHERE correction = coalesce((SELECT correction FROM successor WHERE key_id = ?1), ?1) RETURNING key_id`, keyID)
		earlier, err := query.Column[[]byte]()
		if err != nil {
			return err
		}

		b.ToDestroy.Keys, keyIDs = append(b.ToDestroy.Keys, keyID), append(keyIDs[1:], earlier...)
	}

	return nil
}

// writeWithdrawals needs the state after the commit.
func (b *batch) writeWithdrawals(ctx context.Context, agg *aggregate.Aggregate, recorded eventlog.Recorded) error {
	fileName := func(number uint32) string {
		if documents := agg.Session.Documents; number > 0 && int(number) <= len(documents) {
			return documents[number-1].File
		}
		return ""
	}

	for _, entry := range erasurelist.Stated(b.workspace, recorded.Seq, recorded.Commit, fileName) {
		ids, err := json.Marshal(entry.IDs)
		if err != nil {
			return err
		}

		err = sqlq.On(ctx, b.tx).Exec(`INSERT OR REPLACE INTO withdrawal (kind, ids, undone, seq, recorded_at)
			VALUES (?, ?, ?, ?, ?)`, string(entry.Kind), string(ids), entry.Undone, int64(entry.Sequence), entry.At)
		if err != nil {
			return err
		}

		b.ToDestroy.Withdrawals = append(b.ToDestroy.Withdrawals, &peoplev1.Withdrawal{
			Kind: string(entry.Kind), Ids: entry.IDs, Undone: entry.Undone, Sequence: entry.Sequence, RecordedAt: entry.At,
		})
	}

	return nil
}

// AllToDestroy returns what the whole log of a workspace has destroyed and withdrawn.
func AllToDestroy(ctx context.Context, db *sql.DB) (all *peoplev1.DestroyRequest, err error) {
	conn, all := sqlq.On(ctx, db), &peoplev1.DestroyRequest{}

	var keyID []byte
	var isErased bool
	err = conn.Query(`SELECT key_id, correction IS NULL FROM destroyed`).EachInto([]any{&keyID, &isErased}, func() error {
		if isErased {
			all.Keys = append(all.Keys, keyID)
		} else {
			all.ReplacedKeys = append(all.ReplacedKeys, keyID)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}

	query := conn.Query(`SELECT kind, ids, undone, seq, recorded_at FROM withdrawal`)
	all.Withdrawals, err = query.Messages(func(row *sql.Rows, w *peoplev1.Withdrawal) error {
		var ids []byte
		if err := row.Scan(&w.Kind, &ids, &w.Undone, &w.Sequence, &w.RecordedAt); err != nil {
			return err
		}
		return json.Unmarshal(ids, &w.Ids)
	})

	return all, err
}
