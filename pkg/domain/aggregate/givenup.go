package aggregate

import (
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/initiative"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file drops the open tasks of an outcome that no longer stands, and reopens them if it stands again. Both a step
// and a correction can do either, so no text is destroyed (docs/rules/requests.md).

func mayGiveUpOrResume(cmd *commandv1.Command) bool {
	step := cmd.GetRecordFollowUp().GetStep()
	return step == followup.StepCalledOff || step == followup.StepReplaced || step == followup.StepBegun ||
		cmd.GetTakeBackStep() != nil
}

func stands(outcome *decision.State) bool {
	return outcome.IsAdopted() && !decision.HistoryOf(outcome).Stage.IsGivenUp()
}

// updateTasksOfOutcome returns what the events of an outcome do to its tasks.
func updateTasksOfOutcome(
	vote *Aggregate, ownEvents []*eventv1.Event, load Load, at *timestamppb.Timestamp,
) ([]SideEffect, error) {
	changed := vote.after(ownEvents).Decision
	if stands(vote.Decision) == stands(changed) {
		return nil, nil
	}

	groupKey := vote.groupKey()
	group, err := load(groupKey)
	if err != nil {
		return nil, err
	}
	return changesOf(groupKey, dropOrReopenTasks(group.Initiative, vote, changed, at)), nil
}

func changesOf(key Key, events []*eventv1.Event) []SideEffect {
	if len(events) == 0 {
		return nil
	}
	return []SideEffect{{Key: key, Events: events}}
}

// dropOrReopenTasks returns the group's events for an outcome that gets the state changed.
func dropOrReopenTasks(
	group *initiative.State, vote *Aggregate, changed *decision.State, at *timestamppb.Timestamp,
) []*eventv1.Event {
	stood, willStand := stands(vote.Decision), stands(changed)
	isStep := vote.Decision.IsAdopted() && changed.IsAdopted()
	if isStep && !willStand {
		at = timestamppb.New(decision.HistoryOf(changed).Ending.Written())
	}

	var facts []proto.Message
	for _, task := range group.Tasks {
		// Only a corrected result changes minutes, and only those of the outcome's own meeting.
		isAfterMeeting := isStep || task.Session != vote.sessionKey().ID
		switch {
		case task.Decision != vote.ID, stood == willStand:
		case stood && task.Open():
			facts = append(facts, &eventv1.TaskEnded{
				Number: task.Number, End: eventv1.TaskEnd_TASK_END_DROPPED, WithOutcome: true, AfterMeeting: isAfterMeeting,
			})
		case willStand && wentWithOutcome(task, vote.Decision) && !hasOnlyErasedPeople(group, task):
			facts = append(facts, reopenTask(group, task, isAfterMeeting))
		}
	}
	return decider.Events(at, facts...)
}

// wentWithOutcome knows a task of version 1.8.0 or earlier by the time of its end, at which a step was written.
func wentWithOutcome(task initiative.Task, outcome *decision.State) bool {
	endedIt := func(step decision.Act) bool { return !step.FromTasks && step.Written().Equal(task.EndedAt) }
	return task.WentWithOutcome() || task.End == eventv1.TaskEnd_TASK_END_DROPPED &&
		slices.ContainsFunc(slices.Concat(outcome.Acts, outcome.CorrectedActs), endedIt)
}

// hasOnlyErasedPeople reports whether an erasure would have dropped the task, had it been open.
func hasOnlyErasedPeople(group *initiative.State, task initiative.Task) bool {
	return task.Participant != "" && len(slices.DeleteFunc(task.People(), group.IsErased)) == 0
}

func reopenTask(group *initiative.State, task initiative.Task, isAfterMeeting bool) *eventv1.TaskTaken {
	reopened := &eventv1.TaskTaken{
		Number: task.Number, Due: task.Due, Session: task.Session, Item: task.Item, Decision: task.Decision,
		AfterMeeting: isAfterMeeting,
	}

	isGone := func(person string) bool { return group.IsErased(person) || group.IsFormer(person) }
	if people := slices.DeleteFunc(task.People(), isGone); len(people) > 0 {
		reopened.Participant, reopened.Others = people[0], people[1:]
	}
	return reopened
}
