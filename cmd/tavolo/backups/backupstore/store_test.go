package backupstore_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/pkg/domain/decider"
)

func TestVerifyUntil_FindsMissingPartsAlsoAfterDeadline(t *testing.T) {
	t.Parallel()

	overwrite := func(content string) func(string) error {
		return func(part string) error { return os.WriteFile(part, []byte(content), 0o600) }
	}
	for name, test := range map[string]struct {
		harm     func(part string) error
		timeLeft time.Duration
		want     string
	}{
		"intact":            {overwrite("verbale"), time.Hour, ""},
		"changed":           {overwrite("verbali"), time.Hour, "backup/damaged"},
		"changed, too late": {overwrite("verbali"), -time.Hour, ""},
		"cut, too late":     {overwrite("verb"), -time.Hour, "backup/damaged"},
		"deleted, too late": {os.Remove, -time.Hour, "backup/damaged"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			store, err := backupstore.Make(dir)
			if err != nil {
				t.Fatal(err)
			}
			defer store.Close()

			file, err := store.AddBytes("files/one", []byte("verbale"))
			if err != nil {
				t.Fatal(err)
			}
			if err := test.harm(filepath.Join(dir, "parts", file.SHA256[:2], file.SHA256)); err != nil {
				t.Fatal(err)
			}

			err = store.VerifyUntil(backupstore.List{Files: []backupstore.File{file}}, time.Now().Add(test.timeLeft))
			if (err == nil) != (test.want == "") || err != nil && decider.CodeOf(err) != test.want {
				t.Errorf("VerifyUntil = %v, want the code %q", err, test.want)
			}
		})
	}
}

func TestLeftoverStopsNeitherBackupNorPruning(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	removable, stuck := filepath.Join(dir, "parts", ".new-1"), filepath.Join(dir, "parts", ".new-2")
	if err := errors.Join(os.MkdirAll(removable, 0o700), os.MkdirAll(stuck, 0o700)); err != nil {
		t.Fatal(err)
	}
	nestBeyondPathLimit(t, stuck)

	store, err := backupstore.Make(dir)
	if err != nil {
		t.Fatalf("Make = %v, want no error", err)
	}
	defer store.Close()
	if got := store.Leftovers(); len(got) != 0 {
		t.Errorf("Leftovers = %v, want none", got)
	}

	if err := os.MkdirAll(stuck, 0o700); err != nil {
		t.Fatal(err)
	}
	nestBeyondPathLimit(t, stuck)
	for day := range 2 {
		if err := store.Finish(backupstore.List{Name: backupstore.Name(time.Date(2026, 1, 1+day, 0, 0, 0, 0, time.UTC))}); err != nil {
			t.Fatal(err)
		}
	}
	if removed, err := store.Prune(1); removed != 1 || err != nil || !slices.Equal(store.Leftovers(), []string{stuck}) {
		t.Errorf("Prune = %d, %v with the leftovers %v; want 1 and %s", removed, err, store.Leftovers(), stuck)
	}
}

// nestBeyondPathLimit makes a walk of the folder fail, which permissions cannot do to root.
func nestBeyondPathLimit(t *testing.T, dir string) {
	t.Helper()
	root, err := os.OpenRoot(dir)
	if err == nil {
		err = errors.Join(root.MkdirAll(strings.Repeat(strings.Repeat("x", 250)+"/", 20), 0o700), root.Close())
	}
	if err != nil {
		t.Fatal(err)
	}
}
