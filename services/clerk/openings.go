package clerk

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strconv"
	"strings"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/eventlog"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// openings reads the log of one workspace and sets a timer for each vote that opens with a deadline, for each tied
// vote that may need a lot, and for each proposed settlement of a dispute.
//
// It receives every commit, to detect holes, but passes only those of decisions to the handler. It stores its
// position in TIMERS and acknowledges nothing to the server. If handling a commit fails, openings retries with
// growing pauses and reads no further.

const (
	// storePositionEvery is after how many commits without a timer the position is stored. A restart reads at most this many
	// again.
	storePositionEvery = 1000
	// prefetch is how many commits the server may send in advance. A commit can be up to 1 MiB.
	prefetch = 100
	// consumerTTL is after how long the server deletes an unused consumer. It must exceed the 30 s between a reader's
	// requests.
	consumerTTL = 2 * time.Minute
)

// openings is the source of one workspace's commits and their handler.
type openings struct {
	ws     string
	log    *eventlog.Log
	api    jetstream.JetStream
	timers *timers
	logger *slog.Logger

	nextSeq    uint64                    // the next expected sequence; 0 before the position is loaded
	storedSeq  uint64                    // the sequence of the stored position
	reading    jetstream.MessagesContext // nil: next opens it at want
	current    jetstream.Msg             // received, and not yet handled
	currentSeq uint64
	pause      pause
}

func newOpenings(c *Clerk, ws string) *openings {
	return &openings{ws: ws, log: c.log, api: c.logAPI, timers: c.timers, logger: c.logger.With("workspace", ws)}
}

// next returns the current commit if it must be handled again, or else waits for the next one.
func (o *openings) next(ctx context.Context) (*message.Message, error) {
	for o.current == nil && ctx.Err() == nil {
		if err := o.receive(ctx); err != nil && ctx.Err() == nil {
			o.stopReading()
			level := slog.LevelWarn // usually a server restart
			if decider.CodeOf(err) == eventlog.CodeHole {
				level = slog.LevelError
			}
			o.logger.Log(
				ctx, level, "clerk: cannot read the log; deadlines set from here on are not known", "next", o.nextSeq, "error", err,
			)
			o.pause.wait(ctx)
		}
	}

	if ctx.Err() != nil {
		o.stopReading()
		return nil, errStopped
	}

	m := message.NewMessage(o.ws+"/"+strconv.FormatUint(o.currentSeq, 10), o.current.Data())
	m.Metadata.Set(keySubject, o.current.Subject())
	m.Metadata.Set(keySequence, strconv.FormatUint(o.currentSeq, 10))

	return m, nil
}

// finish releases a handled commit. After a failure it pauses, and next returns the same commit again.
func (o *openings) finish(ctx context.Context, done bool) {
	if !done {
		o.pause.wait(ctx)
		return
	}
	o.current = nil
	o.pause = pause{}
}

// receive waits for the next commit that the handler needs and stores it in held. It returns an error at a hole in
// the log.
func (o *openings) receive(ctx context.Context) error {
	if o.reading == nil {
		if err := o.open(ctx); err != nil {
			return err
		}
	}

	for {
		m, err := o.reading.Next(jetstream.NextContext(ctx))
		if err != nil {
			return err
		}

		meta, err := m.Metadata()
		if err != nil {
			return err
		}

		seq := meta.Sequence.Stream
		if seq != o.nextSeq {
			return fmt.Errorf("%w: the log is damaged; restore it from its archive", decider.Refuse(eventlog.CodeHole,
				"workspace", o.ws, "expected", strconv.FormatUint(o.nextSeq, 10), "found", strconv.FormatUint(seq, 10)))
		}

		o.nextSeq++
		worth := strings.HasPrefix(m.Subject(), "log."+o.ws+".decision.") && eventlog.Types(m.Headers()) != ballotsOnly
		if worth || seq >= o.storedSeq+storePositionEvery {
			o.current, o.currentSeq = m, seq
			return nil
		}
	}
}

