// Package datadir checks that a data folder is complete, readable and unchanged, and that its disk has space.
//
// The checks must run at startup, before any store is opened, because every store recreates missing files and the NATS
// server drops what it cannot read. If starting would lose data, the checks fail without having changed anything. Their
// error says what is missing and how to fix it.
//
//	CheckPermissions ──► Scan (what the folder contains) ──► Contents.Verify (against Manifest and checkpoints)
package datadir

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/eventlog/logproof"
	"tavolo/pkg/storage/natsfiles"
)

// Contents describes the data that a startup scan found in a data folder or on an external NATS server. The functions
// Scan and SurveyServer perform that scan.
type Contents struct {
	scannedStreams []natsfiles.Stored
	// lastSeqs has the sequence of the last intact commit, by workspace.
	lastSeqs map[string]uint64
	// existingParts has the relative paths of the databases and folders that exist besides the event log.
	existingParts []string
	// keysWereUsed is true if the key store has been used to encrypt texts, which proves that an event log once
	// existed. It is set only if the event log's folder is missing.
	keysWereUsed bool
	// hasLogFolder is true if the NATS server's store directory exists.
	hasLogFolder bool
	// Checkpoints has the latest signed checkpoint of each workspace. It is nil if there are none.
	Checkpoints *logproof.Last
	// Trees has the Merkle tree over the commits of each workspace.
	Trees map[string]*logproof.RecordTree
	// Tails has the last commits of each workspace, still encoded, newest first. Each list has at most tailCommits
	// entries.
	Tails map[string][][]byte
	// differsFromCheckpoint is true for each workspace whose log does not match its last signed checkpoint.
	differsFromCheckpoint map[string]bool
}

// Scan scans a data folder without changing anything. The result has each event log's Merkle tree (Trees) and last
// commits (Tails), and lists the databases that exist. keyStoreWasUsed must report whether the key store in keysDir has
// ever encrypted a text.
func Scan(dir string, keyStoreWasUsed func(keysDir string) (bool, error)) (c Contents, err error) {
	if c.Checkpoints, err = logproof.ReadLast(filepath.Join(dir, CheckpointsFolder)); err != nil {
		return c, err
	}

	c.Trees, c.differsFromCheckpoint = map[string]*logproof.RecordTree{}, map[string]bool{}
	c.Tails = map[string][][]byte{}
	scansByWorkspace := map[string]*scannedLog{}

	newCommitHandler := func(stream string) natsfiles.Each {
		workspace := strings.TrimPrefix(stream, "LOG_")
		scanned := &scannedLog{checkpoint: c.lastCheckpoint(workspace)}
		scansByWorkspace[workspace] = scanned
		return func(_ string, seq uint64, commit []byte) { scanned.addCommit(seq, commit) }
	}
	if c.scannedStreams, err = natsfiles.SurveyStreams(filepath.Join(dir, LogFolder), newCommitHandler); err != nil {
		return c, err
	}

	for workspace, scanned := range scansByWorkspace {
		if scanned.tree != nil {
			c.Trees[workspace], c.differsFromCheckpoint[workspace] = scanned.tree, scanned.differsFromCheckpoint
			c.Tails[workspace] = scanned.newestFirst()
		}
	}

	c.lastSeqs = map[string]uint64{}
	for _, stream := range c.scannedStreams {
		if workspace, ok := strings.CutPrefix(stream.Name, "LOG_"); ok && stream.Log && stream.Last > 0 {
			c.lastSeqs[workspace] = stream.Last
		}
	}

	c.existingParts = ExistingParts(dir)
	_, err = os.Stat(filepath.Join(dir, JetStreamFolder))
	c.hasLogFolder = err == nil
	// Without a log folder, only the key store can tell a new installation from a lost log.
	if !c.hasLogFolder && slices.Contains(c.existingParts, KeysPart) {
		c.keysWereUsed, err = keyStoreWasUsed(filepath.Join(dir, "keys"))
		return c, err
	}

	return c, nil
}

// scannedLog accumulates the commits of one workspace during a scan, and compares them with its last signed checkpoint.
type scannedLog struct {
	checkpoint            logproof.Signed
	tree                  *logproof.RecordTree // nil without commits
	differsFromCheckpoint bool                 // the commits do not hash to the checkpoint's root
	lastSeq               uint64
	tail                  [tailCommits][]byte // ring buffer of the last commits, indexed by sequence
}

