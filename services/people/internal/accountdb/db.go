// Package accountdb opens accounts.db and has the rows that several features share: accounts, memberships and devices.
// The database is separate from the keys: a key is destroyed when a person is erased, a device is deleted when a person
// signs out.
//
//	invitation ──enter──► account ──► memberships (workspace, initiative, pseudonym, grant)
//	                         ▲
//	device (token) ──────────┘  one person, or several who take turns
//
// Invitation secrets and device tokens are stored as SHA-256 only, which is safe because they are long and random.
// Short secrets get a keyed hash. Each name is encrypted with its own key, which is wrapped like those in keys.db.
package accountdb

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"time"
	"uuid"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/privacy/erasurelist"
	"tavolo/pkg/storage/sqlite"
	"tavolo/pkg/storage/sqlq"
	"tavolo/services/people/internal/keys"
)

const (
	// fileName is the name of the SQLite database that holds the accounts.
	fileName = "accounts.db"
	// noDevice is a device id that matches no device. Announcing an access change for this id makes the gateways clear
	// their sign-in caches without restarting any connection.
	noDevice = "none"
)

var (
	//go:embed schema.sql
	schema string
	// addedTablesSchema creates the tables that were added after the first release, if they are missing.
	//go:embed later.sql
	addedTablesSchema string
)

// Env holds the dependencies that the service gives to the database and its features.
type Env struct {
	Keys   *keys.Store
	Erased *erasurelist.Writer
	Bus    *nats.Conn
	Log    *slog.Logger
	Now    func() time.Time
}

// DB is the accounts database, accounts.db. It is safe for concurrent use.
type DB struct {
	Env
	// LastUses buffers the times at which personal devices were last used, until they are written.
	LastUses *DeviceUses

	file          *sqlite.DB
	announcements announcementCounter
}

// Open opens or creates the database in dir, and deletes expired devices.
func Open(dir string, env Env) (*DB, error) {
	sqliteDB, err := sqlite.Open(filepath.Join(dir, fileName), sqlite.Options{
		Durable: true, SecureDelete: true, Schema: schema,
	})
	if err != nil {
		return nil, err
	}

	db := &DB{Env: env, file: sqliteDB}
	db.LastUses = &DeviceUses{db: db}
	// The gateways watch this counter of access changes. A random initial value lets them detect a restart.
	db.announcements.sentMessages = rand.Uint64()
	if err := db.prepare(context.Background()); err != nil {
		return nil, errors.Join(err, sqliteDB.Close())
	}

	return db, nil
}

// ReadDeviceTokens returns the set of token hashes of all devices in the accounts.db in dir. No service may be using
// dir. Unlike Open, it does not delete expired devices.
func ReadDeviceTokens(ctx context.Context, dir string) (map[string]bool, error) {
	path := filepath.Join(dir, fileName)
	if _, err := os.Stat(path); err != nil { // opening would create the file, and hide its loss
		return nil, fmt.Errorf("read device tokens: %w", err)
	}

	db, err := sqlite.Open(path, sqlite.Options{Durable: true, SecureDelete: true})
	if err != nil {
		return nil, err
	}

	hashes, err := sqlq.Read(ctx, db).Query(`SELECT token FROM device`).Strings()
	tokens := map[string]bool{}
	for _, hash := range hashes {
		tokens[hash] = true
	}
	return tokens, errors.Join(err, db.Close())
}

