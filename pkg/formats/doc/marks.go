package doc

import (
	"cmp"
	"strings"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/readmodel/outcomesummary"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/roletext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// This file gives each role one word, and one way to be counted, on all pages.

// MarkWord names a role, a part of a matter's decisions, or a person's mark.
func (l Locale) MarkWord(kind string) string { return roletext.MarkWord(string(l), kind) }

// MemberMarkWord is MarkWord where a member may read it as her own role, and must not take a doubt personally.
func (l Locale) MemberMarkWord(kind string) string {
	if decision.Label(kind) == decision.LabelQuestioned {
		return l.Say("page/outcome-in-doubt")
	}
	return l.MarkWord(kind)
}

// RoleOnPage returns the word of a role in bold. Web pages show the role's icon before it.
func (l Locale) RoleOnPage(code string) Line {
	if decision.Label(code) == decision.LabelQuestioned {
		return Strong(l.MemberMarkWord(code))
	}
	return Line{{Text: l.MarkWord(code), Strong: true, Role: code}}
}

// RoleIn is RoleOnPage for one outcome. A questioned agreement reads as such, and not by its role.
func (l Locale) RoleIn(outcome *feedv1.Summary, code string) Line {
	if outcomesummary.IsQuestioned(outcome) {
		code = string(decision.LabelQuestioned)
	}
	return l.RoleOnPage(code)
}

// ListedMark returns the kind of mark that a list of decisions gives service users or, for members, the group.
func ListedMark(entry *apiv1.GroupDecision) string {
	if entry.AskedAgain || outcomesummary.IsQuestioned(entry.Decision.GetSummary()) {
		return string(decision.LabelQuestioned)
	}
	return cmp.Or(entry.UsersRole, entry.GroupRole)
}

// Counted is a number of decisions with one kind of mark.
type Counted interface {
	GetKind() string
	GetDecisions() uint32
}

// Counts returns texts such as "Decisive in 1 of 4" and "Absent from 3". Only the first has the total.
func Counts[T Counted](l Locale, counts []T) []string {
	return countsAs(l, counts, l.MarkWord, func(n uint32) any { return n })
}

// CountsOfDecisions is Counts with the noun, as in "Decisive in 1 decision of 4", for places without a column's heading.
func CountsOfDecisions[T Counted](l Locale, counts []T, word func(kind string) string) []string {
	return countsAs(l, counts, word, func(n uint32) any { return l.Say("page/n-decisions", "n", n) })
}

func countsAs[T Counted](l Locale, counts []T, word func(string) string, number func(uint32) any) (texts []string) {
	var all uint32
	for _, count := range counts {
		key := "page/marks-count"
		if count.GetKind() == "absent" {
			key = "page/count-absent"
		}
		texts = append(texts, l.Say(key, "word", word(count.GetKind()), "n", number(count.GetDecisions())))
		all += count.GetDecisions()
	}

	if len(texts) > 0 {
		texts[0] = l.Say("page/count-of", "count", texts[0], "all", all)
	}
	return texts
}

// CountsInOneLine joins Counts, as in "Decisive in 1 of 4, absent from 3".
func CountsInOneLine[T Counted](l Locale, counts []T) string {
	texts := Counts(l, counts)
	for i := 1; i < len(texts); i++ {
		texts[i] = strings.ToLower(texts[i])
	}
	return strings.Join(texts, ", ")
}

// Quoted puts what a person typed between the quotation marks of the page's language.
func (l Locale) Quoted(text string) string {
	return l.Say("page/quoted", "text", usertext.Isolate(text))
}
