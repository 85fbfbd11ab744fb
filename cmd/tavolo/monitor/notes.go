package monitor

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"time"

	"tavolo/cmd/tavolo/localfile"
	"tavolo/pkg/eventlog/logproof"
)

// StatusFile is the name of a small file in the data folder that holds one fact, such as the time of the last backup.
// The status page and the next start read these files. Backups include only the BackedUpFiles.
type StatusFile string

// The status files.
const (
	// LastBackup holds the time of the last successful backup.
	LastBackup StatusFile = "backup"
	// LastFailedBackup holds the time of the last failed backup.
	LastFailedBackup StatusFile = "backup-failed"
	// LastDrill holds the time of the last successful test restore.
	LastDrill StatusFile = "drill"
	// LastFailedDrill holds the time at which a test restore of the newest backup failed, until one succeeds.
	LastFailedDrill StatusFile = "drill-failed"
	// Demo holds the time at which the folder was first started with --demo.
	Demo StatusFile = "demo"
	// EnglishDemo holds the same time, if that demo is in English.
	EnglishDemo StatusFile = "demo-english"
	// HomeFile holds the address under which the installation may send e-mail and webhooks.
	HomeFile StatusFile = "address"
	// TestCopy holds the time of a restore that the operator has not confirmed as the replacement of the original.
	TestCopy StatusFile = "test-copy"
	// RefusedStartFile holds a RefusedStart, as JSON.
	RefusedStartFile StatusFile = "refused-start"
	// LastServerRun holds the time at which a server last ran in the folder. It is updated every hour.
	LastServerRun StatusFile = "running"

	// IgnoredClockJump names the file that records a jump of the system clock while the server ignores that jump. The
	// file contains the time that the clock jumped to.
	IgnoredClockJump StatusFile = "clock-jump"
	// SettingsFile holds the Settings, as JSON.
	SettingsFile StatusFile = "settings"

	// backupFolders holds the BackupFolders, as JSON.
	backupFolders StatusFile = "backup-folders"
	// formerFolders holds the FormerFolders, as JSON.
	formerFolders StatusFile = "former-backup-folders"
	// restoredFile holds the last Restored, as JSON.
	restoredFile StatusFile = "restored"
	// departmentsFile holds the RestoredDepartments, as JSON.
	departmentsFile StatusFile = "restored-departments"
	// undecidedFile marks a restore without --replacement, by 2.0.0 or earlier, on which no server has started.
	undecidedFile StatusFile = "undecided-restore"
	// freeSpaceFile names the file that lists the free disk space of recent days.
	freeSpaceFile StatusFile = "disk"
	// sentAlerts holds when each problem was last e-mailed to the operator.
	sentAlerts StatusFile = "alerts"
)

// BackedUpFiles are the status files that belong to the data, and not to the machine.
var BackedUpFiles = []StatusFile{SettingsFile, HomeFile, VersionFile, GivenUpFile, EnglishDemo}

// StatusFolder is the subfolder of the data folder that holds the status files.
const StatusFolder = "upkeep"

// WriteTime stores a time in the status file.
func (file StatusFile) WriteTime(dataDir string, at time.Time) error {
	return file.write(dataDir, at.UTC().Format(time.RFC3339Nano)+"\n")
}

// ReadTime returns the time that WriteTime stored, or zero if there is none.
func (file StatusFile) ReadTime(dataDir string) time.Time {
	storedTime, _ := time.Parse(time.RFC3339, file.read(dataDir))
	return storedTime
}

// Remove deletes the status file, if it exists.
func (file StatusFile) Remove(dataDir string) error {
	return os.RemoveAll(filepath.Join(dataDir, StatusFolder, string(file)))
}

// readJSON returns the zero value if the file is missing or damaged.
func (file StatusFile) readJSON[T any](dataDir string) T {
	var value, zero T
	if json.Unmarshal([]byte(file.read(dataDir)), &value) != nil {
		return zero
	}
	return value
}

func (file StatusFile) writeJSON(dataDir string, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return file.write(dataDir, string(text)+"\n")
}

func (file StatusFile) write(dataDir, text string) error {
	dir := filepath.Join(dataDir, StatusFolder)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	if err := logproof.WriteWhole(filepath.Join(dir, string(file)), text); err != nil {
		return err
	}

	return localfile.InheritOwner(dir, dataDir)
}

func (file StatusFile) read(dataDir string) string {
	text, _ := os.ReadFile(filepath.Join(dataDir, StatusFolder, string(file)))
	return strings.TrimSpace(string(text))
}
