// Package backups backs up a running installation, restores a backup, and tests that a backup can be restored (a
// drill). A backup has two halves in separate folders: the data (the event log and other stores) and the keys.
// cmd/tavolo/backups/backupstore implements the storage format.
package backups

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"time"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/natsconfig"
	"tavolo/cmd/tavolo/node"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/storage/natsfiles"
)

// excludedEntries lists the entries of a data folder that are not backed up. Most are recreated at the next start. Two
// are excluded for other reasons:
//   - BallotsFolder has the keys of open secret votes, so a backup could reveal how people voted. If it is lost, the
//     open votes are annulled.
//   - CheckpointsFolder must not be overwritten by a restore, because it shows which commits the restored log lacks.
var excludedEntries = []string{
	"views", datadir.BallotsFolder, datadir.CheckpointsFolder, "releases.db-wal", "releases.db-shm",
	datadir.OperatorTokenFile, datadir.MetricsTokenFile, "lock", datadir.ReserveFile,
}

func includedEntries() []string {
	return slices.DeleteFunc(slices.Clone(datadir.Entries), func(entry string) bool {
		return slices.Contains(excludedEntries, entry)
	})
}

// Backup describes which installation to back up, and where to.
type Backup struct {
	Layout
	// DataBackupDir is the destination for the event log and other data. KeysDir is the destination for the keys.
	DataBackupDir, KeysDir string
	// Keep is the number of backups to retain. 0 retains all.
	Keep int
	// ExpireKeys replaces Keep: it retains every backup of the data, and those of the keys for keysRetention.
	ExpireKeys bool
	// Drill asks for a test restore of the new backup. One also runs before older backups are removed.
	Drill bool
	// GiveUp names former backup folders that the checks should no longer mention.
	GiveUp []string
	// Version is the program's version, which a test restore needs.
	Version string
}

// Run makes the backup, and records its success or failure in the data folder for the status page.
func (b Backup) Run(ctx context.Context, t *terminal.Terminal) error {
	if err := b.checkSources(); err != nil {
		return err
	}
	if err := b.checkGivenUp(); err != nil {
		return err
	}

	// If root runs the backup, the new files must still belong to the service's user, who runs the next backup.
	dataOwnerDir, keysOwnerDir := b.ownerSource(b.DataBackupDir), b.ownerSource(b.KeysDir)
	data, keys := &archive{}, &archive{}
	err := b.open(data, keys)
	if err == nil {
		for _, folder := range slices.Concat(data.store.Leftovers(), keys.store.Leftovers()) {
			t.Warn("cli/backup-leftover", "folder", folder)
		}
		err = b.write(ctx, t, data, keys)
	}
	err = explainFullDisk(err, b.DataBackupDir, b.KeysDir)

	isOtherBackupRunning := decider.CodeOf(err) == "backup/in-use" // that backup records its own result
	if err != nil && !isOtherBackupRunning {
		if noteErr := monitor.LastFailedBackup.WriteTime(b.statusDir(), time.Now()); noteErr != nil {
			t.Warn("cli/backup-failure-not-noted", "error", noteErr)
		}
	}
	if err == nil {
		err = b.drillAndPrune(ctx, t, data, keys)
	}

	err = errors.Join(err, data.close(b.DataBackupDir, dataOwnerDir), keys.close(b.KeysDir, keysOwnerDir))
	if err == nil {
		err = cmp.Or(b.checkServiceCanUse(t, b.DataBackupDir), b.checkServiceCanUse(t, b.KeysDir))
	}
	return explainFileError(err, append(b.Dirs(), b.DataBackupDir, b.KeysDir)...)
}

func (b Backup) checkSources() error {
	for _, dir := range b.Dirs() {
		if err := datadir.RefuseStandbyCopy(dir); err != nil {
			return err
		}
		if _, err := os.ReadDir(dir); errors.Is(err, fs.ErrPermission) {
			return terminal.Refuse("cli/needs-sudo", "folder", dir)
		}

		exists := func(entry string) bool { return localfile.Exists(filepath.Join(dir, entry)) }
		hasData := slices.ContainsFunc(includedEntries(), exists)
		// The folder of a service that runs separately may contain nothing but its lock file.
		isLockedServiceDir := len(b.DirsByService) > 0 && exists(datadir.LockFile)
		if !hasData && !isLockedServiceDir {
			return terminal.Refuse("cli/no-data-folder", "folder", dir)
		}
	}

	return nil
}

