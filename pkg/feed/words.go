package feed

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/catalogue"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/ruletext"
	"tavolo/pkg/typed"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// textLanguage is a language code with methods that return texts in that language.
type textLanguage string

func (l textLanguage) text(key string, pairs ...string) string {
	return catalogue.Feeds.Say(string(l), key, pairs...)
}

// label returns the text for a value of the contract's code lists, or "" if it is unspecified.
func (l textLanguage) label(e protoreflect.Enum) string {
	list, code := catalogue.Coded(e)
	if code == "" {
		return ""
	}
	return l.text(strings.TrimSuffix(list, "_kind") + "/" + code)
}

// group names the group to which a role belongs.
func (l textLanguage) group(who string) string {
	code, constituency := strings.CutPrefix(who, "constituency:")
	switch {
	case !constituency:
		return l.text("feed/" + strings.ReplaceAll(who, ":", "-"))
	case catalogue.Feeds.Has("constituency/" + code):
		return l.text("constituency/" + code)
	}

	return code
}

func (l textLanguage) constituencies(codes []string) string {
	var names []string
	for _, c := range codes {
		names = append(names, l.group("constituency:"+c))
	}
	return strings.Join(names, ", ")
}

// title returns the title of a feed, which names what it covers.
func (s Site) title(lang string) string {
	if s.Of == "" {
		return textLanguage(lang).text("feed/title")
	}
	return textLanguage(lang).text("feed/title-of", "what", s.Of)
}

// optionMethods lists the methods for choosing among options. For them, "adopted" and "rejected" would not say which
// option was chosen.
var optionMethods = []eventv1.Method{
	eventv1.Method_METHOD_ONE, eventv1.Method_METHOD_APPROVAL, eventv1.Method_METHOD_DOTS, eventv1.Method_METHOD_RANKED,
}

// result returns the chosen options, or the outcome of a proposal.
func (l textLanguage) result(e *feedv1.Entry) string {
	switch {
	case len(e.Chosen) > 0:
		return typed.Own(strings.Join(e.Chosen, ", "))
	case e.Outcome == eventv1.Outcome_OUTCOME_REJECTED && slices.Contains(optionMethods, e.Rule.GetMethod()):
		return l.text("feed/chosen-nothing")
	}
	return l.label(e.Outcome)
}

// Title describes an entry in one line.
func Title(lang string, e *feedv1.Entry) string {
	l := textLanguage(lang)
	what := l.label(e.Kind)
	if e.Kind == feedv1.EntryKind_ENTRY_KIND_RECORDED && e.Outcome != eventv1.Outcome_OUTCOME_UNSPECIFIED {
		what = l.result(e)
	}
	if e.Kind == feedv1.EntryKind_ENTRY_KIND_FOLLOWED_UP && len(e.Became) > 0 {
		what = l.label(e.Became[len(e.Became)-1].Kind)
	}
	if e.Question != "" {
		what += ": " + typed.Own(e.Question)
	}
	if of := groupAndDepartment(e); of != "" {
		what += " – " + of
	}

	return what
}

// groupAndDepartment returns the names of the entry's group and department.
func groupAndDepartment(e *feedv1.Entry) string {
	return strings.Join(slices.DeleteFunc([]string{typed.Own(e.Group), typed.Own(e.Department)}, func(name string) bool { return name == "" }), ", ")
}

// Decided says in one sentence who decided. It returns "" if nothing was decided or the deciding group is unknown.
func Decided(lang string, e *feedv1.Entry) string {
	l := textLanguage(lang)
	if e.Outcome != eventv1.Outcome_OUTCOME_ADOPTED && e.Outcome != eventv1.Outcome_OUTCOME_REJECTED || e.Contested {
		return ""
	}
	if holder := e.Rule.GetHolder(); holder != "" {
		return l.text("feed/decided-holder", "who", l.constituencies([]string{holder}))
	}

	for _, r := range e.Roles {
		if r.Who != "users:strict" {
			continue
		}

		switch {
		case r.Role == "decisive" && r.Reason == "delegated_power":
			return l.text("feed/decided-users")
		case r.Role == "decisive":
			return l.text("feed/decided-together")
		case r.Role == "consultative":
			return l.text("feed/decided-asked")
		case r.Role == "none":
			return l.text("feed/decided-without")
		}
	}

	return ""
}

