package sqlite_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/sqlite"
)

const schema = `
CREATE TABLE item (id TEXT PRIMARY KEY, n INTEGER); -- a thing
CREATE TABLE part (item TEXT NOT NULL REFERENCES item (id), k BLOB);
`

var keyStore = sqlite.Options{Durable: true, SecureDelete: true, Schema: schema}

func open(t *testing.T, path string, options sqlite.Options) *sqlite.DB {
	t.Helper()
	db, err := sqlite.Open(path, options)
	if err != nil {
		t.Fatalf("open: %v", err)
	}
	t.Cleanup(func() { db.Close() })
	return db
}

func exec(t *testing.T, db *sqlite.DB, query string, args ...any) {
	t.Helper()
	err := db.Write(t.Context(), func(tx *sql.Tx) error { _, err := tx.Exec(query, args...); return err })
	if err != nil {
		t.Fatalf("%s: %v", query, err)
	}
}

func count(t *testing.T, db *sqlite.DB, query string) (n int) {
	t.Helper()
	if err := db.Read().QueryRow(query).Scan(&n); err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	return n
}

func checkNumber(t *testing.T, db *sqlite.DB, query, when string, want int) {
	t.Helper()
	if got := count(t, db, query); got != want {
		t.Errorf("%s %s: got %d, want %d", query, when, got, want)
	}
}

func checkRefusal(t *testing.T, err error, code string) {
	t.Helper()
	if decider.CodeOf(err) != code {
		t.Fatalf("got %v, want the refusal %s", err, code)
	}
}

func TestWrite_RollsBackAfterErrorOrPanic(t *testing.T) {
	t.Parallel()

	db := open(t, filepath.Join(t.TempDir(), "x.db"), keyStore)

	insert := func(tx *sql.Tx) {
		if _, err := tx.Exec(`INSERT INTO item VALUES ('a', 1)`); err != nil {
			t.Fatal(err)
		}
	}

	errRollback := errors.New("mine")
	if err := db.Write(t.Context(), func(tx *sql.Tx) error { insert(tx); return errRollback }); err != errRollback {
		t.Fatalf("Write: got error %v, want %v", err, errRollback)
	}

	func() {
		defer func() {
			if recover() != "stop" {
				t.Fatal("Write: got no panic, want that of the function")
			}
		}()
		db.Write(t.Context(), func(tx *sql.Tx) error { insert(tx); panic("stop") })
	}()

	ctx, cancel := context.WithCancel(t.Context())
	if err := db.Write(ctx, func(tx *sql.Tx) error { insert(tx); cancel(); return nil }); !errors.Is(err, context.Canceled) {
		t.Fatalf("Write with a cancelled context: got error %v, want context.Canceled", err)
	}
	checkNumber(t, db, `SELECT count(*) FROM item`, "after three rollbacks", 0)

	exec(t, db, `INSERT INTO item VALUES ('a', 1)`) // the writer is free again
	checkNumber(t, db, `SELECT count(*) FROM item`, "after a commit", 1)
}

