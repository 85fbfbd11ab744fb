package keys

import (
	"context"
	"database/sql"
	"slices"
	"time"

	"tavolo/pkg/storage/sqlq"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// destroy is the only place where keys are destroyed. It first lists the erased ones. It then overwrites them and the
// replaced ones, and empties SQLite's write-ahead log, which would still contain them. Unknown ids are ignored. The rows
// stay without their keys, because LacksKeys treats a missing row as a sign that the store is older than the event log.
func (s *Store) destroy(ctx context.Context, erased, replaced [][]byte) error {
	if len(erased)+len(replaced) == 0 {
		return nil
	}
	if err := s.Erased.AddKeys(erased); err != nil {
		return err
	}

	now := time.Now().Unix()
	err := sqlq.Write(ctx, s.db, func(tx sqlq.Conn) error {
		for _, id := range slices.Concat(erased, replaced) {
			err := tx.Exec(`UPDATE key SET wrapped_dek = NULL, destroyed_at = ? WHERE wrapped_dek IS NOT NULL AND key_id = ?`,
				now, id)
			if err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}

	return s.db.EmptyLog(ctx)
}

// eraseWhere erases the keys that match a condition. It also lists those that corrections have destroyed already.
func (s *Store) eraseWhere(ctx context.Context, condition string, args ...any) error {
	var all, live [][]byte
	var id []byte
	var isLive bool
	query := sqlq.Read(ctx, s.db).Query(`SELECT key_id, wrapped_dek IS NOT NULL FROM key WHERE `+condition, args...)
	err := query.EachInto([]any{&id, &isLive}, func() error {
		if all = append(all, id); isLive {
			live = append(live, id)
		}
		return nil
	})
	if err != nil {
		return err
	}

	if err := s.Erased.AddKeys(all); err != nil {
		return err
	}
	return s.eraseAndRewrite(ctx, live)
}

func (s *Store) eraseAndRewrite(ctx context.Context, ids [][]byte) error {
	if !s.owesRewrite.Swap(false) && len(ids) == 0 {
		return nil
	}

	err := s.destroy(ctx, ids, nil)
	if err == nil {
		err = s.db.Rewrite(ctx) // SQLite may have left copies of the keys in the file
	}
	if err != nil {
		s.owesRewrite.Store(true)
	}
	return err
}

// DestroyListed destroys the keys that the list of erasures has, and that a restore has brought back.
func (s *Store) DestroyListed(ctx context.Context) error {
	var listed [][]byte
	var id sql.RawBytes
	query := sqlq.Read(ctx, s.db).Query(`SELECT key_id FROM key WHERE wrapped_dek IS NOT NULL`)
	err := query.EachInto([]any{&id}, func() error {
		if s.Erased.HasKey(id) {
			listed = append(listed, slices.Clone([]byte(id)))
		}
		return nil
	})
	if err != nil {
		return err
	}

	return s.eraseAndRewrite(ctx, listed)
}

// DestroyParticipantKeys destroys all keys that belong to the given participants. This includes the keys of their names
// and texts, and unused keys from retried requests that never reached the event log.
func (s *Store) DestroyParticipantKeys(ctx context.Context, seats []*peoplev1.Seat) error {
	// Skip empty pseudonyms, because they would match the keys of all texts that belong to no person.
	seats = slices.DeleteFunc(slices.Clone(seats), func(seat *peoplev1.Seat) bool { return seat.Participant == "" })

	// No index covers these columns, so each statement scans the table. Batching keeps the scans few.
	for batch := range slices.Chunk(seats, maxLookupBatch) {
		var args []any
		for _, seat := range batch {
			args = append(args, seat.Workspace, seat.Participant)
		}

		inBatch := `(workspace, subject) IN (VALUES ` + sqlq.Repeat("(?, ?)", len(batch)) + `)`
		if err := s.eraseWhere(ctx, inBatch, args...); err != nil {
			return err
		}
	}

	return nil
}
