package documents

import (
	"crypto/rand"
	"encoding/base64"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"tavolo/internal/atomicfile"
	"tavolo/pkg/decider"
	"tavolo/pkg/vault"
)

// Store is a folder of encrypted files, with a folder per workspace and below it one per session. It is safe for
// concurrent use.
type Store struct {
	dir    string
	enough func() error
}

// Open returns the store in dir, which Put creates when needed. enough returns an error when the disk has no space
// for another file; nil disables the check.
func Open(dir string, enough func() error) *Store { return &Store{dir, enough} }

// Put encrypts a file under a new key and returns after it is on the disk. The name and the key are independent
// random values.
func (s *Store) Put(workspace, session string, content []byte) (name, key string, err error) {
	if s.enough != nil {
		if err := s.enough(); err != nil {
			return "", "", err
		}
	}

	secret := vault.NewKey()
	name = strings.ToLower(rand.Text())
	path := s.path(workspace, session, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return "", "", err
	}
	if err := write(path, vault.SealFile(secret, workspace, name, content)); err != nil {
		return "", "", errors.Join(err, remove(path))
	}

	for dir := filepath.Dir(path); ; dir = filepath.Dir(dir) { // the folders may be new and need a sync, too
		if err := atomicfile.SyncDir(dir); err != nil {
			return "", "", err
		}
		if dir == filepath.Clean(s.dir) || len(dir) <= len(filepath.Clean(s.dir)) {
			return name, base64.RawURLEncoding.EncodeToString(secret[:]), nil
		}
	}
}

// Get returns the decrypted content of a file. Refusals: session/document-lost for a missing file,
// vault/does-not-open for a wrong key or a changed file.
func (s *Store) Get(workspace, session, name, key string) ([]byte, error) {
	secret, err := base64.RawURLEncoding.DecodeString(key)
	if err != nil || len(secret) != len(vault.Key{}) {
		return nil, decider.Refuse("vault/does-not-open")
	}

	sealed, err := os.ReadFile(s.path(workspace, session, name))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, decider.Refuse("session/document-lost")
	}

	if err != nil {
		return nil, err
	}

	return vault.OpenFile(vault.Key(secret), workspace, name, sealed)
}

// Remove deletes a file. A missing file is not an error.
func (s *Store) Remove(workspace, session, name string) error {
	return remove(s.path(workspace, session, name))
}

// Sessions returns the sessions that have files, by workspace.
func (s *Store) Sessions() (map[string][]string, error) {
	all := map[string][]string{}
	folders, err := filepath.Glob(filepath.Join(s.dir, "*", "*"))
	for _, folder := range folders {
		workspace := filepath.Base(filepath.Dir(folder))
		all[workspace] = append(all[workspace], strings.ReplaceAll(filepath.Base(folder), ".", ":"))
	}
	return all, err
}

// path returns the path of a file. Ids contain no dot and no slash (checked in pkg/domain/aggregate).
func (s *Store) path(workspace, session, name string) string {
	return filepath.Join(s.dir, filepath.Base(workspace), filepath.Base(strings.ReplaceAll(session, ":", ".")), filepath.Base(name))
}

func write(path string, data []byte) error {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}

	_, err = f.Write(data)
	if err == nil {
		err = f.Sync()
	}

	return errors.Join(err, f.Close())
}

func remove(path string) error {
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
