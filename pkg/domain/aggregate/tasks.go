package aggregate

import (
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file keeps a decision and its tasks consistent. The tasks are part of the group's aggregate.

// decisionOfTask returns the id of the decision whose task a command adds or changes, or "".
func decisionOfTask(group *initiative.State, cmd *commandv1.Command) string {
	number := max(cmd.GetTakeTask().GetNumber(), cmd.GetChangeTask().GetNumber(), cmd.GetEndTask().GetNumber(),
		cmd.GetReviewTask().GetNumber())
	if number > 0 && int(number) <= len(group.Tasks) {
		return group.Tasks[number-1].Decision
	}
	return cmd.GetTakeTask().GetDecision()
}

func checkTaskReferences(group *Aggregate, cmd *commandv1.Command, load Load) error {
	if review := cmd.GetReviewTask(); review != nil {
		return checkReportInMeeting(group.Key, review.InSession, cmd, load)
	}

	id := cmd.GetTakeTask().GetDecision()
	if id == "" {
		return nil
	}
	vote, err := loadWithin(group.Key, Key{Decision, id}, load)
	if err == nil && !vote.Decision.IsAdopted() {
		return decider.Refuse("decision/nothing-to-follow")
	}
	return err
}

// decisionsOfTasks returns the decisions whose tasks a command can change. An erasure drops the person's open tasks.
func decisionsOfTasks(group *Aggregate, cmd *commandv1.Command) []Key {
	ids := []string{decisionOfTask(group.Initiative, cmd)}
	if erasure := cmd.GetForgetParticipant(); erasure != nil {
		for _, task := range group.Initiative.Tasks {
			if task.Open() && task.Participant == erasure.Participant {
				ids = append(ids, task.Decision)
			}
		}
	}
	return keysWithin(group.Key, Decision, ids)
}

func updateDecisionsOfTasks(
	group *Aggregate, cmd *commandv1.Command, taskEvents []*eventv1.Event, load Load,
) (changes []SideEffect, err error) {
	for _, key := range decisionsOfTasks(group, cmd) {
		vote, err := load(key)
		if err != nil {
			return nil, err
		}

		if facts := vote.Decision.FollowTasks(group.after(taskEvents).Initiative.TaskProgress(key.ID)); len(facts) > 0 {
			changes = append(changes, SideEffect{Key: key, Events: decider.Events(taskEvents[0].OccurredAt, facts...)})
		}
	}
	return changes, nil
}

// keepTasks returns the events that give a replaced or corrected outcome the result of its tasks, including those
// that return with it.
func keepTasks(vote, group *Aggregate, replacement []*eventv1.Event) []*eventv1.Event {
	changed, at := vote.after(replacement).Decision, replacement[0].OccurredAt
	group = group.after(dropOrReopenTasks(group.Initiative, vote, changed, at))
	return decider.Events(at, changed.FollowTasks(group.Initiative.TaskProgress(vote.ID))...)
}

// takeBackTasks also ends the tasks that were dropped before, because their texts often repeat the wording.
func takeBackTasks(vote *Aggregate, load Load, at *timestamppb.Timestamp) ([]SideEffect, error) {
	groupKey := vote.groupKey()
	group, err := load(groupKey)
	if err != nil {
		return nil, err
	}

	var facts []proto.Message
	for _, task := range group.Initiative.Tasks {
		hasDroppedText := task.End == eventv1.TaskEnd_TASK_END_DROPPED && task.Text.Sealed != nil
		if task.Decision == vote.ID && (task.Open() || hasDroppedText) {
			facts = append(facts, &eventv1.TaskEnded{Number: task.Number, End: eventv1.TaskEnd_TASK_END_DROPPED, TakenBack: true})
		}
	}
	if len(facts) == 0 {
		return nil, nil
	}
	return []SideEffect{{Key: groupKey, Events: decider.Events(at, facts...)}}, nil
}

// after returns a copy of the aggregate with events that are not stored yet.
func (a *Aggregate) after(events []*eventv1.Event) *Aggregate { return a.afterBy(nil, events) }

// afterBy is after for events whose effect depends on who wrote them, such as a member's answers.
func (a *Aggregate) afterBy(actor *eventv1.Actor, events []*eventv1.Event) *Aggregate {
	changed := a.Clone()
	for _, event := range events {
		changed.Evolve(decider.Fact{Event: event, Actor: actor})
	}
	return changed
}
