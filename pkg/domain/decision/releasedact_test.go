package decision_test

import (
	"time"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Act is an alias of a type in another package, which apidiff does not follow. These declarations stop compiling if it loses
// a released field or method, or can no longer be compared.
var (
	_ = decision.Act{} == decision.Act{
		ActRecorded: &eventv1.ActRecorded{}, At: time.Time{}, Words: decider.Words{}, Seq: uint64(0),
		Number: int(0), Round: int(0), Late: false, Actor: &eventv1.Actor{},
	}
	_ = []func(decision.Act) bool{decision.Act.ByLink, decision.Act.InPerson, decision.Act.IsWrittenDown, decision.Act.IsLive}
)
