package feeds

import (
	"context"
	"crypto/ed25519"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	_ "embed"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/vault"
	"tavolo/pkg/storage/atomicfile"
	"tavolo/pkg/storage/shred"
	"tavolo/pkg/storage/sqlite"
	"tavolo/pkg/storage/sqlq"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// schema of feeds.db. Times are Unix seconds.
//
//go:embed feeds.sql
var schema string

// followerSchema and postponedSchema stand apart, because a change of schema would make feeds.db of earlier versions
// unreadable.
//
//go:embed followers.sql
var followerSchema string

//go:embed postponed.sql
var postponedSchema string

const (
	databaseFile = "feeds.db"
	keyFile      = "key"
)

// store is the database feeds.db, with the key that encrypts its secret columns.
type store struct {
	db  *sqlite.DB
	key vault.Key

	mu              sync.Mutex
	permanentValues map[string][]byte // cache of the table "fixed", whose values never change
}

// openStore opens or creates the database and its key.
//
// Refusals: feeds/key-missing (a database without its key), feeds/key-file-open (other users can read the key),
// feeds/key-damaged.
func openStore(dir string) (*store, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, wrap("create folder", err)
	}

	_, err := os.Stat(filepath.Join(dir, databaseFile))
	databaseExists := err == nil

	s := &store{permanentValues: map[string][]byte{}}
	if s.key, err = openKey(filepath.Join(dir, keyFile), databaseExists); err != nil {
		return nil, err
	}

	options := sqlite.Options{Durable: true, SecureDelete: true, Schema: schema}
	if s.db, err = sqlite.Open(filepath.Join(dir, databaseFile), options); err != nil {
		return s, err
	}

	if err := s.exec(context.Background(), "create tables", followerSchema+postponedSchema); err != nil {
		return s, err
	}

	// Feed entry ids contain a host name that is stored once, as the constant "authority". Earlier versions stored
	// "localhost". Delete that value so that the public host name can replace it, but only if no subscriber has seen
	// the old ids. The table "fixed" holds constants by name (the column "what").
	return s, s.exec(context.Background(), "reset authority",
		`DELETE FROM fixed WHERE what = 'authority' AND value = ? AND NOT EXISTS (SELECT 1 FROM subscription)`,
		[]byte(localIDHost))
}

// eraseTokenWatch erases the database in which versions up to 1.8.0 kept hashes of the subscribers' networks.
func eraseTokenWatch(dir string) error {
	for _, suffix := range []string{"", "-wal", "-shm", "-journal"} {
		err := shred.Remove(filepath.Join(dir, "notices.db"+suffix))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return wrap("erase notices.db", err)
		}
	}
	return nil
}

// openKey creates a missing key only if the database does not exist either, because an existing database can be read
// only with its old key.
func openKey(path string, databaseExists bool) (key vault.Key, err error) {
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist) && databaseExists:
		return key, decider.Refuse("feeds/key-missing", "file", keyFile)
	case errors.Is(err, fs.ErrNotExist):
		key = vault.NewKey()
		return key, atomicfile.Write(path, []byte(hex.EncodeToString(key[:])+"\n"))
	case err != nil:
		return key, wrap("read key", err)
	case info.Mode().Perm()&0o077 != 0: // other users have access to the file
		return key, decider.Refuse("feeds/key-file-open", "file", keyFile)
	}

	text, err := os.ReadFile(path)
	if err != nil {
		return key, wrap("read key", err)
	}

	raw, err := hex.DecodeString(strings.TrimSpace(string(text)))
	if err != nil || len(raw) != len(key) {
		return key, decider.Refuse("feeds/key-damaged", "file", keyFile)
	}

	return vault.Key(raw), nil
}

// seal encrypts a text for one field of one row; it can be decrypted only for the same row and field. An empty text
// gives nil.
func (s *store) seal(rowID, field, text string) ([]byte, error) {
	if text == "" {
		return nil, nil
	}

	sealed, err := vault.Seal(s.key, encryptionContext(rowID, field), text)
	if err != nil {
		return nil, err
	}

	return proto.Marshal(sealed)
}

