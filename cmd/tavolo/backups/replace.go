package backups

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"tavolo/cmd/tavolo/apiclient"
	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/decider"
)

// A restore never overwrites anything. If the operator agrees, it stops Tavolo and moves the present data into a
// subfolder, once the backup has proved to be whole.

// entriesInTheWay returns what a data folder has besides the checkpoints, which stay to show what the backup lacks.
func entriesInTheWay(dir string) (names []string, err error) {
	entries, err := os.ReadDir(dir)
	for _, entry := range entries {
		name := entry.Name()
		isOwnFolder := strings.HasPrefix(name, monitor.RestoringPrefix) || strings.HasPrefix(name, monitor.ReplacedPrefix)
		if !isOwnFolder && name != datadir.CheckpointsFolder && name != "lost+found" {
			names = append(names, name)
		}
	}
	return names, err
}

// clearRefusedStart empties a folder that has only the lock and the note of a start that found no data, as a new volume
// of a container has.
func clearRefusedStart(dir string) error {
	names, err := entriesInTheWay(dir)
	notes, _ := os.ReadDir(filepath.Join(dir, monitor.StatusFolder))
	hasOnlyNote := len(notes) == 1 && notes[0].Name() == string(monitor.RefusedStartFile)
	if !hasOnlyNote || !slices.Equal(names, []string{datadir.LockFile, monitor.StatusFolder}) || apiclient.IsRunning(dir) {
		return err
	}

	return errors.Join(os.RemoveAll(filepath.Join(dir, monitor.StatusFolder)), os.Remove(filepath.Join(dir, datadir.LockFile)))
}

func (r *Restore) prepareFolders(ctx context.Context, t *terminal.Terminal, chosen backupstore.List) error {
	var occupied []string
	for _, dir := range r.Dirs() {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return err
		}

		if err := clearRefusedStart(dir); err != nil {
			return err
		}
		names, err := entriesInTheWay(dir)
		if err := errors.Join(err, removeStagingFolders(dir)); err != nil {
			return err
		}
		if len(names) > 0 {
			occupied = append(occupied, dir)
		}
	}

	switch {
	case len(occupied) == 0:
		return nil
	case !t.CanAsk():
		return decider.Refuse("backup/folder-not-empty", "folder", occupied[0])
	case r.Systemctl == nil && r.runningFolder() != "":
		return terminal.Refuse("cli/restore-still-running", "folder", r.runningFolder())
	}

	r.replacedFolder = monitor.ReplacedPrefix + backupstore.Name(time.Now())
	return r.confirmLoss(ctx, t, chosen, "cli/restore-ask-replace",
		"folder", strings.Join(occupied, ", "), "name", r.replacedFolder)
}

func (r Restore) confirmLoss(
	ctx context.Context, t *terminal.Terminal, chosen backupstore.List, question string, args ...any,
) error {
	if lost := r.lostCommits(chosen); lost > 0 {
		_ = t.Say("cli/restore-would-lose", "commits", terminal.Count("cli/n-commits", lost))
	}

	agrees, err := t.Confirm(ctx, question, append(args, "time", terminal.Minute(chosen.TakenAt))...)
	if err == nil && !agrees {
		return terminal.Refuse("cli/restore-declined")
	}
	return err
}

func removeStagingFolders(dir string) (err error) {
	leftovers, _ := filepath.Glob(filepath.Join(dir, monitor.RestoringPrefix+"*"))
	for _, leftover := range leftovers {
		err = errors.Join(err, removeRestored(leftover))
	}
	return err
}

func (r Restore) runningFolder() string {
	if i := slices.IndexFunc(r.Dirs(), apiclient.IsRunning); i >= 0 {
		return r.Dirs()[i]
	}
	return ""
}

// stopService also stops a service that is not running, because systemd may be about to restart it.
func (r Restore) stopService(ctx context.Context) error {
	if r.Systemctl != nil {
		_ = r.Systemctl(ctx, "stop", "tavolo") // the locks show below whether it worked
	}

	if dir := r.runningFolder(); dir != "" {
		return terminal.Refuse("cli/restore-still-running", "folder", dir)
	}
	return nil
}

// makeRoom moves the present data aside. If it cannot move one entry, such as a mount point, it moves all back.
func (r Restore) makeRoom(t *terminal.Terminal) (err error) {
	if r.replacedFolder == "" {
		return nil
	}

	var undo []func()
	defer func() {
		if err != nil {
			for _, step := range slices.Backward(undo) {
				step()
			}
		}
	}()

	for _, dir := range r.Dirs() {
		names, err := entriesInTheWay(dir)
		aside := filepath.Join(dir, r.replacedFolder)
		if err = errors.Join(err, os.Mkdir(aside, 0o700), localfile.InheritOwner(aside, dir)); err != nil {
			return err
		}
		undo = append(undo, func() { _ = os.Remove(aside) })

		for _, name := range names {
			from, to := filepath.Join(dir, name), filepath.Join(aside, name)
			if err := os.Rename(from, to); err != nil {
				return terminal.Refuse("cli/restore-cannot-move", "file", from, "reason", terminal.FileErrorReason(err))
			}
			undo = append(undo, func() { _ = os.Rename(to, from) })
		}
	}

	for _, dir := range r.Dirs() {
		_ = t.Say("cli/restore-replaced", "folder", filepath.Join(dir, r.replacedFolder))
	}
	return nil
}
