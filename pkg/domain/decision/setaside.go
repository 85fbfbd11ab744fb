package decision

import (
	"slices"

	"google.golang.org/protobuf/proto"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file takes from an outcome the steps that do not fit its corrected kind or result, and gives them back if a
// later correction undoes that (docs/rules/corrections.md).

// stepsToDrop takes back the steps that do not fit. What only followed from the terms or from tasks leaves no trace,
// and neither does a slip of the meeting. A sending does not return, because its letter has the earlier words.
func (s *State) stepsToDrop(how *eventv1.Restatement) (facts []proto.Message) {
	if how.KeepsSteps {
		return nil
	}

	for _, act := range s.Acts {
		isDerived := act.FromTasks || act.Kind == eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE && act.WrittenAt == nil
		isSlip := how.WithoutTrace && act.InSession != ""
		staysInHistory := !isDerived && !isSlip
		facts = append(facts, &eventv1.ActTakenBack{
			Sequence: act.Seq, Kind: act.Kind, Corrected: staysInHistory,
			SetAside: staysInHistory && act.Kind != eventv1.ActKind_ACT_KIND_SENT,
		})
	}
	return facts
}

// stepsToRestore returns the events that bring back the steps which the outcome had when it last was like changed.
func (s *State) stepsToRestore(changed *State) (events []*eventv1.Event, err error) {
	if !changed.passed() {
		return nil, nil
	}

	for _, act := range s.CorrectedActs {
		if act.SetAsideFrom != changed.kindAndAddressee() {
			continue
		}

		carried, err := carriedOver(act)
		if err != nil {
			return nil, err
		}
		events = append(events, carried)
	}
	return events, nil
}

// endSettingAside keeps a restored step from also standing in the history as corrected.
func (s *State) endSettingAside(e *eventv1.ActCarriedOver) {
	isRestored := func(a Act) bool { return a.Seq == e.Sequence && a.Kind == e.Act.GetKind() && a.SetAsideFrom != 0 }
	if i := slices.IndexFunc(s.CorrectedActs, isRestored); i >= 0 {
		s.CorrectedActs = slices.Delete(slices.Clone(s.CorrectedActs), i, i+1)
	}
}
