package feed

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Summary returns an entry's summary, with a kind and a label. An entry that was stored from an earlier version has
// neither, and gets them from its rule and state. The caller must not modify the result.
func Summary(entry *feedv1.Entry) *feedv1.Summary {
	if entry.Summary.GetLabel() != "" {
		return entry.Summary
	}

	summary := proto.CloneOf(cmp.Or(entry.Summary, &feedv1.Summary{}))
	summary.State = feedv1.State(entry)
	summary.Kind = string(kindByRule(entry.Rule))
	summary.Label = string(labelByState(summary, entry.Became))

	switch summary.WaitsFor {
	case decision.NextStepConfirmation:
		summary.Request = &feedv1.RequestSummary{AnswerDue: summary.Until}
	case decision.NextStepImplementation:
		summary.Due = summary.Until
	}
	for _, followUp := range entry.Became {
		if followUp.Kind == eventv1.ActKind_ACT_KIND_IMPLEMENTED {
			summary.DoneAt = cmp.Or(summary.DoneAt, followUp.At)
		}
	}

	if entry.Rule.GetMethod() == eventv1.Method_METHOD_ELSEWHERE {
		wasHeard := func(role *feedv1.GroupRole) bool { return role.RoleAtDecision == "consultative" }
		summary.Way = decision.WayElsewhere
		summary.Outside = &feedv1.OutsideSummary{
			ByManagement: entry.Rule.ByManagement, Heard: slices.ContainsFunc(entry.Roles, wasHeard),
		}
	}

	return summary
}

func kindByRule(rule *feedv1.DecisionRule) decision.Kind {
	terms := &eventv1.Charter{
		Rule: &eventv1.Rule{Method: rule.GetMethod()}, OnlyAdvises: rule.GetOnlyAdvises(), Ratification: rule.GetRatification(),
	}
	return (&decision.State{Charter: terms}).Kind()
}

func labelByState(summary *feedv1.Summary, followUps []*feedv1.Became) decision.Label {
	grants := func(followUp *feedv1.Became) bool {
		return followUp.Kind == eventv1.ActKind_ACT_KIND_FINAL_ACT && followUp.SameAsOutcome
	}

	switch state, kind := decision.Status(summary.State), decision.Kind(summary.Kind); {
	case state == decision.StatusAwaitingManagement && summary.Unsent:
		return decision.LabelUnsent
	case state == decision.StatusAwaitingManagement:
		return decision.LabelWaiting
	case state != decision.StatusAdopted:
		return decision.Label(state)
	case kind == decision.KindDecision:
		return decision.LabelDecided
	case kind == decision.KindOutside:
		return decision.LabelDecidedByOthers
	case slices.ContainsFunc(followUps, grants):
		return decision.LabelAccepted
	}
	return decision.LabelUnsent
}
