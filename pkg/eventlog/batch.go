package eventlog

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/nats-io/nuid"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file implements atomic batches (NATS ADR-50), which the client library does not support. The server stages the
// messages of a batch one by one, and stores either all or none of them when the last message arrives. The staged batch
// is on disk, so after a crash the server completes it at the next start.

const (
	// largeBatchCommits is the number of commits above which a batch gets a longer timeout.
	largeBatchCommits = 128

	headerBatchID     = "Nats-Batch-Id"
	headerBatchSeq    = "Nats-Batch-Sequence"
	headerBatchCommit = "Nats-Batch-Commit"
	// maxUnstagedBytes is how many bytes of an atomic batch are sent before waiting for the server to stage them (write
	// them to temporary storage). The server drops messages once 128 MiB are waiting to be staged.
	maxUnstagedBytes = 4 << 20
)

// Pending is a commit that is waiting to be appended.
type Pending struct {
	Commit *eventv1.Commit
	// After is the sequence of the last commit of the same aggregate that the caller has seen, or 0 for a new
	// aggregate. AppendAll uses it only for the first commit of each aggregate.
	After uint64
}

// batchItem is a commit in an atomic batch.
type batchItem struct {
	*encodedCommit
	// checksLastSeq is true if the server must verify the aggregate's last sequence. The server allows that only on the
	// first message of each aggregate in a batch.
	checksLastSeq bool
}

// AppendAll appends many commits in order, for example for an import. Up to 1,000 commits form one atomic batch, which
// is stored completely or not at all. More commits are split into several batches; if one fails, the earlier batches
// remain. lastSeq is the sequence of the last commit that was stored, or 0 if none was.
//
// The commits of each aggregate must have consecutive versions (CodeVersionGap), and all ids must be distinct
// (CodeMalformed). The other errors are those of Append. As with Append, it is safe to repeat a call.
func (l *Log) AppendAll(ctx context.Context, workspace string, commits []Pending) (lastSeq uint64, err error) {
	items, err := l.prepareBatchItems(workspace, commits)
	if err != nil {
		return 0, err
	}

	lastSeqBySubject := map[string]uint64{} // from the batches already stored
	for batch := range slices.Chunk(items, maxBatchCommits) {
		batchLastSeq, err := l.appendBatch(ctx, batch, lastSeqBySubject)
		if err != nil {
			return lastSeq, err
		}

		lastSeq = batchLastSeq
		for i, item := range batch {
			lastSeqBySubject[item.subject] = seqInBatch(i, len(batch), lastSeq)
		}
	}

	return lastSeq, nil
}

func seqInBatch(i, batchSize int, lastSeq uint64) uint64 { return lastSeq - uint64(batchSize-1-i) }

// AppendEach appends consecutive commits of one aggregate, and returns the sequences of those that were stored. It
// sends them one by one or as an atomic batch, whichever is faster. It stops at the first failure, and the commit that
// failed may still have been stored.
//
// The errors are those of Append.
func (l *Log) AppendEach(ctx context.Context, workspace string, commits []Pending) (storedSeqs []uint64, err error) {
	if len(commits) == 0 {
		return nil, nil
	}

	writer := l.writer(workspace)
	count := len(commits)
	// A cluster stages a batch in memory, so it needs no more syncs than one message.
	batchIsFaster := bus.InCluster(l.nc) || count >= writer.latencies.breakEvenBatchSize()
	if batchIsFaster && count > 1 && count <= maxBatchCommits {
		lastSeq, err := l.AppendAll(ctx, workspace, commits)
		if err != nil {
			return nil, err
		}
		for i := range commits {
			storedSeqs = append(storedSeqs, seqInBatch(i, count, lastSeq))
		}
		return storedSeqs, nil
	}

	previousSeq := commits[0].After
	for _, pending := range commits {
		start := time.Now()
		seq, err := l.Append(ctx, workspace, pending.Commit, previousSeq)
		if err != nil {
			return storedSeqs, err
		}
		writer.latencies.recordSingle(time.Since(start))
		storedSeqs = append(storedSeqs, seq)
		previousSeq = seq
	}

	return storedSeqs, nil
}

