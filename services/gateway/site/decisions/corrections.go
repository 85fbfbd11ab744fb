package decisions

import (
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

// Corrections of a record after its vote, and the questions of evaluators with their answers. Public pages contain
// neither, because the texts may name people.

// recordCorrections returns a section with the old and the new values of each correction.
func (c Builder) recordCorrections() (all []doc.Block) {
	if c.Anonymous || len(c.Decision.RecordCorrections) == 0 {
		return nil
	}

	for _, x := range c.Decision.RecordCorrections {
		by := c.Say("page/correction-operator")
		switch {
		case x.By != "":
			by = c.Name(x.By)
		case x.Capacity == eventv1.Capacity_CAPACITY_IMPORT:
			by = c.Say("page/correction-import")
		}

		l := doc.Plain(c.Say("page/correction-when", "when", c.Moment(x.RecordedAt), "by", by) + " ")
		reason := c.Quote(x.By, x.Reason)
		if reason == nil {
			reason = c.Plain("page/inquiry-gone")
		}

		if x.WithoutReason {
			l = l.Add(c.Say("page/correction-no-reason"))
		} else {
			l = l.Add(c.Say("page/correction-why")+" ", reason...)
		}

		all = append(all, doc.Paragraph(l))
		if t := c.correctedFields(x); len(t.Rows) > 0 {
			all = append(all, doc.Block{Table: t})
		}
	}

	return []doc.Block{c.Section("corrections", "page/corrections", all...)}
}

func (c Builder) correctedFields(x *apiv1.CorrectionView) *doc.Table {
	t := c.Table("page/correction-what", "page/correction-field", "page/correction-before", "page/correction-after")

	add := func(key string, changed bool, before, after doc.Line) {
		for _, value := range []*doc.Line{&before, &after} {
			if len(*value) == 0 || (*value)[0].Text == "" {
				*value = doc.Plain("–")
			}
		}
		if changed {
			t.Rows = append(t.Rows, []doc.Line{c.Plain(key), before, after})
		}
	}

	add(
		"page/correction-question", x.QuestionBefore != x.QuestionAfter, doc.OwnWords(x.QuestionBefore),
		doc.OwnWords(x.QuestionAfter),
	)
	add(
		"page/outcome", x.OutcomeBefore != x.OutcomeAfter, doc.Plain(c.Label(x.OutcomeBefore)),
		doc.Plain(c.Label(x.OutcomeAfter)),
	)
	add("page/votes", x.TallyBefore != nil || x.TallyAfter != nil, doc.Plain(c.tallyText(x.TallyBefore)),
		doc.Plain(c.tallyText(x.TallyAfter)))
	add("page/charter", x.RuleChanged, doc.Plain(c.ruleText(x.RuleBefore)), doc.Plain(c.ruleText(x.RuleAfter)))
	add("page/ratification", x.RatificationBefore != x.RatificationAfter, doc.Plain(c.Label(x.RatificationBefore)),
		doc.Plain(c.Label(x.RatificationAfter)))
	add("page/precommitted", x.PrecommittedBefore != x.PrecommittedAfter, doc.Plain(c.optionalName(x.PrecommittedBefore)),
		doc.Plain(c.optionalName(x.PrecommittedAfter)))

	return t
}

// ruleText describes a rule in one paragraph.
func (c Builder) ruleText(rule *eventv1.Rule) string {
	if rule == nil {
		return ""
	}

	sentences := []string{c.Label(rule.Method)}
	if rule.Holder != "" {
		sentences = append(sentences, c.Name(rule.Holder))
	}

	for _, l := range slices.Concat(c.thresholds(rule), c.furtherConditions(rule), c.quorumLines(rule.Quorum)) {
		for _, piece := range l {
			sentences = append(sentences, strings.TrimSuffix(piece.Text, "."))
		}
	}

	return strings.Join(sentences, ". ")
}

// inquiries returns a section with the questions about the record.
func (c Builder) inquiries() []doc.Block {
	if c.Anonymous || len(c.Decision.Inquiries) == 0 {
		return nil
	}

	var all []doc.Block

	text := func(label, text string) doc.Block {
		l := doc.Plain(label + ": ")
		if text == "" {
			return doc.Paragraph(l.Add(c.Say("page/inquiry-gone")))
		}
		return doc.Paragraph(append(l, doc.OwnWords(text)...))
	}

	for _, q := range c.Decision.Inquiries {
		all = append(all, text(c.Say("page/inquiry-asked", "day", c.Date(q.AskedAt)), q.Text))
		if q.AnsweredAt == nil {
			all = append(all, c.Note("page/inquiry-waits"))
		} else {
			all = append(all, text(c.Say("page/inquiry-answer", "day", c.Date(q.AnsweredAt)), q.Answer))
		}
	}

	return []doc.Block{c.Section("inquiries", "page/inquiries", all...)}
}
