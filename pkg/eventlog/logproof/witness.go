package logproof

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"tavolo/pkg/domain/decider"
)

// A witness is another department, or any outsider, that stores the checkpoints of an installation. The installation
// then cannot alter its log unnoticed without also changing the witness's files:
//
//	DIR/<key>/<workspace>.txt             the public key and all stored checkpoints, as text for `tavolo verify`
//	DIR/<key>/<workspace>.other.txt       a history file with the same key that contradicts them, kept as evidence
//	DIR/<key>/<workspace>.before-….txt    the checkpoints from before a restore that the witness accepted
//
// The constants mark these three kinds of file name, in the same order.
const checkpointSuffix, conflictSuffix, beforeRestoreInfix = ".txt", ".other.txt", ".before-"

// Kept describes the signed checkpoints that this installation keeps of another installation's event log. With them, it
// can act as a witness if that log is ever rewritten.
type Kept struct {
	Workspace string
	// Newest is the latest signed checkpoint that is kept here of the other installation's event log.
	Newest Signed
	// File is the path of the file with all stored checkpoints.
	File string
	// Other is the path of a received file that shows another version of the event log, contradicting the checkpoints
	// kept here. It is "" if there is no such file.
	Other string
}

// Keep stores a checkpoint of another installation's event log in dir, so that a later rewrite of that log can be
// detected. data is a history file: a signed checkpoint and the hash of every commit. Keep first verifies that the file
// continues the checkpoints already stored. added is false if the file is outdated or has nothing new.
//
// If the file contradicts the stored checkpoints, Keep saves it as evidence at the path kept.Other, and returns the
// mismatch error of Found.BeginsWith. With startOver, which is for an announced restore from a backup, it archives the
// old checkpoints instead. Keep also fails if the file is invalid, and with CodeNotComparable if it has no hashes.
func Keep(dir string, data []byte, startOver bool) (kept Kept, added bool, err error) {
	receivedFile, err := Find(data, "") // parses and verifies the file; "" trusts the public key in it
	if err != nil {
		return kept, false, err
	}
	basePath, err := storagePathPrefix(dir, receivedFile)
	if err != nil {
		return kept, false, err
	}

	checkpoint := receivedFile.Checkpoint
	kept = Kept{Workspace: checkpoint.Workspace, Newest: checkpoint, File: basePath + checkpointSuffix}
	storedText, err := os.ReadFile(kept.File)
	if errors.Is(err, fs.ErrNotExist) {
		if err = os.MkdirAll(filepath.Dir(basePath), 0o700); err == nil {
			err = WriteWhole(kept.File, receivedFile.Key+"\n\n"+checkpoint.Text)
		}
		return kept, true, err
	}
	if err != nil {
		return kept, false, fmt.Errorf("history: read the saved checkpoints of a remote event log: %w", err)
	}
	storedFile, err := Find(storedText, receivedFile.Key)
	if err != nil {
		return kept, false, err
	}

	newestStored := largestCheckpoint(storedFile.All)
	// The sender may repeat an old file. In that case, skip the stored checkpoints that cover more commits than the
	// file.
	isOutdated := checkpoint.Size < newestStored.Size && checkpoint.At.Before(newestStored.At)
	toVerify := slices.DeleteFunc(storedFile.All, func(c Signed) bool { return isOutdated && c.Size > checkpoint.Size })

	mismatchErr := receivedFile.BeginsWith(toVerify)
	conflictFilePath := basePath + conflictSuffix
	added = true
	switch {
	case mismatchErr != nil && !startOver:
		kept.Newest, kept.Other = newestStored, conflictFilePath
		return kept, false, errors.Join(mismatchErr, WriteWhole(conflictFilePath, string(data)))
	case mismatchErr != nil: // start over
		archive := basePath + beforeRestoreInfix + checkpoint.At.Format("20060102T150405") + checkpointSuffix
		if err := os.Rename(kept.File, archive); err != nil {
			return kept, false, fmt.Errorf("history: archive a remote event log's checkpoints after its restore: %w", err)
		}
		storedText = []byte(receivedFile.Key + "\n")
	case isOutdated || checkpoint.Size == newestStored.Size:
		kept.Newest, added = newestStored, false
	}

	if added {
		if err := WriteWhole(kept.File, string(storedText)+"\n"+checkpoint.Text); err != nil {
			return kept, true, err
		}
	}

	// Only a newer file can show that the installation has returned to the stored record.
	isNewer := !isOutdated && isNewerThanFile(checkpoint, conflictFilePath)
	if isNewer || startOver {
		return kept, added, removeConflict(basePath)
	}
	if fileExists(conflictFilePath) {
		kept.Other = conflictFilePath
	}

	return kept, added, nil
}

func isNewerThanFile(checkpoint Signed, path string) bool {
	data, err := os.ReadFile(path)
	if err != nil {
		return false
	}
	saved, err := Find(data, "")
	return err == nil && checkpoint.At.After(saved.Checkpoint.At)
}

// storagePathPrefix returns where to store the checkpoints from another installation's file: dir/<key
// hash>/<workspace>, without an extension. It fails if the file does not list all commit hashes, or names an unsafe
// workspace.
func storagePathPrefix(dir string, received Found) (string, error) {
	if !received.HasAllHashes() {
		return "", decider.Refuse(CodeNotComparable)
	}

	workspace := received.Checkpoint.Workspace // untrusted, and becomes a file name
	if filepath.Base(workspace) != workspace || strings.HasPrefix(workspace, ".") {
		return "", decider.Refuse(CodeChanged)
	}

	keyHash := strings.Split(received.Key, "+")[1] // a public key has the form <name>+<hash>+<data>
	return filepath.Join(dir, keyHash, workspace), nil
}

func removeConflict(basePath string) error {
	if err := os.Remove(basePath + conflictSuffix); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("history: delete the saved file that contradicted an event log's checkpoints: %w", err)
	}
	return nil
}

func largestCheckpoint(checkpoints []Signed) Signed {
	return slices.MaxFunc(checkpoints, func(a, b Signed) int { return cmp.Compare(a.Size, b.Size) })
}

// ListWitnessed lists the checkpoints that are kept in dir to monitor the event logs of other installations. It returns
// one entry for each log, and none if dir does not exist.
func ListWitnessed(dir string) (entries []Kept, err error) {
	files, err := filepath.Glob(filepath.Join(dir, "*", "*"+checkpointSuffix))
	if err != nil {
		return nil, err
	}

	for _, file := range files {
		isConflictFile := strings.HasSuffix(file, conflictSuffix)
		isArchived := strings.Contains(filepath.Base(file), beforeRestoreInfix)
		if isConflictFile || isArchived {
			continue
		}

		data, err := os.ReadFile(file)
		if err != nil {
			return nil, fmt.Errorf("history: read the saved checkpoints of a remote event log: %w", err)
		}
		parsedFile, err := Find(data, "") // parses and verifies the checkpoints; "" trusts the file's own key
		if err != nil {
			return nil, err
		}

		// The log only grows, so the checkpoint with the most commits is the newest.
		monitoredLog := Kept{
			Workspace: parsedFile.Checkpoint.Workspace, Newest: largestCheckpoint(parsedFile.All), File: file,
		}
		if conflictPath := strings.TrimSuffix(file, checkpointSuffix) + conflictSuffix; fileExists(conflictPath) {
			monitoredLog.Other = conflictPath
		}

		entries = append(entries, monitoredLog)
	}

	return entries, nil
}

func fileExists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
