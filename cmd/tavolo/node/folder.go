package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/storage/filelock"
	"tavolo/services/people"
)

func (n *Node) openFolder(ctx context.Context) (err error) {
	o := n.options
	if o.Dir != "" {
		if n.lock, err = lockFolder(o); err != nil {
			return err
		}
	}

	if err := o.finishErasedDepartments(ctx); err != nil {
		return err
	}
	if o.embedsNATS() && !o.Temporary {
		if err := n.checkFolder(); err != nil {
			return err
		}
	}
	if err := o.checkReleases(); err != nil {
		return err
	}

	if o.embedsNATS() && o.runs(bus.Gateway) {
		n.disk = datadir.NewDiskSpace(o.Dir, o.Logger)
		n.logFiles = &logFiles{dir: o.path(datadir.LogFolder), logger: o.Logger}
	}

	return nil
}

// checkReleases also applies to a command without the people service, whose manifest would forget the list.
func (o Options) checkReleases() error {
	ownsList := o.embedsNATS() || o.runs(bus.People)
	if !ownsList || o.Temporary || o.Accept.LostReleases {
		return nil
	}
	return datadir.CheckReleases(o.Dir, !o.embedsNATS())
}

// FolderInUse returns the refusal of a data folder that another process has open.
func FolderInUse(dir string) error { return terminal.Refuse("cli/folder-in-use", "folder", dir) }

// The lock prevents two processes from appending to the same event log.
func lockFolder(o Options) (*os.File, error) {
	if err := datadir.RefuseStandbyCopy(o.Dir); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(o.Dir, 0o700); err != nil {
		return nil, err
	}
	if err := datadir.CheckPermissions(o.Dir, o.Accept); err != nil {
		return nil, err
	}
	if err := o.CheckVersion(); err != nil {
		return nil, err
	}

	lock, err := filelock.Acquire(o.path("lock"))
	if errors.Is(err, filelock.ErrInUse) {
		return nil, FolderInUse(o.Dir)
	}

	return lock, err
}

// HasOutsideLog reports whether a data folder was used with an external NATS server, and has no event log of its own.
func HasOutsideLog(dir string) bool {
	return localfile.Exists(filepath.Join(dir, datadir.OutsideFile)) &&
		!localfile.Exists(filepath.Join(dir, datadir.JetStreamFolder))
}

func (n *Node) checkFolder() (err error) {
	o := n.options
	if HasOutsideLog(o.Dir) && !o.Accept.LostLog {
		return decider.Refuse("folder/log-outside", "folder", o.Dir) // starting would create an empty event log
	}

	acceptedLosses := o.Accept
	if !o.runs(bus.People) { // without the people service, only the event log is read; the rest may be missing
		acceptedLosses = datadir.AcceptedLosses{
			LostLog: acceptedLosses.LostLog, LostBallots: acceptedLosses.LostBallots,
			LostKeys: true, LostAccounts: true, LostFeeds: true, LostFiles: true,
		}
	}

	if n.contents, err = datadir.Scan(o.Dir, people.HasEncryptedTexts); err != nil {
		return fmt.Errorf("%s: %w", terminal.Text("cli/folder-unreadable"), err)
	}

	n.manifest = datadir.ReadManifest(o.path(datadir.LogFolder, datadir.ManifestFile))
	treeSizes := map[string]uint64{}
	for workspace, tree := range n.contents.Trees {
		treeSizes[workspace] = tree.Size()
	}
	acceptedLosses.LostLog = acceptedLosses.LostLog || n.restoreAcceptsLoss(treeSizes)
	contents, err := n.acceptRestoredDepartments()
	if err != nil {
		return err
	}
	n.lostCommits = contents.HasLostCommits(o.Dir, n.manifest)

	missingOptionalStores, err := contents.Verify(o.Dir, n.manifest, acceptedLosses)
	for _, part := range missingOptionalStores {
		o.Logger.Warn("serve: a database or folder is missing from the data folder and will be created empty; "+
			"to keep its data, stop the server and restore it from a backup", "part", part)
	}
	if err == nil && o.CompareWithBackup != nil && o.Hold.Err() == nil { // a copy need not continue the original's backups
		err = o.CompareWithBackup(o.Accept.LostLog)
	}
	if err == nil { // after every other question, so that a refused start changes nothing
		err = contents.DropDamagedBallots(o.Dir)
	}
	if err != nil || !acceptedLosses.LostLog {
		return err
	}

	// The operator has accepted a damaged event log, so move the damaged parts aside and start a new manifest.
	n.manifest, err = n.contents.ResetBaseline(o.Dir, n.manifest, o.Logger)
	return err
}

