package eventlog

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// Concurrent appends to one workspace share disk syncs. While a group is being sent, further appends queue; the
// next group takes the whole queue. A small group is sent as single messages without waiting in between, each with
// its own sync; a large one as an atomic batch, whose cost hardly depends on its size. The threshold depends on
// the disk, so the writer measures both costs. If the server rejects a batch because of one conflict, the commits
// are sent one by one, so that each caller gets its own result.

const (
	// batchFrom is the size from which a group is sent as a batch while the costs are unknown: 2.4 ms for a batch
	// against 0.17 ms per message (DESIGN.md).
	batchFrom = 15
	// batchFromLeast and batchFromMost bound the measured threshold. Below the minimum a batch's three syncs
	// cannot pay off. From the maximum on a batch is always used, so that one slow batch does not end batching for
	// good.
	batchFromLeast, batchFromMost = 4, 32
	// meanWindow sets the weight of a new measurement in the running mean of a cost: 1/meanWindow.
	meanWindow = 8
	// gatherFraction limits how long the next group waits for the callers of the last batch, as a fraction of a
	// batch's cost: 1/gatherFraction. They usually append again at once and would otherwise miss the group by
	// microseconds.
	gatherFraction = 8
	// batchMost is the server's limit of messages in a batch.
	batchMost = 1000
	// batchBytes limits a group's memory, and its duration on a slow disk.
	batchBytes = 8 << 20
	// maxPending limits the unacknowledged single messages of one connection: batchFrom-1 for each of hundreds of
	// workspaces.
	maxPending = 4096
)

// writer queues the appends of one workspace.
type writer struct {
	log *Log

	mu      sync.Mutex // guards queue and flying
	queue   []*entry
	sending bool

	costs costs
}

// costs holds running means of the time for a batch and for a message in a small group; 0 is unknown.
type costs struct {
	mu            sync.Mutex
	batch, single time.Duration
}

func (c *costs) addBatch(took time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.batch = updateMean(c.batch, took)
}

func (c *costs) addSingle(each time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.single = updateMean(c.single, each)
}

func (c *costs) batchCost() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.batch
}

// batchPaysFrom returns the size from which a batch is faster than single messages.
func (c *costs) batchPaysFrom() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return batchPaysFrom(c.batch, c.single)
}

// entry is a queued append. Its group sends exactly one outcome to done.
type entry struct {
	*pending
	done chan outcome
}

type outcome struct {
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

// append sends a commit immediately if the workspace is idle, otherwise with the next group, and waits for the
// outcome.
func (w *writer) append(ctx context.Context, p *pending) (uint64, error) {
	if err := ctx.Err(); err != nil {
		return 0, fmt.Errorf("%w: %w", errNotSent, err)
	}

	w.mu.Lock()
	if !w.sending {
		w.sending = true
		w.mu.Unlock()
		defer w.finishSingle()
		f, err := w.publish(p)
		if err != nil {
			return 0, err
		}
		return acknowledged(ctx, f)
	}

	e := &entry{p, make(chan outcome, 1)}
	w.queue = append(w.queue, e)
	w.mu.Unlock()

	select {
	case o := <-e.done:
		return o.seq, o.err
	case <-ctx.Done():
	}

	if w.dequeue(e) {
		return 0, fmt.Errorf("%w: %w", errNotSent, ctx.Err())
	}

	return 0, ctx.Err()
}

// finishSingle ends a single append, which the caller's own goroutine sent to save scheduler switches. It then starts
// sending the appends that have queued meanwhile.
func (w *writer) finishSingle() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.sending = len(w.queue) > 0; w.sending {
		go w.sendGroups()
	}
}

// dequeue removes an entry from the queue. It returns false if the entry is already being sent.
func (w *writer) dequeue(e *entry) bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	for i := range w.queue {
		if w.queue[i] == e {
			w.queue = append(w.queue[:i], w.queue[i+1:]...)
			return true
		}
	}

	return false
}

// sendGroups sends groups until the queue is empty. At most one fly runs per workspace.
func (w *writer) sendGroups() {
	for before := 0; ; {
		from := w.costs.batchPaysFrom()
		if before >= from {
			w.waitForCallers(before)
		}

		group := w.nextGroup(from)
		if len(group) == 0 {
			return
		}
		if len(group) < from || !w.sendBatch(group) {
			w.sendSingly(group)
		}

		before = len(group)
	}
}