func TestRead_SeesLastCommitDuringWrite(t *testing.T) {
	t.Parallel()

	db := open(t, filepath.Join(t.TempDir(), "x.db"), keyStore)
	exec(t, db, `INSERT INTO item VALUES ('a', 1)`)

	err := db.Write(t.Context(), func(tx *sql.Tx) error {
		if _, err := tx.Exec(`UPDATE item SET n = 2`); err != nil {
			return err
		}
		checkNumber(t, db, `SELECT n FROM item`, "before the commit", 1)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}

	checkNumber(t, db, `SELECT n FROM item`, "after the commit", 2)
}

func TestRead_ConnectionsCannotWrite(t *testing.T) {
	t.Parallel()
	db := open(t, filepath.Join(t.TempDir(), "x.db"), keyStore)
	if _, err := db.Read().Exec(`INSERT INTO item VALUES ('a', 1)`); err == nil {
		t.Fatal("insert through a read-only connection: got no error, want one")
	}
}

func TestWrite_EnforcesForeignKeys(t *testing.T) {
	t.Parallel()
	db := open(t, filepath.Join(t.TempDir(), "x.db"), sqlite.Options{Schema: schema})
	err := db.Write(t.Context(), func(tx *sql.Tx) error { _, err := tx.Exec(`INSERT INTO part VALUES ('unknown', NULL)`); return err })
	if err == nil || !strings.Contains(err.Error(), "FOREIGN KEY") {
		t.Fatalf("insert without a parent: got error %v, want a FOREIGN KEY violation", err)
	}
}

func TestWrite_SerializesWriters(t *testing.T) {
	t.Parallel()

	path := filepath.Join(t.TempDir(), "x.db")
	first := open(t, path, sqlite.Options{Schema: schema})
	second := open(t, path, sqlite.Options{Schema: schema}) // like another process
	exec(t, first, `INSERT INTO item VALUES ('a', 0)`)
	var writers sync.WaitGroup

	for _, db := range []*sqlite.DB{first, first, second, second} {
		writers.Go(func() {
			for range 25 {
				err := db.Write(t.Context(), func(tx *sql.Tx) error {
					var n int
					if err := tx.QueryRow(`SELECT n FROM item`).Scan(&n); err != nil {
						return err
					}
					_, err := tx.Exec(`UPDATE item SET n = ?`, n+1)
					return err
				})
				if err != nil {
					t.Error(err)
					return
				}
			}
		})
	}

	writers.Wait()
	checkNumber(t, first, `SELECT n FROM item`, "after 100 increments", 100)
}

func TestOpen_CreatesPrivateFiles(t *testing.T) {
	t.Parallel()
	folder := filepath.Join(t.TempDir(), "deep", "er")
	db := open(t, filepath.Join(folder, "x.db"), sqlite.Options{Schema: schema})
	exec(t, db, `INSERT INTO item VALUES ('a', 1)`)

	for name, want := range map[string]os.FileMode{"": 0o700, "x.db": 0o600, "x.db-wal": 0o600, "x.db-shm": 0o600} {
		info, err := os.Stat(filepath.Join(folder, name))
		if err != nil {
			t.Fatal(err)
		}
		if info.Mode().Perm() != want {
			t.Errorf("%q has mode %o, want %o", name, info.Mode().Perm(), want)
		}
	}
}

func TestOpen_RefusesReadableKeyStore(t *testing.T) {
	t.Parallel()

	for _, mode := range []os.FileMode{0o640, 0o604, 0o660, 0o602} {
		path := filepath.Join(t.TempDir(), "x.db")
		open(t, path, keyStore).Close()
		if err := os.Chmod(path, mode); err != nil {
			t.Fatal(err)
		}
		_, err := sqlite.Open(path, keyStore)
		checkRefusal(t, err, "sqlite/open-to-others")
		open(t, path, sqlite.Options{Schema: schema}) // a view contains no keys, so it opens
	}

	// The write-ahead log contains the same keys.
	path := filepath.Join(t.TempDir(), "x.db")
	exec(t, open(t, path, keyStore), `INSERT INTO item VALUES ('a', 1)`)

	if err := os.Chmod(path+"-wal", 0o644); err != nil {
		t.Fatal(err)
	}

	_, err := sqlite.Open(path, keyStore)
	checkRefusal(t, err, "sqlite/open-to-others")
}

func TestOpen_RefusesOtherSchema(t *testing.T) {
	t.Parallel()

	path := filepath.Join(t.TempDir(), "x.db")
	exec(t, open(t, path, keyStore), `INSERT INTO item VALUES ('a', 1)`)

	openWith := func(s string) error {
		db, err := sqlite.Open(path, sqlite.Options{Schema: s})
		if err == nil {
			defer db.Close()
			checkNumber(t, db, `SELECT count(*) FROM item`, "after opening again", 1)
		}
		return err
	}

	for _, same := range []string{schema, strings.ReplaceAll(schema, "-- a thing", "-- reworded"), "\n\n" + schema, ""} {
		if err := openWith(same); err != nil {
			t.Errorf("Open with an equivalent schema: got error %v, want none", err)
		}
	}

	checkRefusal(t, openWith(schema+`CREATE INDEX i ON part (item);`), "sqlite/other-schema")
	checkRefusal(t, openWith(strings.ReplaceAll(schema, "n INTEGER", "n TEXT")), "sqlite/other-schema")

	// Tables without a fingerprint belong to another program.
	foreign := filepath.Join(t.TempDir(), "x.db")
	exec(t, open(t, foreign, sqlite.Options{}), `CREATE TABLE theirs (x)`)
	_, err := sqlite.Open(foreign, keyStore)
	checkRefusal(t, err, "sqlite/other-schema")
}

func TestOpen_AppliesSchemaAtomically(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "x.db")
	if _, err := sqlite.Open(path, sqlite.Options{Schema: schema + `CREATE TABLE broken (`}); err == nil {
		t.Fatal("Open with a broken schema: got no error, want one")
	}
	open(t, path, keyStore) // nothing of the broken schema remained
}