func (n *Node) checkStoredData(ctx context.Context) error {
	if err := n.checkLogAndKeys(ctx); err != nil {
		return err
	}
	if !n.options.embedsNATS() && n.options.runs(bus.Gateway) {
		return n.createSignerForExternalLog(ctx)
	}

	return nil
}

func (n *Node) checkLogAndKeys(ctx context.Context) error {
	o := n.options
	log, readLastSequences, err := n.openLogReader()
	if err != nil || log == nil {
		return err
	}

	manifestPath := o.path(datadir.LogFolder, datadir.ManifestFile)
	if !o.embedsNATS() {
		manifestPath = o.path(datadir.OutsideFile)
		n.manifest = datadir.ReadManifest(manifestPath)
		if err := n.checkExternalLog(ctx, log); err != nil {
			return err
		}
	} else if n.people != nil {
		if err := n.createSigner(log); err != nil {
			return err
		}
		readLastSequences = nil // the manifest need not store the last sequences, because the signed checkpoints do
	}

	// keysLostUpTo maps a workspace to a commit sequence. Texts up to that commit may be unreadable, because their keys
	// are lost. The operator has accepted that loss.
	keysLostUpTo := datadir.ReadUnreadable(o.Dir, n.manifest)
	if n.people != nil {
		if keysLostUpTo, err = n.checkKeys(ctx, log, keysLostUpTo); err != nil {
			return err
		}
		if err := datadir.WriteUnreadable(o.Dir, keysLostUpTo); err != nil { // a full disk must not prevent the start
			o.Logger.Warn("serve: failed to note the accepted loss beside the keys; the next start tries again", "error", err)
		}
	}

	manifestWriter := &datadir.ManifestWriter{
		Lasts: readLastSequences, Dir: o.Dir, Path: manifestPath, Unreadable: keysLostUpTo, Logger: o.Logger,
	}
	n.stopOnClose(func() { manifestWriter.Update(true) }) // true records a clean shutdown in the manifest
	n.runPeriodically(o.CheckpointInterval, func() { manifestWriter.Update(false) })

	return nil
}

// openLogReader opens the event log for the start-up checks. It also returns a function that lists each workspace's
// last sequence. The log is nil if this process has no NATS password that can read it.
func (n *Node) openLogReader() (*eventlog.Log, datadir.LastSequences, error) {
	switch o := n.options; {
	case o.embedsNATS() || o.Secrets[bus.Reader] != "":
		log, err := n.openLog(bus.Reader)
		return log, log.LastSeqs, err
	case o.Secrets[bus.Ledger] != "":
		// A process that runs only the ledger must check too, or it could append to a server that has lost a log.
		log, err := n.openLog(bus.Ledger)
		return log, log.LastSeqsByName, err // asks for each stream by name; this user may not list the streams' state
	}
	return nil, nil, nil
}

func (n *Node) openLog(user string) (*eventlog.Log, error) {
	nc, err := n.Dial(user)
	if err != nil {
		return nil, err
	}
	return eventlog.New(nc)
}

func (n *Node) checkExternalLog(ctx context.Context, log *eventlog.Log) error {
	// LastSeqsByName asks for each workspace's stream by name, and returns its last sequence. Unlike a listing of all
	// streams, it does not miss a stream whose leader is being elected.
	lastSeqByWorkspace, err := log.LastSeqsByName(ctx)
	if err != nil || n.options.Accept.LostLog {
		return err
	}

	if n.manifest == nil && len(lastSeqByWorkspace) == 0 {
		return n.checkFolderIsNew(ctx)
	}

	for _, workspace := range n.manifest.Workspaces() {
		if lastSeqByWorkspace[workspace] == 0 {
			return decider.Refuse("folder/outside-log-missing", "workspace", workspace, "stream", eventlog.Stream(workspace))
		}
	}

	return nil
}

// checkFolderIsNew returns an error if this data folder was used with an event log before. It is called when the
// external NATS server has no event log, so an earlier log must have been lost.
func (n *Node) checkFolderIsNew(ctx context.Context) (err error) {
	// With an external NATS server, the log folder has a manifest if a backup was restored into this data folder.
	restoredManifest := datadir.ReadManifest(n.options.path(datadir.LogFolder, datadir.ManifestFile))
	hadEventLog := len(restoredManifest.Workspaces()) > 0
	if !hadEventLog && n.people != nil { // texts are encrypted for the log, so a used key proves that a log existed
		if hadEventLog, err = n.people.HasEncryptedTexts(ctx); err != nil {
			return err
		}
	}

	if hadEventLog {
		return decider.Refuse("folder/outside-log-empty", "folder", n.options.Dir)
	}
	return nil
}
