package backups

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/datadir"
)

func TestJournalsAndVanishedTemporaryFilesAreSkipped(t *testing.T) {
	data := t.TempDir()
	keys := filepath.Join(data, datadir.KeysFolder)
	store, err := backupstore.Make(t.TempDir())
	if err = errors.Join(err, os.Mkdir(keys, 0o700)); err != nil {
		t.Fatal(err)
	}
	defer store.Close()

	for _, name := range []string{"-first", ".pending1", "keys.db-journal", "keys.db-shm", "keys.db-wal"} {
		if err := os.WriteFile(filepath.Join(keys, name), []byte(name), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	store.Added = func(backupstore.File) { _ = os.Remove(filepath.Join(keys, ".pending1")) } // after the folder was listed

	half := &archive{store: store}
	err = half.addEntry(t.Context(), Layout{DataDir: data}, datadir.KeysFolder)
	if err != nil || len(half.info.Files) != 1 {
		t.Errorf("addEntry = %v with %v, want only the first file", err, half.info.Files)
	}
}
