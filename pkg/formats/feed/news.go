package feed

import (
	"slices"
	"strings"
	"unicode"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/readmodel/outcomesummary"
	"tavolo/pkg/text/locale"
	"tavolo/pkg/wording/outcometext"
	"tavolo/pkg/wording/roletext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// contentText ends each line as a sentence, because some news readers show a line break as a space.
func contentText(lang string, entry *feedv1.Entry) string {
	lines := append([]string{Title(lang, entry)}, Lines(lang, entry)...)
	for i, line := range lines {
		if visible := strings.TrimRightFunc(line, isInvisible); !strings.HasSuffix(visible, ".") && !locale.EndsSentence(visible) {
			lines[i] += "."
		}
	}
	return strings.Join(lines, "\n")
}

// isInvisible finds the marks with which usertext.Isolate encloses a text.
func isInvisible(r rune) bool { return unicode.Is(unicode.Cf, r) }

// Lines returns the body of an entry as a short news item: the result, whose outcome it is, what has come of it, and the
// roles with the reason for the group's. Of the voting rule it gives only the notes. The whole rule is in the structured
// fields.
func Lines(lang string, entry *feedv1.Entry) []string {
	l := translator(lang)
	if entry.Kind == feedv1.EntryKind_ENTRY_KIND_RECORD_RESTORED {
		return []string{l.text("feed/record-restored")}
	}

	progress := []string{outcometext.InFeed(lang, Summary(entry)), l.ending(entry)}
	if entry.Kind == feedv1.EntryKind_ENTRY_KIND_WAITED_LONG {
		progress = slices.Insert(progress, 0, outcometext.WaitingSince(lang, entry.Summary))
	}

	role, reason := l.roles(entry)
	vote := sentences(l.ruleLine(entry.Rule), l.totals(entry))
	return withoutEmpty(l.resultLine(entry), l.origin(entry), sentences(progress...), vote, sentences(role, reason))
}

// Brief returns at most two lines about an entry, for a list that gives its wording and its group: what happened, and
// the roles. It measures a wait up to the entry's own time.
func Brief(lang string, entry *feedv1.Entry) []string {
	l, summary := translator(lang), Summary(entry)
	words := outcometext.AsPublished(lang, summary, outcometext.Names{})

	var story []string
	headline := l.headline(entry)
	progress := sentences(outcometext.Progress(lang, summary, entry.OccurredAt.AsTime()), l.ending(entry))
	isToldByWhose := headline == l.outcomeLabel(summary) &&
		(decision.Label(summary.Label) == decision.LabelDecided || awaitsAnswer(summary))
	if !isToldByWhose && !strings.HasPrefix(progress, headline) {
		story = append(story, headline+".")
	}
	if !strings.Contains(headline, l.result(entry)) {
		story = append(story, l.resultLine(entry))
	}
	story = append(story, words.Whose, progress)

	role, _ := l.roles(entry)
	return withoutEmpty(sentences(story...), role)
}

func sentences(texts ...string) string { return strings.Join(withoutEmpty(texts...), " ") }

func withoutEmpty(texts ...string) []string {
	return slices.DeleteFunc(texts, func(text string) bool { return text == "" })
}

func (l translator) resultLine(entry *feedv1.Entry) string {
	if label := decision.Label(Summary(entry).Label); label == "" || label == decision.LabelStruck {
		return ""
	}
	return l.outcomeSentence(entry)
}

func (l translator) origin(entry *feedv1.Entry) string {
	if entry.ClosedAt == nil {
		return ""
	}

	day := locale.Day(string(l), entry.ClosedAt.AsTime())
	sentence := l.text("feed/closed-on", "day", day)
	if group := groupAndDepartment(entry); group != "" {
		sentence = l.text("feed/closed-by", "group", group, "day", day)
	}
	if whose := outcometext.AsPublished(string(l), Summary(entry), outcometext.Names{}).Whose; whose != "" {
		sentence = whose + " " + sentence
	}

	return sentence
}

func (l translator) totals(entry *feedv1.Entry) string {
	tally := entry.Figures.GetTally()
	switch {
	case tally == nil:
		return ""
	case tally.AbstainUnknown:
		return l.text("feed/tally-partial", "for", formatUint(tally.For), "against", formatUint(tally.Against))
	}

	return l.text("feed/tally",
		"for", formatUint(tally.For), "against", formatUint(tally.Against), "abstain", formatUint(tally.Abstain))
}

// roles words the roles by standing. The reason is that of the first, which is the group's.
func (l translator) roles(entry *feedv1.Entry) (named, reason string) {
	if entry.Contested {
		return l.text("feed/contested"), ""
	}

	for _, role := range entry.Roles {
		c := roletext.Case{
			Judgement: &apiv1.Judgement{Who: role.Who, Role: role.Role, Rule: role.Rule, Reason: role.Reason}, Summary: Summary(entry),
		}
		named = sentences(named, l.text("feed/role", "who", roletext.Subject(string(l), role.Who), "role", roletext.Word(string(l), c)))
		if reason != "" {
			continue
		}

		reason = roletext.Explain(string(l), c).String()
		if c.Summary.Way == decision.WayAgreement && !outcomesummary.IsQuestioned(c.Summary) { // a denial may still come
			reason = sentences(l.text("feed/by-the-minutes"), reason)
		}
	}
	return named, reason
}

// ending dates an outcome that was stopped, because its summary has no day for that.
func (l translator) ending(entry *feedv1.Entry) string {
	label := decision.Label(Summary(entry).Label)
	if !followup.Stage(label).HasEnded() || len(entry.Became) == 0 {
		return ""
	}

	day := locale.Day(string(l), entry.Became[len(entry.Became)-1].At.AsTime())
	return l.text("feed/state-since", "state", outcometext.Label(string(l), label), "day", day)
}
