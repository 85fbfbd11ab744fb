package backups

import (
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog/logproof"
	"tavolo/pkg/storage/natsfiles"
)

// A restore takes the newest backup, so a backup must have everything that the one before had. The log only grows and
// also records each erasure. It is therefore enough that the copied log continues three sets of checkpoints: those of
// the data folder, of the last backup of the record, and of the last backup of the keys.

// checkpoints has a checkpoint for each workspace. One without a root only states the size of its log.
type checkpoints map[string]logproof.Checkpoint

// logDigest hashes the files of the event log while they are copied.
type logDigest struct {
	reader natsfiles.CopyReader
	trees  map[string]*logproof.Tree
	// roots has the root hash at each size that a checkpoint asks about, once the log has reached it.
	roots map[logPosition]logproof.Hash
	// lastRestoreAt is when the log last stated that it went on from a backup.
	lastRestoreAt time.Time
}

type logPosition struct {
	workspace string
	size      uint64
}

func newLogDigest(expected ...checkpoints) *logDigest {
	digest := &logDigest{trees: map[string]*logproof.Tree{}, roots: map[logPosition]logproof.Hash{}}
	for _, set := range expected {
		for workspace, checkpoint := range set {
			digest.roots[logPosition{workspace, checkpoint.Size}] = logproof.Hash{}
		}
	}
	return digest
}

func (d *logDigest) addFile(path string, content []byte) {
	d.reader.Read(path, content, func(workspace string, seq uint64, commit []byte) {
		if d.trees[workspace] == nil {
			d.trees[workspace] = &logproof.Tree{}
		}
		d.trees[workspace].Add(logproof.Leaf(commit))

		if _, isAsked := d.roots[logPosition{workspace, seq}]; isAsked {
			d.roots[logPosition{workspace, seq}] = d.root(workspace)
		}
		restore, ok := logproof.RestoredIn(seq, commit)
		if ok && restore.Explanation == "" && restore.At.After(d.lastRestoreAt) {
			d.lastRestoreAt = restore.At
		}
	})
}

func (d *logDigest) addFolder(dataDir string) error {
	_, err := natsfiles.CopyLogs(filepath.Join(dataDir, datadir.LogFolder), func(path string, content []byte) error {
		d.addFile(path, content)
		return nil
	})
	return err
}

func (d *logDigest) root(workspace string) logproof.Hash {
	root, _ := d.trees[workspace].Root() // a tree has all hashes for its own root in memory
	return root
}

// firstBreak returns a workspace whose log does not continue its checkpoint, or "".
func (d *logDigest) firstBreak(expected checkpoints) string {
	var none logproof.Hash
	for _, workspace := range slices.Sorted(maps.Keys(expected)) {
		want := expected[workspace]
		root := d.roots[logPosition{workspace, want.Size}]
		if want.Size > 0 && (root == none || want.Root != none && want.Root != root) {
			return workspace
		}
	}
	return ""
}

func (d *logDigest) checkpoints(at time.Time) checkpoints {
	current := checkpoints{}
	for workspace, tree := range d.trees {
		current[workspace] = logproof.Checkpoint{Workspace: workspace, Size: tree.Size(), Root: d.root(workspace), At: at}
	}
	return current
}

func sizesOnly(lastSeqs map[string]uint64) checkpoints {
	sizes := checkpoints{}
	for workspace, size := range lastSeqs {
		sizes[workspace] = logproof.Checkpoint{Size: size}
	}
	return sizes
}

// predecessor is the newest backup in one of the two destinations.
type predecessor struct {
	dir         string
	list        backupstore.List
	checkpoints checkpoints
	// isPartlySuperseded is set if a department was restored since. checkpoints then lacks that department.
	isPartlySuperseded bool
}

func (p *predecessor) omitRestored(departments monitor.RestoredDepartments) {
	for workspace, restored := range departments {
		if restored.Supersedes(p.list) {
			delete(p.checkpoints, workspace)
			p.isPartlySuperseded = true
		}
	}
}

// continuity decides whether a new backup may follow the earlier ones.
type continuity struct {
	layout Layout
	// key is nil if the gateway runs on another machine.
	key          *logproof.Key
	restored     monitor.Restored
	own          checkpoints
	predecessors []predecessor
	digest       *logDigest
	// unfinished is a department whose restore was interrupted, or "".
	unfinished string
}

