package eventlog

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/nats-io/nuid"

	"tavolo/pkg/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Atomic batches (NATS ADR-50), which the client library does not support. The server stages a batch message by
// message and stores all of it with its last message, or nothing. Because the staged batch is on the disk, the
// server completes it at the next start after a crash.

const (
	// largeBatch is the number of commits from which the server gets more time to store a batch.
	largeBatch        = 128
	headerBatchID     = "Nats-Batch-Id"
	headerBatchSeq    = "Nats-Batch-Sequence"
	headerBatchCommit = "Nats-Batch-Commit"
	// stageBytes is how much of a batch is sent before waiting until the server has staged it. The server drops
	// messages once its staging queue holds 128 MiB.
	stageBytes = 4 << 20
)

// Pending is a commit to append, with the sequence of its aggregate's last commit.
type Pending struct {
	Commit *eventv1.Commit
	// After is as in Append. In AppendAll only the first commit of each aggregate needs it.
	After uint64
}

// batchItem is a commit in a batch. Only an aggregate's first message may carry the guard: the server rejects a
// batch in which a later message of the same subject has one.
type batchItem struct {
	*pending
	guarded bool
}

// AppendAll appends commits in order, for imports. Up to 1,000 form one atomic batch: the log stores all of them
// or none. More are split into several batches; if one is refused, the earlier ones stay stored. last is the
// sequence of the last stored commit, 0 for none.
//
// The commits of an aggregate must have successive versions (CodeVersionGap) and all ids must differ
// (CodeMalformed). As with Append, repeating a call is safe, and the other refusals are the same.
func (l *Log) AppendAll(ctx context.Context, workspace string, batch []Pending) (last uint64, err error) {
	items, err := l.prepareAll(workspace, batch)
	if err != nil {
		return 0, err
	}

	lastOf := map[string]uint64{} // by subject, from the batches already stored
	for len(items) > 0 {
		n := min(len(items), batchMost)
		seq, err := l.appendBatch(ctx, items[:n], lastOf)
		if err != nil {
			return last, err
		}
		last = seq
		for i, it := range items[:n] {
			lastOf[it.subject] = last - uint64(n-1-i)
		}
		items = items[n:]
	}

	return last, nil
}

// AppendEach appends the next commits of one aggregate in order and returns the sequence of each stored one. It
// sends them one by one or as an atomic batch, whichever is faster on this disk. After a failure it sends none of
// the following commits; err is the reason, and the failed commit itself may be stored.
//
// The refusals are those of Append.
func (l *Log) AppendEach(ctx context.Context, workspace string, commits []Pending) (stored []uint64, err error) {
	if len(commits) == 0 {
		return nil, nil
	}

	w := l.writer(workspace)
	if n := len(commits); n > 1 && n >= w.costs.batchPaysFrom() && n <= batchMost {
		last, err := l.AppendAll(ctx, workspace, commits)
		if err != nil {
			return nil, err
		}
		for i := range commits {
			stored = append(stored, last-uint64(n-1-i))
		}
		return stored, nil
	}

	after := commits[0].After
	for _, c := range commits {
		began := time.Now()
		if after, err = l.Append(ctx, workspace, c.Commit, after); err != nil {
			return stored, err
		}
		w.costs.addSingle(time.Since(began))
		stored = append(stored, after)
	}

	return stored, nil
}

func (l *Log) prepareAll(workspace string, batch []Pending) ([]batchItem, error) {
	items := make([]batchItem, len(batch))
	versions, ids := map[string]uint64{}, map[string]bool{}
	for i, b := range batch {
		p, err := l.prepare(workspace, b.Commit, b.After)
		if err != nil {
			return nil, batchError(i, batch, err)
		}

		before, again := versions[p.subject]
		switch {
		case again && b.Commit.GetVersion() != before+1:
			return nil, batchError(i, batch, versionGap(b.Commit, before+1))
		case ids[p.id]:
			return nil, batchError(i, batch, fmt.Errorf("%w: the id is that of another", malformed("id")))
		case !again:
			if err := checkFirstVersion(b.Commit, b.After); err != nil {
				return nil, batchError(i, batch, err)
			}
		}

		versions[p.subject], ids[p.id] = b.Commit.GetVersion(), true
		items[i] = batchItem{p, !again}
	}

	return items, nil
}

var errPartialBatch = errors.New("eventlog: a batch is in the log in part")

func batchError(i int, batch []Pending, err error) error {
	return fmt.Errorf("commit %d of %d: %w", i+1, len(batch), err)
}

