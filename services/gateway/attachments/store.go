package attachments

import (
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/vault"
	"tavolo/pkg/storage/atomicfile"
	"tavolo/pkg/storage/failedwrites"
)

// Store is a folder of encrypted files, with a folder per workspace and below it one per session. It is safe for
// concurrent use.
type Store struct {
	dir        string
	checkSpace func() error
}

// Open returns a Store for the folder dir, which Put creates when needed. checkSpace, if not nil, must return an error
// when the disk has no space for another file.
func Open(dir string, checkSpace func() error) *Store { return &Store{dir, checkSpace} }

// Put encrypts content with a new random key, and returns once the file is on disk. It returns the file's random name
// and the key in base64, which Get needs.
func (s *Store) Put(workspace, session string, content []byte) (name, key string, err error) {
	if s.checkSpace != nil {
		if err := s.checkSpace(); err != nil {
			return "", "", err
		}
	}

	encryptionKey := vault.NewKey()
	name = strings.ToLower(rand.Text())
	path := s.path(workspace, session, name)
	defer func() { failedwrites.NoteFile(path, len(content), err) }()

	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return "", "", fmt.Errorf("documents: create folder: %w", err)
	}
	if err := writeNew(path, vault.SealFile(encryptionKey, workspace, name, content)); err != nil {
		return "", "", fmt.Errorf("documents: store file: %w", errors.Join(err, remove(path)))
	}

	// The file's folders may be new, so sync each of them, up to the root of the store.
	for dir := filepath.Dir(path); ; dir = filepath.Dir(dir) {
		if err := atomicfile.SyncDir(dir); err != nil {
			return "", "", err
		}
		if isRoot := len(dir) <= len(filepath.Clean(s.dir)); isRoot {
			break
		}
	}

	return name, base64.RawURLEncoding.EncodeToString(encryptionKey[:]), nil
}

// Get returns the decrypted content of a file. It fails with the code session/document-lost if the file is missing, and
// with vault/does-not-open if the key is wrong or the file was modified.
func (s *Store) Get(workspace, session, name, key string) ([]byte, error) {
	encryptionKey, err := base64.RawURLEncoding.DecodeString(key)
	if err != nil || len(encryptionKey) != len(vault.Key{}) {
		return nil, decider.Refuse("vault/does-not-open")
	}

	encrypted, err := os.ReadFile(s.path(workspace, session, name))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, decider.Refuse("session/document-lost")
	}
	if err != nil {
		return nil, fmt.Errorf("documents: read file: %w", err)
	}

	return vault.OpenFile(vault.Key(encryptionKey), workspace, name, encrypted)
}

// Remove deletes a file. A missing file is not an error.
func (s *Store) Remove(workspace, session, name string) error {
	return remove(s.path(workspace, session, name))
}

// Sessions returns the ids of the sessions (meetings) that have stored files, by workspace.
func (s *Store) Sessions() (map[string][]string, error) {
	sessions := map[string][]string{}
	folders, err := filepath.Glob(filepath.Join(s.dir, "*", "*"))
	for _, folder := range folders {
		workspace := filepath.Base(filepath.Dir(folder))
		sessions[workspace] = append(sessions[workspace], strings.ReplaceAll(filepath.Base(folder), ".", ":"))
	}
	return sessions, err
}

func (s *Store) path(workspace, session, name string) string {
	return filepath.Join(s.dir, Path(workspace, session, name))
}

// Path returns where a file is, relative to the store's folder. It turns the colons of the session id into dots. That is
// reversible, because ids contain no dots or slashes (pkg/domain/aggregate checks that).
func Path(workspace, session, name string) string {
	folder := filepath.Base(strings.ReplaceAll(session, ":", "."))
	return filepath.Join(filepath.Base(workspace), folder, filepath.Base(name))
}

func writeNew(path string, data []byte) error {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}

	_, err = file.Write(data)
	return errors.Join(err, file.Sync(), file.Close())
}

func remove(path string) error {
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("documents: delete file: %w", err)
	}
	return nil
}
