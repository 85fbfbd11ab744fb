package logproof

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"tavolo/pkg/storage/atomicfile"
)

// lastFile contains the public key and the last checkpoint of every workspace as plain text, separated by empty lines.
const lastFile = "last.txt"

// lastCopyFile is a duplicate of lastFile, in case that file is damaged. Backups include neither file. If both are
// lost, the event log is permanently marked as possibly incomplete.
const lastCopyFile = "last-copy.txt"

// Last holds the last checkpoint that was signed for each workspace's event log, and the key that verifies them.
type Last struct {
	// Public is the public key that verifies the last signed checkpoints.
	Public string
	// Of maps a workspace id to that workspace's last signed checkpoint. It reads as last.Of[workspace].
	Of map[string]Signed
}

// ReadLast reads the last signed checkpoint of each workspace from dir. If the main file is missing or fails
// verification, it reads the duplicate file. It returns nil if neither file is usable.
func ReadLast(dir string) (*Last, error) {
	for _, name := range []string{lastFile, lastCopyFile} { // the main file is saved first, so it is never older
		if last, err := readCheckpointFile(filepath.Join(dir, name)); last != nil || err != nil {
			return last, err
		}
	}
	return nil, nil
}

// readCheckpointFile reads a file with a public key and the last signed checkpoint of each workspace, and verifies the
// signatures. It returns nil without an error if the file is missing or damaged.
func readCheckpointFile(path string) (*Last, error) {
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("history: read the file with the event logs' last signed checkpoints: %w", err)
	}

	// The first paragraph is the public key. Pairs of a checkpoint and its signature follow.
	paragraphs := strings.Split(strings.TrimSuffix(string(data), "\n"), "\n\n")
	if len(paragraphs)%2 == 0 {
		return nil, nil
	}

	lastCheckpoints := &Last{Public: paragraphs[0], Of: map[string]Signed{}}
	for i := 1; i < len(paragraphs); i += 2 {
		checkpoint, signature := paragraphs[i], paragraphs[i+1]
		signed, err := Open(checkpoint+"\n\n"+signature+"\n", lastCheckpoints.Public)
		if err != nil {
			return nil, nil
		}
		lastCheckpoints.Of[signed.Workspace] = signed
	}

	return lastCheckpoints, nil
}

// Write stores the public key (l.Public) and each workspace's last signed checkpoint (l.Of) in dir, in two identical
// files. It replaces each file atomically, and returns once both are on disk.
func (l *Last) Write(dir string) error {
	var fileText strings.Builder
	fileText.WriteString(l.Public + "\n")
	for _, workspace := range slices.Sorted(maps.Keys(l.Of)) {
		fileText.WriteString("\n" + l.Of[workspace].Text)
	}

	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("history: create folder of checkpoints: %w", err)
	}

	return errors.Join(
		WriteWhole(filepath.Join(dir, lastFile), fileText.String()),
		WriteWhole(filepath.Join(dir, lastCopyFile), fileText.String()))
}

// WriteWhole atomically creates or replaces a file that only its owner can read. It returns once the file is on disk.
func WriteWhole(path, text string) error { return atomicfile.Write(path, []byte(text)) }
