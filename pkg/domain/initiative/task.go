package initiative

import (
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Tasks record who does what by when. They belong to the initiative,
// because they outlast the meeting and return in the next one.
//
// Participants can take on tasks, also unassigned ones. Facilitators can assign a task to another person, who can
// return it with one tap and without a reason.

// Task is a task of the group.
type Task struct {
	Number uint32
	Text   decider.Words
	// Participant is the person who does it, or empty.
	Participant string
	// Due is the last day (yyyy-mm-dd), or empty.
	Due string
	// Session is the meeting in which the task was recorded, and Item the item that it is about. Both may be empty.
	Session, Item string
	TakenAt       time.Time
	// End is set when the task is done or dropped.
	End     eventv1.TaskEnd
	EndedAt time.Time
}

// Open reports whether the task is still to be done.
func (t *Task) Open() bool { return t.End == eventv1.TaskEnd_TASK_END_UNSPECIFIED }

// maxOpenTasks is the maximum number of open tasks in an initiative: ten times what a group can keep track of.
const maxOpenTasks = 200

// mayTouch refuses changes by participants to tasks of other people.
func (s *State) mayTouch(t *Task, actor *eventv1.Actor) error {
	if actor.GetCapacity() == eventv1.Capacity_CAPACITY_PARTICIPANT && t.Participant != "" &&
		s.Person(t.Participant) != actor.Participant {
		return decider.Refuse("initiative/task-of-another")
	}
	return nil
}

func (s *State) task(number uint32) (*Task, error) {
	if number == 0 || int(number) > len(s.Tasks) {
		return nil, decider.Refuse("initiative/task-unknown")
	}
	return &s.Tasks[number-1], nil
}

func takeTask(s *State, c *commandv1.TakeTask, actor *eventv1.Actor, at *timestamppb.Timestamp) ([]*eventv1.Event, error) {
	if c.Participant != "" {
		if err := s.checkMember(c.Participant); err != nil {
			return nil, err
		}
	}

	if _, err := time.Parse(time.DateOnly, c.Due); c.Due != "" && err != nil {
		return nil, decider.Refuse("initiative/task-day")
	}

	told := &eventv1.TaskTaken{Number: c.Number, Text: c.Text.GetSealed(), Participant: c.Participant, Due: c.Due, Session: c.Session, Item: c.Item}
	if c.Number == 0 {
		if told.Text == nil {
			return nil, decider.Refuse("initiative/task-without-words")
		}

		open := 0
		for i := range s.Tasks {
			if s.Tasks[i].Open() {
				open++
			}
		}

		if open >= maxOpenTasks {
			return nil, decider.Refuse("initiative/task-too-many", "most", strconv.Itoa(maxOpenTasks))
		}

		told.Number = uint32(len(s.Tasks)) + 1
		return []*eventv1.Event{eventv1.NewEvent(at, told)}, nil
	}

	t, err := s.task(c.Number)
	if err == nil {
		err = s.mayTouch(t, actor)
	}

	if err != nil {
		return nil, err
	}
	if told.Session == "" && told.Item == "" { // keep the original meeting and item
		told.Session, told.Item = t.Session, t.Item
	}
	if t.Open() && told.Text == nil && t.Participant == told.Participant && t.Due == told.Due && t.Session == told.Session && t.Item == told.Item {
		return nil, nil // no change
	}

	return []*eventv1.Event{eventv1.NewEvent(at, told)}, nil
}

func endTask(s *State, c *commandv1.EndTask, actor *eventv1.Actor, at *timestamppb.Timestamp) ([]*eventv1.Event, error) {
	t, err := s.task(c.Number)
	if err == nil {
		err = s.mayTouch(t, actor)
	}

	switch {
	case err != nil:
		return nil, err
	case c.End == eventv1.TaskEnd_TASK_END_UNSPECIFIED:
		return nil, decider.Refuse("initiative/task-end")
	case c.End == t.End, c.End == eventv1.TaskEnd_TASK_END_GIVEN_BACK && t.Open() && t.Participant == "":
		return nil, nil // no change
	}

	return []*eventv1.Event{eventv1.NewEvent(at, &eventv1.TaskEnded{Number: c.Number, End: c.End})}, nil
}

func (s *State) evolveTaskTaken(e *eventv1.TaskTaken, f decider.Fact) {
	t := Task{Number: e.Number, TakenAt: f.Event.OccurredAt.AsTime()}
	if int(e.Number) <= len(s.Tasks) {
		t = s.Tasks[e.Number-1]
	}
	if e.Text != nil {
		t.Text = f.Words("text", e.Text)
	}

	t.Participant, t.Due, t.Session, t.Item, t.End, t.EndedAt = e.Participant, e.Due, e.Session, e.Item, eventv1.TaskEnd_TASK_END_UNSPECIFIED, time.Time{}
	if int(e.Number) <= len(s.Tasks) {
		s.Tasks = slices.Clone(s.Tasks) // copy: other goroutines may be reading the previous state
		s.Tasks[e.Number-1] = t
		return
	}

	s.Tasks = append(s.Tasks, t)
}

func (s *State) evolveTaskEnded(e *eventv1.TaskEnded, at time.Time) {
	if int(e.Number) > len(s.Tasks) || e.Number == 0 {
		return
	}

	s.Tasks = slices.Clone(s.Tasks)
	t := &s.Tasks[e.Number-1]
	if e.End == eventv1.TaskEnd_TASK_END_GIVEN_BACK {
		t.Participant, t.End, t.EndedAt = "", eventv1.TaskEnd_TASK_END_UNSPECIFIED, time.Time{}
		return
	}

	t.End, t.EndedAt = e.End, at
}
