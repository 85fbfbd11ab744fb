package pages

import (
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Corrections of a record after its vote, and the questions of evaluators with their answers. Public pages contain
// neither, because the texts may name people.

// recordCorrections returns a section with the old and the new values of each correction.
func (c decisionPage) recordCorrections() (all []Block) {
	if c.anonymous || len(c.d.RecordCorrections) == 0 {
		return nil
	}

	for _, x := range c.d.RecordCorrections {
		by := c.say("page/correction-operator")
		switch {
		case x.By != "":
			by = c.name(x.By)
		case x.Capacity == eventv1.Capacity_CAPACITY_IMPORT:
			by = c.say("page/correction-import")
		}

		l := plain(c.say("page/correction-when", "when", c.moment(x.RecordedAt), "by", by) + " ")
		reason := c.quote(x.By, x.Reason)
		if reason == nil {
			reason = c.Plain("page/inquiry-gone")
		}

		if x.WithoutReason {
			l = l.Add(c.say("page/correction-no-reason"))
		} else {
			l = l.Add(c.say("page/correction-why")+" ", reason...)
		}

		all = append(all, para(l))
		if t := c.correctedFields(x); len(t.Rows) > 0 {
			all = append(all, Block{Table: t})
		}
	}

	return []Block{c.Section("corrections", "page/corrections", all...)}
}

func (c decisionPage) correctedFields(x *apiv1.CorrectionView) *Table {
	t := c.Table("page/correction-what", "page/correction-field", "page/correction-before", "page/correction-after")

	add := func(key string, changed bool, before, after Line) {
		for _, value := range []*Line{&before, &after} {
			if len(*value) == 0 || (*value)[0].Text == "" {
				*value = plain("–")
			}
		}
		if changed {
			t.Rows = append(t.Rows, []Line{c.Plain(key), before, after})
		}
	}

	add("page/correction-question", x.QuestionBefore != x.QuestionAfter, ownWords(x.QuestionBefore), ownWords(x.QuestionAfter))
	add("page/outcome", x.OutcomeBefore != x.OutcomeAfter, plain(c.label(x.OutcomeBefore)), plain(c.label(x.OutcomeAfter)))
	add("page/votes", x.TallyBefore != nil || x.TallyAfter != nil, plain(c.tallyText(x.TallyBefore)),
		plain(c.tallyText(x.TallyAfter)))
	add("page/charter", x.RuleChanged, plain(c.ruleText(x.RuleBefore)), plain(c.ruleText(x.RuleAfter)))
	add("page/ratification", x.RatificationBefore != x.RatificationAfter, plain(c.label(x.RatificationBefore)),
		plain(c.label(x.RatificationAfter)))
	add("page/precommitted", x.PrecommittedBefore != x.PrecommittedAfter, plain(c.optionalName(x.PrecommittedBefore)),
		plain(c.optionalName(x.PrecommittedAfter)))

	return t
}

func (c decisionPage) tallyText(t *eventv1.Tally) string {
	if t == nil {
		return ""
	}
	return c.say("page/tally", "for", n(t.For), "against", n(t.Against), "abstain", n(t.Abstain))
}

// ruleText describes a rule in one paragraph.
func (c decisionPage) ruleText(rule *eventv1.Rule) string {
	if rule == nil {
		return ""
	}

	sentences := []string{c.label(rule.Method)}
	if rule.Holder != "" {
		sentences = append(sentences, c.name(rule.Holder))
	}

	for _, l := range slices.Concat(c.thresholds(rule), c.furtherConditions(rule), c.quorumLines(rule.Quorum)) {
		for _, piece := range l {
			sentences = append(sentences, strings.TrimSuffix(piece.Text, "."))
		}
	}

	return strings.Join(sentences, ". ")
}

// inquiries returns a section with the questions about the record.
func (c decisionPage) inquiries() []Block {
	if c.anonymous || len(c.d.Inquiries) == 0 {
		return nil
	}

	var all []Block

	text := func(label, text string) Block {
		l := plain(label + ": ")
		if text == "" {
			return para(l.Add(c.say("page/inquiry-gone")))
		}
		return para(append(l, ownWords(text)...))
	}

	for _, q := range c.d.Inquiries {
		all = append(all, text(c.say("page/inquiry-asked", "day", c.date(q.AskedAt)), q.Text))
		if q.AnsweredAt == nil {
			all = append(all, c.Note("page/inquiry-waits"))
		} else {
			all = append(all, text(c.say("page/inquiry-answer", "day", c.date(q.AnsweredAt)), q.Answer))
		}
	}

	return []Block{c.Section("inquiries", "page/inquiries", all...)}
}
