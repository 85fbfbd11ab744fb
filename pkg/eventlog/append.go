package eventlog

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Appending a commit: send it and, unless the server plainly acknowledges it, find out whether it was stored. The
// server itself checks that the last message of the aggregate's subject has the sequence `after`. This guard makes
// retries safe: the server cannot store the same commit twice.

// Error codes of the server that Append interprets.
const (
	errWrongLast          = 10071 // the aggregate's last commit is not the expected one
	errWrongLastInProcess = 10164 // cluster: another commit of the aggregate is in progress
	errDuplicateInProcess = 10158 // cluster: a commit with this id is in progress
	errBatchDuplicate     = 10201 // a batch contains a commit id that the server remembers
	errTooManyRequests    = 10167 // the stream's queue is full; nothing was stored
	errTooManyBatches     = 10210 // the same for batches
	errBatchIncomplete    = 10176 // a message of a batch was lost; nothing was stored
	errNotLeader          = 10009 // cluster: an election is in progress
	errNotAvailable       = 10008 // cluster: the same
	errNoResources        = 10023 // the server's storage limit is reached
	errAccountFull        = 10002 // the account's storage limit is reached
	errStorageFull        = 10047 // the storage limit does not allow a new stream
)

// pending is a commit that is being appended.
type pending struct {
	workspace, subject string
	id, types          string
	data               []byte
	after              uint64
}

func (l *Log) prepare(workspace string, c *eventv1.Commit, after uint64) (*pending, error) {
	if !isName(workspace, maxWorkspace, "") {
		return nil, malformed("workspace")
	}

	data, err := encode(c)
	if err != nil {
		return nil, err
	}

	return &pending{
		workspace: workspace, subject: subjectOf(workspace, c.GetAggregate(), c.GetAggregateId()),
		id: c.GetId(), types: eventTypes(c), data: data, after: after,
	}, nil
}

// checkFirstVersion checks that a commit has version 1 exactly if its caller has seen no commit of the aggregate.
func checkFirstVersion(c *eventv1.Commit, after uint64) error {
	if (after == 0) != (c.GetVersion() == 1) {
		return fmt.Errorf("%w: version 1 comes after nothing, and only version 1 does", malformed("version"))
	}
	return nil
}

// message builds the message to send. Within a batch, only an aggregate's first commit is guarded.
func (p *pending) message(guarded bool) *nats.Msg {
	m := nats.NewMsg(p.subject)
	m.Data = p.data
	m.Header.Set(jetstream.MsgIDHeader, p.id)
	m.Header.Set(headerEvents, p.types)

	if guarded {
		m.Header.Set(jetstream.ExpectedLastSubjSeqHeader, strconv.FormatUint(p.after, 10))
	}

	return m
}

// headerEvents lists a commit's event types, for people who inspect the stream with NATS tools and for filters.
// Readers use the commit itself.
const headerEvents = "Tavolo-Events"

// Types returns the event types of a stored commit, each once, separated by commas. It reads the header only.
func Types(h nats.Header) string { return h.Get(headerEvents) }

// Append adds a commit to the log of a workspace and returns its sequence once the commit is on the disk.
//
// after is the sequence of the aggregate's last commit that the caller has seen, 0 for none; the commit has
// version 1 exactly when after is 0. If another commit was stored in between, Append refuses (CodeConflict).
// Repeating the call with the same commit, at any later time, returns the original sequence; the same id with
// other content is refused (CodeIDReused).
//
// Further refusals: CodeMalformed, CodeTooLarge, CodeNoWorkspace, CodeUnavailable, CodeStorage,
// CodeUnknownOutcome. If ctx ends after the commit was sent, the commit may be stored (CodeUnknownOutcome); if it
// ends before, Append returns only ctx's error.
func (l *Log) Append(ctx context.Context, workspace string, c *eventv1.Commit, after uint64) (seq uint64, err error) {
	p, err := l.prepare(workspace, c, after)
	if err != nil {
		return 0, err
	}

	if err := checkFirstVersion(c, after); err != nil {
		return 0, err
	}

	return l.retryUntilSettled(ctx, p, func(ctx context.Context) (uint64, error) {
		return l.writer(workspace).append(ctx, p)
	})
}

// retryUntilSettled retries send until the outcome is certain or the time is over.
func (l *Log) retryUntilSettled(
	ctx context.Context, p *pending, send func(context.Context) (uint64, error),
) (seq uint64, err error) {
	t := &appendAttempt{log: l, commit: p, until: time.Now().Add(retryTimeout), pause: firstPause}
	for {
		seq, err := send(ctx)
		seq, err, settled := t.interpret(ctx, seq, err)
		if settled {
			return seq, err
		}
		if !t.wait(ctx) {
			return 0, t.giveUp(ctx, err)
		}
	}
}

// appendAttempt is the state of one append across its retries.
type appendAttempt struct {
	log         *Log
	commit      *pending
	until       time.Time
	pause       time.Duration
	mayBeStored bool // a message was sent and not acknowledged
	serverReads bool // the server answered the last read of the log
}

// errDuplicate is returned with the sequence of a stored commit that has the same id. The server compares only
// ids.
var errDuplicate = errors.New("eventlog: the server remembers this id")

