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
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/eventlog/streamwrite"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// In a meeting many people act at once: they vote, raise hands or check in. Such commands address the same aggregate,
// and wait in a queue while an earlier one is being synced to disk. The ledger then handles all waiting commands in one
// round. It decides them in order of arrival, each on the state that the previous ones produced, and appends the
// results together:
//
//	waiting: A B C D ──► decide A, then B on A, then C on A and B … ──► one append ──► one reply each
//
// The ledger replies to a command only after its commit and all earlier commits of the round are synced. That also
// holds for a refusal, because an earlier command of the round may be its cause.

// queues holds the commands that wait for each aggregate. An aggregate has an entry, which may be empty, as long as a
// goroutine is handling its commands.
type queues struct {
	mu          sync.Mutex
	byAggregate map[aggregateRef]*[]*queuedCommand
	// laterRounds can outlast the requests whose commands they handle.
	laterRounds sync.WaitGroup
}

// aggregateRef identifies an aggregate together with its workspace.
type aggregateRef struct {
	workspace string
	aggregate.Key
}

// queuedCommand is a command that waits in an aggregate's queue, and later holds its result.
type queuedCommand struct {
	ctx  context.Context
	cmd  *commandv1.Command
	done chan struct{} // closed when the result is set

	finished bool // finish was called; used only by the goroutine that handles the queue
	receipt  *commandv1.Receipt
	err      error
	// commitsNeeded is how many commits must be stored before this command can be answered. Queued commands share one
	// append, and each command needs its own commit and all earlier commits of that append.
	commitsNeeded int
}

// finish must be called only once.
func (queued *queuedCommand) finish(receipt *commandv1.Receipt, err error) {
	queued.receipt, queued.err, queued.finished = receipt, err, true
	close(queued.done)
}

func newQueuedCommand(ctx context.Context, cmd *commandv1.Command) *queuedCommand {
	return &queuedCommand{ctx: ctx, cmd: cmd, done: make(chan struct{})}
}

func (queued *queuedCommand) result() (*commandv1.Receipt, error) {
	select {
	case <-queued.done:
		return queued.receipt, queued.err
	case <-queued.ctx.Done():
		return nil, queued.ctx.Err() // the command may still be recorded
	}
}

// If another goroutine is handling that queue, enqueue returns at once. Otherwise it handles the commands itself, and
// starts a goroutine for any commands that arrive meanwhile.
func (l *Ledger) enqueue(target aggregateRef, commands ...*queuedCommand) {
	l.queues.mu.Lock()
	waiting, hasHandler := l.queues.byAggregate[target]
	if !hasHandler {
		waiting = &[]*queuedCommand{}
		l.queues.byAggregate[target] = waiting
	}

	*waiting = append(*waiting, commands...)
	l.queues.mu.Unlock()

	if hasHandler {
		return
	}

	// Handle only the first round here, so that the caller does not wait for later arrivals.
	l.handleQueued(target, l.takeQueued(target))
	if nextRound := l.takeQueued(target); nextRound != nil {
		l.queues.laterRounds.Go(func() {
			for ; nextRound != nil; nextRound = l.takeQueued(target) {
				l.handleQueued(target, nextRound)
			}
		})
	}
}

// takeQueued removes and returns all waiting commands of an aggregate. If there are none, it returns nil and deletes
// the queue, so that the next enqueue starts handling commands again.
func (l *Ledger) takeQueued(target aggregateRef) []*queuedCommand {
	l.queues.mu.Lock()
	defer l.queues.mu.Unlock()

	queue := l.queues.byAggregate[target]
	if len(*queue) == 0 {
		delete(l.queues.byAggregate, target)
		return nil
	}

	commands := *queue
	*queue = nil
	return commands
}

// Several commands share one append. If that attempt panics, it handles each command separately, so that only the
// faulty command fails.
func (l *Ledger) handleQueued(target aggregateRef, commands []*queuedCommand) {
	if len(commands) > 1 {
		if ok := l.runRecovering(func() { l.handleTogether(target, commands) }); ok {
			return
		}
	}

	for _, queued := range commands {
		if queued.finished {
			continue
		}

		batch := &commandv1.CommandBatch{Commands: []*commandv1.Command{queued.cmd}}
		handle := func() {
			receipt, err := l.handleBatch(queued.ctx, target.workspace, batch, []aggregate.Key{target.Key})
			queued.finish(receipt, err)
		}
		if ok := l.runRecovering(handle); !ok {
			queued.finish(nil, decider.Refuse(bus.CodeInternal, "service", bus.Ledger))
		}
	}
}

// runRecovering logs only the panic's type and stack, because the message may quote a command.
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

// handleTogether skips commands whose callers have stopped waiting. After a conflict with another process, it retries
// the unanswered commands.
func (l *Ledger) handleTogether(target aggregateRef, commands []*queuedCommand) {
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

	isFirstAttempt := true
	for attempt := 1; len(commands) > 0; attempt++ {
		unansweredCommands, err := l.decideAndStoreQueued(ctx, target, commands, isFirstAttempt)
		if !isConflict(err) || attempt == maxAttempts {
			for _, queued := range unansweredCommands {
				queued.finish(nil, err)
			}
			return
		}
		isFirstAttempt = false

		backOff(ctx, attempt)
		if advanced := l.catchUp(ctx, target); advanced {
			attempt = 0 // new commits were read, so restart the backoff; longer pauses would only favour other writers
		}

		commands = unansweredCommands
	}
}

