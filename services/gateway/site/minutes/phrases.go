package minutes

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

func (b builder) current() *apiv1.SessionView { return cmp.Or(b.input.Current, b.input.Session) }

func (b builder) path(page string) string {
	return sessionPath(b.input.Workspace, b.input.Session.GetSession()) + page
}

func (b builder) roles(decision *apiv1.DecisionView) []*apiv1.Judgement {
	return b.judged(decision).GetRoles()
}

func (b builder) judged(decision *apiv1.DecisionView) *apiv1.DecisionRoles {
	for _, decisionRoles := range b.input.Roles {
		if doc.FullID(decisionRoles) == decision.Id {
			return decisionRoles
		}
	}
	return nil
}

func hasResult(decision *apiv1.DecisionView) bool {
	return decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_ASKED ||
		decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED && decision.Outcome != eventv1.Outcome_OUTCOME_NO_DECISION
}

// decisionWording returns the adopted text in full. The summary has only its first line.
func decisionWording(decision *apiv1.DecisionView) string {
	return cmp.Or(decision.Proposal, decision.Question, decision.Summary.GetWording())
}

func (b builder) groupName() string {
	return cmp.Or(b.input.Session.GetMinutesFrame().GetInitiative(), b.input.Initiative.GetInitiative().GetTitle())
}

func (b builder) title(kindKey string) doc.Line {
	if title := b.input.Session.GetSession().GetTitle(); title != "" {
		return append(doc.Plain(b.Say(kindKey)+": "), doc.UserText(title)...)
	}
	return b.Plain(kindKey)
}

// listPeople lists the names in alphabetical order, and only counts the people whose name is not shown.
func (b builder) listPeople(names []string, unnamed int) string {
	shown := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name == b.Say("page/somebody") })
	slices.SortFunc(shown, func(x, y string) int { return cmp.Compare(strings.ToLower(x), strings.ToLower(y)) })

	unnamed += len(names) - len(shown)
	switch {
	case unnamed > 0 && len(shown) > 0:
		shown = append(shown, b.Say("page/other-people", "n", unnamed))
	case unnamed > 0:
		shown = append(shown, b.Say("page/some-people", "n", unnamed))
	}
	return b.List(shown)
}

// shownName returns "" for a person whom the minutes do not name.
func (b builder) shownName(participant string) string {
	if b.HidesName(participant) {
		return ""
	}
	return b.Name(participant)
}

func (b builder) nameAtStart(participant string) string {
	if b.HidesName(participant) {
		return capitalized(b.Name(participant))
	}
	return b.Name(participant)
}

func (b builder) weekday(instant *timestamppb.Timestamp) string {
	return capitalized(b.Say("page/weekday-" + doc.Itoa(int(instant.AsTime().In(doc.Rome).Weekday()))))
}

func capitalized(text string) string {
	first, size := utf8.DecodeRuneInString(text)
	if size == 0 {
		return ""
	}
	return string(unicode.ToUpper(first)) + text[size:]
}

const sentenceEnds = ".!?…"

func isSentenceStart(before string) bool {
	last, size := utf8.DecodeLastRuneInString(strings.TrimSpace(before))
	return size == 0 || strings.ContainsRune(sentenceEnds, last)
}

func asSentence(text string) string {
	if isSentenceStart(text) {
		return text
	}
	return text + "."
}

func joinSentences(sentences ...string) string {
	return strings.Join(slices.DeleteFunc(sentences, func(s string) bool { return s == "" }), " ")
}

func quoted(text string) string {
	if text == "" {
		return ""
	}
	return "«" + typed.Isolate(text) + "»"
}