func TestOpen_RefusesDamagedFile(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "x.db")
	if err := os.WriteFile(path, bytes.Repeat([]byte("not a database "), 400), 0o600); err != nil {
		t.Fatal(err)
	}
	_, err := sqlite.Open(path, keyStore)
	checkRefusal(t, err, "sqlite/damaged")
}

func TestOpen_RefusesDamagedReference(t *testing.T) {
	t.Parallel()

	path := filepath.Join(t.TempDir(), "x.db")
	db := open(t, path, keyStore)
	exec(t, db, `CREATE TABLE note (item TEXT REFERENCES item (flipped))`)
	if err := db.Close(); err != nil {
		t.Fatal(err)
	}

	_, err := sqlite.Open(path, keyStore)
	checkRefusal(t, err, "sqlite/damaged")
}

func TestOpen_AcceptsAnyPath(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "a b?mode=memory#%41&è'.db")
	exec(t, open(t, path, keyStore), `INSERT INTO item VALUES ('a', 1)`)

	if _, err := os.Stat(path); err != nil {
		t.Fatal(err)
	}
	checkNumber(t, open(t, path, keyStore), `SELECT count(*) FROM item`, "after opening again", 1)
}

func TestOpen_ConfiguresEveryConnection(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		opt  sqlite.Options
		want map[string]int
	}{
		{sqlite.Options{}, map[string]int{"synchronous": 1, "secure_delete": 0, "foreign_keys": 1, "temp_store": 2, "mmap_size": 0, "trusted_schema": 0}},
		{keyStore, map[string]int{"synchronous": 2, "secure_delete": 1, "foreign_keys": 1, "temp_store": 2, "fullfsync": 1, "checkpoint_fullfsync": 1}},
	} {
		db := open(t, filepath.Join(t.TempDir(), "x.db"), c.opt)
		for name, want := range c.want {
			err := db.Write(t.Context(), func(tx *sql.Tx) error {
				var got int
				err := tx.QueryRow("PRAGMA " + name).Scan(&got)
				if got != want {
					t.Errorf("%+v: writer has %s = %d, want %d", c.opt, name, got, want)
				}
				return err
			})
			if err != nil {
				t.Error(err)
			}

			if got := count(t, db, "PRAGMA "+name); got != want && name != "mmap_size" {
				t.Errorf("%+v: reader has %s = %d, want %d", c.opt, name, got, want)
			}
		}
	}
}

