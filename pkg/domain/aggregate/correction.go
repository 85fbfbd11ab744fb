package aggregate

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file keeps the tasks, the sources and the sides of a corrected outcome as the right entry would have left them
// (docs/rules/corrections.md).

func corrects(cmd *commandv1.Command) bool {
	return cmd.GetRecordAgreement().GetCorrects() || cmd.GetRecordOutsideDecision().GetCorrects() ||
		cmd.GetRecordMemberRequest().GetCorrects()
}

// roomForCorrection seats exactly those who attended, also if the list was corrected after the close. The meeting is over
// for a correction once its outcomes have left the room, even if it was reopened since.
func roomForCorrection(room decision.Room, meeting *Aggregate) decision.Room {
	room.Seats, room.Places, room.Over = nil, nil, meeting.conduct.wasReleased
	for _, seat := range meeting.Session.Seats {
		if !seat.Absent {
			room.Seats = append(room.Seats, seat.Attendance())
		}
	}
	return room
}

// completeCorrection adds to the events of a correction what the outcome gets from other aggregates.
func completeCorrection(
	vote, meeting, group *Aggregate, actor *eventv1.Actor, events []*eventv1.Event, load Load,
) ([]*eventv1.Event, error) {
	was, is := vote.Decision, vote.after(events).Decision
	keepsSteps := func(e *eventv1.Event) bool { return e.GetDecisionCorrected().GetRestatement().GetKeepsSteps() }
	if !slices.ContainsFunc(events, keepsSteps) {
		events = append(events, keepTasks(vote, group, events)...)
	}

	if was.Item == is.Item && asksTheRoom(was) == asksTheRoom(is) {
		return events, nil
	}

	var sources *eventv1.SourcesConsulted
	if asksTheRoom(is) {
		agendaItem, err := load(Key{Item, is.Item})
		if err != nil {
			return nil, err
		}
		if sources, err = consultationTurnoutEvent(agendaItem.Item, group.Initiative, load, was.ClosedAt); err != nil {
			return nil, err
		}
	}
	if sources == nil && len(was.Sources) == 0 {
		return events, nil
	}
	return append(events, eventv1.NewEvent(events[0].OccurredAt, cmp.Or(sources, &eventv1.SourcesConsulted{}))), nil
}

func asksTheRoom(vote *decision.State) bool {
	return vote.Phase == decision.Closed && (!vote.IsOutside() || vote.WasHeard())
}

// followCorrection returns the side effects of a command with the field corrects.
func followCorrection(
	vote *Aggregate, ownEvents []*eventv1.Event, load Load, at *timestamppb.Timestamp,
) (changes []SideEffect, err error) {
	groupKey := vote.groupKey()
	group, err := load(groupKey)
	if err != nil {
		return nil, err
	}

	was, is := vote.Decision, vote.after(ownEvents).Decision
	moved := moveTasksToItem(group.Initiative, vote, is.Item, at)
	changes = changesOf(groupKey, append(moved, dropOrReopenTasks(group.after(moved).Initiative, vote, is, at)...))
	if is.Phase != decision.Closed || was.Item == is.Item && was.Phase == decision.Closed {
		return changes, nil
	}

	authors, err := addAbsentAuthors(vote, is.Item, load)
	if len(authors) > 0 {
		changes = append(changes, SideEffect{Key: vote.sessionKey(), Events: decider.Events(ownEvents[0].OccurredAt, authors...)})
	}
	return changes, err
}

// moveTasksToItem leaves a task that another meeting or another item gave to the outcome.
func moveTasksToItem(
	group *initiative.State, vote *Aggregate, item string, at *timestamppb.Timestamp,
) (events []*eventv1.Event) {
	for _, task := range group.Tasks {
		isOfOutcome := task.Decision == vote.ID && task.Item == vote.Decision.Item && task.Session == vote.sessionKey().ID
		isGone := task.End == eventv1.TaskEnd_TASK_END_DROPPED && !task.WentWithOutcome()
		if isOfOutcome && !isGone && task.Item != item {
			task.Item = item
			events = append(events, moveTasks(vote.ID, at, task)...)
		}
	}
	return events
}
