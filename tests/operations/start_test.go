package operations

import (
	"os"
	"path/filepath"
	"testing"

	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/terminal"
	. "tavolo/tests/systemtest"
)

func TestStart_ComparesWithNewestBackup(t *testing.T) {
	t.Parallel()

	data, record, keys, snapshot := BackupFolders(t)
	backUpExample(t, firstExample, data, record, keys)
	NewLauncher(t).MustRun("cp", "-a", data, snapshot)
	backUpExample(t, secondExample, data, record, keys)

	only := installOne(t, ProgramPath(t))[0]
	only.settings = append(only.settings, "TAVOLO_RECORD_BACKUP="+record)
	const refusal = "folder/behind-backup"

	unmounted := only.front.start().await(refusal)
	ExpectTexts(t, "a start on an empty folder", unmounted.output.String(), "not mounted", "!/enter")
	only.front.stop()
	_, findings := RunCommand(t, "doctor", "--data", only.front.data)
	ExpectTexts(t, "doctor", findings, "not mounted", "!no backup")

	only.front.start("--data", data).await(readyText).stop()
	if err := os.RemoveAll(filepath.Join(data, monitor.StatusFolder)); err != nil { // the start must then read the log
		t.Fatal(err)
	}
	only.front.start("--data", data).await(readyText).stop()

	only.front.start("--data", snapshot).await(refusal).stop()
	only.front.start("--data", snapshot, "--accept-lost-log").await(readyText).stop()
	only.front.start("--data", snapshot).await(readyText).stop()
}

func TestStart_RefusesDataOfNewerVersion(t *testing.T) {
	t.Parallel()

	data, record, keys, restored := BackupFolders(t)
	backUpExample(t, firstExample, data, record, keys)
	before := monitor.ReadBackupFolders(data).Newest

	version := monitor.ReadVersion(data)
	version.Contract++
	if err := version.Write(data); err != nil {
		t.Fatal(err)
	}
	ExpectCommand(t, terminal.ExitRefused, "folder/newer-version", "serve", "--data", data, "--listen", "127.0.0.1:0")

	ExpectCommand(t, 0, "", "backup", "--data", data, "--to", record, "--keys-to", keys)
	restore := []string{"restore", "--from", record, "--keys-from", keys, "--data", restored}
	ExpectCommand(t, terminal.ExitRefused, "folder/newer-version", append(restore, "--drill")...)
	ExpectCommand(t, 0, "", append(restore, "--backup", before, "--replacement=false")...)
	ExpectCommand(t, 0, "", "roles", "--data", restored)
}