// Lines describes an entry in sentences: outcome, rule, the role of each group with its reason, and the follow-up.
func Lines(lang string, e *feedv1.Entry) (lines []string) {
	l := textLanguage(lang)
	if says := Decided(lang, e); says != "" {
		lines = append(lines, says)
	}
	if e.ClosedAt != nil { // the dates of the feed entry itself differ from the day of the decision
		lines = append(lines, l.text("feed/closed-on", "day", e.ClosedAt.AsTime().UTC().Format(time.DateOnly)))
	}

	if e.Outcome != eventv1.Outcome_OUTCOME_UNSPECIFIED {
		says := l.text("feed/outcome", "outcome", l.result(e))
		why := l.label(e.OutcomeReason)
		if e.Undecided != "" {
			why = l.text("outcome_reason/" + e.Undecided)
		}
		if why != "" {
			says += " " + why + "."
		}
		lines = append(lines, says)
	}

	if words := RuleInWords(lang, e.Rule); words != "" {
		lines = append(lines, l.text("feed/rule", "rule", words))
	}
	if len(e.Asked) > 0 {
		lines = append(lines, l.text("feed/asked", "who", l.constituencies(e.Asked)))
	}

	for _, r := range e.Roles {
		lines = append(
			lines,
			l.text("feed/role", "who", l.group(r.Who), "role", l.text("role/"+r.Role), "reason", l.text("reason/"+r.Reason)),
		)
	}

	if t := e.Figures.GetTally(); t != nil {
		lines = append(
			lines, l.text("feed/tally", "for", count(t.For), "against", count(t.Against), "abstain", count(t.Abstain)),
		)
	}

	for _, b := range e.Became {
		says := b.At.AsTime().UTC().Format("2006-01-02") + ": " + l.label(b.Kind)
		if b.Due != "" {
			says += " (" + b.Due + ")"
		}
		lines = append(lines, says+".")
	}

	if e.Contested {
		lines = append(lines, l.text("feed/contested"))
	}

	return lines
}

// RuleInWords describes how the decision was made. It returns "" without a rule.
func RuleInWords(lang string, r *feedv1.DecisionRule) string {
	if r == nil {
		return ""
	}

	l := textLanguage(lang)
	says := []string{l.label(r.Method) + "."}
	add := func(key string, pairs ...string) { says = append(says, l.text(key, pairs...)) }
	if r.Holder != "" {
		add("feed/holder", "who", l.constituencies([]string{r.Holder}))
	}

	for _, c := range r.Constituencies {
		says = append(says, l.constituencies(c.Of)+": "+ruletext.Threshold(lang, c.Threshold, c.Base))
		if c.MinPresent > 0 {
			says = append(says, ruletext.Present(lang, l.constituencies(c.Of), c.MinPresent))
		}
	}

	if r.Method == eventv1.Method_METHOD_MAJORITY || r.Method == eventv1.Method_METHOD_CONSTITUENCIES && r.Threshold != nil {
		says = append(says, ruletext.Threshold(lang, r.Threshold, r.Base))
	}

	says = append(says, ruletext.Conditions(
		lang, l.constituencies(r.Veto), l.constituencies(r.RequiresFor), r.MinMembersFor,
	)...)
	if r.Call == decision.SecondCall {
		says = append(says, l.text("outcome_reason/second_call")+".")
	}

	constituency := func(code string) string { return l.constituencies([]string{code}) }
	says = append(says, ruletext.Quorum(lang, r.Quorum, constituency)...)
	if tie := l.label(r.Tie); tie != "" {
		if r.Chair != "" {
			tie += " (" + l.constituencies([]string{r.Chair}) + ")"
		}
		says = append(says, tie+".")
	}

	if r.Secret {
		add("feed/secret")
	}
	if r.Precommitted {
		add("feed/precommitted")
	}
	if r.Ratification == eventv1.Ratification_RATIFICATION_LEGALITY || r.Ratification == eventv1.Ratification_RATIFICATION_MERIT {
		says = append(says, l.label(r.Ratification)+".")
	}

	return strings.Join(says, " ")
}

func count(n uint64) string { return strconv.FormatUint(n, 10) }
