package operations

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"tavolo/cmd/tavolo/backups"
	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/privacy/erasurelist"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

// An operator at a terminal goes back to a backup while Tavolo runs, and types nothing but answers.
func TestRestore_AsksStopsReplacesAndStarts(t *testing.T) {
	t.Parallel()

	o := beginOperation(t, 1)
	only := o.hosts[0]
	note := o.add("paragraph erased")
	o.backUp()
	o.backUp()
	o.erase(note)

	var systemctl []string
	restore := func(answers string) (string, error) {
		var out strings.Builder
		err := backups.Restore{
			DataDir: only.front.data, DataBackupDir: t.TempDir(), KeysDir: o.keysDir, IsInstalled: true,
			Systemctl: func(_ context.Context, args ...string) error {
				if systemctl = append(systemctl, args[0]); args[0] == "stop" {
					only.front.stop()
				} else {
					only.front.start().await(readyText)
				}
				return nil
			},
		}.Run(t.Context(), &terminal.Terminal{Out: &out, Err: &out, In: bufio.NewReader(strings.NewReader(answers))})
		return out.String(), err
	}

	if printed, err := restore(o.recordDir + "\n\nyes\nno\n"); err == nil || len(systemctl) > 0 {
		t.Fatalf("a declined restore = %v, with systemctl %v; want nothing done:\n%s", err, systemctl, printed)
	}

	printed, err := restore(o.recordDir + "\n7\n2\n\nyes\nyes\nyes\n")
	if err != nil || !slices.Equal(systemctl, []string{"stop", "enable"}) {
		t.Fatalf("restore = %v, with systemctl %v; want it to stop and start Tavolo:\n%s", err, systemctl, printed)
	}
	t.Log(printed)
	ExpectTexts(t, "restore", printed, "2  "+o.backups[0].name, "passed", "no such backup", "It lacks", "The earlier data are in")

	o.operator = OperatorClient(t, only.front.data)
	o.continueAfterRestore(o.backups[0])
	ExpectTexts(t, "doctor", fmt.Sprint(only.run("doctor")), "has the data from before a restore")
	only.expect(0, "begins a new line", o.nightlyJob()...)

	// The restore has accepted one loss, and not the next.
	only.front.stop()
	o.rename(filepath.Join(only.front.data, datadir.LogFolder, "jetstream"), filepath.Join(only.dir, "aside"))
	only.front.start().await("folder/log-missing")
}

// backUpExample imports minutes into data, and makes a backup.
func backUpExample(t *testing.T, file, data, record, keys string, flags ...string) (status int, printed string) {
	t.Helper()
	ExpectCommand(t, 0, "", "import", "--data", data, "../../examples/"+file)
	return RunCommand(t, append([]string{"backup", "--data", data, "--to", record, "--keys-to", keys}, flags...)...)
}

const firstExample, secondExample = "1-apertura-del-sabato.yaml", "2-trasporto.yaml"

// Earlier versions signed no backup, so the check hashes the backup's log.
func TestBackup_RefusesRecordThatBranchedOff(t *testing.T) {
	t.Parallel()

	data, record, keys, branch := BackupFolders(t)
	ExpectCommand(t, 0, "", "import", "--data", data, "../../examples/"+firstExample)
	NewLauncher(t).MustRun("cp", "-a", data, branch)
	backUpExample(t, secondExample, data, record, keys)

	expectRefusal := func(kind string) {
		if status, printed := backUpExample(t, secondExample, branch, record, keys); !strings.Contains(printed, "does-not-continue") {
			t.Errorf("backup of an equally long branch after %s = %d, %s; want backup/does-not-continue", kind, status, printed)
		}
	}
	expectRefusal("a signed backup")

	for _, dir := range []string{record, keys} {
		lists, _ := filepath.Glob(filepath.Join(dir, "*.json"))
		WriteFile(t, lists[0], []byte(strings.Replace(string(ReadFile(t, lists[0])), `"checkpoints"`, `"unknown"`, 1)))
	}
	expectRefusal("an unsigned backup")
}

