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
	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file appends a commit. If the server does not clearly acknowledge the commit, the code reads the log to find out
// whether it was stored. The server checks that the last message on the aggregate's subject has the expected sequence
// (`after`). This optimistic concurrency check also makes retries safe, because the server
// cannot store the same commit twice.

// Error codes of the server that Append interprets.
const (
	errCodeWrongLastSeq        = 10071 // the aggregate's last commit is not the expected one
	errCodeAggregateBusy       = 10164 // cluster: another commit of the aggregate is in progress
	errCodeDuplicateInProgress = 10158 // cluster: a commit with this id is in progress
	errCodeBatchDuplicate      = 10201 // a batch contains a commit id that the server has recently stored
	errCodeQueueFull           = 10167 // the stream's queue is full; nothing was stored
	errCodeTooManyBatches      = 10210 // too many batches are in progress; nothing was stored
	errCodeBatchIncomplete     = 10176 // a message of a batch was lost; nothing was stored
	errCodeNotLeader           = 10009 // cluster: an election is in progress
	errCodeNotAvailable        = 10008 // cluster: JetStream is unavailable during an election
	errCodeServerFull          = 10023 // the server's storage limit is reached
	errCodeAccountFull         = 10002 // the account's storage limit is reached
	errCodeNoSpaceForStream    = 10047 // the storage limit does not allow a new stream
)

// encodedCommit is a validated commit that is ready to be published.
type encodedCommit struct {
	workspace, subject string
	id, eventTypes     string
	data               []byte
	// expectedLastSeq is the sequence that the aggregate's last commit must have for the append to succeed, or 0 for a
	// new aggregate.
	expectedLastSeq uint64
}

// prepareCommit validates and encodes a commit for publishing. expectedLastSeq is the sequence that the aggregate's
// last commit must have.
func (l *Log) prepareCommit(workspace string, commit *eventv1.Commit, expectedLastSeq uint64) (*encodedCommit, error) {
	if !IsValidWorkspace(workspace) {
		return nil, malformedFieldError("workspace")
	}

	data, err := encode(commit)
	if err != nil {
		return nil, err
	}

	return &encodedCommit{
		workspace: workspace, subject: aggregateSubject(workspace, commit.GetAggregate(), commit.GetAggregateId()),
		id: commit.GetId(), eventTypes: eventTypes(commit), data: data, expectedLastSeq: expectedLastSeq,
	}, nil
}

// checkFirstVersion checks that a commit that starts a new aggregate has version 1, and that any other commit does not.
// lastSeq is the sequence of the aggregate's last commit, or 0 for a new aggregate.
func checkFirstVersion(commit *eventv1.Commit, lastSeq uint64) error {
	isNewAggregate := lastSeq == 0
	isVersionOne := commit.GetVersion() == 1
	if isNewAggregate != isVersionOne {
		return fmt.Errorf("%w: a commit must have version 1 if and only if it is the first commit of its aggregate",
			malformedFieldError("version"))
	}
	return nil
}

// toNATSMessage returns the NATS message for the commit. If checkLastSeq is true, the server stores it only if the
// aggregate's last commit is at c.expectedLastSeq. Within a batch, only an aggregate's first commit may use that check.
func (c *encodedCommit) toNATSMessage(checkLastSeq bool) *nats.Msg {
	msg := nats.NewMsg(c.subject)
	msg.Data = c.data
	msg.Header.Set(jetstream.MsgIDHeader, c.id)
	msg.Header.Set(headerEvents, c.eventTypes)
	if checkLastSeq {
		msg.Header.Set(jetstream.ExpectedLastSubjSeqHeader, strconv.FormatUint(c.expectedLastSeq, 10))
	}

	return msg
}

// headerEvents is the message header that lists a commit's event types. It is for filters and for inspection with NATS
// tools; projections decode the commit itself.
const headerEvents = "Tavolo-Events"

// Types returns the distinct event types of a stored commit, separated by commas, from the header of its message.
func Types(header nats.Header) string { return header.Get(headerEvents) }

