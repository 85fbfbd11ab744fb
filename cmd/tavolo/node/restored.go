package node

import (
	"maps"
	"slices"
	"time"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog/logproof"
)

// restoreAcceptsLoss reports whether `tavolo restore` has just put this log in place, so that the operator has already
// chosen to lose what it lacks. Only a server may go on, because only it records the loss.
func (n *Node) restoreAcceptsLoss(lastSeqs map[string]uint64) bool {
	return n.options.SaveLastRun && monitor.ReadRestored(n.options.Dir).AcceptsLoss(lastSeqs)
}

// acceptRestoredDepartments marks the logs that `tavolo restore --department` has just put in place, so that the start
// records their loss. It returns the contents without their checkpoints. All other logs must still continue theirs.
func (n *Node) acceptRestoredDepartments() (datadir.Contents, error) {
	contents := n.contents
	if last := contents.Checkpoints; last != nil {
		contents.Checkpoints = &logproof.Last{Public: last.Public, Of: maps.Clone(last.Of)}
	}

	departments := monitor.ReadRestoredDepartments(n.options.Dir)
	for _, workspace := range slices.Sorted(maps.Keys(departments)) {
		restored, tree := departments[workspace], contents.Trees[workspace]
		switch {
		case restored.Step == monitor.RestoreRecorded:
			continue
		case restored.Step != monitor.RestoreInPlace && !n.options.Accept.LostLog:
			return contents, decider.Refuse("folder/restore-unfinished", "workspace", workspace)
		case !n.options.SaveLastRun: // only a server repeats the withdrawals that the log has lost
			return contents, decider.Refuse("folder/restore-needs-start", "workspace", workspace)
		case tree == nil || tree.Size() < restored.Commits:
			continue
		}

		tree.Incomplete = true
		if contents.Checkpoints != nil {
			delete(contents.Checkpoints.Of, workspace)
		}
		if n.manifest != nil {
			delete(n.manifest.Logs, workspace)
		}
	}
	return contents, nil
}

// isFreshRestore reports whether the log does not state its last restore yet.
func (n *Node) isFreshRestore() bool { return len(monitor.ReadRestored(n.options.Dir).Logs) > 0 }

// finishRestore runs once the log states every loss. It ends the acceptance of a restore, so that no later loss passes
// unnoticed. After a loss that the operator accepted with a flag, it lets the next backup begin a new line.
func (n *Node) finishRestore() error {
	dir := n.options.Dir
	if err := monitor.NoteDepartmentsRecorded(dir); err != nil {
		return err
	}

	restored := monitor.ReadRestored(dir)
	switch {
	case len(restored.Logs) > 0:
		restored.Logs = nil
	case n.lostCommits:
		restored = monitor.Restored{At: time.Now(), Newest: monitor.ReadBackupFolders(dir).Newest}
	default:
		return nil
	}

	return restored.Write(dir)
}
