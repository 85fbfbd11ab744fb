// Package keys encrypts and decrypts texts. It stores one key for each text, and the pseudonym of each participant.
//
// The store consists of keys.db and the file kek, which holds the key-encryption key (KEK) that wraps all other keys.
// Neither file is usable without the other.
package keys

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/erasurelist"
	"tavolo/pkg/privacy/vault"
	"tavolo/pkg/storage/sqlite"
	"tavolo/pkg/storage/sqlq"
)

// schema creates the tables of keys.db. The table "key" keeps its rowid, so that new rows are appended to the last
// page. If it were ordered by the random key ids, each new row would modify a different page.
const schema = `
CREATE TABLE key (
	key_id       BLOB PRIMARY KEY,  -- public name of the key, 16 bytes
	workspace    TEXT NOT NULL,
	subject      TEXT NOT NULL,     -- pseudonym of the person whose words it seals; '' for the workspace's own
	record       TEXT NOT NULL,     -- commit id, and number within the request that asked for it
	wrapped_dek  BLOB,              -- the key under the KEK; NULL once destroyed
	kek_epoch    INTEGER NOT NULL,
	created      INTEGER NOT NULL,  -- Unix seconds
	destroyed_at INTEGER,           -- Unix seconds; NULL while the key lives
	CHECK ((wrapped_dek IS NULL) = (destroyed_at IS NOT NULL))
) STRICT;

CREATE TABLE participant (
	workspace   TEXT NOT NULL,
	initiative  TEXT NOT NULL,
	blind_index BLOB NOT NULL,      -- of the short id, under the key below
	pseudonym   TEXT NOT NULL,      -- UUIDv7
	created     INTEGER NOT NULL,   -- Unix seconds
	PRIMARY KEY (workspace, initiative, blind_index)
) STRICT, WITHOUT ROWID;

CREATE TABLE index_key (
	only      INTEGER PRIMARY KEY CHECK (only = 1),
	key_id    BLOB NOT NULL,
	wrapped   BLOB NOT NULL,        -- the key of the blind indexes under the KEK
	kek_epoch INTEGER NOT NULL
) STRICT;
`

const (
	keysFile = "keys.db"
	// maxLookupBatch is the maximum number of key ids or participants in one SQL statement.
	maxLookupBatch = 500
)

// indexKeyAssociatedData is the AEAD associated data for encrypting the index key, which hashes short ids for lookup (a
// "blind index"). The keys of texts use other associated data, so the two kinds of key cannot be swapped.
var indexKeyAssociatedData = vault.Owner{Record: "blind index"}

// Store is the open key store. It is safe for concurrent use.
type Store struct {
	// KEK is the key-encryption key. It wraps the keys in this store and in the process's other key stores.
	KEK *vault.KEK
	// Erased is the list of erasures. It must be set before the store encrypts or destroys anything.
	Erased *erasurelist.Writer

	db  *sqlite.DB
	dir string
	// indexKey is the key for the keyed hashes (blind indexes) of short ids and codes. It is random and not derived
	// from the KEK, so the hashes stay valid when the KEK changes.
	indexKey vault.Key
	// lastShortID has, by shortIDSeries, a number up to which all short ids are used. None is ever freed, so the next
	// search can begin there.
	lastShortID sync.Map
	// owesRewrite is true after an erasure has failed, because its retry may find no key left to destroy.
	owesRewrite atomic.Bool
}

// newKey is a key that is not stored yet.
type newKey struct {
	id    vault.KeyID
	key   vault.Key
	owner vault.Owner
}

// storedKey is a row of the key table.
type storedKey struct {
	id      []byte
	owner   vault.Owner
	wrapped []byte // nil if destroyed
}

// Open opens or creates the key store in dir. It fails with people/keys-missing if the file of the key-encryption key
// (KEK) exists but keys.db does not. keys.db is always created first, so it must have been lost.
func Open(dir string) (*Store, error) {
	if fileMissing(filepath.Join(dir, keysFile)) && !fileMissing(filepath.Join(dir, KEKFile)) {
		return nil, decider.Refuse("people/keys-missing", "file", keysFile)
	}

	db, err := sqlite.Open(filepath.Join(dir, keysFile), sqlite.Options{
		Durable: true, SecureDelete: true, Schema: schema,
	})
	if err != nil {
		return nil, err
	}

	store := &Store{db: db, dir: dir}
	if err := sqlq.Write(context.Background(), db, store.unlock); err != nil {
		return nil, errors.Join(err, db.Close())
	}

	return store, nil
}

func fileMissing(path string) bool {
	_, err := os.Lstat(path)
	return errors.Is(err, fs.ErrNotExist)
}

