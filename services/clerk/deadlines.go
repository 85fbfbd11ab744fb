package clerk

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/google/uuid"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/eventlog"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// deadlines takes due timers, one at a time, and sends the command that each calls for. It acknowledges a timer
// when the ledger has replied or when there is nothing to do. Otherwise the timer is redelivered with growing
// delays, without limit.
//
// Meanwhile the vote may have been closed, struck, or corrected and opened again with another deadline, and a
// proposed settlement may have been answered or replaced. So deadlines always reads the decision before it acts on
// a timer.

const (
	// firstDelay and longestDelay bound the delay before a failed timer is redelivered. The delay doubles each
	// time.
	firstDelay   = 500 * time.Millisecond
	longestDelay = 30 * time.Second
	// ackTimeout is how long the clerk waits for the server to confirm an acknowledgement.
	ackTimeout = 5 * time.Second
)

// nothingToCloseCodes lists the refusals after which a timer is finished: the vote is over or does not exist, or the group
// must first vote on a changed text, in a round without a deadline.
var nothingToCloseCodes = map[string]bool{
	"decision/not-open":            true,
	"decision/amended-since-asked": true,
	"decision/unknown":             true,
	"decision/cancelled":           true,
	"decision/lot-seed":            true, // the seed's key was destroyed: the tie remains
	"initiative/unknown":           true,
	"workspace/unknown":            true,
}

// errLogBehind reports that the log, as read from this server, does not yet have the commit that set the timer. On a
// cluster, another replica may have it.
var errLogBehind = errors.New("clerk: the log does not reach the opening that the timer is for")

// earlyError reports that a timer fired before the deadline by the clerk's clock.
type earlyError struct{ by time.Duration }

func (e *earlyError) Error() string {
	return "clerk: the timer fired " + e.by.String() + " before the deadline; the clocks of clerk and server differ"
}

// deadlines is the source of due timers and their handler.
type deadlines struct {
	conn        *nats.Conn
	log         *eventlog.Log
	due         jetstream.Consumer
	clock       func() time.Time
	observeTime func(recorded time.Time) // raises clock to at least this time
	logger      *slog.Logger

	current jetstream.Msg // delivered, and not yet acknowledged
	delay   time.Duration // overrides the delay that follows from the number of deliveries
	pause   pause
}

func newDeadlines(c *Clerk) *deadlines {
	return &deadlines{
		conn: c.conn, log: c.log, due: c.timers.due, clock: c.clock, observeTime: c.steady.Saw, logger: c.logger,
	}
}

// next waits for a due timer. It requests one at a time, so that no timer waits here while another clerk is idle.
func (d *deadlines) next(ctx context.Context) (*message.Message, error) {
	for ctx.Err() == nil {
		m, err := d.due.Next(jetstream.FetchContext(ctx))
		switch {
		case err == nil:
			d.current, d.delay, d.pause = m, 0, pause{}
			w := message.NewMessage(m.Subject(), m.Data())
			w.Metadata.Set(keySubject, m.Subject())
			return w, nil
		case ctx.Err() != nil:
		case errors.Is(err, nats.ErrTimeout), errors.Is(err, jetstream.ErrNoMessages): // no timer was due
			d.pause = pause{}
		default:
			d.logger.Warn("clerk: cannot ask for due timers", "error", err)
			d.pause.wait(ctx)
		}
	}

	return nil, errStopped
}

// finish reports the outcome of the current timer to the server. If the report is lost, the server redelivers the
// timer, which is harmless.
func (d *deadlines) finish(ctx context.Context, done bool) {
	var err error
	switch {
	case done:
		acking, cancel := context.WithTimeout(context.WithoutCancel(ctx), ackTimeout)
		defer cancel()
		err = d.current.DoubleAck(acking)
	case ctx.Err() != nil: // stopping: release the timer for the next clerk at once
		err = d.current.Nak()
	case d.delay > 0:
		err = d.current.NakWithDelay(d.delay)
	default:
		var delivered uint64
		if meta, err := d.current.Metadata(); err == nil {
			delivered = meta.NumDelivered
		}
		err = d.current.NakWithDelay(delayAfter(delivered))
	}

	if err != nil {
		d.logger.Warn(
			"clerk: the outcome of a timer is not stored; it comes again", "timer", d.current.Subject(), "error", err,
		)
	}
}

// delayAfter returns the delay before the next delivery, from the number of deliveries so far.
func delayAfter(delivered uint64) time.Duration {
	delay := firstDelay
	for n := uint64(1); n < delivered && delay < longestDelay; n++ {
		delay *= 2
	}
	return min(delay, longestDelay)
}