// errNotSent means that nothing left this process.
var errNotSent = errors.New("eventlog: not sent")

// interpret interprets the result of one attempt. If settled is false, err is the reason to retry.
func (t *appendAttempt) interpret(ctx context.Context, seq uint64, err error) (_ uint64, _ error, settled bool) {
	if err == nil {
		return seq, nil, true
	}

	var api *jetstream.APIError
	switch {
	case errors.Is(err, errDuplicate):
		return t.resolveDuplicate(ctx, seq)
	case errors.As(err, &api):
		switch int(api.ErrorCode) {
		case errWrongLast, errBatchDuplicate:
			return t.resolveAfterGuard(ctx, err, true)
		case errWrongLastInProcess, errDuplicateInProcess:
			return t.resolveAfterGuard(ctx, err, false)
		case errTooManyRequests, errTooManyBatches, errBatchIncomplete, errNotLeader, errNotAvailable:
			return 0, err, false
		case errNoResources, errAccountFull, errStorageFull:
			return 0, noRoom(err), true
		}

		return 0, storage(err, "nats-"+strconv.Itoa(int(api.ErrorCode))), true
	case errors.Is(err, jetstream.ErrNoStreamResponse), errors.Is(err, nats.ErrNoResponders):
		return t.noStream(ctx, err)
	case errors.Is(err, errNotSent):
		return 0, err, false
	default: // no acknowledgement: the commit may be stored
		t.mayBeStored = true
		return t.resolveAfterGuard(ctx, err, false)
	}
}

// resolveAfterGuard reads the commit that follows `after` in the aggregate: the guard allows this append nowhere else. If
// nothing follows, final means that the append has failed for good.
func (t *appendAttempt) resolveAfterGuard(ctx context.Context, cause error, final bool) (uint64, error, bool) {
	if ctx.Err() != nil {
		return 0, cause, false
	}

	found, err := t.log.following(ctx, t.commit)
	t.serverReads = err == nil
	switch {
	case err != nil:
		return 0, cause, false
	case found == nil && final:
		return 0, t.commit.conflict(), true
	case found == nil:
		return 0, cause, false
	case found.id() != t.commit.id:
		return 0, t.commit.conflict(), true
	}

	return t.acceptIfEqual(found)
}

// resolveDuplicate reads the commit that the server considers a duplicate of this one.
func (t *appendAttempt) resolveDuplicate(ctx context.Context, seq uint64) (uint64, error, bool) {
	found, err := t.log.at(ctx, t.commit.workspace, seq)
	t.serverReads = err == nil
	if err != nil || found == nil {
		return 0, errDuplicate, false
	}
	return t.acceptIfEqual(found)
}

// acceptIfEqual accepts a stored commit as this one only if subject and bytes are equal.
func (t *appendAttempt) acceptIfEqual(found *stored) (uint64, error, bool) {
	if found.equals(t.commit) {
		return found.Seq, nil, true
	}
	return 0, idReused(found.Seq), true
}

func idReused(seq uint64) error {
	return fmt.Errorf("%w: a commit's id is its command's; load again and look at what is there",
		decider.Refuse(CodeIDReused, "sequence", strconv.FormatUint(seq, 10)))
}

func (t *appendAttempt) noStream(ctx context.Context, cause error) (uint64, error, bool) {
	if _, err := t.log.Last(ctx, t.commit.workspace); decider.CodeOf(err) == CodeNoWorkspace {
		return 0, err, true
	}
	return 0, cause, false
}

// wait pauses before the next attempt. It returns false when no time is left.
func (t *appendAttempt) wait(ctx context.Context) bool {
	if time.Now().Add(t.pause).After(t.until) || t.log.nc.IsClosed() {
		return false
	}

	select {
	case <-ctx.Done():
		return false
	case <-time.After(t.pause):
	}

	if t.pause = min(2*t.pause, longestPause); bus.InCluster(t.log.nc) {
		t.pause = min(t.pause, longestClusterPause)
	}

	return true
}

// giveUp returns the final error when no time is left; err is the last failure.
func (t *appendAttempt) giveUp(ctx context.Context, err error) error {
	var api *jetstream.APIError
	_ = errors.As(err, &api)

	switch {
	case t.mayBeStored && t.serverReads:
		return storage(err, "no-acknowledgement")
	case t.mayBeStored:
		return fmt.Errorf("%w: append the same commit again to find out: %w", decider.Refuse(CodeUnknownOutcome, "workspace", t.commit.workspace), err)
	case ctx.Err() != nil:
		return ctx.Err() // nothing was sent, or the server rejected every attempt
	case api != nil && api.ErrorCode == errWrongLastInProcess:
		return t.commit.conflict()
	case api != nil && api.ErrorCode == errBatchIncomplete:
		return storage(err, "batch-not-staged")
	default:
		return fmt.Errorf("%w: nothing was stored; try again later: %w", decider.Refuse(CodeUnavailable, "workspace", t.commit.workspace), err)
	}
}

func (p *pending) conflict() error {
	return decider.Refuse(CodeConflict, "workspace", p.workspace, "aggregate", strings.TrimPrefix(p.subject, "log."+p.workspace+"."))
}
