package feed

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/text/catalogue"
	"tavolo/pkg/text/placeholder"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/outcometext"
	"tavolo/pkg/wording/rulenotes"
	"tavolo/pkg/wording/ruletext"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// translator is a language code, with methods that return the texts of feed entries in that language.
type translator string

func (l translator) text(key string, pairs ...any) string {
	return catalogue.Feeds.Say(string(l), key, pairs...)
}

func (l translator) label(e protoreflect.Enum) string {
	enumName, code := catalogue.EnumCode(e)
	if code == "" {
		return ""
	}
	return l.text(strings.TrimSuffix(enumName, "_kind") + "/" + code)
}

// constituencyName returns the code itself for a side that a department has defined, which has no translation.
func (l translator) constituencyName(code string) string {
	if catalogue.Feeds.Has("constituency/" + code) {
		return l.text("constituency/" + code)
	}
	return code
}

func (l translator) constituencyNames(codes []string) string {
	var names []string
	for _, code := range codes {
		names = append(names, l.constituencyName(code))
	}
	return strings.Join(names, ", ")
}

func (s Site) title(lang string) string {
	if subject := s.Of; subject != "" {
		return translator(lang).text("feed/title-of", "what", subject)
	}
	return translator(lang).text("feed/title")
}

// optionMethods are the voting methods that choose among several options instead of between yes and no.
var optionMethods = []eventv1.Method{
	eventv1.Method_METHOD_ONE, eventv1.Method_METHOD_APPROVAL, eventv1.Method_METHOD_DOTS, eventv1.Method_METHOD_RANKED,
}

// awaitsAnswer covers the two labels that change into each other without an entry in older records and in e-mail.
func awaitsAnswer(summary *feedv1.Summary) bool {
	label := decision.Label(summary.Label)
	return label == decision.LabelUnsent || label == decision.LabelWaiting
}

func (l translator) outcomeLabel(summary *feedv1.Summary) string {
	switch {
	case !awaitsAnswer(summary):
		return outcometext.AsPublished(string(l), summary, outcometext.Names{}).Label
	case summary.Request.GetOpenQuestion():
		return l.text("feed/question")
	}
	return l.text("feed/request")
}

// result is the outcome's label. A choice among options leads with the winners, which the label does not tell.
func (l translator) result(e *feedv1.Entry) string {
	summary := Summary(e)
	label := l.outcomeLabel(summary)
	titles := make([]string, len(e.Chosen))
	for i, title := range e.Chosen {
		titles[i] = placeholder.Option(string(l), title)
	}
	chosen := usertext.Isolate(strings.Join(titles, ", "))

	switch {
	case len(e.Chosen) > 0 && decision.Label(summary.Label) == decision.LabelDecided:
		return chosen
	case len(e.Chosen) > 0:
		return chosen + " (" + label + ")"
	case decision.Label(summary.Label) == decision.LabelRejected && slices.Contains(optionMethods, e.Rule.GetMethod()):
		return l.text("feed/chosen-nothing")
	}
	return label
}

func (l translator) headline(e *feedv1.Entry) string {
	summary := Summary(e)
	label := l.outcomeLabel(summary)
	if awaitsAnswer(summary) {
		label = l.text("feed/no-answer-yet")
	}

	switch e.Kind {
	case feedv1.EntryKind_ENTRY_KIND_RECORDED:
		return cmp.Or(l.result(e), l.label(e.Kind))
	case feedv1.EntryKind_ENTRY_KIND_FOLLOWED_UP, feedv1.EntryKind_ENTRY_KIND_REVERSED:
		// These labels are the same before and after a follow-up, such as a due date.
		code := decision.Label(summary.Label)
		if len(e.Became) > 0 && (code == decision.LabelDecided || code == decision.LabelDecidedByOthers) {
			return l.label(e.Became[len(e.Became)-1].Kind)
		}
		return cmp.Or(label, l.label(e.Kind))
	case feedv1.EntryKind_ENTRY_KIND_CORRECTED:
		if summary.Request != nil || e.CorrectsStep { // an answer is also corrected outside the minutes
			return l.text("feed/corrected-to", "label", label)
		}
	}

	return l.label(e.Kind)
}

// Title returns a feed entry's one-line title: what happened, the decision's wording, and the group and department.
func Title(lang string, entry *feedv1.Entry) string {
	title := translator(lang).headline(entry)
	if name := outcometext.StruckName(lang, entry.Summary); name != "" {
		title += ": " + name
	} else if wording := feedv1.Wording(entry); wording != "" {
		title += ": " + usertext.Isolate(placeholder.Wording(lang, wording))
	}
	if origin := groupAndDepartment(entry); origin != "" {
		title += " – " + origin
	}

	return title
}

