package history

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"tavolo/internal/atomicfile"
)

// lastFile contains the public key and the last checkpoint of every workspace as plain text, separated by empty lines.
const lastFile = "last.txt"

// lastCopyFile is a duplicate of lastFile, in case that file is damaged. Neither file is backed up, and losing the
// checkpoints permanently marks the event log as possibly incomplete.
const lastCopyFile = "last-copy.txt"

// Last holds the newest signed checkpoint of each workspace of an installation.
type Last struct {
	// Public is the public key that verifies the checkpoints.
	Public string
	// Of has the newest checkpoint of each workspace, by workspace id.
	Of map[string]Signed
}

// ReadLast reads the checkpoints that Last.Write stored in dir, falling back to the duplicate file. It returns nil if
// both files are missing or fail verification.
func ReadLast(dir string) (*Last, error) {
	for _, name := range []string{lastFile, lastCopyFile} { // Write writes the copy second, so the copy is never newer
		if last, err := readLast(filepath.Join(dir, name)); last != nil || err != nil {
			return last, err
		}
	}
	return nil, nil
}

// readLast reads and verifies one file of checkpoints. It returns nil without an error if the file is missing or
// damaged.
func readLast(path string) (*Last, error) {
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("history: read last checkpoints: %w", err)
	}

	// The first paragraph is the public key. Pairs of a checkpoint and its signature follow.
	paragraphs := strings.Split(strings.TrimSuffix(string(data), "\n"), "\n\n")
	if len(paragraphs)%2 == 0 {
		return nil, nil
	}

	last := &Last{Public: paragraphs[0], Of: map[string]Signed{}}
	for i := 1; i < len(paragraphs); i += 2 {
		checkpoint, signature := paragraphs[i], paragraphs[i+1]
		signed, err := Open(checkpoint+"\n\n"+signature+"\n", last.Public)
		if err != nil {
			return nil, nil
		}
		last.Of[signed.Workspace] = signed
	}

	return last, nil
}

// Write stores the checkpoints in dir, in two identical files. It replaces each file atomically, and returns once both
// are on disk.
func (l *Last) Write(dir string) error {
	text := l.Public + "\n"
	for _, workspace := range slices.Sorted(maps.Keys(l.Of)) {
		text += "\n" + l.Of[workspace].Text
	}

	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("history: create folder of checkpoints: %w", err)
	}

	return errors.Join(WriteWhole(filepath.Join(dir, lastFile), text), WriteWhole(filepath.Join(dir, lastCopyFile), text))
}

// WriteWhole atomically creates or replaces a file that only its owner can read. It returns once the file is on disk.
func WriteWhole(path, text string) error { return atomicfile.Write(path, []byte(text)) }
