package sqlite_test

import (
	"database/sql"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/sqlite"
)

// The test flips single bits in the write-ahead log of a killed store. Open must then either refuse the store or
// return every row. Only the last transaction may be lost, since it looks like an interrupted write.
func TestOpen_DetectsFlippedBitInWriteAheadLog(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	db := open(t, filepath.Join(dir, "x.db"), keyStore)
	const rows = 40
	for i := range rows {
		exec(t, db, `INSERT INTO item VALUES (?, ?)`, fmt.Sprint("a", i), i)
		exec(t, db, `INSERT INTO part VALUES (?, ?)`, fmt.Sprint("a", i), strings.Repeat("x", 50*i))
	}

	files := map[string][]byte{}
	for _, name := range []string{"x.db", "x.db-wal"} {
		data, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		files[name] = data
	}

	random := rand.New(rand.NewPCG(1, 1))
	refused := 0
	for n := range 90 {
		log := append([]byte(nil), files["x.db-wal"]...)
		offset, bit := random.IntN(len(log)), random.IntN(8)
		if n < 20 { // the header
			offset = n
		}

		log[offset] ^= 1 << bit
		found, code := openAndCount(t, files["x.db"], log)
		if code == "sqlite/log-damaged" {
			refused++
		} else if code != "" || found < rows-1 {
			t.Errorf("byte %d of %d, bit %d: got %d rows and refusal %q, want all rows or sqlite/log-damaged", offset, len(log), bit, found, code)
		}
	}

	if refused < 60 {
		t.Errorf("got %d refusals of 90 damaged logs, want at least 60", refused)
	}

	// A log that a crash truncated anywhere must still open.
	for range 12 {
		if _, code := openAndCount(t, files["x.db"], files["x.db-wal"][:random.IntN(len(files["x.db-wal"]))]); code != "" {
			t.Errorf("truncated log: got refusal %q, want none", code)
		}
	}
}

func openAndCount(t *testing.T, data, log []byte) (rows int, code string) {
	t.Helper()

	path := filepath.Join(t.TempDir(), "x.db")
	for name, content := range map[string][]byte{path: data, path + "-wal": log} {
		if err := os.WriteFile(name, content, 0o600); err != nil {
			t.Fatal(err)
		}
	}

	db, err := sqlite.Open(path, sqlite.Options{Durable: true})
	if err != nil {
		return 0, decider.CodeOf(err)
	}
	defer db.Close()

	err = db.Read().QueryRow(`SELECT count(*) FROM part`).Scan(&rows)
	if err == sql.ErrNoRows || err != nil && strings.Contains(err.Error(), "no such table") {
		return 0, ""
	}
	if err != nil {
		t.Fatal(err)
	}

	return rows, ""
}
