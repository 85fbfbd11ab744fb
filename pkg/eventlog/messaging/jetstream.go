package messaging

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
)

// The keys of the Watermill metadata on messages from JetStream. Every message has KeySubject. Commits of the event log
// also have a workspace, a sequence and event types.
const (
	KeySubject    = "subject"
	KeyWorkspace  = "workspace"
	KeySequence   = "sequence"    // the commit's sequence; parse it with the function Number
	KeyEventTypes = "event_types" // comma-separated names of the commit's event types
	keyDelay      = "delay"       // the redelivery delay that Postpone requested, in nanoseconds
)

const (
	// prefetchCommits is how many commits the server may send in advance. It is low because each can be 1 MiB.
	prefetchCommits = 100
	// consumerIdleTimeout is the time after which the server deletes an unused consumer. It must exceed 30 s, the
	// interval at which an idle client renews its pull request.
	consumerIdleTimeout = 2 * time.Minute
	// ackTimeout is how long the server has to confirm an acknowledgement.
	ackTimeout = 5 * time.Second
	// firstRedeliveryDelay is how long a queued message waits after its handler's first failure. The delay doubles with
	// each failure, up to maxRedeliveryDelay.
	firstRedeliveryDelay = 500 * time.Millisecond
	maxRedeliveryDelay   = 30 * time.Second
)

// ErrPostponed means that a handler called Postpone to get its message again later. It does not indicate a failure.
var ErrPostponed = errors.New("the handler postponed the queued message")

// Postpone asks for a message from ConsumeQueue to be delivered again after delay, which is capped at 30 s. The handler
// must return the resulting error.
func Postpone(msg *message.Message, delay time.Duration) error {
	SetNumber(msg, keyDelay, uint64(min(delay, maxRedeliveryDelay)))
	return fmt.Errorf("%w: redelivery requested in %s", ErrPostponed, delay)
}

// ConsumeQueue fetches one message from a durable consumer and delivers it to the handler. It returns nil if no message
// arrives before the pull request expires. It never prefetches, so that no message waits here while another process is
// idle. If the handler fails, the server redelivers the message with growing delays.
func (s *Subscriber) ConsumeQueue(ctx context.Context, queue jetstream.Consumer) error {
	queued, err := queue.Next(jetstream.FetchContext(ctx))
	if errors.Is(err, nats.ErrTimeout) || errors.Is(err, jetstream.ErrNoMessages) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("fetch message from work queue: %w", err)
	}

	msg := message.NewMessage(queued.Subject(), queued.Data())
	msg.Metadata.Set(KeySubject, queued.Subject())

	switch {
	case s.Deliver(ctx, msg):
		ackCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), ackTimeout)
		defer cancel()
		err = queued.DoubleAck(ackCtx)
	case ctx.Err() != nil: // stopping: release the message for the next process at once
		err = queued.Nak()
	case Number(msg, keyDelay) > 0:
		err = queued.NakWithDelay(time.Duration(Number(msg, keyDelay)))
	default:
		var deliveries uint64
		if meta, err := queued.Metadata(); err == nil {
			deliveries = meta.NumDelivered
		}
		err = queued.NakWithDelay(redeliveryDelay(deliveries))
	}
	if err != nil {
		return fmt.Errorf("send ack or nak for queued message %s: %w", queued.Subject(), err)
	}

	return nil
}

func redeliveryDelay(deliveries uint64) time.Duration {
	delay := firstRedeliveryDelay
	for n := uint64(1); n < deliveries && delay < maxRedeliveryDelay; n++ {
		delay *= 2
	}
	return min(delay, maxRedeliveryDelay)
}

// FollowLog delivers the commits of a workspace to the handler in order, starting at fromSeq. It skips the commits for
// which isWanted returns false. It runs until ctx ends, the log has a gap (eventlog.CodeHole), the consumer is lost, or
// the handler fails. nextSeq is the sequence at which to resume.
func (s *Subscriber) FollowLog(
	ctx context.Context, logAPI jetstream.JetStream, workspace string, fromSeq uint64,
	isWanted func(seq uint64, subject, eventTypes string) bool,
) (nextSeq uint64, err error) {
	consumer, err := logAPI.OrderedConsumer(ctx, eventlog.Stream(workspace), jetstream.OrderedConsumerConfig{
		DeliverPolicy: jetstream.DeliverByStartSequencePolicy, OptStartSeq: fromSeq,
		InactiveThreshold: consumerIdleTimeout,
		MaxResetAttempts:  1, // otherwise nats.go retries forever while it holds a lock that Stop needs
	})
	if err != nil {
		return fromSeq, fmt.Errorf("create consumer of the event log: %w", err)
	}

	commits, err := consumer.Messages(jetstream.PullMaxMessages(prefetchCommits))
	if err != nil {
		return fromSeq, fmt.Errorf("start consumer of the event log: %w", err)
	}
	defer commits.Stop()

	for nextSeq = fromSeq; ; nextSeq++ {
		commit, err := receiveCommit(ctx, commits, workspace, nextSeq)
		if err != nil {
			return nextSeq, err
		}

		eventTypes := eventlog.Types(commit.Headers())
		if !isWanted(nextSeq, commit.Subject(), eventTypes) {
			continue
		}

		msg := message.NewMessage(fmt.Sprint(workspace, "/", nextSeq), commit.Data())
		msg.Metadata = message.Metadata{KeySubject: commit.Subject(), KeyWorkspace: workspace, KeyEventTypes: eventTypes}
		SetNumber(msg, KeySequence, nextSeq)
		if !s.Deliver(ctx, msg) {
			return nextSeq, fmt.Errorf("the event log's subscriber failed at commit %s; the cause is logged", msg.UUID)
		}
	}
}

// receiveCommit waits for the next commit from the consumer. If that commit's sequence is not expectedSeq, the log has
// a gap, and receiveCommit fails with eventlog.CodeHole.
func receiveCommit(
	ctx context.Context, commits jetstream.MessagesContext, workspace string, expectedSeq uint64,
) (jetstream.Msg, error) {
	commit, err := commits.Next(jetstream.NextContext(ctx))
	if err != nil {
		return nil, fmt.Errorf("receive the next commit from the event log: %w", err)
	}

	meta, err := commit.Metadata()
	if err != nil {
		return nil, fmt.Errorf("read sequence of commit: %w", err)
	}
	if foundSeq := meta.Sequence.Stream; foundSeq != expectedSeq {
		return nil, fmt.Errorf("%w: a commit is missing from the event log; restore the log from a backup",
			decider.Refuse(eventlog.CodeHole, "workspace", workspace,
				"expected", fmt.Sprint(expectedSeq), "found", fmt.Sprint(foundSeq)))
	}

	return commit, nil
}
