package monitor

import (
	"encoding/json"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/ops/health"
)

// BackupFolders are the destinations of the last backup of a data folder, as they were after it. Earlier versions
// noted only the two paths.
type BackupFolders struct {
	DataBackupDir string `json:"record"`
	KeysDir       string `json:"keys"`
	// Source is the data folder itself, by which a copy of it can tell that these backups are another's.
	Source string `json:"source,omitempty"`
	// Newest is the name of that backup.
	Newest string `json:"newest,omitempty"`
	// Names has the backups in each folder, and Mounts the mount point of its disk.
	Names  map[string][]string `json:"names,omitempty"`
	Mounts map[string]string   `json:"mounts,omitempty"`
}

// ReadBackupFolders returns the backup destinations stored in a data folder, or the zero value if there are none.
func ReadBackupFolders(dataDir string) (folders BackupFolders) {
	_ = json.Unmarshal([]byte(backupFolders.read(dataDir)), &folders) // the next backup replaces a damaged file
	return folders
}

// NoteBackupFolders stores the present state of two destinations in a data folder.
func NoteBackupFolders(dataDir, dataBackupDir, keysDir, newest string) (err error) {
	folders := BackupFolders{
		DataBackupDir: dataBackupDir, KeysDir: keysDir, Newest: newest,
		Names: map[string][]string{}, Mounts: map[string]string{},
	}
	if folders.Source, err = filepath.Abs(dataDir); err != nil {
		return err
	}
	for _, dir := range []string{dataBackupDir, keysDir} {
		if folders.Names[dir], err = backupstore.Read(dir).Names(); err != nil {
			return err
		}
		folders.Mounts[dir] = MountPoint(dir)
	}

	return backupFolders.writeJSON(dataDir, folders)
}

// NoteBackupName records that this installation is about to finish a backup in the destinations. If the backup is killed
// before NoteBackupFolders, the checks then do not take it for that of another installation.
func NoteBackupName(dataDir, name string, destinations ...string) error {
	folders := ReadBackupFolders(dataDir)
	if folders.Names == nil {
		return nil
	}

	for _, dir := range destinations {
		if names := folders.Names[dir]; names != nil {
			folders.Names[dir] = append(names, name)
		}
	}
	return backupFolders.writeJSON(dataDir, folders)
}

// MountPoint returns the top folder of the disk that holds dir, or "" if dir does not exist.
func MountPoint(dir string) string {
	dir, err := filepath.EvalSymlinks(dir)
	if err != nil {
		return ""
	}

	for parent := filepath.Dir(dir); parent != dir && datadir.SameDisk(dir, parent); parent = filepath.Dir(dir) {
		dir = parent
	}
	return dir
}

// Restored notes that the operator deliberately went back to an earlier state of the record, with `tavolo restore` or
// by accepting a loss. The next backup may then begin a new line.
type Restored struct {
	At time.Time `json:"at"`
	// Newest is the name of the newest backup at that time. It helps where the clock was wrong.
	Newest string `json:"newest,omitempty"`
	// Logs has the number of restored commits of each workspace, until the first start has recorded what they lack.
	Logs map[string]uint64 `json:"logs,omitempty"`
}

// ReadRestored returns the note of the last restore, or the zero value if there is none.
func ReadRestored(dataDir string) Restored { return restoredFile.readJSON[Restored](dataDir) }

// Write stores the note in a data folder.
func (r Restored) Write(dataDir string) error { return restoredFile.writeJSON(dataDir, r) }

// Supersedes reports whether a backup was made before the restore.
func (r Restored) Supersedes(list backupstore.List) bool {
	return list.Name == r.Newest || list.TakenAt.Before(r.At)
}

// AcceptsLoss reports whether a start may go on although the log is shorter than its checkpoints. That holds only for
// the first start after a restore, and only if the log still has everything that was restored.
func (r Restored) AcceptsLoss(lastSeqs map[string]uint64) bool {
	for workspace, restoredCommits := range r.Logs {
		if lastSeqs[workspace] < restoredCommits {
			return false
		}
	}
	return len(r.Logs) > 0
}

// A network disk that is gone may never respond, so a look at the backup folders is limited in time, and so is the
// number of looks that hang.
const backupDiskTimeout, maxBackupInspections = 2 * time.Second, 32

var runningInspections atomic.Int32

func lookAtBackupDisk[T any](look func() T) (result T, responded bool) {
	results := make(chan T, 1)
	go func() {
		defer runningInspections.Add(-1)
		if runningInspections.Add(1) <= maxBackupInspections {
			results <- look()
		}
	}()

	select {
	case result = <-results:
		return result, true
	case <-time.After(backupDiskTimeout):
		return result, false
	}
}

func (m *Monitor) checkBackupFolders() []health.Matter {
	folders := ReadBackupFolders(m.Dir)
	if folders.DataBackupDir == "" {
		return nil
	}

	findings, responded := lookAtBackupDisk(func() []health.Matter { return m.inspectBackupFolders(folders) })
	if !responded {
		return problem("backup", decider.Refuse("upkeep/backup-gone", "folder", folders.DataBackupDir+", "+folders.KeysDir))
	}
	return findings
}

func (m *Monitor) inspectBackupFolders(folders BackupFolders) (findings []health.Matter) {
	for _, dir := range []string{folders.DataBackupDir, folders.KeysDir} {
		findings = append(findings, m.inspectBackupFolder(folders, dir)...)
	}

	if keys := backupstore.Read(folders.KeysDir); len(keys.Leftovers()) > 0 && !keys.IsBeingWritten() {
		findings = append(findings, advice("backup", "upkeep/backup-leftover", "folder", folders.KeysDir)...)
	}
	findings = append(findings, m.checkErasureCopy(folders.KeysDir)...)
	if datadir.SameDisk(folders.DataBackupDir, folders.KeysDir) && hasBackups(folders.KeysDir) { // not two empty mount points
		findings = append(findings, advice("backup", "upkeep/backup-one-disk")...)
	}
	return findings
}

func (m *Monitor) inspectBackupFolder(folders BackupFolders, dir string) (findings []health.Matter) {
	names, err := backupstore.Read(dir).Names()
	if errors.Is(err, fs.ErrPermission) {
		return advice("backup", "upkeep/backup-unseen", "folder", dir)
	}

	// Services on another machine may share the folder, and add and remove backups.
	noted := folders.Names[dir]
	hasOneWriter := noted != nil && m.Cluster == nil
	if len(names) == 0 || hasOneWriter && !slices.Contains(names, folders.Newest) {
		return problem("backup", decider.Refuse("upkeep/backup-gone", "folder", dir))
	}

	unknown := slices.IndexFunc(names, func(name string) bool { return !slices.Contains(noted, name) })
	if hasOneWriter && unknown >= 0 && !backupstore.Read(dir).IsBeingWritten() {
		findings = problem("backup", decider.Refuse("upkeep/backup-foreign", "folder", dir, "name", names[unknown]))
	}
	if datadir.SameDisk(dir, m.Dir) {
		return append(findings, problem("backup", decider.Refuse("upkeep/backup-beside-data", "folder", dir))...)
	}
	return append(findings, checkSpace("backup", dir)...)
}
