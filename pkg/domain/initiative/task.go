package initiative

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/latechange"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles tasks, which record who does what by when. Tasks belong to the initiative, because they outlast the
// meeting in which they were agreed.
//
// A participant can take on a new or unassigned task. A facilitator can also assign a task to another person, who can
// give it back without a reason.

// Task is something that a member or a guest of the group has to do.
type Task struct {
	Number uint32
	Text   decider.Words
	// Participant is the person to whom the task is assigned. It is empty for an unassigned task.
	Participant string
	// Decision is the id of the decision or request that the task belongs to, or empty.
	Decision string
	// Due is the due date in the form yyyy-mm-dd, or empty.
	Due string
	// Session and Item are the ids of the meeting and the agenda item from which the task arose. Either may be empty.
	Session, Item string
	TakenAt       time.Time
	// TakenIn is the id of the commit that added the task.
	TakenIn string
	// End says whether the task was done or dropped. It is unspecified while the task is open.
	End     eventv1.TaskEnd
	EndedAt time.Time
	// ChangedAt marks the task's last change, and ChangedSeq the last that changed its minutes. Doing it is neither.
	ChangedAt  time.Time
	ChangedSeq uint64
	// doneRank orders the tasks that are done as the log does. Their times cannot, because entries may arrive late.
	doneRank           int
	leavesDecisionOpen bool
	wentWithOutcome    bool
	// Copies of a task share these lists, so replace a list instead of modifying it.
	others      []string
	reviews     []TaskReview
	lateChanges latechange.Changes
	// textKeys has the ids of the keys of the task's text and of its earlier wordings.
	textKeys [][]byte
	// agreed is nil until something happens to the task after its meeting.
	agreed *Task
}

// Others returns the people who do the task together with Participant.
func (t *Task) Others() []string { return t.others }

// LateChanges returns the changes that facilitators made after the task's meeting had closed.
func (t *Task) LateChanges() latechange.Changes { return t.lateChanges }

// Open reports whether the task is still to be done.
func (t *Task) Open() bool { return followup.IsOpenTask(t.End) }

// WentWithOutcome reports whether the task is dropped only because its outcome no longer stands.
func (t *Task) WentWithOutcome() bool { return t.wentWithOutcome && !t.Open() }

// People returns everyone who does the task.
func (t *Task) People() []string {
	if t.Participant == "" {
		return nil
	}
	return append([]string{t.Participant}, t.Others()...)
}

// DoesTask reports whether a participant does a task, also under the id of a merged duplicate.
func (s *State) DoesTask(task *Task, participant string) bool {
	return slices.ContainsFunc(task.People(), func(id string) bool { return s.CanonicalID(id) == participant })
}

// maxOpenTasks limits the open tasks of a group. It is about ten times what a group can keep track of.
const maxOpenTasks = 200

func (s *State) editableTask(number uint32, actor *eventv1.Actor) (*Task, error) {
	if number == 0 || int(number) > len(s.Tasks) {
		return nil, decider.Refuse("initiative/task-unknown")
	}

	task := &s.Tasks[number-1]
	if isParticipant(actor) && task.Participant != "" && !s.DoesTask(task, actor.Participant) {
		return nil, decider.Refuse("initiative/task-of-another")
	}

	return task, nil
}

func isParticipant(actor *eventv1.Actor) bool {
	return actor.GetCapacity() == eventv1.Capacity_CAPACITY_PARTICIPANT
}

