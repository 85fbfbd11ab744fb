package aggregate_test

import (
	"testing"

	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

func requestWithFiftySteps(t *testing.T) evening {
	e := eveningWith(t, agreement(managementDecides))
	e.must(groupLink("secret"), report("", handedOver))
	for range 49 {
		e.must(report("", notYet))
	}
	return e
}

func TestRequestTakesFiftySteps(t *testing.T) {
	t.Parallel()
	e := requestWithFiftySteps(t)

	e.try(t, report("", notYet)).Refused("decision/steps-too-many")
	e.try(t, byLink(notYet, "secret")).Refused("decision/steps-too-many")

	acts := e.decision(d1).Acts
	e.must(&commandv1.TakeBackStep{Workspace: "dsm", Decision: d1, Sequence: acts[len(acts)-1].Seq})
	e.must(report("", yes), report("", carriedOut))
	e.wantLabel(decision.LabelDone)
}

func TestGroupCannotUseUpTheManagementsAnswer(t *testing.T) {
	t.Parallel()
	e := requestWithFiftySteps(t)
	for range 5 {
		e.must(report("", yes), report("", inPart))
	}

	e.try(t, report("", yes)).Refused("decision/steps-full")

	e.must(byLink(no, "secret"))
	e.wantLabel(decision.LabelRefused)
}