// Append adds a commit to the log of a workspace, and returns its sequence once the commit is on disk.
//
// after is the sequence of the aggregate's last commit that the caller has seen. It is 0 for a new aggregate, whose
// commit must then have version 1. If another commit of the aggregate was stored in the meantime, Append fails with
// CodeConflict. Repeating the call with the same commit, at any later time, returns the original sequence. Reusing a
// commit id with different content fails with CodeIDReused.
//
// Other error codes are CodeMalformed, CodeTooLarge, CodeNoWorkspace, CodeUnavailable, CodeStorage and
// CodeUnknownOutcome. If ctx ends after the commit was sent, the commit may be stored, and the code is
// CodeUnknownOutcome. If ctx ends earlier, Append returns ctx.Err().
func (l *Log) Append(ctx context.Context, workspace string, commit *eventv1.Commit, after uint64) (uint64, error) {
	encoded, err := l.prepareCommit(workspace, commit, after)
	if err != nil {
		return 0, err
	}
	if err := checkFirstVersion(commit, after); err != nil {
		return 0, err
	}

	return l.retryUntilCertain(ctx, encoded, func(ctx context.Context) (uint64, error) {
		return l.writer(workspace).append(ctx, encoded)
	})
}

// retryUntilCertain calls send with backoff until it is certain whether the commit was stored, or until retryTimeout
// passes. It returns the commit's sequence.
func (l *Log) retryUntilCertain(
	ctx context.Context, commit *encodedCommit, send func(context.Context) (uint64, error),
) (uint64, error) {
	retry := &appendRetry{log: l, commit: commit, deadline: time.Now().Add(retryTimeout), pause: minBackoff}
	for {
		seq, err := send(ctx)
		result := retry.classifyResult(ctx, seq, err)
		if result.isFinal {
			return result.seq, result.err
		}
		if !retry.wait(ctx) {
			return 0, retry.giveUp(ctx, result.err)
		}
	}
}

// appendRetry is the state of the attempts to append one commit.
type appendRetry struct {
	log               *Log
	commit            *encodedCommit
	deadline          time.Time     // no attempt starts after this time
	pause             time.Duration // before the next attempt
	mayBeStored       bool          // a message was sent and not acknowledged
	lastReadSucceeded bool          // the server answered the last read of the log
}

// errDuplicateID means that the server already has a commit with the same id. That commit's sequence is returned with
// the error. The contents may differ, because the server compares only ids.
var errDuplicateID = errors.New("eventlog: duplicate commit id")

// errNotSent means that a commit was never sent to the server, so it is certainly not stored.
var errNotSent = errors.New("eventlog: the commit was not sent")

// attemptResult is the result of one attempt to append a commit. If isFinal is false, err is the reason to retry.
type attemptResult struct {
	seq     uint64
	err     error
	isFinal bool
}

func storedAtSeq(seq uint64) attemptResult     { return attemptResult{seq: seq, isFinal: true} }
func finalFailure(err error) attemptResult     { return attemptResult{err: err, isFinal: true} }
func retryableFailure(err error) attemptResult { return attemptResult{err: err} }

// classifyResult reads the log if the error alone does not tell.
func (r *appendRetry) classifyResult(ctx context.Context, seq uint64, err error) attemptResult {
	if err == nil {
		return storedAtSeq(seq)
	}

	var apiErr *jetstream.APIError
	switch {
	case errors.Is(err, errDuplicateID):
		return r.resolveDuplicate(ctx, seq)
	case errors.As(err, &apiErr):
		switch int(apiErr.ErrorCode) {
		case errCodeWrongLastSeq, errCodeBatchDuplicate:
			return r.checkIfStored(ctx, err, conflictIfAbsent)
		case errCodeAggregateBusy, errCodeDuplicateInProgress:
			return r.checkIfStored(ctx, err, retryIfAbsent)
		case errCodeQueueFull, errCodeTooManyBatches, errCodeBatchIncomplete, errCodeNotLeader, errCodeNotAvailable:
			return retryableFailure(err)
		case errCodeServerFull, errCodeAccountFull, errCodeNoSpaceForStream:
			return finalFailure(storageFullError(err))
		}

		return finalFailure(storageError(err, "nats-"+strconv.Itoa(int(apiErr.ErrorCode))))
	case errors.Is(err, jetstream.ErrNoStreamResponse), errors.Is(err, nats.ErrNoResponders):
		return r.resolveNoStream(ctx, err)
	case errors.Is(err, errNotSent):
		return retryableFailure(err)
	default: // no acknowledgement: the commit may be stored
		r.mayBeStored = true
		return r.checkIfStored(ctx, err, retryIfAbsent)
	}
}

// absencePolicy says how checkIfStored treats a commit that turns out not to be in the log.
type absencePolicy int

const (
	retryIfAbsent    absencePolicy = iota // if the commit is not in the log, send it again
	conflictIfAbsent                      // if the commit is not in the log, fail with CodeConflict
)

