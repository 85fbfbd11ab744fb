package ledger

import (
	"context"
	"slices"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/storage/failedwrites"
)

// The NATS server skips a commit whose checksum is wrong, and tells no client. If that was the workspace's own commit,
// the workspace seems not to exist; if it was an aggregate's last, every append to it conflicts.
var signsOfDamage = []string{eventlog.CodeHole, eventlog.CodeVersionGap, eventlog.CodeConflict, "workspace/unknown"}

// explainByDamage searches a workspace's log for a gap if a command has failed in a way that a gap explains. It reports
// a gap to the checks and returns it. Otherwise it returns failure.
func (l *Ledger) explainByDamage(ctx context.Context, workspace string, failure error) error {
	// In a cluster, a lagging replica gives the same signs.
	if !slices.Contains(signsOfDamage, decider.CodeOf(failure)) || bus.InCluster(l.conn) || !l.gapSearch.TryLock() {
		return failure
	}
	defer l.gapSearch.Unlock()

	missing, err := l.firstUnreadable(ctx, workspace, 1, 0)
	if decider.CodeOf(err) != eventlog.CodeHole {
		return failure
	}

	l.logger.Error("ledger: a workspace's event log is damaged", "workspace", workspace, "error", err)
	failedwrites.NoteDamagedRecord(l.conn, workspace, func(ctx context.Context) error {
		_, err := l.firstUnreadable(ctx, workspace, missing, missing)
		return err
	})
	return err
}

// firstUnreadable takes the range of eventlog.Log.Read.
func (l *Ledger) firstUnreadable(ctx context.Context, workspace string, fromSeq, toSeq uint64) (seq uint64, err error) {
	seq = fromSeq
	for _, err := range l.log.ReadBytes(ctx, workspace, fromSeq, toSeq) {
		if err != nil {
			return seq, err
		}
		seq++
	}
	return 0, nil
}
