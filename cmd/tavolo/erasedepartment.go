package main

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"

	"tavolo/cmd/tavolo/apiclient"
	"tavolo/cmd/tavolo/backups"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/departmenterasure"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/node"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/erasurelist"
	"tavolo/pkg/storage/filelock"
)

// eraseDepartmentCmd implements `tavolo erase-department`, which erases a whole department for good. It needs the data
// folder, and the API has no such method, so that no token can erase a department.
type eraseDepartmentCmd struct {
	Workspace string `arg:"" help:"help/shared/workspace"`
	// Confirm repeats the id, in place of the answer at a terminal.
	Confirm string `placeholder:"ID"`
	Data    string `default:"./tavolo-data" type:"path"`
}

func (c *eraseDepartmentCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	if err := c.checkFolder(); err != nil {
		return err
	}
	if err := c.checkDepartment(); err != nil {
		return err
	}

	isRunning := apiclient.IsRunning(c.Data)
	if mayStop := isInstalledDir(c.Data) && controlsSystemd(); isRunning && !mayStop {
		return node.FolderInUse(c.Data)
	}
	if err := c.confirm(ctx, t); err != nil {
		return err
	}

	// A dropped connection must not leave the other departments offline.
	signal.Ignore(syscall.SIGHUP, syscall.SIGPIPE)
	if !isRunning {
		if isInstalledDir(c.Data) && controlsSystemd() {
			defer func() { _ = t.Say("cli/erase-department-still-stopped") }()
		}
		return c.erase(ctx, t)
	}

	_ = t.Say("cli/erase-department-stopping")
	_ = systemctl(ctx, "stop", "tavolo") // the lock shows whether it worked
	err := c.erase(ctx, t)

	// The other departments must come back also after a failure or Ctrl-C.
	if systemctl(context.WithoutCancel(ctx), "start", "tavolo") != nil {
		return errors.Join(err, terminal.Fail("cli/erase-department-start-failed"))
	}
	_ = t.Say("cli/restore-started")
	return err
}

func (c *eraseDepartmentCmd) checkFolder() error {
	entries, err := os.ReadDir(c.Data)
	if errors.Is(err, fs.ErrPermission) {
		return terminal.Refuse("cli/needs-sudo", "folder", c.Data)
	}
	if err := datadir.RefuseStandbyCopy(c.Data); err != nil {
		return err
	}

	has := func(entry string) bool { return localfile.Exists(filepath.Join(c.Data, entry)) }
	if !has(datadir.KeysPart) || !has(datadir.AccountsPart) || !has(datadir.LogFolder) || node.HasOutsideLog(c.Data) {
		return decider.Refuse("folder/erasure-needs-one-machine", "folder", c.Data)
	}

	// These folders hold whole copies of the keys and the record, which would still open the department's texts.
	for _, entry := range entries {
		for _, prefix := range []string{monitor.ReplacedPrefix, monitor.RestoringPrefix, backups.DrillPrefix} {
			if strings.HasPrefix(entry.Name(), prefix) {
				return decider.Refuse("folder/erasure-leaves-copy", "folder", filepath.Join(c.Data, entry.Name()))
			}
		}
	}

	if c.mayBeCopy() {
		return decider.Refuse("folder/erasure-in-copy", "folder", c.Data)
	}
	return node.Options{Dir: c.Data, Version: version}.CheckVersion()
}

// mayBeCopy reports whether the folder may have been copied by hand since the last backup. A copy would write to the
// original's second list of erasures, and the original's next start would erase the department too.
func (c *eraseDepartmentCmd) mayBeCopy() bool {
	folders := monitor.ReadBackupFolders(c.Data)
	if folders.KeysDir == "" || monitor.IsAway(c.Data) {
		return false
	}

	manifest := datadir.ReadManifest(filepath.Join(c.Data, datadir.LogFolder, datadir.ManifestFile))
	isFreshCopy := manifest != nil && manifest.FileIdentity != "" && !manifest.IsOriginal()
	return isFreshCopy || !isSameFolder(folders.Source, c.Data)
}

// isSameFolder is false for an empty source, because a backup of version 1 does not name its source.
func isSameFolder(source, dir string) bool {
	return source != "" && localfile.IsSame(filepath.Join(source, datadir.KeysPart), filepath.Join(dir, datadir.KeysPart))
}

// checkDepartment accepts an erased department, so that the operator can repeat an interrupted command.
func (c *eraseDepartmentCmd) checkDepartment() error {
	list, _ := erasurelist.Read(monitor.ErasureList(c.Data)) // erase repairs or refuses a damaged list
	if departmenterasure.Exists(c.Data, c.Workspace) || list.HasWorkspace(c.Workspace) {
		return nil
	}
	return decider.Refuse("workspace/unknown", "workspace", c.Workspace)
}

func (c *eraseDepartmentCmd) confirm(ctx context.Context, t *terminal.Terminal) (err error) {
	typed := c.Confirm
	if typed == "" && t.CanAsk() {
		if typed, err = t.Ask(ctx, "cli/erase-department-ask", "workspace", c.Workspace, "folder", c.Data); err != nil {
			return err
		}
	}

	if typed != c.Workspace {
		return terminal.Refuse("cli/erase-department-unconfirmed", "workspace", c.Workspace)
	}
	return nil
}

func (c *eraseDepartmentCmd) erase(ctx context.Context, t *terminal.Terminal) (err error) {
	lock, err := filelock.Acquire(filepath.Join(c.Data, datadir.LockFile))
	if errors.Is(err, filelock.ErrInUse) {
		return node.FolderInUse(c.Data)
	}
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.returnFilesToOwner(), filelock.Release(lock)) }()

	list, err := erasurelist.Open(erasurelist.Options{
		Dir:       filepath.Join(c.Data, datadir.KeysFolder),
		BackupDir: func() string { return monitor.ErasureCopyDir(c.Data) }, OnlyReadCopies: monitor.IsAway(c.Data),
	})
	if err != nil {
		return err
	}
	defer list.Close()

	if err := departmenterasure.Erase(ctx, c.Data, c.Workspace, list); err != nil {
		return err
	}

	keysBackupDir := monitor.ReadBackupFolders(c.Data).KeysDir
	hasBackups := keysBackupDir != "" && !monitor.IsAway(c.Data)
	if hasBackups && erasurelist.IsBehind(erasurelist.In(keysBackupDir), monitor.ErasureList(c.Data)) {
		t.Warn("cli/erase-department-not-copied", "folder", keysBackupDir)
	}
	return t.Say("cli/erase-department-done", "workspace", c.Workspace)
}

// returnFilesToOwner lets the service use what root has written.
func (c *eraseDepartmentCmd) returnFilesToOwner() (err error) {
	dir, err := filepath.EvalSymlinks(c.Data)
	if err != nil {
		return err
	}

	paths := []string{filepath.Join(dir, filepath.Dir(datadir.FeedsPart)), filepath.Join(dir, datadir.LogFolder)}
	for _, entry := range []string{
		datadir.LockFile, datadir.KeysFolder, datadir.BallotsFolder, datadir.CheckpointsFolder, datadir.ReleasesPart,
	} {
		paths = append(paths, filepath.Join(dir, entry))
	}
	if keysBackupDir := monitor.ErasureCopyDir(dir); keysBackupDir != "" {
		paths = append(paths, erasurelist.In(keysBackupDir))
	}

	for _, path := range paths {
		if resolved, missing := filepath.EvalSymlinks(path); missing == nil {
			err = errors.Join(err, localfile.InheritOwner(resolved, dir))
		}
	}
	return err
}
