package operations

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/terminal"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

// The server records items without a pause while backups run. The restored record must have every item that was
// acknowledged before the first backup began, with its title.
func TestBackupDuringWritesHasAcknowledgedCommands(t *testing.T) {
	t.Parallel()

	data, record, keys, restored := BackupFolders(t)
	cmd, base := Serve(t, "--data", data, "--listen", "127.0.0.1:0", "--demo")
	operator := OperatorClient(t, data)
	title := func(n int64) string { return fmt.Sprint("Proposta numero ", n) }
	var proposed atomic.Int64

	propose := func() bool {
		n := proposed.Load() + 1
		command := &commandv1.ProposeItem{Workspace: DSM, Item: fmt.Sprint(Orari, ":p", n), Title: ClearText(title(n))}
		refusal, ok := Call(operator, base, command, &commandv1.Receipt{})
		if ok {
			proposed.Store(n)
		} else {
			t.Errorf("proposal %d failed with %q, want a receipt", n, refusal)
		}
		return ok
	}

	for range 20 {
		propose()
	}

	stop := make(chan struct{})
	var writing sync.WaitGroup

	writing.Go(func() {
		for propose() {
			select {
			case <-stop:
				return
			default:
			}
		}
	})

	acknowledged := proposed.Load()
	for range 3 { // several start within one second, after which a backup is named
		ExpectCommand(t, 0, "", "backup", "--data", data, "--to", record, "--keys-to", keys)
	}

	close(stop)
	writing.Wait()

	restore := []string{"restore", "--from", record, "--keys-from", keys, "--data"}
	ExpectCommand(t, terminal.ExitRefused, "backup/folder-not-empty", append(restore, data, "--replacement")...)
	ExpectCommand(t, 0, "", append(restore, restored, "--drill")...)

	if left, _ := filepath.Glob(restored + "*"); len(left) > 0 {
		t.Errorf("the drill left %v, want nothing", left)
	}

	propose()
	_ = cmd.Process.Signal(os.Interrupt)
	_ = cmd.Wait()

	if err := os.CopyFS(
		filepath.Join(restored, datadir.CheckpointsFolder), os.DirFS(filepath.Join(data, datadir.CheckpointsFolder)),
	); err != nil {
		t.Fatal(err)
	}

	// Items that were signed after the backup are missing. The restore says so, and the start accepts it.
	ExpectCommand(t, 0, "The record will say so", append(restore, restored, "--replacement")...)

	_, base = Serve(t, "--data", restored, "--listen", "127.0.0.1:0")

	_, findings := RunCommand(t, "doctor", "--data", restored)
	ExpectTexts(t, "doctor after a restore", findings, "The last backup was on", "!no backup")

	view := &apiv1.InitiativeView{}
	MustCall(t, OperatorClient(t, restored), base, &apiv1.GetInitiativeRequest{Workspace: DSM, Initiative: Orari}, view)

	initiative := view.String()
	for n := int64(1); n <= acknowledged; n++ {
		if !regexp.MustCompile(title(n) + `\b`).MatchString(initiative) {
			t.Fatalf("%q was acknowledged before the backup and is not in it", title(n))
		}
	}
}

// A damaged backup is refused as a whole, and so is a folder for the keys inside the folder for the record.
func TestRestore_RefusesDamagedBackup(t *testing.T) {
	t.Parallel()

	data, record, keys, restored := BackupFolders(t)
	cmd, _ := Serve(t, "--data", data, "--listen", "127.0.0.1:0", "--demo")
	_ = cmd.Process.Signal(os.Interrupt)
	_ = cmd.Wait()

	expectRefusal := func(code string, args ...string) {
		t.Helper()
		ExpectCommand(t, terminal.ExitRefused, code, args...)
	}

	expectRefusal("backup/same-place", "backup", "--data", data, "--to", record, "--keys-to",
		filepath.Join(record, "keys"))
	expectRefusal("backup/none", "restore", "--from", record, "--keys-from", keys, "--data", restored)

	const earlierKEK = datadir.KEKFile + "-2026-12-01"
	if err := os.WriteFile(filepath.Join(data, earlierKEK), nil, 0o600); err != nil {
		t.Fatal(err)
	}

	// An answer that does not open.
	answers := filepath.Join(data, datadir.AnswersFolder, DSM, "csm:q1")
	if err := errors.Join(os.MkdirAll(answers, 0o700),
		os.WriteFile(filepath.Join(answers, "old"), make([]byte, 100), 0o600)); err != nil {
		t.Fatal(err)
	}
	ExpectCommand(t, 0, "", "backup", "--data", data, "--to", record, "--keys-to", keys)
	if _, err := os.Stat(filepath.Join(data, datadir.BallotsFolder, "votes.db")); err != nil {
		t.Fatal(err)
	}

	// Together with the ballots, the keys of secret votes would reveal who voted how.
	for _, folder := range []string{record, keys} {
		lists, err := backupstore.Read(folder).Lists()
		if err != nil || len(lists) != 1 || len(lists[0].Files) == 0 {
			t.Fatalf("backups in %s = %v, %v; want one with files", folder, lists, err)
		}
		for _, f := range lists[0].Files {
			if strings.HasPrefix(f.Path, datadir.BallotsFolder) || strings.Contains(f.Path, "votes") {
				t.Errorf("%s is in a backup", f.Path)
			}
		}
	}

	lists, err := backupstore.Read(keys).Lists()
	if err != nil || !slices.ContainsFunc(lists[0].Files, func(f backupstore.File) bool { return f.Path == earlierKEK }) {
		t.Errorf("the backup of the keys lacks an earlier KEK: %v, %v", lists, err)
	}

	expectRefusal("backup/answers-damaged", "restore", "--from", record, "--keys-from", keys, "--data", restored, "--drill")
	ExpectCommand(t, 0, "",
		"restore", "--from", record, "--keys-from", keys, "--data", restored, "--without-answers", "--drill")

	blocks := 0
	err = filepath.WalkDir(filepath.Join(record, "parts"), func(path string, d os.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		if err == nil && bytes.Contains(content, []byte("log."+DSM)) && len(content) > 4096 {
			blocks++
			content[len(content)/2] ^= 1
			err = os.WriteFile(path, content, 0o600)
		}
		return err
	})
	if err != nil || blocks == 0 {
		t.Fatalf("damaged %d blocks of the log, %v; want at least one", blocks, err)
	}

	expectRefusal("backup/damaged", "restore", "--from", record, "--keys-from", keys, "--data", restored, "--replacement")
	if left, err := os.ReadDir(restored); err != nil || len(left) > 0 {
		t.Errorf("a refused restore left %v, %v; want nothing", left, err)
	}
}

// A nightly backup fails because its disk is full of other files. The status page and the e-mail say so the same night.
func TestBackup_NotesFailure(t *testing.T) {
	t.Parallel()

	data, _, keys, _ := BackupFolders(t)
	if err := os.MkdirAll(filepath.Join(data, datadir.FilesFolder), 0o700); err != nil {
		t.Fatal(err)
	}

	// /dev/null is no folder, so nothing can be written below it.
	ExpectCommand(t, terminal.ExitFailed, "/dev/null",
		"backup", "--data", data, "--to", "/dev/null/record", "--keys-to", keys)
	if monitor.LastFailedBackup.ReadTime(data).IsZero() {
		t.Error("the failed backup is not noted for the status page")
	}
}
