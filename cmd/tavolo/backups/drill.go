package backups

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/cmd/tavolo/apiclient"
	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/backups/inventory"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/node"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/services/feeds"
)

const (
	// DrillPrefix begins the name of the temporary folder into which a drill (a test restore) extracts a backup.
	DrillPrefix = ".drill-"
	// abandonedFolderAge is the age at which a test restore's temporary folder counts as left by a killed process.
	abandonedFolderAge = 24 * time.Hour
)

// Drill tests that the backup can be restored. It extracts the backup into a temporary folder, opens every text, file and
// answer, starts the services on it, replays the whole event log, and removes the folder. It does not
// start services that contact other machines. version is the program's version.
func (r Restore) Drill(ctx context.Context, t *terminal.Terminal, version string) error {
	if err := r.drill(ctx, t, version); err != nil {
		return explainFileError(err, r.DataBackupDir, r.KeysDir, r.DataDir)
	}
	return t.Say("cli/backup-never-has")
}

// drill notes the result of every drill that was not interrupted, whichever step failed.
func (r Restore) drill(ctx context.Context, t *terminal.Terminal, version string) error {
	startedAt := time.Now()
	var opened drilled
	data, keys, err := r.selectArchives()
	if err == nil {
		opened, err = r.tryRestore(ctx, t, data, keys, version)
	}
	if ctx.Err() != nil {
		return cmp.Or(err, ctx.Err())
	}

	if noteErr := r.noteDrill(data, keys, backupstore.Drill{At: startedAt, Passed: err == nil}); noteErr != nil {
		t.Warn("cli/drill-not-noted", "error", noteErr)
	}
	if err != nil {
		return err
	}

	commitsText, workspacesText := data.countsAsText()
	_ = t.Say("cli/drill-done", "time", terminal.Minute(data.info.TakenAt),
		"commits", commitsText, "workspaces", workspacesText, "seconds", int(time.Since(startedAt).Seconds()+1))
	if opened.Answers > 0 {
		_ = t.Say("cli/drill-opened-answers", "n", opened.Answers)
	}
	return t.Say("cli/drill-opened", "texts", opened.Texts, "files", opened.Files)
}

// drilled counts what a drill has opened.
type drilled struct {
	inventory.Inventory
	Answers int
}

func (r Restore) tryRestore(
	ctx context.Context, t *terminal.Terminal, data, keys *archive, version string,
) (opened drilled, err error) {
	if !keys.hasDecryptionKeys() {
		return opened, decider.Refuse("backup/without-keys", "folder", r.KeysDir)
	}

	drillDir, err := createDrillFolder(r.DirOf(bus.People))
	if err != nil {
		return opened, err
	}
	defer func() { err = errors.Join(err, removeRestored(drillDir)) }()

	if err := extract(data, keys, drillDir); err != nil {
		return opened, err
	}

	options := node.Options{Dir: drillDir, Services: node.QueryServices, Version: version, Logger: terminal.ErrorLogger(t.Err)}
	if err := options.CheckVersion(); err != nil {
		return opened, err
	}
	if opened.Inventory, err = inventory.Take(ctx, drillDir); err != nil {
		return opened, err
	}
	excuses, err := r.readExcuses(drillDir, data, keys)
	if err != nil {
		return opened, err
	}

	// A refused start comes first, because it names the cause of many gaps, such as the keys of another installation.
	if err := node.With(ctx, options, func(nc *nats.Conn) error { return apiclient.AwaitViews(ctx, nc) }); err != nil {
		return opened, err
	}

	if err := feeds.CheckKey(ctx, filepath.Join(drillDir, filepath.Dir(datadir.FeedsPart))); err != nil {
		return opened, err
	}
	if opened.Answers, err = drillAnswers(drillDir, data, keys); err != nil {
		return opened, err
	}
	inAccounts, err := findAccountGaps(ctx, drillDir)
	if err != nil {
		return opened, err
	}
	return opened, excuses.check(data.info.Name, append(opened.Gaps, inAccounts...))
}

// hasStatusPage reports whether the drill runs beside an installation, and not on a machine that only tries backups.
func (r Restore) hasStatusPage() bool {
	return localfile.Exists(filepath.Join(r.statusDir(), datadir.KeysFolder))
}

func (r Restore) triesOwnBackups() bool {
	own := monitor.ReadBackupFolders(r.statusDir()).DataBackupDir
	return r.hasStatusPage() && (own == "" || resolveLinks(own) == resolveLinks(r.DataBackupDir))
}

// noteDrill stores a result beside the backup and for the checks. tested is nil if no backup could be chosen.
func (r Restore) noteDrill(tested, keys *archive, result backupstore.Drill) error {
	if tested != nil && r.mayWriteBeside(tested) {
		noteDrillBeside(tested, r.DataBackupDir, result)
		if tested.isNewest && r.mayWriteBeside(keys) { // keys that open the newest record can replace older ones
			noteDrillBeside(keys, r.KeysDir, result)
		}
	}
	if result.Passed {
		return r.notePassedDrill(tested, result.At)
	}

	isOfNewest := r.Name == "" || tested != nil && tested.isNewest
	if !isOfNewest || !r.triesOwnBackups() {
		return nil
	}
	return monitor.LastFailedDrill.WriteTime(r.statusDir(), time.Now())
}

// noteDrillBeside ignores a failure, because the folder may be read-only.
func noteDrillBeside(tested *archive, dir string, result backupstore.Drill) {
	if path, err := tested.store.NoteDrill(tested.info.Name, result); err == nil {
		_ = localfile.InheritOwner(path, dir)
	}
}

func (r Restore) notePassedDrill(tested *archive, startedAt time.Time) (err error) {
	if !r.hasStatusPage() {
		return nil
	}

	dir := r.statusDir()
	if tested.isNewest && r.triesOwnBackups() {
		err = monitor.LastFailedDrill.Remove(dir)
	}
	// A backup notes its own time only if it has both the event log and the keys. Where the two are backed up on
	// different machines, only a drill shows that they fit.
	if tested.isNewest && !localfile.Exists(filepath.Join(dir, datadir.KeysPart)) {
		err = errors.Join(err, monitor.LastBackup.WriteTime(dir, tested.info.TakenAt))
	}
	return errors.Join(err, monitor.LastDrill.WriteTime(dir, startedAt))
}

// createDrillFolder first removes the folders that killed drills left behind, because they contain keys.
func createDrillFolder(dataDir string) (string, error) {
	parent := dataDir // the service's user can write only there
	if _, err := os.Stat(dataDir); errors.Is(err, fs.ErrNotExist) {
		parent = filepath.Dir(dataDir)
	}

	leftovers, err := filepath.Glob(filepath.Join(parent, DrillPrefix+"*"))
	if err != nil {
		return "", err
	}

	for _, dir := range leftovers {
		if info, err := os.Stat(dir); err == nil && time.Since(info.ModTime()) > abandonedFolderAge {
			if err := removeRestored(dir); err != nil {
				return "", err
			}
		}
	}

	return os.MkdirTemp(parent, DrillPrefix)
}
