package operations

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"tavolo/cmd/tavolo/backups/backupstore"
	. "tavolo/tests/systemtest"
)

// backdate makes the newest backup in each folder older, and returns its new name.
func backdate(t *testing.T, days int, folders ...string) (name string) {
	t.Helper()

	for _, folder := range folders {
		store := backupstore.Read(folder)
		lists, err := store.Lists()
		if err != nil {
			t.Fatal(err)
		}

		list := lists[0]
		if err := os.Remove(filepath.Join(folder, list.Name+".json")); err != nil {
			t.Fatal(err)
		}
		list.TakenAt = list.TakenAt.AddDate(0, 0, -days)
		list.Name, list.Rank = backupstore.Name(list.TakenAt), list.TakenAt.Unix()
		if err := store.Finish(list); err != nil {
			t.Fatal(err)
		}
		name = list.Name
	}

	return name
}

func TestBackup_DeletesOldKeysButNoRecord(t *testing.T) {
	t.Parallel()

	data, record, keys, restored := BackupFolders(t)
	has := func(folder, name string) bool {
		names, _ := backupstore.Read(folder).Names()
		return slices.Contains(names, name)
	}
	backUpExample(t, firstExample, data, record, keys)
	old := backdate(t, 36, record, keys)

	backUpExample(t, secondExample, data, record, keys, "--keep", "0")
	recent := backdate(t, 34, record, keys)
	if !has(keys, old) {
		t.Fatal("--keep 0 deleted the old keys, want all kept")
	}

	feedsKey := filepath.Join(data, "feeds", "key")
	job := []string{"backup", "--data", data, "--to", record, "--keys-to", keys}
	if err := os.MkdirAll(filepath.Dir(feedsKey), 0o700); err != nil {
		t.Fatal(err)
	}
	WriteFile(t, filepath.Join(data, "feeds", "feeds.db"), nil)
	WriteFile(t, feedsKey, []byte("damaged"))
	if status, printed := RunCommand(t, job...); status == 0 || !has(keys, old) {
		t.Fatalf("backup with a failing drill = %d, %s; want a failure that keeps the old keys", status, printed)
	}
	if err := os.RemoveAll(filepath.Dir(feedsKey)); err != nil {
		t.Fatal(err)
	}

	ExpectCommand(t, 0, "are now deleted: 1", job...)
	if has(keys, old) || !has(keys, recent) {
		t.Errorf("keys of 36 days kept: %t, of 34 days: %t; want only the latter", has(keys, old), has(keys, recent))
	}
	ExpectCommand(t, 0, "are a test copy",
		"restore", "--from", record, "--keys-from", keys, "--data", restored, "--backup", old, "--replacement=false")
}
