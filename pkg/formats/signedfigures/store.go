package signedfigures

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/eventlog/logproof"
	"tavolo/pkg/privacy/recoverywords"
)

const (
	// fileSuffix ends the name of a received file.
	fileSuffix = ".txt"
	// maxClockSkew is how far the sender's clock may be ahead. A file dated further in the future is rejected, because
	// it would make all later files look outdated.
	maxClockSkew = 10 * time.Minute
)

// Receive accepts a signed file of statistics from another installation. It verifies the file against senderKey, which
// is the sender's public key or its words, and stores it in dir in place of the files that it replaces.
//
// Besides the errors of Open, it fails with these codes:
//
//   - figures/other-key: the file was signed with a different key.
//   - figures/future: the file is dated in the future.
//   - figures/outdated: a newer file of this sender is already stored.
//   - figures/other-sender: a department in the file belongs to another sender.
func Receive(dir, text, senderKey string, now time.Time) (File, error) {
	file, err := Open(text)
	switch {
	case err != nil:
		return file, err
	case file.Key != strings.TrimSpace(senderKey) && !recoverywords.IsFingerprint(senderKey, file.Key):
		return file, decider.Refuse("figures/other-key")
	case file.AsOf.After(now.Add(maxClockSkew)):
		return file, decider.Refuse("figures/future", "found", italianTime(file.AsOf))
	}

	earlierFiles, _, err := Received(dir)
	if err != nil {
		return file, err
	}

	for _, earlier := range earlierFiles {
		if isSameSender := earlier.Key == file.Key; isSameSender {
			if file.AsOf.Before(earlier.AsOf) && (!earlier.Single || earlier.Name() == file.Name()) {
				return file, decider.Refuse("figures/outdated",
					"found", italianTime(file.AsOf), "when", italianTime(earlier.AsOf))
			}
			continue
		}

		for _, department := range file.Departments {
			if earlier.hasDepartment(department.ID) {
				return file, decider.Refuse("figures/other-sender",
					"workspace", department.ID, "file", filepath.Join(dir, earlier.Name()))
			}
		}
	}

	if err := os.MkdirAll(dir, 0o700); err != nil {
		return file, fmt.Errorf("create folder for received statistics files: %w", err)
	}

	if err := logproof.WriteWhole(filepath.Join(dir, file.Name()), logproof.AsSigned(text)); err != nil {
		return file, err
	}
	return file, removeWithdrawn(dir, file, earlierFiles)
}

func italianTime(moment time.Time) string { return moment.In(italy.Zone).Format("2006-01-02 15:04") }

// removeWithdrawn removes the older files of single departments that the file of their whole server no longer has.
func removeWithdrawn(dir string, file File, earlierFiles []File) error {
	for _, earlier := range earlierFiles {
		isReplaced := !file.Single && earlier.Single && earlier.Key == file.Key && !earlier.AsOf.After(file.AsOf)
		if !isReplaced || file.hasDepartment(earlier.Departments[0].ID) {
			continue
		}
		if err := os.Remove(filepath.Join(dir, earlier.Name())); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("remove the file of a withdrawn department: %w", err)
		}
	}
	return nil
}

func (f File) hasDepartment(id string) bool {
	return slices.ContainsFunc(f.Departments, func(d Department) bool { return d.ID == id })
}

// Name returns the name under which Receive stores a file that Open has returned. It begins with the hash in the
// sender's public key, which has the form tavolo+<hash>+<key>.
func (f File) Name() string {
	keyHash := strings.Split(f.Key, "+")[1]
	if f.Single {
		return keyHash + "-" + f.Departments[0].ID + fileSuffix
	}
	return keyHash + fileSuffix
}

// Words returns the words by which people confirm a public key, in English or else in Italian.
func Words(key, language string) string {
	var words []string
	for _, word := range recoverywords.Fingerprint(key) {
		if language == "en" {
			words = append(words, word.En)
		} else {
			words = append(words, word.It)
		}
	}
	return strings.Join(words, " ")
}

// Received loads the files of department statistics that other Tavolo installations have sent. It returns the valid
// files, and the paths of the files that fail verification. Both are empty if dir does not exist.
func Received(dir string) (files []File, damagedPaths []string, err error) {
	paths, err := filepath.Glob(filepath.Join(dir, "*"+fileSuffix))
	if err != nil {
		return nil, nil, fmt.Errorf("list received statistics files: %w", err)
	}

	for _, path := range paths {
		text, err := os.ReadFile(path)
		if errors.Is(err, fs.ErrNotExist) {
			continue // deleted meanwhile
		}
		if err != nil {
			return nil, nil, fmt.Errorf("read received statistics file: %w", err)
		}

		if file, err := Open(string(text)); err != nil {
			damagedPaths = append(damagedPaths, path)
		} else {
			files = append(files, file)
		}
	}

	return files, damagedPaths, nil
}
