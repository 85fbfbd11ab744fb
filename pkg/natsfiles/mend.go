package natsfiles

import (
	"encoding/hex"
	"encoding/json"
	"errors"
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

// WriteMissingChecksums writes the missing checksum of every stream whose description is readable. It runs before the server
// starts.
func WriteMissingChecksums(dir string) error {
	folders, err := filepath.Glob(filepath.Join(dir, "jetstream", "*", "streams", "*"))
	if err != nil {
		return err
	}

	for _, folder := range folders {
		sum := filepath.Join(folder, "meta.sum")
		if _, err := os.Stat(sum); !os.IsNotExist(err) {
			continue
		}

		description, err := os.ReadFile(filepath.Join(folder, "meta.inf"))
		var stream struct {
			Name string `json:"name"`
		}
		if err != nil || json.Unmarshal(description, &stream) != nil || stream.Name != filepath.Base(folder) {
			continue // the description is unusable: the server reports it
		}

		if err := os.WriteFile(sum, []byte(hex.EncodeToString(hashOf(stream.Name, description))), 0o600); err != nil {
			return err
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
		whole, err := checksumMatches(folder, stream)
		readers, _ := filepath.Glob(filepath.Join(folder, "obs", "*")) // the pattern is valid
		for _, reader := range readers {
			described, failed := checksumMatches(reader, stream+"/"+filepath.Base(reader))
			whole, err = whole && described, errors.Join(err, failed, removeCursor(reader))
		}

		if err != nil {
			return err
		}
		if whole {
			continue
		}

		slog.Warn("bus: what services noted for themselves is damaged and is made anew from the logs", "stream", stream)
		if err := os.RemoveAll(folder); err != nil {
			return err
		}
	}

	return nil
}

// checksumMatches reports whether a description matches its checksum, or one of the two is missing.
func checksumMatches(folder, name string) (bool, error) {
	description, err := os.ReadFile(filepath.Join(folder, "meta.inf"))
	sum, missing := os.ReadFile(filepath.Join(folder, "meta.sum"))
	if errors.Is(err, fs.ErrNotExist) || errors.Is(missing, fs.ErrNotExist) {
		return true, nil // creation was interrupted: the server completes it
	}
	return string(sum) == hex.EncodeToString(hashOf(name, description)), errors.Join(err, missing)
}

// removeCursor removes a consumer's cursor, which has no checksum. The server then delivers all pending messages
// again; that is harmless, because a reminder only makes the clerk check.
func removeCursor(reader string) error {
	if err := os.Remove(filepath.Join(reader, "o.dat")); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
