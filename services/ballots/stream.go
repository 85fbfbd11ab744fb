package ballots

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
	"tavolo/pkg/eventlog/streamwrite"
)

// The JetStream stream BOX stores the encrypted ballots of all boxes, and keeps only the last message of each subject:
//
//	box.<box>.b.<pseudonym>       a participant's ballot that arrived alone
//	box.<box>.b.bundle-<random>   ballots that arrived together (bundle.go)
//	box.<box>.close               the close marker: after it the box accepts no ballots
//
// Each write of a ballot states the last sequence of this box that the writer has seen, and the server rejects the
// write if the box has a newer message. So even with several processes, no ballot can follow the close marker or
// overwrite a ballot that its writer has not seen.

const (
	streamName = "BOX"
	// writeInProgressCode is the JetStream error code for a write that a cluster rejects because an earlier write to
	// the same ballot box is still being replicated.
	writeInProgressCode = 10164
	// clusterAckWait is how long a write waits for its acknowledgement in a cluster, whose leader may have failed.
	clusterAckWait = 2 * time.Second
	// clusterRetryPause is the pause before retrying a write that the cluster did not acknowledge.
	clusterRetryPause = 100 * time.Millisecond
)

// ballotStream reads and writes the JetStream stream BOX, which holds the encrypted ballots.
type ballotStream struct {
	js          jetstream.JetStream
	stream      jetstream.Stream
	serviceConn *nats.Conn
}

func allSubjects(boxID string) string { return "box." + boxID + ".>" }

func closeSubject(boxID string) string { return "box." + boxID + ".close" }

// ballotSubject returns the subject of a ballot. Both arguments can be wildcards.
func ballotSubject(boxID, pseudonym string) string { return "box." + boxID + ".b." + pseudonym }

// openBallotStream fails if an existing stream has unexpected settings.
func openBallotStream(ctx context.Context, o Options) (*ballotStream, error) {
	js, err := jetstream.New(o.BallotsConn)
	if err != nil {
		return nil, err
	}

	// AllowDirect stays false, because a direct get may be answered by a replica that lacks the last ballot.
	config := jetstream.StreamConfig{
		Name: streamName, Subjects: []string{"box.>"}, Storage: jetstream.FileStorage, Replicas: max(1, o.Replicas),
		MaxMsgsPerSubject: 1, Discard: jetstream.DiscardOld, DenyDelete: true,
	}
	stream, err := js.CreateStream(ctx, config)
	if errors.Is(err, jetstream.ErrStreamNameAlreadyInUse) {
		// The stream exists with other settings, but the operator may change the number of replicas. Retry with the
		// existing number, so that the server checks only the other settings.
		if stream, err = js.Stream(ctx, streamName); err == nil {
			config.Replicas = stream.CachedInfo().Config.Replicas
			stream, err = js.CreateStream(ctx, config)
		}
	}

	return &ballotStream{js, stream, o.Conn}, err
}

func (s *ballotStream) next(ctx context.Context, boxID string, from uint64) (*jetstream.RawStreamMsg, error) {
	return bus.AwaitLeader(ctx, s.js.Conn(), func(ctx context.Context) (*jetstream.RawStreamMsg, error) {
		return s.stream.GetMsg(ctx, from, jetstream.WithGetMsgSubject(allSubjects(boxID)))
	})
}

// In a cluster it retries until a leader acknowledges or rejects the write. If an earlier attempt was stored without an
// acknowledgement, the precondition fails with a conflict.
func (s *ballotStream) publish(
	ctx context.Context, subject string, data []byte, precondition jetstream.PublishOpt,
) (_ *jetstream.PubAck, err error) {
	attempt := streamwrite.Begin(s.serviceConn, s.js.Conn(), streamName)
	defer func() { attempt.End(err) }()

	if !bus.InCluster(s.js.Conn()) {
		return s.js.Publish(ctx, subject, data, precondition)
	}

	for {
		attemptCtx, cancel := context.WithTimeout(ctx, clusterAckWait)
		ack, err := s.js.Publish(attemptCtx, subject, data, precondition, jetstream.WithRetryAttempts(0))
		cancel()
		isRetryable := hasErrorCode(err, writeInProgressCode) || bus.Leaderless(err) ||
			errors.Is(err, context.DeadlineExceeded)
		if !isRetryable {
			return ack, err
		}

		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(clusterRetryPause):
		}
	}
}

func hasErrorCode(err error, code jetstream.ErrorCode) bool {
	apiErr, ok := errors.AsType[*jetstream.APIError](err)
	return ok && apiErr.ErrorCode == code
}

func isConflict(err error) bool {
	jsErr, ok := errors.AsType[jetstream.JetStreamError](err)
	return ok && jsErr.APIError() != nil && jsErr.APIError().ErrorCode == jetstream.JSErrCodeStreamWrongLastSequence
}

// purge deletes the ballots of a finished box. It keeps the marker that closed the box, or writes an empty marker if
// there is none. Otherwise a process that has missed the end of the vote would see an open, empty box, and accept a
// ballot that is never counted.
func (s *ballotStream) purge(ctx context.Context, boxID string) error {
	if err := s.markClosed(ctx, boxID, nil); err != nil {
		return err
	}
	if err := s.stream.Purge(ctx, jetstream.WithPurgeSubject(ballotSubject(boxID, ">"))); err != nil {
		return fmt.Errorf("ballots: delete ballots from the stream: %w", err)
	}
	return nil
}

// markClosed publishes the final message of a ballot box, after which the box accepts no ballots. The payload is the
// encoded command that closed the box, or empty. If the box is closed already, markClosed changes nothing.
func (s *ballotStream) markClosed(ctx context.Context, boxID string, closeCommand []byte) error {
	ifSubjectEmpty := jetstream.WithExpectLastSequencePerSubject(0)
	_, err := s.publish(ctx, closeSubject(boxID), closeCommand, ifSubjectEmpty)
	if err != nil && !isConflict(err) {
		return fmt.Errorf("ballots: mark ballot box as closed: %w", err)
	}
	return nil
}

func (s *ballotStream) boxIDs(ctx context.Context) (map[string]bool, error) {
	info, err := bus.AwaitLeader(ctx, s.js.Conn(), func(ctx context.Context) (*jetstream.StreamInfo, error) {
		return s.stream.Info(ctx, jetstream.WithSubjectFilter(ballotSubject("*", "*")))
	})
	if err != nil {
		return nil, err
	}

	ids := map[string]bool{}
	for subject := range info.State.Subjects {
		boxID := strings.Split(subject, ".")[1] // box.<id>.b.<pseudonym>
		ids[boxID] = true
	}

	return ids, nil
}
