package projection

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
)

const (
	// prefetchMessages is the number of messages that the server may send in advance. It is two full batches, so that
	// the server keeps sending while a transaction is stored. It must not shrink with View.Batch, or the client library
	// stalls (DESIGN.md).
	prefetchMessages = 2 * defaultBatchSize
	// prefetchBytes limits one request for messages, so that large commits do not pile up in memory. It must exceed
	// the largest message.
	prefetchBytes = 4 * eventlog.MaxCommit
	// minBackoff and maxBackoff limit the pause before the next attempt after an error; it doubles each time.
	minBackoff = 50 * time.Millisecond
	maxBackoff = time.Second
	// minBurstCommits is the threshold for a burst of activity, such as a vote: a batch with at least this many
	// commits.
	minBurstCommits = 4
	// burstWait is how long the follower collects further commits during a burst. Larger batches save work, because
	// each transaction and its change notification cost as much as applying ten ballots, and more in a large vote.
	burstWait = 40 * time.Millisecond
	// burstPollInterval is how often the follower checks during burstWait whether a query is waiting for a commit.
	burstPollInterval = time.Millisecond
	// backlogBatches is the number of full batches in a row that indicates a long backlog. The database then gets a
	// larger cache.
	backlogBatches = 4
	// consumerDeleteTimeout limits how long deleting the server's consumer may take. If that fails, the server drops the
	// consumer after consumerIdleTimeout.
	consumerDeleteTimeout = 2 * time.Second
	// consumerIdleTimeout is the time after which the server drops an unused consumer. It must exceed 30 s, the
	// interval at which an idle client renews its pull request.
	consumerIdleTimeout = 2 * time.Minute
)

// follower keeps a view up to date for one workspace. A single goroutine takes batches of commits from a buffer and
// applies them. It sends no acknowledgements to the server, because the position is stored in the view's own database.
type follower struct {
	workspace string
	view      View
	writer    viewWriter
	log       *eventlog.Log
	js        jetstream.JetStream
	logger    *slog.Logger
	progress  progressTracker

	// Once the follower's goroutine is running, only that goroutine uses these fields.
	buffer            *commitBuffer
	consumer          jetstream.Consumer
	consumeCtx        jetstream.ConsumeContext
	fullBatchesInARow int
	readsDirectly     bool   // the last batch came from a direct read, not from the consumer
	leaderSeq         uint64 // the end of the log at the last check of the consumer's lag
	lagCheckedAt      time.Time
}

// startReading creates a JetStream consumer that starts at the view's stored position, and a buffer for its commits. If
// the log has a gap or ends before that position, startReading returns nil and puts the error into the buffer, so that
// the view stops at its next read.
func (f *follower) startReading(ctx context.Context) error {
	appliedSeq, appliedCommitID, err := f.writer.position(ctx, f.workspace)
	if err != nil {
		return err
	}

	f.progress.advance(appliedSeq)
	buffer := newCommitBuffer(f.workspace, f.view.Batch, appliedSeq, appliedCommitID)
	f.buffer, f.consumer, f.consumeCtx = buffer, nil, nil

	lastSeq, err := f.lastLogSequence(ctx, appliedSeq)
	switch {
	case decider.CodeOf(err) == eventlog.CodeHole: // the stream's message count shows a gap
		buffer.fail(err)
		return nil
	case err != nil:
		return err
	case lastSeq < appliedSeq: // the log was replaced by a shorter one
		buffer.fail(logReplacedError(f.workspace, lastSeq))
		return nil
	}

	f.consumer, err = f.js.OrderedConsumer(ctx, eventlog.Stream(f.workspace), jetstream.OrderedConsumerConfig{
		DeliverPolicy:     jetstream.DeliverByStartSequencePolicy,
		OptStartSeq:       max(1, appliedSeq), // the buffer verifies the last applied commit again
		InactiveThreshold: consumerIdleTimeout,
	})
	if err != nil {
		return consumerStartError(f.workspace, err)
	}

	onError := func(_ jetstream.ConsumeContext, err error) { f.handleConsumerError(buffer, err) }
	options := append(f.clusterConsumeOptions(),
		jetstream.PullMaxMessagesWithBytesLimit(prefetchMessages, prefetchBytes), jetstream.ConsumeErrHandler(onError))
	f.consumeCtx, err = f.consumer.Consume(buffer.receive, options...)
	if err != nil {
		return consumerStartError(f.workspace, err)
	}

	return nil
}

// handleConsumerError handles an error of the JetStream consumer. If the NATS connection was closed, it ends the commit
// buffer with an error, which stops the view. It only logs other errors, because the consumer recovers from
// them by itself.
func (f *follower) handleConsumerError(buffer *commitBuffer, err error) {
	if errors.Is(err, jetstream.ErrConnectionClosed) {
		buffer.fail(fmt.Errorf("%w: the NATS connection was closed",
			decider.Refuse(CodeDisconnected, "workspace", f.workspace)))
		return
	}
	f.logger.Debug("projection: the log consumer was interrupted", "error", err)
}

func (f *follower) run(ctx context.Context) {
	defer f.stopReading()

	for ctx.Err() == nil {
		if err := f.applyNextBatch(ctx); err != nil && ctx.Err() == nil {
			f.logger.Error("projection: a read model has stopped applying commits because of an error",
				"code", decider.CodeOf(err), "next_seq", f.progress.sequence()+1, "error", err)
			f.progress.setStopped(err)
			return
		}
	}
}

