package backups

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/decider"
)

// Department restores one workspace into the data folder of a single machine, and leaves the others as they are. If a
// backup has the damaged part of its log, it replaces only that. Otherwise it stages that workspace as Run would, so the
// same rules decide which texts come back. version is the program's version.
func (r Restore) Department(ctx context.Context, t *terminal.Terminal, workspace, version string) (err error) {
	defer func() { err = explainFileError(err, r.DataDir, r.DataBackupDir, r.KeysDir) }()

	r.workspace, r.keepsTestErasures = workspace, true // a test copy stays one, with what it has erased
	if _, err := os.ReadDir(r.DataDir); errors.Is(err, fs.ErrPermission) {
		return terminal.Refuse("cli/needs-sudo", "folder", r.DataDir)
	}
	if err := datadir.RefuseStandbyCopy(r.DataDir); err != nil {
		return err
	}
	if !r.holdsLog() || len(r.Dirs()) > 1 {
		return decider.Refuse("backup/department-needs-one-machine", "folder", r.DataDir)
	}
	if err := r.erasureList().CheckWorkspace(workspace); err != nil {
		return err
	}

	if t.CanAsk() {
		if err := askForFolder(ctx, t, &r.DataBackupDir, "cli/restore-ask-record-folder"); err != nil {
			return err
		}
	}
	isRepaired, err := r.repairDepartment(ctx, t, version)
	if err != nil {
		return err
	}
	if isRepaired {
		return r.start(ctx, t)
	}

	backups, err := r.findDepartment(ctx, t)
	if err != nil {
		return err
	}
	if err := r.confirmDepartment(ctx, t, backups.data.info); err != nil {
		return err
	}

	if err := removeStagingFolders(r.DataDir); err != nil {
		return err
	}
	staged, err := r.stage(ctx, backups)
	if err != nil {
		return err
	}
	aside, err := r.installDepartment(ctx, t, staged, version)
	_ = removeRestored(staged.dir)
	if err != nil {
		return err
	}

	r.reportDepartment(t, staged, aside)
	return r.start(ctx, t)
}

func (r *Restore) findDepartment(ctx context.Context, t *terminal.Terminal) (*sources, error) {
	if t.CanAsk() {
		if err := r.askForBackup(ctx, t); err != nil {
			return nil, err
		}
	}
	data, keys, err := r.selectArchives()
	if err != nil {
		return nil, err
	}

	isForeign := Backup{Layout: r.Layout}.checkSameInstallation([]backupstore.List{data.info}, []backupstore.List{keys.info}) != nil
	isOfTest := data.isOfTestCopy() || keys.isOfTestCopy()
	switch {
	case !keys.hasDecryptionKeys():
		return nil, decider.Refuse("backup/without-keys", "folder", r.KeysDir)
	case isForeign, isOfTest && !monitor.IsTestCopy(r.DataDir):
		return nil, decider.Refuse("backup/department-of-other", "name", data.info.Name)
	case data.info.Logs[r.workspace] == 0:
		return nil, decider.Refuse("backup/department-missing", "name", data.info.Name, "workspace", r.workspace,
			"known", strings.Join(slices.Sorted(maps.Keys(data.info.Logs)), ", "))
	}

	data.info = onlyDepartment(data.info, r.workspace)
	return r.findSources(data, keys)
}

func onlyDepartment(list backupstore.List, workspace string) backupstore.List {
	folders := []string{
		datadir.StreamFolder(workspace), path.Join(datadir.FilesFolder, workspace),
		path.Join(datadir.AnswersFolder, workspace), monitor.StatusFolder,
	}

	list.Logs = map[string]uint64{workspace: list.Logs[workspace]}
	list.Files = slices.DeleteFunc(slices.Clone(list.Files), func(file backupstore.File) bool {
		return !slices.ContainsFunc(folders, func(folder string) bool { return strings.HasPrefix(file.Path, folder+"/") })
	})
	return list
}

func (r Restore) confirmDepartment(ctx context.Context, t *terminal.Terminal, chosen backupstore.List) error {
	mayStop := t.CanAsk() && r.Systemctl != nil
	if !mayStop && r.runningFolder() != "" {
		return terminal.Refuse("cli/restore-still-running", "folder", r.DataDir)
	}
	if !t.CanAsk() {
		return nil
	}

	return r.confirmLoss(ctx, t, chosen, "cli/restore-ask-department", "workspace", r.workspace)
}

func (r Restore) reportDepartment(t *terminal.Terminal, staged *filler, aside string) {
	commits, _ := staged.data.countsAsText()
	_ = t.Say("cli/restore-department-done", "workspace", r.workspace, "commits", commits,
		"time", terminal.Minute(staged.data.info.TakenAt), "folder", aside)

	if lost := r.lostCommits(staged.data.info); lost > 0 {
		_ = t.Say("cli/restore-lost", "commits", terminal.Count("cli/n-commits", lost))
	}
	staged.erased.report(t, staged.sources)
	staged.reportEndedSeats(t)
	r.reportAnswers(t, staged)
	if staged.lost > 0 {
		t.Warn("cli/restore-gaps", "n", staged.lost)
	}
}