// contextUntilLatestDeadline returns a context that ends at the latest deadline of any of the commands, so that one
// impatient client does not cancel the round for the others.
func contextUntilLatestDeadline(commands []*queuedCommand) (context.Context, context.CancelFunc) {
	latest := time.Time{}
	for _, queued := range commands {
		deadline, ok := queued.ctx.Deadline()
		if !ok {
			deadline = time.Now().Add(bus.AnswerWithin) // the default timeout of a request
		}
		if deadline.After(latest) {
			latest = deadline
		}
	}

	return context.WithDeadline(context.Background(), latest)
}

// decideAndStoreQueued returns the unanswered commands, with the error that stopped them. isFirstAttempt is false in a
// retry after a conflict.
func (l *Ledger) decideAndStoreQueued(
	ctx context.Context, target aggregateRef, commands []*queuedCommand, isFirstAttempt bool,
) (unanswered []*queuedCommand, err error) {
	cached, err := l.loadAggregate(ctx, target.workspace, target.Key)
	if err != nil {
		return commands, err
	}

	now, endRecording, err := l.beginRecording(ctx, target.workspace)
	if err != nil {
		return commands, err
	}
	defer endRecording()

	workingState := cached.Clone()
	loadedSeqs := map[aggregate.Key]uint64{target.Key: cached.Seq}
	loadOther := l.newLoader(ctx, target.workspace)
	load := func(key aggregate.Key) (*aggregate.Aggregate, error) {
		if key == target.Key {
			return workingState, nil
		}
		state, err := loadOther(key)
		if err == nil {
			loadedSeqs[key] = state.Seq
		}
		return state, err
	}

	commitsToAppend, anyRefusedOrNoOp, err := decideInOrder(commands, cached, workingState, load, now)
	if err != nil {
		return commands, err
	}

	// A stale cache is normally detected when the append conflicts. A command that is refused or changes nothing
	// appends nothing, so check the cache explicitly.
	if anyRefusedOrNoOp && isFirstAttempt {
		if evicted := l.evictStaleAggregates(ctx, target.workspace, loadedSeqs); evicted {
			return commands, errConflict
		}
	}

	attempt := streamwrite.Begin(l.conn, l.conn, eventlog.Stream(target.workspace))
	storedSeqs, err := l.log.AppendEach(ctx, target.workspace, commitsToAppend)
	attempt.End(err)
	l.cache.applyStored(target.workspace, cached, commitsToAppend, storedSeqs)

	return finishStored(commands, storedSeqs), err
}

// decideInOrder decides commands one by one, and returns the commits to append. workingState starts as a copy of
// cached, and each new commit is applied to it.
//
// Each command gets its receipt or refusal, but is answered only after the first commitsNeeded of the returned commits
// are stored. A receipt's AwaitsAnswer means that a proposal to settle a dispute needs a participant's answer.
func decideInOrder(
	commands []*queuedCommand, cached, workingState *aggregate.Aggregate, load aggregate.Load, now time.Time,
) (pending []eventlog.Pending, anyRefusedOrNoOp bool, err error) {
	acceptedByID := map[string]*queuedCommand{}
	for _, queued := range commands {
		queued.receipt, queued.err = &commandv1.Receipt{Sequence: cached.Seq}, nil
		queued.commitsNeeded = len(pending)

		if err := workingState.CheckCommandID(queued.cmd); err != nil {
			queued.err = withCommandIndex(err, 0)
			continue
		}

		// A command whose id is already in the log gets its earlier receipt.
		if seq, repeated := cached.FindCommit(queued.cmd.Id); repeated {
			queued.receipt.Sequence, queued.commitsNeeded = seq, 0
			queued.receipt.AwaitsAnswer = storedAwaitsAnswerFlag(cached, seq)
			continue
		}

		if original := acceptedByID[queued.cmd.Id]; original != nil {
			queued.commitsNeeded, queued.receipt.AwaitsAnswer = original.commitsNeeded, original.receipt.AwaitsAnswer
			continue
		}

		events, err := aggregate.Decide(workingState, queued.cmd, load, now)
		if err != nil {
			queued.err = withCommandIndex(err, 0)
			anyRefusedOrNoOp = true
			continue
		}

		if len(events) == 0 {
			anyRefusedOrNoOp = true
			continue
		}

		commit := nextCommit(workingState, queued.cmd, queued.cmd.Id, queued.cmd.Causation, events)
		commit.RecordedAt = timestamppb.New(now)
		pending = append(pending, eventlog.Pending{Commit: commit, After: cached.Seq})

		if err := workingState.Apply(cached.Seq, commit); err != nil { // the commit has no sequence of its own yet
			return nil, false, err
		}

		queued.receipt.Commits, queued.receipt.AwaitsAnswer = 1, awaitsAnswerFlag(events)
		queued.commitsNeeded = len(pending)
		acceptedByID[queued.cmd.Id] = queued
	}

	return pending, anyRefusedOrNoOp, nil
}

// finishStored answers the commands whose commits are now stored, and returns the other commands. The commands shared
// one append, which may have failed part of the way. storedSeqs has the log sequences of the commits that it did store.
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
		Method: cmd.Method(), FeedRules: eventv1.LatestFeedRules,
	}
}
