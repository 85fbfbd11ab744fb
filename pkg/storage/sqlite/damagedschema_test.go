package sqlite_test

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/sqlite"
)

func TestOpen_RefusesDamagedNameOfColumn(t *testing.T) {
	options := sqlite.Options{Durable: true, Schema: "CREATE TABLE IF NOT EXISTS seat (\n\tholder TEXT -- a pseudonym\n) STRICT ;"}
	for text, want := range map[string]string{"holder": "sqlite/damaged", "pseudonym": ""} {
		path := filepath.Join(t.TempDir(), "seats.db")
		db, err := sqlite.Open(path, options)
		if err != nil {
			t.Fatal(err)
		}
		if err := db.Close(); err != nil {
			t.Fatal(err)
		}

		content, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		content[bytes.Index(content, []byte(text))] ^= 1
		if err := os.WriteFile(path, content, 0o600); err != nil {
			t.Fatal(err)
		}

		if db, err = sqlite.Open(path, options); err == nil {
			err = db.Close()
		}
		if decider.CodeOf(err) != want || (want == "" && err != nil) {
			t.Errorf("Open with a flipped bit in %q = %v, want %q", text, err, want)
		}
	}
}
