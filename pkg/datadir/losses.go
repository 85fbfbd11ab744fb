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

// AcceptedLosses lists the losses that the operator accepts, one flag each.
type AcceptedLosses struct {
	LostLog      bool // departments, or the end of their record
	LostKeys     bool // the keys of names and texts; older keys are accepted too
	LostAccounts bool // the accounts
	LostFeeds    bool // the subscriptions of associations
	LostReleases bool // which figures were published
	LostFiles    bool // the photos and documents of meetings
	OtherOwner   bool // no loss: another user owns the data
}

// lostFolder keeps what an accepted loss removed from the log, because an expert may still recover it.
const lostFolder = "lost"

// ResetBaseline makes the current contents the new baseline after an accepted loss, and returns the manifest that
// holds from now on. It deletes the NATS server's index and the views' tables, which may include lost commits; both are
// rebuilt. With the old index the server would keep a gap in the sequences, and old tables would take the log for a
// different one.
func (c Contents) ResetBaseline(dir string, manifest *Manifest, logger *slog.Logger) (*Manifest, error) {
	var stale []string
	if !c.hasLogFolder {
		stale, _ = filepath.Glob(filepath.Join(dir, "views", "*.db*"))
	}
	markIncomplete := func(ws string) {
		if tree := c.Trees[ws]; tree != nil {
			tree.Incomplete = true
		}
		index := filepath.Join(streamFolder(filepath.Join(dir, LogFolder), ws), "msgs", "index.db")
		tables := filepath.Join(dir, "views", ws+".db")
		stale = append(stale, index, tables, tables+"-wal", tables+"-shm")
	}

	for ws, required := range c.requiredCommits(manifest) {
		if c.logs[ws] >= required && !c.changed[ws] {
			continue
		}
		markIncomplete(ws)
		if c.Trees[ws] == nil && c.Checkpoints != nil {
			logger.Warn("serve: the record of a department is lost. This was the last checkpoint of it",
				"workspace", ws, "checkpoint", c.lastCheckpoint(ws).Text)
		}
	}

	lostDir := filepath.Join(dir, lostFolder, time.Now().UTC().Format("20060102T150405"))
	for _, stream := range c.streams {
		moved, err := stream.CutOff(lostDir)
		if err != nil {
			return nil, fmt.Errorf("cut off damaged stream %s: %w", stream.Name, err)
		}
		if moved {
			ws := strings.TrimPrefix(stream.Name, "LOG_")
			markIncomplete(ws)
			logger.Warn("serve: moved the damaged part out of the log",
				"workspace", ws, "last", c.logs[ws], "folder", lostDir)
		}
	}

	for _, path := range stale {
		if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("remove outdated file: %w", err)
		}
	}

	if manifest == nil {
		return nil, nil
	}
	return &Manifest{Unreadable: manifest.Unreadable}, nil
}