// saveTask creates a task, or replaces the first person and the day of an existing one, which it reopens.
func (s *State) saveTask(c *commandv1.TakeTask, actor *eventv1.Actor) (proto.Message, error) {
	if isParticipant(actor) && (len(c.Others) > 0 || c.Decision != "") {
		return nil, decider.Refuse("initiative/task-of-another")
	}

	event := &eventv1.TaskTaken{
		Number: c.Number, Text: c.Text.GetSealed(), Due: c.Due, Session: c.Session, Item: c.Item, Decision: c.Decision,
	}
	if err := cmp.Or(s.assign(event, append([]string{c.Participant}, c.Others...)), checkTaskDay(c.Due)); err != nil {
		return nil, err
	}
	if c.Number == 0 {
		return s.addTask(event)
	}

	task, err := s.editableTask(c.Number, actor)
	if err != nil {
		return nil, err
	}

	event.Decision = task.Decision
	if event.Session == "" && event.Item == "" { // keep the original meeting and item
		event.Session, event.Item = task.Session, task.Item
	}
	if len(task.Others()) > 0 && len(c.Others) == 0 && s.DoesTask(task, c.Participant) {
		event.Participant, event.Others = task.Participant, task.Others() // the sender may not know that tasks can be shared
	}
	if task.Open() && task.equals(event) {
		return nil, nil
	}

	return event, nil
}

func (s *State) changeTask(c *commandv1.ChangeTask, actor *eventv1.Actor) (proto.Message, error) {
	task, err := s.editableTask(c.Number, actor)
	if err != nil {
		return nil, err
	}

	event := &eventv1.TaskTaken{
		Number: c.Number, Text: c.Text.GetSealed(), Participant: task.Participant, Others: task.Others(), Due: task.Due,
		Session: task.Session, Item: task.Item, Decision: task.Decision, KeepsEnd: true,
	}
	if c.Due != nil {
		event.Due = *c.Due
	}
	if c.People != nil {
		if isParticipant(actor) && !s.differOnlyIn(task.People(), c.People.Participants, actor.Participant) {
			return nil, decider.Refuse("initiative/task-of-another")
		}
		err = s.assign(event, c.People.Participants)
	}

	if err := cmp.Or(err, checkTaskDay(event.Due)); err != nil || task.equals(event) {
		return nil, err
	}
	return event, nil
}

func (s *State) differOnlyIn(before, after []string, participant string) bool {
	others := func(people []string) (ids []string) {
		for _, id := range people {
			if id = s.CanonicalID(id); id != participant {
				ids = append(ids, id)
			}
		}
		slices.Sort(ids)
		return slices.Compact(ids)
	}
	return slices.Equal(others(before), others(after))
}

// equals reports whether an event would leave the task as it is. An event without a text keeps the task's.
func (t *Task) equals(e *eventv1.TaskTaken) bool {
	return e.Text == nil && t.Participant == e.Participant && slices.Equal(t.Others(), e.Others) && t.Due == e.Due &&
		t.Session == e.Session && t.Item == e.Item
}

func (s *State) assign(event *eventv1.TaskTaken, people []string) error {
	event.Participant, event.Others = "", nil
	isAssigned := map[string]bool{"": true}
	for _, id := range people {
		if isAssigned[id] {
			continue
		}
		if err := s.checkPerson(id); err != nil {
			return err
		}

		isAssigned[id] = true
		if event.Participant == "" {
			event.Participant = id
		} else {
			event.Others = append(event.Others, id)
		}
	}
	return nil
}

func checkTaskDay(due string) error {
	if _, err := time.Parse(time.DateOnly, due); due != "" && err != nil {
		return decider.Refuse("initiative/task-day")
	}
	return nil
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
	case c.End == eventv1.TaskEnd_TASK_END_DONE && (c.End != task.End || c.DecisionDone && task.leavesDecisionOpen):
		return taskDone(c.Number, c.DecisionDone), nil
	case c.End == task.End:
		return nil, nil
	case c.End == eventv1.TaskEnd_TASK_END_GIVEN_BACK && isUnassigned:
		return nil, nil
	case c.End == eventv1.TaskEnd_TASK_END_GIVEN_BACK && isParticipant(actor):
		return s.givenBack(task, actor.Participant), nil
	}

	return &eventv1.TaskEnded{Number: c.Number, End: c.End}, nil
}

