package projection

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
)

// A commitBuffer holds commits between the log and the database. While one batch is being stored, it decodes the next
// batch, but no more. It also ensures that a view never skips a commit (INV-02), by requiring consecutive sequences
// from the view's position on.

const (
	// maxBatchBytes limits a batch in bytes. A commit has up to 1 MiB, and two batches are in memory at once.
	maxBatchBytes = 4 * eventlog.MaxCommit
	// fillWait is how long an incomplete batch waits for commits that the server reports as pending. A reader that has
	// caught up never waits.
	fillWait = 5 * time.Millisecond
)

// errConsumerReplaced means that the NATS client has replaced the consumer, for example after a reconnect. The follower
// must then restart at the view's position and verify the commit there. The server may have come back with an older log
// that reuses sequences, and messages of the two consumers can arrive out of order (DESIGN.md).
var errConsumerReplaced = errors.New("projection: the NATS client replaced the log consumer")

// commitBuffer sits between a workspace's JetStream consumer and its follower. It decodes the messages and collects
// them into batches.
type commitBuffer struct {
	workspace string
	batchSize int

	mu           sync.Mutex // guards the fields below
	consumerName string     // name of the consumer that delivers the messages, "" before the first one
	nextSeq      uint64
	expectedID   string // id that the commit at nextSeq must have, "" to accept any
	commits      []eventlog.Recorded
	commitBytes  int
	morePending  bool
	endErr       error // why no further commits follow; set once

	batchTaken  chan struct{} // signals that the follower has emptied the buffer, so there is space again
	commitAdded chan struct{}
	ended       chan struct{} // closed when endErr is set
}

// newCommitBuffer returns a commit buffer for a view that has applied the log up to appliedSeq. The buffer will expect
// that last applied commit again as its first message, with the id appliedID. Another id means that the log was
// replaced, or truncated and extended again.
func newCommitBuffer(workspace string, batchSize int, appliedSeq uint64, appliedID string) *commitBuffer {
	return &commitBuffer{
		workspace: workspace, batchSize: batchSize, nextSeq: max(1, appliedSeq), expectedID: appliedID,
		batchTaken: make(chan struct{}, 1), commitAdded: make(chan struct{}, 1), ended: make(chan struct{}),
	}
}

// receive is the consumer's callback. It adds one message to the buffer, and blocks while the buffer holds a full
// batch.
func (b *commitBuffer) receive(msg jetstream.Msg) {
	b.mu.Lock()
	defer b.mu.Unlock()

	for b.endErr == nil && b.hasFullBatch() {
		b.mu.Unlock()
		select {
		case <-b.batchTaken:
		case <-b.ended:
		}
		b.mu.Lock()
	}

	if b.endErr != nil {
		return
	}
	if err := b.add(msg); err != nil {
		b.closeLocked(err)
	}

	signal(b.commitAdded)
}

// fail closes the buffer with an error. The reader first gets the remaining commits, and then err. Only the first error
// is kept.
func (b *commitBuffer) fail(err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.closeLocked(err)
}

// closeLocked closes the buffer for new commits with the reason err, unless it is closed. The caller must hold b.mu.
func (b *commitBuffer) closeLocked(err error) {
	if b.endErr == nil {
		b.endErr = err
		close(b.ended)
	}
}

// add decodes a message and buffers its commit. It returns an error if the message is out of sequence, comes from a
// different consumer, or shows that the log was replaced. The caller must hold b.mu.
func (b *commitBuffer) add(msg jetstream.Msg) error {
	meta, err := msg.Metadata()
	if err != nil {
		errBadMessage := decider.Refuse(eventlog.CodeUnknownEvent, "why", "no JetStream metadata")
		return fmt.Errorf("%w: a message from the event log has no readable sequence number: %w", errBadMessage, err)
	}

	if b.consumerName == "" {
		b.consumerName = meta.Consumer
	}

	seq := meta.Sequence.Stream
	switch {
	case meta.Consumer != b.consumerName:
		return errConsumerReplaced
	case seq != b.nextSeq:
		return gapError(b.workspace, b.nextSeq, seq)
	}

	commit, err := eventlog.Decode(msg.Subject(), msg.Data())
	if err != nil {
		return err
	}

	b.nextSeq++
	if b.expectedID != "" { // the view already has this commit, so only verify its id
		if commit.GetId() != b.expectedID {
			return logReplacedError(b.workspace, seq)
		}
		b.expectedID = ""
		return nil
	}

	b.commits = append(b.commits, eventlog.Recorded{Seq: seq, Commit: commit, Data: msg.Data()})
	b.commitBytes += len(msg.Data())
	b.morePending = meta.NumPending > 0

	return nil
}

// hasFullBatch reports whether the buffer has reached a batch's limit of commits or bytes. The caller must hold b.mu.
func (b *commitBuffer) hasFullBatch() bool {
	return len(b.commits) >= b.batchSize || b.commitBytes >= maxBatchBytes
}

// replicaEndsBefore reports whether the consumer's server has delivered all that it has, and that lacks seq.
func (b *commitBuffer) replicaEndsBefore(seq uint64) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return !b.morePending && b.nextSeq <= seq
}

// fullOrEnded reports whether waiting for more commits is pointless: the batch is full, or none will follow.
func (b *commitBuffer) fullOrEnded() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.hasFullBatch() || b.endErr != nil
}

// take waits for buffered commits and returns them, at most one batch. If the batch is not full and the server has more
// messages, it first waits up to fillWait for them. It returns an error if ctx ends, or if the buffer has ended and is
// empty.
func (b *commitBuffer) take(ctx context.Context) ([]eventlog.Recorded, error) {
	var fillTimeout <-chan time.Time // nil until there is a partial batch to fill
	waitForFullBatchExpired := false
	for {
		batch, shouldWaitToFill, err := b.tryTake(waitForFullBatchExpired)
		if batch != nil || err != nil {
			return batch, err
		}

		if shouldWaitToFill && fillTimeout == nil {
			timer := time.NewTimer(fillWait)
			defer timer.Stop()
			fillTimeout = timer.C
		}

		select {
		case <-b.commitAdded:
		case <-b.ended:
		case <-fillTimeout:
			waitForFullBatchExpired = true
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// tryTake removes and returns the buffered commits without blocking. If more commits are about to arrive and would fit
// into the batch, it returns no commits and sets shouldWait, unless acceptPartial is true. If the buffer is empty and
// has ended, it returns the reason as err.
func (b *commitBuffer) tryTake(acceptPartial bool) (batch []eventlog.Recorded, shouldWait bool, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()

	if len(b.commits) == 0 {
		return nil, false, b.endErr
	}

	moreAreComing := b.morePending && b.endErr == nil
	if moreAreComing && !b.hasFullBatch() && !acceptPartial {
		return nil, true, nil
	}

	batch = b.commits
	b.commits, b.commitBytes = nil, 0
	signal(b.batchTaken)

	return batch, false, nil
}

// signal sends on wake without blocking. The channel has a buffer of one, so a goroutine that starts waiting later
// still gets the signal.
func signal(wake chan struct{}) {
	select {
	case wake <- struct{}{}:
	default:
	}
}
