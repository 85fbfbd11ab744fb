package backups

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog/logproof"
)

var silent = &terminal.Terminal{Out: io.Discard, Err: io.Discard}

// newBackup returns the backup of a folder with one small file for each half.
func newBackup(t *testing.T) Backup {
	t.Helper()

	b := Backup{DataDir: t.TempDir(), DataBackupDir: t.TempDir(), KeysDir: t.TempDir()}
	for _, file := range []string{datadir.KEKFile, datadir.FilesFolder + "/photo"} {
		path := filepath.Join(b.DataDir, file)
		if err := errors.Join(os.Mkdir(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(file), 0o600)); err != nil {
			t.Fatal(err)
		}
	}

	return b
}

// signingKeys has a signing key for each of the installations "old" and "new".
var signingKeys = sync.OnceValue(func() map[string][]byte {
	oldKey, _ := logproof.NewKey()
	newKey, _ := logproof.NewKey()
	return map[string][]byte{"old": []byte(oldKey), "new": []byte(newKey)}
})

// addLists adds a backup without files to both folders, and returns its name. Rank 0 is that of earlier versions.
func addLists(t *testing.T, b Backup, at time.Time, rank int64, commits uint64) string {
	t.Helper()

	for dir, logs := range map[string]map[string]uint64{b.DataBackupDir: {"dsm": commits}, b.KeysDir: nil} {
		list := backupstore.List{Name: backupstore.Name(at), TakenAt: at, Rank: rank, Logs: logs}
		if err := backupstore.Read(dir).Finish(list); err != nil {
			t.Fatal(err)
		}
	}

	return backupstore.Name(at)
}

func TestBackupWithWrongYearIsSuperseded(t *testing.T) {
	b, nextYear := newBackup(t), time.Now().AddDate(1, 0, 0)
	wrong := addLists(t, b, nextYear, nextYear.Unix(), 10)
	b.Keep = 1
	noteRestore(t, b, wrong)
	if err := b.Run(t.Context(), silent); err != nil {
		t.Fatal(err)
	}

	data, keys, err := Restore{DataBackupDir: b.DataBackupDir, KeysDir: b.KeysDir}.selectArchives()
	if err != nil {
		t.Fatal(err)
	}
	if data.info.Name == wrong || keys.info.Name == wrong {
		t.Errorf("record %s and keys %s were chosen, want those made after %s", data.info.Name, keys.info.Name, wrong)
	}
}

func TestBackupsWithoutRankAreOrderedByRecord(t *testing.T) {
	b, now := newBackup(t), time.Now()
	wrong := addLists(t, b, now.AddDate(1, 0, 0), 0, 10)
	newest := addLists(t, b, now, 0, 20)

	for name, want := range map[string]string{"": newest, wrong: wrong} {
		data, keys, err := Restore{DataBackupDir: b.DataBackupDir, KeysDir: b.KeysDir, Name: name}.selectArchives()
		if err != nil {
			t.Fatal(err)
		}
		if data.info.Name != want || keys.info.Name != newest {
			t.Errorf("--backup %q: record %s and keys %s, want %s and %s",
				name, data.info.Name, keys.info.Name, want, newest)
		}
	}

	if err := os.Remove(filepath.Join(b.KeysDir, newest+".json")); err != nil {
		t.Fatal(err)
	}
	_, _, err := Restore{DataBackupDir: b.DataBackupDir, KeysDir: b.KeysDir}.selectArchives()
	if decider.CodeOf(err) != "backup/keys-older" {
		t.Errorf("without the newest keys: %v, want backup/keys-older", err)
	}
}

func TestSwappedFoldersAreRefused(t *testing.T) {
	b := newBackup(t)
	if err := b.Run(t.Context(), silent); err != nil {
		t.Fatal(err)
	}

	for want, folders := range map[string][2]string{
		"backup/has-keys":   {b.KeysDir, b.DataBackupDir},
		"backup/has-record": {t.TempDir(), b.DataBackupDir},
	} {
		swapped := Backup{DataDir: b.DataDir, DataBackupDir: folders[0], KeysDir: folders[1]}
		if err := swapped.Run(t.Context(), silent); decider.CodeOf(err) != want {
			t.Errorf("backup = %v, want %s", err, want)
		}
	}

	err := Restore{DataBackupDir: b.KeysDir, KeysDir: b.DataBackupDir, DataDir: b.DataDir}.
		Drill(t.Context(), silent, "test")
	if decider.CodeOf(err) != "backup/has-keys" {
		t.Errorf("drill = %v, want backup/has-keys", err)
	}
}

