package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"tavolo/pkg/storage/atomicfile"
	"tavolo/pkg/storage/natsfiles"
)

// damagedBallots returns the stream of secret ballots if a confirmed one may be lost, and otherwise nil. The ballots
// service itself notices a missing end.
func (c Contents) damagedBallots() *natsfiles.Stored {
	for _, stream := range c.scannedStreams {
		if stream.HasBallots() && stream.Fault != "" {
			return &stream
		}
	}
	return nil
}

// DropDamagedBallots leaves what a restore leaves: open secret votes without their keys, which are annulled and never
// counted in part. The keys go first, so that after a crash the next start still finds the damage.
func (c Contents) DropDamagedBallots(dir string) error {
	ballots := c.damagedBallots()
	if ballots == nil {
		return nil
	}

	if err := removeFiles(filepath.Join(dir, BallotsFolder)); err != nil {
		return fmt.Errorf("remove the keys of damaged secret ballots: %w", err)
	}
	if err := ballots.Remove(); err != nil {
		return fmt.Errorf("remove damaged secret ballots: %w", err)
	}
	return nil
}

// removeFiles keeps the folder and its subfolders, because it may be a mount point with the file system's lost+found.
func removeFiles(folder string) error {
	entries, err := os.ReadDir(folder)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}

	for _, entry := range entries {
		if !entry.IsDir() {
			err = errors.Join(err, os.Remove(filepath.Join(folder, entry.Name())))
		}
	}
	return errors.Join(err, atomicfile.SyncDir(folder))
}