func groupAndDepartment(entry *feedv1.Entry) string {
	names := []string{usertext.Isolate(entry.Group), usertext.Isolate(entry.Department)}
	return strings.Join(slices.DeleteFunc(names, func(name string) bool { return name == "" }), ", ")
}

func (l translator) outcomeSentence(e *feedv1.Entry) string {
	var sentence string
	if !awaitsAnswer(Summary(e)) || len(e.Chosen) > 0 {
		sentence = l.text("feed/outcome", "outcome", l.result(e))
	}

	reason := l.label(e.OutcomeReason)
	if noDecisionReason := e.Undecided; noDecisionReason != "" {
		reason = l.text("outcome_reason/" + noDecisionReason)
	}
	if reason == "" {
		return sentence
	}
	return strings.TrimSpace(sentence + " " + reason + ".")
}

// RuleInWords describes a voting rule in Italian and in English, keyed by language. It leaves out the rule's notes.
func RuleInWords(rule *feedv1.DecisionRule) map[string]string {
	return map[string]string{
		catalogue.Italian: describeRule(catalogue.Italian, rule),
		catalogue.English: describeRule(catalogue.English, rule),
	}
}

func (l translator) ruleNotes(rule *feedv1.DecisionRule) string {
	return sentences(rulenotes.InFeed(rule).Sentences(string(l), l.constituencyNames)...)
}

// ruleLine has what a reader would not expect of a vote, and is empty for an ordinary one.
func (l translator) ruleLine(rule *feedv1.DecisionRule) string {
	if rule.GetMethod() == eventv1.Method_METHOD_SOLE {
		return sentences(l.label(rule.Method)+".", l.ruleNotes(rule))
	}
	return l.ruleNotes(rule)
}

// namedPeople stands for the people whom a rule names, because an entry has neither their sides nor their number.
func (l translator) namedPeople(areNamed bool) string {
	if !areNamed {
		return ""
	}
	return rulenotes.NamedPeople(string(l))
}

func describeRule(lang string, rule *feedv1.DecisionRule) string {
	if rule == nil {
		return ""
	}

	locale := translator(lang)
	sentences := []string{ruletext.Method(lang, rule.Method, rule.ByManagement) + "."}

	for _, groupRule := range rule.Constituencies {
		groups := locale.constituencyNames(groupRule.Of)
		sentences = append(sentences, groups+": "+ruletext.Threshold(lang, groupRule.Threshold, groupRule.Base))
		if groupRule.MinPresent > 0 {
			sentences = append(sentences, ruletext.Present(lang, groups, groupRule.MinPresent))
		}
	}

	hasOverallThreshold := rule.Method == eventv1.Method_METHOD_CONSTITUENCIES && rule.Threshold != nil
	if rule.Method == eventv1.Method_METHOD_MAJORITY || hasOverallThreshold {
		sentences = append(sentences, ruletext.Threshold(lang, rule.Threshold, rule.Base))
	}

	vetoHolders, requiredSupporters := locale.namedPeople(rule.NamesVeto), locale.namedPeople(rule.NamesRequired)
	sentences = append(sentences, ruletext.Conditions(lang, vetoHolders, requiredSupporters, rule.MinMembersFor)...)
	if rule.Call == decision.SecondCall {
		sentences = append(sentences, locale.text("outcome_reason/second_call")+".")
	}

	sentences = append(sentences, ruletext.Quorum(lang, rule.Quorum, locale.constituencyName)...)
	if tieBreak := locale.label(rule.Tie); tieBreak != "" {
		sentences = append(sentences, tieBreak+".")
	}

	if rule.Secret {
		sentences = append(sentences, locale.text("feed/secret"))
	}
	if rule.Precommitted {
		sentences = append(sentences, locale.text("feed/precommitted"))
	}
	needsOutsideApproval := rule.Ratification == eventv1.Ratification_RATIFICATION_LEGALITY ||
		rule.Ratification == eventv1.Ratification_RATIFICATION_MERIT
	if needsOutsideApproval {
		sentences = append(sentences, locale.label(rule.Ratification)+".")
	}
	if rule.OnlyAdvises {
		sentences = append(sentences, locale.label(eventv1.LastWord_LAST_WORD_ADVICE)+".")
	}

	return strings.Join(sentences, " ")
}

func formatUint(n uint64) string { return strconv.FormatUint(n, 10) }
