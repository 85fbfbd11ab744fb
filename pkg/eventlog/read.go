package eventlog

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
)

// Reading with the server's batched direct get (NATS ADR-31): one request returns many messages and needs no consumer.

const (
	// maxReadCommits and maxReadBytes limit one response to a read. They are so high that decoding a response takes
	// much longer than the round trip.
	maxReadCommits = 1000
	maxReadBytes   = 4 << 20
	// maxEmptyReadsStandalone is how many times a server without a cluster may return nothing for an expected commit.
	// After that, the commit counts as missing from the log.
	maxEmptyReadsStandalone = 5
	// maxEmptyReadsCluster is how many times a cluster may return nothing for an expected commit before the reader
	// reports a gap. The response may come from a replica that needs a few seconds to catch up.
	maxEmptyReadsCluster = 9
	// maxLeaderReads limits how many commits LoadLatest reads from the leader, with one request each.
	maxLeaderReads = 256
	// errCodeNoMessage is JetStream's error code for a message that does not exist.
	errCodeNoMessage = 10037
)

// Load returns the commits of one aggregate with a sequence greater than afterSeq, oldest first. A caller that caches
// the aggregate's state passes the sequence of the last commit in that state; 0 loads all commits. An aggregate without
// commits is not an error.
//
// Load fails with CodeVersionGap if the versions are not consecutive, CodeHole if the commit at afterSeq no longer
// exists, CodeUnknownEvent if a commit cannot be decoded, and CodeNoWorkspace if the workspace has no log. In a
// cluster, a lagging replica may omit the latest commits. A decision based on such a state gets CodeConflict from
// Append.
func (l *Log) Load(ctx context.Context, workspace, aggregate, id string, afterSeq uint64) ([]Recorded, error) {
	switch {
	case !IsValidWorkspace(workspace):
		return nil, malformedFieldError("workspace")
	case !isValidID(aggregate):
		return nil, malformedFieldError("aggregate")
	case !isValidAggregateID(id):
		return nil, malformedFieldError("aggregate_id")
	}

	subject := aggregateSubject(workspace, aggregate, id)
	for retries := 0; ; retries++ {
		commits, foundAny, err := l.readAggregateCommits(ctx, workspace, subject, afterSeq)
		if err != nil {
			return nil, err
		}
		if afterSeq == 0 || foundAny {
			return commits, nil
		}

		// The commit at afterSeq is missing. In a cluster the replica may only be lagging, so retry with backoff.
		if l.nc.ConnectedClusterName() == "" || retries >= maxEmptyReadsCluster {
			return nil, gapError(workspace, afterSeq, 0)
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(minBackoff << retries):
		}
	}
}

// LoadLatest is like Load, but in a cluster it also asks the stream's leader for commits that a replica may not have
// yet. Writers use it so that they do not decide on stale state. The caller must check that the versions of the result
// are consecutive.
func (l *Log) LoadLatest(ctx context.Context, workspace, aggregate, id string, afterSeq uint64) ([]Recorded, error) {
	commits, err := l.Load(ctx, workspace, aggregate, id, afterSeq)
	if err != nil || !bus.InCluster(l.nc) {
		return commits, err
	}

	subject := aggregateSubject(workspace, aggregate, id)
	for range maxLeaderReads {
		if len(commits) > 0 {
			afterSeq = commits[len(commits)-1].Seq
		}

		msg, err := l.nextMessageOnSubject(ctx, workspace, subject, afterSeq)
		if err != nil || msg == nil {
			return commits, err
		}

		commit, err := Decode(msg.Subject, msg.Data)
		if err != nil {
			return nil, decodeError(msg.Seq, err)
		}

		commits = append(commits, Recorded{Seq: msg.Seq, Commit: commit, Data: msg.Data})
	}

	return commits, nil
}

// readAggregateCommits returns the commits of one aggregate that follow the sequence afterSeq, and checks that their
// versions are consecutive. It starts reading at afterSeq itself, to verify that the caller's last known commit still
// exists. foundAny is false if the server returned no commit at all.
func (l *Log) readAggregateCommits(
	ctx context.Context, workspace, subject string, afterSeq uint64,
) (commits []Recorded, foundAny bool, err error) {
	lastVersion := uint64(0)
	request := directGetRequest{Seq: max(1, afterSeq), Subject: subject, Batch: maxReadCommits, MaxBytes: maxReadBytes}
	for more := true; more; {
		more, err = l.directGet(ctx, workspace, request, func(seq uint64, msg *nats.Msg) error {
			storedCommit, err := decodeStoredCommit(seq, msg)
			if err != nil {
				return err
			}

			expectsKnownCommit := request.Seq == afterSeq // true only for the first message
			switch {
			case expectsKnownCommit && seq != afterSeq:
				return gapError(workspace, afterSeq, seq)
			case expectsKnownCommit: // the caller already has this commit
			case storedCommit.Commit.GetVersion() != lastVersion+1:
				return versionGapError(storedCommit.Commit, lastVersion+1)
			default:
				commits = append(commits, storedCommit)
			}

			lastVersion = storedCommit.Commit.GetVersion()
			request.Seq = seq + 1
			return nil
		})
		if err != nil {
			return nil, false, err
		}
	}

	return commits, lastVersion > 0, nil
}

