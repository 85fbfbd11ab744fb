package aggregate

import (
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/outcomes/followup"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file drops the open tasks of an outcome that the group gives up, and reopens them if it goes on after all.

func mayGiveUpOrResume(cmd *commandv1.Command) bool {
	step := cmd.GetRecordFollowUp().GetStep()
	return step == followup.StepCalledOff || step == followup.StepReplaced || step == followup.StepBegun ||
		cmd.GetTakeBackStep() != nil
}

func updateTasksOfOutcome(
	vote *Aggregate, cmd *commandv1.Command, steps []*eventv1.Event, load Load, at *timestamppb.Timestamp,
) ([]SideEffect, error) {
	if !mayGiveUpOrResume(cmd) {
		return nil, nil
	}
	groupKey, _ := vote.InitiativeKey()
	group, err := load(groupKey)
	if err != nil {
		return nil, err
	}

	var facts []proto.Message
	switch was, is := decision.HistoryOf(vote.Decision), decision.HistoryOf(vote.after(steps).Decision); {
	case !was.Stage.IsGivenUp() && is.Stage.IsGivenUp():
		facts, at = dropOpenTasks(group.Initiative, vote), timestamppb.New(is.Ending.Written())
	case was.Stage.IsGivenUp() && !is.Stage.IsGivenUp():
		facts = reopenTasks(group.Initiative, vote)
	}
	if len(facts) == 0 {
		return nil, nil
	}
	return []SideEffect{{Key: groupKey, Events: decider.Events(at, facts...)}}, nil
}

func dropOpenTasks(group *initiative.State, vote *Aggregate) (facts []proto.Message) {
	for _, task := range group.TasksOf(vote.ID) {
		if task.Open() {
			facts = append(facts, &eventv1.TaskEnded{Number: task.Number, End: eventv1.TaskEnd_TASK_END_DROPPED, AfterMeeting: true})
		}
	}
	return facts
}

// reopenTasks knows the tasks that went with the outcome by the time of their end, at which a step was written.
func reopenTasks(group *initiative.State, vote *Aggregate) (facts []proto.Message) {
	steps := slices.Concat(vote.Decision.Acts, vote.Decision.CorrectedActs)
	for _, task := range group.Tasks {
		endedIt := func(step decision.Act) bool { return !step.FromTasks && step.Written().Equal(task.EndedAt) }
		if task.Decision != vote.ID || task.End != eventv1.TaskEnd_TASK_END_DROPPED || !slices.ContainsFunc(steps, endedIt) {
			continue
		}

		people := slices.DeleteFunc(task.People(), group.IsErased)
		if len(people) == 0 && task.Participant != "" { // the erasure would have dropped it
			continue
		}

		reopened := &eventv1.TaskTaken{
			Number: task.Number, Due: task.Due, Session: task.Session, Item: task.Item, Decision: vote.ID, AfterMeeting: true,
		}
		if people = slices.DeleteFunc(people, group.IsFormer); len(people) > 0 {
			reopened.Participant, reopened.Others = people[0], people[1:]
		}
		facts = append(facts, reopened)
	}
	return facts
}