// batchPaysFrom returns the size from which a batch is faster than single messages, given both costs; 0 is
// unknown.
func batchPaysFrom(batch, single time.Duration) int {
	if batch == 0 || single == 0 {
		return batchFrom
	}
	return min(max(int(batch/single), batchFromLeast), batchFromMost)
}

func updateMean(mean, newest time.Duration) time.Duration {
	if mean == 0 {
		return newest
	}
	return mean + (newest-mean)/meanWindow
}

// waitForCallers yields to other goroutines until as many appends wait as the last batch had, or a small fraction of a
// batch's cost has passed.
func (w *writer) waitForCallers(before int) {
	for until := time.Now().Add(w.costs.batchCost() / gatherFraction); time.Now().Before(until); runtime.Gosched() {
		w.mu.Lock()
		waiting := len(w.queue)
		w.mu.Unlock()
		if waiting >= before {
			return
		}
	}
}

// nextGroup removes the next group from the queue: everything, or for a batch as much as fits, with each aggregate and
// id at most once. The rest keeps its order. If the queue is empty, the writer becomes idle.
func (w *writer) nextGroup(from int) (group []*entry) {
	w.mu.Lock()
	defer w.mu.Unlock()

	if len(w.queue) < from {
		group, w.queue = w.queue, nil
		w.sending = len(group) > 0
		return group
	}

	var rest []*entry
	bytes, taken := 0, map[string]bool{}
	for _, e := range w.queue {
		if len(group) == batchMost || bytes+len(e.data) > batchBytes || taken[e.subject] || taken[e.id] {
			rest = append(rest, e)
			continue
		}
		taken[e.subject], taken[e.id] = true, true
		bytes += len(e.data)
		group = append(group, e)
	}

	w.queue = rest
	return group
}

// sendBatch sends a group as one atomic batch. It returns false if the server rejected the batch and stored
// nothing.
func (w *writer) sendBatch(group []*entry) bool {
	b := make([]batchItem, len(group))
	for i, e := range group {
		b[i] = batchItem{e.pending, true}
	}

	ctx, cancel := context.WithTimeout(context.Background(), ackWait)
	defer cancel()

	began := time.Now()
	last, err := w.log.publishBatch(ctx, b)

	var api *jetstream.APIError
	if errors.As(err, &api) {
		return false
	}

	if err == nil {
		w.costs.addBatch(time.Since(began))
	}

	for i, e := range group {
		e.done <- outcome{last - uint64(len(group)-1-i), err}
	}

	return true
}

// sendSingly sends a group message by message and passes on each result as it arrives.
func (w *writer) sendSingly(group []*entry) {
	futures := make([]jetstream.PubAckFuture, len(group))
	began := time.Now()

	for i, e := range group {
		f, err := w.publish(e.pending)
		if err != nil {
			e.done <- outcome{err: err}
			continue
		}
		futures[i] = f
	}

	stored := 0
	for i, f := range futures {
		if f == nil {
			continue
		}
		seq, err := acknowledged(context.Background(), f)
		group[i].done <- outcome{seq, err}
		if err == nil {
			stored++
		}
	}

	if stored == len(group) { // a rejected message costs no sync and would distort the mean
		w.costs.addSingle(time.Since(began) / time.Duration(stored))
	}
}

func (w *writer) publish(p *pending) (jetstream.PubAckFuture, error) {
	// settle does the retries, so the library must not retry.
	f, err := w.log.js.PublishMsgAsync(p.message(true), jetstream.WithRetryAttempts(0))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errNotSent, err)
	}
	return f, nil
}

// acknowledged waits for the server's acknowledgement of a message. Unless ctx ends first, the wait lasts at most
// ackWait.
func acknowledged(ctx context.Context, f jetstream.PubAckFuture) (uint64, error) {
	select {
	case ack := <-f.Ok():
		if ack.Duplicate {
			return ack.Sequence, errDuplicate
		}
		return ack.Sequence, nil
	case err := <-f.Err():
		return 0, err
	case <-ctx.Done():
		return 0, ctx.Err()
	}
}
