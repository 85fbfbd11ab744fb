package initiative

import (
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles tasks, which record who does what by when. Tasks belong to the initiative, because they outlast the
// meeting in which they were agreed.
//
// A participant can take on a new or unassigned task. A facilitator can also assign a task to another person, who can
// give it back without a reason.

// Task is something that a member of the group has to do.
type Task struct {
	Number uint32
	Text   decider.Words
	// Participant is the person to whom the task is assigned. It is empty for an unassigned task.
	Participant string
	// Due is the due date in the form yyyy-mm-dd, or empty.
	Due string
	// Session and Item are the ids of the meeting and the agenda item from which the task arose. Either may be empty.
	Session, Item string
	TakenAt       time.Time
	// End says whether the task was done or dropped. It is unspecified while the task is open.
	End     eventv1.TaskEnd
	EndedAt time.Time
	// ChangedAt and ChangedSeq mark the last change of what the minutes say about the task. Doing it is no such change.
	ChangedAt  time.Time
	ChangedSeq uint64
}

// Open reports whether the task is still to be done.
func (t *Task) Open() bool { return t.End == eventv1.TaskEnd_TASK_END_UNSPECIFIED }

// maxOpenTasks limits the open tasks of a group. It is about ten times what a group can keep track of.
const maxOpenTasks = 200

func (s *State) editableTask(number uint32, actor *eventv1.Actor) (*Task, error) {
	if number == 0 || int(number) > len(s.Tasks) {
		return nil, decider.Refuse("initiative/task-unknown")
	}

	task := &s.Tasks[number-1]
	byParticipant := actor.GetCapacity() == eventv1.Capacity_CAPACITY_PARTICIPANT
	if byParticipant && task.Participant != "" && s.CanonicalID(task.Participant) != actor.Participant {
		return nil, decider.Refuse("initiative/task-of-another")
	}

	return task, nil
}

// saveTask creates a task (if c.Number is 0) or changes an existing task, and returns the resulting event. The TakeTask
// command is used for both. Changing an ended task reopens it.
func (s *State) saveTask(c *commandv1.TakeTask, actor *eventv1.Actor) (proto.Message, error) {
	if c.Participant != "" {
		if err := s.checkMember(c.Participant); err != nil {
			return nil, err
		}
	}
	if c.Due != "" {
		if _, err := time.Parse(time.DateOnly, c.Due); err != nil {
			return nil, decider.Refuse("initiative/task-day")
		}
	}

	event := &eventv1.TaskTaken{
		Number: c.Number, Text: c.Text.GetSealed(), Participant: c.Participant, Due: c.Due, Session: c.Session, Item: c.Item,
	}
	if c.Number == 0 {
		return s.addTask(event)
	}

	task, err := s.editableTask(c.Number, actor)
	if err != nil {
		return nil, err
	}

	if event.Session == "" && event.Item == "" { // keep the original meeting and item
		event.Session, event.Item = task.Session, task.Item
	}
	sameAssignment := task.Participant == event.Participant && task.Due == event.Due
	sameOrigin := task.Session == event.Session && task.Item == event.Item
	isUnchanged := event.Text == nil && sameAssignment && sameOrigin // a nil Text keeps the old text
	if task.Open() && isUnchanged {
		return nil, nil
	}

	return event, nil
}

func (s *State) addTask(event *eventv1.TaskTaken) (proto.Message, error) {
	if event.Text == nil {
		return nil, decider.Refuse("initiative/task-without-words")
	}

	openTasks := 0
	for i := range s.Tasks {
		if s.Tasks[i].Open() {
			openTasks++
		}
	}
	if openTasks >= maxOpenTasks {
		return nil, decider.Refuse("initiative/task-too-many", "most", strconv.Itoa(maxOpenTasks))
	}

	event.Number = uint32(len(s.Tasks)) + 1
	return event, nil
}

func (s *State) endTask(c *commandv1.EndTask, actor *eventv1.Actor) (proto.Message, error) {
	task, err := s.editableTask(c.Number, actor)
	if err != nil {
		return nil, err
	}

	isUnassigned := task.Open() && task.Participant == ""
	switch {
	case c.End == eventv1.TaskEnd_TASK_END_UNSPECIFIED:
		return nil, decider.Refuse("initiative/task-end")
	case c.End == task.End:
		return nil, nil
	case c.End == eventv1.TaskEnd_TASK_END_GIVEN_BACK && isUnassigned:
		return nil, nil
	}

	return &eventv1.TaskEnded{Number: c.Number, End: c.End}, nil
}

func (s *State) evolveTaskTaken(e *eventv1.TaskTaken, f decider.Fact) {
	i := int(e.Number) - 1
	if i >= len(s.Tasks) {
		i = len(s.Tasks)
		s.Tasks = append(s.Tasks, Task{Number: e.Number, TakenAt: f.Event.OccurredAt.AsTime()})
	}

	task := &s.Tasks[i]
	task.Participant, task.Due, task.Session, task.Item = e.Participant, e.Due, e.Session, e.Item
	task.ChangedAt, task.ChangedSeq = f.Event.OccurredAt.AsTime(), f.Seq
	task.End, task.EndedAt = eventv1.TaskEnd_TASK_END_UNSPECIFIED, time.Time{}
	if e.Text != nil {
		task.Text = f.SealedText("text", e.Text)
	}
}

// A task that was given back stays open and becomes unassigned.
func (s *State) evolveTaskEnded(e *eventv1.TaskEnded, f decider.Fact) {
	if int(e.Number) > len(s.Tasks) || e.Number == 0 {
		return
	}

	task, at := &s.Tasks[e.Number-1], f.Event.OccurredAt.AsTime()
	if e.End != eventv1.TaskEnd_TASK_END_DONE {
		task.ChangedAt, task.ChangedSeq = at, f.Seq
	}
	if e.End == eventv1.TaskEnd_TASK_END_GIVEN_BACK {
		task.Participant = ""
		task.End, task.EndedAt = eventv1.TaskEnd_TASK_END_UNSPECIFIED, time.Time{}
		return
	}

	task.End, task.EndedAt = e.End, at
}

// TasksChangedSeq returns the log sequence of the last change to the tasks that were agreed in a session.
func (s *State) TasksChangedSeq(session string) (seq uint64) {
	for i := range s.Tasks {
		if s.Tasks[i].Session == session {
			seq = max(seq, s.Tasks[i].ChangedSeq)
		}
	}
	return seq
}
