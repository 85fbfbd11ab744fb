package aggregate

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/latechange"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file moves an outcome's steps and tasks to the one that takes its place after the close, and back.

// predecessor loads the outcome whose place another of the same meeting takes.
func predecessor(vote *Aggregate, id string, load Load) (*Aggregate, error) {
	keys := keysWithin(vote.Key, Decision, []string{id})
	if len(keys) == 0 || keys[0] == vote.Key || keys[0].sessionKey() != vote.sessionKey() {
		return nil, decider.Refuse("decision/nothing-to-replace")
	}
	return load(keys[0])
}

// takeOver adds to the events of a new outcome what it gets from its predecessor.
func takeOver(vote, group *Aggregate, id string, events []*eventv1.Event, load Load) ([]*eventv1.Event, error) {
	old, err := predecessor(vote, id, load)
	if err != nil {
		return nil, err
	}

	for _, event := range events {
		if posed := event.GetDecisionPosed(); posed != nil {
			posed.WithholdsTotals = old.Decision.CorrectedTotals == eventv1.CorrectedTotals_CORRECTED_TOTALS_WITHHELD
		}
	}

	if decision.CorrectsWording(old.Decision, vote.after(events).Decision) {
		steps, err := decision.CarryOver(old.Decision)
		if err != nil {
			return nil, err
		}
		events = append(events, steps...)
	}

	ofTasks := vote.after(events).Decision.FollowTasks(group.Initiative.TaskProgress(old.ID))
	return append(events, decider.Events(events[0].OccurredAt, ofTasks...)...), nil
}

func giveWay(
	vote *Aggregate, cmd *commandv1.Command, ownEvents []*eventv1.Event, load Load, at *timestamppb.Timestamp,
) ([]SideEffect, error) {
	if decision.InPlaceOf(cmd) == "" {
		return nil, nil
	}

	groupKey := vote.groupKey()
	group, groupErr := load(groupKey)
	old, oldErr := predecessor(vote, decision.InPlaceOf(cmd), load)
	if err := cmp.Or(groupErr, oldErr); err != nil {
		return nil, err
	}
	fact, err := old.Decision.GiveWay(vote.sessionKey().ID)
	if err != nil {
		return nil, err
	}

	replaced, successor := decider.Events(at, fact), vote.after(ownEvents).Decision
	if decision.CorrectsWording(old.Decision, successor) { // dated like its successor, so that no day has both
		replaced[0].OccurredAt, replaced[0].GetActRecorded().WrittenAt = ownEvents[0].OccurredAt, at
	}

	if old.Decision.Disputed { // it stays in the figures until the dispute ends
		compared := &eventv1.OutcomeCompared{Item: old.Decision.Item}
		replaced = append(replaced, eventv1.NewEvent(timestamppb.New(old.Decision.ClosedAt), compared))
	}

	changes := []SideEffect{{Key: old.Key, Events: replaced}}
	if tasks := group.Initiative.TasksOf(old.ID); len(tasks) > 0 && successor.IsAdopted() {
		changes = append(changes, SideEffect{Key: groupKey, Events: marked(moveTasks(vote.ID, at, tasks...), ownEvents[0].AfterClose)})
	}
	return changes, nil
}

// standAgain undoes giveWay. The tasks that were added to the successor go with it.
func standAgain(vote *Aggregate, struck *eventv1.Event, load Load) (changes []SideEffect, err error) {
	groupKey := vote.groupKey()
	group, groupErr := load(groupKey)
	old, oldErr := predecessor(vote, vote.Decision.InPlaceOf, load)
	if err := cmp.Or(groupErr, oldErr); err != nil {
		return nil, err
	}

	var replacedAt time.Time
	for _, change := range vote.Decision.LateChanges {
		if change.Kind == latechange.OutcomeReplaced {
			replacedAt = change.At
		}
	}
	inherited := slices.DeleteFunc(group.Initiative.TasksOf(vote.ID), func(task initiative.Task) bool {
		return task.TakenAt.After(replacedAt) || !old.Decision.IsAdopted()
	})
	ofGroup := marked(moveTasks(old.ID, struck.OccurredAt, inherited...), struck.AfterClose)
	group = group.after(ofGroup)

	dropped, err := takeBackTasks(vote, func(Key) (*Aggregate, error) { return group, nil }, struck.OccurredAt)
	for _, change := range dropped {
		ofGroup = append(ofGroup, change.Events...)
	}
	ofOld := append(old.Decision.StandAgain(vote.sessionKey().ID),
		old.Decision.FollowTasks(group.Initiative.TaskProgress(old.ID))...)

	changes = []SideEffect{{groupKey, ofGroup}, {old.Key, decider.Events(struck.OccurredAt, ofOld...)}}
	return slices.DeleteFunc(changes, func(change SideEffect) bool { return len(change.Events) == 0 }), err
}

func moveTasks(decisionID string, at *timestamppb.Timestamp, tasks ...initiative.Task) (events []*eventv1.Event) {
	for _, task := range tasks {
		events = append(events, eventv1.NewEvent(at, &eventv1.TaskTaken{
			Number: task.Number, Participant: task.Participant, Others: task.Others(), Due: task.Due,
			Session: task.Session, Item: task.Item, Decision: decisionID, KeepsEnd: true,
		}))
	}
	return events
}
