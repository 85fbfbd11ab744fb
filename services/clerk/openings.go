package clerk

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/message/router/middleware"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/eventlog/messaging"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The handler "openings" receives the commits of decisions. It sets a timer for each vote that opens with a deadline,
// each tied vote that may need a lot, each proposed settlement of a dispute, and each implementation deadline. A
// session that opens, or whose minutes are approved, gets one too (agreements.go), and so does a request that is sent
// (waits.go). The handler also stores in the TIMERS stream how far each event log has been read.

const (
	// positionInterval is the number of commits after which the read position is stored even if no timer was set. After
	// a restart, at most this many commits are read again.
	positionInterval = 1000
	// ballotEventType is the event type of a ballot. The clerk skips commits that contain only ballots, because they
	// are frequent and never set a timer.
	ballotEventType = "BallotCast"
)

// commitsHandler retries a failed commit forever, and later commits of the same workspace wait until it succeeds.
func (c *Clerk) commitsHandler(log messaging.Logger) messaging.Handler {
	const unlimited = -1
	retry := middleware.Retry{
		MaxRetries: unlimited, InitialInterval: minBackoff, Multiplier: 2, MaxInterval: maxBackoff, Logger: log,
	}

	return messaging.Handler{
		Name: "openings", Subscriber: c.commits, Handle: c.handleCommit, Middleware: retry.Middleware,
	}
}

func (c *Clerk) followLog(ctx context.Context, ws string) {
	isRelevant := func(seq uint64, subject, eventTypes string) bool {
		isDecision := strings.HasPrefix(subject, "log."+ws+".decision.")
		maySetTimer := isDecision && eventTypes != ballotEventType // ballots never introduce a deadline
		isCheckpoint := seq%positionInterval == 0                  // the handler stores its read position at these commits
		return maySetTimer || isCheckpoint || mayBringUpMinutes(eventTypes)
	}

	var nextSeq uint64
	for pause := time.Duration(0); sleep(ctx, pause); pause = nextBackoff(pause) {
		var err error
		if nextSeq == 0 {
			nextSeq, err = c.firstUnreadSequence(ctx, ws)
		}
		if err == nil {
			startSeq := nextSeq
			nextSeq, err = c.commits.FollowLog(ctx, c.logJetStream, ws, startSeq, isRelevant)
			if nextSeq > startSeq { // progress resets the backoff
				pause = 0
			}
		}
		if ctx.Err() != nil {
			return
		}

		level := slog.LevelWarn // usually a server restart
		if decider.CodeOf(err) == eventlog.CodeHole {
			level = slog.LevelError
		}
		c.logger.Log(ctx, level, "clerk: failed to read the event log, so timers for new deadlines are delayed; retrying",
			"workspace", ws, "next", nextSeq, "error", err)
	}
}

// firstUnreadSequence returns the sequence at which to resume reading a workspace's event log. Normally this is the
// sequence after the stored position. If the log has a different commit at that position, the log was restored or
// replaced, and firstUnreadSequence returns 1. Reading commits twice is harmless, but skipping one could lose a timer.
func (c *Clerk) firstUnreadSequence(ctx context.Context, ws string) (uint64, error) {
	lastRead, err := c.timers.loadPosition(ctx, ws)
	if err != nil {
		return 0, err
	}
	if lastRead.Seq == 0 {
		return 1, nil
	}

	// Read the single commit at the stored position. A missing commit (CodeHole) counts as a mismatch.
	for recorded, err := range c.log.Read(ctx, ws, lastRead.Seq, lastRead.Seq) {
		if err != nil && decider.CodeOf(err) != eventlog.CodeHole {
			return 0, err
		}
		if err == nil && recorded.Commit.GetId() == lastRead.Commit {
			return lastRead.Seq + 1, nil
		}
	}

	c.logger.Warn("clerk: the stored read position does not match the event log; reading from the beginning",
		"workspace", ws, "position", lastRead.Seq)
	return 1, nil
}

func (c *Clerk) handleCommit(msg *message.Message) error {
	ws := msg.Metadata.Get(messaging.KeyWorkspace)
	seq := messaging.Number(msg, messaging.KeySequence)
	commit, err := eventlog.Decode(msg.Metadata.Get(messaging.KeySubject), msg.Payload)
	if err != nil {
		return fmt.Errorf("clerk: decode commit %s: %w", msg.UUID, err)
	}

	timer, deadline, needsTimer := timerForCommit(ws, seq, commit)
	if needsTimer {
		if err := c.setTimer(msg.Context(), timer, deadline); err != nil {
			return err
		}
		c.logger.Debug("clerk: set a deadline timer", "workspace", ws, "decision", timer.decision, "at", deadline)
	}

	waits, err := c.setLongWaitTimer(msg.Context(), ws, seq, commit)
	if err != nil {
		return err
	}

	if needsTimer || waits || seq%positionInterval == 0 {
		return c.timers.storePosition(msg.Context(), ws, position{Seq: seq, Commit: commit.GetId()})
	}

	return nil
}

// A commit needs a timer if it opens a vote with a deadline, closes a vote with a tie, proposes to settle a dispute, or
// sets a future implementation date. Deadlines after latestDeadline get no timer.
func timerForCommit(ws string, seq uint64, commit *eventv1.Commit) (t timer, deadline time.Time, needed bool) {
	t = timer{workspace: ws, decision: commit.GetAggregateId(), OpenedSeq: seq, Correlation: commit.GetCorrelation()}

	if bringsUpMinutes(commit) {
		t.OpenedSeq, t.MeetingSeq = 0, seq
		return t, commit.GetRecordedAt().AsTime(), true
	}

	// The sequence field that is non-zero determines the kind of timer. Later events override earlier ones, because a
	// correction may open and close a vote in one commit.
	for _, event := range commit.GetEvents() {
		switch fact := event.GetFact().(type) {
		case *eventv1.Event_SettlementProposed:
			t.OpenedSeq, t.ProposedSeq = 0, seq
			t.ContestedBy = fact.SettlementProposed.GetContestedBy()
			return t, event.GetOccurredAt().AsTime().Add(decision.LapsesAfter), true
		case *eventv1.Event_VotingOpened:
			needed = fact.VotingOpened.GetClosesAt() != nil
			deadline = fact.VotingOpened.GetClosesAt().AsTime()
		case *eventv1.Event_VotingClosed:
			// A tie gets a timer that fires at once, in case the voting rule breaks ties by a random draw.
			needed = fact.VotingClosed.GetReason() == eventv1.OutcomeReason_OUTCOME_REASON_TIE_DEFERRED
			if needed {
				t.OpenedSeq, t.TiedSeq = 0, seq
				deadline = event.GetOccurredAt().AsTime()
			}
		case *eventv1.Event_LotDrawn:
			needed = false
		case *eventv1.Event_ActRecorded, *eventv1.Event_ActCarriedOver:
			carried := event.GetActCarriedOver()
			dueAt, err := decision.DueEnd(cmp.Or(event.GetActRecorded(), carried.GetAct()).GetDue())
			if err == nil && dueAt.After(commit.GetRecordedAt().AsTime()) {
				t.OpenedSeq, t.TiedSeq, t.DueDateSeq = 0, 0, cmp.Or(carried.GetSequence(), seq)
				deadline, needed = dueAt, true
			}
		}
	}

	return t, deadline, needed && !deadline.After(latestDeadline)
}
