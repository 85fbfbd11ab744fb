package keys

import (
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/privacy/vault"
	"tavolo/pkg/storage/atomicfile"
	"tavolo/pkg/storage/shred"
)

// The key encryption key (KEK) has its own file with one line: the word tavolo-kek, the epoch and the secret as 64
// hexadecimal digits. It changes every month, so that an old copy of the wrapped keys cannot be read with today's KEK.
// Retired KEKs have a file each, whose name ends with the last day of use, such as kek-2026-12-01.
//
//	kek ──► kek-DAY ──35 days──► destroyed
//	new kek ──► all keys are wrapped again, one transaction for each store
//
// A retired KEK stays on disk until the keys in all stores have been rewrapped with the new KEK. A crash at any point
// therefore leaves all keys readable, and the next attempt continues the rotation.

const (
	// KEKFile is the name of the file that holds the current key-encryption key (KEK).
	KEKFile = "kek"
	// firstEpoch is the version number of the KEK in a new store. Each rotation increases the epoch by one.
	firstEpoch = 1
	// retiredKEKRetention is how long a KEK is kept after its last day of use, so that a recent backup of keys.db can
	// still be decrypted.
	retiredKEKRetention = 35 * 24 * time.Hour
)

// CrashPoint is a test hook. It is called between the steps of a KEK rotation, and tests kill the process there.
var CrashPoint = func(step string) {}

// createKEK durably writes a new random key-encryption key (KEK) to dir. epoch is its version number. modTime becomes
// the file's modification time; the zero time means now.
func createKEK(dir string, epoch uint32, modTime time.Time) error {
	path := filepath.Join(dir, KEKFile)
	_ = os.Remove(path + ".new") // older program versions could leave this temporary file after a crash

	return atomicfile.WriteFunc(path, func(file *os.File) error {
		newKEK := vault.NewKey()
		_, err := fmt.Fprintf(file, "tavolo-kek %d %x\n", epoch, newKEK[:])
		return errors.Join(err, os.Chtimes(file.Name(), modTime, modTime))
	})
}

// ReadKEK reads the current key-encryption key (KEK) and the retired ones from dir. It fails with people/kek-missing,
// with people/key-file-open if other system users can read a file, and with people/kek-damaged if the current file is
// invalid.
func ReadKEK(dir string) (*vault.KEK, error) {
	currentEpoch, currentSecret, err := readKEKFile(filepath.Join(dir, KEKFile))
	if err != nil {
		return nil, err
	}
	retiredFiles, err := listRetiredKEKs(dir)
	if err != nil {
		return nil, err
	}

	var retired []*vault.KEK
	for _, file := range retiredFiles {
		epoch, secret, err := readKEKFile(file.path)
		// Files are overwritten before they are deleted, so a crash in between leaves a damaged file.
		if decider.CodeOf(err) == "people/kek-damaged" {
			continue
		}
		if err != nil {
			return nil, err
		}
		if epoch != currentEpoch {
			retired = append(retired, vault.NewKEK(epoch, secret))
		}
	}

	return vault.NewKEK(currentEpoch, currentSecret, retired...), nil
}

func readKEKFile(path string) (epoch uint32, secret vault.Key, err error) {
	name := filepath.Base(path)
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return 0, secret, decider.Refuse("people/kek-missing", "file", name)
	case err != nil:
		return 0, secret, fmt.Errorf("check key-encryption key file: %w", err)
	case info.Mode().Perm()&0o077 != 0: // other system users have access
		return 0, secret, decider.Refuse("people/key-file-open", "file", name)
	}

	content, err := os.ReadFile(path)
	if err != nil {
		return 0, secret, fmt.Errorf("read key-encryption key file: %w", err)
	}

	var secretHex string
	_, scanErr := fmt.Sscanf(string(content), "tavolo-kek %d %s\n", &epoch, &secretHex)
	secretBytes, hexErr := hex.DecodeString(secretHex)
	isParsed := scanErr == nil && hexErr == nil
	if !isParsed || len(secretBytes) != len(secret) || epoch == 0 {
		return 0, secret, decider.Refuse("people/kek-damaged", "file", name)
	}

	return epoch, vault.Key(secretBytes), nil
}

// retiredKEK describes the file of a KEK that has been replaced.
type retiredKEK struct {
	path    string
	lastUse time.Time
}

