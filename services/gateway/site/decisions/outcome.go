package decisions

import (
	"slices"

	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

// Outcome describes the result and all figures that it depends on.
func (c Builder) Outcome() (all []doc.Block) {
	d := c.Decision
	if d.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN {
		return []doc.Block{c.Empty("page/no-count-yet")}
	}
	if d.Phase != apiv1.DecisionPhase_DECISION_PHASE_CLOSED {
		return []doc.Block{c.Empty("page/no-outcome-yet")}
	}

	l := c.Result()
	if slices.ContainsFunc(d.Options, func(o *apiv1.OptionView) bool { return o.Place > 0 }) {
		l = append(doc.Plain(c.Say("page/chosen")+" "), l...)
	}
	if why := OutcomeReason(c.Locale, d); why != "" {
		l = l.Add(". " + why + ".")
	}

	all = append(all, doc.Block{Para: &doc.Para{Line: l, Class: "outcome"}})
	if len(d.Options) > 0 {
		all = append(all, c.optionResults()...)
	} else {
		all = append(all, c.lot()...)
	}

	if says := c.withholdingReason(); says != "" {
		all = append(all, doc.Paragraph(doc.Plain(says+".")))
	}

	var f []doc.Fact
	if t := d.Tally; t.GetFor()+t.GetAgainst()+t.GetAbstain() > 0 {
		says := c.tallyText(t)
		if c.figures().Tally == nil {
			says = c.Say("page/few")
		}
		f = append(f, c.Fact("page/votes", says))
	}

	if count := d.Count; count != nil {
		f = append(f, c.FactLines("page/quorum", c.quorum(count)), c.FactLines("page/thresholds", c.conditions(count)))
		if count.Tie {
			f = append(f, c.Fact("page/tie", c.Say("page/tie-was")))
		}
	}

	if b := doc.Facts(f...); len(b.Facts) > 0 {
		all = append(all, b)
	}

	return all
}

func (c Builder) quorum(count *apiv1.CountView) (lines []doc.Line) {
	reached := func(there, needed uint32) string {
		if there >= needed {
			return " " + c.Say("page/quorum-met")
		}
		return " " + c.Say("page/quorum-missed")
	}

	if count.QuorumNeeded > 0 {
		key := "page/quorum-was"
		byWeight := c.Decision.Charter.GetRule().GetQuorum().GetByWeight()
		if byWeight {
			key = "page/quorum-weight-was"
		}
		text := c.Say(key, "there", doc.Itoa(count.QuorumPresent), "needed", doc.Itoa(count.QuorumNeeded))

		// weights can reveal who was absent
		if byWeight && c.Anonymous || !c.showsPresence(count.QuorumPresent, c.figures().Voters) {
			text = c.Say("page/few")
		}

		lines = append(lines, doc.Plain(text+reached(count.QuorumPresent, count.QuorumNeeded)))
	}

	for _, q := range count.Quorums {
		who := c.Constituency(q.Constituency)
		text := c.Say("page/quorum-was-of", "who", who, "there", doc.Itoa(q.Present), "needed", doc.Itoa(q.Needed))
		if !c.showsPresence(q.Present, c.totalSize(q.Constituency)) {
			text = c.Say("page/quorum-of", "who", who, "needed", doc.Itoa(q.Needed))
		}
		lines = append(lines, doc.Plain(text+reached(q.Present, q.Needed)))
	}

	if len(lines) == 0 {
		lines = append(lines, c.Plain("page/quorum-none"))
	}

	return lines
}

func (c Builder) conditions(count *apiv1.CountView) (lines []doc.Line) {
	for k, x := range count.Conditions {
		passed := c.Say("page/threshold-missed")
		if x.Passed {
			passed = c.Say("page/threshold-met")
		}

		text := ""
		if len(x.Of) > 0 {
			text = c.Constituencies(x.Of) + ": "
		}

		if !c.showsCondition(k, x) {
			lines = append(lines, doc.Plain(text+c.Say("page/few")+" "+passed))
			continue
		}

		lines = append(
			lines,
			doc.Plain(
				text+c.Say("page/threshold-was", "for", doc.Itoa(x.For), "base", doc.Itoa(x.Base), "needed", doc.Itoa(x.Needed))+
					" "+passed,
			),
		)
	}

	return lines
}

// OutcomeReason returns whether the second call decided, and why there is no decision or how a tie was resolved; "" if
// none of these applies.
func OutcomeReason(l doc.Locale, d *apiv1.DecisionView) string {
	why := l.Label(d.OutcomeReason)
	if d.Undecided != "" {
		why = l.Say("outcome_reason/" + d.Undecided)
	}
	if d.Charter.GetRule().GetCall() != decision.SecondCall || d.Phase != apiv1.DecisionPhase_DECISION_PHASE_CLOSED {
		return why
	}
	if why != "" {
		why = ". " + why
	}

	return l.Say("outcome_reason/second_call") + why
}

// State says in which phase the decision is.
func (c Builder) State() string {
	d := c.Decision
	switch {
	case d.Stopped:
		return c.Say("page/stopped")
	case d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CANCELLED:
		if c.Anonymous {
			return c.Say("page/cancelled")
		}
		return cancellationText(c.Locale, d)
	case d.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN && d.ClosesAt != nil:
		return c.Say("page/open-until", "when", c.Moment(d.ClosesAt))
	case d.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN:
		return c.Say("page/open")
	case d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED && d.ClosedAt != nil:
		return c.Say("page/closed-at", "when", c.Moment(d.ClosedAt))
	case d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED:
		return c.Say("page/closed")
	case d.Phase == apiv1.DecisionPhase_DECISION_PHASE_STRUCK:
		return c.Say("page/struck")
	}

	return c.Say("page/not-open")
}

func (c Builder) tallyText(t *eventv1.Tally) string {
	if t == nil {
		return ""
	}
	return c.Say("page/tally", "for", doc.Itoa(t.For), "against", doc.Itoa(t.Against), "abstain", doc.Itoa(t.Abstain))
}