// appendBatch stores up to batchMost commits, all or none.
func (l *Log) appendBatch(ctx context.Context, items []batchItem, lastOf map[string]uint64) (last uint64, err error) {
	inside := map[string]bool{}
	for i := range items {
		it := &items[i]
		it.guarded = !inside[it.subject]
		if seq, ok := lastOf[it.subject]; ok && it.guarded {
			it.after = seq
		}
		inside[it.subject] = true
	}

	first := items[0].pending
	direct := false // the server has acknowledged the whole batch

	send := func(ctx context.Context) (uint64, error) {
		if len(items) == 1 {
			return l.writer(first.workspace).append(ctx, first) // a batch of one takes ten times as long as a message
		}

		wait := ackWait
		if len(items) > largeBatch {
			wait = wait * 5 / 2
		}

		ctx, cancel := context.WithTimeout(ctx, wait)
		defer cancel()

		began := time.Now()
		seq, err := l.publishBatch(ctx, items)
		if direct = err == nil; direct {
			l.writer(first.workspace).costs.addBatch(time.Since(began))
		}

		return seq - uint64(len(items)-1), err
	}

	// The outcome of the first commit decides for all: the server stores all or none, with successive sequences.
	seq, err := l.retryUntilSettled(ctx, first, send)
	if err != nil {
		return 0, l.findConflict(ctx, items, err)
	}

	last = seq + uint64(len(items)-1)
	if direct {
		return last, nil
	}

	// If an earlier call stored the first commit, that call may have had other commits after it.
	end, err := l.at(ctx, first.workspace, last)
	if err != nil {
		return 0, err
	}

	if end == nil {
		// The disk failed in the middle of the batch. The server completes it from the staged copy at its next
		// start, and stores nothing before that.
		return 0, storage(errPartialBatch, "batch-in-part")
	}

	if !end.equals(items[len(items)-1].pending) {
		return 0, idReused(seq)
	}

	return last, nil
}

// findConflict finds the aggregate whose conflict made the server reject the batch; the server does not report it.
func (l *Log) findConflict(ctx context.Context, items []batchItem, err error) error {
	if decider.CodeOf(err) != CodeConflict {
		return err
	}

	for _, it := range items {
		if !it.guarded {
			continue
		}
		if found, readErr := l.following(ctx, it.pending); readErr == nil && found != nil {
			return it.conflict()
		}
	}

	return err
}

// batchAck is the server's response to the last message of a batch.
type batchAck struct {
	Error *jetstream.APIError `json:"error"`
	Seq   uint64              `json:"seq"`
	Count int                 `json:"count"`
}

// publishBatch sends one atomic batch and returns the sequence of its last message. A *jetstream.APIError means
// that nothing was stored.
func (l *Log) publishBatch(ctx context.Context, items []batchItem) (last uint64, err error) {
	id := nuid.Next()
	unstaged := 0
	for i, it := range items {
		m := it.message(it.guarded)
		m.Header.Set(headerBatchID, id)
		m.Header.Set(headerBatchSeq, strconv.Itoa(i+1))

		if i == len(items)-1 {
			m.Header.Set(headerBatchCommit, "1")
			return l.commitBatch(ctx, m, len(items))
		}

		if unstaged += len(m.Data); unstaged < stageBytes {
			err = l.nc.PublishMsg(m)
		} else {
			unstaged = 0
			err = l.stage(ctx, m)
		}

		if err != nil {
			// The server never stores a batch without its last message.
			return 0, fmt.Errorf("%w: %w", errNotSent, err)
		}
	}

	return 0, errNotSent
}

// stage sends a message of a batch and waits until the server has written it and all before it to the disk.
func (l *Log) stage(ctx context.Context, m *nats.Msg) error {
	r, err := l.nc.RequestMsgWithContext(ctx, m)
	if err != nil {
		return err
	}

	if len(r.Data) == 0 { // staged
		return nil
	}

	var ack batchAck
	if err := json.Unmarshal(r.Data, &ack); err != nil {
		return fmt.Errorf("eventlog: answer to a batch: %w", err)
	}
	if ack.Error != nil {
		return ack.Error
	}

	return nil
}

func (l *Log) commitBatch(ctx context.Context, m *nats.Msg, size int) (last uint64, err error) {
	r, err := l.nc.RequestMsgWithContext(ctx, m)
	if err != nil {
		if errors.Is(err, nats.ErrConnectionClosed) || errors.Is(err, nats.ErrReconnectBufExceeded) {
			err = fmt.Errorf("%w: %w", errNotSent, err)
		}
		return 0, err
	}

	var ack batchAck
	switch err := json.Unmarshal(r.Data, &ack); {
	case err != nil:
		return 0, fmt.Errorf("eventlog: answer to a batch: %w", err)
	case ack.Error != nil:
		return 0, ack.Error
	case ack.Count != size || ack.Seq < uint64(size):
		return 0, fmt.Errorf("eventlog: a batch of %d was acknowledged as %d", size, ack.Count)
	}

	return ack.Seq, nil
}

func versionGap(c *eventv1.Commit, expected uint64) error {
	return fmt.Errorf("%w: the aggregate's history is damaged or was written past its guard; nothing may be decided on it", decider.Refuse(CodeVersionGap,
		"aggregate", c.GetAggregate(), "id", c.GetAggregateId(), "expected", strconv.FormatUint(expected, 10), "found", strconv.FormatUint(c.GetVersion(), 10)))
}