// newContinuity reads what the new backup must continue. Call it before the log is copied, because the server goes on
// signing. earlier has the backups of each destination, newest first.
func newContinuity(layout Layout, earlier map[string][]backupstore.List) (c *continuity, err error) {
	c = &continuity{layout: layout, restored: monitor.ReadRestored(layout.statusDir())}
	keyFile := filepath.Join(layout.dirForFile(signingKeyPath), signingKeyPath)
	if secret, err := os.ReadFile(keyFile); err == nil {
		if c.key, err = logproof.ReadKey(string(secret)); err != nil {
			return nil, decider.Refuse("folder/signing-key-damaged", "file", keyFile)
		}
	}
	if c.own, err = c.readOwnCheckpoints(); err != nil {
		return nil, err
	}

	departments := monitor.ReadRestoredDepartments(layout.statusDir())
	for workspace, restored := range departments {
		if restored.Step == monitor.RestoreBegun {
			c.unfinished = workspace
		}
		if restored.Step == monitor.RestoreInPlace && c.own != nil {
			c.own[workspace] = logproof.Checkpoint{Size: restored.Commits}
		}
	}

	expected, erasures := []checkpoints{c.own}, layout.erasureList()
	for _, dir := range slices.Sorted(maps.Keys(earlier)) {
		if lists := earlier[dir]; len(lists) > 0 {
			previous := predecessor{dir: dir, list: lists[0], checkpoints: c.checkpointsOf(dir, lists[0])}
			previous.omitRestored(departments)
			previous.checkpoints.omitErased(erasures)
			c.predecessors, expected = append(c.predecessors, previous), append(expected, previous.checkpoints)
		}
	}

	c.digest = newLogDigest(expected...)
	return c, nil
}

func (l Layout) holdsLog() bool {
	exists := func(entry string) bool { return localfile.Exists(filepath.Join(l.DataDir, entry)) }
	return l.NATS == "" && exists(datadir.KeysPart) && !exists(datadir.OutsideFile)
}

func (c *continuity) readOwnCheckpoints() (checkpoints, error) {
	switch {
	case c.layout.NATS == "" && !c.layout.holdsLog():
		return nil, nil
	case len(c.restored.Logs) > 0: // until the first start, the checkpoints still describe what the restore replaced
		return sizesOnly(c.restored.Logs), nil
	}

	last, err := logproof.ReadLast(filepath.Join(c.layout.DirOf(bus.Gateway), datadir.CheckpointsFolder))
	if last == nil {
		return nil, err
	}

	own := checkpoints{}
	for workspace, signed := range last.Of {
		own[workspace] = signed.Checkpoint
	}
	return own, nil
}

// checkpointsOf returns the signed checkpoints of a backup. If they are damaged, or an earlier version made the backup,
// it hashes the backup's log. If that is damaged too, only the sizes remain.
func (c *continuity) checkpointsOf(dir string, list backupstore.List) checkpoints {
	verified := checkpoints{}
	if c.key != nil {
		for _, text := range list.Checkpoints {
			if signed, err := logproof.Open(text, c.key.Public()); err == nil {
				verified[signed.Workspace] = signed.Checkpoint
			}
		}
	}
	if len(list.Logs) == 0 || len(verified) > 0 && len(verified) == len(list.Checkpoints) {
		return verified
	}

	digest := newLogDigest()
	for _, file := range list.Files {
		if !strings.HasPrefix(file.Path, datadir.LogFolder+"/") {
			continue
		}
		content, err := backupstore.Read(dir).Content(file)
		if err != nil {
			return sizesOnly(list.Logs)
		}
		digest.addFile(file.Path, content)
	}
	return digest.checkpoints(list.TakenAt)
}

// check refuses the copied log unless it continues what it must. newLine is true for the first backup after a
// deliberate restore.
func (c *continuity) check() (newLine bool, err error) {
	if c.unfinished != "" {
		return false, decider.Refuse("folder/restore-unfinished", "workspace", c.unfinished)
	}

	logDir := filepath.Join(c.layout.DataDir, datadir.LogFolder)
	lostLogFolder := c.layout.holdsLog() && !localfile.Exists(filepath.Join(c.layout.DataDir, datadir.JetStreamFolder))
	if lostLogFolder || c.digest.firstBreak(c.own) != "" {
		return false, decider.Refuse("backup/record-incomplete", "folder", cmp.Or(c.layout.NATS, logDir))
	}

	for _, previous := range c.predecessors {
		// Only one machine of a cluster has the note of a restore. The other learns of it from the shared log.
		clusterWasRestored := c.layout.NATS != "" && c.digest.lastRestoreAt.After(previous.list.TakenAt)
		workspace := c.digest.firstBreak(previous.checkpoints)
		switch {
		case c.restored.Supersedes(previous.list) || clusterWasRestored:
			newLine = true
		case workspace != "":
			return false, decider.Refuse("backup/does-not-continue",
				"workspace", workspace, "name", previous.list.Name, "folder", previous.dir)
		case previous.isPartlySuperseded:
			newLine = true
		}
	}

	return newLine, nil
}

func (c *continuity) sign(at time.Time) (map[string]string, error) {
	if c.key == nil {
		return nil, nil
	}

	texts := map[string]string{}
	for workspace, checkpoint := range c.digest.checkpoints(at) {
		signed, err := c.key.Sign(checkpoint)
		if err != nil {
			return nil, err
		}
		texts[workspace] = signed.Text
	}
	return texts, nil
}
