package aggregate_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/readmodel/evidence"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func undoingOf(step *commandv1.RecordFollowUp) proto.Message {
	undo := report(step.InSession, step.Step)
	undo.Undo = true
	return undo
}

func TestStepThatIsLostAfterTheCloseIsFound(t *testing.T) {
	t.Parallel()

	type steps = []proto.Message
	decided, asked := agreement(groupDecides), agreement(managementDecides)
	block, reversal, laterBlock := blockOf(d1, first), blockOf(d1, first), blockOf(d1, second)
	reversal.Step = eventv1.FollowUpStep_FOLLOW_UP_STEP_REVERSED
	refusal, sending := report(first, no), report(first, handedOver)

	for name, c := range map[string]struct {
		recorded, later    steps
		isFound, marksItem bool
	}{
		"block":                {steps{decided, block}, steps{undoingOf(block)}, true, false},
		"block, after a typo":  {steps{decided, block}, steps{correcting(agreement(groupDecides)), undoingOf(block)}, true, false},
		"block, reopened":      {steps{decided, block}, steps{reopenEvening, undoingOf(block)}, true, true},
		"block, dated earlier": {steps{decided, block}, steps{writtenIn(first, 2, undoingOf(block))}, true, true},
		"block, by its writer": {steps{decided}, steps{blockOf(d1, ""), takeBackLast}, true, false},
		"reversal":             {steps{decided, reversal}, steps{undoingOf(reversal)}, true, false},
		"no":                   {steps{asked, refusal}, steps{undoingOf(refusal)}, true, false},
		"no, between meetings": {steps{asked}, steps{report("", no), undoingOf(report("", no))}, true, false},
		"yes for no, reopened": {steps{asked, refusal}, steps{reopenEvening, report(first, yes)}, true, true},
		"sending":              {steps{asked, sending}, steps{undoingOf(sending), sending}, true, false},

		"before the close":       {recorded: steps{decided, block, undoingOf(block)}},
		"a slip after reopening": {recorded: steps{decided}, later: steps{reopenEvening, block, undoingOf(block)}},
		"the same answer again":  {recorded: steps{asked, refusal}, later: steps{refusal}},
		"a letter of today":      {recorded: steps{asked}, later: steps{letterWith("a", "secret", d1), takeBackLetter("a")}},
		"a sending of today":     {recorded: steps{asked}, later: steps{report("", handedOver), takeBackLast}},
	} {
		t.Run(name, func(t *testing.T) {
			e := closedEvening(t, c.recorded...)
			e.must(c.later...)
			if got := e.hasFinding(d1, evidence.OutcomeChanged); got != c.isFound {
				t.Errorf("there is a finding: %v, want %v", got, c.isFound)
			}
			for _, got := range e.decision(d1).Comparisons {
				if got.Change != nil && (got.LateChange != -1 || (got.Item != "") != c.marksItem) {
					t.Errorf("got the item %q and late change %d; want an item: %v, and no late change", got.Item, got.LateChange, c.marksItem)
				}
			}
		})
	}

	e := oldEvening(t, decided)
	if e.must(opening(second), laterBlock, undoingOf(laterBlock)); e.hasFinding(d1, evidence.OutcomeChanged) {
		t.Error("a slip of the next meeting is a finding")
	}
}

func TestDeadlineThatIsTakenBackIsFound(t *testing.T) {
	t.Parallel()

	promise := report("", yes)
	promise.Due = ago(secondHours).Format(time.DateOnly)
	for step, undo := range map[proto.Message]proto.Message{
		report(first, handedOver): takeBackLast, promise: takeBackLast, letterWith("a", "secret", d1): takeBackLetter("a"),
	} {
		e := oldEvening(t, agreement(managementDecides), step)
		if e.must(undo); !e.hasFinding(d1, evidence.OutcomeChanged) {
			t.Errorf("the deadline of %v has gone without a finding", step)
		}
	}
}
