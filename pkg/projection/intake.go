package projection

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/decider"
	"tavolo/pkg/eventlog"
)

// The intake buffers commits between the log and the database. While one batch is being stored, it decodes the next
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

// intake is the buffer between a workspace's JetStream consumer and its follower. It decodes the messages and collects
// them into batches.
type intake struct {
	workspace string
	batchSize int // maximum number of commits in a batch

	mu           sync.Mutex // guards the fields below
	consumerName string     // name of the consumer that delivers the messages, "" before the first one
	nextSeq      uint64     // the sequence that the next message must have
	expectedID   string     // id that the commit at nextSeq must have, "" to accept any
	commits      []eventlog.Recorded
	commitBytes  int   // total encoded size of commits
	morePending  bool  // the server has further messages that are not buffered yet
	endErr       error // why no further commits follow; set once

	batchTaken  chan struct{} // signals that a batch was taken
	commitAdded chan struct{} // signals a new commit
	ended       chan struct{} // closed when endErr is set
}

// newIntake returns a commit buffer for a view that has applied the log up to appliedSeq. The buffer's first message
// must be that last applied commit again, with the id appliedID. This check detects a log that was replaced, or
// truncated and extended again.
func newIntake(workspace string, batchSize int, appliedSeq uint64, appliedID string) *intake {
	return &intake{
		workspace: workspace, batchSize: batchSize, nextSeq: max(1, appliedSeq), expectedID: appliedID,
		batchTaken: make(chan struct{}, 1), commitAdded: make(chan struct{}, 1), ended: make(chan struct{}),
	}
}

// receive is the consumer's callback. It adds one message to the buffer, and blocks while the buffer holds a full
// batch.
func (in *intake) receive(msg jetstream.Msg) {
	in.mu.Lock()
	defer in.mu.Unlock()

	for in.endErr == nil && in.full() {
		in.mu.Unlock()
		select {
		case <-in.batchTaken:
		case <-in.ended:
		}
		in.mu.Lock()
	}

	if in.endErr != nil {
		return
	}
	if err := in.add(msg); err != nil {
		in.endLocked(err)
	}

	signal(in.commitAdded)
}

// fail ends the intake with err, which take returns once the buffer is empty. Only the first error is kept.
func (in *intake) fail(err error) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.endLocked(err)
}

func (in *intake) endLocked(err error) {
	if in.endErr == nil {
		in.endErr = err
		close(in.ended)
	}
}

// add decodes a message and buffers its commit. It returns an error if the message is out of sequence, comes from a
// different consumer, or shows that the log was replaced. The caller must hold in.mu.
func (in *intake) add(msg jetstream.Msg) error {
	meta, err := msg.Metadata()
	if err != nil {
		notACommit := decider.Refuse(eventlog.CodeUnknownEvent, "why", "no JetStream metadata")
		return fmt.Errorf("%w: read the sequence of a delivered message: %w", notACommit, err)
	}

	if in.consumerName == "" {
		in.consumerName = meta.Consumer
	}

	seq := meta.Sequence.Stream
	switch {
	case meta.Consumer != in.consumerName:
		return errConsumerReplaced
	case seq != in.nextSeq:
		return gapError(in.workspace, in.nextSeq, seq)
	}

	commit, err := eventlog.Decode(msg.Subject(), msg.Data())
	if err != nil {
		return err
	}

	in.nextSeq++
	if in.expectedID != "" { // the view already has this commit, so only verify its id
		if commit.GetId() != in.expectedID {
			return rewrittenError(in.workspace, seq)
		}
		in.expectedID = ""
		return nil
	}

	in.commits = append(in.commits, eventlog.Recorded{Seq: seq, Commit: commit, Data: msg.Data()})
	in.commitBytes += len(msg.Data())
	in.morePending = meta.NumPending > 0

	return nil
}

func (in *intake) full() bool {
	return len(in.commits) >= in.batchSize || in.commitBytes >= maxBatchBytes
}

// fullOrEnded reports whether waiting for more commits is pointless: the batch is full, or none will follow.
func (in *intake) fullOrEnded() bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.full() || in.endErr != nil
}

// take waits for buffered commits and returns them, at most one batch. If the batch is not full and the server has more
// messages, it first waits up to fillWait for them. It returns an error if ctx ends, or if the intake has ended and is
// empty.
func (in *intake) take(ctx context.Context) ([]eventlog.Recorded, error) {
	var fillTimeout <-chan time.Time // nil until there is a partial batch to fill
	fillTimedOut := false
	for {
		batch, shouldWaitToFill, err := in.tryTake(fillTimedOut)
		if batch != nil || err != nil {
			return batch, err
		}

		if shouldWaitToFill && fillTimeout == nil {
			timer := time.NewTimer(fillWait)
			defer timer.Stop()
			fillTimeout = timer.C
		}

		select {
		case <-in.commitAdded:
		case <-in.ended:
		case <-fillTimeout:
			fillTimedOut = true
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// tryTake removes and returns the buffered commits without blocking. If more commits are about to arrive and would fit
// into the batch, it returns no commits and sets shouldWait, unless acceptPartial is true. If the buffer is empty and
// has ended, it returns the reason as err.
func (in *intake) tryTake(acceptPartial bool) (batch []eventlog.Recorded, shouldWait bool, err error) {
	in.mu.Lock()
	defer in.mu.Unlock()

	if len(in.commits) == 0 {
		return nil, false, in.endErr
	}

	moreAreComing := in.morePending && in.endErr == nil
	if moreAreComing && !in.full() && !acceptPartial {
		return nil, true, nil
	}

	batch = in.commits
	in.commits, in.commitBytes = nil, 0
	signal(in.batchTaken)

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
