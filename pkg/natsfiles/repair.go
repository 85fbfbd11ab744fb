package natsfiles

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
)

// Repair of streams that a crash left half created.
//
// The server writes a stream's description (meta.inf) and then its checksum (meta.sum). If it is killed between
// the two, it skips the stream at the next start. A new stream of the same name then reuses the folder, again
// without a checksum, and the start after that would lose its acknowledged messages.

// WriteMissingChecksums writes the missing checksum of every stream whose description is readable. It runs before the
// server starts.
func WriteMissingChecksums(dir string) error {
	folders, err := filepath.Glob(filepath.Join(dir, "jetstream", "*", "streams", "*"))
	if err != nil {
		return err
	}

	for _, folder := range folders {
		sumPath := filepath.Join(folder, "meta.sum")
		if _, err := os.Stat(sumPath); !os.IsNotExist(err) {
			continue
		}

		description, err := os.ReadFile(filepath.Join(folder, "meta.inf"))
		var stream struct {
			Name string `json:"name"`
		}
		if err != nil || json.Unmarshal(description, &stream) != nil || stream.Name != filepath.Base(folder) {
			continue // the description is unusable: the server reports it
		}

		if err := os.WriteFile(sumPath, []byte(descriptionSum(stream.Name, description)), 0o600); err != nil {
			return fmt.Errorf("natsfiles: write missing checksum: %w", err)
		}
	}

	return nil
}

// DropDamaged removes damaged streams that belong to the services, such as the reminders of deadlines. The
// services rebuild them from the logs; the server would skip a damaged one at every start.
func DropDamaged(dir string) error {
	folders, err := filepath.Glob(filepath.Join(dir, "jetstream", ServicesAccount, "streams", "*"))
	if err != nil {
		return err
	}

	for _, folder := range folders {
		stream := filepath.Base(folder)
		intact, err := checksumMatches(folder, stream)
		consumers, _ := filepath.Glob(filepath.Join(folder, "obs", "*")) // the pattern is valid
		for _, consumer := range consumers {
			matches, readErr := checksumMatches(consumer, stream+"/"+filepath.Base(consumer))
			intact = intact && matches
			err = errors.Join(err, readErr, removeCursor(consumer))
		}
		if err != nil {
			return fmt.Errorf("natsfiles: check stream %s: %w", stream, err)
		}
		if intact {
			continue
		}

		slog.Warn("bus: removing a damaged stream of the services, which rebuild it from the logs", "stream", stream)
		if err := os.RemoveAll(folder); err != nil {
			return fmt.Errorf("natsfiles: remove damaged stream: %w", err)
		}
	}

	return nil
}

// checksumMatches reports whether a description matches its checksum, or one of the two is missing.
func checksumMatches(folder, name string) (bool, error) {
	description, err := os.ReadFile(filepath.Join(folder, "meta.inf"))
	sum, sumErr := os.ReadFile(filepath.Join(folder, "meta.sum"))
	if errors.Is(err, fs.ErrNotExist) || errors.Is(sumErr, fs.ErrNotExist) {
		return true, nil // creation was interrupted: the server completes it
	}
	return string(sum) == descriptionSum(name, description), errors.Join(err, sumErr)
}

// removeCursor removes a consumer's cursor, which has no checksum. The server then delivers all pending messages
// again; that is harmless, because a reminder only makes the clerk check.
func removeCursor(consumer string) error {
	if err := os.Remove(filepath.Join(consumer, "o.dat")); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
