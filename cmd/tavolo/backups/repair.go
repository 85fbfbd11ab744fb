package backups

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/node"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/storage/atomicfile"
	"tavolo/pkg/storage/filelock"
)

// A repair puts back the bytes that the log had, so no other store changes and the record states no restore. Each file
// is replaced atomically. After a kill, the start therefore finds either a whole log or some of the same damage.

// repairDepartment replaces only the damaged part of the department's log. isDone is false, and nothing has changed, if
// the log is whole or no backup has that part.
func (r Restore) repairDepartment(ctx context.Context, t *terminal.Terminal, version string) (isDone bool, err error) {
	if r.awaitsFirstStart() {
		return false, nil
	}

	log, err := r.inspectLog(r.DataDir)
	if err != nil {
		return false, err
	}
	if log.isWhole {
		// An operator who repeats the command, as after a kill, must not lose what the repair has saved.
		if aside := r.damagedFilesDir(log.commits); localfile.Exists(aside) {
			return true, t.Say("cli/restore-repaired-already", "workspace", r.workspace, "folder", aside)
		}
		return false, nil
	}

	if t.CanAsk() {
		if isAgreed, err := r.confirmRepair(ctx, t); !isAgreed {
			return false, err
		}
	}
	if r.runningFolder() != "" {
		return false, terminal.Refuse("cli/restore-still-running", "folder", r.DataDir)
	}
	if err := (node.Options{Dir: r.DataDir, Version: version}).CheckVersion(); err != nil {
		return false, err
	}

	return r.repairStopped(t)
}

// awaitsFirstStart reports whether a restore has replaced the log, so that the checkpoints describe another one.
func (r Restore) awaitsFirstStart() bool {
	restored, exists := monitor.ReadRestoredDepartments(r.DataDir)[r.workspace]
	return exists && restored.Step != monitor.RestoreRecorded || len(monitor.ReadRestored(r.DataDir).Logs) > 0
}

func (r Restore) damagedFilesDir(commits uint64) string {
	return r.path(fmt.Sprintf("%s%s-%d", monitor.ReplacedPrefix, r.workspace, commits))
}

// confirmRepair asks only if a repair is possible, and then stops Tavolo.
func (r Restore) confirmRepair(ctx context.Context, t *terminal.Terminal) (isAgreed bool, err error) {
	found, err := r.findPatch()
	if found == nil {
		return false, err
	}
	found.discard()

	if r.Systemctl == nil && r.runningFolder() != "" {
		return false, terminal.Refuse("cli/restore-still-running", "folder", r.DataDir)
	}
	if isAgreed, err = t.Confirm(ctx, "cli/restore-ask-repair", "workspace", r.workspace); err != nil {
		return false, err
	}
	if !isAgreed {
		return false, terminal.Refuse("cli/restore-declined")
	}

	err = r.stopService(ctx)
	return err == nil, err
}

func (r Restore) repairStopped(t *terminal.Terminal) (isDone bool, err error) {
	lock, err := r.lockDataDir()
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, lock.Close()) }()

	found, err := r.findPatch()
	if found == nil {
		return false, err
	}
	defer found.discard()

	aside := r.damagedFilesDir(found.commits)
	if err := r.applyPatch(found, aside); err != nil {
		return false, err
	}

	return true, t.Say("cli/restore-repaired", "workspace", r.workspace, "time", terminal.Minute(found.source.TakenAt),
		"commits", terminal.Count("cli/n-commits", int(found.commits)), "folder", aside)
}

func (r Restore) lockDataDir() (*os.File, error) {
	lock, err := filelock.Acquire(r.path(datadir.LockFile))
	if errors.Is(err, filelock.ErrInUse) {
		return nil, node.FolderInUse(r.DataDir)
	}
	if err != nil {
		return nil, err
	}

	if err := localfile.InheritOwner(lock.Name(), resolveLinks(r.DataDir)); err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	return lock, nil
}

func (r Restore) applyPatch(p *patch, aside string) error {
	if err := os.MkdirAll(aside, 0o700); err != nil {
		return err
	}
	for _, file := range p.files {
		if damaged, err := os.ReadFile(r.path(file)); err == nil { // it may be missing, or on a bad sector
			if err := atomicfile.Write(filepath.Join(aside, filepath.Base(file)), damaged); err != nil {
				return err
			}
		}
	}
	if err := localfile.InheritOwner(aside, resolveLinks(r.DataDir)); err != nil {
		return err
	}

	// A server that has met the damage lists those messages as lost in its index. It rebuilds a missing index.
	index := r.path(datadir.StreamFolder(r.workspace), "msgs", "index.db")
	if err := os.Remove(index); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}

	for _, file := range p.files {
		if err := r.replaceFile(file, p.dir); err != nil {
			return err
		}
	}
	return nil
}

// replaceFile sets the owner before the file gets its name, so that a kill leaves the service no file of root's.
func (r Restore) replaceFile(file, sourceDir string) error {
	content, err := os.ReadFile(filepath.Join(sourceDir, file))
	if err != nil {
		return err
	}

	return atomicfile.WriteFunc(r.path(file), func(pending *os.File) error {
		_, err := pending.Write(content)
		return errors.Join(err, localfile.InheritOwner(pending.Name(), resolveLinks(r.DataDir)))
	})
}