func taskDone(number uint32, isDecisionDone bool) *eventv1.TaskEnded {
	return &eventv1.TaskEnded{Number: number, End: eventv1.TaskEnd_TASK_END_DONE, LeavesDecisionOpen: !isDecisionDone}
}

// givenBack returns the event by which one person leaves a task. The others keep it.
func (s *State) givenBack(task *Task, participant string) *eventv1.TaskEnded {
	event := &eventv1.TaskEnded{Number: task.Number, End: eventv1.TaskEnd_TASK_END_GIVEN_BACK}
	if len(task.Others()) > 0 {
		event.GivenBackBy = s.CanonicalID(participant)
	}
	return event
}

func (s *State) evolveTaskTaken(e *eventv1.TaskTaken, f decider.Fact) {
	i, change := int(e.Number)-1, latechange.TaskChanged
	if i >= len(s.Tasks) {
		i, change = len(s.Tasks), latechange.TaskAdded
		s.Tasks = append(s.Tasks, Task{Number: e.Number, TakenAt: f.Event.OccurredAt.AsTime(), TakenIn: f.Commit})
	}

	task := &s.Tasks[i]
	defer task.noteChange(*task, e.AfterMeeting)

	task.Participant, task.Due, task.Session, task.Item = e.Participant, e.Due, e.Session, e.Item
	task.ChangedAt, task.ChangedSeq = f.Event.OccurredAt.AsTime(), f.Seq
	task.others, task.Decision = e.Others, e.Decision
	task.lateChanges = task.lateChanges.With(f, change, e.Item)
	if !e.KeepsEnd {
		task.End, task.EndedAt, task.wentWithOutcome = eventv1.TaskEnd_TASK_END_UNSPECIFIED, time.Time{}, false
	}
	if e.Text != nil {
		task.Text, task.textKeys = f.SealedText("text", e.Text), slices.Concat(task.textKeys, decider.Keys(e.Text))
	}
}

// KeysTakenBack returns the ids of the keys of a task that an event drops because its outcome was taken back. s is the
// state before the event.
func (s *State) KeysTakenBack(event *eventv1.Event) [][]byte {
	if ended := event.GetTaskEnded(); ended.GetTakenBack() && ended.Number > 0 && int(ended.Number) <= len(s.Tasks) {
		return s.Tasks[ended.Number-1].textKeys
	}
	return nil
}

// A task that was given back stays open, for its other people or unassigned.
func (s *State) evolveTaskEnded(e *eventv1.TaskEnded, f decider.Fact) {
	if int(e.Number) > len(s.Tasks) || e.Number == 0 {
		return
	}

	task, at := &s.Tasks[e.Number-1], f.Event.OccurredAt.AsTime()
	defer task.noteChange(*task, e.AfterMeeting)

	if e.End != eventv1.TaskEnd_TASK_END_DONE {
		task.ChangedAt, task.ChangedSeq = at, f.Seq
	}
	if e.End == eventv1.TaskEnd_TASK_END_GIVEN_BACK {
		remaining := slices.DeleteFunc(task.People(), func(id string) bool {
			return e.GivenBackBy == "" || s.CanonicalID(id) == e.GivenBackBy
		})
		task.Participant, task.others = "", nil
		if len(remaining) > 0 {
			task.Participant, task.others = remaining[0], remaining[1:]
		}
		task.End, task.EndedAt = eventv1.TaskEnd_TASK_END_UNSPECIFIED, time.Time{}
		return
	}

	if e.End == eventv1.TaskEnd_TASK_END_DONE {
		s.tasksDone++
		task.doneRank, task.leavesDecisionOpen = s.tasksDone, e.LeavesDecisionOpen
	}

	task.End, task.EndedAt, task.wentWithOutcome = e.End, at, e.WithOutcome
	if e.End == eventv1.TaskEnd_TASK_END_DROPPED {
		task.lateChanges = task.lateChanges.With(f, latechange.TaskDropped, task.Item)
	}
	if e.TakenBack {
		task.Text, task.textKeys = decider.Words{}, nil
	}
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
