package aggregate

import (
	"bytes"
	"slices"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// KeysToErase returns the ids of the keys that erasing a participant destroys in one aggregate. These are TextKeyIDs,
// except that the text of a shared task goes only with the last of its people.
func KeysToErase(participant string, commits []*eventv1.Commit) [][]byte {
	keyIDs := TextKeyIDs(participant, commits)

	group, tasks := foldSharedTasks(commits)
	for i, history := range tasks {
		task := &group.Tasks[i]
		if !history.wasShared {
			continue
		}

		isAnother := func(id string) bool {
			return group.CanonicalID(id) != group.CanonicalID(participant) && !group.IsErased(id)
		}
		isNeeded := task.End != eventv1.TaskEnd_TASK_END_DROPPED && slices.ContainsFunc(task.People(), isAnother)
		keyID := task.Text.Sealed.GetKeyId()
		switch {
		case isNeeded:
			keyIDs = slices.DeleteFunc(keyIDs, func(other []byte) bool { return bytes.Equal(other, keyID) })
		case history.owner != participant && group.IsErased(history.owner) && slices.Contains(history.people, participant):
			keyIDs = append(keyIDs, keyID)
		}
	}

	return keyIDs
}

type taskHistory struct {
	// owner is the participant to whom the task's current text belongs.
	owner string
	// people has everyone who ever had the task.
	people    []string
	wasShared bool
}

// foldSharedTasks returns one history for each task of the group, and none for the commits of another aggregate.
func foldSharedTasks(commits []*eventv1.Commit) (group *initiative.State, tasks []taskHistory) {
	group = &initiative.State{}
	for _, commit := range commits {
		for _, event := range commit.Events {
			initiative.Evolve(group, decider.Fact{Event: event, Actor: commit.Actor})
			taken := event.GetTaskTaken()
			if taken == nil {
				continue
			}

			tasks = append(tasks, make([]taskHistory, len(group.Tasks)-len(tasks))...)
			history := &tasks[min(int(taken.Number), len(tasks))-1]
			history.people = slices.Concat(history.people, []string{taken.Participant}, taken.Others)
			history.wasShared = history.wasShared || len(taken.Others) > 0
			if taken.Text != nil {
				history.owner = sealedTexts["TaskTaken.text"].owner.ownerID(event, taken.ProtoReflect(), commit.Actor, nil)
			}
		}
	}
	return group, tasks
}
