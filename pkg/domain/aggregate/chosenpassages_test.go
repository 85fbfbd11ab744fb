package aggregate_test

import (
	"testing"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestOutcomeChoosesNoUnwrittenPassage(t *testing.T) {
	t.Parallel()

	e, agreed := eveningOfSix(t, nil), agreement(groupDecides)
	e.must(&commandv1.CreateJointDocument{Workspace: "dsm", Jointdocument: "csm:t1", Title: reason})
	for _, number := range []uint32{0, 1} {
		agreed.Passages = &eventv1.ChosenPassages{Texts: []*eventv1.ChosenPassage{{Jointdocument: "csm:t1", Number: number}}}
		e.try(t, agreed).Refused("jointdocument/passage-unknown")
	}
}
