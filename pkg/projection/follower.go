package projection

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/decider"
	"tavolo/pkg/eventlog"
)

// A follower keeps one workspace of a view up to date. It is a Watermill subscriber whose messages each carry a
// batch of commits, and also the handler of these messages. It acknowledges nothing to the server, because the
// cursor is in the view's own database.

const (
	// ahead is how many messages the server may send in advance: two full batches, so that it sends while a
	// transaction is stored. It stays the same for a smaller View.Batch. The client library requests more messages
	// when half are used, except while a request is just being sent. If all messages are used up in that moment,
	// it stalls until the missed heartbeat, 10 s later (observed with 14 ahead).
	ahead = 2 * batchMax
	// aheadBytes limits one request for messages, in bytes, so that large commits do not pile up in memory. It
	// must exceed the largest message.
	aheadBytes = 4 * eventlog.MaxCommit
	// firstPause and longestPause limit the pause before the next attempt after an error; it doubles each time.
	firstPause   = 50 * time.Millisecond
	longestPause = time.Second
	// burstSize is the batch size from which many people seem to be active. The next batch then waits up to company
	// for more commits, because each transaction, with its announcement, costs as much as ten ballots.
	burstSize = 4
	burstWait = 10 * time.Millisecond
	// longLogBatches is the number of full batches in a row from which a log counts as long.
	longLogBatches = 4
	// consumerDeleteTimeout limits how long deleting the server's consumer may take. If that fails, the server drops the
	// consumer after consumerIdleTimeout.
	consumerDeleteTimeout = 2 * time.Second
	// consumerIdleTimeout is the time after which the server drops an unused consumer. It must exceed the interval between a
	// reader's requests (30 s).
	consumerIdleTimeout = 2 * time.Minute
)

type follower struct {
	ws       string
	view     View
	tables   tables
	log      *eventlog.Log
	js       jetstream.JetStream
	logger   *slog.Logger
	progress progress

	// The current consumer and its intake. After open, only the goroutine of Subscribe uses these fields.
	in          *intake
	consumer    jetstream.Consumer
	reading     jetstream.ConsumeContext
	fullBatches int  // number of full batches in a row
	bypassed    bool // the last batch was read without the consumer
}

// open starts reading a workspace's log at the view's position.
func (r *Runner) open(ctx context.Context, ws string) (*follower, error) {
	f := &follower{ws: ws, view: r.view, tables: r.tables, log: r.log, js: r.js, logger: r.logger.With("workspace", ws)}
	if err := f.begin(ctx); err != nil {
		return nil, err
	}
	return f, nil
}

// begin creates an intake, and a consumer that fills it from the stored position on.
func (f *follower) begin(ctx context.Context) error {
	seq, commit, err := f.tables.position(ctx, f.ws)
	if err != nil {
		return err
	}

	f.progress.advance(seq)
	in := newIntake(f.ws, f.view.Batch, seq, commit)
	f.in, f.consumer, f.reading = in, nil, nil
	last, err := f.last(ctx, seq)

	switch {
	case decider.CodeOf(err) == eventlog.CodeHole: // the server itself counts a gap
		in.fail(err)
		return nil
	case err != nil:
		return err
	case last < seq:
		in.fail(rewritten(f.ws, last))
		return nil
	}

	f.consumer, err = f.js.OrderedConsumer(ctx, eventlog.Stream(f.ws), jetstream.OrderedConsumerConfig{
		DeliverPolicy: jetstream.DeliverByStartSequencePolicy, OptStartSeq: max(1, seq),
		InactiveThreshold: consumerIdleTimeout,
	})
	if err != nil {
		return unavailable(f.ws, err)
	}

	f.reading, err = f.consumer.Consume(in.receive, append(f.clusterOptions(),
		jetstream.PullMaxMessagesWithBytesLimit(ahead, aheadBytes),
		jetstream.ConsumeErrHandler(func(_ jetstream.ConsumeContext, err error) { f.handleConsumerError(in, err) }))...)
	if err != nil {
		return unavailable(f.ws, err)
	}

	return nil
}

