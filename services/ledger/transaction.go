package ledger

import (
	"context"
	"strconv"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/eventlog"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// transaction collects the commits of a batch before they are appended. Later commands of the batch see the folds that
// include the earlier ones; the cache does not.
type transaction struct {
	loadCurrent func(aggregate.Key) (*aggregate.Aggregate, error)
	now         time.Time

	folds    map[aggregate.Key]*aggregate.Aggregate // copies of the folds that the batch has changed
	loadedAt map[aggregate.Key]uint64               // the sequence at which each fold was read
	pending  []eventlog.Pending
}

func (l *Ledger) newTransaction(ctx context.Context, workspace string, now time.Time) *transaction {
	return &transaction{
		loadCurrent: func(key aggregate.Key) (*aggregate.Aggregate, error) { return l.fold(ctx, workspace, key) },
		now:         now, folds: map[aggregate.Key]*aggregate.Aggregate{}, loadedAt: map[aggregate.Key]uint64{},
	}
}

// load returns the fold of an aggregate, with the pending commits.
func (tx *transaction) load(key aggregate.Key) (*aggregate.Aggregate, error) {
	if fold := tx.folds[key]; fold != nil {
		return fold, nil
	}

	fold, err := tx.loadCurrent(key)
	if err == nil {
		tx.loadedAt[key] = fold.Seq
	}

	return fold, err
}

// recordCommand adds the commit with a command's events, and the commits that they cause in other aggregates. index is
// the position of the command in its batch.
func (tx *transaction) recordCommand(
	state *aggregate.Aggregate, cmd *commandv1.Command, index int, events []*eventv1.Event,
) error {
	effects, err := aggregate.Besides(state, cmd, events, tx.load, tx.now)
	if err != nil {
		return withCommandIndex(err, index)
	}

	if err := tx.add(state, nextCommit(state, cmd, cmd.Id, cmd.Causation, events)); err != nil {
		return err
	}

	for i, effect := range effects {
		other, err := tx.load(effect.Key)
		if err != nil {
			return err
		}

		id := cmd.Id + "-" + strconv.Itoa(i+1)
		if err := tx.add(other, nextCommit(other, cmd, id, cmd.Id, effect.Events)); err != nil {
			return err
		}
	}

	return nil
}

// add applies a commit to the transaction's copy of a fold.
func (tx *transaction) add(fold *aggregate.Aggregate, commit *eventv1.Commit) error {
	if tx.folds[fold.Key] == nil {
		fold = fold.Clone()
		tx.folds[fold.Key] = fold
	}

	tx.pending = append(tx.pending, eventlog.Pending{Commit: commit, After: fold.Seq})

	// The log assigns the sequence later, so the next commit expects the same predecessor.
	return fold.Apply(fold.Seq, commit)
}