// Deleted content stays in free pages and in the write-ahead log of an ordinary database. In a key store it must
// not.
func TestCheckpoint_RemovesDeletedContent(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		opt        sqlite.Options
		checkpoint bool
		found      bool
	}{
		{keyStore, true, false},
		{keyStore, false, true},
		{sqlite.Options{Schema: schema}, true, true},
	} {
		folder := t.TempDir()
		db := open(t, filepath.Join(folder, "x.db"), c.opt)
		exec(t, db, `INSERT INTO item VALUES ('a', 1)`)
		var planted []byte

		for i := range 200 {
			secret := make([]byte, 48)
			rand.Read(secret)
			exec(t, db, `INSERT INTO part VALUES ('a', ?)`, secret)
			if i == 100 {
				planted = secret
			}
		}

		mustCheckpoint(t, db)
		if !inFiles(t, folder, planted) {
			t.Fatal("before the deletion: the planted bytes are in no file, want them in one")
		}

		exec(t, db, `DELETE FROM part WHERE k = ?`, planted)
		if c.checkpoint {
			mustCheckpoint(t, db)
		}

		if got := inFiles(t, folder, planted[8:40]); got != c.found {
			t.Errorf("%+v, checkpoint %v: deleted bytes found: %v, want %v", c.opt, c.checkpoint, got, c.found)
		}
	}
}

// mustCheckpoint repeats a checkpoint while the one that runs in the background after many writes blocks it.
func mustCheckpoint(t *testing.T, db *sqlite.DB) {
	t.Helper()

	deadline := time.Now().Add(time.Minute)
	for err := db.Checkpoint(t.Context()); err != nil; err = db.Checkpoint(t.Context()) {
		if decider.CodeOf(err) != "sqlite/checkpoint-busy" || time.Now().After(deadline) {
			t.Fatalf("Checkpoint = %v, want nil", err)
		}
		time.Sleep(time.Millisecond)
	}
}

func inFiles(t *testing.T, folder string, needle []byte) bool {
	t.Helper()

	files, err := filepath.Glob(filepath.Join(folder, "*"))
	if err != nil || len(files) == 0 {
		t.Fatalf("list files: got %d and error %v, want some", len(files), err)
	}

	for _, name := range files {
		content, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		if bytes.Contains(content, needle) {
			return true
		}
	}

	return false
}

func TestCheckpoint_ReportsBlockingReader(t *testing.T) {
	t.Parallel()

	db := open(t, filepath.Join(t.TempDir(), "x.db"), keyStore)
	exec(t, db, `INSERT INTO item VALUES ('a', 1)`)

	tx, err := db.Read().Begin()
	if err != nil {
		t.Fatal(err)
	}

	var n int
	if err := tx.QueryRow(`SELECT count(*) FROM item`).Scan(&n); err != nil {
		t.Fatal(err)
	}

	exec(t, db, `INSERT INTO item VALUES ('b', 1)`)
	checkRefusal(t, db.Checkpoint(t.Context()), "sqlite/checkpoint-busy")

	// If each attempt held the writer for the busy timeout, these would outlast the deadline.
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for range 20 {
		checkRefusal(t, db.Checkpoint(ctx), "sqlite/checkpoint-busy")
	}

	tx.Rollback()

	if err := db.Checkpoint(t.Context()); err != nil {
		t.Fatal(err)
	}
}

func TestClose_TwiceLeavesOneFile(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	db := open(t, filepath.Join(folder, "x.db"), keyStore)
	exec(t, db, `INSERT INTO item VALUES ('a', 1)`)
	count(t, db, `SELECT count(*) FROM item`)

	for range 2 {
		if err := db.Close(); err != nil {
			t.Fatal(err)
		}
	}

	if files, _ := filepath.Glob(filepath.Join(folder, "*")); len(files) != 1 {
		t.Fatalf("files after Close: got %v, want only the database", files)
	}
}

func BenchmarkWriteOneRow(b *testing.B) {
	for name, options := range map[string]sqlite.Options{"view": {Schema: schema}, "keys": keyStore} {
		b.Run(name, func(b *testing.B) {
			db, err := sqlite.Open(filepath.Join(b.TempDir(), "x.db"), options)
			if err != nil {
				b.Fatal(err)
			}
			defer db.Close()

			i := 0
			for b.Loop() {
				i++
				err := db.Write(b.Context(), func(tx *sql.Tx) error {
					_, err := tx.Exec(`INSERT INTO item VALUES (?, ?)`, fmt.Sprintf("%09d", i), i)
					return err
				})
				if err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
