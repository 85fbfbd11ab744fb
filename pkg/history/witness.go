package history

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"tavolo/pkg/decider"
)

// A witness is another department, or any outsider, that stores the checkpoints of an installation. The installation
// then cannot alter its log unnoticed without also changing the witness's files:
//
//	DIR/<key>/<workspace>.txt             the public key and all stored checkpoints, as text for `tavolo verify`
//	DIR/<key>/<workspace>.other.txt       a history file with the same key that contradicts them, kept as evidence
//	DIR/<key>/<workspace>.before-….txt    the checkpoints from before a restore that the witness accepted
const checkpointSuffix, conflictSuffix, beforeRestoreInfix = ".txt", ".other.txt", ".before-"

// Kept describes the checkpoints that this installation stores as a witness for another installation's event log. They
// reveal if that log is rewritten.
type Kept struct {
	Workspace string
	// Newest is the last stored checkpoint.
	Newest Signed
	// File is the path of the file with all stored checkpoints.
	File string
	// Other is the path of a received file that contradicts the stored checkpoints, or "" if there is none.
	Other string
}

// Keep acts as a witness for another installation. It verifies that the history file in data continues the checkpoints
// stored in dir, and then adds the file's checkpoint to them. added is false if the file is outdated or has nothing
// new.
//
// If the file contradicts the stored checkpoints, Keep saves it as evidence and returns the error of Found.Begins. With
// startOver, which is for an announced restore from a backup, it archives the old checkpoints instead. Keep also
// returns the errors of Find, and CodeNotComparable for a file without hashes.
func Keep(dir string, data []byte, startOver bool) (kept Kept, added bool, err error) {
	received, err := Find(data, "")
	if err != nil {
		return kept, false, err
	}
	basePath, err := witnessBasePath(dir, received)
	if err != nil {
		return kept, false, err
	}

	checkpoint := received.Checkpoint
	kept = Kept{Workspace: checkpoint.Workspace, Newest: checkpoint, File: basePath + checkpointSuffix}
	storedText, err := os.ReadFile(kept.File)
	if errors.Is(err, fs.ErrNotExist) { // this is the first checkpoint of that log
		if err = os.MkdirAll(filepath.Dir(basePath), 0o700); err == nil {
			err = WriteWhole(kept.File, received.Key+"\n\n"+checkpoint.Text)
		}
		return kept, true, err
	}
	if err != nil {
		return kept, false, fmt.Errorf("history: read another installation's checkpoints: %w", err)
	}
	stored, err := Find(storedText, received.Key)
	if err != nil {
		return kept, false, err
	}

	newestStored := largestCheckpoint(stored.All)
	// An old file may be sent again. It cannot be verified against stored checkpoints that cover more commits.
	isOutdated := checkpoint.Size < newestStored.Size && checkpoint.At.Before(newestStored.At)
	toVerify := slices.DeleteFunc(stored.All, func(c Signed) bool { return isOutdated && c.Size > checkpoint.Size })

	conflict := received.BeginsWith(toVerify)
	evidencePath := basePath + conflictSuffix
	added = true
	switch {
	case conflict != nil && !startOver:
		kept.Newest, kept.Other = newestStored, evidencePath
		return kept, false, errors.Join(conflict, WriteWhole(evidencePath, string(data)))
	case conflict != nil: // start over
		archive := basePath + beforeRestoreInfix + checkpoint.At.Format("20060102T150405") + checkpointSuffix
		if err := os.Rename(kept.File, archive); err != nil {
			return kept, false, fmt.Errorf("history: archive another installation's checkpoints: %w", err)
		}
		storedText = []byte(received.Key + "\n")
	case isOutdated || checkpoint.Size == newestStored.Size:
		kept.Newest, added = newestStored, false
	}

	if added {
		if err := WriteWhole(kept.File, string(storedText)+"\n"+checkpoint.Text); err != nil {
			return kept, true, err
		}
	}

	// Only a newer file can show that the installation has returned to the stored record.
	isNewer := !isOutdated && isNewerThanFile(checkpoint, evidencePath)
	if isNewer || startOver {
		return kept, added, removeConflict(basePath)
	}
	if fileExists(evidencePath) {
		kept.Other = evidencePath
	}

	return kept, added, nil
}

// isNewerThanFile reports whether checkpoint was signed after the history file at path. It returns false if that file
// is missing or cannot be read.
func isNewerThanFile(checkpoint Signed, path string) bool {
	data, err := os.ReadFile(path)
	if err != nil {
		return false
	}
	saved, err := Find(data, "")
	return err == nil && checkpoint.At.After(saved.Checkpoint.At)
}

// witnessBasePath returns the path, without an extension, at which the checkpoints of a received history file are
// stored: dir/<key hash>/<workspace>. It fails if the file lacks the commits' hashes.
func witnessBasePath(dir string, received Found) (string, error) {
	if !received.Whole() {
		return "", decider.Refuse(CodeNotComparable)
	}

	workspace := received.Checkpoint.Workspace // untrusted, and becomes a file name
	if filepath.Base(workspace) != workspace || strings.HasPrefix(workspace, ".") {
		return "", decider.Refuse(CodeChanged)
	}

	keyHash := strings.Split(received.Key, "+")[1] // a public key has the form <name>+<hash>+<data>
	return filepath.Join(dir, keyHash, workspace), nil
}

// removeConflict deletes the saved history file that contradicted the stored checkpoints, if there is one. It is called
// once a later file agrees with them again.
func removeConflict(basePath string) error {
	if err := os.Remove(basePath + conflictSuffix); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("history: remove conflicting history file: %w", err)
	}
	return nil
}

func largestCheckpoint(checkpoints []Signed) Signed {
	return slices.MaxFunc(checkpoints, func(a, b Signed) int { return cmp.Compare(a.Size, b.Size) })
}

// ReadKept returns the checkpoints of other installations that Keep has stored in dir, with one entry for each event
// log. It returns none if dir does not exist.
func ReadKept(dir string) (entries []Kept, err error) {
	files, err := filepath.Glob(filepath.Join(dir, "*", "*"+checkpointSuffix))
	if err != nil {
		return nil, err
	}

	for _, file := range files {
		isEvidence := strings.HasSuffix(file, conflictSuffix)
		isArchived := strings.Contains(filepath.Base(file), beforeRestoreInfix)
		if isEvidence || isArchived {
			continue
		}

		data, err := os.ReadFile(file)
		if err != nil {
			return nil, fmt.Errorf("history: read another installation's checkpoints: %w", err)
		}
		stored, err := Find(data, "")
		if err != nil {
			return nil, err
		}

		entry := Kept{Workspace: stored.Checkpoint.Workspace, Newest: largestCheckpoint(stored.All), File: file}
		if conflictPath := strings.TrimSuffix(file, checkpointSuffix) + conflictSuffix; fileExists(conflictPath) {
			entry.Other = conflictPath
		}

		entries = append(entries, entry)
	}

	return entries, nil
}

func fileExists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
