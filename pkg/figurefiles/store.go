package figurefiles

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/decider"
	"tavolo/pkg/history"
)

const (
	// fileSuffix ends the name of a received file.
	fileSuffix = ".txt"
	// maxClockSkew is how far the sender's clock may be ahead. A file dated further in the future is rejected, because
	// it would make all later files look outdated.
	maxClockSkew = 10 * time.Minute
)

// Receive accepts a signed file of statistics from another installation. It verifies the file against senderKey, the
// sender's public key, and stores it in dir in place of that sender's previous file.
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
	case file.Key != strings.TrimSpace(senderKey):
		return file, decider.Refuse("figures/other-key")
	case file.AsOf.After(now.Add(maxClockSkew)):
		return file, decider.Refuse("figures/future", "found", file.AsOf.Format(time.RFC3339))
	}

	earlierFiles, _, err := Received(dir) // loads the files that were received earlier
	if err != nil {
		return file, err
	}

	for _, earlier := range earlierFiles {
		if isSameSender := earlier.Key == file.Key; isSameSender {
			if file.AsOf.Before(earlier.AsOf) {
				return file, decider.Refuse("figures/outdated",
					"found", file.AsOf.Format(time.RFC3339), "when", earlier.AsOf.Format(time.RFC3339))
			}
			continue
		}

		for _, department := range file.Departments {
			if earlier.hasDepartment(department.ID) {
				return file, decider.Refuse("figures/other-sender",
					"workspace", department.ID, "file", senderPath(dir, earlier.Key))
			}
		}
	}

	if err := os.MkdirAll(dir, 0o700); err != nil {
		return file, fmt.Errorf("create folder for received statistics files: %w", err)
	}

	return file, history.WriteWhole(senderPath(dir, file.Key), text) // an atomic write
}

func (f File) hasDepartment(id string) bool {
	return slices.ContainsFunc(f.Departments, func(d Department) bool { return d.ID == id })
}

// senderPath returns the path at which a sender's file is stored. The file is named after the hash in the sender's
// public key, which has the form tavolo+<hash>+<key>.
func senderPath(dir, key string) string {
	keyHash := strings.Split(key, "+")[1]
	return filepath.Join(dir, keyHash+fileSuffix)
}

// Received loads the files of department statistics that other Tavolo installations have sent. dir holds one file for
// each installation. It returns the valid files, and the paths of the files that fail verification. Both are empty if
// dir does not exist.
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
