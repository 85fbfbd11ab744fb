package ledger

import "tavolo/pkg/domain/aggregate"

// Waiting returns how many commands queue behind the one in progress, or -1 when the aggregate is idle.
func (l *Ledger) Waiting(workspace string, k aggregate.Key) int {
	l.queues.mu.Lock()
	defer l.queues.mu.Unlock()
	if waiting := l.queues.byAggregate[aggregateRef{workspace, k}]; waiting != nil {
		return len(*waiting)
	}
	return -1
}
