package ledger

import (
	"context"
	"errors"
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

// aggregateRef identifies an aggregate of a workspace.
type aggregateRef struct {
	workspace string
	aggregate.Key
}

// queuedCommand is a queued command with its result.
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

func (a *queuedCommand) finish(receipt *commandv1.Receipt, err error) {
	a.receipt, a.err, a.finished = receipt, err, true
	close(a.done)
}

func newQueuedCommand(ctx context.Context, cmd *commandv1.Command) *queuedCommand {
	return &queuedCommand{ctx: ctx, cmd: cmd, done: make(chan struct{})}
}

// result waits until the command is decided and stored.
func (a *queuedCommand) result() (*commandv1.Receipt, error) {
	select {
	case <-a.done:
		return a.receipt, a.err
	case <-a.ctx.Done():
		return nil, a.ctx.Err() // the command may be recorded all the same
	}
}

// enqueue queues commands for their aggregate. If no other goroutine serves the aggregate, enqueue decides them itself.
func (l *Ledger) enqueue(at aggregateRef, commands ...*queuedCommand) {
	l.queues.mu.Lock()
	waiting, working := l.queues.byAggregate[at]
	if !working {
		waiting = &[]*queuedCommand{}
		l.queues.byAggregate[at] = waiting
	}

	*waiting = append(*waiting, commands...)
	l.queues.mu.Unlock()

	if working {
		return
	}

	l.serve(at, l.takeQueued(at))
	if more := l.takeQueued(at); more != nil {
		go func() {
			for ; more != nil; more = l.takeQueued(at) {
				l.serve(at, more)
			}
		}()
	}
}

// takeQueued takes all queued commands. It returns nil if there are none, and then marks the aggregate as idle.
func (l *Ledger) takeQueued(at aggregateRef) []*queuedCommand {
	l.queues.mu.Lock()
	defer l.queues.mu.Unlock()

	waiting := l.queues.byAggregate[at]
	if len(*waiting) == 0 {
		delete(l.queues.byAggregate, at)
		return nil
	}

	taken := *waiting
	*waiting = nil
	return taken
}

// serve decides the commands of one aggregate together. If that panics, it decides each one alone, so that only the
// faulty command fails.
func (l *Ledger) serve(at aggregateRef, all []*queuedCommand) {
	if len(all) > 1 && l.recoverPanic(func() { l.serveTogether(at, all) }) {
		return
	}

	for _, a := range all {
		if !a.finished && !l.recoverPanic(func() {
			a.finish(l.handleBatch(
				a.ctx, at.workspace, &commandv1.CommandBatch{Commands: []*commandv1.Command{a.cmd}}, []aggregate.Key{at.Key},
			))
		}) {
			a.finish(nil, decider.Refuse(bus.CodeInternal, "service", bus.Ledger))
		}
	}
}

// recoverPanic runs f and reports whether it returned without a panic. It logs only the panic's type and stack, because
// the message may quote a command.
func (l *Ledger) recoverPanic(f func()) (ended bool) {
	defer func() {
		if p := recover(); p != nil {
			l.logger.Error("ledger: panicked", "panic", fmt.Sprintf("%T", p), "stack", string(debug.Stack()))
		}
	}()
	f()
	return true
}

func (l *Ledger) serveTogether(at aggregateRef, all []*queuedCommand) {
	all = slices.DeleteFunc(slices.Clone(all), func(a *queuedCommand) bool {
		gone := a.ctx.Err() != nil
		if gone {
			a.finish(nil, a.ctx.Err())
		}
		return gone
	})

	if len(all) == 0 {
		return
	}

	ctx, cancel := latestDeadline(all)
	defer cancel()
	defer l.writing.lock([]string{lockKey(at.workspace, at.Key)})()

	for try, first := 1, true; len(all) > 0; try, first = try+1, false {
		rest, err := l.decideRound(ctx, at, all, first)
		if again := errors.Is(err, errConflict) || decider.CodeOf(err) == eventlog.CodeIDReused; !again || try == attempts {
			for _, a := range rest {
				a.finish(nil, err)
			}
			return
		}

		pause(ctx, try)
		if l.catchUp(ctx, at) { // no server lags: pauses would only let the other ledger win again
			try = 0
		}

		all = rest
	}
}

// latestDeadline returns a context that ends at the latest deadline of all waiting clients.
func latestDeadline(all []*queuedCommand) (context.Context, context.CancelFunc) {
	until := time.Time{}
	for _, a := range all {
		deadline, ok := a.ctx.Deadline()
		if !ok {
			deadline = time.Now().Add(bus.AnswerWithin)
		}
		if deadline.After(until) {
			until = deadline
		}
	}

	return context.WithDeadline(context.Background(), until)
}

// decideRound decides commands in order, appends their commits and replies. It returns the commands left without a reply,
// and the error that prevented it; after a conflict the caller decides them again. With first set, a command
// without a commit is final only if no other ledger has written meanwhile.
func (l *Ledger) decideRound(
	ctx context.Context, at aggregateRef, all []*queuedCommand, first bool,
) (rest []*queuedCommand, err error) {
	known, err := l.fold(ctx, at.workspace, at.Key)
	if err != nil {
		return all, err
	}

	now, done, err := l.times.begin(at.workspace, l.clock, func() (time.Time, error) { return l.log.Recorded(ctx, at.workspace) })
	if err != nil {
		return all, err
	}
	defer done()

	trial, seen := known.Clone(), map[aggregate.Key]uint64{at.Key: known.Seq}
	load := func(k aggregate.Key) (*aggregate.Aggregate, error) {
		if k == at.Key {
			return trial, nil
		}
		a, err := l.fold(ctx, at.workspace, k)
		if err == nil {
			seen[k] = a.Seq
		}
		return a, err
	}

	var pending []eventlog.Pending
	made := map[string]*queuedCommand{} // by command id: the command that made a commit in this round
	unrecorded := false                 // a command was refused or changes nothing
	for _, a := range all {
		a.receipt, a.err, a.commitsNeeded = &commandv1.Receipt{Sequence: known.Seq}, nil, len(pending)
		if seq, already := known.Holds(a.cmd.Id); already {
			a.receipt.Sequence, a.commitsNeeded = seq, 0
			a.receipt.AwaitsAnswer = commitAwaitsAnswer(known, seq)
			continue
		}

		if first := made[a.cmd.Id]; first != nil { // repeated while the first is in progress
			a.commitsNeeded, a.receipt.AwaitsAnswer = first.commitsNeeded, first.receipt.AwaitsAnswer
			continue
		}

		events, err := aggregate.Decide(trial, a.cmd, load, now)
		if err != nil {
			a.err, unrecorded = withCommandIndex(err, 0), true
			continue
		}

		if len(events) == 0 {
			unrecorded = true
			continue
		}

		commit := commitOf(trial, a.cmd, a.cmd.Id, a.cmd.Causation, events)
		commit.RecordedAt = timestamppb.New(now)
		pending = append(pending, eventlog.Pending{Commit: commit, After: known.Seq})

		if err := trial.Apply(known.Seq, commit); err != nil {
			return all, err
		}

		a.receipt.Commits, a.receipt.AwaitsAnswer, a.commitsNeeded, made[a.cmd.Id] = 1, awaitsAnswer(events), len(pending), a
	}

	if unrecorded && first && l.evictStaleFolds(ctx, at.workspace, seen) {
		return all, errConflict
	}

	stored, err := l.log.AppendEach(ctx, at.workspace, pending)
	l.cache.applyStored(at.workspace, known, pending, stored)

	for _, a := range all {
		if a.commitsNeeded > len(stored) {
			rest = append(rest, a)
			continue
		}

		if a.commitsNeeded > 0 {
			a.receipt.Sequence = stored[a.commitsNeeded-1]
		}
		if a.err != nil {
			a.receipt = nil
		}

		a.finish(a.receipt, a.err)
	}

	return rest, err
}

// commitOf returns the next commit of an aggregate.
func commitOf(a *aggregate.Aggregate, cmd *commandv1.Command, id, causation string, events []*eventv1.Event) *eventv1.Commit {
	return &eventv1.Commit{
		Id: id, Aggregate: string(a.Kind), AggregateId: a.ID, Version: a.Version + 1,
		Actor: cmd.Actor, Correlation: cmd.Correlation, Causation: causation, Schema: schema, Events: events,
	}
}
