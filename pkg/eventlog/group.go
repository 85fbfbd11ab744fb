package eventlog

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// This file implements group commit, so that concurrent appends to a workspace share disk syncs. While one group is
// being sent, further appends queue up and form the next group.
//
// A small group is pipelined as single messages, each with its own sync. A large group is sent as an atomic batch,
// whose cost hardly depends on its size. The break-even size depends on the disk, so the writer measures both. If the
// server rejects a batch because of a conflict, its commits are resent one by one, so that each caller gets its own
// result.

const (
	// defaultBatchThreshold is the smallest number of commits to send as an atomic batch, until the real latencies have
	// been measured. It assumes 2.4 ms for a batch and 0.17 ms for a single message (DESIGN.md).
	defaultBatchThreshold = 15
	// Commits are sent as an atomic batch once their number reaches a measured threshold. minBatchThreshold and
	// maxBatchThreshold clamp that threshold. A batch needs six disk syncs, so a threshold below the minimum is an
	// error of measurement. The maximum keeps one slow measurement from disabling batches forever.
	minBatchThreshold, maxBatchThreshold = 4, 32
	// meanWindow smooths the running mean of a latency: each new measurement has the weight 1/meanWindow.
	meanWindow = 8
	// batchPauseDivisor sets the longest pause between two batches: the latency of a batch divided by this number.
	// During the pause, the callers of the previous batch can queue their next appends.
	batchPauseDivisor = 8
	// maxBatchCommits is the server's limit of messages in a batch.
	maxBatchCommits = 1000
	// maxBatchBytes limits the size of a batch, and thereby its memory and its duration on a slow disk.
	maxBatchBytes = 8 << 20
	// maxUnackedMessages is the maximum number of unacknowledged single messages on one connection. It is enough for
	// hundreds of workspaces to send a few messages each.
	maxUnackedMessages = 4096
)

// writer queues the concurrent appends to one workspace and sends them in groups.
type writer struct {
	log *Log

	mu      sync.Mutex // guards queue and sending
	queue   []*queuedAppend
	sending bool // an append or a group is in flight

	latencies appendLatencies
}

// appendLatencies holds the running mean of the time to store an atomic batch, and of the time to store a single
// message. Zero means not measured yet.
type appendLatencies struct {
	mu            sync.Mutex
	batch, single time.Duration
}

func (c *appendLatencies) recordBatch(duration time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.batch = updateMean(c.batch, duration)
}

func (c *appendLatencies) recordSingle(duration time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.single = updateMean(c.single, duration)
}

func (c *appendLatencies) batchLatency() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.batch
}

func (c *appendLatencies) breakEvenBatchSize() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return batchThreshold(c.batch, c.single)
}

// queuedAppend is a commit that waits to be sent with the next group. It receives exactly one result on done.
type queuedAppend struct {
	*encodedCommit
	done chan appendResult
}

type appendResult struct {
	seq uint64
	err error
}

func (l *Log) writer(workspace string) *writer {
	l.mu.Lock()
	defer l.mu.Unlock()

	w := l.writers[workspace]
	if w == nil {
		w = &writer{log: l}
		l.writers[workspace] = w
	}

	return w
}

// append sends a commit and waits for its sequence. If nothing is in flight for the workspace, it sends the commit at
// once; otherwise it queues the commit for the next group.
func (w *writer) append(ctx context.Context, commit *encodedCommit) (uint64, error) {
	if err := ctx.Err(); err != nil {
		return 0, fmt.Errorf("%w: the context had already ended: %w", errNotSent, err)
	}

	w.mu.Lock()
	if !w.sending {
		w.sending = true
		w.mu.Unlock()
		defer w.finishDirectSend()

		future, err := w.publish(commit)
		if err != nil {
			return 0, err
		}
		return awaitAck(ctx, future)
	}

	queued := &queuedAppend{encodedCommit: commit, done: make(chan appendResult, 1)}
	w.queue = append(w.queue, queued)
	w.mu.Unlock()

	select {
	case result := <-queued.done:
		return result.seq, result.err
	case <-ctx.Done():
	}

	if wasStillQueued := w.dequeue(queued); wasStillQueued {
		return 0, fmt.Errorf("%w: the context ended while the commit waited for earlier appends to finish: %w",
			errNotSent, ctx.Err())
	}

	return 0, ctx.Err() // the commit is being sent, so it may still be stored
}

// finishDirectSend is called after an append was sent without queueing. If other appends have queued in the meantime,
// it starts a goroutine to send them. Otherwise it marks the writer as idle.
func (w *writer) finishDirectSend() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.sending = len(w.queue) > 0
	if w.sending {
		w.log.groupSenders.Go(w.sendGroups)
	}
}

// AwaitAppends returns when no commit is being sent any more. Sending goes on after an append's context has ended. It
// must follow the last append.
func (l *Log) AwaitAppends() { l.groupSenders.Wait() }

// dequeue removes an append from the queue. It returns false if the append is already being sent.
func (w *writer) dequeue(queued *queuedAppend) bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	i := slices.Index(w.queue, queued)
	if i >= 0 {
		w.queue = slices.Delete(w.queue, i, i+1)
	}

	return i >= 0
}

// sendGroups sends the queued appends in groups until the queue is empty. At most one call runs at a time for each
// workspace.
func (w *writer) sendGroups() {
	lastSentCount := 0
	for {
		minBatchSize := w.latencies.breakEvenBatchSize() // fewer commits are faster as single messages
		if lastSentCount >= minBatchSize {               // the load is high, so let the queue fill up again
			w.waitForCallers(lastSentCount)
		}

		appends := w.nextGroup(minBatchSize)
		if len(appends) == 0 {
			return
		}

		sentAsBatch := len(appends) >= minBatchSize && w.sendBatch(appends)
		if !sentAsBatch {
			w.sendIndividually(appends)
		}

		lastSentCount = len(appends)
	}
}

