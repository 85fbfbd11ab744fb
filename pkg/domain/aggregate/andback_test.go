package aggregate_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// These tests make a correction and then its opposite, which must give back what the first took away.

func taskOfEvening() *commandv1.TakeTask {
	task := taskOfDecision("2099-01-01", "u2")
	task.Session, task.Item = first, "csm:i1"
	return task
}

func endTask(number uint32, end eventv1.TaskEnd) *commandv1.EndTask {
	return &commandv1.EndTask{Workspace: "dsm", Initiative: "csm", Number: number, End: end}
}

func TestTasksReturnWhenOutcomePassesAgain(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		fails, passes proto.Message
		isClosed      bool
	}{
		"hands in the meeting":  {recounting("u1", "u2", "f1"), recounting("u1"), false},
		"hands after the close": {recounting("u1", "u2", "f1"), recounting("u1"), true},
		"replace":               {replacing(hands([]string{"u1", "u2", "f1"})), replacing(hands([]string{"u1"})), false},
		"attendance":            {cameFor("f1", opposed), cameFor("f1", inFavour), true},
	} {
		e := newEvening(t, members("u1", "u2", "f1", "p1"), "u1", "u2", "f1", "p1")
		e.must(hoursAgo(2, hands([]string{"u1"})), taskOfEvening(), taskOfEvening(), taskOfEvening(),
			endTask(2, eventv1.TaskEnd_TASK_END_DROPPED), endTask(3, eventv1.TaskEnd_TASK_END_DONE))
		if c.isClosed {
			e.must(hoursAgo(1, closeEvening))
		}

		e.must(c.fails)
		if agreed := e.task(1).AsAgreed(); e.task(1).Open() || agreed.Open() {
			t.Errorf("%s: the task of a proposal that failed is still open, or still in the minutes", name)
		}

		e.must(c.passes)
		task, agreed := e.task(1), e.task(1).AsAgreed()
		if !task.Open() || !agreed.Open() || task.Text.Sealed == nil || task.Due != "2099-01-01" || len(task.People()) != 2 {
			t.Errorf("%s: task = %+v, want it open, with its text, its day and both its people", name, task)
		}
		if e.task(2).Open() {
			t.Errorf("%s: a task that the group had dropped is open again", name)
		}
		if decision.HistoryOf(e.decision(d1)).Stage == followup.Done {
			t.Errorf("%s: the decision is done, although one of its tasks is open", name)
		}
	}
}

func TestStepsReturnWithTheirKind(t *testing.T) {
	t.Parallel()

	begun := report("", followup.StepBegun)
	begun.Reason = sealedAs("why")
	e := closedEvening(t, agreement(groupDecides))
	e.must(begun, report("", carriedOut))

	type step struct {
		Kind eventv1.ActKind
		Seq  uint64
		Key  string
	}
	steps := func() (found []step) {
		for _, act := range e.decision(d1).Acts {
			found = append(found, step{act.Kind, act.Seq, string(act.Words.Sealed.GetKeyId())})
		}
		return found
	}
	want := steps()

	for range 2 {
		if e.must(correcting(agreement(groupAdvises))); steps() != nil {
			t.Fatalf("the request has the steps %v, want none", steps())
		}

		e.must(correcting(agreement(groupDecides)))
		if diff := cmp.Diff(want, steps()); diff != "" || len(e.decision(d1).CorrectedActs) > 0 {
			t.Fatalf("steps (-want +got):\n%s\ncorrected: %v, want none", diff, e.decision(d1).CorrectedActs)
		}
		e.wantLabel(decision.LabelDone)
	}
}

func TestTasksFollowTheStepThatReturns(t *testing.T) {
	t.Parallel()

	e := closedEvening(t, agreement(groupDecides), taskOfEvening())
	e.must(report("", followup.StepCalledOff))

	if e.must(correcting(agreement(groupAdvises))); !e.task(1).Open() {
		t.Error("the task stays dropped, although its outcome is no longer called off")
	}
	if e.must(correcting(agreement(groupDecides))); e.task(1).Open() {
		t.Error("the task is open, although its outcome is called off again")
	}
}
