package clerk

import (
	"context"
	"errors"
	"fmt"
	"time"
	"uuid"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/message/router/middleware"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/eventlog/messaging"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The handler "deadlines" receives the timers that have fired, one at a time, and sends the matching command to the
// ledger. A timer is acknowledged when the ledger has replied or when there is nothing to do. Otherwise the NATS server
// redelivers it with growing delays, without limit.
//
// Since the timer was set, the vote may have been closed, voided, or reopened with another deadline, and a proposed
// settlement may have been answered or replaced. The handler therefore always reads the decision first.

// dropTimerCodes is the set of error codes for which retrying a timer's command cannot help, for example because
// the vote is already closed. The timer is then dropped.
var dropTimerCodes = map[string]bool{
	"decision/not-open":            true,
	"decision/amended-since-asked": true, // the vote must be repeated, without a deadline
	"decision/unknown":             true,
	"decision/cancelled":           true,
	"decision/lot-seed":            true, // the random seed was erased, so no lot can break the tie
	"initiative/unknown":           true,
	"workspace/unknown":            true,
}

// errReplicaLacksCommit is returned if a timer fires, but the replica of the event log that was read does not yet have
// the commit that set the timer. This can happen in a cluster.
var errReplicaLacksCommit = errors.New("clerk: this event log replica does not yet have the commit that set the timer")

// dueTimersHandler retries a failed timer twice, which covers a short loss of the connection to the ledger. After that,
// the NATS server redelivers the timer later.
func (c *Clerk) dueTimersHandler() messaging.Handler {
	retry := middleware.Retry{
		MaxRetries: 2, InitialInterval: 200 * time.Millisecond, Multiplier: 2, MaxInterval: maxBackoff,
		// The last attempt must end before the server redelivers the timer (ackWait). An attempt makes two requests, of
		// at most bus.RequestTimeout each.
		MaxElapsedTime: 20 * time.Second,
		ShouldRetry: func(attempt middleware.RetryParams) bool {
			return !errors.Is(attempt.Err, messaging.ErrPostponed) // a timer that fired early has not failed
		},
	}

	return messaging.Handler{
		Name: "deadlines", Subscriber: c.dueTimers, Handle: c.handleTimer, Middleware: retry.Middleware,
	}
}

func (c *Clerk) consumeDueTimers(ctx context.Context) {
	var pause time.Duration
	for ctx.Err() == nil {
		err := c.dueTimers.ConsumeQueue(ctx, c.timers.firedConsumer)
		if err == nil || ctx.Err() != nil {
			pause = 0
			continue
		}

		c.logger.Warn("clerk: failed to consume due timers, retrying", "error", err)
		pause = nextBackoff(pause)
		sleep(ctx, pause)
	}
}

// setTimer brings a timer forward if the clerk's clock is ahead of the machine's, by which NATS fires it. It never puts
// one back, because an early timer is postponed, and a late one would stay late.
func (c *Clerk) setTimer(ctx context.Context, t timer, deadline time.Time) error {
	ahead := max(0, time.Until(c.clock.Now().Round(0)))
	return c.timers.set(ctx, t, deadline.Add(-ahead))
}

// handleTimer drops a timer that no longer applies, and postpones a timer whose deadline has not been reached.
func (c *Clerk) handleTimer(msg *message.Message) error {
	timer, err := decodeTimer(msg.Metadata.Get(messaging.KeySubject), msg.Payload)
	if err != nil { // not written by a clerk, so a retry cannot help
		c.logger.Error("clerk: failed to decode a deadline timer; dropping it without sending its command", "error", err)
		return nil
	}
	if timer.MeetingSeq > 0 {
		return c.countAnswers(msg.Context(), timer)
	}

	logger := c.logger.With("timer", timer.id())
	deadline, applies, err := c.readDeadline(msg.Context(), timer)
	if err != nil {
		return err
	}
	if !applies {
		logger.Debug("clerk: dropped a timer because the decision no longer has that deadline")
		return nil
	}
	if remaining := deadline.Sub(c.clock.Now()); remaining > 0 {
		// Postpone asks for a later redelivery, and always returns an error that the handler must pass on.
		return fmt.Errorf("clerk: timer fired too early and will be redelivered: %w", messaging.Postpone(msg, remaining))
	}

	receipt, err := c.sendCommand(msg.Context(), timer)
	code := decider.CodeOf(err)
	switch {
	case dropTimerCodes[code]:
		logger.Debug("clerk: dropped a deadline timer because its command can never succeed", "code", code)
	case err != nil:
		return fmt.Errorf("clerk: send the command for timer %s: %w", timer.id(), err)
	case receipt.GetCommits() == 0:
		logger.Debug("clerk: a deadline passed, but nothing was left to do (e.g. vote already closed)")
	default:
		logger.Info("clerk: a decision's deadline passed, and the scheduled command was recorded",
			"sequence", receipt.GetSequence(), "late", c.clock.Now().Sub(deadline))
	}

	return nil
}

func (c *Clerk) readDeadline(ctx context.Context, timer timer) (deadline time.Time, applies bool, err error) {
	const fromStart = 0
	commits, err := c.log.Load(ctx, timer.workspace, string(aggregate.Decision), timer.decision, fromStart)
	if code := decider.CodeOf(err); code == eventlog.CodeNoWorkspace || code == eventlog.CodeMalformed {
		return time.Time{}, false, nil // a retry cannot help, so the timer is dropped
	}
	if err != nil {
		return time.Time{}, false, err
	}

	for _, recorded := range commits { // the system clock may be behind the log
		c.clock.Saw(recorded.Commit.GetRecordedAt().AsTime())
	}

	replayed := aggregate.New(aggregate.Key{Kind: aggregate.Decision, ID: timer.decision})
	if err := eventlog.Fold(replayed, commits); err != nil {
		return time.Time{}, false, err
	}
	if replayed.Seq < timer.sequence() {
		return time.Time{}, false, fmt.Errorf("%w; timer %s will be retried", errReplicaLacksCommit, timer.id())
	}

	deadline, applies = timer.currentDeadline(replayed.Decision)
	return deadline, applies, nil
}

// currentDeadline returns the timer's deadline according to the current state of the decision, and whether the timer is
// still needed. The timer's non-zero sequence field tells what the timer waits for:
//   - DueDateSeq: the date for implementing the decision; needed until the decision is implemented.
//   - WaitingSeq: the end of a request's long wait; needed while the request waits.
//   - ProposedSeq: the deadline for answering an offer to settle a dispute; needed until the offer is answered.
//   - TiedSeq: a random draw (a lot) to break a tied vote; needed until the draw is made.
//   - OpenedSeq: the deadline for voting; needed while the same vote is open.
func (t timer) currentDeadline(state *decision.State) (deadline time.Time, applies bool) {
	switch {
	case t.DueDateSeq > 0:
		deadline, err := decision.DueEnd(state.OpenDue())
		return deadline, err == nil && t.DueDateSeq == state.DueSeq()
	case t.WaitingSeq > 0:
		return state.LongWaitEnd()
	case t.ProposedSeq > 0:
		for _, dispute := range state.Disputes {
			if dispute.By == t.ContestedBy && dispute.ProposedSeq == t.ProposedSeq {
				answerDeadline := dispute.LapsesAt() // zero if the proposal was answered
				return answerDeadline, !answerDeadline.IsZero()
			}
		}
		return time.Time{}, false
	case t.TiedSeq > 0:
		tieIsStillUnbroken := state.ClosedSeq == t.TiedSeq && state.AwaitsLot()
		return state.ClosedAt, tieIsStillUnbroken && state.Lot.Seed.Sealed != nil // the draw needs its encrypted seed
	default:
		sameVoteIsOpen := state.Phase == decision.Open && state.OpenedSeq == t.OpenedSeq
		return state.ClosesAt, sameVoteIsOpen && !state.ClosesAt.IsZero()
	}
}

func (c *Clerk) sendCommand(ctx context.Context, timer timer) (*commandv1.Receipt, error) {
	ctx = bus.WithCorrelation(ctx, timer.Correlation)
	ws := timer.workspace

	var body proto.Message
	switch {
	case timer.DueDateSeq > 0, timer.WaitingSeq > 0:
		body = &commandv1.NoteMissedDeadline{Workspace: ws, Decision: timer.decision, LongWait: timer.WaitingSeq > 0}
	case timer.ProposedSeq > 0:
		body = &commandv1.LapseDispute{Workspace: ws, Decision: timer.decision, ContestedBy: timer.ContestedBy}
	case timer.TiedSeq > 0:
		request := &apiv1.LotRequest{Workspace: ws, Decision: timer.decision, AtLeastSequence: timer.TiedSeq}
		tieBreakDraw, err := bus.Call(ctx, c.conn, query.Lot, request)
		if err != nil {
			return nil, err
		}
		body = &commandv1.DrawLot{Workspace: ws, Decision: timer.decision, Seed: tieBreakDraw.Seed}
	default:
		body = &commandv1.CloseVoting{Workspace: ws, Decision: timer.decision}
	}

	command := newCommand(body, timer.Correlation)
	command.Causation = timer.id()

	return bus.Record(ctx, c.conn, ws, command)
}

func newCommand(body proto.Message, correlation string) *commandv1.Command {
	command := commandv1.NewCommand(body)
	command.Id = uuid.NewV7().String()
	command.Actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_CLERK}
	command.Correlation = correlation

	return command
}