func unavailable(ws string, err error) error {
	return fmt.Errorf("%w: %w", decider.Refuse(eventlog.CodeUnavailable, "workspace", ws), err)
}

// handleConsumerError handles errors of the consumer. A closed connection ends the intake; from other errors the consumer
// recovers itself.
func (f *follower) handleConsumerError(in *intake, err error) {
	if errors.Is(err, jetstream.ErrConnectionClosed) {
		in.fail(fmt.Errorf("%w: the connection was closed", decider.Refuse(CodeDisconnected, "workspace", f.ws)))
		return
	}
	f.logger.Debug("projection: the reading of the log was interrupted", "error", err)
}

// Subscribe delivers batches until ctx ends. The channel stays open when the view stops, because the router ends
// with its last handler.
func (f *follower) Subscribe(ctx context.Context, _ string) (<-chan *message.Message, error) {
	out := make(chan *message.Message)
	go func() {
		defer close(out)
		if err := f.run(ctx, out); ctx.Err() == nil {
			f.stop(err)
		}
		f.stopReading()
		<-ctx.Done()
	}()

	return out, nil
}

// Close does nothing: a subscription ends with its context.
func (f *follower) Close() error { return nil }

// run delivers batches until ctx ends or an error stops the view.
func (f *follower) run(ctx context.Context, out chan<- *message.Message) error {
	for {
		commits, err := f.take(ctx)
		f.adjustCache(len(commits) == f.view.Batch)

		if err != nil {
			if err = f.resume(ctx, err); err != nil {
				return err
			}
			continue
		}

		err = applyUpToFailure(commits, func(commits []eventlog.Recorded) error {
			return f.deliverUntilStored(ctx, out, commits)
		})
		if err != nil {
			return err
		}

		if len(commits) >= burstSize {
			f.waitForMore(ctx)
		}
	}
}

// adjustCache gives the database a larger cache while a long log is read. For short logs it does not pay: after an
// upgrade, sixty departments are rebuilt one after another.
func (f *follower) adjustCache(full bool) {
	switch {
	case full:
		if f.fullBatches++; f.fullBatches == longLogBatches {
			f.tables.db.Fill(true)
		}
	case f.fullBatches >= longLogBatches:
		f.tables.db.Fill(false)
		fallthrough
	default:
		f.fullBatches = 0
	}
}

// waitForMore waits until a batch is full, a caller of Wait needs a commit, or the time is over.
func (f *follower) waitForMore(ctx context.Context) {
	for until := time.Now().Add(burstWait); ctx.Err() == nil && time.Now().Before(until) && !f.in.enough() &&
		!f.progress.awaited(); {
		time.Sleep(burstWait / 10)
	}
}

