package sqlite_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"tavolo/pkg/storage/sqlite"
)

// A copy of the database file alone, made some time after the last write, contains everything.
func TestWrite_CheckpointsSmallStoreAfterDelay(t *testing.T) {
	sqlite.SetCheckpointDelay(t, 10*time.Millisecond)
	path := filepath.Join(t.TempDir(), "keys.db")
	db := open(t, path, sqlite.Options{Durable: true, Schema: "CREATE TABLE word (w TEXT);"})

	exec(t, db, "INSERT INTO word VALUES ('sole')")
	waitForWordInFile(t, path)
}

func waitForWordInFile(t *testing.T, path string) {
	t.Helper()

	for deadline := time.Now().Add(30 * time.Second); ; time.Sleep(10 * time.Millisecond) {
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}

		copyPath := filepath.Join(t.TempDir(), "copy.db")
		if err := os.WriteFile(copyPath, data, 0o600); err != nil {
			t.Fatal(err)
		}

		copied, err := sqlite.Open(copyPath, sqlite.Options{})
		if err == nil {
			var words int
			err = copied.Read().QueryRow("SELECT count(*) FROM word").Scan(&words)
			copied.Close()
			if err == nil && words > 0 {
				return
			}
		}

		if time.Now().After(deadline) {
			t.Fatalf("copy of the file after 30 s: got no word (error %v), want one", err)
		}
	}
}

// Under constant writing, the background checkpoint must move the log long before it is full.
func TestWrite_CheckpointsViewInBackground(t *testing.T) {
	t.Parallel()

	path := filepath.Join(t.TempDir(), "view.db")
	db := open(t, path, sqlite.Options{Schema: "CREATE TABLE word (w TEXT);"})

	db.Fill(true)
	for range 30 { // 1,500 pages in total, fewer than the 4,000 at which the writer itself would run a checkpoint
		exec(t, db, "INSERT INTO word VALUES (zeroblob(200000))")
	}

	db.Fill(false)
	waitForWordInFile(t, path)

	checkNumber(t, db, "SELECT count(*) FROM word", "after the checkpoint", 30)
}