// Read iterates over the commits of a workspace with sequences from fromSeq to toSeq, inclusive. If fromSeq is 0, it
// starts at the first commit. If toSeq is 0, it ends at the last commit that exists when Read starts.
//
// It stops with CodeHole at the first gap, and with CodeUnknownEvent at the first commit that it cannot decode. It also
// reports CodeHole if the log ends before fromSeq-1 or before toSeq, because the log must then have lost commits.
func (l *Log) Read(ctx context.Context, workspace string, fromSeq, toSeq uint64) iter.Seq2[Recorded, error] {
	return l.read(ctx, workspace, fromSeq, toSeq, decodeStoredCommit)
}

// ReadBytes is like Read, but leaves Recorded.Commit nil, and so also returns the commits that it could not decode.
func (l *Log) ReadBytes(ctx context.Context, workspace string, fromSeq, toSeq uint64) iter.Seq2[Recorded, error] {
	return l.read(ctx, workspace, fromSeq, toSeq, func(seq uint64, msg *nats.Msg) (Recorded, error) {
		return Recorded{Seq: seq, Data: msg.Data}, nil
	})
}

func (l *Log) read(
	ctx context.Context, workspace string, fromSeq, toSeq uint64, decode func(uint64, *nats.Msg) (Recorded, error),
) iter.Seq2[Recorded, error] {
	return func(yield func(Recorded, error) bool) {
		logLastSeq, err := l.Last(ctx, workspace)
		if err != nil {
			yield(Recorded{}, err)
			return
		}

		firstSeq := max(1, fromSeq)
		if toSeq == 0 {
			toSeq = logLastSeq
		}
		if requiredSeq := max(firstSeq-1, toSeq); requiredSeq > logLastSeq {
			yield(Recorded{}, gapError(workspace, requiredSeq, 0))
			return
		}

		err = l.readMessages(ctx, workspace, firstSeq, toSeq, func(seq uint64, msg *nats.Msg) error {
			storedCommit, err := decode(seq, msg)
			if err != nil {
				return err
			}
			if !yield(storedCommit, nil) {
				return errStopIteration
			}
			return nil
		})
		if err != nil && !errors.Is(err, errStopIteration) {
			yield(Recorded{}, err)
		}
	}
}

// After returns up to limit commits of a workspace, starting at the sequence afterSeq+1. It sends a single request that
// any replica can answer, so the latest commits may be missing. It fails with CodeHole at a gap, and with
// CodeUnknownEvent at a commit that it cannot decode.
func (l *Log) After(ctx context.Context, workspace string, afterSeq uint64, limit int) ([]Recorded, error) {
	if !IsValidWorkspace(workspace) {
		return nil, malformedFieldError("workspace")
	}

	var commits []Recorded
	request := directGetRequest{Seq: afterSeq + 1, Batch: limit, MaxBytes: maxReadBytes}
	_, err := l.directGet(ctx, workspace, request, func(seq uint64, msg *nats.Msg) error {
		if expectedSeq := request.Seq + uint64(len(commits)); seq != expectedSeq {
			return gapError(workspace, expectedSeq, seq)
		}
		storedCommit, err := decodeStoredCommit(seq, msg)
		commits = append(commits, storedCommit)
		return err
	})
	if err != nil {
		return nil, err
	}

	return commits, nil
}

// errStopIteration means that the caller ended the iteration.
var errStopIteration = errors.New("eventlog: the caller stopped the iteration")

func decodeStoredCommit(seq uint64, msg *nats.Msg) (Recorded, error) {
	commit, err := Decode(lastHeaderValue(msg.Header, jetstream.SubjectHeader), msg.Data)
	if err != nil {
		return Recorded{}, decodeError(seq, err)
	}
	return Recorded{Seq: seq, Commit: commit, Data: msg.Data}, nil
}