// ownerSource returns the folder from which new backup files inherit their owner: destination if it exists, and
// otherwise the data folder.
func (b Backup) ownerSource(destination string) string {
	if localfile.Exists(destination) {
		return destination
	}
	return b.DataDir
}

func (b Backup) open(data, keys *archive) (err error) {
	for _, dir := range b.Dirs() {
		if overlap(b.DataBackupDir, b.KeysDir) || overlap(dir, b.DataBackupDir) || overlap(dir, b.KeysDir) {
			return decider.Refuse("backup/same-place", "folder", b.DataBackupDir, "keys", b.KeysDir)
		}
	}
	if err := cmp.Or(b.checkMounted(b.DataBackupDir), b.checkMounted(b.KeysDir)); err != nil {
		return err
	}
	if err := cmp.Or(b.checkMayWrite(b.DataBackupDir), b.checkMayWrite(b.KeysDir)); err != nil {
		return err
	}

	if data.store, err = backupstore.Make(b.DataBackupDir); err != nil {
		return err
	}
	if keys.store, err = backupstore.Make(b.KeysDir); err != nil {
		return err
	}

	keys.store.Erase = true
	return nil
}

// write copies the keys after the data, so that the backup has a key for every text in it.
func (b Backup) write(ctx context.Context, t *terminal.Terminal, data, keys *archive) error {
	if err := b.checkReleases(); err != nil {
		return err
	}
	earlier, err := b.checkDestinations(t)
	if err != nil {
		return err
	}
	line, err := newContinuity(b.Layout, earlier)
	if err != nil {
		return err
	}

	existing := slices.Concat(earlier[b.DataBackupDir], earlier[b.KeysDir])
	startedAt := awaitUnusedName(existing)
	data.info = backupstore.List{
		Name: backupstore.Name(startedAt), TakenAt: startedAt, Address: b.address(),
		Rank: backupstore.NextRank(startedAt, existing),
	}

	finishProgress := b.showProgress(t, data.store, keys.store)
	if err := b.copyData(ctx, data, line.digest); err != nil {
		return err
	}
	if data.info.NewLine, err = line.check(); err != nil {
		return err
	}
	if data.info.Checkpoints, err = line.sign(startedAt); err != nil {
		return err
	}

	keys.info = data.info
	keys.info.Logs, keys.info.Files, keys.info.Former = nil, nil, b.formerFolders()
	if err := b.copyKeys(ctx, keys); err != nil {
		return err
	}

	if err := monitor.NoteBackupName(b.statusDir(), data.info.Name, b.DataBackupDir, b.KeysDir); err != nil {
		t.Warn("cli/backup-not-noted", "error", err)
	}

	// Finish the keys first, so that a backup of the data never exists without its keys.
	for _, half := range []*archive{keys, data} {
		if err := half.store.Finish(half.info); err != nil {
			return err
		}
	}
	finishProgress()

	b.reportSuccess(t, data, keys)
	return errors.Join(data.setDamagedListsAside(t), keys.setDamagedListsAside(t))
}

// awaitUnusedName returns the time at which a new backup starts. Backups are named after the second of their start,
// and a small one ends within that second.
func awaitUnusedName(existing []backupstore.List) time.Time {
	for {
		now := time.Now().UTC()
		if !slices.ContainsFunc(existing, func(list backupstore.List) bool { return list.Name == backupstore.Name(now) }) {
			return now
		}
		time.Sleep(time.Second - time.Duration(now.Nanosecond()))
	}
}

// drillAndPrune removes older backups only after the new one has passed a drill. Where the record and the keys are
// backed up on different machines, each can only verify its checksums.
func (b Backup) drillAndPrune(ctx context.Context, t *terminal.Terminal, data, keys *archive) error {
	canDrill := keys.hasDecryptionKeys() && len(data.info.Logs) > 0
	if b.ExpireKeys {
		return b.drillAndExpireKeys(ctx, t, keys, canDrill)
	}

	dataNames, dataErr := data.store.Names()
	keyNames, keysErr := keys.store.Names()
	if err := errors.Join(dataErr, keysErr); err != nil {
		return err
	}
	hasSurplus := b.Keep > 0 && max(len(dataNames), len(keyNames)) > b.Keep

	var err error
	switch {
	case b.Drill, hasSurplus && canDrill:
		err = b.drill(ctx, t)
	case hasSurplus:
		err = errors.Join(data.store.Verify(data.info), keys.store.Verify(keys.info))
	}
	if err != nil || !hasSurplus {
		return err
	}

	prunedCount, dataErr := data.store.Prune(b.Keep)
	_, keysErr = keys.store.Prune(b.Keep)
	if err = errors.Join(dataErr, keysErr); err == nil && prunedCount > 0 {
		_ = t.Say("cli/backup-pruned", "n", prunedCount)
	}
	return err
}