// prepareBatchItems validates and encodes the commits of a batch. It checks that their ids are distinct, and that the
// versions of each aggregate are consecutive.
func (l *Log) prepareBatchItems(workspace string, batch []Pending) ([]batchItem, error) {
	items := make([]batchItem, len(batch))
	versionBySubject := map[string]uint64{}
	seenIDs := map[string]bool{}
	for i, pending := range batch {
		encoded, err := l.prepareCommit(workspace, pending.Commit, pending.After)
		if err != nil {
			return nil, batchError(i, batch, err)
		}

		previousVersion, hasSeenAggregate := versionBySubject[encoded.subject]
		switch {
		case hasSeenAggregate && pending.Commit.GetVersion() != previousVersion+1:
			return nil, batchError(i, batch, versionGapError(pending.Commit, previousVersion+1))
		case seenIDs[encoded.id]:
			return nil, batchError(i, batch, fmt.Errorf("%w: duplicate id in the batch", malformedFieldError("id")))
		case !hasSeenAggregate:
			if err := checkFirstVersion(pending.Commit, pending.After); err != nil {
				return nil, batchError(i, batch, err)
			}
		}

		versionBySubject[encoded.subject] = pending.Commit.GetVersion()
		seenIDs[encoded.id] = true
		items[i] = batchItem{encodedCommit: encoded}
	}

	return items, nil
}

var errPartialBatch = errors.New("eventlog: the batch is only partly stored")

func batchError(i int, batch []Pending, err error) error {
	return fmt.Errorf("validate commit %d of %d in the batch: %w", i+1, len(batch), err)
}

// appendBatch stores up to maxBatchCommits commits atomically, with retries, and returns the sequence of the last
// commit. If the caller has already stored other batches, lastSeqBySubject has the last sequence of each aggregate in
// them; otherwise it may be nil.
func (l *Log) appendBatch(
	ctx context.Context, items []batchItem, lastSeqBySubject map[string]uint64,
) (lastSeq uint64, err error) {
	setLastSeqChecks(items, lastSeqBySubject)

	first := items[0].encodedCommit
	acknowledged := false
	send := func(ctx context.Context) (firstSeq uint64, err error) {
		if len(items) == 1 { // a plain message is ten times as fast as an atomic batch with one commit
			return l.writer(first.workspace).append(ctx, first)
		}

		timeout := ackTimeout
		if len(items) > largeBatchCommits {
			timeout = timeout * 5 / 2
		}

		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()

		start := time.Now()
		ackedSeq, err := l.publishBatch(ctx, items)
		acknowledged = err == nil
		if acknowledged {
			l.writer(first.workspace).latencies.recordBatch(time.Since(start))
		}

		return seqInBatch(0, len(items), ackedSeq), err
	}

	// The server stores a batch with consecutive sequences or not at all. So to find out whether an attempt succeeded,
	// it is enough to look for the batch's first commit.
	firstSeq, err := l.retryUntilCertain(ctx, first, send)
	if err != nil {
		return 0, l.identifyConflict(ctx, items, err)
	}

	if !acknowledged {
		if err := l.verifyBatchEnd(ctx, items, firstSeq); err != nil {
			return 0, err
		}
	}

	return firstSeq + uint64(len(items)-1), nil
}

// verifyBatchEnd checks that an unacknowledged batch was stored completely, by looking for its last commit in the log.
// The caller has found the first commit at firstSeq. That alone is no proof, because an earlier, different batch may
// have contained the same commit.
func (l *Log) verifyBatchEnd(ctx context.Context, items []batchItem, firstSeq uint64) error {
	lastIndex := len(items) - 1
	lastStored, err := l.messageAt(ctx, items[0].workspace, firstSeq+uint64(lastIndex))
	if err != nil {
		return err
	}
	if lastStored == nil {
		// The disk failed in the middle of the batch. The server stores nothing more until it restarts, and then
		// completes the batch from its temporary copy.
		return storageError(errPartialBatch, "batch-in-part")
	}
	if !lastStored.equals(items[lastIndex].encodedCommit) {
		return idReusedError(firstSeq)
	}

	return nil
}