// readMessages calls handle for each message with a sequence from fromSeq to toSeq, in order. It fails with CodeHole at
// the first gap. If the server returns no messages, it retries a few times before it reports a gap.
func (l *Log) readMessages(
	ctx context.Context, workspace string, fromSeq, toSeq uint64, handle func(seq uint64, msg *nats.Msg) error,
) error {
	pause := minBackoff
	maxEmptyReads := maxEmptyReadsStandalone
	if l.nc.ConnectedClusterName() != "" {
		maxEmptyReads = maxEmptyReadsCluster
	}

	emptyReads := 0
	for nextSeq := fromSeq; nextSeq <= toSeq; {
		remaining := toSeq - nextSeq + 1
		request := directGetRequest{Seq: nextSeq, Batch: int(min(maxReadCommits, remaining)), MaxBytes: maxReadBytes}
		_, err := l.directGet(ctx, workspace, request, func(seq uint64, msg *nats.Msg) error {
			if seq != nextSeq {
				return gapError(workspace, nextSeq, seq)
			}
			nextSeq++
			return handle(seq, msg)
		})
		if err != nil {
			return err
		}

		if gotMessages := nextSeq > request.Seq; gotMessages {
			emptyReads = 0
			continue
		}

		emptyReads++
		if emptyReads == maxEmptyReads {
			return gapError(workspace, nextSeq, 0)
		}

		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(pause):
			pause *= 2
		}
	}

	return nil
}

// directGetRequest is the body of a JetStream direct get. It asks for up to Batch messages starting at Seq, limited to
// Subject unless that is empty.
type directGetRequest struct {
	Seq      uint64 `json:"seq"`
	Subject  string `json:"next_by_subj,omitempty"`
	Batch    int    `json:"batch"`
	MaxBytes int    `json:"max_bytes"`
}

// directGet sends one JetStream direct get request, and calls handle for each message of the response as it arrives.
// more is true if the stream has further matching messages.
func (l *Log) directGet(
	ctx context.Context, workspace string, request directGetRequest, handle func(seq uint64, msg *nats.Msg) error,
) (more bool, err error) {
	payload, err := json.Marshal(request)
	if err != nil {
		return false, fmt.Errorf("eventlog: encode read request: %w", err)
	}

	ctx, cancel := context.WithTimeoutCause(ctx, readTimeout, errReadTimeout)
	defer cancel()

	responses, msg, err := l.beginRead(ctx, workspace, payload)
	if err != nil {
		return false, err
	}
	defer func() { _ = responses.Unsubscribe() }() // discards messages that are still on their way

	for {
		switch status := msg.Header.Get("Status"); status {
		case "": // a message of the stream
			seq, err := strconv.ParseUint(lastHeaderValue(msg.Header, jetstream.SequenceHeader), 10, 64)
			if err != nil {
				return false, unknownEventError("a message without a sequence number")
			}
			if err := handle(seq, msg); err != nil {
				return false, err
			}
		case "204": // end of this response
			return msg.Header.Get("Nats-Num-Pending") != "0", nil
		case "404": // no matching message
			return false, nil
		default:
			return false, fmt.Errorf("eventlog: direct get failed with status %s %s", status, msg.Header.Get("Description"))
		}

		if msg, err = responses.NextMsgWithContext(ctx); err != nil {
			return false, l.readError(ctx, workspace, err)
		}
	}
}

// beginRead sends a direct get request. It returns the first message of the response, and the subscription on which the
// rest arrive, which the caller must unsubscribe. In a cluster, it resends the request if no server responds in time.
func (l *Log) beginRead(ctx context.Context, workspace string, payload []byte) (*nats.Subscription, *nats.Msg, error) {
	subject := bus.LogAPI + ".DIRECT.GET." + Stream(workspace)
	for attemptTimeout := firstReadWait; ; attemptTimeout *= 2 {
		responses, err := l.nc.SubscribeSync(l.nc.NewRespInbox())
		if err != nil {
			return nil, nil, l.translateError(workspace, err)
		}

		if err := l.nc.PublishRequest(subject, responses.Subject, payload); err != nil {
			_ = responses.Unsubscribe()
			return nil, nil, l.translateError(workspace, err)
		}

		attemptCtx, cancel := ctx, func() {}
		if bus.InCluster(l.nc) {
			attemptCtx, cancel = context.WithTimeout(ctx, attemptTimeout)
		}

		firstMsg, err := responses.NextMsgWithContext(attemptCtx)
		cancel()
		if err == nil {
			return responses, firstMsg, nil
		}

		_ = responses.Unsubscribe()
		shouldResend := ctx.Err() == nil && errors.Is(err, context.DeadlineExceeded) // only this attempt timed out
		if !shouldResend {
			return nil, nil, l.readError(ctx, workspace, err)
		}
	}
}