// handle handles a due timer.
func (d *deadlines) handle(m *message.Message) error {
	t, err := readTimer(m.Metadata.Get(keySubject), m.Payload)
	if err != nil { // not written by a clerk, so a retry cannot help
		d.logger.Error("clerk: an unreadable timer is dropped", "error", err)
		return nil
	}

	logger := d.logger.With("timer", t.id())
	due, waits, err := d.readDeadline(m.Context(), t)
	switch {
	case err != nil:
		return err
	case !waits:
		logger.Debug("clerk: nothing to do: the vote is closed or was opened again, or the settlement has its answer")
		return nil
	}

	if early := due.Sub(d.clock()); early > 0 {
		d.delay = min(early, longestDelay)
		return &earlyError{early}
	}

	receipt, err := d.sendCommand(m.Context(), t)
	switch code := decider.CodeOf(err); {
	case nothingToCloseCodes[code]:
		logger.Debug("clerk: nothing to close", "code", code)
	case err != nil:
		return err
	case receipt.GetCommits() == 0:
		logger.Debug("clerk: closed already")
	default:
		logger.Info("clerk: done at the deadline", "sequence", receipt.GetSequence(), "late", d.clock().Sub(due))
	}

	return nil
}

// readDeadline reads the decision. It returns the deadline, and whether the timer still applies: the same vote is open, the
// settlement is unanswered, or the tie awaits its lot.
func (d *deadlines) readDeadline(ctx context.Context, t timer) (due time.Time, waits bool, err error) {
	a := aggregate.New(aggregate.Key{Kind: aggregate.Decision, ID: t.decision})
	commits, err := d.log.Load(ctx, t.workspace, string(a.Kind), a.ID, 0)
	switch code := decider.CodeOf(err); {
	case code == eventlog.CodeNoWorkspace, code == eventlog.CodeMalformed:
		return time.Time{}, false, nil
	case err != nil:
		return time.Time{}, false, err
	}

	for _, r := range commits {
		d.observeTime(r.Commit.GetRecordedAt().AsTime())
		if err := a.Apply(r.Seq, r.Commit); err != nil {
			return time.Time{}, false, err
		}
	}

	if a.Seq < max(t.Opened, t.Proposed, t.Closed) {
		return time.Time{}, false, fmt.Errorf("%w: %s", errLogBehind, t.id())
	}

	s := a.Decision
	if t.Proposed > 0 {
		i := slices.IndexFunc(s.Disputes, func(x decision.Dispute) bool { return x.By == t.ContestedBy && x.ProposedSeq == t.Proposed })
		if i < 0 || s.Disputes[i].LapsesAt().IsZero() {
			return time.Time{}, false, nil
		}
		return s.Disputes[i].LapsesAt(), true, nil
	}

	if t.Closed > 0 {
		return s.ClosedAt, s.ClosedSeq == t.Closed && s.AwaitsLot() && s.Lot.Seed.Sealed != nil, nil
	}

	return s.ClosesAt, s.Phase == decision.Open && s.OpenedSeq == t.Opened && !s.ClosesAt.IsZero(), nil
}

// sendCommand sends the command to close the vote, end the dispute or draw the lot.
func (d *deadlines) sendCommand(ctx context.Context, t timer) (*commandv1.Receipt, error) {
	id, err := uuid.NewV7()
	if err != nil {
		return nil, fmt.Errorf("clerk: %w", err)
	}

	cmd := &commandv1.Command{
		Id:          id.String(),
		Actor:       &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_CLERK},
		Correlation: t.Correlation,
		Causation:   t.id(),
		Of:          &commandv1.Command_CloseVoting{CloseVoting: &commandv1.CloseVoting{Workspace: t.workspace, Decision: t.decision}},
	}

	if t.Closed > 0 {
		lot := &apiv1.LotResponse{}
		if err := bus.Request(bus.WithCorrelation(ctx, t.Correlation), d.conn, "query.lot", &apiv1.LotRequest{Workspace: t.workspace, Decision: t.decision, AtLeastSequence: t.Closed}, lot); err != nil {
			return nil, fmt.Errorf("clerk: %s: %w", t.id(), err)
		}
		cmd.Of = &commandv1.Command_DrawLot{DrawLot: &commandv1.DrawLot{Workspace: t.workspace, Decision: t.decision, Seed: lot.Seed}}
	}

	if t.Proposed > 0 {
		cmd.Of = &commandv1.Command_LapseDispute{LapseDispute: &commandv1.LapseDispute{Workspace: t.workspace, Decision: t.decision, ContestedBy: t.ContestedBy}}
	}

	receipt, err := bus.Record(bus.WithCorrelation(ctx, t.Correlation), d.conn, t.workspace, cmd)
	if err != nil {
		return nil, fmt.Errorf("clerk: %s: %w", t.id(), err)
	}

	return receipt, nil
}
