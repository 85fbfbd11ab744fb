package meetings

import (
	"slices"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file has the steps of the drawn year that add, review and change tasks.

func (y *drawnYear) drawPeople() (people []*modelPerson, ids []string) {
	members := y.members()
	for _, i := range y.random.Perm(len(members))[:1+y.random.IntN(3)] {
		people, ids = append(people, members[i]), append(ids, members[i].id)
	}
	return people, ids
}

// addTask mostly gives the task to a decision, and otherwise to a request or to nothing.
func (y *drawnYear) addTask() bool {
	kind := pickOne(y.random, []string{groupDecision, groupDecision, groupDecision, groupRequest, ""})
	o, found := drawOne(y, y.outcomes, func(o *modelOutcome) bool { return o.stands() && o.kind == kind })
	if found || kind == "" {
		y.takeTask(o, y.drawDay())
	}
	return found || kind == ""
}

func (y *drawnYear) takeTask(o *modelOutcome, due string) *modelTask {
	mark, text := y.write("Impegno")
	people, ids := y.drawPeople()
	task := &modelTask{
		number: uint32(len(y.tasks) + 1), mark: mark, agreedMark: mark, due: due, people: people,
		meeting: y.current, outcome: o,
		reviews: map[*modelMeeting]eventv1.FollowUpStep{}, owner: people[0], wasShared: len(people) > 1,
	}
	y.tasks = append(y.tasks, task)

	command := &commandv1.TakeTask{Text: text, Participant: ids[0], Others: ids[1:], Due: due, Session: y.current.id}
	if o != nil {
		o.tasks, command.Decision = append(o.tasks, task), o.id
		if o.meeting == y.current {
			command.Item = o.item
		}
	}
	y.send(y.noteTaker, command)
	return task
}

func (y *drawnYear) review(task *modelTask, step eventv1.FollowUpStep) bool {
	y.send(y.noteTaker, &commandv1.ReviewTask{Number: task.number, InSession: y.current.id, Step: step, DecisionDone: true})
	task.reviews[y.current], task.done = step, step == stepDone
	return true
}

func (y *drawnYear) reviewTask() bool {
	task, found := drawOne(y, y.tasks, func(t *modelTask) bool { return t.isOpen() && t.meeting != y.current })
	return found && y.review(task, pickOne(y.random, []eventv1.FollowUpStep{stepDone, stepDone, stepNotYet}))
}

func (y *drawnYear) undoReview() bool {
	task, found := drawOne(y, y.tasks, func(t *modelTask) bool { return t.reviews[y.current] != 0 })
	return found && y.review(task, 0)
}

func (y *drawnYear) endTask(end eventv1.TaskEnd) bool {
	task, found := drawOne(y, y.tasks, (*modelTask).isOpen)
	if !found {
		return false
	}

	sender := y.noteTaker
	if person, found := drawOne(y, task.people, y.hasDevice); found && end == eventv1.TaskEnd_TASK_END_DONE {
		sender = y.devices[person]
	}
	y.send(sender, &commandv1.EndTask{Number: task.number, End: end, DecisionDone: true})
	task.done, task.dropped = end == eventv1.TaskEnd_TASK_END_DONE, end == eventv1.TaskEnd_TASK_END_DROPPED
	return true
}

func (y *drawnYear) giveTaskBack() bool {
	task, found := drawOne(y, y.tasks, func(t *modelTask) bool { return t.isOpen() && slices.ContainsFunc(t.people, y.hasDevice) })
	if !found {
		return false
	}

	person, _ := drawOne(y, task.people, y.hasDevice)
	y.send(y.devices[person], &commandv1.EndTask{Number: task.number, End: eventv1.TaskEnd_TASK_END_GIVEN_BACK})
	task.people = matching(task.people, func(p *modelPerson) bool { return p != person })
	return true
}

// changeTask names one field, and also changes tasks that are done.
func (y *drawnYear) changeTask() bool {
	task, found := drawOne(y, y.tasks, func(t *modelTask) bool { return !t.dropped })
	if !found {
		return false
	}

	command := &commandv1.ChangeTask{Number: task.number}
	switch y.random.IntN(3) {
	case 0:
		task.mark, command.Text = y.write("Impegno")
		if task.owner = nil; len(task.people) > 0 {
			task.owner = task.people[0]
		}
	case 1:
		command.People = &commandv1.TaskPeople{}
		task.people, command.People.Participants = y.drawPeople()
		task.wasShared = task.wasShared || len(task.people) > 1
	default:
		task.due = y.drawDay()
		command.Due = new(task.due)
	}
	y.send(y.noteTaker, command)
	return true
}