// A test copy may run under the original's address, and its nightly job may run before its first start.
func TestRestore_TestCopyTakesOverOnlyOnRequest(t *testing.T) {
	t.Parallel()

	data, record, keys, restored := BackupFolders(t)
	backUpExample(t, firstExample, data, record, keys)
	backUpExample(t, secondExample, data, record, keys)
	listFolders := func() (paths []string) {
		for _, pattern := range []string{"/*", "/parts/*/*"} {
			inRecord, _ := filepath.Glob(record + pattern)
			inKeys, _ := filepath.Glob(keys + pattern)
			paths = slices.Concat(paths, inRecord, inKeys)
		}
		return paths
	}
	before := listFolders()

	names, _ := backupstore.Read(record).Names()
	restore := []string{"restore", "--from", record, "--keys-from", keys, "--data", restored}
	ExpectCommand(t, 0, "are a test copy", append(restore, "--backup", names[0], "--replacement=false")...)
	ExpectCommand(t, terminal.ExitFailed, "are a test copy", "doctor", "--data", restored)
	ExpectCommand(t, 0, "", append(restore, "--drill")...)

	_, printed := backUpExample(t, secondExample, restored, record, keys, "--keep", "1")
	ExpectTexts(t, "the copy's nightly job", printed, "backup/test-copy")
	if after := listFolders(); !slices.Equal(after, before) {
		t.Errorf("the original's folders = %v, want %v", after, before)
	}

	ExpectCommand(t, 0, "replace the original", append(restore, "--take-over")...)
	ExpectCommand(t, terminal.ExitRefused, "is not a test copy", append(restore, "--take-over")...)
	_, printed = backUpExample(t, firstExample, restored, record, keys)
	ExpectTexts(t, "backup of the replacement", printed, "begins a new line")
}

// An operator in a hurry answers wrongly, or kills the restore after it has moved the data aside.
func TestRestore_LosesNoErasureToSlipAtTerminal(t *testing.T) {
	t.Parallel()

	data, record, keys, copied := BackupFolders(t)
	backUpExample(t, firstExample, data, record, keys)
	restore := func(dir, answers string) error {
		return backups.Restore{DataDir: dir, DataBackupDir: record, KeysDir: keys}.Run(t.Context(),
			&terminal.Terminal{Out: io.Discard, Err: io.Discard, In: bufio.NewReader(strings.NewReader("\n" + answers))})
	}
	eraseSomeone := func(dir string) {
		WriteFile(t, monitor.ErasureList(dir), []byte(`{"account":"someone"}`+"\n"))
	}
	expectErasure := func(what, dir, answers string, want bool) {
		t.Helper()
		err := restore(dir, answers)
		if list, _ := erasurelist.Read(monitor.ErasureList(dir)); err != nil || list.HasAccount("", "someone") != want {
			t.Errorf("%s: restore = %v, erased = %t; want %t", what, err, !want, want)
		}
	}

	message, _ := terminal.DescribeError(cmp.Or(restore(data, "no\nyes\n"), errors.New("success")))
	ExpectTexts(t, "a test copy in the original's place", message, "holds the original")

	for answer, want := range map[string]bool{"yes": true, "no": false} {
		expectErasure("a test copy", copied+answer, "no\n", false)
		eraseSomeone(copied + answer)
		expectErasure("a used test copy, and "+answer, copied+answer, "yes\nyes\n"+answer+"\n", want)
	}

	eraseSomeone(data)
	aside := filepath.Join(copied, monitor.ReplacedPrefix+"1")
	if err := errors.Join(os.Mkdir(copied, 0o700), os.Rename(data, aside)); err != nil {
		t.Fatal(err)
	}
	expectErasure("after a killed restore", copied, "yes\n", true)

	if err := os.Mkdir(filepath.Join(copied, monitor.RestoringPrefix+"1"), 0o700); err != nil {
		t.Fatal(err)
	}
	_, findings := RunCommand(t, "doctor", "--data", copied)
	ExpectTexts(t, "doctor", findings, "restore that has not finished")
}