func (s *store) unseal(rowID, field string, data []byte) (string, error) {
	if len(data) == 0 {
		return "", nil
	}

	sealed := &eventv1.Sealed{}
	if err := proto.Unmarshal(data, sealed); err != nil {
		return "", wrap("decode encrypted "+field, err)
	}

	return vault.Open(s.key, encryptionContext(rowID, field), sealed)
}

// encryptionContext returns the associated data for encrypting one field of one row, so that the ciphertext cannot be
// copied elsewhere. The field names of vault.Place come from the event log; here they hold the file name, the row id
// and the column.
func encryptionContext(rowID, field string) vault.Place {
	return vault.Place{Workspace: databaseFile, Commit: rowID, Field: field}
}

func (s *store) exec(ctx context.Context, operation, statement string, args ...any) error {
	return wrap(operation, sqlq.Write(ctx, s.db, func(tx sqlq.Conn) error { return tx.Exec(statement, args...) }))
}

func (s *store) query(ctx context.Context, statement string, args ...any) sqlq.Query {
	return sqlq.Read(ctx, s.db).Query(statement, args...)
}

func wrap(operation string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("feeds: %s: %w", operation, err)
}

// getOrCreate returns a named value that never changes once it is stored. If there is no such value yet, it stores and
// returns the result of create.
func (s *store) getOrCreate(ctx context.Context, name string, create func() ([]byte, error)) (value []byte, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if value, cached := s.permanentValues[name]; cached {
		return value, nil
	}

	err = sqlq.Write(ctx, s.db, func(tx sqlq.Conn) error {
		// The table "fixed" holds constants, and its column "what" is their name.
		isStored, err := tx.Query(`SELECT value FROM fixed WHERE what = ?`, name).Find(&value)
		if isStored || err != nil {
			return err
		}
		if value, err = create(); err != nil {
			return err
		}
		return tx.Exec(`INSERT INTO fixed (what, value) VALUES (?, ?)`, name, value)
	})
	if err != nil {
		return nil, wrap("store "+name, err)
	}
	s.permanentValues[name] = value

	return value, nil
}

func (s *store) lookup(ctx context.Context, name string) (value []byte, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if value, cached := s.permanentValues[name]; cached {
		return value, nil
	}

	_, err = s.query(ctx, `SELECT value FROM fixed WHERE what = ?`, name).Find(&value)
	return value, wrap("read "+name, err)
}

func (s *store) installationKey(ctx context.Context) (ed25519.PrivateKey, error) {
	const name = "signing" // also serves as the row and field to which the encrypted seed is bound
	encryptedSeed, err := s.getOrCreate(ctx, name, func() ([]byte, error) {
		seed := make([]byte, ed25519.SeedSize)
		rand.Read(seed)
		return s.seal(name, name, hex.EncodeToString(seed))
	})
	if err != nil {
		return nil, err
	}

	hexSeed, err := s.unseal(name, name, encryptedSeed)
	if err != nil {
		return nil, err
	}

	seed, err := hex.DecodeString(hexSeed)
	if err != nil || len(seed) != ed25519.SeedSize {
		return nil, decider.Refuse("feeds/key-damaged", "file", databaseFile)
	}

	return ed25519.NewKeyFromSeed(seed), nil
}

// subscriptionKey derives the signing key for the webhooks of one subscription. Each subscription has its own key,
// because with a shared key one receiver could replay a message to another receiver.
func (s *store) subscriptionKey(ctx context.Context, subscription string) (ed25519.PrivateKey, error) {
	installationKey, err := s.installationKey(ctx)
	if err != nil {
		return nil, err
	}

	mac := hmac.New(sha256.New, installationKey.Seed())
	mac.Write([]byte("subscription " + subscription))
	return ed25519.NewKeyFromSeed(mac.Sum(nil)), nil
}