// checkIfStored reads the log to find out whether an unacknowledged or rejected commit was stored after all. cause is
// the error of the attempt. If the aggregate has no new message, policy decides between a retry and a conflict.
func (r *appendRetry) checkIfStored(ctx context.Context, cause error, policy absencePolicy) attemptResult {
	if ctx.Err() != nil {
		return retryableFailure(cause)
	}

	// If the commit was stored, it directly follows the aggregate's last known commit.
	next, err := r.log.nextAggregateMessage(ctx, r.commit)
	r.lastReadSucceeded = err == nil
	switch {
	case err != nil:
		return retryableFailure(cause)
	case next == nil && policy == retryIfAbsent:
		return retryableFailure(cause)
	case next == nil || next.id() != r.commit.id:
		return finalFailure(r.commit.conflictError())
	}

	return r.acceptIfEqual(next)
}

// resolveDuplicate handles the server's report that the message at seq already has the id of r.commit. It reads that
// message. The append succeeds if the contents are equal too, and is retried if the message cannot be read.
func (r *appendRetry) resolveDuplicate(ctx context.Context, seq uint64) attemptResult {
	stored, err := r.log.messageAt(ctx, r.commit.workspace, seq)
	r.lastReadSucceeded = err == nil
	if err != nil || stored == nil {
		return retryableFailure(errDuplicateID)
	}
	return r.acceptIfEqual(stored)
}

// acceptIfEqual treats the append as successful if the stored message has the same subject and bytes as the commit.
// Otherwise the commit id was reused, and the append fails.
func (r *appendRetry) acceptIfEqual(stored *storedMessage) attemptResult {
	if stored.equals(r.commit) {
		return storedAtSeq(stored.Seq)
	}
	return finalFailure(idReusedError(stored.Seq))
}

func idReusedError(seq uint64) error {
	return fmt.Errorf("%w: the log already has a different commit with this id; load the aggregate again",
		decider.Refuse(CodeIDReused, "sequence", strconv.FormatUint(seq, 10)))
}

// resolveNoStream handles an append to which no stream responded. It fails if the workspace has no log, and otherwise
// asks for a retry.
func (r *appendRetry) resolveNoStream(ctx context.Context, cause error) attemptResult {
	if _, err := r.log.Last(ctx, r.commit.workspace); decider.CodeOf(err) == CodeNoWorkspace {
		return finalFailure(err)
	}
	return retryableFailure(cause)
}

// wait pauses before the next attempt, and doubles the pause up to a limit. It returns false if no attempt should
// follow, because the deadline would pass, the connection is closed or ctx has ended.
func (r *appendRetry) wait(ctx context.Context) bool {
	nextAttemptAt := time.Now().Add(r.pause)
	if nextAttemptAt.After(r.deadline) || r.log.nc.IsClosed() {
		return false
	}

	select {
	case <-ctx.Done():
		return false
	case <-time.After(r.pause):
	}

	r.pause = min(2*r.pause, maxBackoff)
	if bus.InCluster(r.log.nc) {
		r.pause = min(r.pause, maxClusterBackoff)
	}

	return true
}

// giveUp returns the error for the caller once no more retries are possible. Its code tells whether the commit may have
// been stored. err is the error of the last attempt.
func (r *appendRetry) giveUp(ctx context.Context, err error) error {
	apiErr, _ := errors.AsType[*jetstream.APIError](err)
	switch {
	case r.mayBeStored && r.lastReadSucceeded: // the server answers reads but not writes, so its disk is failing
		return storageError(err, "no-acknowledgement")
	case r.mayBeStored:
		return fmt.Errorf("%w: the commit may or may not be stored; it is safe to append it again: %w",
			decider.Refuse(CodeUnknownOutcome, "workspace", r.commit.workspace), err)
	case ctx.Err() != nil:
		return ctx.Err() // nothing was sent, or the server rejected every attempt
	case apiErr != nil && apiErr.ErrorCode == errCodeAggregateBusy: // another commit of the aggregate is in progress
		return r.commit.conflictError()
	case apiErr != nil && apiErr.ErrorCode == errCodeBatchIncomplete: // the server lost a message of an atomic batch
		return storageError(err, "batch-not-staged")
	default:
		return fmt.Errorf("%w: nothing was stored; try again later: %w",
			decider.Refuse(CodeUnavailable, "workspace", r.commit.workspace), err)
	}
}

func (c *encodedCommit) conflictError() error {
	aggregate := strings.TrimPrefix(c.subject, "log."+c.workspace+".")
	return decider.Refuse(CodeConflict, "workspace", c.workspace, "aggregate", aggregate)
}
