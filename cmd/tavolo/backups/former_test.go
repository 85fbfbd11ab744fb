package backups

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/monitor"
)

func TestFormerFoldersStayUntilEmptyOrGivenUp(t *testing.T) {
	old := newBackup(t)
	err := old.Run(t.Context(), silent)
	names, _ := backupstore.Read(old.KeysDir).Names()
	if err != nil || monitor.NoteBackupFolders(old.DataDir, old.DataBackupDir, old.KeysDir, names[0]) != nil {
		t.Fatal(err)
	}

	expectFormer := func(b Backup, want ...string) {
		t.Helper()
		var got []string
		for _, folder := range b.formerFolders() {
			got = append(got, folder.Dir)
		}
		if d := cmp.Diff(want, got); d != "" {
			t.Errorf("former folders (-want +got):\n%s", d)
		}
	}

	linked := old
	linked.KeysDir = filepath.Join(t.TempDir(), "link")
	if err := os.Symlink(old.KeysDir, linked.KeysDir); err != nil {
		t.Fatal(err)
	}
	expectFormer(linked)

	moved := Backup{Layout: old.Layout, DataBackupDir: t.TempDir(), KeysDir: t.TempDir()}
	expectFormer(moved, old.DataBackupDir, old.KeysDir)

	moved.GiveUp = []string{old.DataBackupDir}
	expectFormer(moved, old.KeysDir)
	if err := moved.checkGivenUp(); err != nil {
		t.Errorf("giving up a former folder = %v, want success", err)
	}
	if moved.GiveUp = []string{moved.KeysDir}; moved.checkGivenUp() == nil {
		t.Error("giving up a folder in use succeeded, want a refusal")
	}

	moved.GiveUp = nil
	if err := os.RemoveAll(old.KeysDir); err != nil {
		t.Fatal(err)
	}
	expectFormer(moved, old.DataBackupDir)

	unmounted := monitor.FormerFolders{{Dir: old.KeysDir, Mount: old.KeysDir}}
	if len(unmounted.Remaining()) != 1 {
		t.Error("a folder whose disk is not mounted counts as empty, want it to remain")
	}
}
