package datadir

import (
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// AcceptedLosses lists the losses that the operator accepts, one flag each.
type AcceptedLosses struct {
	LostLog      bool `help:"Go on although departments, or the end of their record, are missing. What is missing is lost."`
	LostKeys     bool `help:"Go on without the keys of names and texts, or with older ones. What they sealed stays unreadable."`
	LostAccounts bool `help:"Go on without the accounts. Everybody has to be invited again."`
	LostFeeds    bool `help:"Go on without the subscriptions of associations. They need new ones, and entries get other numbers."`
	LostReleases bool `help:"Go on without the memory of published figures. Numbers may then be told that tell too much beside earlier ones."`
	LostFiles    bool `help:"Go on although the photos and documents of meetings are missing. They stay missing."`
	OtherOwner   bool `help:"Go on as another user than the one who owns the data."`
}

// lostFolder keeps what an accepted loss removed from the log, because an expert may still recover it.
const lostFolder = "lost"

// ResetBaseline makes the current contents the new baseline after an accepted loss. It deletes the index of the NATS
// server and the tables of the views, which may include lost commits; both are rebuilt. It returns the manifest that holds from now on. With the old index the server
// would keep a gap in the sequences, and old tables would take the log for a different one.
func (c Contents) ResetBaseline(dir string, was *Manifest, logger *slog.Logger) (*Manifest, error) {
	var stale []string
	if !c.logFolder {
		stale, _ = filepath.Glob(filepath.Join(dir, "views", "*.db*"))
	}

	shorter := map[string]bool{}
	for ws, had := range c.requiredCommits(was) {
		if shorter[ws] = c.logs[ws] < had || c.changed[ws]; !shorter[ws] {
			continue
		}

		if a := c.Trees[ws]; a != nil {
			a.Incomplete = true
		} else if c.Checkpoints != nil {
			logger.Warn(
				"serve: the record of a department is lost. This was the last checkpoint of it", "workspace", ws,
				"checkpoint", c.lastCheckpoint(ws).Text,
			)
		}
	}

	aside := filepath.Join(dir, lostFolder, time.Now().UTC().Format("20060102T150405"))
	for _, s := range c.streams {
		ws, _ := strings.CutPrefix(s.Name, "LOG_")
		moved, err := s.CutOff(aside)
		if err != nil {
			return nil, err
		}

		if moved {
			shorter[ws] = true
			if a := c.Trees[ws]; a != nil {
				a.Incomplete = true
			}
			logger.Warn(
				"serve: what is damaged was taken out of the log and put aside", "workspace", ws, "goes on after", c.logs[ws],
				"folder", aside,
			)
		}
	}

	for ws, is := range shorter {
		if is {
			tables := filepath.Join(dir, "views", ws+".db")
			stale = append(
				stale, filepath.Join(dir, "log", "jetstream", "LOG", "streams", "LOG_"+ws, "msgs", "index.db"), tables,
				tables+"-wal", tables+"-shm",
			)
		}
	}

	for _, path := range stale {
		if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
	}

	if was != nil {
		was = &Manifest{Unreadable: was.Unreadable}
	}

	return was, nil
}
