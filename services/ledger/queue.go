package ledger

import (
	"context"
	"fmt"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/eventlog"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// In a meeting many people act at once: they vote, raise hands, sit down. These commands concern one aggregate and
// queue while an earlier one is being synced. The ledger then decides all queued commands in order of arrival, each
// on the fold that includes those before it, and appends the results together:
//
//	waiting: A B C D ──► decide A, then B on A, then C on A and B … ──► one append ──► one reply each
//
// The ledger replies only after the command and all that it depends on are synced to disk. A refusal may also
// depend on an earlier command of the round, and waits for it.

// queues holds the commands that wait for an aggregate. An entry exists while a goroutine serves the aggregate.
type queues struct {
	mu          sync.Mutex
	byAggregate map[aggregateRef]*[]*queuedCommand
}

type aggregateRef struct {
	workspace string
	aggregate.Key
}

type queuedCommand struct {
	ctx  context.Context
	cmd  *commandv1.Command
	done chan struct{} // closed when the result is set

	finished bool // only the goroutine that serves the aggregate reads and writes it
	receipt  *commandv1.Receipt
	err      error
	// commitsNeeded is how many commits of its round must be stored before the reply.
	commitsNeeded int
}

func (queued *queuedCommand) finish(receipt *commandv1.Receipt, err error) {
	queued.receipt, queued.err, queued.finished = receipt, err, true
	close(queued.done)
}

func newQueuedCommand(ctx context.Context, cmd *commandv1.Command) *queuedCommand {
	return &queuedCommand{ctx: ctx, cmd: cmd, done: make(chan struct{})}
}

// result waits until the command is decided and stored.
func (queued *queuedCommand) result() (*commandv1.Receipt, error) {
	select {
	case <-queued.done:
		return queued.receipt, queued.err
	case <-queued.ctx.Done():
		return nil, queued.ctx.Err() // the command may be recorded all the same
	}
}

// enqueue queues commands for their aggregate. If no other goroutine serves the aggregate, enqueue decides them itself.
func (l *Ledger) enqueue(target aggregateRef, commands ...*queuedCommand) {
	l.queues.mu.Lock()
	waiting, busy := l.queues.byAggregate[target]
	if !busy {
		waiting = &[]*queuedCommand{}
		l.queues.byAggregate[target] = waiting
	}

	*waiting = append(*waiting, commands...)
	l.queues.mu.Unlock()

	if busy {
		return
	}

	l.serve(target, l.takeQueued(target))
	if more := l.takeQueued(target); more != nil {
		go func() {
			for ; more != nil; more = l.takeQueued(target) {
				l.serve(target, more)
			}
		}()
	}
}

// takeQueued takes all queued commands. It returns nil if there are none, and then marks the aggregate as idle.
func (l *Ledger) takeQueued(target aggregateRef) []*queuedCommand {
	l.queues.mu.Lock()
	defer l.queues.mu.Unlock()

	waiting := l.queues.byAggregate[target]
	if len(*waiting) == 0 {
		delete(l.queues.byAggregate, target)
		return nil
	}

	taken := *waiting
	*waiting = nil
	return taken
}

// serve decides the commands of one aggregate together. If that panics, it decides each one alone, so that only the
// faulty command fails.
func (l *Ledger) serve(target aggregateRef, commands []*queuedCommand) {
	if len(commands) > 1 {
		if ok := l.runRecovering(func() { l.serveTogether(target, commands) }); ok {
			return
		}
	}

	for _, queued := range commands {
		if queued.finished {
			continue
		}

		batch := &commandv1.CommandBatch{Commands: []*commandv1.Command{queued.cmd}}
		handle := func() { queued.finish(l.handleBatch(queued.ctx, target.workspace, batch, []aggregate.Key{target.Key})) }
		if ok := l.runRecovering(handle); !ok {
			queued.finish(nil, decider.Refuse(bus.CodeInternal, "service", bus.Ledger))
		}
	}
}

// runRecovering runs f and reports whether it returned without a panic. It logs only the panic's type and stack,
// because the message may quote a command.
func (l *Ledger) runRecovering(f func()) (ok bool) {
	defer func() {
		if p := recover(); p != nil {
			l.logger.Error("ledger: panic while deciding a command",
				"panic", fmt.Sprintf("%T", p), "stack", string(debug.Stack()))
		}
	}()
	f()
	return true
}

func (l *Ledger) serveTogether(target aggregateRef, commands []*queuedCommand) {
	commands = slices.DeleteFunc(slices.Clone(commands), func(queued *queuedCommand) bool {
		cancelled := queued.ctx.Err() != nil
		if cancelled {
			queued.finish(nil, queued.ctx.Err())
		}
		return cancelled
	})

	if len(commands) == 0 {
		return
	}

	ctx, cancel := contextUntilLatestDeadline(commands)
	defer cancel()
	unlock := l.writeLocks.lock([]string{lockKey(target.workspace, target.Key)})
	defer unlock()

	firstTry := true
	for attempt := 1; len(commands) > 0; attempt++ {
		unanswered, err := l.decideRound(ctx, target, commands, firstTry)
		if !isConflict(err) || attempt == maxAttempts {
			for _, queued := range unanswered {
				queued.finish(nil, err)
			}
			return
		}
		firstTry = false

		backOff(ctx, attempt)
		if advanced := l.catchUp(ctx, target); advanced {
			attempt = 0 // no server lags, and longer pauses would only let the other ledger win again
		}

		commands = unanswered
	}
}

// contextUntilLatestDeadline returns a context that ends at the latest deadline of all waiting clients.
func contextUntilLatestDeadline(commands []*queuedCommand) (context.Context, context.CancelFunc) {
	latest := time.Time{}
	for _, queued := range commands {
		deadline, ok := queued.ctx.Deadline()
		if !ok {
			deadline = time.Now().Add(bus.AnswerWithin)
		}
		if deadline.After(latest) {
			latest = deadline
		}
	}

	return context.WithDeadline(context.Background(), latest)
}

// decideRound decides commands in order, appends their commits and replies. It returns the commands left without a
// reply, and the error that prevented it; after a conflict the caller decides them again. On the first try, a command
// without a commit is final only if no other ledger has written meanwhile.
func (l *Ledger) decideRound(
	ctx context.Context, target aggregateRef, commands []*queuedCommand, firstTry bool,
) (unanswered []*queuedCommand, err error) {
	cached, err := l.fold(ctx, target.workspace, target.Key)
	if err != nil {
		return commands, err
	}

	now, done, err := l.beginRecording(ctx, target.workspace)
	if err != nil {
		return commands, err
	}
	defer done()

	trialFold := cached.Clone()
	loadedAt := map[aggregate.Key]uint64{target.Key: cached.Seq}
	load := func(key aggregate.Key) (*aggregate.Aggregate, error) {
		if key == target.Key {
			return trialFold, nil
		}
		fold, err := l.fold(ctx, target.workspace, key)
		if err == nil {
			loadedAt[key] = fold.Seq
		}
		return fold, err
	}

	var pending []eventlog.Pending
	committedBy := map[string]*queuedCommand{} // by command id: the command that made a commit in this round
	anyWithoutCommit := false                  // a command was refused or changes nothing
	for _, queued := range commands {
		queued.receipt, queued.err = &commandv1.Receipt{Sequence: cached.Seq}, nil
		queued.commitsNeeded = len(pending)

		if seq, repeated := cached.Holds(queued.cmd.Id); repeated {
			queued.receipt.Sequence, queued.commitsNeeded = seq, 0
			queued.receipt.AwaitsAnswer = commitAwaitsAnswer(cached, seq)
			continue
		}

		if original := committedBy[queued.cmd.Id]; original != nil { // repeated while the first is in progress
			queued.commitsNeeded, queued.receipt.AwaitsAnswer = original.commitsNeeded, original.receipt.AwaitsAnswer
			continue
		}

		events, err := aggregate.Decide(trialFold, queued.cmd, load, now)
		if err != nil {
			queued.err = withCommandIndex(err, 0)
			anyWithoutCommit = true
			continue
		}

		if len(events) == 0 {
			anyWithoutCommit = true
			continue
		}

		commit := nextCommit(trialFold, queued.cmd, queued.cmd.Id, queued.cmd.Causation, events)
		commit.RecordedAt = timestamppb.New(now)
		pending = append(pending, eventlog.Pending{Commit: commit, After: cached.Seq})

		if err := trialFold.Apply(cached.Seq, commit); err != nil {
			return commands, err
		}

		queued.receipt.Commits, queued.receipt.AwaitsAnswer = 1, awaitsAnswer(events)
		queued.commitsNeeded = len(pending)
		committedBy[queued.cmd.Id] = queued
	}

	if anyWithoutCommit && firstTry {
		if evicted := l.evictStaleFolds(ctx, target.workspace, loadedAt); evicted {
			return commands, errConflict
		}
	}

	storedSeqs, err := l.log.AppendEach(ctx, target.workspace, pending)
	l.cache.applyStored(target.workspace, cached, pending, storedSeqs)

	return finishStored(commands, storedSeqs), err
}

// finishStored replies to the commands whose commits are stored, at the given sequences, and returns the others.
func finishStored(commands []*queuedCommand, storedSeqs []uint64) (unanswered []*queuedCommand) {
	for _, queued := range commands {
		if queued.commitsNeeded > len(storedSeqs) {
			unanswered = append(unanswered, queued)
			continue
		}

		if queued.commitsNeeded > 0 {
			queued.receipt.Sequence = storedSeqs[queued.commitsNeeded-1]
		}
		if queued.err != nil {
			queued.receipt = nil
		}

		queued.finish(queued.receipt, queued.err)
	}

	return unanswered
}

func nextCommit(
	state *aggregate.Aggregate, cmd *commandv1.Command, id, causation string, events []*eventv1.Event,
) *eventv1.Commit {
	return &eventv1.Commit{
		Id: id, Aggregate: string(state.Kind), AggregateId: state.ID, Version: state.Version + 1,
		Actor: cmd.Actor, Correlation: cmd.Correlation, Causation: causation, Schema: logSchema, Events: events,
	}
}