func (b Backup) drill(ctx context.Context, t *terminal.Terminal) error {
	newest := Restore{Layout: b.Layout, DataBackupDir: b.DataBackupDir, KeysDir: b.KeysDir}
	err := newest.drill(ctx, t, b.Version)
	damage, isDamage := errors.AsType[damageError](err)
	if !isDamage || !t.CanAsk() {
		return err
	}

	if agrees, askErr := b.offerToGiveUp(ctx, t, damage); !agrees || askErr != nil {
		return cmp.Or(askErr, terminal.Refuse("cli/drill-not-given-up"))
	}
	return newest.drill(ctx, t, b.Version)
}

// copyData copies everything except the keys, in this order: the small stores (feeds, published figures, anonymous
// answers), the event log up to its last complete commits, and the uploaded files. The server stores an upload before
// the log refers to it, so the backup has every upload that its log mentions.
func (b Backup) copyData(ctx context.Context, data *archive, digest *logDigest) (err error) {
	for _, entry := range includedEntries() {
		if entry == datadir.LogFolder || entry == datadir.KeysFolder || entry == datadir.FilesFolder {
			continue
		}
		if err := data.addEntry(ctx, b.Layout, entry); err != nil {
			return err
		}
	}

	for _, file := range monitor.BackedUpFiles {
		if err := data.addEntry(ctx, b.Layout, filepath.Join(monitor.StatusFolder, string(file))); err != nil {
			return err
		}
	}

	addLogFile := func(path string, content []byte) error {
		digest.addFile(path, content)
		file, err := data.store.AddBytes(filepath.Join(datadir.LogFolder, path), content)
		data.info.Files = append(data.info.Files, file)
		return err
	}
	if data.info.Logs, err = b.CopyLogs(ctx, addLogFile); err != nil {
		return err
	}

	manifest := filepath.Join(datadir.LogFolder, datadir.ManifestFile)
	if b.NATS == "" && node.HasOutsideLog(b.DirOf(bus.Gateway)) { // it tells a restore that the log is elsewhere, not lost
		manifest = datadir.OutsideFile
	}
	if err := data.addEntry(ctx, b.Layout, manifest); err != nil {
		return err
	}

	return data.addEntry(ctx, b.Layout, datadir.FilesFolder)
}

// CopyLogs calls put for each file of the event log, which it reads from the data folder or from the external NATS
// server. It returns the last sequence of each workspace.
func (b Backup) CopyLogs(ctx context.Context, put func(path string, content []byte) error) (map[string]uint64, error) {
	if b.NATS == "" {
		return natsfiles.CopyLogs(filepath.Join(b.DataDir, datadir.LogFolder), put)
	}

	secrets, err := natsconfig.ReadSecrets(b.NATSSecrets)
	if err != nil {
		return nil, err
	}

	nc, err := b.dial(bus.Operator, secrets)
	if err != nil {
		return nil, err
	}
	defer nc.Close()

	log, err := eventlog.New(nc)
	if err != nil {
		return nil, err
	}

	return log.Copy(ctx, func(stream string, config []byte, messages iter.Seq2[eventlog.Message, error]) (uint64, error) {
		return encodeLog(stream, config, messages, put)
	})
}