func listRetiredKEKs(dir string) (files []retiredKEK, err error) {
	paths, err := filepath.Glob(filepath.Join(dir, KEKFile+"-*"))
	for _, path := range paths {
		afterPrefix := strings.TrimPrefix(filepath.Base(path), KEKFile+"-")
		day, _, _ := strings.Cut(afterPrefix, ".") // ignore a suffix such as .new
		if lastUse, err := italy.ParseDay(day); err == nil {
			files = append(files, retiredKEK{path: path, lastUse: lastUse})
		}
	}

	return files, err
}

// RotateKEKIfDue rotates the key-encryption key (KEK), unless it was created or rotated in the current month. It also
// deletes the leftover file of a rotation that a crash interrupted.
func (s *Store) RotateKEKIfDue(now time.Time) (rotated bool, err error) {
	info, err := os.Stat(filepath.Join(s.dir, KEKFile))
	if err != nil {
		return false, fmt.Errorf("check age of key-encryption key: %w", err)
	}
	retiredFiles, err := listRetiredKEKs(s.dir)
	if err != nil {
		return false, err
	}

	now = now.In(italy.Zone)
	isThisMonth := func(t time.Time) bool { return t.Year() == now.Year() && t.Month() == now.Month() }
	// The KEK file keeps the modification time of the first start. Later rotations show only in the files of the old
	// KEKs: an old KEK's last day of use is the day on which it was rotated.
	isRotationDue := !isThisMonth(info.ModTime().In(italy.Zone))
	for _, file := range retiredFiles {
		epoch, _, err := readKEKFile(file.path)
		// A rotation first archives the current KEK and then creates a new KEK. If the archived KEK still has the
		// current version (epoch), the process crashed between these steps.
		isCrashLeftover := err == nil && epoch == s.KEK.Epoch()
		if isCrashLeftover {
			if err := s.destroyFile(file.path); err != nil {
				return false, err
			}
		} else if isThisMonth(file.lastUse) {
			isRotationDue = false
		}
	}
	if !isRotationDue {
		return false, nil
	}

	return true, s.rotateKEK(now, info.ModTime())
}

// rotateKEK retires the current key-encryption key (KEK) and creates a new one, whose file gets modTime. Both files are
// on disk before the new KEK wraps any key.
func (s *Store) rotateKEK(now, modTime time.Time) error {
	path := filepath.Join(s.dir, KEKFile)
	if err := os.Chmod(path, 0o600); err != nil { // an operator may have made the file read-only
		return fmt.Errorf("make key-encryption key file writable: %w", err)
	}

	// Retire the file with a hard link instead of a copy. After a copy, replacing the original would free disk blocks
	// that still contain the secret.
	retiredPath := path + "-" + italy.Day(now)
	if err := errors.Join(os.Link(path, retiredPath), atomicfile.SyncDir(s.dir)); err != nil {
		return fmt.Errorf("retire key-encryption key: %w", err)
	}
	CrashPoint("retired")

	if err := createKEK(s.dir, s.KEK.Epoch()+1, modTime); err != nil {
		return err
	}
	CrashPoint("made")

	return s.reloadKEK()
}

// DestroyExpiredKEKs destroys the key-encryption keys that were retired more than 35 days ago.
func (s *Store) DestroyExpiredKEKs(now time.Time) error {
	files, err := listRetiredKEKs(s.dir)
	if err != nil {
		return err
	}

	for _, file := range files {
		// With Abs, a file also expires if a wrong clock gave it a date far in the future.
		if now.Sub(file.lastUse).Abs() <= retiredKEKRetention {
			continue
		}
		if err := s.destroyFile(file.path); err != nil {
			return err
		}
	}

	return s.reloadKEK()
}

// reloadKEK rereads the key-encryption keys from disk and updates s.KEK in place, so that other stores see the change.
func (s *Store) reloadKEK() error {
	next, err := ReadKEK(s.dir)
	if err == nil {
		s.KEK.Become(next)
	}
	return err
}

// destroyFile overwrites and deletes the file of a retired key-encryption key.
func (s *Store) destroyFile(path string) error {
	if err := shred.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("destroy retired key-encryption key: %w", err)
	}
	return atomicfile.SyncDir(s.dir)
}
