package ballots

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"sync"
	"time"

	"tavolo/pkg/bus"
)

const (
	// maxBatch limits the number of requests in a batch, so that the message with a batch's ballots stays below a
	// megabyte.
	maxBatch = 256
	// batchPause is the pause after a batch that had several requests. More requests are then likely to follow, and the
	// pause lets the next batch collect them.
	batchPause = 2 * time.Millisecond
	// largeBatch is the queue length at which the next batch starts at once, without waiting for more requests.
	largeBatch = 16
)

// batcher combines concurrent requests with the same key into batches. The requests that arrive while one batch is
// running form the next batch. A request that arrives alone starts a batch at once. A request never joins a batch that
// has already started, so its result is never older than the request itself. To use a batcher, set its field run.
type batcher[Key comparable, Request, Result any] struct {
	// run handles one batch. It returns one result for each request, in the same order, or an error that fails them
	// all.
	run func(context.Context, Key, []Request) ([]Result, error)
	// arrivesBatched omits batchPause. A sender of whole batches waits for each result, so a pause would collect nothing.
	arrivesBatched bool

	runners sync.WaitGroup

	mu sync.Mutex // guards queues
	// queues has the waiting requests of each key. An entry exists, possibly empty, exactly while runAll is running for
	// that key.
	queues map[Key][]*queued[Request, Result]
}

// queued is a request that waits in a batcher, and later holds its result.
type queued[Request, Result any] struct {
	ctx     context.Context
	request Request
	done    chan struct{} // closed when the fields below are set

	result Result
	err    error
}

// If the request's context ends first, wait returns its error, but the request may still be run.
func (q *queued[Request, Result]) wait() (zero Result, _ error) {
	select {
	case <-q.done:
		return q.result, q.err
	case <-q.ctx.Done():
		return zero, q.ctx.Err()
	}
}

func (b *batcher[Key, Request, Result]) do(ctx context.Context, key Key, request Request) (Result, error) {
	return b.enqueue(ctx, key, request)[0].wait()
}

// enqueue adds all requests at once, so that the first does not start a batch without the others.
func (b *batcher[Key, Request, Result]) enqueue(
	ctx context.Context, key Key, requests ...Request,
) []*queued[Request, Result] {
	entries := make([]*queued[Request, Result], len(requests))
	for i, request := range requests {
		entries[i] = &queued[Request, Result]{ctx: ctx, request: request, done: make(chan struct{})}
	}

	b.mu.Lock()
	defer b.mu.Unlock()

	if b.queues == nil {
		b.queues = map[Key][]*queued[Request, Result]{}
	}
	waiting, isRunning := b.queues[key]
	b.queues[key] = append(waiting, entries...)
	if !isRunning {
		b.runners.Go(func() { b.runAll(key) })
	}

	return entries
}

// wait returns when all batches have run, also those whose callers have stopped waiting. It must follow the last
// request.
func (b *batcher[Key, Request, Result]) wait() { b.runners.Wait() }

func (b *batcher[Key, Request, Result]) runAll(key Key) {
	for batch := b.take(key); batch != nil; batch = b.take(key) {
		b.runBatch(key, batch)
		if !b.arrivesBatched && len(batch) > 1 && b.queueLength(key) < largeBatch {
			time.Sleep(batchPause)
		}
	}
}

// take removes the next batch of a key from its queue. If there is none, it removes the queue and returns nil.
func (b *batcher[Key, Request, Result]) take(key Key) []*queued[Request, Result] {
	b.mu.Lock()
	defer b.mu.Unlock()

	waiting := b.queues[key]
	batchSize := min(len(waiting), maxBatch)
	if batchSize == 0 {
		delete(b.queues, key)
		return nil
	}

	b.queues[key] = waiting[batchSize:]
	return waiting[:batchSize]
}

func (b *batcher[Key, Request, Result]) queueLength(key Key) int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.queues[key])
}

// runBatch calls b.run for a batch and hands each request its result. If b.run panics, runBatch runs each request again
// on its own, so that only the faulty request fails.
func (b *batcher[Key, Request, Result]) runBatch(key Key, batch []*queued[Request, Result]) {
	requests := make([]Request, len(batch))
	for i, entry := range batch {
		requests[i] = entry.request
	}

	// If the first caller stops waiting, the batch must continue for the other callers.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(batch[0].ctx), bus.RequestTimeout)
	defer cancel()

	results, err := b.runRecovering(ctx, key, requests)
	if errors.Is(err, errPanicked) && len(batch) > 1 {
		for i := range batch {
			b.runBatch(key, batch[i:i+1])
		}
		return
	}

	for i, entry := range batch {
		entry.err = err
		if err == nil {
			entry.result = results[i]
		}
		close(entry.done)
	}
}

var errPanicked = errors.New("ballots: panic while handling a batch of requests")

// The error includes only the type and the stack of the panic, because its message may quote a ballot.
func (b *batcher[Key, Request, Result]) runRecovering(
	ctx context.Context, key Key, requests []Request,
) (results []Result, err error) {
	defer func() {
		if recovered := recover(); recovered != nil {
			err = fmt.Errorf("%w: the panic value has type %T\n%s", errPanicked, recovered, debug.Stack())
		}
	}()
	return b.run(ctx, key, requests)
}
