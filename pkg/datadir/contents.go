// Package datadir checks that a data folder is complete, readable and unchanged, and that its disk has space.
//
// A start checks the data folder before it opens any store. Every store creates what it does not find, and the NATS
// server drops what it cannot read. So a start that would lose data is refused: it names what is missing and the
// remedy, and has changed nothing.
//
//	CheckPermissions ──► Survey (what the folder contains) ──► Contents.Verify (against Manifest and checkpoints)
package datadir

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"tavolo/pkg/decider"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/history"
	"tavolo/pkg/natsfiles"
)

// Contents is what Survey finds in a data folder, or SurveyServer on a server.
type Contents struct {
	streams []natsfiles.Stored
	// logs has the sequence of the last whole commit, by workspace.
	logs map[string]uint64
	// parts are the parts named above that exist.
	parts []string
	// sealed: the keys have sealed a text, so a record was begun.
	sealed bool
	// logFolder: the NATS server has created its folder.
	logFolder bool
	// Checkpoints is what history.ReadLast found in the folder of checkpoints; nil if there was nothing.
	Checkpoints *history.Last
	// Trees has the hash tree of each log, by workspace.
	Trees map[string]*history.RecordTree
	// Tails are the last commits of each log, at most tailCommits, by workspace, the newest first.
	Tails map[string][][]byte
	// changed marks the logs that do not begin with what was signed.
	changed map[string]bool
}

// Survey reads the data folder, and the whole log in it. It changes nothing. hasSealed reports whether the keys in a
// folder have sealed a text.
func Survey(dir string, hasSealed func(keys string) (bool, error)) (c Contents, err error) {
	if c.Checkpoints, err = history.ReadLast(filepath.Join(dir, CheckpointsFolder)); err != nil {
		return c, err
	}

	c.Trees, c.changed = map[string]*history.RecordTree{}, map[string]bool{}
	c.Tails = map[string][][]byte{}
	logs := map[string]*surveyedLog{}

	c.streams, err = natsfiles.SurveyStreams(filepath.Join(dir, "log"), func(stream string) natsfiles.Each {
		workspace := strings.TrimPrefix(stream, "LOG_")
		l := &surveyedLog{signed: c.lastCheckpoint(workspace)}
		logs[workspace] = l
		return func(_ string, seq uint64, commit []byte) { l.addCommit(seq, commit) }
	})
	if err != nil {
		return c, err
	}

	for workspace, l := range logs {
		if l.tree != nil {
			c.Trees[workspace], c.changed[workspace], c.Tails[workspace] = l.tree, l.changed, l.newestFirst()
		}
	}

	c.logs = map[string]uint64{}
	for _, s := range c.streams {
		if workspace, ok := strings.CutPrefix(s.Name, "LOG_"); ok && s.Log && s.Last > 0 {
			c.logs[workspace] = s.Last
		}
	}

	c.parts = ExistingParts(dir)
	_, err = os.Stat(filepath.Join(dir, "log", "jetstream"))
	c.logFolder = err == nil
	if !c.logFolder && slices.Contains(c.parts, KeysPart) {
		c.sealed, err = hasSealed(filepath.Join(dir, "keys"))
		return c, err
	}

	return c, nil
}

// surveyedLog is the log of one workspace, compared with its last checkpoint.
type surveyedLog struct {
	signed  history.Signed
	tree    *history.RecordTree // nil without commits
	changed bool                // the log does not begin with what was signed
	last    uint64
	tail    [tailCommits][]byte // by sequence modulo tailCommits
}

// tailCommits is how many commits of each log a survey keeps, so that a start needs not read them again.
const tailCommits = 50

func (l *surveyedLog) newestFirst() (all [][]byte) {
	for seq := l.last; seq > 0 && l.last-seq < tailCommits && l.tail[seq%tailCommits] != nil; seq-- {
		all = append(all, l.tail[seq%tailCommits])
	}
	return all
}

// addCommit adds a commit to the tree, and compares the root with the last checkpoint when it reaches the size of that
// checkpoint.
func (l *surveyedLog) addCommit(seq uint64, commit []byte) {
	if l.tree == nil {
		l.tree = &history.RecordTree{}
	}

	l.tree.Add(commit)
	if l.last = seq; seq+tailCommits > l.signed.Size { // earlier ones are not among the last
		l.tail[seq%tailCommits] = append(l.tail[seq%tailCommits][:0], commit...)
	}

	if l.signed.Size == seq {
		root, err := l.tree.Root()
		l.changed = err != nil || root != l.signed.Root
	}
}

// lastCheckpoint returns the last checkpoint of a workspace, or the zero value if there is none.
func (c *Contents) lastCheckpoint(workspace string) history.Signed {
	if c.Checkpoints == nil {
		return history.Signed{}
	}
	return c.Checkpoints.Of[workspace]
}

