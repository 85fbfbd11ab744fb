package natsfiles

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
)

// TrialStream is the name of the stream for trial writes, which check that the disk accepts writes.
const TrialStream = "TRIAL"

// isRebuilt reports whether the services make the stream in this folder again if it is missing.
func isRebuilt(folder string) bool {
	return accountOf(folder) == ServicesAccount || filepath.Base(folder) == TrialStream
}

// DropDamaged deletes the auxiliary streams (such as the deadline timers) that have damaged metadata or messages. The
// server would skip what is damaged at every start, whereas the services rebuild a deleted stream from the event logs.
// DropDamaged also resets the schedule of an auxiliary stream, and the position of each of its consumers.
func DropDamaged(dir string) error {
	folders, err := filepath.Glob(filepath.Join(dir, "jetstream", "*", "streams", "*"))
	if err != nil {
		return err
	}

	for _, folder := range folders {
		if !isRebuilt(folder) {
			continue
		}

		stream := filepath.Base(folder)
		intact, err := isWhole(folder)
		err = errors.Join(err, removeSchedule(folder))
		consumerDirs, _ := filepath.Glob(filepath.Join(folder, "obs", "*")) // JetStream stores consumers in "obs"
		for _, consumerDir := range consumerDirs {
			consumerIntact, readErr := checksumMatches(consumerDir, stream+"/"+filepath.Base(consumerDir))
			intact = intact && consumerIntact
			err = errors.Join(err, readErr, removeCursor(consumerDir))
		}
		if err != nil {
			return fmt.Errorf("natsfiles: check stream %s: %w", stream, err)
		}
		if intact {
			continue
		}

		slog.Warn("bus: removing a damaged stream; it will be rebuilt from the event logs", "stream", stream)
		if err := os.RemoveAll(folder); err != nil {
			return fmt.Errorf("natsfiles: remove damaged stream: %w", err)
		}
	}

	return nil
}

// isWhole reports whether the metadata and all messages of an auxiliary stream are intact.
func isWhole(folder string) (bool, error) {
	blocks, err := listBlocks(folder)
	if err != nil {
		return false, err
	}

	stream := Stored{Name: filepath.Base(folder), folder: folder, blockNumbers: blocks, firstDamaged: len(blocks)}
	if err := stream.checkRecords(new([]byte)); err != nil || stream.firstDamaged < len(blocks) {
		return false, err
	}
	return checksumMatches(folder, stream.Name)
}

// checksumMatches reports whether the metadata of a stream or consumer match their checksum. It also returns true if
// either is missing.
func checksumMatches(folder, name string) (bool, error) {
	_, isIntact, err := readMeta(folder, name)
	if errors.Is(err, fs.ErrNotExist) {
		return true, nil // creation was interrupted, and the service repeats it
	}
	return isIntact, err
}

// removeSchedule deletes the server's list of when timers are due, because the file has no checksum. The server makes
// it again from the messages.
func removeSchedule(folder string) error {
	return removeIfPresent(filepath.Join(folder, "msgs", "sched.db"))
}

// removeCursor deletes the stored position of a JetStream consumer, because the file has no checksum and could be
// damaged. The server then redelivers all pending messages. They are timers, and handling a timer twice is harmless.
func removeCursor(consumerDir string) error {
	return removeIfPresent(filepath.Join(consumerDir, "o.dat"))
}

func removeIfPresent(path string) error {
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