// tailCommits is the number of each log's last commits that a scan keeps in memory, so that startup does not have to
// read them again.
const tailCommits = 50

func (l *scannedLog) newestFirst() (commits [][]byte) {
	for seq := l.lastSeq; seq > 0 && len(commits) < tailCommits; seq-- {
		commit := l.tail[seq%tailCommits]
		if commit == nil {
			break
		}
		commits = append(commits, commit)
	}
	return commits
}

// addCommit adds the log's next commit to the Merkle tree and to the ring buffer of last commits. When it reaches the
// last signed checkpoint, it compares the tree's root hash with the checkpoint.
func (l *scannedLog) addCommit(seq uint64, commit []byte) {
	if l.tree == nil {
		l.tree = &logproof.RecordTree{}
	}

	l.tree.Add(commit)
	l.lastSeq = seq
	checkpointSeq := l.checkpoint.Size
	if seq+tailCommits > checkpointSeq { // this commit may be one of the log's last, so keep a copy
		slot := seq % tailCommits
		l.tail[slot] = append(l.tail[slot][:0], commit...)
	}

	if seq == checkpointSeq {
		root, err := l.tree.Root()
		l.differsFromCheckpoint = err != nil || root != l.checkpoint.Root
	}
}

func (c *Contents) lastCheckpoint(workspace string) logproof.Signed {
	if c.Checkpoints == nil {
		return logproof.Signed{}
	}
	return c.Checkpoints.Of[workspace]
}

// requiredCommits returns the minimum number of commits that each workspace's log must have. The number comes from the
// workspace's last signed checkpoint. Without a checkpoint, as after an upgrade or a restore, it comes from the
// manifest.
func (c *Contents) requiredCommits(manifest *Manifest) map[string]uint64 {
	required := map[string]uint64{}
	if manifest.isReliable() {
		maps.Copy(required, manifest.Logs)
	}

	if c.Checkpoints != nil {
		for workspace, checkpoint := range c.Checkpoints.Of {
			required[workspace] = checkpoint.Size
		}
	}

	return required
}

// ExistingParts returns the relative paths of the databases and of the uploads folder that currently exist in the data
// folder dir.
func ExistingParts(dir string) (parts []string) {
	for _, part := range []string{KeysPart, AccountsPart, FeedsPart, ReleasesPart, FilesFolder} {
		if _, err := os.Stat(filepath.Join(dir, part)); err == nil {
			parts = append(parts, part)
		}
	}
	return parts
}

// Verify returns an error if the data folder has lost data, unless the operator accepts that loss. It compares the
// folder with its manifest and its signed checkpoints.
//
// If the folder is a copy, its manifest can be newer than its other files. In that case a missing feeds database or
// files folder is not an error; Verify only lists it in missing.
func (c Contents) Verify(dir string, manifest *Manifest, accept AcceptedLosses) (missing []string, err error) {
	if !accept.LostLog {
		if err := c.verifyLogs(dir, manifest); err != nil {
			return nil, err
		}
	}
	if ballots := c.damagedBallots(); ballots != nil && !accept.LostBallots {
		return nil, decider.Refuse("folder/ballots-damaged", "file", ballots.Fault)
	}
	if err := c.verifyKeysAndAccounts(dir, accept); err != nil {
		return nil, err
	}

	for _, part := range []struct {
		name, code   string
		lossAccepted bool
	}{
		{FeedsPart, "folder/feeds-missing", accept.LostFeeds},
		{FilesFolder, "folder/files-missing", accept.LostFiles},
	} {
		isLost := slices.Contains(manifest.parts(), part.name) && !slices.Contains(c.existingParts, part.name)
		if part.lossAccepted || !isLost {
			continue
		}
		if manifest.isOriginal {
			return nil, decider.Refuse(part.code, "file", filepath.Join(dir, part.name))
		}
		missing = append(missing, part.name)
	}

	return missing, nil
}

// HasLostCommits reports whether Verify would fail without AcceptedLosses.LostLog.
func (c Contents) HasLostCommits(dir string, manifest *Manifest) bool {
	return c.verifyLogs(dir, manifest) != nil
}

