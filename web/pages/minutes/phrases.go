package minutes

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/locale"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func (b builder) current() *apiv1.SessionView { return cmp.Or(b.input.Current, b.input.Session) }

func (b builder) path(page string) string {
	return sessionPath(b.input.Workspace, b.input.Session.GetSession()) + page
}

func (b builder) filePath(name string) string {
	return "/v1/workspaces/" + b.input.Workspace + "/sessions/" + b.input.Session.GetSession().GetId() + "/" + name
}

func (b builder) fileLink(key, name string) doc.Piece {
	return b.Link(key, b.filePath(name)+"?lang="+b.Tag())
}

func itemTitle(index int, item *apiv1.ItemView) doc.Line {
	return append(doc.Plain(doc.Itoa(index+1)+". "), doc.UserText(item.Title)...)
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

// decisionWording returns the text that was voted. Unlike the summary, it has the passages of a joint document.
func decisionWording(decision *apiv1.DecisionView) string {
	if decision.PassagesChosen {
		return cmp.Or(decision.Question, decision.Summary.GetWording())
	}
	return cmp.Or(decision.Proposal, decision.Question, decision.Summary.GetWording())
}

func (b builder) groupName() string {
	return cmp.Or(b.input.Session.GetMinutesFrame().GetInitiative(), b.input.Initiative.GetInitiative().GetTitle())
}

func (b builder) title(kindKey string) doc.Line {
	session := b.input.Session.GetSession()
	title := session.GetTitle()
	if start := doc.SessionStart(session); session.GetUntitled() && start != nil {
		day := locale.DayAndMonth(string(b.Locale), start.AsTime())
		if kindKey == "page/minutes" {
			return b.Plain("page/minutes-of", "day", day)
		}
		title = b.Say("page/session-of", "day", day) // the response has it in today's edition
	}

	if title != "" {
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

// isSentenceStart also holds at the start of a line or of a table's cell.
func isSentenceStart(before string) bool {
	text := strings.TrimRightFunc(before, unicode.IsSpace)
	return text == "" || locale.EndsSentence(text) || strings.ContainsAny(before[len(text):], "\n\t")
}

// asSentence lets the full stop of an abbreviation serve for both.
func asSentence(text string) string {
	text = strings.TrimSpace(text)
	if isSentenceStart(text) || strings.HasSuffix(text, ".") {
		return text
	}
	return text + "."
}

func joinSentences(sentences ...string) string {
	return strings.Join(slices.DeleteFunc(sentences, func(s string) bool { return s == "" }), " ")
}

func (b builder) quoted(text string) string {
	if text == "" {
		return ""
	}
	return b.Quoted(text)
}

func sessionPath(workspace string, session *apiv1.SessionSummary) string {
	return "/w/" + workspace + "/s/" + session.GetId()
}

func (b builder) groupHasEnded() bool { return b.input.Initiative.GetInitiative().GetEndedAt() != nil }

func (b builder) isOwnOutcome(id string) bool {
	return id != "" && slices.ContainsFunc(b.input.Session.GetItems(), func(item *apiv1.ItemView) bool {
		return slices.ContainsFunc(item.Decisions, func(view *apiv1.DecisionView) bool {
			return view.Id == id && view.Phase != apiv1.DecisionPhase_DECISION_PHASE_STRUCK
		})
	})
}