// copyKeys copies the key databases, then the current key-encryption key (KEK), and then the retired KEKs. In this
// order, the backup has every KEK that its databases need, even if the KEK is rotated during the backup.
func (b Backup) copyKeys(ctx context.Context, keys *archive) error {
	if err := keys.addEntry(ctx, b.Layout, datadir.KeysFolder); err != nil {
		return err
	}
	if !keys.has(signingKeyPath) {
		if err := keys.addEntry(ctx, b.Layout, signingKeyPath); err != nil {
			return err
		}
	}
	if err := keys.addEntry(ctx, b.Layout, datadir.KEKFile); err != nil {
		return err
	}

	retiredKEKs, err := filepath.Glob(filepath.Join(b.DirOf(bus.People), datadir.KEKFile+"-*"))
	for _, path := range retiredKEKs {
		err = errors.Join(err, keys.addEntry(ctx, b.Layout, filepath.Join(datadir.KeysFolder, filepath.Base(path))))
	}

	return err
}

// reportSuccess prints the size of the backup, and warns about services that the backup does not cover. If the backup
// has both the event log and the decryption keys, reportSuccess saves its time for the status page. Otherwise a later
// test restore saves the time.
func (b Backup) reportSuccess(t *terminal.Terminal, dataArchive, keyArchive *archive) {
	name := dataArchive.info.Name
	sizeMB := megabytes(dataArchive.info.Size() + keyArchive.info.Size())
	addedMB := megabytes(dataArchive.store.Written + keyArchive.store.Written)

	hasExternalNATS := b.NATS != ""
	hasEventLog := hasExternalNATS || localfile.Exists(filepath.Join(b.DataDir, datadir.JetStreamFolder))
	if !hasEventLog {
		_ = t.Say("cli/backup-done-without-log", "name", name, "size", sizeMB, "added", addedMB)
		_ = t.Say("cli/backup-log-outside")
		if keyArchive.hasDecryptionKeys() {
			err := errors.Join(monitor.NoteBackupFolders(b.statusDir(), b.DataBackupDir, b.KeysDir, name), b.copyErasureList(name))
			if err != nil {
				t.Warn("cli/backup-not-noted", "error", err)
			}
		}
		return
	}

	commitsText, workspacesText := dataArchive.countsAsText()
	_ = t.Say("cli/backup-done", "name", name, "commits", commitsText, "workspaces", workspacesText,
		"size", sizeMB, "added", addedMB)
	if dataArchive.info.NewLine {
		_ = t.Say("cli/backup-new-line")
	}
	_ = t.Say("cli/backup-never-has")

	if !keyArchive.hasDecryptionKeys() {
		_ = t.Say("cli/backup-keys-elsewhere")
		return
	}
	if hasExternalNATS && !keyArchive.has(signingKeyPath) {
		t.Warn("cli/backup-lacks-service", "service", bus.Gateway)
	}
	if hasExternalNATS && !dataArchive.has(datadir.FeedsPart) {
		t.Warn("cli/backup-lacks-service", "service", bus.Feeds)
	}

	err := errors.Join(
		monitor.LastBackup.WriteTime(b.statusDir(), dataArchive.info.TakenAt),
		monitor.LastFailedBackup.Remove(b.statusDir()),
		b.noteFormerFolders(keyArchive),
		monitor.NoteBackupFolders(b.statusDir(), b.DataBackupDir, b.KeysDir, name),
		b.copyErasureList(name),
	)
	if err != nil {
		t.Warn("cli/backup-not-noted", "error", err)
	}
}

func megabytes(bytes int64) int64 {
	const mib = 1 << 20
	return (bytes + mib - 1) / mib
}

func (b Backup) showProgress(t *terminal.Terminal, stores ...*backupstore.Store) (finish func()) {
	if !t.Interactive() {
		return func() {}
	}

	const showBytes = true
	totalBytes := 1 + b.estimateSize() // never zero
	bar := t.NewProgressBar("backup", totalBytes, showBytes)
	for _, store := range stores {
		store.Added = func(file backupstore.File) {
			copiedBytes := bar.State().CurrentNum + file.Size
			_ = bar.Set64(min(totalBytes, copiedBytes)) // the estimate may be too low
		}
	}

	return func() { _ = bar.Finish() }
}

// estimateSize returns the bytes that the backup will copy. It skips what it cannot read.
func (b Backup) estimateSize() (size int64) {
	for _, entry := range includedEntries() {
		root, err := filepath.EvalSymlinks(filepath.Join(b.dirForFile(entry), entry))
		if err != nil {
			continue
		}

		_ = filepath.Walk(root, func(_ string, info fs.FileInfo, err error) error {
			if err == nil && info.Mode().IsRegular() {
				size += info.Size()
			}
			return nil
		})
	}

	return size
}