func (c Contents) verifyLogs(dir string, manifest *Manifest) error {
	for _, stream := range c.scannedStreams {
		if stream.Fault == "" || stream.HasBallots() {
			continue
		}

		command := "tavolo restore"
		if stream.Log {
			command += " --department " + strings.TrimPrefix(stream.Name, "LOG_")
		}
		return decider.Refuse("folder/log-damaged", "file", stream.Fault, "command", command)
	}
	if !c.hasLogFolder && c.keysWereUsed { // used keys prove that a log once existed
		return decider.Refuse("folder/log-missing", "folder", filepath.Join(dir, LogFolder))
	}

	required := c.requiredCommits(manifest)
	for _, ws := range slices.Sorted(maps.Keys(required)) {
		folder := filepath.Join(dir, StreamFolder(ws))
		if c.lastSeqs[ws] < required[ws] {
			return decider.Refuse("folder/log-shorter", "folder", folder, "workspace", ws,
				"found", strconv.FormatUint(c.lastSeqs[ws], 10), "had", strconv.FormatUint(required[ws], 10))
		}
		if c.differsFromCheckpoint[ws] {
			return decider.Refuse("folder/log-changed", "folder", folder, "workspace", ws, "day", c.checkpointDay(ws))
		}
	}

	return nil
}

func (c Contents) verifyKeysAndAccounts(dir string, accept AcceptedLosses) error {
	if len(c.lastSeqs) == 0 || accept.LostKeys {
		return nil
	}

	if !slices.Contains(c.existingParts, KeysPart) {
		// Fail here only if the key-encryption key is missing too. Otherwise the service that opens the key store
		// reports a more precise error later.
		if _, err := os.Stat(filepath.Join(dir, KEKFile)); err != nil {
			return decider.Refuse("folder/keys-missing", "folder", filepath.Join(dir, KeysFolder))
		}
	}
	if !accept.LostAccounts && !slices.Contains(c.existingParts, AccountsPart) {
		return decider.Refuse("folder/accounts-missing", "file", filepath.Join(dir, AccountsPart))
	}

	return nil
}

func (c *Contents) checkpointDay(ws string) string {
	return italy.Day(c.lastCheckpoint(ws).At)
}

// SurveyServer scans the event logs on an external NATS server, whose files are not accessible, for lost or changed
// commits. It compares each log with its signed checkpoint in checkpointsDir. A mismatch fails with the code
// folder/outside-log-changed, unless acceptLost is true.
func SurveyServer(
	ctx context.Context, log *eventlog.Log, checkpointsDir string, acceptLost bool,
) (c Contents, err error) {
	c.Trees, c.differsFromCheckpoint = map[string]*logproof.RecordTree{}, map[string]bool{}
	if c.Checkpoints, err = logproof.ReadLast(checkpointsDir); err != nil {
		return c, err
	}

	// LastSeqsByName looks up the streams one by one, because a cluster's list of streams can be incomplete during an
	// election.
	lastSeqs, err := log.LastSeqsByName(ctx)
	if err != nil {
		return c, err
	}

	for ws, lastSeq := range lastSeqs {
		if lastSeq == 0 {
			continue
		}

		scanned := &scannedLog{checkpoint: c.lastCheckpoint(ws)}
		for recorded, err := range log.ReadBytes(ctx, ws, 1, lastSeq) {
			if err != nil {
				return c, err
			}
			scanned.addCommit(recorded.Seq, recorded.Data)
		}

		c.Trees[ws], c.differsFromCheckpoint[ws] = scanned.tree, scanned.differsFromCheckpoint
	}

	if c.Checkpoints == nil {
		return c, nil
	}

	for _, ws := range slices.Sorted(maps.Keys(c.Checkpoints.Of)) {
		tree := c.Trees[ws]
		reachesCheckpoint := tree != nil && tree.Size() >= c.lastCheckpoint(ws).Size
		if reachesCheckpoint && !c.differsFromCheckpoint[ws] {
			continue
		}
		if !acceptLost {
			return c, decider.Refuse("folder/outside-log-changed", "workspace", ws, "day", c.checkpointDay(ws))
		}
		if tree != nil {
			tree.Incomplete = true
		}
	}

	return c, nil
}
