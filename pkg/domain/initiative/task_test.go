package initiative_test

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/initiative"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var p1 = &eventv1.ParticipantEnrolled{Participant: "p1", Ref: sealed, Constituency: "professional"}

const taskDone, taskGivenBack = eventv1.TaskEnd_TASK_END_DONE, eventv1.TaskEnd_TASK_END_GIVEN_BACK

func asParticipant(participant string, body proto.Message) *commandv1.Command {
	return decidertest.Asked(&eventv1.Actor{Participant: participant, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}, body)
}

func takeTask(participant, due string) *commandv1.TakeTask {
	return &commandv1.TakeTask{Number: 1, Participant: participant, Due: due}
}

func endTask(end eventv1.TaskEnd) *commandv1.EndTask { return &commandv1.EndTask{Number: 1, End: end} }

func TestTaskIsTakenChangedAndDone(t *testing.T) {
	t.Parallel()

	taken := &eventv1.TaskTaken{Number: 1, Text: sealed, Participant: "u1", Due: "2026-04-01", Session: "csm:s1", Item: "csm:i1"}
	scenario(t).Given(opened, u1).When(asParticipant("u1", &commandv1.TakeTask{
		Text: words, Participant: "u1", Due: "2026-04-01", Session: "csm:s1", Item: "csm:i1",
	})).Then(taken)

	given, done := scenario(t).Given(opened, u1, taken), &eventv1.TaskEnded{Number: 1, End: taskDone, LeavesDecisionOpen: true}
	given.When(asParticipant("u1", takeTask("u1", "2026-04-08"))).
		Then(&eventv1.TaskTaken{Number: 1, Participant: "u1", Due: "2026-04-08", Session: "csm:s1", Item: "csm:i1"})
	given.When(asParticipant("u1", takeTask("u1", "2026-04-01"))).Then()
	given.When(asParticipant("u1", endTask(taskDone))).Then(done)
	given.Given(done).When(asParticipant("u1", endTask(taskDone))).Then()

	s := given.Given(&eventv1.TaskTaken{Number: 1, Participant: "u1", Due: "2026-04-08"}, done).State()
	if task := s.Tasks[0]; len(s.Tasks) != 1 || task.Open() || task.Due != "2026-04-08" || task.Text.Sealed == nil {
		t.Errorf("Tasks = %+v, want one that is done, with its text and the later date", s.Tasks)
	}

	// the task was not done after all
	given.Given(done).When(asParticipant("u1", takeTask("u1", ""))).
		Then(&eventv1.TaskTaken{Number: 1, Participant: "u1", Session: "csm:s1", Item: "csm:i1"})
}

// Only facilitators can change another person's task. A person can return an assigned task.
func TestTaskCanBeChangedByOwnerOrFacilitator(t *testing.T) {
	t.Parallel()

	facilitator := &eventv1.Actor{Participant: "p1", Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	takenByP1, givenBack := &eventv1.TaskTaken{Number: 1, Participant: "p1"}, &eventv1.TaskEnded{Number: 1, End: taskGivenBack}
	given := scenario(t).Given(opened, u1, p1, &eventv1.TaskTaken{Number: 1, Text: sealed, Participant: "u1"})
	given.When(asParticipant("p1", endTask(taskDone))).Refused("initiative/task-of-another")
	given.When(asParticipant("p1", takeTask("p1", ""))).Refused("initiative/task-of-another")
	given.When(decidertest.Asked(facilitator, takeTask("p1", ""))).Then(takenByP1)
	given.When(asParticipant("u1", endTask(taskGivenBack))).Then(givenBack)

	unassigned := given.Given(givenBack)
	if task := unassigned.State().Tasks[0]; !task.Open() || task.Participant != "" {
		t.Errorf("returned task = %+v, want it open and unassigned", task)
	}

	unassigned.When(asParticipant("p1", endTask(taskGivenBack))).Then()
	unassigned.When(asParticipant("p1", takeTask("p1", ""))).Then(takenByP1)
}

func TestIncompleteTasksAreRefused(t *testing.T) {
	t.Parallel()

	given := scenario(t).Given(opened, u1)
	given.When(&commandv1.TakeTask{Participant: "u1"}).Refused("initiative/task-without-words")
	given.When(&commandv1.TakeTask{Text: words, Participant: "u1", Due: "1 aprile"}).Refused("initiative/task-day")
	given.When(&commandv1.TakeTask{Text: words, Participant: "nobody"}).Refused("initiative/not-enrolled")
	given.When(&commandv1.TakeTask{Number: 1, Participant: "u1"}).Refused("initiative/task-unknown")
	given.When(&commandv1.EndTask{Number: 1}).Refused("initiative/task-unknown")
	scenario(t).Given(opened, u1, &eventv1.TaskTaken{Number: 1, Text: sealed}).When(&commandv1.EndTask{Number: 1}).Refused("initiative/task-end")

	many := []proto.Message{opened, u1}
	for i := range 200 {
		many = append(many, &eventv1.TaskTaken{Number: uint32(i) + 1, Text: sealed})
	}

	scenario(t).Given(many...).When(&commandv1.TakeTask{Text: words}).Refused("initiative/task-too-many")
	withOneDropped := append(many, &eventv1.TaskEnded{Number: 7, End: eventv1.TaskEnd_TASK_END_DROPPED})
	scenario(t).Given(withOneDropped...).When(&commandv1.TakeTask{Text: words}).Then(&eventv1.TaskTaken{Number: 201, Text: sealed})
}

// Other goroutines may be reading the previous state while an event is folded.
func TestEndingATaskKeepsThePreviousState(t *testing.T) {
	t.Parallel()
	before := scenario(t).Given(opened, u1, &eventv1.TaskTaken{Number: 1, Text: sealed}).State()
	after := before.Clone()
	initiative.Evolve(after, decider.Fact{Event: decidertest.At(decidertest.Now, &eventv1.TaskEnded{Number: 1, End: eventv1.TaskEnd_TASK_END_DONE})})
	if !before.Tasks[0].Open() || after.Tasks[0].Open() {
		t.Errorf("got %+v in the original and %+v in the clone, want it done only in the clone", before.Tasks, after.Tasks)
	}
}
