package keys

import (
	"context"
	"time"

	"tavolo/pkg/privacy/vault"
	"tavolo/pkg/storage/sqlq"
)

// Destroy destroys keys without listing them, and ignores unknown ids.
func (s *Store) Destroy(ctx context.Context, ids [][]byte) error { return s.destroy(ctx, nil, ids) }

// FillIn copies the keys with these ids that are intact in an older store, and wraps them with the KEK of s. It replaces
// damaged and destroyed keys, so the caller must leave out what was erased. It returns the ids that it has copied, and
// those that the older store had destroyed.
func (s *Store) FillIn(ctx context.Context, older *Store, ids [][]byte) (filled, destroyed [][]byte, err error) {
	storedByID, err := older.find(ctx, ids)
	if err != nil {
		return nil, nil, err
	}

	err = sqlq.Write(ctx, s.db, func(tx sqlq.Conn) error {
		for _, stored := range storedByID {
			if stored.wrapped == nil {
				destroyed = append(destroyed, stored.id)
			}
			key, err := older.unwrap(stored)
			if err != nil {
				continue
			}

			owner := stored.owner
			err = tx.Exec(`INSERT OR REPLACE INTO key (key_id, workspace, subject, record, wrapped_dek, kek_epoch, created)
				VALUES (?, ?, ?, ?, ?, ?, ?)`, stored.id, owner.Workspace, owner.Subject, owner.Record,
				s.KEK.Wrap(owner, vault.KeyID(stored.id), key), s.KEK.Epoch(), time.Now().Unix())
			if err != nil {
				return err
			}
			filled = append(filled, stored.id)
		}
		return nil
	})
	return filled, destroyed, err
}