// setLastSeqChecks enables the optimistic concurrency check on the first commit of each aggregate in a batch. If an
// earlier batch wrote to the aggregate, the check expects the sequence from lastSeqBySubject.
func setLastSeqChecks(items []batchItem, lastSeqBySubject map[string]uint64) {
	seenSubjects := map[string]bool{}
	for i := range items {
		item := &items[i]
		item.checksLastSeq = !seenSubjects[item.subject]
		if seq, ok := lastSeqBySubject[item.subject]; ok && item.checksLastSeq {
			item.expectedLastSeq = seq
		}
		seenSubjects[item.subject] = true
	}
}

// identifyConflict turns a batch's CodeConflict error into one that names the conflicting aggregate, which the server
// does not report. If err has another code, or no such aggregate is found, it returns err.
func (l *Log) identifyConflict(ctx context.Context, items []batchItem, err error) error {
	if decider.CodeOf(err) != CodeConflict {
		return err
	}

	for _, item := range items {
		if !item.checksLastSeq {
			continue
		}
		newerMessage, readErr := l.nextAggregateMessage(ctx, item.encodedCommit)
		if readErr == nil && newerMessage != nil {
			return item.conflictError()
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
func (l *Log) publishBatch(ctx context.Context, items []batchItem) (lastSeq uint64, err error) {
	batchID := nuid.Next()
	unstagedBytes := 0
	for i, item := range items {
		msg := item.toNATSMessage(item.checksLastSeq)
		msg.Header.Set(headerBatchID, batchID)
		msg.Header.Set(headerBatchSeq, strconv.Itoa(i+1))

		if i == len(items)-1 {
			msg.Header.Set(headerBatchCommit, "1")
			return l.commitBatch(ctx, msg, len(items))
		}

		unstagedBytes += len(msg.Data)
		if unstagedBytes < maxUnstagedBytes {
			err = l.nc.PublishMsg(msg)
		} else { // let the server catch up, so that it drops no messages
			unstagedBytes = 0
			err = l.sendAndAwaitStaging(ctx, msg)
		}
		if err != nil {
			// The whole batch counts as not sent, because the server never stores it without its last message.
			return 0, fmt.Errorf("%w: send a commit to NATS as part of an atomic batch: %w", errNotSent, err)
		}
	}

	return 0, errNotSent
}

// sendAndAwaitStaging sends a message of an atomic batch. It waits until the server has staged the batch so far, that
// is, written it to temporary storage on disk.
func (l *Log) sendAndAwaitStaging(ctx context.Context, msg *nats.Msg) error {
	response, err := l.nc.RequestMsgWithContext(ctx, msg)
	if err != nil {
		return err
	}
	if len(response.Data) == 0 { // an empty response confirms the staging
		return nil
	}

	_, err = decodeBatchAck(response.Data)
	return err
}

// commitBatch sends the last message of an atomic batch, which makes the server store the whole batch. It returns the
// sequence of that message.
func (l *Log) commitBatch(ctx context.Context, msg *nats.Msg, batchSize int) (lastSeq uint64, err error) {
	response, err := l.nc.RequestMsgWithContext(ctx, msg)
	if err != nil {
		if errors.Is(err, nats.ErrConnectionClosed) || errors.Is(err, nats.ErrReconnectBufExceeded) {
			err = fmt.Errorf("%w: publish the last message of the batch: %w", errNotSent, err)
		}
		return 0, err
	}

	ack, err := decodeBatchAck(response.Data)
	if err != nil {
		return 0, err
	}
	if ack.Count != batchSize || ack.Seq < uint64(batchSize) { // sequences start at 1, so n messages end at n or later
		return 0, fmt.Errorf("eventlog: the server acknowledged %d of %d messages in the batch", ack.Count, batchSize)
	}

	return ack.Seq, nil
}

func decodeBatchAck(data []byte) (ack batchAck, err error) {
	if err := json.Unmarshal(data, &ack); err != nil {
		return ack, fmt.Errorf("eventlog: decode acknowledgement of batch: %w", err)
	}
	if ack.Error != nil {
		return ack, ack.Error
	}
	return ack, nil
}

func versionGapError(commit *eventv1.Commit, expected uint64) error {
	return fmt.Errorf("%w: the aggregate's versions are not consecutive; the log is damaged, or a writer "+
		"skipped the concurrency check",
		decider.Refuse(CodeVersionGap, "aggregate", commit.GetAggregate(), "id", commit.GetAggregateId(),
			"expected", strconv.FormatUint(expected, 10), "found", strconv.FormatUint(commit.GetVersion(), 10)))
}
