package aggregate_test

import (
	"testing"

	"google.golang.org/protobuf/proto"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestOnlyOutcomesAfterReopeningAreMarked(t *testing.T) {
	t.Parallel()

	type steps = []proto.Message
	agreed, corrected, replaced := agreement(groupDecides), correcting(agreement(groupAdvises)), changedTo(groupAdvises)
	asked := &commandv1.RecordMemberRequest{Workspace: "dsm", Decision: d1, Item: "csm:i1", Wording: reason}
	vote := steps{
		&commandv1.PoseDecision{Workspace: "dsm", Decision: d1, Item: "csm:i1", Question: reason},
		&commandv1.WriteCharter{Workspace: "dsm", Decision: d1, Charter: &eventv1.Charter{
			Rule:       &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT},
			Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE},
		}},
	}
	counted := steps{&commandv1.OpenVoting{Workspace: "dsm", Decision: d1}, &commandv1.CloseVoting{Workspace: "dsm", Decision: d1}}
	startedAnew := steps{&commandv1.TakeBackOpening{Workspace: "dsm", Session: first}, opening(first), agreed}

	for name, c := range map[string]struct {
		before, after steps
		want          bool
	}{
		"an agreement":               {nil, steps{agreed}, true},
		"one member's request":       {nil, steps{asked}, true},
		"a vote prepared earlier":    {vote, counted, true},
		"corrected":                  {nil, steps{agreed, corrected}, true},
		"replaced":                   {nil, steps{agreed, replaced}, true},
		"taken back, and anew":       {steps{agreed}, steps{takeBackFirst, agreed}, true},
		"an earlier one, corrected":  {steps{agreed}, steps{corrected}, false},
		"an earlier one, replaced":   {steps{agreed}, steps{replaced}, false},
		"the opening was taken back": {nil, startedAnew, false},
	} {
		t.Run(name, func(t *testing.T) {
			e := closedEvening(t, c.before...)
			e.must(reopenEvening)
			e.must(c.after...)

			outcome := e.decision(d1)
			if got := !outcome.AfterReopeningAt.IsZero(); got != c.want || outcome.WrittenLater {
				t.Errorf("marked: %t, written later: %t; want %t and false", got, outcome.WrittenLater, c.want)
			}
		})
	}
}

func TestUnconfirmedEndIsNoClose(t *testing.T) {
	t.Parallel()

	e := begunEvening(t)
	e.must(endIfIdle())
	e.wantEnd(firstHours, unconfirmed)

	e.must(reopenEvening, agreement(groupDecides))
	if at := e.decision(d1).AfterReopeningAt; !at.IsZero() {
		t.Errorf("the outcome is marked at %v, want no mark", at)
	}
}
