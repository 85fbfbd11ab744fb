package shred_test

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/pkg/storage/shred"
	"tavolo/pkg/testkit/diskfaults"
)

func TestRemoveAll_LeavesNothingOnTheDisk(t *testing.T) {
	t.Parallel()

	disk := diskfaults.Mounted(t, 16)
	content := bytes.Repeat([]byte(rand.Text()), 1000)
	folder := filepath.Join(disk.Dir, "keys")
	write(t, filepath.Join(folder, "below", "kek"), content)

	if !bytes.Contains(disk.Raw(t), content[:26]) {
		t.Fatal("the raw disk lacks the content before it is erased, want it found")
	}

	for range 2 { // the second call finds no folder
		if err := shred.RemoveAll(folder); err != nil {
			t.Fatal(err)
		}
	}

	if _, err := os.Stat(folder); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("Stat of the erased folder: %v, want %v", err, fs.ErrNotExist)
	}
	if bytes.Contains(disk.Raw(t), content[:26]) {
		t.Error("the raw disk has the content, want it erased")
	}
}

// Neither removed backups nor temporary copies of known content leave keys on the disk.
func TestPrune_ErasesRemovedKeyBackups(t *testing.T) {
	t.Parallel()

	disk := diskfaults.Mounted(t, 16)
	store, err := backupstore.Make(filepath.Join(disk.Dir, "backup"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = store.Close() }()

	store.Erase = true
	old := bytes.Repeat([]byte(rand.Text()), 1000)
	names := []string{"20261220T081200Z", "20261221T081200Z", "20261222T081200Z"}
	for i, content := range [][]byte{old, old, []byte("new")} {
		f, err := store.Add("keys.db", func(to string) error { return os.WriteFile(to, content, 0o600) })
		if err == nil {
			err = store.Finish(backupstore.List{Name: names[i], Files: []backupstore.File{f}})
		}
		if err != nil || i == 0 && !bytes.Contains(disk.Raw(t), old[:26]) {
			t.Fatalf("backup %d: error %v, want none, and its content on the raw disk", i, err)
		}
	}

	if removed, err := store.Prune(1); err != nil || removed != 2 {
		t.Fatalf("Prune = %d, %v, want 2", removed, err)
	}
	if bytes.Contains(disk.Raw(t), old[:26]) {
		t.Error("the raw disk has the keys of a removed backup, want them erased")
	}
}

func TestRemove_KeepsContentWithHardLink(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	removed, other := filepath.Join(dir, "a"), filepath.Join(dir, "b")
	write(t, removed, []byte("secret"))

	if err := errors.Join(os.Link(removed, other), shred.Remove(removed)); err != nil {
		t.Fatal(err)
	}
	if content, err := os.ReadFile(other); string(content) != "secret" {
		t.Errorf("content under the other name = %q, %v, want secret", content, err)
	}
}

func write(t *testing.T, path string, content []byte) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, content, 0o600)); err != nil {
		t.Fatal(err)
	}
}
