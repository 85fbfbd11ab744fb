package backups

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/terminal"
)

// The backup has no record, as on a machine that runs only the people service, so it cannot run a drill itself.
func TestOldKeysWaitForADrillOfNewerOnes(t *testing.T) {
	b := newBackup(t)
	b.ExpireKeys = true
	store, err := backupstore.Make(b.KeysDir)
	if err != nil {
		t.Fatal(err)
	}

	add := func(daysAgo int, rank int64, path string) string {
		at := time.Now().AddDate(0, 0, -daysAgo)
		file, err := store.AddBytes(path, []byte(at.String()))
		if err == nil {
			err = store.Finish(backupstore.List{Name: backupstore.Name(at), TakenAt: at, Rank: rank, Files: []backupstore.File{file}})
		}
		if err != nil {
			t.Fatal(err)
		}
		return backupstore.Name(at)
	}
	misplacedRecord := add(70, 1, filepath.Join(datadir.FilesFolder, "photo"))
	wrongYear, oldest := add(-365, 2, datadir.KEKFile), add(60, 3, datadir.KEKFile)
	old, recent := add(36, 4, datadir.KEKFile), add(34, 5, datadir.KEKFile)
	if err := store.Close(); err != nil {
		t.Fatal(err)
	}

	for _, step := range []struct {
		drilled string
		passed  bool
		want    []string
	}{
		{recent, false, []string{misplacedRecord, wrongYear, oldest, old, recent}},
		{old, true, []string{misplacedRecord, old, recent}},
		{recent, true, []string{misplacedRecord, recent}},
	} {
		if _, err := store.NoteDrill(step.drilled, backupstore.Drill{At: time.Now(), Passed: step.passed}); err != nil {
			t.Fatal(err)
		}
		var printed strings.Builder
		if err := b.Run(t.Context(), &terminal.Terminal{Out: &printed, Err: &printed}); err != nil {
			t.Fatal(err)
		}

		var left []string
		for _, name := range []string{misplacedRecord, wrongYear, oldest, old, recent} {
			if _, err := os.Stat(filepath.Join(b.KeysDir, name+".json")); err == nil {
				left = append(left, name)
			}
		}
		if d := cmp.Diff(step.want, left); d != "" {
			t.Errorf("backups after a drill of %s (-want +got):\n%s\n%s", step.drilled, d, &printed)
		}
	}
}