// After a snapshot the checkpoints show no loss. The entry must also precede what a command records before any start.
func TestRestore_AlwaysBeginsNewLineOfFeedIDs(t *testing.T) {
	t.Parallel()

	data, record, keys, restored := BackupFolders(t)
	backUpExample(t, firstExample, data, record, keys)
	NewLauncher(t).MustRun("mkdir", restored)
	NewLauncher(t).MustRun("cp", "-a", filepath.Join(data, datadir.CheckpointsFolder), restored)
	ExpectCommand(t, 0, "", "restore", "--from", record, "--keys-from", keys, "--data", restored, "--replacement")
	ExpectCommand(t, 0, "", "import", "--data", restored, "../../examples/"+secondExample)
	server, _ := Serve(t, "--data", restored, "--listen", "127.0.0.1:0")
	_ = server.Process.Signal(os.Interrupt)
	_ = server.Wait()

	lists, _ := backupstore.Read(record).Lists()
	entries := RestoreEntries(t, restored)
	if len(entries) != 1 || entries[0].Line == "" || entries[0].Kept != lists[0].Commits() {
		t.Errorf("entries about the restore = %v, want one with a line, after %d commits", entries, lists[0].Commits())
	}
}

func TestLogEmptiedWhileRunningStopsRecording(t *testing.T) {
	t.Parallel()

	data, _, _, _ := BackupFolders(t)
	ExpectCommand(t, 0, "", "import", "--data", data, "../../examples/"+firstExample)
	_, base := Serve(t, "--data", data, "--listen", "127.0.0.1:0")
	NewLauncher(t).MustRun("find", filepath.Join(data, datadir.LogFolder), "-name", "*.blk", "-delete")

	const warning = "files of the record are missing"
	Until(t, "the doctor reports the loss", func() bool {
		_, findings := RunCommand(t, "doctor", "--data", data)
		return strings.Contains(findings, warning)
	})
	code, _ := Call(OperatorClient(t, data), base, &commandv1.ProposeItem{
		Workspace: DSM, Item: Orari + ":perso", Title: ClearText("Perso"),
	}, &commandv1.Receipt{})
	ExpectCode(t, "a command without the files", code, "eventlog/files-gone")
}

func TestBackup_PrunesOnlyAfterPassedDrill(t *testing.T) {
	t.Parallel()

	data, record, keys, _ := BackupFolders(t)
	backUpExample(t, firstExample, data, record, keys)
	expectBackups := func(want int) {
		t.Helper()
		if names, err := backupstore.Read(keys).Names(); len(names) != want {
			t.Errorf("backups of the keys = %v, %v; want %d", names, err, want)
		}
	}

	unreadableAnswer := WriteFile(t, filepath.Join(data, datadir.AnswersFolder, DSM, "csm:q1", "old"), make([]byte, 100))
	if status, printed := backUpExample(t, firstExample, data, record, keys, "--keep", "1"); status == 0 {
		t.Errorf("a backup that cannot be restored succeeded: %s", printed)
	}
	expectBackups(2)

	// An unreadable list blocks neither the next backup nor the pruning.
	lists, _ := filepath.Glob(filepath.Join(record, "*.json"))
	WriteFile(t, lists[1], []byte("{"))
	ExpectCommand(t, terminal.ExitRefused, "backup/damaged", "restore", "--from", record, "--keys-from", keys, "--data", data, "--drill")
	if err := os.Remove(unreadableAnswer); err != nil {
		t.Fatal(err)
	}

	_, printed := backUpExample(t, firstExample, data, record, keys, "--keep", "1")
	ExpectTexts(t, "backup", printed, "no longer used", "can be restored", "Older backups removed")
	expectBackups(1)
}

// Earlier versions backed up a folder whose log was emptied.
func TestRestore_RefusesBackupWithoutRecord(t *testing.T) {
	t.Parallel()

	data, record, keys, restored := BackupFolders(t)
	NewLauncher(t).Start(data, "--demo").Stop()
	backUpExample(t, firstExample, data, record, keys)

	lists, err := backupstore.Read(record).Lists()
	if err != nil {
		t.Fatal(err)
	}
	list := lists[0]
	list.Logs, list.Files = nil, slices.DeleteFunc(list.Files, func(f backupstore.File) bool { return strings.HasPrefix(f.Path, "log/") })
	if err := errors.Join(os.Remove(filepath.Join(record, list.Name+".json")), backupstore.Read(record).Finish(list)); err != nil {
		t.Fatal(err)
	}

	ExpectCommand(t, terminal.ExitRefused, "backup/without-record",
		"restore", "--from", record, "--keys-from", keys, "--data", restored, "--replacement")
}
