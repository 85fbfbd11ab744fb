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

// AcceptedLosses says which kinds of data loss the operator accepts, so that Tavolo may start despite them. Each field
// corresponds to a command-line flag.
type AcceptedLosses struct {
	LostLog      bool // whole event logs, or their last commits
	LostKeys     bool // the keys that decrypt names and texts are missing, or their store is outdated
	LostAccounts bool // the database of user accounts
	LostFeeds    bool // the feed subscriptions
	LostReleases bool // the history of published statistics
	LostFiles    bool // the photos and documents of meetings
	OtherOwner   bool // not a loss: allows running as root in another user's folder
}

// lostFolder is the subfolder to which damaged parts of the event log are moved, so that an expert can still try to
// recover them.
const lostFolder = "lost"

// ResetBaseline makes the data folder usable again after the operator has accepted a data loss. It moves the damaged
// parts of the event logs aside, and deletes the derived files that must be rebuilt. It returns a new manifest that
// keeps only the record of lost encryption keys (Unreadable).
func (c Contents) ResetBaseline(dir string, manifest *Manifest, logger *slog.Logger) (*Manifest, error) {
	var staleFiles []string
	if !c.hasLogFolder {
		staleFiles, _ = filepath.Glob(filepath.Join(dir, "views", "*.db*"))
	}

	// markIncomplete flags a workspace's log as having lost commits, and schedules two stale files for deletion: the
	// NATS index, which would leave a gap in the sequences, and the views database, which would reject a shorter log.
	markIncomplete := func(workspace string) {
		if tree := c.Trees[workspace]; tree != nil {
			tree.Incomplete = true
		}
		index := filepath.Join(streamFolder(filepath.Join(dir, LogFolder), workspace), "msgs", "index.db")
		viewsDB := filepath.Join(dir, "views", workspace+".db")
		staleFiles = append(staleFiles, index, viewsDB, viewsDB+"-wal", viewsDB+"-shm")
	}

	for workspace, required := range c.requiredCommits(manifest) {
		isIntact := c.lastSeqs[workspace] >= required && !c.differsFromCheckpoint[workspace]
		if isIntact {
			continue
		}
		markIncomplete(workspace)
		if c.Trees[workspace] == nil && c.Checkpoints != nil {
			logger.Warn("serve: a department's event log is lost; only its last signed checkpoint remains",
				"workspace", workspace, "checkpoint", c.lastCheckpoint(workspace).Text)
		}
	}

	lostDir := filepath.Join(dir, lostFolder, time.Now().UTC().Format("20060102T150405"))
	for _, stream := range c.streams {
		wasTruncated, err := stream.CutOff(lostDir)
		if err != nil {
			return nil, fmt.Errorf("truncate damaged stream %s: %w", stream.Name, err)
		}
		if wasTruncated {
			workspace := strings.TrimPrefix(stream.Name, "LOG_")
			markIncomplete(workspace)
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
