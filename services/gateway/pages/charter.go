package pages

import (
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/ruletext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A description of the charter of a decision, and what followed the decision.

// charter describes what was fixed before the vote.
func (c decisionPage) charter() Block {
	charter, rule := c.d.Charter, c.d.Charter.GetRule()
	if rule == nil {
		return c.Empty("page/no-rule")
	}

	ballots := c.say("page/ballots-open")
	if charter.Secret {
		ballots = c.say("page/ballots-secret")
	}

	var codes []Line
	if !c.anonymous {
		for _, given := range describeCodes(c.people, c.d) {
			codes = append(codes, plain(given))
		}
	}

	compares := ""
	if len(c.d.Comparable) > 0 {
		compares = c.say("page/comparable")
	}

	ratification := c.label(charter.Ratification)
	if ratification == "" {
		ratification = c.say("ratification/none")
	}

	return facts(
		c.Fact("page/method", c.label(rule.Method)),
		c.FactLines("page/options", c.options()),
		c.FactLines("page/conditions", c.optionConditions(rule)),
		c.FactLines("page/standing-rule", c.standingRuleSource()),
		c.Fact("page/who-votes", c.label(charter.GetElectorate().GetRule())),
		c.Fact("page/holder", c.optionalName(rule.Holder)),
		c.FactLines("page/threshold", c.thresholds(rule)),
		c.FactLines("page/conditions", c.furtherConditions(rule)),
		c.FactLines("page/quorum", c.requiredQuorum(rule)),
		c.Fact("page/tie", c.tie(rule)),
		c.FactLines("page/ratification", []Line{c.ratification(ratification)}),
		c.Fact("page/precommitted", c.optionalName(charter.PrecommittedBy)),
		c.Fact("page/ballots", ballots),
		c.Fact("page/comparable-name", compares),
		c.FactLines("page/codes", codes),
		c.Fact("page/role-promised", c.label(charter.RolePromised)),
		c.Fact("page/role-asked", c.label(charter.RoleAsked)),
		c.Fact("page/implementer", c.optionalName(charter.Implementer)),
		c.Fact("page/due", c.formatDay(charter.Due)),
	)
}

// standingRuleSource returns the source of the standing rule that the decision follows.
func (c decisionPage) standingRuleSource() []Line {
	source := c.quote("", c.d.GetStandingRule().GetSource())
	if source == nil {
		return nil
	}
	return []Line{source}
}

// ratification returns the type of ratification and the ratifier as written in the charter. A public page omits the
// ratifier, who may be a person.
func (c decisionPage) ratification(kind string) Line {
	if who := c.quote("", c.d.Ratifier); who != nil {
		return append(plain(kind+": "), who...)
	}
	return plain(kind)
}

// optionalName returns the name of a participant, or "" for no participant.
func (c decisionPage) optionalName(id string) string {
	if id == "" {
		return ""
	}
	return c.name(id)
}

// usesThreshold reports whether the rule counts votes against a threshold.
// Other methods need all voters, no objection, or a single person.
func usesThreshold(rule *eventv1.Rule) bool {
	return rule.Method == eventv1.Method_METHOD_MAJORITY || rule.Method == eventv1.Method_METHOD_CONSTITUENCIES
}

func (c decisionPage) thresholds(rule *eventv1.Rule) (lines []Line) {
	for _, each := range rule.Constituencies {
		lines = append(lines, plain(c.constituencies(each.Of)+": "+ruletext.Threshold(string(c.locale), each.Threshold, each.Base)))
	}

	byConstituency := rule.Method == eventv1.Method_METHOD_CONSTITUENCIES
	if rule.Method == eventv1.Method_METHOD_MAJORITY || byConstituency && rule.Threshold != nil {
		lines = append(lines, plain(ruletext.Threshold(string(c.locale), rule.Threshold, rule.Base)))
	}

	return lines
}

// furtherConditions describes the conditions in addition to the threshold.
func (c decisionPage) furtherConditions(rule *eventv1.Rule) []Line {
	return plainLines(ruletext.Conditions(
		string(c.locale), c.names(rule.Veto), c.names(rule.RequiresFor), rule.MinMembersFor,
	))
}

// requiredQuorum describes the quorum of this call, and that of a possible second call.
func (c decisionPage) requiredQuorum(rule *eventv1.Rule) (lines []Line) {
	if rule.Call == decision.SecondCall {
		lines = append(lines, plain(c.say("outcome_reason/second_call")+"."))
	}

	lines = append(lines, c.quorumLines(rule.Quorum)...)
	if len(lines) == 0 || rule.SecondCall == nil {
		return c.addRequiredAttendance(rule, lines)
	}

	lines = append(c.addRequiredAttendance(rule, lines), c.Plain("page/second-call"))
	if after := rule.SecondCall.AfterMinutes; after > 0 {
		lines = append(lines, c.Plain("page/second-call-after", "n", n(after)))
	}

	second := c.quorumLines(rule.SecondCall.Quorum)
	if len(second) == 0 {
		second = []Line{c.Plain("page/quorum-none-now")}
	}

	return append(lines, second...)
}

func (c decisionPage) quorumLines(q *eventv1.Quorum) []Line {
	return plainLines(ruletext.Quorum(string(c.locale), q, c.constituency))
}

func plainLines(sentences []string) (lines []Line) {
	for _, sentence := range sentences {
		lines = append(lines, plain(sentence))
	}
	return lines
}

// addRequiredAttendance adds the attendance that each constituency needs, or says that no number is needed.
func (c decisionPage) addRequiredAttendance(rule *eventv1.Rule, lines []Line) []Line {
	for _, each := range rule.Constituencies {
		if each.MinPresent > 0 && len(each.Of) > 0 {
			lines = append(lines, plain(ruletext.Present(string(c.locale), c.constituency(each.Of[0]), each.MinPresent)))
		}
	}

	if len(lines) > 0 {
		return lines
	}
	if c.d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED {
		return []Line{c.Plain("page/quorum-none")}
	}

	return []Line{c.Plain("page/quorum-none-now")}
}

func (c decisionPage) tie(rule *eventv1.Rule) string {
	if !usesThreshold(rule) {
		return ""
	}

	tie := rule.Tie
	if tie == eventv1.Tie_TIE_UNSPECIFIED {
		tie = eventv1.Tie_TIE_STATUS_QUO
	}

	says := c.label(tie)
	if tie == eventv1.Tie_TIE_CHAIR && rule.Chair != "" && !c.anonymous {
		says += " (" + c.name(rule.Chair) + ")"
	}

	return says
}

// acts lists what followed the decision, in chronological order.
func (c decisionPage) acts() []Block {
	var items []Line
	for _, a := range c.d.Acts {
		if c.anonymous && slices.Contains(objectionActs, a.Act.GetKind()) {
			continue
		}
		items = append(items, c.act(a))
	}

	if len(items) == 0 {
		return []Block{c.Empty("page/no-acts")}
	}

	return []Block{bullets(items)}
}

// objectionActs lists the acts about objections. A public page omits them and
// their number, because an objection belongs to a person.
var objectionActs = []eventv1.ActKind{eventv1.ActKind_ACT_KIND_OBJECTION_RAISED,
	eventv1.ActKind_ACT_KIND_OBJECTION_INTEGRATED,
	eventv1.ActKind_ACT_KIND_OBJECTION_WITHDRAWN, eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED}

func (c decisionPage) act(a *apiv1.ActView) Line {
	act := a.Act
	l := Line{}
	if a.At != nil {
		l = l.Add(c.date(a.At) + ": ")
	}

	l = append(l, Piece{Text: c.label(act.GetKind()) + ".", Strong: true})
	add := func(text string) { l = l.Add(" " + text) }
	if !c.anonymous {
		if act.GetBy() != "" {
			add(c.say("page/act-by", "who", c.name(act.By)))
		}
		if act.GetObjector() != "" {
			add(c.say("page/act-objector", "who", c.name(act.Objector)))
		}
		if act.GetOwner() != "" {
			add(c.say("page/act-owner", "who", c.name(act.Owner)))
		}
	}

	if act.GetByElectorate() {
		add(c.say("page/by-electorate"))
	}

	switch kind := act.GetKind(); {
	case kind == eventv1.ActKind_ACT_KIND_FINAL_ACT && act.SameAsOutcome:
		add(c.say("page/act-same"))
	case kind == eventv1.ActKind_ACT_KIND_FINAL_ACT:
		add(c.say("page/act-other"))
	case kind == eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED && act.AllowedByRule:
		add(c.say("page/act-allowed"))
	case kind == eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED:
		add(c.say("page/act-not-allowed"))
	}

	if act.GetDue() != "" {
		add(c.say("page/act-due", "day", c.formatDay(act.Due)))
	}

	whose := act.GetBy()
	if act.GetKind() == eventv1.ActKind_ACT_KIND_OBJECTION_RAISED {
		whose = act.GetObjector() // a proxy holder or a facilitator may have entered it
	}
	if words := c.quote(whose, a.Reason); words != nil {
		l = l.Add(" "+c.say("page/because")+" ", words...)
	}

	return l
}

// describeCodes describes each code that was given: to whom, by whom and when.
func describeCodes(p people, d *apiv1.DecisionView) (all []string) {
	for _, c := range d.PaperCodes {
		key, by := "page/code-given", p.name(c.GivenBy)
		if c.GivenBy == "" {
			by = p.say("page/code-by-operator")
		}
		if c.Ended {
			key = "page/code-ended"
		}
		all = append(all, p.say(key, "who", p.name(c.Participant), "by", by, "when", p.moment(c.At)))
	}

	return all
}
