package node

import (
	"time"

	"tavolo/services/tavolo/monitor"
)

// restoreAcceptsLoss reports whether `tavolo restore` has just put this log in place, so that the operator has already
// chosen to lose what it lacks. Only a server may go on, because only it records the loss.
func (n *Node) restoreAcceptsLoss(lastSeqs map[string]uint64) bool {
	return n.options.SaveLastRun && monitor.ReadRestored(n.options.Dir).AcceptsLoss(lastSeqs)
}

// isFreshRestore reports whether the log does not state its last restore yet.
func (n *Node) isFreshRestore() bool { return len(monitor.ReadRestored(n.options.Dir).Logs) > 0 }

// finishRestore runs once the log states every loss. It ends the acceptance of a restore, so that no later loss passes
// unnoticed. After a loss that the operator accepted with a flag, it lets the next backup begin a new line.
func (n *Node) finishRestore() error {
	dir := n.options.Dir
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
