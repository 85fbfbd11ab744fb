package pages

import (
	"slices"

	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// outcome describes the result and all figures that it depends on.
func (c decisionPage) outcome() (all []Block) {
	d := c.d
	if d.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN {
		return []Block{c.Empty("page/no-count-yet")}
	}
	if d.Phase != apiv1.DecisionPhase_DECISION_PHASE_CLOSED {
		return []Block{c.Empty("page/no-outcome-yet")}
	}

	l := c.result()
	if slices.ContainsFunc(d.Options, func(o *apiv1.OptionView) bool { return o.Place > 0 }) {
		l = append(plain(c.say("page/chosen")+" "), l...)
	}
	if why := c.outcomeReason(d); why != "" {
		l = l.Add(". " + why + ".")
	}

	all = append(all, Block{Para: &Para{Line: l, Class: "outcome"}})
	if len(d.Options) > 0 {
		all = append(all, c.optionResults()...)
	} else {
		all = append(all, c.lot()...)
	}

	if says := c.withholdingReason(); says != "" {
		all = append(all, para(plain(says+".")))
	}

	var f []Fact
	if t := d.Tally; t.GetFor()+t.GetAgainst()+t.GetAbstain() > 0 {
		says := c.tallyText(t)
		if c.figures().Tally == nil {
			says = c.say("page/few")
		}
		f = append(f, c.Fact("page/votes", says))
	}

	if count := d.Count; count != nil {
		f = append(f, c.FactLines("page/quorum", c.quorum(count)), c.FactLines("page/thresholds", c.conditions(count)))
		if count.Tie {
			f = append(f, c.Fact("page/tie", c.say("page/tie-was")))
		}
	}

	if b := facts(f...); len(b.Facts) > 0 {
		all = append(all, b)
	}

	return all
}

func (c decisionPage) quorum(count *apiv1.CountView) (lines []Line) {
	reached := func(there, needed uint32) string {
		if there >= needed {
			return " " + c.say("page/quorum-met")
		}
		return " " + c.say("page/quorum-missed")
	}

	if count.QuorumNeeded > 0 {
		key := "page/quorum-was"
		byWeight := c.d.Charter.GetRule().GetQuorum().GetByWeight()
		if byWeight {
			key = "page/quorum-weight-was"
		}
		text := c.say(key, "there", n(count.QuorumPresent), "needed", n(count.QuorumNeeded))

		// weights can reveal who was absent
		if byWeight && c.anonymous || !c.showsPresence(count.QuorumPresent, c.figures().Voters) {
			text = c.say("page/few")
		}

		lines = append(lines, plain(text+reached(count.QuorumPresent, count.QuorumNeeded)))
	}

	for _, q := range count.Quorums {
		who := c.constituency(q.Constituency)
		text := c.say("page/quorum-was-of", "who", who, "there", n(q.Present), "needed", n(q.Needed))
		if !c.showsPresence(q.Present, c.totalSize(q.Constituency)) {
			text = c.say("page/quorum-of", "who", who, "needed", n(q.Needed))
		}
		lines = append(lines, plain(text+reached(q.Present, q.Needed)))
	}

	if len(lines) == 0 {
		lines = append(lines, c.Plain("page/quorum-none"))
	}

	return lines
}

func (c decisionPage) conditions(count *apiv1.CountView) (lines []Line) {
	for k, x := range count.Conditions {
		passed := c.say("page/threshold-missed")
		if x.Passed {
			passed = c.say("page/threshold-met")
		}

		text := ""
		if len(x.Of) > 0 {
			text = c.constituencies(x.Of) + ": "
		}

		if !c.showsCondition(k, x) {
			lines = append(lines, plain(text+c.say("page/few")+" "+passed))
			continue
		}

		lines = append(lines, plain(text+c.say("page/threshold-was", "for", n(x.For), "base", n(x.Base), "needed", n(x.Needed))+" "+passed))
	}

	return lines
}

// outcomeReason returns whether the second call decided, and why there is no decision or how a tie was resolved; "" if
// none of these applies.
func (l locale) outcomeReason(d *apiv1.DecisionView) string {
	why := l.label(d.OutcomeReason)
	if d.Undecided != "" {
		why = l.say("outcome_reason/" + d.Undecided)
	}
	if d.Charter.GetRule().GetCall() != decision.SecondCall || d.Phase != apiv1.DecisionPhase_DECISION_PHASE_CLOSED {
		return why
	}
	if why != "" {
		why = ". " + why
	}

	return l.say("outcome_reason/second_call") + why
}

// state says in which phase the decision is.
func (c decisionPage) state() string {
	d := c.d
	switch {
	case d.Stopped:
		return c.say("page/stopped")
	case d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CANCELLED:
		if c.anonymous {
			return c.say("page/cancelled")
		}
		return cancellationText(c.locale, d)
	case d.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN && d.ClosesAt != nil:
		return c.say("page/open-until", "when", c.moment(d.ClosesAt))
	case d.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN:
		return c.say("page/open")
	case d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED && d.ClosedAt != nil:
		return c.say("page/closed-at", "when", c.moment(d.ClosedAt))
	case d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED:
		return c.say("page/closed")
	case d.Phase == apiv1.DecisionPhase_DECISION_PHASE_STRUCK:
		return c.say("page/struck")
	}

	return c.say("page/not-open")
}