func batchThreshold(batchLatency, singleLatency time.Duration) int {
	if batchLatency == 0 || singleLatency == 0 {
		return defaultBatchThreshold
	}
	breakEven := int(batchLatency / singleLatency)
	return min(max(breakEven, minBatchThreshold), maxBatchThreshold)
}

// updateMean returns the exponential moving average after a new measurement. A mean of 0 means that this is the first
// measurement.
func updateMean(mean, newest time.Duration) time.Duration {
	if mean == 0 {
		return newest
	}
	return mean + (newest-mean)/meanWindow
}

// waitForCallers pauses between two batches, so that the goroutines whose commits were just stored can queue their next
// commits. It returns when the queue is as long as the last batch, or after a fraction of a batch's latency.
func (w *writer) waitForCallers(lastBatchSize int) {
	maxWait := w.latencies.batchLatency() / batchPauseDivisor // a fraction of the time to store one batch
	deadline := time.Now().Add(maxWait)
	for time.Now().Before(deadline) {
		w.mu.Lock()
		queueLength := len(w.queue)
		w.mu.Unlock()
		if queueLength >= lastBatchSize {
			return
		}
		runtime.Gosched()
	}
}

// nextGroup removes the next group of appends from the queue and returns it. If fewer than minBatchSize appends are
// queued, the group is the whole queue. Otherwise the group must be a valid atomic batch: it has a limited size, and no
// aggregate or commit id occurs twice. If the queue is empty, nextGroup marks the writer as idle.
func (w *writer) nextGroup(minBatchSize int) (group []*queuedAppend) {
	w.mu.Lock()
	defer w.mu.Unlock()

	if len(w.queue) < minBatchSize {
		group, w.queue = w.queue, nil
		w.sending = len(group) > 0
		return group
	}

	var stillQueued []*queuedAppend
	var groupBytes int
	takenSubjectsAndIDs := map[string]bool{} // the aggregate subjects and commit ids already in this batch
	for _, queued := range w.queue {
		isFull := len(group) == maxBatchCommits || groupBytes+len(queued.data) > maxBatchBytes
		isDuplicate := takenSubjectsAndIDs[queued.subject] || takenSubjectsAndIDs[queued.id]
		if isFull || isDuplicate {
			stillQueued = append(stillQueued, queued)
			continue
		}
		takenSubjectsAndIDs[queued.subject], takenSubjectsAndIDs[queued.id] = true, true
		groupBytes += len(queued.data)
		group = append(group, queued)
	}

	w.queue = stillQueued
	return group
}

// sendBatch sends a group of appends as one atomic batch, and passes the result, even an error, to each waiting caller.
// The exception is a batch that the server rejects: nothing was stored then, so sendBatch returns false and leaves the
// callers waiting for a resend.
func (w *writer) sendBatch(group []*queuedAppend) bool {
	items := make([]batchItem, len(group))
	for i, queued := range group {
		items[i] = batchItem{encodedCommit: queued.encodedCommit, checksLastSeq: true}
	}

	ctx, cancel := context.WithTimeout(context.Background(), ackTimeout)
	defer cancel()

	start := time.Now()
	lastSeq, err := w.log.publishBatch(ctx, items)

	if _, rejected := errors.AsType[*jetstream.APIError](err); rejected {
		return false
	}
	if err == nil {
		w.latencies.recordBatch(time.Since(start))
	}

	for i, queued := range group {
		queued.done <- appendResult{seq: seqInBatch(i, len(group), lastSeq), err: err}
	}

	return true
}

// sendIndividually publishes each append of a group as its own message, without waiting in between. It then awaits the
// acknowledgements, and passes each result to the goroutine that waits for it.
func (w *writer) sendIndividually(group []*queuedAppend) {
	futures := make([]jetstream.PubAckFuture, len(group))
	start := time.Now()
	for i, queued := range group {
		future, err := w.publish(queued.encodedCommit)
		if err != nil {
			queued.done <- appendResult{err: err}
			continue
		}
		futures[i] = future
	}

	storedCount := 0
	for i, future := range futures {
		if future == nil { // publishing failed, and the caller already has the error
			continue
		}
		seq, err := awaitAck(context.Background(), future)
		group[i].done <- appendResult{seq: seq, err: err}
		if err == nil {
			storedCount++
		}
	}

	if storedCount == len(group) { // a rejected message needs no disk sync, and would distort the measured latency
		w.latencies.recordSingle(time.Since(start) / time.Duration(storedCount))
	}
}

// publish sends one commit with its concurrency check, without waiting for the acknowledgement.
func (w *writer) publish(commit *encodedCommit) (jetstream.PubAckFuture, error) {
	const checkLastSeq = true
	msg := commit.toNATSMessage(checkLastSeq)

	// retryUntilCertain does the retries, so the library must not retry.
	future, err := w.log.js.PublishMsgAsync(msg, jetstream.WithRetryAttempts(0))
	if err != nil {
		return nil, fmt.Errorf("%w: publish to JetStream: %w", errNotSent, err)
	}
	return future, nil
}

// awaitAck waits for the server's acknowledgement of a message, and returns the message's sequence. The future itself
// fails after ackTimeout, so ctx needs no deadline.
func awaitAck(ctx context.Context, future jetstream.PubAckFuture) (uint64, error) {
	select {
	case ack := <-future.Ok():
		if ack.Duplicate {
			return ack.Sequence, errDuplicateID
		}
		return ack.Sequence, nil
	case err := <-future.Err():
		return 0, err
	case <-ctx.Done():
		return 0, ctx.Err()
	}
}
