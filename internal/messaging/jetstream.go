package messaging

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/decider"
	"tavolo/pkg/eventlog"
)

// Metadata of messages from JetStream. All have a subject; commits also have the others.
const (
	KeySubject    = "subject"
	KeyWorkspace  = "workspace"
	KeySequence   = "sequence"    // a Number
	KeyEventTypes = "event_types" // as eventlog.Types returns them
	keyDelay      = "delay"       // set by Postpone
)

const (
	// prefetch is how many commits the server may send in advance. A commit can be up to 1 MiB.
	prefetch = 100
	// consumerIdleTimeout is the time after which the server deletes an unused consumer. It must exceed the 30 s
	// between a reader's requests.
	consumerIdleTimeout = 2 * time.Minute
	// ackTimeout is how long the server has to confirm an acknowledgement.
	ackTimeout = 5 * time.Second
	// firstRedelivery is the delay of a queue's message after its first failure. It doubles up to maxDelay.
	firstRedelivery = 500 * time.Millisecond
	maxDelay        = 30 * time.Second
)

// ErrPostponed is wrapped by the errors of Postpone. It does not indicate a failure.
var ErrPostponed = errors.New("postponed")

// Postpone returns the error with which a handler of ConsumeQueue asks to get its message again after a delay, of
// 30 s at most.
func Postpone(msg *message.Message, delay time.Duration) error {
	SetNumber(msg, keyDelay, uint64(min(delay, maxDelay)))
	return fmt.Errorf("%w by %s", ErrPostponed, delay)
}

// ConsumeQueue delivers the next message of a durable consumer, if one arrives within a pull request. It fetches only
// one, so that no message waits here while another process is idle. After the handler has failed, the server
// redelivers the message with growing delays.
func (s *Subscriber) ConsumeQueue(ctx context.Context, queue jetstream.Consumer) error {
	queued, err := queue.Next(jetstream.FetchContext(ctx))
	if errors.Is(err, nats.ErrTimeout) || errors.Is(err, jetstream.ErrNoMessages) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("fetch message: %w", err)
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
		return fmt.Errorf("acknowledge %s: %w", queued.Subject(), err)
	}

	return nil
}

// redeliveryDelay returns the delay before the next delivery, from the number of deliveries so far.
func redeliveryDelay(deliveries uint64) time.Duration {
	delay := firstRedelivery
	for n := uint64(1); n < deliveries && delay < maxDelay; n++ {
		delay *= 2
	}
	return min(delay, maxDelay)
}

// FollowLog delivers the commits of a workspace in order, starting at sequence from, until ctx ends or an error
// occurs: a hole in the log (eventlog.CodeHole), a lost consumer, or a failure of the handler. It returns the
// sequence at which to continue. Commits that wanted rejects are only checked for holes.
func (s *Subscriber) FollowLog(
	ctx context.Context, logAPI jetstream.JetStream, ws string, from uint64,
	wanted func(seq uint64, subject, eventTypes string) bool,
) (next uint64, err error) {
	consumer, err := logAPI.OrderedConsumer(ctx, eventlog.Stream(ws), jetstream.OrderedConsumerConfig{
		DeliverPolicy: jetstream.DeliverByStartSequencePolicy, OptStartSeq: from, InactiveThreshold: consumerIdleTimeout,
		MaxResetAttempts: 1, // or nats.go retries endlessly while it holds a lock that Stop needs
	})
	if err != nil {
		return from, fmt.Errorf("create consumer: %w", err)
	}

	commits, err := consumer.Messages(jetstream.PullMaxMessages(prefetch))
	if err != nil {
		return from, fmt.Errorf("start consumer: %w", err)
	}
	defer commits.Stop()

	for next = from; ; next++ {
		commit, err := receiveCommit(ctx, commits, ws, next)
		if err != nil {
			return next, err
		}

		eventTypes := eventlog.Types(commit.Headers())
		if !wanted(next, commit.Subject(), eventTypes) {
			continue
		}

		msg := message.NewMessage(fmt.Sprint(ws, "/", next), commit.Data())
		msg.Metadata = message.Metadata{KeySubject: commit.Subject(), KeyWorkspace: ws, KeyEventTypes: eventTypes}
		SetNumber(msg, KeySequence, next)
		if !s.Deliver(ctx, msg) {
			return next, fmt.Errorf("handler failed at commit %s", msg.UUID)
		}
	}
}

// receiveCommit waits for the next commit, which must have the sequence seq.
func receiveCommit(
	ctx context.Context, commits jetstream.MessagesContext, ws string, seq uint64,
) (jetstream.Msg, error) {
	commit, err := commits.Next(jetstream.NextContext(ctx))
	if err != nil {
		return nil, fmt.Errorf("receive commit: %w", err)
	}

	meta, err := commit.Metadata()
	if err != nil {
		return nil, fmt.Errorf("read sequence of commit: %w", err)
	}
	if found := meta.Sequence.Stream; found != seq {
		return nil, fmt.Errorf("%w: the log is damaged; restore it from its archive",
			decider.Refuse(eventlog.CodeHole, "workspace", ws, "expected", fmt.Sprint(seq), "found", fmt.Sprint(found)))
	}

	return commit, nil
}
