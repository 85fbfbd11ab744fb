package monitor

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog/logproof"
)

// UndecidedRestore notes that a script restored a data folder without saying whether it replaces the original. The
// folder is a test copy, which its first start may turn into the replacement. Each folder has a complete note, because
// a service that runs separately may not see the others' folders.
type UndecidedRestore struct {
	Restored      Restored      `json:"restored"`
	DataBackupDir string        `json:"record"`
	KeysDir       string        `json:"keys"`
	Former        FormerFolders `json:"former,omitempty"`
	// Services names those of AddressedServices whose data the folder has.
	Services []string `json:"services"`
	// OriginalDir is the folder's own path if the original had no public address and ran there. It is a path, so that
	// it does not hold for a copy of the folder.
	OriginalDir string `json:"original,omitempty"`
}

// ReadUndecidedRestore finds nothing once a server has run in the folder, even one that did not know the note.
func ReadUndecidedRestore(dataDir string) (note UndecidedRestore, found bool) {
	if !IsTestCopy(dataDir) || HasServed(dataDir) || json.Unmarshal([]byte(UndecidedFile.read(dataDir)), &note) != nil {
		return UndecidedRestore{}, false
	}
	return note, true
}

// Write stores the note in a data folder.
func (u UndecidedRestore) Write(dataDir string) error { return UndecidedFile.writeJSON(dataDir, u) }

// Replaces reports whether a start under publicURL stands for the original. isInstalled is set if dataDir belongs to
// the installed service.
func (u UndecidedRestore) Replaces(dataDir, publicURL string, isInstalled bool) bool {
	if HasPublicHome(dataDir) {
		return ReadHome(dataDir) == Address(publicURL)
	}
	return isInstalled || u.isInOriginalDir(dataDir)
}

func (u UndecidedRestore) isInOriginalDir(dataDir string) bool {
	return u.OriginalDir != "" && localfile.IsSame(u.OriginalDir, dataDir)
}

// HasServed reports whether a server has started in a data folder since it was created or restored.
func HasServed(dataDir string) bool { return LastServerRun.read(dataDir) != "" }

// TestCopyWarning says that a folder is a test copy, and what turns it into the replacement.
func TestCopyWarning(dataDir string) *decider.Refusal {
	switch note, isUndecided := ReadUndecidedRestore(dataDir); {
	case isUndecided && HasPublicHome(dataDir):
		return decider.Refuse("upkeep/restore-awaits-address", "home", ReadHome(dataDir))
	case note.isInOriginalDir(dataDir):
		return decider.Refuse("upkeep/restore-awaits-start")
	}
	return decider.Refuse("upkeep/test-copy")
}

// SaveTestCopy returns a function that puts back the status files that a takeover changes.
func SaveTestCopy(dataDir string) (putBack func() error) {
	files := []StatusFile{TestCopy, LastBackup, backupFolders, formerFolders}
	texts := map[StatusFile]string{}
	for _, file := range files {
		texts[file] = file.read(dataDir)
	}

	return func() (err error) {
		for _, file := range files {
			if texts[file] == "" {
				err = errors.Join(err, file.Remove(dataDir))
			} else {
				err = errors.Join(err, file.write(dataDir, texts[file]+"\n"))
			}
		}
		return err
	}
}

// NoteStart makes final what the start of the services has decided.
func NoteStart(dataDir string) (err error) {
	if !IsTestCopy(dataDir) || HasServed(dataDir) {
		err = UndecidedFile.Remove(dataDir)
	}
	return errors.Join(err, markCheckpoints(dataDir))
}

// markCheckpoints notes beside the checkpoints whether a test copy signs them. A copy has the original's signing key,
// and a script that renews the copy removes everything but its checkpoints.
func markCheckpoints(dataDir string) error {
	mark := checkpointsMark(dataDir)
	note, _ := ReadUndecidedRestore(dataDir)
	switch {
	case !IsTestCopy(dataDir):
		return os.RemoveAll(mark)
	case note.isInOriginalDir(dataDir), localfile.Exists(mark), !localfile.Exists(filepath.Dir(mark)):
		return nil
	}
	return logproof.WriteWhole(mark, TestCopy.read(dataDir)+"\n")
}

// HasCheckpointsOfTestCopy reports whether a test copy was the last to sign in a data folder.
func HasCheckpointsOfTestCopy(dataDir string) bool { return localfile.Exists(checkpointsMark(dataDir)) }

func checkpointsMark(dataDir string) string {
	return filepath.Join(dataDir, datadir.CheckpointsFolder, string(TestCopy))
}
