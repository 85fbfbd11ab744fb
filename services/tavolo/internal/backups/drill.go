package backups

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/internal/call/peoplecall"
	"tavolo/pkg/backup"
	"tavolo/pkg/bus"
	"tavolo/pkg/datadir"
	"tavolo/pkg/decider"
	"tavolo/pkg/eventlog"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/tavolo/internal/apiclient"
	"tavolo/services/tavolo/internal/localfile"
	"tavolo/services/tavolo/internal/monitor"
	"tavolo/services/tavolo/internal/node"
	"tavolo/services/tavolo/internal/terminal"
)

const (
	// DrillPrefix begins the name of the temporary folder into which a drill (a test restore) extracts a backup.
	DrillPrefix = ".drill-"
	// abandonedFolderAge is the age at which a test restore's temporary folder counts as left by a killed process.
	abandonedFolderAge = 24 * time.Hour
)

// Drill tests that the backup can be restored. It extracts the backup into a temporary folder, starts the services on
// it, replays the whole event log, decrypts one name, and removes the folder. It does not start services that contact
// other machines. version is the program's version.
func (r Restore) Drill(ctx context.Context, t *terminal.Terminal, version string) (err error) {
	defer func() { err = explainPermission(err, r.DataBackupDir, r.KeysDir, r.DataDir) }()

	dataArchive, keyArchive, err := r.selectArchives()
	if err != nil {
		return err
	}

	if !keyArchive.hasDecryptionKeys() {
		return decider.Refuse("backup/without-keys", "folder", r.KeysDir)
	}

	drillDir, err := createDrillFolder(r.DirOf(bus.People))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, removeRestored(drillDir)) }()

	startedAt := time.Now()
	if err := extract(dataArchive, keyArchive, drillDir); err != nil {
		return err
	}

	logger := terminal.ErrorLogger(t.Err)
	options := node.Options{Dir: drillDir, Services: node.QueryServices, Version: version, Logger: logger}
	var decryptedAName bool
	err = node.With(ctx, options, func(nc *nats.Conn) (err error) {
		if err := apiclient.AwaitViews(ctx, nc); err != nil {
			return err
		}
		decryptedAName, err = r.testDecryption(ctx, nc, dataArchive.info)
		return err
	})
	if err != nil {
		return err
	}

	if err := r.recordDrill(dataArchive.info, startedAt); err != nil {
		t.Warn("cli/drill-not-noted", "error", err)
	}

	commitsText, workspacesText := dataArchive.countsAsText()
	seconds := int(time.Since(startedAt).Seconds() + 1) // rounded up
	_ = t.Say("cli/drill-done", "time", terminal.Minute(dataArchive.info.TakenAt),
		"commits", commitsText, "workspaces", workspacesText, "seconds", seconds)
	if decryptedAName {
		_ = t.Say("cli/drill-name-decrypted")
	} else {
		_ = t.Say("cli/drill-without-names")
	}

	return t.Say("cli/backup-never-has") // lists the files that are never backed up
}

// Check returns an error if the backup folders contain no usable backup. It reads only the file lists, not the
// backed-up files.
func (r Restore) Check() error {
	_, _, err := r.selectArchives()
	return explainPermission(err, r.DataBackupDir, r.KeysDir)
}

// testDecryption tests the restored keys by decrypting one participant's name from the event log. It returns false if
// the log has no names, or only erased ones. It fails with backup/keys-wrong if a name cannot be decrypted.
func (r Restore) testDecryption(ctx context.Context, nc *nats.Conn, data backup.List) (found bool, err error) {
	log, err := eventlog.New(nc)
	if err != nil {
		return false, err
	}

	for _, workspace := range slices.Sorted(maps.Keys(data.Logs)) {
		for recorded, err := range log.Read(ctx, workspace, 1, 0) { // from the first commit to the last
			if err != nil {
				return false, err
			}

			names := encryptedNames(recorded.Commit)
			if len(names) == 0 {
				continue
			}
			// The people service's Open call decrypts the texts that are passed in Words.
			decrypted, err := bus.Call(ctx, nc, peoplecall.Open, &peoplev1.OpenRequest{Workspace: workspace, Words: names})
			if err != nil {
				return false, err
			}

			for _, name := range decrypted.Words {
				if name.Text != "" {
					return true, nil
				}
				if isErased := name.Gone; !isErased {
					return false, decider.Refuse("backup/keys-wrong", "folder", r.KeysDir)
				}
			}
		}
	}

	return false, nil
}

// encryptedNames returns the encrypted names of participants in a commit.
func encryptedNames(commit *eventv1.Commit) (names []*peoplev1.SealedWords) {
	for _, event := range commit.Events {
		name := cmp.Or(event.GetParticipantEnrolled().GetName(), event.GetParticipantNamed().GetName())
		if name != nil {
			names = append(names, &peoplev1.SealedWords{Commit: commit.Id, Field: "name", Sealed: name})
		}
	}
	return names
}

// recordDrill saves the time of a successful drill (test restore) in the data folder, for the status page.
func (r Restore) recordDrill(testedBackup backup.List, startedAt time.Time) error {
	dir := r.statusDir()
	if !localfile.Exists(filepath.Join(dir, datadir.KeysFolder)) { // no installation here, so no status page
		return nil
	}

	// A backup normally saves its own time, but only if it has both the event log and the keys. If the key database is
	// in another folder, the two may be backed up separately. Then save the backup's time here.
	hasKeyDatabase := localfile.Exists(filepath.Join(dir, datadir.KeysPart)) // KeysPart is the path of keys.db
	testedNewestBackup := r.Name == ""                                       // without a name, the newest backup is used
	if !hasKeyDatabase && testedNewestBackup {
		if err := monitor.LastBackup.WriteTime(dir, testedBackup.TakenAt); err != nil {
			return err
		}
	}

	return monitor.LastDrill.WriteTime(dir, startedAt)
}

// createDrillFolder creates the temporary folder for a drill (test restore). It first removes the folders that killed
// drills left behind, because they contain keys.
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