var errReadTimeout = errors.New("timed out waiting for the server's next message")

// readError converts the error of a failed read to CodeNoWorkspace if the stream does not exist, and otherwise to
// CodeUnavailable. If the caller's context ended, it returns err unchanged.
func (l *Log) readError(ctx context.Context, workspace string, err error) error {
	if errors.Is(err, nats.ErrNoResponders) {
		if _, streamErr := l.stream(ctx, workspace); errors.Is(streamErr, jetstream.ErrStreamNotFound) {
			return decider.Refuse(CodeNoWorkspace, "workspace", workspace)
		}
	}

	if errors.Is(context.Cause(ctx), errReadTimeout) {
		err = errReadTimeout // ctx ended because of this package's own timeout
	}
	if ctx.Err() != nil && err != errReadTimeout {
		return err // the caller's context ended
	}

	return fmt.Errorf("%w: read the event log: %w", decider.Refuse(CodeUnavailable, "workspace", workspace), err)
}

// lastHeaderValue returns the last value of a header. If the stored message has a header with the same name as one that
// the server adds, the last value is the server's.
func lastHeaderValue(header nats.Header, name string) string {
	values := header.Values(name)
	if len(values) == 0 {
		return ""
	}
	return values[len(values)-1]
}

func decodeError(seq uint64, err error) error { return fmt.Errorf("decode commit %d: %w", seq, err) }

// storedMessage is a message as the log's leader returns it.
type storedMessage struct {
	Subject string `json:"subject"`
	Seq     uint64 `json:"seq"`
	Data    []byte `json:"data"`
	Header  []byte `json:"hdrs"`
}

func (s *storedMessage) id() string {
	header, err := nats.DecodeHeadersMsg(s.Header)
	if err != nil {
		return ""
	}
	return header.Get(jetstream.MsgIDHeader)
}

func (s *storedMessage) equals(commit *encodedCommit) bool {
	return s.Subject == commit.subject && bytes.Equal(s.Data, commit.data)
}

// nextAggregateMessage returns the first stored message of the commit's aggregate after commit.expectedLastSeq, or nil
// if there is none. It asks the stream's leader, which has every acknowledged commit.
func (l *Log) nextAggregateMessage(ctx context.Context, commit *encodedCommit) (*storedMessage, error) {
	return l.nextMessageOnSubject(ctx, commit.workspace, commit.subject, commit.expectedLastSeq)
}

// nextMessageOnSubject asks the stream's leader for the first message on subject with a sequence above afterSeq. It
// returns nil if there is none.
func (l *Log) nextMessageOnSubject(
	ctx context.Context, workspace, subject string, afterSeq uint64,
) (*storedMessage, error) {
	return l.getMessage(ctx, workspace, map[string]any{"seq": afterSeq + 1, "next_by_subj": subject})
}

// messageAt returns the stored message with the given sequence, or nil if there is none. It asks the stream's leader.
func (l *Log) messageAt(ctx context.Context, workspace string, seq uint64) (*storedMessage, error) {
	return l.getMessage(ctx, workspace, map[string]any{"seq": seq})
}

// getMessage sends a STREAM.MSG.GET request to the leader of a workspace's stream. It returns nil if no message
// matches.
func (l *Log) getMessage(ctx context.Context, workspace string, request any) (*storedMessage, error) {
	payload, err := json.Marshal(request)
	if err != nil {
		return nil, fmt.Errorf("eventlog: encode read request: %w", err)
	}

	ctx, cancel := context.WithTimeout(ctx, ackTimeout)
	defer cancel()

	message, err := bus.AwaitLeader(ctx, l.nc, func(ctx context.Context) (*storedMessage, error) {
		reply, err := l.nc.RequestWithContext(ctx, bus.LogAPI+".STREAM.MSG.GET."+Stream(workspace), payload)
		if err != nil {
			return nil, err
		}

		var response struct {
			Error   *jetstream.APIError `json:"error"`
			Message *storedMessage      `json:"message"`
		}
		if err := json.Unmarshal(reply.Data, &response); err != nil {
			return nil, err
		}
		if response.Error != nil && response.Error.ErrorCode != errCodeNoMessage {
			return nil, response.Error
		}

		return response.Message, nil
	})
	if err != nil {
		return nil, l.translateError(workspace, err)
	}

	return message, nil
}
