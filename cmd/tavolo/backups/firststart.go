package backups

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"tavolo/cmd/tavolo/apiclient"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog/logproof"
)

// Scripts restore the real installation and a test system with the same command, so only the start tells them apart.

// leavesDecisionToStart is false if the chosen backup is that of a test copy, which carries the original's address too.
func (r Restore) leavesDecisionToStart(t *terminal.Terminal, chosen *archive) bool {
	return !t.CanAsk() && !r.Replacement && !r.TestCopy && !chosen.isOfTestCopy()
}

func (r Restore) noteUndecided(restored monitor.Restored, former monitor.FormerFolders) (err error) {
	restored.Logs = nil
	for _, dir := range r.Dirs() {
		note := monitor.UndecidedRestore{
			Restored: restored, DataBackupDir: r.DataBackupDir, KeysDir: r.KeysDir, Former: former,
			Services: r.addressedServicesIn(dir),
		}
		if r.isInOriginalDir {
			note.OriginalDir = dir
		}

		if len(note.Services) == 0 { // its services send nothing, and have no address by which to decide
			err = errors.Join(err, monitor.TestCopy.Remove(dir))
		} else {
			err = errors.Join(err, note.Write(dir))
		}
	}
	return err
}

func (l Layout) addressedServicesIn(dir string) []string {
	return slices.DeleteFunc(slices.Clone(monitor.AddressedServices), func(service string) bool { return l.DirOf(service) != dir })
}

// hasOriginalCheckpoints reports whether the installation of the extracted backup signed the checkpoints in the
// destination.
func (r Restore) hasOriginalCheckpoints(extractedDir string) bool {
	last, _ := logproof.ReadLast(filepath.Join(r.statusDir(), datadir.CheckpointsFolder))
	secret, _ := os.ReadFile(filepath.Join(extractedDir, signingKeyPath))
	key, err := logproof.ReadKey(string(secret))
	if err != nil || last == nil || last.Public != key.Public() || monitor.HasCheckpointsOfTestCopy(r.statusDir()) {
		return false
	}

	// A test copy of 1.1.0 or earlier left no mark. Its record differs from the backup's, if that is long enough to show it.
	covered, manifest := checkpoints{}, datadir.ReadManifest(filepath.Join(extractedDir, datadir.LogFolder, datadir.ManifestFile))
	for workspace, signed := range last.Of {
		if manifest != nil && signed.Size <= manifest.Logs[workspace] {
			covered[workspace] = signed.Checkpoint
		}
	}
	digest := newLogDigest(covered)
	return len(covered) == 0 || digest.addFolder(extractedDir) == nil && digest.firstBreak(covered) == ""
}

// FirstStart describes the start of a server, which may be the first after a script's restore.
type FirstStart struct {
	DataDir, PublicURL string
	// IsInstalled is set if DataDir belongs to the installed systemd service.
	IsInstalled bool
}

// Decide turns an undecided restore into the replacement, if the start stands for the original and passes the checks of
// TakeOver. Call it before the services start, so that they apply the erasures beside the original's backups. Call
// finish when the server ends: it takes the decision back unless the services did start.
func (s FirstStart) Decide(ctx context.Context, t *terminal.Terminal) (finish func() error) {
	keep := func() error { return nil }
	note, isUndecided := monitor.ReadUndecidedRestore(s.DataDir)
	if !isUndecided || !note.Replaces(s.DataDir, s.PublicURL, s.IsInstalled) || apiclient.IsRunning(s.DataDir) {
		return keep
	}

	putBack := monitor.SaveTestCopy(s.DataDir)
	if err := s.takeOver(ctx, note); err != nil {
		for _, problem := range []error{decider.Refuse("backup/take-over-refused"), errors.Join(err, putBack())} {
			message, _ := terminal.DescribeError(problem)
			_, _ = fmt.Fprintln(t.Err, message)
		}
		return keep
	}

	t.Warn("cli/restore-is-replacement")
	return func() error {
		if monitor.HasServed(s.DataDir) || apiclient.IsRunning(s.DataDir) {
			return nil
		}
		return putBack()
	}
}

func (s FirstStart) takeOver(ctx context.Context, note monitor.UndecidedRestore) error {
	r := Restore{Layout: Layout{DataDir: s.DataDir}, DataBackupDir: note.DataBackupDir, KeysDir: note.KeysDir}
	plan, err := awaitBackupDisk(ctx, r.DataBackupDir, func() (takeover, error) { return r.planTakeover(note.Restored) })
	if err != nil {
		return err
	}

	plan.former = note.Former.With(plan.former...)
	return r.takeOverDir(plan, s.DataDir, note.Services)
}
