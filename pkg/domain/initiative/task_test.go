package initiative_test

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/initiative"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var p1 = &eventv1.ParticipantEnrolled{Participant: "p1", Ref: sealed, Constituency: "professional"}

// commandBy returns a command from a participant or, with leads set, from a facilitator.
func commandBy(participant string, leads bool, body proto.Message) *commandv1.Command {
	actor := &eventv1.Actor{Participant: participant, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}
	if leads {
		actor.Capacity = eventv1.Capacity_CAPACITY_FACILITATOR
	}
	return decidertest.Asked(actor, body)
}

func TestTaskIsTakenChangedAndDone(t *testing.T) {
	t.Parallel()

	taken := &eventv1.TaskTaken{Number: 1, Text: sealed, Participant: "u1", Due: "2026-04-01", Session: "csm:s1", Item: "csm:i1"}
	scenario(t).Given(opened, u1).When(commandBy("u1", false, &commandv1.TakeTask{
		Text: words, Participant: "u1", Due: "2026-04-01", Session: "csm:s1", Item: "csm:i1",
	})).Then(taken)
	scenario(t).Given(opened, u1, taken).When(commandBy("u1", false, &commandv1.TakeTask{
		Number: 1, Participant: "u1", Due: "2026-04-08",
	})).
		Then(&eventv1.TaskTaken{Number: 1, Participant: "u1", Due: "2026-04-08", Session: "csm:s1", Item: "csm:i1"})
	scenario(t).Given(opened, u1, taken).When(commandBy("u1", false, &commandv1.TakeTask{
		Number: 1, Participant: "u1", Due: "2026-04-01",
	})).Then()
	done := &eventv1.TaskEnded{Number: 1, End: eventv1.TaskEnd_TASK_END_DONE}
	scenario(t).Given(opened, u1, taken).When(commandBy("u1", false, &commandv1.EndTask{
		Number: 1, End: eventv1.TaskEnd_TASK_END_DONE,
	})).Then(done)
	scenario(t).Given(opened, u1, taken, done).When(commandBy("u1", false, &commandv1.EndTask{
		Number: 1, End: eventv1.TaskEnd_TASK_END_DONE,
	})).Then()

	s := scenario(t).Given(opened, u1, taken, &eventv1.TaskTaken{Number: 1, Participant: "u1", Due: "2026-04-08"}, done).State()
	if x := s.Tasks[0]; len(s.Tasks) != 1 || x.Open() || x.Due != "2026-04-08" || x.Text.Sealed == nil {
		t.Errorf("%+v", s.Tasks)
	}

	again := scenario(t).Given(opened, u1, taken, done).When(commandBy(
		"u1", false, &commandv1.TakeTask{Number: 1, Participant: "u1"},
	))

	// the task was not done after all
	again.Then(&eventv1.TaskTaken{Number: 1, Participant: "u1", Session: "csm:s1", Item: "csm:i1"})
}

// Only facilitators can change another person's task. A person can return an assigned task.
func TestTaskCanBeChangedByOwnerOrFacilitator(t *testing.T) {
	t.Parallel()

	taken := &eventv1.TaskTaken{Number: 1, Text: sealed, Participant: "u1"}
	here := scenario(t).Given(opened, u1, p1, taken)
	here.When(commandBy("p1", false, &commandv1.EndTask{
		Number: 1, End: eventv1.TaskEnd_TASK_END_DONE,
	})).Refused("initiative/task-of-another")
	here.When(commandBy("p1", false, &commandv1.TakeTask{
		Number: 1, Participant: "p1",
	})).Refused("initiative/task-of-another")
	here.When(commandBy("p1", true, &commandv1.TakeTask{
		Number: 1, Participant: "p1",
	})).Then(&eventv1.TaskTaken{Number: 1, Participant: "p1"})
	back := &eventv1.TaskEnded{Number: 1, End: eventv1.TaskEnd_TASK_END_GIVEN_BACK}
	here.When(commandBy("u1", false, &commandv1.EndTask{Number: 1, End: eventv1.TaskEnd_TASK_END_GIVEN_BACK})).Then(back)

	waits := scenario(t).Given(opened, u1, p1, taken, back)
	if x := waits.State().Tasks[0]; !x.Open() || x.Participant != "" {
		t.Errorf("given back: %+v", x)
	}

	waits.When(commandBy("p1", false, &commandv1.EndTask{Number: 1, End: eventv1.TaskEnd_TASK_END_GIVEN_BACK})).Then()
	waits.When(commandBy("p1", false, &commandv1.TakeTask{
		Number: 1, Participant: "p1",
	})).Then(&eventv1.TaskTaken{Number: 1, Participant: "p1"})
}

func TestIncompleteTasksAreRefused(t *testing.T) {
	t.Parallel()

	here := scenario(t).Given(opened, u1)
	here.When(&commandv1.TakeTask{Participant: "u1"}).Refused("initiative/task-without-words")
	here.When(&commandv1.TakeTask{Text: words, Participant: "u1", Due: "1 aprile"}).Refused("initiative/task-day")
	here.When(&commandv1.TakeTask{Text: words, Participant: "nobody"}).Refused("initiative/not-enrolled")
	here.When(&commandv1.TakeTask{Number: 1, Participant: "u1"}).Refused("initiative/task-unknown")
	here.When(&commandv1.EndTask{Number: 1}).Refused("initiative/task-unknown")
	scenario(t).Given(opened, u1, &eventv1.TaskTaken{Number: 1, Text: sealed}).When(&commandv1.EndTask{Number: 1}).Refused("initiative/task-end")
	many := []proto.Message{opened, u1}

	for i := range 200 {
		many = append(many, &eventv1.TaskTaken{Number: uint32(i) + 1, Text: sealed})
	}

	scenario(t).Given(many...).When(&commandv1.TakeTask{Text: words}).Refused("initiative/task-too-many")
	one := append(many, &eventv1.TaskEnded{Number: 7, End: eventv1.TaskEnd_TASK_END_DROPPED})
	scenario(t).Given(one...).When(&commandv1.TakeTask{Text: words}).Then(&eventv1.TaskTaken{Number: 201, Text: sealed})
}

// Other goroutines may be reading the previous state while an event is folded.
func TestEndingATaskKeepsThePreviousState(t *testing.T) {
	t.Parallel()
	before := scenario(t).Given(opened, u1, &eventv1.TaskTaken{Number: 1, Text: sealed}).State()
	after := before.Clone()
	initiative.Evolve(after, decider.Fact{Event: decidertest.At(decidertest.Now, &eventv1.TaskEnded{Number: 1, End: eventv1.TaskEnd_TASK_END_DONE})})
	if !before.Tasks[0].Open() || after.Tasks[0].Open() {
		t.Errorf("%+v %+v", before.Tasks, after.Tasks)
	}
}
