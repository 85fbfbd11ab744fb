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
	// batchBytes limits a batch in bytes. A commit has up to 1 MiB, and two batches are in memory at once.
	batchBytes = 4 * eventlog.MaxCommit
	// gather is how long a batch waits for more commits when the server has announced some. A reader that has
	// caught up never waits.
	gather = 5 * time.Millisecond
)

// errInterrupted means that the client library has replaced the consumer, for example after a lost connection. The
// server may have returned with an older log and reuse its sequences, and the new consumer's first message can
// overtake the old one's last (DESIGN.md). So the follower starts again at the view's position, with the check
// that newIntake prepares.
var errInterrupted = errors.New("projection: the reading was interrupted")

// intake buffers the decoded commits of one workspace.
type intake struct {
	ws   string
	most int // maximum number of commits in a batch

	mu         sync.Mutex // guards the fields below
	from       string     // name of the consumer that delivers the messages, "" before the first one
	next       uint64     // the expected sequence
	expectedID string     // id that the commit at next must have, "" to accept any
	commits    []eventlog.Recorded
	bytes      int
	behind     bool  // the server has more messages after the last of commits
	end        error // why no further commits follow; set once

	taken chan struct{} // signals that a batch was taken
	added chan struct{} // signals a new commit
	over  chan struct{} // closed when end is set
}

// newIntake expects the log from the view's position on. The last commit that the view has read must come first
// and have the same id. This detects a log that was replaced, or truncated and extended again, at the cost of one
// message.
func newIntake(ws string, most int, seq uint64, commit string) *intake {
	return &intake{ws: ws, most: most, next: max(1, seq), expectedID: commit,
		taken: make(chan struct{}, 1), added: make(chan struct{}, 1), over: make(chan struct{})}
}

// receive adds one message, in the order of the log. It blocks while a full batch waits to be taken.
func (in *intake) receive(m jetstream.Msg) {
	in.mu.Lock()
	defer in.mu.Unlock()

	for in.end == nil && in.full() {
		in.mu.Unlock()
		select {
		case <-in.taken:
		case <-in.over:
		}
		in.mu.Lock()
	}

	if in.end != nil {
		return
	}
	if err := in.add(m); err != nil {
		in.close(err)
	}

	signal(in.added)
}

// fail records why no further commits follow. Only the first reason counts.
func (in *intake) fail(err error) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.close(err)
}

func (in *intake) close(err error) {
	if in.end == nil {
		in.end = err
		close(in.over)
	}
}

func (in *intake) add(m jetstream.Msg) error {
	meta, err := m.Metadata()
	if err != nil {
		return fmt.Errorf("%w: %w", decider.Refuse(eventlog.CodeUnknownEvent, "why", "not a message of a log"), err)
	}

	if in.from == "" {
		in.from = meta.Consumer
	}

	seq := meta.Sequence.Stream
	switch {
	case meta.Consumer != in.from:
		return errInterrupted
	case seq != in.next:
		return hole(in.ws, in.next, seq)
	}

	commit, err := eventlog.Decode(m.Subject(), m.Data())
	if err != nil {
		return err
	}

	in.next++
	if in.expectedID != "" {
		if commit.GetId() != in.expectedID {
			return rewritten(in.ws, seq)
		}
		in.expectedID = ""
		return nil
	}

	in.commits = append(in.commits, eventlog.Recorded{Seq: seq, Commit: commit, Data: m.Data()})
	in.bytes += len(m.Data())
	in.behind = meta.NumPending > 0

	return nil
}

func (in *intake) full() bool { return len(in.commits) >= in.most || in.bytes >= batchBytes }

// enough reports whether waiting for more commits is pointless: the batch is full, or none will follow.
func (in *intake) enough() bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.full() || in.end != nil
}

// take returns the buffered commits, at most one batch. It returns at once if the batch is full or the server has
// no more, otherwise after a short wait. It returns an error if ctx ends or no further commits follow.
func (in *intake) take(ctx context.Context) ([]eventlog.Recorded, error) {
	var late <-chan time.Time
	for waited := false; ; {
		batch, wait, err := in.nextBatch(waited)
		if batch != nil || err != nil {
			return batch, err
		}

		if wait && late == nil {
			timer := time.NewTimer(gather)
			defer timer.Stop()
			late = timer.C
		}

		select {
		case <-in.added:
		case <-in.over:
		case <-late:
			waited = true
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// nextBatch returns a batch, or wait if more commits are worth waiting for.
func (in *intake) nextBatch(waited bool) (batch []eventlog.Recorded, wait bool, err error) {
	in.mu.Lock()
	defer in.mu.Unlock()

	switch {
	case len(in.commits) == 0:
		return nil, false, in.end
	case in.behind && !waited && in.end == nil && !in.full():
		return nil, true, nil
	}

	batch, in.commits, in.bytes = in.commits, nil, 0
	signal(in.taken)
	return batch, false, nil
}

// signal wakes the goroutine that waits on the channel, or the next one that does.
func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
