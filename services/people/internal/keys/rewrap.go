package keys

import (
	"context"
	"database/sql"

	"tavolo/pkg/privacy/vault"
	"tavolo/pkg/storage/sqlq"
)

// maxRewrapBatch is how many keys Rewrap reads at once.
const maxRewrapBatch = 5_000

// Rewrap re-encrypts all stored keys with the current key-encryption key (KEK), in one transaction. lost is the number
// of keys that none of the known KEKs could decrypt.
func (s *Store) Rewrap(ctx context.Context) (lost int, err error) {
	currentEpoch := s.KEK.Epoch()
	hasOutdatedKeys, err := sqlq.Read(ctx, s.db).Query(`
		SELECT 1 FROM key WHERE wrapped_dek IS NOT NULL AND kek_epoch <> ?1
		UNION ALL SELECT 1 FROM index_key WHERE kek_epoch <> ?1`, currentEpoch).Exists()
	if err != nil || !hasOutdatedKeys {
		return 0, err
	}

	rewrappedCount := 0
	err = sqlq.Write(ctx, s.db, func(tx sqlq.Conn) (err error) {
		if err := s.rewrapIndexKey(tx, currentEpoch); err != nil {
			return err
		}
		rewrappedCount, lost, err = s.rewrapTextKeys(tx, currentEpoch)
		return err
	})
	if err != nil || rewrappedCount == 0 {
		return lost, err
	}

	return lost, s.db.Rewrite(ctx) // SQLite may have left copies of the old wrapped keys in the file
}

// rewrapIndexKey rewraps the key for hashing short ids.
func (s *Store) rewrapIndexKey(tx sqlq.Conn, epoch uint32) error {
	var id, wrapped []byte
	if err := tx.Query(`SELECT key_id, wrapped FROM index_key`).Scan(&id, &wrapped); err != nil {
		return err
	}

	wrapped, err := s.KEK.Rewrap(indexKeyAssociatedData, vault.KeyID(id), wrapped)
	if err != nil || wrapped == nil { // nil means that the key is already wrapped with the current KEK
		return err
	}

	return tx.Exec(`UPDATE index_key SET wrapped = ?, kek_epoch = ?`, wrapped, epoch)
}

func (s *Store) rewrapTextKeys(tx sqlq.Conn, epoch uint32) (rewrapped, lost int, err error) {
	type keyRow struct {
		storedKey
		rowID int64
	}

	// Read the keys in batches. Skip destroyed keys (NULL) and rows with a malformed id.
	var lastRowID int64
	for {
		query := tx.Query(`SELECT rowid, key_id, workspace, subject, record, wrapped_dek FROM key
			WHERE rowid > ? AND wrapped_dek IS NOT NULL AND kek_epoch <> ? AND length(key_id) = 16
			ORDER BY rowid LIMIT ?`, lastRowID, epoch, maxRewrapBatch)
		batch, err := query.Values(func(row *sql.Rows, k *keyRow) error {
			return row.Scan(&k.rowID, &k.id, &k.owner.Workspace, &k.owner.Subject, &k.owner.Record, &k.wrapped)
		})
		if err != nil || len(batch) == 0 {
			return rewrapped, lost, err
		}

		for _, key := range batch {
			lastRowID = key.rowID
			wrapped, err := s.KEK.Rewrap(key.owner, vault.KeyID(key.id), key.wrapped)
			if err != nil {
				lost++
				continue
			}
			if wrapped == nil { // the key already uses the current KEK; only the row's epoch was out of date
				wrapped = key.wrapped
			}

			err = tx.Exec(`UPDATE key SET wrapped_dek = ?, kek_epoch = ? WHERE rowid = ?`, wrapped, epoch, key.rowID)
			if err != nil {
				return rewrapped, lost, err
			}
			rewrapped++
		}

		CrashPoint("half") // lets tests kill the process in mid-rotation
	}
}