func (f *follower) applyNextBatch(ctx context.Context) error {
	batch, err := f.nextBatch(ctx)
	f.adjustCache(len(batch) == f.view.Batch)
	if errors.Is(err, errConsumerReplaced) {
		return f.restartReading(ctx)
	}
	if err != nil {
		return err
	}

	if err := f.applyTogetherOrSingly(ctx, batch); err != nil {
		return err
	}

	if len(batch) >= minBurstCommits {
		f.waitForMoreCommits(ctx)
	}

	return nil
}

// applyTogetherOrSingly first tries to apply all commits in one transaction. If that fails, it applies them one at a
// time, so that the view keeps every commit before the faulty commit.
func (f *follower) applyTogetherOrSingly(ctx context.Context, batch []eventlog.Recorded) error {
	if len(batch) > 1 {
		if err := f.apply(ctx, batch); err == nil {
			return nil
		}
	}

	for i := range batch {
		if err := f.applyUntilStored(ctx, batch[i:i+1]); err != nil {
			return err
		}
	}

	return nil
}

// adjustCache enlarges the database's cache after backlogBatches full batches in a row, which indicate a long backlog.
// It shrinks the cache again at the first batch that is not full. For short logs, a larger cache does not pay off.
func (f *follower) adjustCache(batchIsFull bool) {
	if !batchIsFull {
		if f.fullBatchesInARow >= backlogBatches {
			f.writer.db.Fill(false)
		}
		f.fullBatchesInARow = 0
		return
	}

	f.fullBatchesInARow++
	if f.fullBatchesInARow == backlogBatches {
		f.writer.db.Fill(true)
	}
}

// waitForMoreCommits lets commits accumulate in the buffer for up to burstWait, so that they share one transaction.
func (f *follower) waitForMoreCommits(ctx context.Context) {
	deadline := time.Now().Add(burstWait)
	for ctx.Err() == nil && time.Now().Before(deadline) {
		if f.buffer.fullOrEnded() {
			return
		}
		if f.progress.hasWaiters() {
			return
		}
		time.Sleep(burstPollInterval)
	}
}

// restartReading replaces the consumer with a new one that starts at the view's stored position. It retries until it
// succeeds or ctx ends.
func (f *follower) restartReading(ctx context.Context) error {
	f.stopReading()

	for pause := minBackoff; ctx.Err() == nil; pause = min(2*pause, maxBackoff) {
		err := f.startReading(ctx)
		if err == nil {
			return nil
		}

		f.stopReading()
		f.logger.Warn("projection: failed to read the event log, retrying", "error", err)
		sleep(ctx, pause)
	}

	return ctx.Err()
}

// applyUntilStored applies a batch, and retries with backoff for as long as the database transaction fails
// (CodeNotStored).
func (f *follower) applyUntilStored(ctx context.Context, batch []eventlog.Recorded) error {
	for pause := minBackoff; ctx.Err() == nil; pause = min(2*pause, maxBackoff) {
		err := f.apply(ctx, batch)
		if decider.CodeOf(err) != CodeNotStored || ctx.Err() != nil {
			return err
		}

		f.progress.setRetrying(err)
		f.logger.Error("projection: failed to store a commit, retrying", "seq", batch[0].Seq, "error", err)
		sleep(ctx, pause)
	}

	return ctx.Err()
}

func sleep(ctx context.Context, duration time.Duration) {
	select {
	case <-time.After(duration):
	case <-ctx.Done():
	}
}

// stopReading ends the commit buffer and deletes the JetStream consumer. It waits at most
// consumerDeleteTimeout for the deletion.
func (f *follower) stopReading() {
	f.buffer.fail(context.Canceled) // unblocks a delivery that waits for space
	consumeCtx, consumer := f.consumeCtx, f.consumer
	if consumeCtx == nil {
		return
	}

	deleted := make(chan struct{})
	go func() {
		defer close(deleted)
		consumeCtx.Stop() // waits until a pending request to the server ends
		<-consumeCtx.Closed()

		if info := consumer.CachedInfo(); info != nil {
			ctx, cancel := context.WithTimeout(context.Background(), consumerDeleteTimeout)
			defer cancel()
			// on failure the server drops the consumer after consumerIdleTimeout
			_ = f.js.DeleteConsumer(ctx, eventlog.Stream(f.workspace), info.Name)
		}
	}()

	select {
	case <-deleted:
	case <-time.After(consumerDeleteTimeout):
		f.logger.Warn("projection: timed out deleting the log consumer")
	}
}

func (f *follower) apply(ctx context.Context, batch []eventlog.Recorded) (err error) {
	appliedSeq := f.progress.sequence()
	for len(batch) > 0 && batch[0].Seq <= appliedSeq {
		batch = batch[1:]
	}
	if len(batch) == 0 {
		return nil
	}

	defer func() {
		if panicValue := recover(); panicValue != nil { // for example, from the view's rollback callback
			err = applyFailedError(f.workspace, batch[0].Seq, panicError(panicValue))
		}
	}()
	if err := f.writer.applyAndAdvance(ctx, f.workspace, batch); err != nil {
		return err
	}

	lastSeq := batch[len(batch)-1].Seq
	if hadWaiters := f.progress.advance(lastSeq); hadWaiters {
		runtime.Gosched() // lets the goroutines that waited for this commit run before the callback
	}
	f.runAfterCallback(lastSeq)

	return nil
}

// runAfterCallback only logs a panic in the callback, because the rows are already stored.
func (f *follower) runAfterCallback(lastSeq uint64) {
	if f.view.After == nil {
		return
	}

	defer func() {
		if panicValue := recover(); panicValue != nil {
			f.logger.Error("projection: commits were stored, but the post-commit hook View.After panicked",
				"up_to", lastSeq, "error", panicError(panicValue))
		}
	}()
	f.view.After(f.workspace, lastSeq)
}
