package decisions

import (
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/ruletext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

// A description of the charter of a decision, and what followed the decision.

// Charter describes what was fixed before the vote.
func (c Builder) Charter() doc.Block {
	charter, rule := c.Decision.Charter, c.Decision.Charter.GetRule()
	if rule == nil {
		return c.Empty("page/no-rule")
	}

	ballots := c.Say("page/ballots-open")
	if charter.Secret {
		ballots = c.Say("page/ballots-secret")
	}

	var codes []doc.Line
	if !c.Anonymous {
		for _, given := range describeCodes(c.People, c.Decision) {
			codes = append(codes, doc.Plain(given))
		}
	}

	compares := ""
	if len(c.Decision.Comparable) > 0 {
		compares = c.Say("page/comparable")
	}

	ratification := c.Label(charter.Ratification)
	if ratification == "" {
		ratification = c.Say("ratification/none")
	}

	return doc.Facts(
		c.Fact("page/method", c.Label(rule.Method)),
		c.FactLines("page/options", c.options()),
		c.FactLines("page/conditions", c.optionConditions(rule)),
		c.FactLines("page/standing-rule", c.standingRuleSource()),
		c.Fact("page/who-votes", c.Label(charter.GetElectorate().GetRule())),
		c.Fact("page/holder", c.optionalName(rule.Holder)),
		c.FactLines("page/threshold", c.thresholds(rule)),
		c.FactLines("page/conditions", c.furtherConditions(rule)),
		c.FactLines("page/quorum", c.requiredQuorum(rule)),
		c.Fact("page/tie", c.tie(rule)),
		c.FactLines("page/ratification", []doc.Line{c.ratification(ratification)}),
		c.Fact("page/precommitted", c.optionalName(charter.PrecommittedBy)),
		c.Fact("page/ballots", ballots),
		c.Fact("page/comparable-name", compares),
		c.FactLines("page/codes", codes),
		c.Fact("page/role-promised", c.Label(charter.RolePromised)),
		c.Fact("page/role-asked", c.Label(charter.RoleAsked)),
		c.Fact("page/implementer", c.optionalName(charter.Implementer)),
		c.Fact("page/due", c.FormatDay(charter.Due)),
	)
}

// standingRuleSource returns the source of the standing rule that the decision follows.
func (c Builder) standingRuleSource() []doc.Line {
	source := c.Quote("", c.Decision.GetStandingRule().GetSource())
	if source == nil {
		return nil
	}
	return []doc.Line{source}
}

// ratification returns the type of ratification and the ratifier as written in the charter. A public page omits the
// ratifier, who may be a person.
func (c Builder) ratification(kind string) doc.Line {
	if who := c.Quote("", c.Decision.Ratifier); who != nil {
		return append(doc.Plain(kind+": "), who...)
	}
	return doc.Plain(kind)
}

// optionalName returns the name of a participant, or "" for no participant.
func (c Builder) optionalName(id string) string {
	if id == "" {
		return ""
	}
	return c.Name(id)
}

// usesThreshold reports whether the rule counts votes against a threshold.
// Other methods need all voters, no objection, or a single person.
func usesThreshold(rule *eventv1.Rule) bool {
	return rule.Method == eventv1.Method_METHOD_MAJORITY || rule.Method == eventv1.Method_METHOD_CONSTITUENCIES
}

func (c Builder) thresholds(rule *eventv1.Rule) (lines []doc.Line) {
	for _, each := range rule.Constituencies {
		lines = append(
			lines, doc.Plain(c.Constituencies(each.Of)+": "+ruletext.Threshold(string(c.Locale), each.Threshold, each.Base)),
		)
	}

	byConstituency := rule.Method == eventv1.Method_METHOD_CONSTITUENCIES
	if rule.Method == eventv1.Method_METHOD_MAJORITY || byConstituency && rule.Threshold != nil {
		lines = append(lines, doc.Plain(ruletext.Threshold(string(c.Locale), rule.Threshold, rule.Base)))
	}

	return lines
}

// furtherConditions describes the conditions in addition to the threshold.
func (c Builder) furtherConditions(rule *eventv1.Rule) []doc.Line {
	return plainLines(ruletext.Conditions(
		string(c.Locale), c.Names(rule.Veto), c.Names(rule.RequiresFor), rule.MinMembersFor,
	))
}

// requiredQuorum describes the quorum of this call, and that of a possible second call.
func (c Builder) requiredQuorum(rule *eventv1.Rule) (lines []doc.Line) {
	if rule.Call == decision.SecondCall {
		lines = append(lines, doc.Plain(c.Say("outcome_reason/second_call")+"."))
	}

	lines = append(lines, c.quorumLines(rule.Quorum)...)
	if len(lines) == 0 || rule.SecondCall == nil {
		return c.addRequiredAttendance(rule, lines)
	}

	lines = append(c.addRequiredAttendance(rule, lines), c.Plain("page/second-call"))
	if after := rule.SecondCall.AfterMinutes; after > 0 {
		lines = append(lines, c.Plain("page/second-call-after", "n", doc.Itoa(after)))
	}

	second := c.quorumLines(rule.SecondCall.Quorum)
	if len(second) == 0 {
		second = []doc.Line{c.Plain("page/quorum-none-now")}
	}

	return append(lines, second...)
}

func (c Builder) quorumLines(q *eventv1.Quorum) []doc.Line {
	return plainLines(ruletext.Quorum(string(c.Locale), q, c.Constituency))
}

func plainLines(sentences []string) (lines []doc.Line) {
	for _, sentence := range sentences {
		lines = append(lines, doc.Plain(sentence))
	}
	return lines
}

// addRequiredAttendance adds the attendance that each constituency needs, or says that no number is needed.
func (c Builder) addRequiredAttendance(rule *eventv1.Rule, lines []doc.Line) []doc.Line {
	for _, each := range rule.Constituencies {
		if each.MinPresent > 0 && len(each.Of) > 0 {
			lines = append(lines, doc.Plain(ruletext.Present(string(c.Locale), c.Constituency(each.Of[0]), each.MinPresent)))
		}
	}

	if len(lines) > 0 {
		return lines
	}
	if c.Decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED {
		return []doc.Line{c.Plain("page/quorum-none")}
	}

	return []doc.Line{c.Plain("page/quorum-none-now")}
}

func (c Builder) tie(rule *eventv1.Rule) string {
	if !usesThreshold(rule) {
		return ""
	}

	tie := rule.Tie
	if tie == eventv1.Tie_TIE_UNSPECIFIED {
		tie = eventv1.Tie_TIE_STATUS_QUO
	}

	says := c.Label(tie)
	if tie == eventv1.Tie_TIE_CHAIR && rule.Chair != "" && !c.Anonymous {
		says += " (" + c.Name(rule.Chair) + ")"
	}

	return says
}

// Acts lists what followed the decision, in chronological order.
func (c Builder) Acts() []doc.Block {
	var items []doc.Line
	for _, a := range c.Decision.Acts {
		if c.Anonymous && slices.Contains(objectionActs, a.Act.GetKind()) {
			continue
		}
		items = append(items, c.act(a))
	}

	if len(items) == 0 {
		return []doc.Block{c.Empty("page/no-acts")}
	}

	return []doc.Block{doc.Bullets(items)}
}

// objectionActs lists the acts about objections. A public page omits them and
// their number, because an objection belongs to a person.
var objectionActs = []eventv1.ActKind{eventv1.ActKind_ACT_KIND_OBJECTION_RAISED,
	eventv1.ActKind_ACT_KIND_OBJECTION_INTEGRATED,
	eventv1.ActKind_ACT_KIND_OBJECTION_WITHDRAWN, eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED}

func (c Builder) act(a *apiv1.ActView) doc.Line {
	act := a.Act
	l := doc.Line{}
	if a.At != nil {
		l = l.Add(c.Date(a.At) + ": ")
	}

	l = append(l, doc.Piece{Text: c.Label(act.GetKind()) + ".", Strong: true})
	add := func(text string) { l = l.Add(" " + text) }
	if !c.Anonymous {
		if act.GetBy() != "" {
			add(c.Say("page/act-by", "who", c.Name(act.By)))
		}
		if act.GetObjector() != "" {
			add(c.Say("page/act-objector", "who", c.Name(act.Objector)))
		}
		if act.GetOwner() != "" {
			add(c.Say("page/act-owner", "who", c.Name(act.Owner)))
		}
	}

	if act.GetByElectorate() {
		add(c.Say("page/by-electorate"))
	}

	switch kind := act.GetKind(); {
	case kind == eventv1.ActKind_ACT_KIND_FINAL_ACT && act.SameAsOutcome:
		add(c.Say("page/act-same"))
	case kind == eventv1.ActKind_ACT_KIND_FINAL_ACT:
		add(c.Say("page/act-other"))
	case kind == eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED && act.AllowedByRule:
		add(c.Say("page/act-allowed"))
	case kind == eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED:
		add(c.Say("page/act-not-allowed"))
	}

	if act.GetDue() != "" {
		add(c.Say("page/act-due", "day", c.FormatDay(act.Due)))
	}

	whose := act.GetBy()
	if act.GetKind() == eventv1.ActKind_ACT_KIND_OBJECTION_RAISED {
		whose = act.GetObjector() // a proxy holder or a facilitator may have entered it
	}
	if words := c.Quote(whose, a.Reason); words != nil {
		l = l.Add(" "+c.Say("page/because")+" ", words...)
	}

	return l
}

// describeCodes describes each code that was given: to whom, by whom and when.
func describeCodes(p doc.People, d *apiv1.DecisionView) (all []string) {
	for _, c := range d.PaperCodes {
		key, by := "page/code-given", p.Name(c.GivenBy)
		if c.GivenBy == "" {
			by = p.Say("page/code-by-operator")
		}
		if c.Ended {
			key = "page/code-ended"
		}
		all = append(all, p.Say(key, "who", p.Name(c.Participant), "by", by, "when", p.Moment(c.At)))
	}

	return all
}
