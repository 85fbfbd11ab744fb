// Package departmenterasure erases a whole department from a data folder on which no service runs.
//
//	entry in the list of erasures ──► keys, accounts, feeds, counts ──► files ──► checkpoint ──► log
//
// Only a stopped folder is erased, so no cache, socket or timer can outlive the department, and no service needs the
// permission to delete a log. The command, a start and a restore all run the same idempotent steps. The checkpoint and
// the log go last, so a start that finds either knows that the erasure is unfinished.
package departmenterasure

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/eventlog/logproof"
	"tavolo/pkg/privacy/erasurelist"
	"tavolo/pkg/privacy/publishedcounts"
	"tavolo/pkg/storage/atomicfile"
	"tavolo/services/ballots"
	"tavolo/services/feeds"
	"tavolo/services/people"
)

// Exists reports whether a data folder has a department's log, or the checkpoint of a log that is lost.
func Exists(dir, workspace string) bool {
	if !eventlog.IsValidWorkspace(workspace) {
		return false
	}
	if localfile.Exists(filepath.Join(dir, datadir.StreamFolder(workspace))) {
		return true
	}

	last, _ := logproof.ReadLast(filepath.Join(dir, datadir.CheckpointsFolder)) // a start reports unreadable checkpoints
	return last != nil && last.Of[workspace].Size > 0
}

// Unfinished returns the erased departments that a data folder still has.
func Unfinished(dir string, list *erasurelist.List) []string {
	return slices.DeleteFunc(list.Workspaces(), func(workspace string) bool { return !Exists(dir, workspace) })
}

// Finish erases departments that the folder's own list of erasures has already.
func Finish(ctx context.Context, dir string, workspaces []string) error {
	if len(workspaces) == 0 {
		return nil
	}

	list, err := erasurelist.Open(erasurelist.Options{Dir: filepath.Join(dir, datadir.KeysFolder)})
	if err != nil {
		return err
	}
	defer list.Close()

	for _, workspace := range workspaces {
		if err := Erase(ctx, dir, workspace, list); err != nil {
			return err
		}
	}
	return nil
}

// Erase adds a department to list, and then removes it from every store of the data folder.
func Erase(ctx context.Context, dir, workspace string, list *erasurelist.Writer) error {
	if !eventlog.IsValidWorkspace(workspace) { // the id becomes part of the paths that are removed
		return decider.Refuse("workspace/unknown", "workspace", workspace)
	}
	if err := list.Add(erasurelist.Withdrawal(erasurelist.Workspace, workspace)); err != nil {
		return err
	}

	if err := eraseRows(ctx, dir, workspace, list); err != nil {
		return err
	}
	if err := remove(filesOf(dir, workspace)...); err != nil {
		return err
	}
	if err := forgetLog(dir, workspace); err != nil {
		return err
	}
	return remove(filepath.Join(dir, datadir.StreamFolder(workspace)))
}

// eraseRows skips a missing database, because opening it would create it and so hide its loss from the next start.
func eraseRows(ctx context.Context, dir, workspace string, list *erasurelist.Writer) error {
	keysDir := filepath.Join(dir, datadir.KeysFolder)
	for _, store := range []struct {
		part  string
		erase func(path string) error
	}{
		{datadir.KeysPart, func(string) error { return people.DestroyWorkspaceKeys(ctx, keysDir, workspace) }},
		{datadir.BallotsFolder, func(path string) error { return ballots.DestroyKeys(ctx, path, workspace) }},
		{datadir.AccountsPart, func(string) error { return people.EraseWorkspaceAccounts(ctx, keysDir, workspace, list) }},
		{datadir.FeedsPart, func(path string) error { return feeds.EraseWorkspace(ctx, filepath.Dir(path), workspace) }},
		{datadir.ReleasesPart, func(path string) error { return publishedcounts.EraseWorkspace(ctx, path, workspace) }},
	} {
		if path := filepath.Join(dir, store.part); localfile.Exists(path) {
			if err := store.erase(path); err != nil {
				return err
			}
		}
	}
	return nil
}

// filesOf returns the files and folders of a department besides its log, and those that mix it with others and are
// rebuilt at the next start. The ballots service deletes the ballots of a box itself once their key is gone.
func filesOf(dir, workspace string) []string {
	views := filepath.Join(dir, "views", workspace+".db")
	paths := []string{
		views + "-wal", views + "-shm", views, filepath.Join(dir, "views", "known"),
		filepath.Join(dir, datadir.FilesFolder, workspace), filepath.Join(dir, datadir.AnswersFolder, workspace),
		filepath.Join(dir, datadir.TimersFolder),
	}

	lostDir := filepath.Join(dir, datadir.LostFolder)
	losses, _ := os.ReadDir(lostDir) // most installations have none
	for _, loss := range losses {
		if loss.IsDir() {
			paths = append(paths, filepath.Join(lostDir, loss.Name(), eventlog.Stream(workspace)))
		}
	}
	return paths
}

// remove returns once the removals are on disk.
func remove(paths ...string) error {
	for _, path := range paths {
		if !localfile.Exists(path) {
			continue
		}
		if err := errors.Join(os.RemoveAll(path), atomicfile.SyncDir(filepath.Dir(path))); err != nil {
			return err
		}
	}
	return nil
}

// forgetLog removes the department from every note by which a start or a backup would miss its log.
func forgetLog(dir, workspace string) error {
	if err := monitor.ForgetRestores(dir, workspace); err != nil {
		return err
	}

	manifestPath := filepath.Join(dir, datadir.LogFolder, datadir.ManifestFile)
	if manifest := datadir.ReadManifest(manifestPath); slices.Contains(manifest.Workspaces(), workspace) {
		delete(manifest.Logs, workspace)
		if err := manifest.Write(manifestPath); err != nil {
			return err
		}
	}

	checkpointsDir := filepath.Join(dir, datadir.CheckpointsFolder)
	last, err := logproof.ReadLast(checkpointsDir)
	if last == nil {
		return err
	}
	delete(last.Of, workspace)
	return last.Write(checkpointsDir)
}
