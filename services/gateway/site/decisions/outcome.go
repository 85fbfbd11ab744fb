package decisions

import (
	"slices"

	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

// Outcome describes the result and all figures that it depends on.
func (c Builder) Outcome() (blocks []doc.Block) {
	decision := c.Decision
	if decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN {
		return []doc.Block{c.Empty("page/no-count-yet")}
	}
	if decision.Phase != apiv1.DecisionPhase_DECISION_PHASE_CLOSED {
		return []doc.Block{c.Empty("page/no-outcome-yet")}
	}

	line := c.Result()
	if slices.ContainsFunc(decision.Options, func(o *apiv1.OptionView) bool { return o.Place > 0 }) {
		line = append(doc.Plain(c.Say("page/chosen")+" "), line...)
	}
	if reason := OutcomeReason(c.Locale, decision); reason != "" {
		line = line.Add(". " + reason + ".")
	}

	blocks = append(blocks, doc.Block{Para: &doc.Para{Line: line, Class: "outcome"}})
	if len(decision.Options) > 0 {
		blocks = append(blocks, c.optionResults()...)
	} else {
		blocks = append(blocks, c.lot()...)
	}

	if text := c.withholdingReason(); text != "" {
		blocks = append(blocks, doc.Paragraph(doc.Plain(text+".")))
	}

	var facts []doc.Fact
	if t := decision.Tally; t.GetFor()+t.GetAgainst()+t.GetAbstain() > 0 {
		text := c.tallyText(t)
		if c.figures().Tally == nil {
			text = c.Say("page/few")
		}
		facts = append(facts, c.Fact("page/votes", text))
	}

	if count := decision.Count; count != nil {
		facts = append(
			facts, c.FactLines("page/quorum", c.quorum(count)), c.FactLines("page/thresholds", c.conditions(count)),
		)
		if count.Tie {
			facts = append(facts, c.Fact("page/tie", c.Say("page/tie-was")))
		}
	}

	if b := doc.Facts(facts...); len(b.Facts) > 0 {
		blocks = append(blocks, b)
	}

	return blocks
}

func (b Builder) quorum(count *apiv1.CountView) (lines []doc.Line) {
	reached := func(present, needed uint32) string {
		if present >= needed {
			return " " + b.Say("page/quorum-met")
		}
		return " " + b.Say("page/quorum-missed")
	}

	if count.QuorumNeeded > 0 {
		key := "page/quorum-was"
		byWeight := b.Decision.Charter.GetRule().GetQuorum().GetByWeight()
		if byWeight {
			key = "page/quorum-weight-was"
		}
		text := b.Say(key, "there", doc.Itoa(count.QuorumPresent), "needed", doc.Itoa(count.QuorumNeeded))

		// weights can reveal who was absent
		if byWeight && b.Anonymous || !b.showsPresence(count.QuorumPresent, b.figures().Voters) {
			text = b.Say("page/few")
		}

		lines = append(lines, doc.Plain(text+reached(count.QuorumPresent, count.QuorumNeeded)))
	}

	for _, q := range count.Quorums {
		who := b.Constituency(q.Constituency)
		text := b.Say("page/quorum-was-of", "who", who, "there", doc.Itoa(q.Present), "needed", doc.Itoa(q.Needed))
		if !b.showsPresence(q.Present, b.totalSize(q.Constituency)) {
			text = b.Say("page/quorum-of", "who", who, "needed", doc.Itoa(q.Needed))
		}
		lines = append(lines, doc.Plain(text+reached(q.Present, q.Needed)))
	}

	if len(lines) == 0 {
		lines = append(lines, b.Plain("page/quorum-none"))
	}

	return lines
}

func (b Builder) conditions(count *apiv1.CountView) (lines []doc.Line) {
	for index, condition := range count.Conditions {
		passed := b.Say("page/threshold-missed")
		if condition.Passed {
			passed = b.Say("page/threshold-met")
		}

		text := ""
		if len(condition.Of) > 0 {
			text = b.Constituencies(condition.Of) + ": "
		}

		if !b.showsCondition(index, condition) {
			lines = append(lines, doc.Plain(text+b.Say("page/few")+" "+passed))
			continue
		}

		lines = append(
			lines,
			doc.Plain(
				text+b.Say(
					"page/threshold-was", "for", doc.Itoa(condition.For), "base", doc.Itoa(condition.Base),
					"needed", doc.Itoa(condition.Needed),
				)+
					" "+passed,
			),
		)
	}

	return lines
}

// OutcomeReason returns whether the second call decided, and why there is no decision or how a tie was resolved; "" if
// none of these applies.
func OutcomeReason(loc doc.Locale, d *apiv1.DecisionView) string {
	reason := loc.Label(d.OutcomeReason)
	if d.Undecided != "" {
		reason = loc.Say("outcome_reason/" + d.Undecided)
	}
	if d.Charter.GetRule().GetCall() != decision.SecondCall || d.Phase != apiv1.DecisionPhase_DECISION_PHASE_CLOSED {
		return reason
	}
	if reason != "" {
		reason = ". " + reason
	}

	return loc.Say("outcome_reason/second_call") + reason
}

// State says in which phase the decision is.
func (b Builder) State() string {
	decision := b.Decision
	switch {
	case decision.Stopped:
		return b.Say("page/stopped")
	case decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_CANCELLED:
		if b.Anonymous {
			return b.Say("page/cancelled")
		}
		return cancellationText(b.Locale, decision)
	case decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN && decision.ClosesAt != nil:
		return b.Say("page/open-until", "when", b.Moment(decision.ClosesAt))
	case decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN:
		return b.Say("page/open")
	case decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED && decision.ClosedAt != nil:
		return b.Say("page/closed-at", "when", b.Moment(decision.ClosedAt))
	case decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED:
		return b.Say("page/closed")
	case decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_STRUCK:
		return b.Say("page/struck")
	}

	return b.Say("page/not-open")
}

func (b Builder) tallyText(t *eventv1.Tally) string {
	if t == nil {
		return ""
	}
	return b.Say("page/tally", "for", doc.Itoa(t.For), "against", doc.Itoa(t.Against), "abstain", doc.Itoa(t.Abstain))
}