// unlock loads the key-encryption key (KEK) and the index key, which is the key for hashing short ids. At the first
// start it creates both. It runs in a write transaction, so that two processes that start at the same time create only
// one KEK.
func (s *Store) unlock(tx sqlq.Conn) error {
	hasEncryptedAnyText, err := tx.Query(`SELECT 1 FROM key`).Exists() // each encrypted text has a row here
	if err != nil {
		return err
	}

	var id, wrapped []byte
	var epoch uint32
	hasIndexKey, err := tx.Query(`SELECT key_id, wrapped, kek_epoch FROM index_key`).Find(&id, &wrapped, &epoch)
	if err != nil {
		return err
	}

	isFirstStart := !hasIndexKey && !hasEncryptedAnyText
	if isFirstStart && fileMissing(filepath.Join(s.dir, KEKFile)) {
		if err := createKEK(s.dir, firstEpoch, time.Time{}); err != nil {
			return err
		}
	}
	if s.KEK, err = ReadKEK(s.dir); err != nil {
		return err
	}

	if isFirstStart {
		s.indexKey = vault.NewKey()
		newID := s.indexKey.ID()
		wrapped = s.KEK.Wrap(indexKeyAssociatedData, newID, s.indexKey)
		return tx.Exec(`INSERT INTO index_key (only, key_id, wrapped, kek_epoch) VALUES (1, ?, ?, ?)`,
			newID[:], wrapped, s.KEK.Epoch())
	}

	isKEKDestroyed := epoch < s.KEK.Epoch() && !s.KEK.Has(epoch)
	if hasIndexKey && isKEKDestroyed {
		return decider.Refuse("people/kek-expired", "file", keysFile)
	}
	if s.indexKey, err = s.unwrap(storedKey{id: id, owner: indexKeyAssociatedData, wrapped: wrapped}); err != nil {
		return decider.Refuse("people/kek-wrong", "file", KEKFile)
	}

	return nil
}

// Close closes the database.
func (s *Store) Close() error { return s.db.Close() }

// HasEncryptedTexts reports whether the key store in dir has ever encrypted a text. The store must not be open.
func HasEncryptedTexts(dir string) (bool, error) {
	db, err := sqlite.Open(filepath.Join(dir, keysFile), sqlite.Options{Durable: true, SecureDelete: true})
	if err != nil {
		return false, err
	}

	hasKeys, err := sqlq.Read(context.Background(), db).Query(`SELECT 1 FROM key`).Exists()
	return hasKeys, errors.Join(err, db.Close())
}

// HasEncryptedTexts reports whether the store has ever encrypted a text.
func (s *Store) HasEncryptedTexts(ctx context.Context) (bool, error) {
	return sqlq.Read(ctx, s.db).Query(`SELECT 1 FROM key`).Exists()
}

// LacksKeys reports whether any of the key ids is unknown to the store. A destroyed key keeps its row, so it counts as
// known.
func (s *Store) LacksKeys(ctx context.Context, ids [][]byte) (bool, error) {
	storedByID, err := s.find(ctx, ids)
	isMissing := func(id []byte) bool { return storedByID[string(id)].id == nil }
	return slices.ContainsFunc(ids, isMissing), err
}

// Hash returns a keyed hash of a secret. Use it for secrets so short that a plain hash could be brute-forced from a
// copy of the database. purpose is part of the hash and must never change.
func (s *Store) Hash(purpose, secret string) []byte {
	return vault.BlindIndex(s.indexKey, "", purpose, secret)
}

func (s *Store) add(ctx context.Context, keys []newKey) error {
	if len(keys) == 0 {
		return nil
	}

	// Insert in id order, so that SQLite writes each index page only once. At 200,000 keys this saves a fifth of the
	// writes.
	slices.SortFunc(keys, func(a, b newKey) int { return bytes.Compare(a.id[:], b.id[:]) })
	now := time.Now().Unix()

	return s.db.Write(ctx, func(tx *sql.Tx) error {
		insert, err := tx.Prepare(`INSERT INTO key (key_id, workspace, subject, record, wrapped_dek, kek_epoch, created)
			VALUES (?, ?, ?, ?, ?, ?, ?)`)
		if err != nil {
			return fmt.Errorf("prepare INSERT statement for keys: %w", err)
		}
		defer insert.Close()

		for _, k := range keys {
			// Read the version (Epoch) of the key-encryption key before Wrap. If that key rotates in between, the row
			// merely looks outdated and is rewrapped later.
			kekVersion := s.KEK.Epoch()
			wrapped := s.KEK.Wrap(k.owner, k.id, k.key)
			_, err := insert.Exec(k.id[:], k.owner.Workspace, k.owner.Subject, k.owner.Record, wrapped, kekVersion, now)
			if err != nil {
				return fmt.Errorf("insert key: %w", err)
			}
		}

		return nil
	})
}

// Keys are never cached, so that destroying a key takes effect at once.
func (s *Store) find(ctx context.Context, ids [][]byte) (map[string]storedKey, error) {
	storedByID := make(map[string]storedKey, len(ids))
	for batch := range slices.Chunk(ids, maxLookupBatch) {
		args := make([]any, len(batch))
		for i, id := range batch {
			args[i] = id
		}

		query := sqlq.Read(ctx, s.db).Query(`SELECT key_id, workspace, subject, record, wrapped_dek FROM key
			WHERE key_id IN (`+sqlq.Repeat("?", len(batch))+`)`, args...)
		err := query.Each(func(row *sql.Rows) error {
			var key storedKey
			err := row.Scan(&key.id, &key.owner.Workspace, &key.owner.Subject, &key.owner.Record, &key.wrapped)
			storedByID[string(key.id)] = key
			return err
		})
		if err != nil {
			return nil, err
		}
	}

	return storedByID, nil
}

func (s *Store) unwrap(key storedKey) (vault.Key, error) {
	if len(key.id) != len(vault.KeyID{}) {
		return vault.Key{}, decider.Refuse("vault/does-not-open")
	}
	return s.KEK.Unwrap(key.owner, vault.KeyID(key.id), key.wrapped)
}
