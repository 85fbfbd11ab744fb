package ledger

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/eventlog/streamwrite"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	// errUnreadableRequest refuses a request that cannot be decoded or is malformed.
	errUnreadableRequest = decider.Refuse("command/unreadable")
	// errConflict means that another process has appended to the same aggregate first.
	errConflict = decider.Refuse(eventlog.CodeConflict)
)

// maxAttempts limits how often the ledger decides a command again because another process appended first. After the
// last attempt it returns the conflict to the client.
const maxAttempts = 7

// backOff sleeps after an append conflict: not at all after attempt 1, for firstBackOff after attempt 2, and then twice
// as long each time. In a cluster, the server that answers reads can lag behind the server that rejected the append.
// The lag is usually very short, but about a second after a restart.
func backOff(ctx context.Context, attempt int) {
	if attempt == 1 {
		return
	}
	select {
	case <-ctx.Done():
	case <-time.After(firstBackOff << (attempt - 2)):
	}
}

// isConflict reports whether err means that another process appended first, so that the command should be decided again
// on fresh state. A reused command id counts too: another ledger has stored the same command, and the next attempt will
// return the stored receipt.
func isConflict(err error) bool {
	return errors.Is(err, errConflict) || decider.CodeOf(err) == eventlog.CodeIDReused
}

// firstBackOff is the length of the first pause of backOff.
const firstBackOff = 25 * time.Millisecond

// maxBatch is the maximum number of commands in a batch, enough to import a large file of minutes. The log appends up
// to 1,000 commits atomically, and more in chunks of 1,000. After a crash between two chunks, importing the file again
// appends the missing ones.
const maxBatch = 20_000

// logSchema is the version of the log's format. It is written into every commit.
const logSchema = 1

// Handle decides a batch of commands for one workspace and appends the resulting commits. If any command is refused,
// nothing is appended. See maxBatch for the atomicity of very large batches.
func (l *Ledger) Handle(ctx context.Context, batch *commandv1.CommandBatch) (*commandv1.Receipt, error) {
	workspace, targets, err := checkBatch(batch)
	if err != nil {
		return nil, err
	}

	receipt, err := l.dispatch(ctx, workspace, batch, targets)
	return receipt, l.explainByDamage(ctx, workspace, err)
}

func (l *Ledger) dispatch(
	ctx context.Context, workspace string, batch *commandv1.CommandBatch, targets []aggregate.Key,
) (*commandv1.Receipt, error) {
	// Queue a simple command, so that concurrent commands to its aggregate share one append. A command to the workspace
	// itself is not queued, because it may have to create the log.
	if isSingleAggregateCommand(batch) && targets[0].Kind != aggregate.Workspace {
		if err := l.checkDiskSpace(); err != nil {
			return nil, err
		}
		queued := newQueuedCommand(ctx, batch.Commands[0])
		l.enqueue(aggregateRef{workspace, targets[0]}, queued)
		return queued.result()
	}

	return l.handleBatch(ctx, workspace, batch, targets)
}

func isSingleAggregateCommand(batch *commandv1.CommandBatch) bool {
	return len(batch.Commands) == 1 && !aggregate.InvolvesOtherAggregates(batch.Commands[0])
}

// handleBatch locks all aggregates that a batch reads or changes, and then decides and appends the batch. After a
// conflict with another process, it reloads these aggregates and tries again. Command i addresses targets[i].
func (l *Ledger) handleBatch(
	ctx context.Context, workspace string, batch *commandv1.CommandBatch, targets []aggregate.Key,
) (*commandv1.Receipt, error) {
	related, err := l.relatedAggregates(ctx, workspace, batch, targets)
	if err != nil {
		return nil, err
	}

	lockKeys := make([]string, len(related))
	for i, key := range related {
		lockKeys[i] = lockKey(workspace, key)
	}
	slices.Sort(lockKeys)

	if err := l.checkDiskSpace(); err != nil {
		return nil, err
	}
	unlock := l.writeLocks.lock(slices.Compact(lockKeys))
	defer unlock()

	isSingleAggregate := isSingleAggregateCommand(batch)
	firstTry := true
	for attempt := 1; ; attempt++ {
		receipt, err := l.decideAndAppend(ctx, workspace, batch, targets, firstTry)
		if !isConflict(err) || attempt == maxAttempts {
			return receipt, err
		}
		firstTry = false

		backOff(ctx, attempt)
		if isSingleAggregate { // read only the new commits; a full replay would hold up the queued commands
			if advanced := l.catchUp(ctx, aggregateRef{workspace, targets[0]}); advanced {
				attempt = 0 // reads are returning new commits, so restart the backoff
			}
			continue
		}

		// Evict the stale aggregates. Their fresh state may involve further aggregates, for example if another ledger
		// has opened a vote, so look those up and evict them too.
		l.cache.evict(workspace, related)
		if related, err = l.relatedAggregates(ctx, workspace, batch, targets); err != nil {
			return nil, err
		}
		l.cache.evict(workspace, related)
	}
}

