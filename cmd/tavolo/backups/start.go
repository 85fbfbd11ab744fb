package backups

import (
	"context"
	"path/filepath"
	"slices"
	"time"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/pkg/domain/decider"
)

// CodeBehindBackup is the code with which CheckStart refuses a start.
const CodeBehindBackup = "folder/behind-backup"

// listTimeout limits how long a start waits for the list of backups, because a network disk that is gone may never
// respond.
const listTimeout = 10 * time.Second

// CheckStart refuses a start with folder/behind-backup if the record in dataDir does not continue the newest backup in
// backupDir, which is the comparison that the next backup would make. The data folder alone cannot show that it is the
// empty place of a disk that is not mounted, or an old snapshot.
//
// Backups that cannot be read prevent no start, because the checks report them. With acceptLoss the start goes on, and
// the next backup begins a new line.
func CheckStart(ctx context.Context, dataDir, backupDir string, acceptLoss bool) error {
	newest, found := newestBackup(ctx, backupDir)
	if !found || isOwnBackup(dataDir, backupDir, newest.Name) || monitor.ReadRestored(dataDir).Supersedes(newest) {
		return nil
	}

	line, err := newContinuity(Layout{DataDir: dataDir}, map[string][]backupstore.List{backupDir: {newest}})
	if err == nil {
		err = line.digest.addFolder(dataDir)
	}
	// The other checks of the start explain a folder that cannot be read.
	if err != nil || line.digest.firstBreak(line.predecessors[0].checkpoints) == "" {
		return nil
	}

	if !acceptLoss {
		return decider.Refuse(CodeBehindBackup, "folder", dataDir, "name", newest.Name, "backups", backupDir)
	}
	restored := monitor.ReadRestored(dataDir)
	restored.At, restored.Newest = time.Now(), newest.Name
	return restored.Write(dataDir)
}

// newestBackup finds none if the disk does not respond within listTimeout.
func newestBackup(ctx context.Context, dir string) (newest backupstore.List, found bool) {
	result := make(chan []backupstore.List, 1)
	go func() {
		lists, _, _ := backupstore.Read(dir).ReadableLists()
		lists, _ = backupsOfKind(dir, lists, kindData)
		result <- lists
	}()

	select {
	case lists := <-result:
		if len(lists) > 0 {
			return lists[0], true
		}
	case <-time.After(listTimeout):
	case <-ctx.Done():
	}
	return backupstore.List{}, false
}

// isOwnBackup spares the usual start a second reading of the log. A folder that made the backup has checkpoints that are
// at least as recent, and every start compares the log with those.
func isOwnBackup(dataDir, backupDir, name string) bool {
	return slices.Contains(monitor.ReadBackupFolders(dataDir).Names[backupDir], name) &&
		localfile.Exists(filepath.Join(dataDir, datadir.CheckpointsFolder))
}
