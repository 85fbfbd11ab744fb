package aggregate

import (
	"cmp"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file gives decision.Compare what only other aggregates know (docs/rules/corrections.md).

// outcomeChange is a command that its rules have accepted. before and after are its meeting.
type outcomeChange struct {
	cmd           *commandv1.Command
	before, after *Aggregate
	room          decision.Room
	load          Load
	now           time.Time
}

func changesOutcome(cmd *commandv1.Command) bool {
	_, recordsOutcome := outcomeItem(cmd)
	return recordsOutcome || cmd.GetCorrectDecision() != nil || cmd.GetTakeBackOutcome() != nil ||
		cmd.GetStrikeDecision() != nil || changesSteps(cmd)
}

func changesSteps(cmd *commandv1.Command) bool {
	return cmd.GetRecordFollowUp() != nil || cmd.GetTakeBackStep() != nil
}

// compare completes the events of vote, or refuses them.
func (c outcomeChange) compare(vote *Aggregate, events []*eventv1.Event) (_ []*eventv1.Event, err error) {
	if changesSteps(c.cmd) {
		return c.reportLostSteps(vote, events)
	}

	was := vote
	if id := decision.InPlaceOf(c.cmd); id != "" {
		if was, err = predecessor(vote, id, c.load); err != nil {
			return nil, err
		}
	}

	isLate := c.isLate(was.Decision)
	events, err = decision.Compare(was.Decision, was.ID, c.cmd, events, c.room, isLate, c.now)
	if err != nil || len(events) == 0 {
		return nil, err
	}

	found := events[len(events)-1].GetOutcomeCompared()
	if found == nil || found.Change != nil || !isLate || !was.Decision.HeldLive() {
		return events, nil
	}
	before, beforeErr := c.sideRoles(was.Decision, c.before)
	after, afterErr := c.sideRoles(vote.after(events).Decision, c.after)
	found.RaisesRole = anyRises(before, after)
	return events, cmp.Or(beforeErr, afterErr)
}

// isLate reports whether the meeting has closed since an outcome was recorded. Neither reopening it nor an earlier date
// on the command changes that.
func (c outcomeChange) isLate(outcome *decision.State) bool {
	isFileAfterClose := c.cmd.GetCorrectDecision() != nil && c.before.Session.Phase == session.Closed
	return c.room.AfterClose != nil || len(outcome.LateChanges) > 0 || isFileAfterClose ||
		outcome.FirstSeq < c.before.conduct.releasedSeq
}

// InFigures returns a decision with the state that decision.InFigures gives it.
func (a *Aggregate) InFigures() *Aggregate {
	counted := decision.InFigures(a.Decision)
	if counted == a.Decision {
		return a
	}

	clone := *a
	clone.Decision = counted
	return &clone
}