func lockKey(workspace string, key aggregate.Key) string {
	return workspace + "/" + string(key.Kind) + "/" + key.ID
}

// The result may contain duplicates.
func (l *Ledger) relatedAggregates(
	ctx context.Context, workspace string, batch *commandv1.CommandBatch, targets []aggregate.Key,
) ([]aggregate.Key, error) {
	load := l.newLoader(ctx, workspace)
	related := slices.Clone(targets)
	for i, cmd := range batch.Commands {
		relatedKeys, err := aggregate.RelatedKeys(targets[i], cmd, load)
		if err != nil {
			return nil, err
		}
		related = append(related, relatedKeys...)
	}

	return related, nil
}

func (l *Ledger) decideAndAppend(
	ctx context.Context, workspace string, batch *commandv1.CommandBatch, targets []aggregate.Key, isFirstAttempt bool,
) (*commandv1.Receipt, error) {
	now, endRecording, err := l.beginRecording(ctx, workspace)
	if err != nil {
		return nil, err
	}
	defer endRecording()

	tx := l.newTransaction(ctx, workspace, now)
	receipt := &commandv1.Receipt{}

	for i, cmd := range batch.Commands {
		target := targets[i]
		// On the first attempt, save a read by assuming that an aggregate to be created does not exist yet. If it does,
		// the append fails with a conflict.
		if isFirstAttempt && createsAggregate(cmd) && l.cache.get(workspace, target) == nil {
			tx.assumeNew(target)
		}

		state, err := tx.load(target)
		if err != nil {
			return nil, err
		}

		if err := state.CheckCommandID(cmd); err != nil {
			return nil, withCommandIndex(err, i)
		}

		// A command whose id is already in the log gets its earlier receipt.
		if firstSeq, repeated := state.FindCommit(cmd.Id); repeated {
			lastCommandSeq, err := l.lastSequenceOfCommand(ctx, workspace, cmd, firstSeq)
			if err != nil {
				return nil, err
			}
			receipt.Sequence = max(receipt.Sequence, lastCommandSeq)
			receipt.AwaitsAnswer = cmp.Or(storedAwaitsAnswerFlag(state, firstSeq), receipt.AwaitsAnswer)
			continue
		}

		events, err := aggregate.Decide(state, cmd, tx.load, now)
		// A stale cache is normally detected when the append conflicts. A command that is refused or changes nothing
		// appends nothing, so check the cache explicitly.
		if len(events) == 0 && isFirstAttempt && len(batch.Commands) == 1 {
			if evicted := l.evictStaleAggregates(ctx, workspace, tx.loadedSeqs); evicted {
				return nil, errConflict
			}
		}
		if err != nil {
			return nil, withCommandIndex(err, i)
		}

		if len(events) == 0 {
			receipt.Sequence = max(receipt.Sequence, state.Seq)
			continue
		}

		receipt.AwaitsAnswer = cmp.Or(awaitsAnswerFlag(events), receipt.AwaitsAnswer)
		if err := tx.recordCommand(state, cmd, i, events); err != nil {
			return nil, err
		}
	}

	if len(tx.pending) == 0 {
		return receipt, nil
	}

	if createsWorkspace := batch.Commands[0].GetFoundWorkspace() != nil; createsWorkspace {
		if err := l.checkNewWorkspace(workspace); err != nil {
			return nil, err
		}
		if err := l.log.Create(ctx, workspace); err != nil {
			return nil, err
		}
	}

	lastSeq, err := l.appendTransaction(ctx, workspace, tx)
	if err != nil {
		return nil, err
	}

	receipt.Sequence = max(receipt.Sequence, lastSeq)
	receipt.Commits = uint32(len(tx.pending))

	return receipt, nil
}

