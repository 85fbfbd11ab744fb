package sqlite_test

import (
	"database/sql"
	"os"
	"path/filepath"
	"testing"
	"time"

	"tavolo/pkg/sqlite"
)

// A copy of the database file alone, made some time after the last write, contains everything.
func TestWrite_CheckpointsSmallStoreAfterDelay(t *testing.T) {
	sqlite.RestAfter(t, 10*time.Millisecond)
	path := filepath.Join(t.TempDir(), "keys.db")
	db, err := sqlite.Open(path, sqlite.Options{Durable: true, Schema: "CREATE TABLE word (w TEXT);"})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()

	if err := db.Write(t.Context(), func(tx *sql.Tx) error { _, err := tx.Exec("INSERT INTO word VALUES ('sole')"); return err }); err != nil {
		t.Fatal(err)
	}

	wordsAlone(t, path, 1)
}

// wordsAlone waits until the database file, without its write-ahead log, contains at least the given number of
// words.
func wordsAlone(t *testing.T, path string, least int) {
	t.Helper()

	for end := time.Now().Add(30 * time.Second); ; time.Sleep(10 * time.Millisecond) {
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}

		alone := filepath.Join(t.TempDir(), "copy.db")
		if err := os.WriteFile(alone, data, 0o600); err != nil {
			t.Fatal(err)
		}

		copied, err := sqlite.Open(alone, sqlite.Options{})
		if err == nil {
			var words int
			err = copied.Read().QueryRow("SELECT count(*) FROM word").Scan(&words)
			copied.Close()
			if err == nil && words >= least {
				return
			}
		}

		if time.Now().After(end) {
			t.Fatalf("the copy is still empty: %v", err)
		}
	}
}

// Under constant writing, the background checkpoint must move the log long before it is full.
func TestWrite_CheckpointsViewInBackground(t *testing.T) {
	t.Parallel()

	path := filepath.Join(t.TempDir(), "view.db")
	db, err := sqlite.Open(path, sqlite.Options{Schema: "CREATE TABLE word (w TEXT);"})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()

	db.Fill(true)
	for range 30 { // 1,500 pages in total, fewer than the 4,000 at which the writer itself would run a checkpoint
		if err := db.Write(t.Context(), func(tx *sql.Tx) error { _, err := tx.Exec("INSERT INTO word VALUES (zeroblob(200000))"); return err }); err != nil {
			t.Fatal(err)
		}
	}

	db.Fill(false)
	wordsAlone(t, path, 1)

	var words int
	if err := db.Read().QueryRow("SELECT count(*) FROM word").Scan(&words); err != nil || words != 30 {
		t.Fatalf("%d words, %v", words, err)
	}
}
