package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// AcceptedLosses holds the command-line flags with which the operator overrides startup checks. Most flags accept a
// kind of data loss, so that Tavolo may start despite the loss.
type AcceptedLosses struct {
	LostLog      bool // whole event logs, or their last commits
	LostBallots  bool // the ballots of open secret votes, and the answers to open questionnaires without names
	LostKeys     bool // the keys that decrypt names and texts are missing, or their store is outdated
	LostAccounts bool
	LostFeeds    bool
	LostReleases bool // start without releases.db, which records the statistics released to the public
	LostFiles    bool // the photos and documents of meetings
	OtherOwner   bool // start even as root in a data folder that has another owner
}

// LostFolder is the subfolder to which damaged parts of the event log are moved, so that an expert can still try to
// recover them.
const LostFolder = "lost"

// ResetBaseline makes the data that remains after an accepted loss the new reference for startup checks. It moves the
// damaged parts of the event logs aside, and deletes the derived files that must be rebuilt. The returned manifest is
// empty except for Unreadable, which records the commits whose encryption keys were lost.
func (c Contents) ResetBaseline(dir string, manifest *Manifest, logger *slog.Logger) (*Manifest, error) {
	var staleFiles []string
	if !c.hasLogFolder {
		staleFiles, _ = filepath.Glob(filepath.Join(dir, "views", "*.db*"))
	}

	// markLostAndQueueCleanup notes that a workspace's log has lost commits, and adds outdated files to staleFiles.
	// With its old index, NATS would skip the lost sequence numbers. The old views database would reject a shorter log.
	markLostAndQueueCleanup := func(workspace string) {
		if tree := c.Trees[workspace]; tree != nil {
			tree.Incomplete = true
		}
		index := filepath.Join(dir, StreamFolder(workspace), "msgs", "index.db")
		viewsDB := filepath.Join(dir, "views", workspace+".db")
		staleFiles = append(staleFiles, index, viewsDB, viewsDB+"-wal", viewsDB+"-shm")
	}

	for workspace, minCommits := range c.requiredCommits(manifest) {
		if c.lastSeqs[workspace] >= minCommits && !c.differsFromCheckpoint[workspace] {
			continue
		}
		markLostAndQueueCleanup(workspace)
		if c.Trees[workspace] == nil && c.Checkpoints != nil {
			logger.Warn("serve: a department's event log is lost; only its last signed checkpoint remains",
				"workspace", workspace, "checkpoint", c.lastCheckpoint(workspace).Text)
		}
	}

	lostDir := filepath.Join(dir, LostFolder, time.Now().UTC().Format("20060102T150405"))
	for _, stream := range c.scannedStreams {
		if stream.HasBallots() {
			continue
		}

		wasTruncated, err := stream.CutOff(lostDir)
		if err != nil {
			return nil, fmt.Errorf("truncate damaged stream %s: %w", stream.Name, err)
		}
		if wasTruncated {
			workspace := strings.TrimPrefix(stream.Name, "LOG_")
			markLostAndQueueCleanup(workspace)
			logger.Warn("serve: truncated a damaged event log and saved the removed messages",
				"workspace", workspace, "last", c.lastSeqs[workspace], "folder", lostDir)
		}
	}

	for _, path := range staleFiles {
		if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("remove outdated file: %w", err)
		}
	}

	if manifest == nil {
		return nil, nil
	}
	return &Manifest{Unreadable: manifest.Unreadable}, nil
}
