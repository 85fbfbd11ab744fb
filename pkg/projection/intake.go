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

// The intake buffers commits between the log and the transactions: while one batch is being stored, it decodes the
// next, but no more than that. It also enforces that readers never skip a gap (INV-02): sequences must be
// consecutive from the view's position on.

const (
	// maxBatchBytes limits a batch in bytes. A commit has up to 1 MiB, and two batches are in memory at once.
	maxBatchBytes = 4 * eventlog.MaxCommit
	// fillWait is how long a batch waits for more commits when the server has announced some. A reader that has
	// caught up never waits.
	fillWait = 5 * time.Millisecond
)

// errInterrupted means that the client library has replaced the consumer, for example after a lost connection. The
// server may have returned with an older log and reuse its sequences, and the new consumer's first message can
// overtake the old one's last (DESIGN.md). So the follower starts again at the view's position, with the check
// that newIntake prepares.
var errInterrupted = errors.New("projection: the reading was interrupted")

// intake buffers the decoded commits of one workspace.
type intake struct {
	ws        string
	batchSize int // maximum number of commits in a batch

	mu           sync.Mutex // guards the fields below
	consumerName string     // name of the consumer that delivers the messages, "" before the first one
	nextSeq      uint64     // the expected sequence
	expectedID   string     // id that the commit at nextSeq must have, "" to accept any
	commits      []eventlog.Recorded
	bytes        int
	morePending  bool  // the server has more messages after the last of commits
	endErr       error // why no further commits follow; set once

	taken chan struct{} // signals that a batch was taken
	added chan struct{} // signals a new commit
	ended chan struct{} // closed when endErr is set
}

// newIntake expects the log from the view's position on. The last commit that the view has read must come first
// and have the same id. This detects a log that was replaced, or truncated and extended again, at the cost of one
// message.
func newIntake(ws string, batchSize int, seq uint64, commitID string) *intake {
	return &intake{ws: ws, batchSize: batchSize, nextSeq: max(1, seq), expectedID: commitID,
		taken: make(chan struct{}, 1), added: make(chan struct{}, 1), ended: make(chan struct{})}
}

// receive adds one message, in the order of the log. It blocks while a full batch waits to be taken.
func (in *intake) receive(msg jetstream.Msg) {
	in.mu.Lock()
	defer in.mu.Unlock()

	for in.endErr == nil && in.full() {
		in.mu.Unlock()
		select {
		case <-in.taken:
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

	signal(in.added)
}

// fail records why no further commits follow. Only the first reason counts.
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

func (in *intake) add(msg jetstream.Msg) error {
	meta, err := msg.Metadata()
	if err != nil {
		return fmt.Errorf("%w: %w", decider.Refuse(eventlog.CodeUnknownEvent, "why", "not a message of a log"), err)
	}

	if in.consumerName == "" {
		in.consumerName = meta.Consumer
	}

	seq := meta.Sequence.Stream
	switch {
	case meta.Consumer != in.consumerName:
		return errInterrupted
	case seq != in.nextSeq:
		return holeError(in.ws, in.nextSeq, seq)
	}

	commit, err := eventlog.Decode(msg.Subject(), msg.Data())
	if err != nil {
		return err
	}

	in.nextSeq++
	if in.expectedID != "" {
		if commit.GetId() != in.expectedID {
			return rewrittenError(in.ws, seq)
		}
		in.expectedID = ""
		return nil
	}

	in.commits = append(in.commits, eventlog.Recorded{Seq: seq, Commit: commit, Data: msg.Data()})
	in.bytes += len(msg.Data())
	in.morePending = meta.NumPending > 0

	return nil
}

func (in *intake) full() bool { return len(in.commits) >= in.batchSize || in.bytes >= maxBatchBytes }

// fullOrEnded reports whether waiting for more commits is pointless: the batch is full, or none will follow.
func (in *intake) fullOrEnded() bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.full() || in.endErr != nil
}

// take returns the buffered commits, at most one batch. It returns at once if the batch is full or the server has
// no more, otherwise after a short wait. It returns an error if ctx ends or no further commits follow.
func (in *intake) take(ctx context.Context) ([]eventlog.Recorded, error) {
	var fillTimeout <-chan time.Time
	fillWaitOver := false
	for {
		batch, shouldWait, err := in.tryTake(fillWaitOver)
		if batch != nil || err != nil {
			return batch, err
		}

		if shouldWait && fillTimeout == nil {
			timer := time.NewTimer(fillWait)
			defer timer.Stop()
			fillTimeout = timer.C
		}

		select {
		case <-in.added:
		case <-in.ended:
		case <-fillTimeout:
			fillWaitOver = true
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// tryTake returns the buffered commits without blocking, or reports that the batch should wait to fill.
func (in *intake) tryTake(fillWaitOver bool) (batch []eventlog.Recorded, shouldWait bool, err error) {
	in.mu.Lock()
	defer in.mu.Unlock()

	switch {
	case len(in.commits) == 0:
		return nil, false, in.endErr
	case in.morePending && !fillWaitOver && in.endErr == nil && !in.full():
		return nil, true, nil
	}

	batch, in.commits, in.bytes = in.commits, nil, 0
	signal(in.taken)

	return batch, false, nil
}

// signal wakes the goroutine that waits on the channel, or the next one that does.
func signal(wake chan struct{}) {
	select {
	case wake <- struct{}{}:
	default:
	}
}