// requiredCommits returns how many commits each workspace must have: the size of its last checkpoint. Without a checkpoint, after
// an upgrade or a restore, it is the number in the manifest.
func (c *Contents) requiredCommits(was *Manifest) map[string]uint64 {
	had := map[string]uint64{}
	if was.reliable() {
		maps.Copy(had, was.Logs)
	}

	if c.Checkpoints != nil {
		for workspace, signed := range c.Checkpoints.Of {
			had[workspace] = signed.Size
		}
	}

	return had
}

// ExistingParts returns the parts of a data folder that exist.
func ExistingParts(dir string) (parts []string) {
	for _, p := range []string{KeysPart, AccountsPart, FeedsPart, ReleasesPart, FilesFolder} {
		if _, err := os.Stat(filepath.Join(dir, p)); err == nil {
			parts = append(parts, p)
		}
	}
	return parts
}

// Verify compares the contents with the manifest and the checkpoints, and the parts with each other. A folder that was
// copied while Tavolo ran, or in parts, may have a manifest newer than the rest. So a part that a copy lacks is not
// refused but returned in missing, if the start can create it anew.
func (c Contents) Verify(dir string, was *Manifest, accept AcceptedLosses) (missing []string, err error) {
	log := filepath.Join(dir, "log")
	for _, s := range c.streams {
		if s.Fault != "" && !accept.LostLog {
			return nil, decider.Refuse("folder/log-damaged", "file", s.Fault)
		}
	}

	if !accept.LostLog {
		if !c.logFolder && c.sealed {
			return nil, decider.Refuse("folder/log-missing", "folder", log)
		}

		all := c.requiredCommits(was)
		for _, workspace := range slices.Sorted(maps.Keys(all)) {
			folder := filepath.Join(log, "jetstream", "LOG", "streams", "LOG_"+workspace)
			if last, had := c.logs[workspace], all[workspace]; last < had {
				return nil, decider.Refuse(
					"folder/log-shorter", "folder", folder, "found", strconv.FormatUint(last, 10), "had", strconv.FormatUint(had, 10),
				)
			}

			if c.changed[workspace] {
				return nil, decider.Refuse(
					"folder/log-changed", "folder", folder, "day", c.lastCheckpoint(workspace).At.Local().Format(time.DateOnly),
				)
			}
		}
	}

	if len(c.logs) > 0 {
		if !accept.LostKeys && !slices.Contains(c.parts, KeysPart) {
			// With kek alone, people reports what is missing.
			if _, err := os.Stat(filepath.Join(dir, "keys", "kek")); err != nil {
				return nil, decider.Refuse("folder/keys-missing", "folder", filepath.Join(dir, "keys"))
			}
		}
		if !accept.LostAccounts && !accept.LostKeys && !slices.Contains(c.parts, AccountsPart) {
			return nil, decider.Refuse("folder/accounts-missing", "file", filepath.Join(dir, AccountsPart))
		}
	}

	for part, ok := range map[string]bool{
		FeedsPart: accept.LostFeeds, ReleasesPart: accept.LostReleases, FilesFolder: accept.LostFiles,
	} {
		if ok || !slices.Contains(was.parts(), part) || slices.Contains(c.parts, part) {
			continue
		}

		if !was.original {
			missing = append(missing, part)
			continue
		}

		code := "folder/feeds-missing"
		switch part {
		case ReleasesPart:
			code = "folder/releases-missing"
		case FilesFolder:
			code = "folder/files-missing"
		}

		return nil, decider.Refuse(code, "file", filepath.Join(dir, part))
	}

	slices.Sort(missing)
	return missing, nil
}

// SurveyServer reads the whole log through an outside NATS server, whose files are not accessible. It refuses one in which the record of a department does not begin with what was
// signed (folder/outside-log-changed).
func SurveyServer(ctx context.Context, log *eventlog.Log, checkpoints string, acceptLost bool) (c Contents, err error) {
	c.Trees, c.changed = map[string]*history.RecordTree{}, map[string]bool{}
	if c.Checkpoints, err = history.ReadLast(checkpoints); err != nil {
		return c, err
	}

	lasts, err := log.Lasts(ctx)
	if err != nil {
		return c, err
	}

	for ws, last := range lasts {
		if last == 0 {
			continue
		}

		l := &surveyedLog{signed: c.lastCheckpoint(ws)}
		for r, err := range log.Read(ctx, ws, 1, last) {
			if err != nil {
				return c, err
			}
			l.addCommit(r.Seq, r.Data)
		}

		c.Trees[ws], c.changed[ws] = l.tree, l.changed
	}

	if c.Checkpoints == nil {
		return c, nil
	}

	for _, ws := range slices.Sorted(maps.Keys(c.Checkpoints.Of)) {
		a := c.Trees[ws]
		if a != nil && a.Size() >= c.lastCheckpoint(ws).Size && !c.changed[ws] {
			continue
		}

		if !acceptLost {
			return c, decider.Refuse(
				"folder/outside-log-changed", "workspace", ws, "day", c.lastCheckpoint(ws).At.Local().Format(time.DateOnly),
			)
		}

		if a != nil {
			a.Incomplete = true
		}
	}

	return c, nil
}