func TestBackup_RefusesCopyOfStandby(t *testing.T) {
	b := newBackup(t)
	if err := os.WriteFile(filepath.Join(b.DataDir, "standby-copy"), nil, 0o600); err != nil {
		t.Fatal(err)
	}

	if err := b.Run(t.Context(), silent); decider.CodeOf(err) != "folder/standby-copy" {
		t.Errorf("backup = %v, want folder/standby-copy", err)
	}
}

// installation returns a backup into the folders of b, from a new data folder with this signing key.
func installation(t *testing.T, b Backup, key string) Backup {
	t.Helper()

	b.DataDir = newBackup(t).DataDir
	if err := os.WriteFile(filepath.Join(b.DataDir, signingKeyPath), signingKeys()[key], 0o600); err != nil {
		t.Fatal(err)
	}
	return b
}

// addBackupOf adds a backup with a signing key to both folders, as an earlier version did, and returns its name.
func addBackupOf(t *testing.T, b Backup, key string, daysAgo int, commits uint64) string {
	t.Helper()

	at := time.Now().AddDate(0, 0, -daysAgo)
	name := addLists(t, b, at, 0, commits)
	file := backupstore.File{Path: signingKeyPath, SHA256: fmt.Sprintf("%x", sha256.Sum256(signingKeys()[key]))}
	keys := backupstore.List{Name: name, TakenAt: at, Files: []backupstore.File{file}}
	err := errors.Join(os.Remove(filepath.Join(b.KeysDir, name+".json")), backupstore.Read(b.KeysDir).Finish(keys))
	if err != nil {
		t.Fatal(err)
	}
	return name
}

func TestBackup_RefusesFoldersOfAnotherInstallation(t *testing.T) {
	for _, test := range []struct {
		name, key string
		commits   uint64
		want      string
	}{
		{"a new installation on a replaced disk", "new", 10, "backup/other-installation"},
		{"the same installation, restored", "old", 10, ""},
		{"an installation that never recorded anything", "new", 0, ""},
	} {
		b := newBackup(t)
		name := addBackupOf(t, b, "old", 1, test.commits)
		b = installation(t, b, test.key)
		noteRestore(t, b, name)

		err := b.Run(t.Context(), silent)
		if decider.CodeOf(err) != test.want || test.want == "" && err != nil {
			t.Errorf("%s: backup = %v, want %q", test.name, err, test.want)
		}
	}
}

func TestRestore_SkipsKeysOfAnotherInstallation(t *testing.T) {
	b := newBackup(t)
	own := addBackupOf(t, b, "old", 2, 10)
	addBackupOf(t, b, "new", 1, 10)

	_, keys, err := Restore{DataBackupDir: b.DataBackupDir, KeysDir: b.KeysDir, Name: own}.selectArchives()
	if err != nil {
		t.Fatal(err)
	}
	if keys.info.Name != own {
		t.Errorf("keys = %s, want %s", keys.info.Name, own)
	}
}

func TestRestore_SaysHowToStartInstalledService(t *testing.T) {
	var out strings.Builder
	restore := Restore{DataDir: t.TempDir(), IsInstalled: true}
	if err := restore.start(t.Context(), &terminal.Terminal{Out: &out}); err != nil {
		t.Fatal(err)
	}
	if want := "systemctl enable --now tavolo"; !strings.Contains(out.String(), want) {
		t.Errorf("next step = %q, want %q in it", out.String(), want)
	}
}

// noteRestore lets a folder without a log follow a backup that had one.
func noteRestore(t *testing.T, b Backup, newest string) {
	t.Helper()
	if err := (monitor.Restored{At: time.Now(), Newest: newest}).Write(b.DataDir); err != nil {
		t.Fatal(err)
	}
}

// The folder of an unmounted disk is still there, but empty and on the disk below it.
func TestBackup_RefusesEmptyMountPoint(t *testing.T) {
	b := newBackup(t)
	note := func(mount string) {
		text := fmt.Sprintf(`{"record":%q,"mounts":{%[1]q:%q}}`, b.DataBackupDir, mount)
		dir := filepath.Join(b.DataDir, monitor.StatusFolder)
		if err := errors.Join(os.MkdirAll(dir, 0o700), os.WriteFile(dir+"/backup-folders", []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}

	note(b.DataBackupDir)
	if err := b.Run(t.Context(), silent); decider.CodeOf(err) != "backup/disk-missing" {
		t.Errorf("backup into a former mount point = %v, want backup/disk-missing", err)
	}

	note(monitor.MountPoint(b.DataBackupDir))
	if err := b.Run(t.Context(), silent); err != nil {
		t.Errorf("backup onto a new disk at the same place = %v, want success", err)
	}
}
