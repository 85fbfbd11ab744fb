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

// transaction collects the commits of a batch before they are appended. It applies them to private copies of the
// aggregates, so that later commands of the batch see the effects of earlier ones, while the ledger's cache stays
// unchanged.
type transaction struct {
	loadStored aggregate.Load
	now        time.Time

	changedAggregates map[aggregate.Key]*aggregate.Aggregate // private copies, with the batch's commits applied
	loadedSeqs        map[aggregate.Key]uint64               // the last sequence of each aggregate when it was read
	pending           []eventlog.Pending
}

func (l *Ledger) newTransaction(ctx context.Context, workspace string, now time.Time) *transaction {
	return &transaction{
		loadStored:        l.newLoader(ctx, workspace),
		now:               now,
		changedAggregates: map[aggregate.Key]*aggregate.Aggregate{},
		loadedSeqs:        map[aggregate.Key]uint64{},
	}
}

func (tx *transaction) load(key aggregate.Key) (*aggregate.Aggregate, error) {
	if state := tx.changedAggregates[key]; state != nil {
		return state, nil
	}

	state, err := tx.loadStored(key)
	if err == nil {
		tx.loadedSeqs[key] = state.Seq
	}

	return state, err
}

// assumeNew keeps the assumption out of the cache, where it would outlast a refused batch.
func (tx *transaction) assumeNew(key aggregate.Key) {
	if tx.changedAggregates[key] == nil {
		tx.changedAggregates[key], tx.loadedSeqs[key] = aggregate.New(key), 0
	}
}

// recordCommand adds a commit with a command's events to the transaction. If the events affect other aggregates, it
// adds a commit for each of those aggregates too. index is the command's position in its batch, for error messages.
func (tx *transaction) recordCommand(
	state *aggregate.Aggregate, cmd *commandv1.Command, index int, events []*eventv1.Event,
) error {

	effects, err := aggregate.SideEffects(state, cmd, events, tx.load, tx.now)
	if err != nil {
		return withCommandIndex(err, index)
	}

	if err := tx.add(state, nextCommit(state, cmd, cmd.Id, cmd.Causation, events)); err != nil {
		return err
	}

	for i, effect := range effects {
		affected, err := tx.load(effect.Key)
		if err != nil {
			return err
		}

		id, causation := cmd.Id+"-"+strconv.Itoa(i+1), cmd.Id
		if err := tx.add(affected, nextCommit(affected, cmd, id, causation, effect.Events)); err != nil {
			return err
		}
	}

	return nil
}

func (tx *transaction) add(state *aggregate.Aggregate, commit *eventv1.Commit) error {
	if tx.changedAggregates[state.Key] == nil {
		state = state.Clone()
		tx.changedAggregates[state.Key] = state
	}

	lastStoredSeq := state.Seq
	tx.pending = append(tx.pending, eventlog.Pending{Commit: commit, After: lastStoredSeq})

	// The commit gets its sequence only when it is appended. Until then, the aggregate keeps its last stored sequence.
	return state.Apply(lastStoredSeq, commit)
}
