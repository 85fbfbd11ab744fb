package people

// The key encryption key (KEK) has its own file with one line: the word tavolo-kek, the epoch and the secret as 64
// hexadecimal digits. Earlier KEKs have a file each, whose name ends with the last day of use, such as kek-2026-12-01.

import (
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"tavolo/internal/atomicfile"
	"tavolo/pkg/decider"
	"tavolo/pkg/vault"
)

const (
	kekFile = "kek"
	// firstEpoch is the epoch of the KEK in a new store.
	firstEpoch = 1
)

// KEK returns the key encryption keys from a folder, for other key stores on the same machine. Refusals: see readKEK.
func KEK(dir string) (*vault.KEK, error) { return readKEK(dir) }

// makeKEK writes a new KEK. When it returns, the complete file is on disk under its final name. created is the time of
// the file; the zero time means now.
func makeKEK(dir string, epoch uint32, created time.Time) error {
	path := filepath.Join(dir, kekFile)
	_ = os.Remove(path + ".new") // an earlier version may have crashed here, before it used that KEK

	return atomicfile.WriteFunc(path, func(file *os.File) error {
		secret := vault.NewKey()
		_, err := fmt.Fprintf(file, "tavolo-kek %d %x\n", epoch, secret[:])
		return errors.Join(err, os.Chtimes(file.Name(), created, created))
	})
}

// readKEK reads the KEK and the earlier ones. Refusals: people/kek-missing; people/key-file-open if other users can read
// the file; people/kek-damaged if its content is invalid.
func readKEK(dir string) (*vault.KEK, error) {
	epoch, secret, err := readKEKFile(filepath.Join(dir, kekFile))
	if err != nil {
		return nil, err
	}

	retired, err := retiredKEKs(dir)
	if err != nil {
		return nil, err
	}

	var earlier []*vault.KEK
	for _, r := range retired {
		was, secret, err := readKEKFile(r.path)
		if decider.CodeOf(err) == "people/kek-damaged" { // a crash can leave a destroyed file, which nothing needs any more
			continue
		}
		if err != nil {
			return nil, err
		}
		if was != epoch {
			earlier = append(earlier, vault.NewKEK(was, secret))
		}
	}

	return vault.NewKEK(epoch, secret, earlier...), nil
}

func readKEKFile(path string) (epoch uint32, secret vault.Key, err error) {
	name := filepath.Base(path)
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, secret, decider.Refuse("people/kek-missing", "file", name)
	}

	if err != nil {
		return 0, secret, err
	}
	if info.Mode().Perm()&0o077 != 0 {
		return 0, secret, decider.Refuse("people/key-file-open", "file", name)
	}

	content, err := os.ReadFile(path)
	if err != nil {
		return 0, secret, err
	}

	var digits string
	n, err := fmt.Sscanf(string(content), "tavolo-kek %d %s\n", &epoch, &digits)

	raw, hexErr := hex.DecodeString(digits)
	if err != nil || n != 2 || hexErr != nil || len(raw) != len(secret) || epoch == 0 {
		return 0, secret, decider.Refuse("people/kek-damaged", "file", name)
	}

	return epoch, vault.Key(raw), nil
}

// retiredKEK is the file of an earlier KEK.
type retiredKEK struct {
	path string
	last time.Time // last day of use
}

func retiredKEKs(dir string) (all []retiredKEK, err error) {
	paths, err := filepath.Glob(filepath.Join(dir, kekFile+"-*"))
	for _, path := range paths {
		day, _, _ := strings.Cut(strings.TrimPrefix(filepath.Base(path), kekFile+"-"), ".") // a standby may leave .new
		if last, err := time.Parse(time.DateOnly, day); err == nil {
			all = append(all, retiredKEK{path, last})
		}
	}

	return all, err
}
