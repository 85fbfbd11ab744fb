package feed

import (
	"slices"
	"strings"

	"tavolo/internal/daywords"
	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// serviceUsers excludes people whom the department employs or manages.
const serviceUsers = "users:strict"

func contentText(lang string, entry *feedv1.Entry) string {
	return strings.Join(append([]string{Title(lang, entry)}, Lines(lang, entry)...), "\n")
}

// Lines returns the body of an entry as a short news item: what was decided and by whom, the role of service users with
// its reason, and what happens next. The roles of other sides and the voting rule are only in the structured fields.
func Lines(lang string, entry *feedv1.Entry) []string {
	l := translator(lang)
	if entry.Kind == feedv1.EntryKind_ENTRY_KIND_RECORD_RESTORED {
		return []string{l.text("feed/record-restored")}
	}

	return slices.DeleteFunc(
		[]string{l.resultLine(entry), l.whoDecided(entry), l.totals(entry), l.roleOfUsers(entry), l.whatFollows(entry)},
		func(line string) bool { return line == "" })
}

func (l translator) resultLine(entry *feedv1.Entry) string {
	if entry.Outcome == eventv1.Outcome_OUTCOME_UNSPECIFIED {
		return ""
	}
	return l.outcomeSentence(entry)
}

func (l translator) whoDecided(entry *feedv1.Entry) string {
	if entry.ClosedAt == nil {
		return ""
	}

	sentence := l.origin(entry, daywords.Day(string(l), entry.ClosedAt.AsTime()))
	if entry.Rule.GetHolder() != "" {
		sentence += " " + l.text("feed/decided-holder", "who", l.constituencyName(entry.Rule.Holder))
	}
	if len(entry.Asked) > 0 {
		sentence += " " + l.text("feed/asked", "who", l.constituencyNames(entry.Asked))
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

func (l translator) roleOfUsers(entry *feedv1.Entry) string {
	if entry.Contested {
		return l.text("feed/contested")
	}

	for _, role := range entry.Roles {
		if role.Who == serviceUsers {
			return l.text("feed/role", "role", l.text("role/"+role.Role), "reason", l.text("reason/"+role.Reason))
		}
	}

	return ""
}

func (l translator) whatFollows(entry *feedv1.Entry) string {
	summary := entry.Summary
	deadline := daywords.Deadline(string(l), summary.GetUntil())
	switch waitsFor := summary.GetWaitsFor(); {
	case waitsFor == decision.NextStepConfirmation && (deadline == "" || summary.Unsent):
		return l.text("feed/next-management")
	case waitsFor == decision.NextStepConfirmation:
		return l.text("feed/next-management-by", "day", deadline)
	case waitsFor == decision.NextStepImplementation && deadline == "":
		return l.text("feed/next-implementation")
	case waitsFor == decision.NextStepImplementation:
		return l.text("feed/next-implementation-by", "day", deadline)
	}

	state := l.stateAfterVote(entry)
	switch {
	case state == "":
		return ""
	case len(entry.Became) == 0:
		return state + "."
	}

	latest := entry.Became[len(entry.Became)-1]
	return l.text("feed/state-since", "state", state, "day", daywords.Day(string(l), latest.At.AsTime()))
}