func (db *DB) prepare(ctx context.Context) error {
	if err := db.checkEpochs(ctx); err != nil {
		return err
	}
	if err := db.Exec(ctx, addedTablesSchema+withdrawalSchema()); err != nil {
		return err
	}
	if err := db.Write(ctx, Conn.convertEarlierAdmissions); err != nil {
		return fmt.Errorf("convert earlier cards and confirmations: %w", err)
	}
	if err := db.Write(ctx, Conn.convertEarlierQuestions); err != nil {
		return fmt.Errorf("convert earlier questions about new devices: %w", err)
	}
	if err := db.Write(ctx, Conn.endEarlierInvitations); err != nil {
		return fmt.Errorf("end the invitations of former facilitators: %w", err)
	}
	if err := db.Write(ctx, Conn.limitDepartmentInvitations); err != nil {
		return fmt.Errorf("limit the invitations to whole departments: %w", err)
	}
	// An earlier version, or its backup, can have members who evaluate their own department.
	if err := db.ChangeAccess(ctx, (*Tx).endOwnEvaluations); err != nil {
		return err
	}
	return db.DeleteExpiredDevices(ctx)
}

// Close writes the buffered last-use times of devices and closes the database.
func (db *DB) Close() error {
	return errors.Join(db.LastUses.close(), db.file.Close())
}

// Rewrite rebuilds the database file, so that it contains no leftover copies of deleted rows.
func (db *DB) Rewrite(ctx context.Context) error { return db.file.Rewrite(ctx) }

// Ago returns the time d before now, in Unix seconds.
func (db *DB) Ago(d time.Duration) int64 { return db.Now().Add(-d).Unix() }

// NewID returns a new UUIDv7.
func NewID() string { return uuid.NewV7().String() }

// Conn runs statements on the accounts database, either read-only or within a transaction.
type Conn struct {
	sqlq.Conn
	db *DB
}

// Read returns a Conn for read-only queries.
func (db *DB) Read(ctx context.Context) Conn { return Conn{sqlq.Read(ctx, db.file), db} }

// Write runs fn in a transaction. It does not clear the gateways' caches of sign-ins and permissions, so use
// ChangeAccess to change either.
func (db *DB) Write(ctx context.Context, fn func(tx Conn) error) error {
	return sqlq.Write(ctx, db.file, func(tx sqlq.Conn) error {
		conn := Conn{tx, db}
		if err := fn(conn); err != nil {
			return err
		}
		return conn.listWithdrawals()
	})
}

// Exec runs one statement in its own transaction. To change sign-ins or permissions, use ChangeAccess instead, because
// Exec does not clear the gateways' caches.
func (db *DB) Exec(ctx context.Context, statement string, args ...any) error {
	return db.Write(ctx, func(tx Conn) error { return tx.Exec(statement, args...) })
}

// Tx is a transaction that may change sign-ins or permissions. It collects the affected devices for DB.ChangeAccess.
type Tx struct {
	Conn
	changedDevices []string
}

// ChangeAccess runs fn in a transaction that may change sign-ins or permissions. Whether or not the transaction
// commits, it then tells the gateways to drop their cached sign-ins. After a commit, the gateways also restart the
// WebSockets of the devices that fn passed to Tx.Announce.
//
// The same transaction ends the right of every evaluator whom fn has tied to one of the department's groups.
func (db *DB) ChangeAccess(ctx context.Context, fn func(tx *Tx) error) error {
	tx := &Tx{}
	err := db.Write(ctx, func(conn Conn) error {
		tx.Conn = conn
		if err := fn(tx); err != nil {
			return err
		}
		if err := tx.endOwnEvaluations(); err != nil {
			return err
		}
		return tx.endTokensWithoutCreator()
	})

	db.announceAccessChange(noDevice) // matches no device, so the gateways only clear their caches
	if err != nil {
		return err
	}

	for _, device := range slices.Compact(tx.changedDevices) {
		db.announceAccessChange(device)
	}

	return nil
}

// Announce marks devices whose user or permissions change in this transaction. The gateways are told after the commit.
func (tx *Tx) Announce(devices ...string) { tx.changedDevices = append(tx.changedDevices, devices...) }

// AnnounceAccount marks all devices on which the account is signed in as changed, so that the gateways refresh them
// after the commit.
func (tx *Tx) AnnounceAccount(account string) error {
	devices, err := tx.SignedInDevices(account)
	tx.Announce(devices...)
	return err
}