// open starts to read after the stored position.
func (o *openings) open(ctx context.Context) error {
	if o.nextSeq == 0 {
		if err := o.resume(ctx); err != nil {
			return err
		}
	}

	consumer, err := o.api.OrderedConsumer(ctx, eventlog.Stream(o.ws), jetstream.OrderedConsumerConfig{
		DeliverPolicy: jetstream.DeliverByStartSequencePolicy, OptStartSeq: o.nextSeq, InactiveThreshold: consumerTTL,
		MaxResetAttempts: 1,
	})
	if err != nil {
		return err
	}

	o.reading, err = consumer.Messages(jetstream.PullMaxMessages(prefetch))
	return err
}

// resume loads the stored position. If the log does not have that commit there, because it was restored or
// replaced, resume starts from the beginning: reading commits again is harmless, missing some is not.
func (o *openings) resume(ctx context.Context) error {
	p, err := o.timers.loadPosition(ctx, o.ws)
	if err != nil {
		return err
	}

	if p.Seq > 0 {
		same, err := o.hasCommit(ctx, p)
		if err != nil {
			return err
		}
		if !same {
			o.logger.Warn("clerk: the log is not the one read before; it is read from its beginning", "position", p.Seq)
			p.Seq = 0
		}
	}

	o.nextSeq, o.storedSeq = p.Seq+1, p.Seq
	return nil
}

func (o *openings) hasCommit(ctx context.Context, p position) (bool, error) {
	for r, err := range o.log.Read(ctx, o.ws, p.Seq, p.Seq) {
		switch {
		case decider.CodeOf(err) == eventlog.CodeHole:
			return false, nil
		case err != nil:
			return false, err
		}
		return r.Commit.GetId() == p.Commit, nil
	}

	return false, nil
}

// ballotsOnly is the event type of commits that contain only ballots. Most commits of a decision do, and they set no
// timer.
const ballotsOnly = "BallotCast"

// stopReading stops reading; the next receive starts again at want.
func (o *openings) stopReading() {
	if o.reading != nil {
		o.reading.Stop()
		o.reading = nil
	}
}

// handle handles a commit: it sets the timer that the commit calls for and stores the position.
func (o *openings) handle(m *message.Message) error {
	commit, err := eventlog.Decode(m.Metadata.Get(keySubject), m.Payload)
	if err != nil {
		return err
	}

	seq, err := strconv.ParseUint(m.Metadata.Get(keySequence), 10, 64)
	if err != nil {
		return errors.New("clerk: a message without its sequence")
	}

	t, at, asked := deadline(commit, seq)
	if asked {
		t.workspace = o.ws
		if err := o.timers.set(m.Context(), t, at); err != nil {
			return err
		}
		o.logger.Debug("clerk: timer set", "decision", t.decision, "at", at)
	}

	if asked || seq >= o.storedSeq+storePositionEvery {
		if err := o.timers.storePosition(m.Context(), o.ws, position{seq, commit.GetId()}); err != nil {
			return err
		}
		o.storedSeq = seq
	}

	return nil
}

// deadline returns the timer that a commit calls for, if any: for a vote that it opens with a deadline, for a tied
// vote, or for a settlement that it proposes. Later events count, because a correction may open and close a vote in
// one commit. Deadlines after farthest get no timer.
func deadline(c *eventv1.Commit, seq uint64) (t timer, at time.Time, ok bool) {
	t = timer{decision: c.GetAggregateId(), Opened: seq, Correlation: c.GetCorrelation()}
	for _, e := range c.GetEvents() {
		switch f := e.GetFact().(type) {
		case *eventv1.Event_SettlementProposed:
			t.Opened, t.Proposed, t.ContestedBy = 0, seq, f.SettlementProposed.GetContestedBy()
			return t, e.GetOccurredAt().AsTime().Add(decision.LapsesAfter), true
		case *eventv1.Event_VotingOpened:
			ok = f.VotingOpened.GetClosesAt() != nil
			at = f.VotingOpened.GetClosesAt().AsTime()
		case *eventv1.Event_VotingClosed:
			// The timer fires at once; readDeadline then checks whether the charter breaks ties by lot.
			if ok = f.VotingClosed.GetReason() == eventv1.OutcomeReason_OUTCOME_REASON_TIE_DEFERRED; ok {
				t.Opened, t.Closed, at = 0, seq, e.GetOccurredAt().AsTime()
			}
		case *eventv1.Event_LotDrawn:
			ok = false
		}
	}

	return t, at, ok && !at.After(latestDeadline)
}