// resume restarts reading at the stored position after an interruption. Any other reason stops the view, and
// resume returns it.
func (f *follower) resume(ctx context.Context, reason error) error {
	if !errors.Is(reason, errInterrupted) {
		return reason
	}

	f.stopReading()
	for pause := firstPause; ; pause = min(2*pause, longestPause) {
		err := f.begin(ctx)
		if err == nil {
			return nil
		}

		f.stopReading()
		f.logger.Warn("projection: the log cannot be read, trying again", "error", err)

		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// deliverUntilStored delivers a batch and repeats a single commit until the database stores it. A refused batch of several
// commits returns an error, since its commits are then tried one by one.
func (f *follower) deliverUntilStored(
	ctx context.Context, out chan<- *message.Message, commits []eventlog.Recorded,
) error {
	for pause := firstPause; ; pause = min(2*pause, longestPause) {
		err := deliver(ctx, out, commits)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if decider.CodeOf(err) != CodeNotStored || len(commits) > 1 {
			return err
		}

		f.progress.setRetrying(err)
		f.logger.Error("projection: not stored, trying again", "seq", commits[0].Seq, "error", err)

		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// stop records why the view of this workspace ends at its current position.
func (f *follower) stop(err error) {
	seq := f.progress.sequence()
	code := decider.CodeOf(err)
	f.logger.Error("projection: the view has stopped", "code", code, "since", seq+1, "error", err)
	f.progress.setStopped(err)
}

// stopReading stops reading and deletes the server's consumer.
func (f *follower) stopReading() {
	f.in.fail(context.Canceled) // unblocks a delivery that waits for space
	reading, consumer := f.reading, f.consumer
	if reading == nil {
		return
	}

	gone := make(chan struct{})
	go func() {
		defer close(gone)
		reading.Stop() // waits until a pending request to the server ends
		<-reading.Closed()
		if info := consumer.CachedInfo(); info != nil {
			ctx, cancel := context.WithTimeout(context.Background(), consumerDeleteTimeout)
			defer cancel()
			// on failure the server drops the consumer after consumerIdleTimeout
			_ = f.js.DeleteConsumer(ctx, eventlog.Stream(f.ws), info.Name)
		}
	}()

	select {
	case <-gone:
	case <-time.After(consumerDeleteTimeout):
		f.logger.Warn("projection: the server does not answer a goodbye")
	}
}

// project is the message handler: it applies a batch and announces it. It skips commits up to the position, which
// are already applied.
func (f *follower) project(m *message.Message) error {
	commits := batchOf(m).commits
	seq := f.progress.sequence()
	for len(commits) > 0 && commits[0].Seq <= seq {
		commits = commits[1:]
	}

	if len(commits) == 0 {
		return nil
	}
	if err := f.tables.advance(m.Context(), f.ws, commits); err != nil {
		return err
	}

	last := commits[len(commits)-1].Seq
	if f.progress.advance(last) {
		runtime.Gosched() // lets callers of Wait continue before the announcement
	}

	f.announce(last)
	return nil
}

// announce calls After. The rows are already stored, so a panic in After does not stop the view.
func (f *follower) announce(upTo uint64) {
	if f.view.After == nil {
		return
	}
	defer func() {
		if v := recover(); v != nil {
			f.logger.Error("projection: After failed", "up_to", upTo, "error", panicError(v))
		}
	}()

	f.view.After(f.ws, upTo)
}

// checkpointState is the state of a view in a workspace.
type checkpointState struct {
	seq    uint64
	reason error // the reason why the next commit is not applied, or nil
	final  bool  // the view does not recover by itself
}

func (s checkpointState) code() string { return decider.CodeOf(s.reason) }

// progress is a standing whose changes can be awaited.
type progress struct {
	mu sync.Mutex // guards the fields below
	checkpointState
	changed chan struct{} // closed at the next change; nil while no caller waits
}

// watch returns the standing and a channel that is closed when it changes.
func (p *progress) watch() (checkpointState, <-chan struct{}) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.changed == nil {
		p.changed = make(chan struct{})
	}
	return p.checkpointState, p.changed
}

// awaited reports whether a caller of look may be waiting for the next change.
func (p *progress) awaited() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.changed != nil
}

// current returns the standing without subscribing to changes.
func (p *progress) current() checkpointState {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.checkpointState
}

// sequence returns the sequence of the last applied commit.
func (p *progress) sequence() uint64 { return p.current().seq }

// advance reports whether a caller was waiting.
func (p *progress) advance(seq uint64) bool { return p.set(checkpointState{seq: seq}) }
func (p *progress) setRetrying(err error)   { p.set(checkpointState{seq: p.sequence(), reason: err}) }
func (p *progress) setStopped(err error) {
	p.set(checkpointState{seq: p.sequence(), reason: err, final: true})
}

// set must only be called by one goroutine at a time. It reports whether a caller was waiting.
func (p *progress) set(s checkpointState) (awaited bool) {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.checkpointState = s
	if awaited = p.changed != nil; awaited {
		close(p.changed)
		p.changed = nil
	}

	return awaited
}