// lastSequenceOfCommand returns the sequence of the last commit that an already stored command produced. Its first
// commit is at firstSeq. The receipt needs the last sequence, so that a client can wait until all effects are visible.
func (l *Ledger) lastSequenceOfCommand(
	ctx context.Context, workspace string, cmd *commandv1.Command, firstSeq uint64,
) (uint64, error) {
	// Only a command that involves other aggregates has further commits. They directly follow the first one.
	if !aggregate.InvolvesOtherAggregates(cmd) {
		return firstSeq, nil
	}

	const toEnd = 0
	lastSeq := firstSeq
	for recorded, err := range l.log.Read(ctx, workspace, firstSeq+1, toEnd) {
		if err != nil {
			return 0, err
		}
		if !strings.HasPrefix(recorded.Commit.Id, cmd.Id+"-") { // further commits have the ids <id>-1, <id>-2, …
			break
		}
		lastSeq = recorded.Seq
	}

	return lastSeq, nil
}

// awaitsAnswerFlag returns the value for the optional protobuf field Receipt.AwaitsAnswer: true, or nil for unset. It
// is true if the events propose to settle a dispute. The participant who opened the dispute must then answer.
func awaitsAnswerFlag(events []*eventv1.Event) *bool {
	if slices.ContainsFunc(events, func(e *eventv1.Event) bool { return e.GetSettlementProposed() != nil }) {
		return new(true)
	}
	return nil
}

// storedAwaitsAnswerFlag returns the optional protobuf field Receipt.AwaitsAnswer for a command that was sent again and
// is already stored at seq. It is true if that commit is the latest proposal to settle an open dispute, so that a
// participant has yet to answer it. Otherwise it is nil (unset).
func storedAwaitsAnswerFlag(state *aggregate.Aggregate, seq uint64) *bool {
	if state.Decision != nil && state.Decision.IsLatestSettlementProposal(seq) {
		return new(true)
	}
	return nil
}

// evictStaleAggregates evicts the aggregates that have changed since they were loaded, and reports whether it evicted
// any. loadedSeqs has the last sequence of each aggregate when it was loaded. An aggregate that cannot be checked is
// evicted too.
//
// Normally a failed append reveals a stale cache, so only commands that append nothing need this check.
func (l *Ledger) evictStaleAggregates(
	ctx context.Context, workspace string, loadedSeqs map[aggregate.Key]uint64,
) (evicted bool) {
	for key, seq := range loadedSeqs {
		newerCommits, err := l.log.LoadLatest(ctx, workspace, string(key.Kind), key.ID, seq)
		checkFailed := err != nil && decider.CodeOf(err) != eventlog.CodeNoWorkspace
		if len(newerCommits) > 0 || checkFailed {
			l.cache.evict(workspace, []aggregate.Key{key})
			evicted = true
		}
	}

	return evicted
}

func createsAggregate(cmd *commandv1.Command) bool {
	switch c := cmd.Of.(type) {
	case *commandv1.Command_PrepareSession, *commandv1.Command_ProposeItem, *commandv1.Command_OpenQuestionnaire:
		return true
	case *commandv1.Command_PoseDecision:
		return !c.PoseDecision.Reword // rewording changes an existing decision
	}
	return false
}

func (l *Ledger) appendTransaction(ctx context.Context, workspace string, tx *transaction) (lastSeq uint64, err error) {
	for _, p := range tx.pending {
		p.Commit.RecordedAt = timestamppb.New(tx.now)
	}

	attempt := streamwrite.Begin(l.conn, l.conn, eventlog.Stream(workspace))
	if len(tx.pending) == 1 {
		lastSeq, err = l.log.Append(ctx, workspace, tx.pending[0].Commit, tx.pending[0].After)
	} else {
		lastSeq, err = l.log.AppendAll(ctx, workspace, tx.pending)
	}
	attempt.End(err)
	if err != nil {
		return 0, err
	}

	l.cache.applyBatch(workspace, tx.pending, lastSeq)
	return lastSeq, nil
}

// withCommandIndex returns a copy of a refusal with the argument "command" set to i, the zero-based position of the
// refused command in its batch. Other errors are returned unchanged.
func withCommandIndex(err error, i int) error {
	var refusal *decider.Refusal
	if !errors.As(err, &refusal) {
		return err
	}

	refusalWithIndex := &decider.Refusal{Code: refusal.Code, Args: map[string]string{"command": strconv.Itoa(i)}}
	maps.Copy(refusalWithIndex.Args, refusal.Args)

	return refusalWithIndex
}
