package monitor

import (
	"encoding/json"
	"time"

	"tavolo/cmd/tavolo/backups/backupstore"
)

// RestoreStep says how far the restore of one department has come.
type RestoreStep string

const (
	// RestoreBegun means that the department's stores may not fit each other. No start and no backup accepts them.
	RestoreBegun RestoreStep = "begun"
	// RestoreInPlace lets the next start accept that this log does not continue its checkpoint.
	RestoreInPlace RestoreStep = "in-place"
	// RestoreRecorded means that the log states the restore.
	RestoreRecorded RestoreStep = "recorded"
)

// RestoredDepartment is like Restored, but excuses no loss of another department.
type RestoredDepartment struct {
	At      time.Time   `json:"at"`
	Newest  string      `json:"newest"`
	Commits uint64      `json:"commits"`
	Step    RestoreStep `json:"step"`
}

// Supersedes reports whether a backup was made before the restore.
func (r RestoredDepartment) Supersedes(list backupstore.List) bool {
	return Restored{At: r.At, Newest: r.Newest}.Supersedes(list)
}

// Write stores the note beside those of the other departments.
func (r RestoredDepartment) Write(dataDir, workspace string) error {
	departments := ReadRestoredDepartments(dataDir)
	departments[workspace] = r
	return departmentsFile.writeJSON(dataDir, departments)
}

// RestoredDepartments has the last `tavolo restore --department` of each workspace.
type RestoredDepartments map[string]RestoredDepartment

// ReadRestoredDepartments never returns nil.
func ReadRestoredDepartments(dataDir string) (departments RestoredDepartments) {
	if json.Unmarshal([]byte(departmentsFile.read(dataDir)), &departments) != nil || departments == nil {
		return RestoredDepartments{}
	}
	return departments
}

// NoteDepartmentsRecorded moves every restore to RestoreRecorded.
func NoteDepartmentsRecorded(dataDir string) error {
	for workspace, restored := range ReadRestoredDepartments(dataDir) {
		if restored.Step == RestoreRecorded {
			continue
		}

		restored.Step = RestoreRecorded
		if err := restored.Write(dataDir, workspace); err != nil {
			return err
		}
	}
	return nil
}

// ForgetRestores removes an erased department from the notes of restores, which would make a start miss its log.
func ForgetRestores(dataDir, workspace string) error {
	if restored := ReadRestored(dataDir); restored.Logs[workspace] > 0 {
		delete(restored.Logs, workspace)
		if err := restored.Write(dataDir); err != nil {
			return err
		}
	}

	departments := ReadRestoredDepartments(dataDir)
	if _, wasRestored := departments[workspace]; !wasRestored {
		return nil
	}
	delete(departments, workspace)
	return departmentsFile.writeJSON(dataDir, departments)
}
