package bus

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus/call/ballotcall"
	"tavolo/pkg/bus/call/ledgercall"
	"tavolo/pkg/domain/decider"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// This file batches ballots, because a whole meeting votes at once. Ballots that arrive while a service is storing
// earlier ballots of the same vote are queued, and then sent in one request:
//
//	A ──► request(A) ──► B C D wait ──► request(B, C, D) ──► one result for each
//
// The first ballot never waits.

const (
	// maxBatchBallots limits the ballots in one request. A ballot larger than maxBallotBytes gets a request of its own.
	maxBatchBallots, maxBallotBytes = 256, 4 << 10
	// minVotersToWait is the threshold for delaying a request: if at least this many people are voting at once, the
	// request waits to collect their ballots. That pays off because a large atomic batch costs little more than a small
	// one.
	minVotersToWait = 16
	// arrivalTimeout ends the wait for more ballots if no ballot arrives for that long.
	arrivalTimeout = 3 * time.Millisecond
	// maxBatchWait is the longest total wait for more ballots before a batch is sent.
	maxBatchWait = 20 * time.Millisecond
	// arrivalPollInterval is how often the queue is checked while waiting for more ballots.
	arrivalPollInterval = 500 * time.Microsecond
	// defaultPreviousBatchTimeout is how long a batch of ballots waits for the response to the previous batch. The
	// batch is then sent anyway, because it may reach a healthy instance of the service.
	defaultPreviousBatchTimeout = 100 * time.Millisecond
)

// Recorder sends commands to the services that record them. It combines concurrent ballots of a vote into one request:
// open ones to the ledger, and secret ones to the ballots service. It is safe for concurrent use.
type Recorder struct {
	nc                   *nats.Conn
	previousBatchTimeout time.Duration // how long a batch waits for the response to the previous batch

	ctx     context.Context // ends with Close
	cancel  context.CancelFunc
	senders sync.WaitGroup

	mu sync.Mutex // guards queues
	// queues has the unsent ballots of each vote. A vote has an entry, even an empty one, as long as its sendAll
	// goroutine runs.
	queues map[voteKey][]*queuedBallot
}

// voteKey identifies the ballots that may share a request.
type voteKey struct {
	workspace, decision string
	// isSecret keeps secret ballots from the ledger, even if a client sends an open ballot for the same vote.
	isSecret bool
}

func (v voteKey) subject() string {
	if v.isSecret {
		return ballotcall.CastSeveral.Subject
	}
	return ledgercall.Ballots(v.workspace).Subject
}

// queuedBallot is a ballot command that waits to be sent, with the result for its caller.
type queuedBallot struct {
	ctx  context.Context
	cmd  *commandv1.Command
	done chan struct{} // closed when the fields below are set

	receipt *commandv1.Receipt
	err     error
}

// NewRecorder returns a Recorder that sends over nc.
func NewRecorder(nc *nats.Conn) *Recorder {
	r := &Recorder{nc: nc, previousBatchTimeout: defaultPreviousBatchTimeout, queues: map[voteKey][]*queuedBallot{}}
	r.ctx, r.cancel = context.WithCancel(context.Background())
	return r
}

// Close cancels the requests whose callers have stopped waiting, and waits for their end. It must follow the last call
// of Record.
func (r *Recorder) Close() {
	r.cancel()
	r.senders.Wait()
}

// Record sends a command for execution and returns its receipt. A ballot may be batched with concurrent ballots of the
// same vote. Any other command is sent alone, with the package-level function Record.
func (r *Recorder) Record(ctx context.Context, workspace string, cmd *commandv1.Command) (*commandv1.Receipt, error) {
	vote, isBallot := voteOfBallot(workspace, cmd)
	if !isBallot || !fitsInBatch(cmd) {
		return Record(ctx, r.nc, workspace, cmd)
	}

	ballot := &queuedBallot{ctx: ctx, cmd: cmd, done: make(chan struct{})}
	r.enqueue(vote, ballot)

	select {
	case <-ballot.done:
	case <-ctx.Done():
		return nil, requestError(vote.subject(), ctx.Err())
	}

	return ballot.receipt, ballot.err
}

func voteOfBallot(workspace string, cmd *commandv1.Command) (vote voteKey, isBallot bool) {
	if secret := cmd.GetCastSecretBallot(); secret != nil {
		return voteKey{workspace: secret.Workspace, decision: secret.Decision, isSecret: true}, true
	}

	open := cmd.GetCastBallots()
	return voteKey{workspace: workspace, decision: open.GetDecision()}, open != nil
}

// A ballot that is too large or cannot be encoded would make the whole request fail.
func fitsInBatch(cmd *commandv1.Command) bool {
	data, err := proto.Marshal(cmd) // fails for a text that is not UTF-8
	return err == nil && len(data) <= maxBallotBytes
}

