package backupstore

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"tavolo/pkg/storage/atomicfile"
)

const moveFile = "moved"

// Move is the note in a former folder that says where the backups go now.
type Move struct {
	RecordDir string    `json:"record"`
	KeysDir   string    `json:"keys"`
	At        time.Time `json:"at"`
}

// FormerFolder is a folder into which an installation no longer backs up.
type FormerFolder struct {
	Dir     string `json:"folder"`
	HasKeys bool   `json:"keys,omitempty"`
	// Newest is the name of the installation's last backup in the folder.
	Newest string `json:"newest,omitempty"`
	// Mount is the mount point of the folder's disk. It tells a deleted folder from an unmounted one.
	Mount string `json:"mount,omitempty"`
}

// NoteMove stores a Move in the folder, and returns the path of that note.
func (s *Store) NoteMove(move Move) (path string, err error) {
	text, err := json.Marshal(move)
	if err != nil {
		return "", err
	}

	path = filepath.Join(s.dir, moveFile)
	return path, atomicfile.Write(path, append(text, '\n'))
}

// Moved returns what NoteMove stored. If the note is unreadable, hasMoved is true and the Move is empty.
func (s *Store) Moved() (move Move, hasMoved bool) {
	text, err := os.ReadFile(filepath.Join(s.dir, moveFile))
	if err != nil || json.Unmarshal(text, &move) != nil {
		return Move{}, !errors.Is(err, fs.ErrNotExist)
	}
	return move, true
}

// ClearMove removes the note of a move from a folder that is in use again.
func (s *Store) ClearMove() error { return os.RemoveAll(filepath.Join(s.dir, moveFile)) }

// IsEmpty reports whether the folder is missing, or has no stored content. It is false if the folder is unreadable.
func (s *Store) IsEmpty() bool {
	err := filepath.WalkDir(filepath.Join(s.dir, contentFolder), func(_ string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			return fs.ErrExist
		}
		return err
	})
	return err == nil || errors.Is(err, fs.ErrNotExist)
}
