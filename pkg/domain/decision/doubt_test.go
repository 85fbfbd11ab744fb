package decision_test

import (
	"crypto/sha256"
	"testing"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestLogHoldsAtMostTwoDoubts(t *testing.T) {
	t.Parallel()

	doubt := func(secret string) *commandv1.DoubtOutcome { return &commandv1.DoubtOutcome{Secret: secret} }
	undo := func(secret string) *commandv1.DoubtOutcome {
		return &commandv1.DoubtOutcome{Secret: secret, Undo: true}
	}
	hash := sha256.Sum256([]byte("first"))
	first := &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_DOUBTED, UndoHash: hash[:]}

	outcomeOf(t, ownDecision).When(doubt("first")).Refused("decision/seen-before-done")
	done := outcomeOf(t, ownDecision, wasDone)
	done.When(asParticipant("u1", doubt("first"))).Then(first)
	done.When(doubt("")).Then(wasDoubted)

	once := done.Given(first)
	once.When(doubt("first")).Then()
	once.When(undo("first")).Then(&eventv1.ActTakenBack{Sequence: 3, Kind: eventv1.ActKind_ACT_KIND_DOUBTED})
	once.When(undo("second")).Then()
	once.When(doubt("second")).Then(wasDoubted)

	twice := once.Given(wasDoubted)
	twice.When(doubt("third")).Then()
	twice.When(undo("second")).Then()
}