func (r *Recorder) enqueue(vote voteKey, ballot *queuedBallot) {
	r.mu.Lock()
	defer r.mu.Unlock()

	queue, isSenderRunning := r.queues[vote] // the entry exists only while a goroutine is sending this queue
	r.queues[vote] = append(queue, ballot)
	if !isSenderRunning {
		r.senders.Go(func() { r.sendAll(vote) })
	}
}

// sendAll sends the queued ballots of a vote in batches until the queue is empty. If many people are voting, it pauses
// between batches so that more ballots can queue.
func (r *Recorder) sendAll(vote voteKey) {
	estimatedVoters := 0
	for batch := r.takeBatch(vote); batch != nil; batch = r.takeBatch(vote) {
		done := make(chan struct{})
		r.senders.Go(func() {
			defer close(done)
			r.sendBatch(vote, batch)
		})

		select {
		case <-done:
		case <-time.After(r.previousBatchTimeout): // do not let one slow request block the next batch
		}

		observedVoters := len(batch) + r.countQueued(vote)
		// The estimate of voters falls by at most an eighth per batch, so that one small batch does not reset it.
		decayedEstimate := estimatedVoters - estimatedVoters/8
		estimatedVoters = max(observedVoters, decayedEstimate)
		if estimatedVoters >= minVotersToWait {
			r.waitForBallots(vote, min(estimatedVoters, maxBatchBallots))
		}
	}
}

func (r *Recorder) waitForBallots(vote voteKey, wantCount int) {
	queuedCount := r.countQueued(vote)
	start := time.Now()
	lastArrival := start
	for queuedCount < wantCount && time.Since(lastArrival) < arrivalTimeout && time.Since(start) < maxBatchWait {
		time.Sleep(arrivalPollInterval)
		if newCount := r.countQueued(vote); newCount > queuedCount {
			queuedCount = newCount
			lastArrival = time.Now()
		}
	}
}

func (r *Recorder) countQueued(vote voteKey) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.queues[vote])
}

func (r *Recorder) takeBatch(vote voteKey) []*queuedBallot {
	r.mu.Lock()
	defer r.mu.Unlock()

	queue := r.queues[vote]
	size := min(len(queue), maxBatchBallots)
	if size == 0 {
		delete(r.queues, vote)
		return nil
	}

	r.queues[vote] = queue[size:]
	return queue[:size]
}

// sendBatch skips ballots whose context has ended.
func (r *Recorder) sendBatch(vote voteKey, batch []*queuedBallot) {
	var active []*queuedBallot
	for _, ballot := range batch {
		if ballot.ctx.Err() == nil {
			active = append(active, ballot)
		}
	}

	switch len(active) {
	case 0:
		return
	case 1:
		ballot := active[0]
		ballot.receipt, ballot.err = Record(ballot.ctx, r.nc, vote.workspace, ballot.cmd)
		close(ballot.done)
		return
	}

	response, err := r.castSeveral(vote, active)
	if errors.Is(err, context.Canceled) { // a caller of a secret ballot has left; the others' ballots are idempotent
		r.sendBatch(vote, active)
		return
	}
	if err == nil && len(response.Results) != len(active) {
		err = decider.Refuse(CodeInternal, "service", serviceForSubject(vote.subject()))
	}

	for i, ballot := range active {
		ballot.err = err
		if err == nil {
			ballot.receipt, ballot.err = unpackResult(response.Results[i])
		}
		close(ballot.done)
	}
}

// castSeveral cancels a request with secret ballots when any of their callers stops waiting. Otherwise the bus would
// keep resending that caller's ballot, which could then replace one that she has cast since.
func (r *Recorder) castSeveral(vote voteKey, batch []*queuedBallot) (*commandv1.BallotResults, error) {
	cmds := make([]*commandv1.Command, len(batch))
	for i, ballot := range batch {
		cmds[i] = ballot.cmd
	}

	// Detach the context, so that one caller's cancellation does not fail the other ballots. RequestTimeout still
	// applies.
	ctx, cancel := context.WithCancel(context.WithoutCancel(batch[0].ctx))
	defer cancel()
	stopWatchingClose := context.AfterFunc(r.ctx, cancel)
	defer stopWatchingClose()

	if !vote.isSecret {
		return Call(ctx, r.nc, ledgercall.Ballots(vote.workspace), &commandv1.CommandBatch{Ballots: cmds})
	}

	for _, ballot := range batch {
		stop := context.AfterFunc(ballot.ctx, cancel)
		defer stop()
	}

	response, err := Call(ctx, r.nc, ballotcall.CastSeveral, &ballotsv1.SecretBallots{Ballots: cmds})
	if err != nil && ctx.Err() != nil {
		return nil, ctx.Err()
	}

	return response, err
}

func unpackResult(result *commandv1.BallotResult) (*commandv1.Receipt, error) {
	if result.Receipt == nil {
		return nil, &decider.Refusal{Code: result.Code, Args: result.Args}
	}
	return result.Receipt, nil
}
