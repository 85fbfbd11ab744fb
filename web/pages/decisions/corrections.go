package decisions

import (
	"slices"
	"strings"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Public pages show neither corrections nor evaluators' questions, because their texts may contain names.

// correctionsSection returns nil on public pages.
func (b Builder) correctionsSection() (blocks []doc.Block) {
	if b.Anonymous || len(b.Decision.RecordCorrections) == 0 {
		return nil
	}

	for _, correction := range b.Decision.RecordCorrections {
		var author string
		switch {
		case correction.By != "":
			author = b.Name(correction.By)
		case correction.Capacity == eventv1.Capacity_CAPACITY_IMPORT:
			author = b.Say("page/correction-import")
		case correction.Capacity == eventv1.Capacity_CAPACITY_FACILITATOR:
			author = b.Say("page/correction-facilitator")
		default:
			author = b.Say("page/correction-operator")
		}

		reason := b.Quote(correction.By, correction.Reason)
		if reason == nil {
			reason = b.Plain("page/inquiry-gone")
		}

		line := doc.Plain(b.Say("page/correction-when", "when", b.Moment(correction.RecordedAt), "by", author) + " ")
		if correction.WithoutReason {
			line = line.Add(b.Say("page/correction-no-reason"))
		} else {
			line = line.Add(b.Say("page/correction-why")+" ", reason...)
		}

		if correction.TallyBefore != nil || correction.TallyAfter != nil { // two totals would show how a person voted
			line = line.Add(" " + b.Say("page/former-count"))
		}

		blocks = append(blocks, doc.Paragraph(line))
		if changes := b.correctedFieldsTable(correction); len(changes.Rows) > 0 {
			blocks = append(blocks, doc.Block{Table: changes})
		}
	}

	return []doc.Block{b.Section("corrections", "page/corrections", blocks...)}
}

func (b Builder) correctedFieldsTable(c *apiv1.CorrectionView) *doc.Table {
	table := b.Table("page/correction-what", "page/correction-field", "page/correction-before", "page/correction-after")
	addRow := func(labelKey string, format func(string) doc.Line, before, after string) {
		cell := func(text string) doc.Line {
			if text == "" {
				return doc.Plain("–")
			}
			return format(text)
		}
		table.AddRow(b.Plain(labelKey), cell(before), cell(after))
	}

	if c.QuestionBefore != c.QuestionAfter {
		addRow("page/correction-question", doc.UserText, c.QuestionBefore, c.QuestionAfter)
	}
	if c.MatterBefore != c.MatterAfter {
		addRow("page/outcome-about-what", doc.Plain, b.Label(c.MatterBefore), b.Label(c.MatterAfter))
	}
	if c.OutcomeBefore != c.OutcomeAfter {
		addRow("page/outcome", doc.Plain, b.Label(c.OutcomeBefore), b.Label(c.OutcomeAfter))
	}
	if c.RuleChanged {
		addRow("page/charter", doc.Plain, b.ruleText(c.RuleBefore), b.ruleText(c.RuleAfter))
	}
	if c.RatificationBefore != c.RatificationAfter {
		addRow("page/ratification", doc.Plain, b.Label(c.RatificationBefore), b.Label(c.RatificationAfter))
	}
	if c.PrecommittedBefore != c.PrecommittedAfter {
		addRow("page/precommitted", doc.Plain, b.optionalName(c.PrecommittedBefore), b.optionalName(c.PrecommittedAfter))
	}

	return table
}

func (b Builder) ruleText(rule *eventv1.Rule) string {
	if rule == nil {
		return ""
	}

	sentences := []string{b.Label(rule.Method)}
	if soleDeciderID := rule.Holder; soleDeciderID != "" {
		sentences = append(sentences, b.Name(soleDeciderID))
	}

	for _, line := range slices.Concat(b.thresholdLines(rule), b.extraConditions(rule), b.quorumLines(rule.Quorum)) {
		for _, piece := range line {
			sentences = append(sentences, strings.TrimSuffix(piece.Text, "."))
		}
	}

	return strings.Join(sentences, ". ")
}

// inquiriesSection returns nil on public pages.
func (b Builder) inquiriesSection() (blocks []doc.Block) {
	if b.Anonymous || len(b.Decision.Inquiries) == 0 {
		return nil
	}

	labelledText := func(label, text string) doc.Block {
		line := doc.Plain(label + ": ")
		if text == "" {
			return doc.Paragraph(line.Add(b.Say("page/inquiry-gone")))
		}
		return doc.Paragraph(append(line, doc.UserText(text)...))
	}

	for _, inquiry := range b.Decision.Inquiries {
		blocks = append(blocks, labelledText(b.Say("page/inquiry-asked", "day", b.Date(inquiry.AskedAt)), inquiry.Text))
		if inquiry.AnsweredAt == nil {
			blocks = append(blocks, b.Note("page/inquiry-waits"))
		} else {
			answerLabel := b.Say("page/inquiry-answer", "day", b.Date(inquiry.AnsweredAt))
			blocks = append(blocks, labelledText(answerLabel, inquiry.Answer))
		}
	}

	return []doc.Block{b.Section("inquiries", "page/inquiries", blocks...)}
}
