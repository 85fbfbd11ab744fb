package initiative

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// TaskReview is what one meeting heard about a task.
type TaskReview struct {
	Session string
	Step    eventv1.FollowUpStep
	// By is the participant who wrote it down, or empty.
	By string
	// endedTask is false if the task had ended before, so that taking the review back does not reopen it.
	endedTask bool
	task      *Task
}

// AsReviewedIn returns the task as it was when a session heard about it, or as it is if the session did not.
func (t *Task) AsReviewedIn(sessionID string) Task {
	if then := t.ReviewIn(sessionID).task; then != nil && t.Text.Sealed != nil { // taking a task back destroys its texts
		return *then
	}
	return *t
}

// Reviews returns what meetings heard about the task.
func (t *Task) Reviews() []TaskReview { return t.reviews }

// ReviewIn returns what a session heard about the task. Its Step is 0 if the session has not reviewed it.
func (t *Task) ReviewIn(sessionID string) TaskReview {
	for _, review := range t.Reviews() {
		if review.Session == sessionID {
			return review
		}
	}
	return TaskReview{}
}

func (s *State) reviewTask(c *commandv1.ReviewTask, actor *eventv1.Actor) ([]proto.Message, error) {
	task, err := s.editableTask(c.Number, actor)
	if err != nil {
		return nil, err
	}

	isDone, isRepeated := c.Step == eventv1.FollowUpStep_FOLLOW_UP_STEP_DONE, task.ReviewIn(c.InSession).Step == c.Step
	// A meeting's first tick may not know that a member has called the decision done, and must not undo that.
	answersAnew := isDone && task.End == eventv1.TaskEnd_TASK_END_DONE && task.Decision != "" &&
		c.DecisionDone != s.TaskProgress(task.Decision).AllDone && (isRepeated || c.DecisionDone)

	switch {
	case c.Step != 0 && c.Step != eventv1.FollowUpStep_FOLLOW_UP_STEP_NOT_YET && !isDone:
		return nil, decider.Refuse("initiative/task-end")
	case isRepeated && !answersAnew:
		return nil, nil
	}

	facts := []proto.Message{&eventv1.TaskReviewed{Number: c.Number, InSession: c.InSession, Step: c.Step}}
	if isDone && task.Open() || answersAnew {
		facts = append(facts, taskDone(c.Number, c.DecisionDone))
	}
	return facts, nil
}

func (s *State) evolveTaskReviewed(e *eventv1.TaskReviewed, actor *eventv1.Actor) {
	if int(e.Number) > len(s.Tasks) || e.Number == 0 {
		return
	}

	task := &s.Tasks[e.Number-1]
	if task.ReviewIn(e.InSession).endedTask && task.End == eventv1.TaskEnd_TASK_END_DONE {
		task.End, task.EndedAt = eventv1.TaskEnd_TASK_END_UNSPECIFIED, time.Time{}
	}

	reviews := slices.DeleteFunc(slices.Clone(task.Reviews()), func(r TaskReview) bool { return r.Session == e.InSession })
	if e.Step != 0 {
		endsTask := e.Step == eventv1.FollowUpStep_FOLLOW_UP_STEP_DONE && task.Open()
		reviews = append(reviews, TaskReview{
			Session: e.InSession, Step: e.Step, By: actor.GetParticipant(), endedTask: endsTask, task: new(*task),
		})
	}
	task.reviews = reviews
}

// TasksOf returns the tasks that belong to a decision or a request, without dropped ones.
func (s *State) TasksOf(decisionID string) (tasks []Task) {
	for i := range s.Tasks {
		if task := &s.Tasks[i]; task.Decision == decisionID && task.End != eventv1.TaskEnd_TASK_END_DROPPED {
			tasks = append(tasks, *task)
		}
	}
	return tasks
}

// TaskProgress returns what the tasks of a decision say about it.
func (s *State) TaskProgress(decisionID string) decision.TaskProgress {
	tasks := s.TasksOf(decisionID)
	if len(tasks) == 0 {
		return decision.TaskProgress{}
	}

	last := slices.MaxFunc(tasks, func(a, b Task) int { return a.doneRank - b.doneRank })
	progress := decision.TaskProgress{AllDone: !last.leavesDecisionOpen}
	hasOpenTask := false
	for _, task := range tasks {
		progress.Due, hasOpenTask = max(progress.Due, task.Due), hasOpenTask || task.Open()
	}

	if hasOpenTask {
		progress.AllDone = false
	} else if !progress.AllDone { // the day was that of the tasks, and the rest of the work has none
		progress.Due = ""
	}
	return progress
}
