package aggregate

import (
	"cmp"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file says which commands change a closed meeting's notebook, and marks their events (docs/rules/notes.md).

// notebookOf returns the id of the session in whose notebook a command writes, or "".
func notebookOf(target *Aggregate, cmd *commandv1.Command) string {
	switch c := cmd.Of.(type) {
	case *commandv1.Command_TakeNotes, *commandv1.Command_SetAgenda, *commandv1.Command_PostponeItem,
		*commandv1.Command_CorrectAttendance:
		return target.ID
	case *commandv1.Command_RecordAgreement, *commandv1.Command_RecordOutsideDecision,
		*commandv1.Command_RecordMemberRequest, *commandv1.Command_TakeBackOutcome:
		return target.sessionKey().ID
	case *commandv1.Command_StrikeDecision:
		if c.StrikeDecision.Miscounted || strikesLiveOutcome(target, cmd) {
			return target.sessionKey().ID
		}
	case *commandv1.Command_DescribeItem:
		return c.DescribeItem.InSession
	case *commandv1.Command_TakeTask:
		if c.TakeTask.Session != sessionOfTask(target, c.TakeTask.Number) { // the meeting gains a task
			return c.TakeTask.Session
		}
	case *commandv1.Command_ChangeTask:
		if c.ChangeTask.InSession == sessionOfTask(target, c.ChangeTask.Number) {
			return c.ChangeTask.InSession
		}
	case *commandv1.Command_EndTask:
		if c.EndTask.End == eventv1.TaskEnd_TASK_END_DROPPED && c.EndTask.CorrectsMinutes {
			return sessionOfTask(target, c.EndTask.Number)
		}
	}
	return reportingSession(cmd)
}

func strikesLiveOutcome(vote *Aggregate, cmd *commandv1.Command) bool {
	return cmd.GetStrikeDecision() != nil && hasLiveOutcome(vote)
}

// hasLiveOutcome reports whether a decision has an outcome that was recorded in Tavolo, and not imported.
func hasLiveOutcome(vote *Aggregate) bool {
	return vote.Decision.HeldLive() && (vote.Decision.Phase == decision.Closed || vote.Decision.Phase == decision.Asked)
}

func sessionOfTask(group *Aggregate, number uint32) string {
	if tasks := group.Initiative.Tasks; number > 0 && int(number) <= len(tasks) {
		return tasks[number-1].Session
	}
	return ""
}

// markLaterTaskEvents marks what happens to a task after its meeting, unless a facilitator corrects the draft minutes.
func markLaterTaskEvents(group *Aggregate, cmd *commandv1.Command, events []*eventv1.Event, load Load) error {
	for _, event := range events {
		taken, ended := event.GetTaskTaken(), event.GetTaskEnded()
		sessionID := sessionOfTask(group, max(taken.GetNumber(), ended.GetNumber()))
		keys := keysWithin(group.Key, Session, []string{sessionID})
		if len(keys) == 0 || taken != nil && taken.Session != sessionID {
			continue
		}
		meeting, err := load(keys[0])
		if err != nil {
			return err
		}

		isCorrection := isByFacilitator(cmd) && notebookOf(group, cmd) == sessionID
		isLater := meeting.Session.Phase == session.Closed && !isCorrection && !wasWrittenIn(meeting, cmd)
		if taken != nil {
			taken.AfterMeeting = isLater
		} else {
			ended.AfterMeeting = isLater
		}
	}
	return nil
}

// markCorrectionOfItem keeps an old notebook from undoing a later description. That notebook shows the title of its
// close, which the group may have replaced to keep it from outsiders.
func markCorrectionOfItem(
	topic *Aggregate, cmd *commandv1.Command, edit *eventv1.ItemDescribed, group *initiative.State, load Load,
) error {
	keys := keysWithin(topic.Key, Session, []string{cmd.GetDescribeItem().InSession})
	if len(keys) == 0 || topic.Item.Phase == item.Withdrawn {
		return nil
	}
	meeting, err := load(keys[0])
	if err != nil || meeting.Session.ClosedSeq == 0 || meeting.Session.MinutesApproved() {
		return err
	}

	s := meeting.Session
	known := topic.Item.AtClose(meeting.ID, cmp.Or(s.FirstClosedAt, s.ClosedAt), s.ClosedSeq)
	edit.InSession, edit.KeepsWording = meeting.ID, known != topic.Item
	edit.KeepsProposer = edit.KeepsWording && group.CanonicalID(edit.ProposedBy) == group.CanonicalID(known.ProposedBy)
	return nil
}

// wasWrittenIn reports whether a command was written before the close of a meeting, and in no other.
func wasWrittenIn(meeting *Aggregate, cmd *commandv1.Command) bool {
	return (cmd.WrittenIn == "" || cmd.WrittenIn == meeting.ID) && happenedBeforeClose(meeting.Session, cmd)
}

// afterClose returns the mark for the events of a command, or nil if it is no late change. What members do about their
// own tasks is none, and nor is an entry that was written before the close and arrives later.
func afterClose(target *Aggregate, cmd *commandv1.Command, load Load, now time.Time) (*eventv1.AfterClose, error) {
	keys := keysWithin(target.Key, Session, []string{notebookOf(target, cmd)})
	if isImport(cmd) || len(keys) == 0 {
		return nil, nil
	}

	meeting, err := target, error(nil)
	if target.Key != keys[0] {
		meeting, err = load(keys[0])
	}
	if err != nil || !isLateChange(target, meeting, cmd) {
		return nil, err
	}

	at := cmp.Or(cmd.OccurredAt, timestamppb.New(now))
	switch {
	case meeting.Session.Phase != session.Closed: // asWritten may have moved the command to the meeting's day
		at = timestamppb.New(now)
	case at.AsTime().Before(meeting.Session.ClosedAt):
		at = timestamppb.New(meeting.Session.ClosedAt)
	}
	return &eventv1.AfterClose{Session: meeting.ID, At: at}, nil
}

func isLateChange(target, meeting *Aggregate, cmd *commandv1.Command) bool {
	if s := meeting.Session; s.Phase != session.Closed {
		onlyArrivesLate := !s.WrittenLater && cmd.OccurredAt != nil && !cmd.OccurredAt.AsTime().After(s.FirstClosedAt)
		return changesOutcome(cmd) && !changesSteps(cmd) && !onlyArrivesLate && isFromBeforeReopening(target, meeting)
	}

	staysApproved := meeting.Session.MinutesApproved() && !strikesLiveOutcome(target, cmd)
	return isByFacilitator(cmd) && !staysApproved && !wasWrittenIn(meeting, cmd)
}

// Correctable says what the notebook can do to a decision. It returns nil if the decision has no outcome.
func Correctable(vote, meeting *Aggregate, now time.Time) *commandv1.Correctable {
	correctable := vote.Decision.Correctable(vote.ID, now)
	if correctable != nil && isFromBeforeReopening(vote, meeting) {
		correctable.BeforeReopening = true
		correctable.AfterClose.Replacement, correctable.AfterClose.AnswerStays = false, false // the group can decide again
	}
	return correctable
}

// isFromBeforeReopening reports whether a decision of a running meeting got its outcome before a close. People may have
// read it, so it keeps the rules of a closed meeting.
func isFromBeforeReopening(vote, meeting *Aggregate) bool {
	isReopened := meeting.Session.Phase == session.Open && !meeting.Session.FirstClosedAt.IsZero()
	isOfThisPart := !vote.Decision.AfterReopeningAt.IsZero() && vote.Decision.ClosedSeq > meeting.conduct.releasedSeq
	return isReopened && hasLiveOutcome(vote) && !isOfThisPart
}

func isByFacilitator(cmd *commandv1.Command) bool {
	capacity := cmd.Actor.GetCapacity()
	return capacity == eventv1.Capacity_CAPACITY_FACILITATOR || capacity == eventv1.Capacity_CAPACITY_OPERATOR
}

func happenedBeforeClose(meeting *session.State, cmd *commandv1.Command) bool {
	return cmd.OccurredAt != nil && !cmd.OccurredAt.AsTime().After(meeting.ClosedAt)
}

func marked(events []*eventv1.Event, mark *eventv1.AfterClose) []*eventv1.Event {
	for _, event := range events {
		event.AfterClose = cmp.Or(event.AfterClose, mark)
	}
	return events
}

// markAfterReopening marks the event that gives a decision a new outcome. A correction gives none, but replace strikes
// the outcome first, and must not lose its mark with that.
func markAfterReopening(vote *decision.State, events []*eventv1.Event) {
	isNew := vote.Phase != decision.Closed && vote.Phase != decision.Asked
	for _, event := range events {
		switch event.Fact.(type) {
		case *eventv1.Event_DecisionStruck:
			isNew = isNew || !vote.AfterReopeningAt.IsZero()
		case *eventv1.Event_VotingClosed, *eventv1.Event_MemberAsked:
			event.AfterReopening = isNew && event.AfterClose == nil
		}
	}
}

// withLateChange tells the rules of an outcome that it comes after the close. A change that is written in the next
// meeting would be counted minutes later, before any member could answer.
func withLateChange(
	room decision.Room, vote, meeting *Aggregate, cmd *commandv1.Command, load Load, now time.Time,
) (decision.Room, error) {
	mark, err := afterClose(vote, cmd, load, now)
	if err != nil {
		return room, err
	}
	if mark == nil && decision.InPlaceOf(cmd) != "" {
		return room, decider.Refuse("decision/nothing-to-replace")
	}

	if corrects(cmd) || cmd.GetRecordAgreement().GetSamePeopleAs() != "" {
		room = roomForCorrection(room, meeting)
	}
	room.AfterClose, room.ClosedAt = mark, meeting.Session.ClosedAt
	if mark != nil && cmd.WrittenIn != "" && meeting.Session.Phase == session.Closed {
		room.AnswersUntil = now.AddDate(0, 0, decision.DaysToAnswerLate)
	}
	if id := cmd.GetRecordAgreement().GetSamePeopleAs(); mark != nil && id != "" {
		room.SamePeopleAs, err = correctedOutcome(vote, id, load)
	}
	return room, err
}

// correctedOutcome refuses a formal vote, whose voters need not have been in the room.
func correctedOutcome(vote *Aggregate, id string, load Load) (*decision.State, error) {
	old, err := predecessor(vote, id, load)
	if err != nil {
		return nil, err
	}
	if !old.Decision.IsAgreement() && !old.Decision.ShowOfHands {
		return nil, decider.Refuse("decision/nothing-to-replace")
	}
	return old.Decision, nil
}
