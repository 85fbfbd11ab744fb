package doc

import (
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/outcometext"
	"tavolo/pkg/wording/overviewtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// This file puts the words of outcometext into badges and lines.

// outcomeIcons has the names of icons in frame.css, by label or state.
var outcomeIcons = map[string]string{
	"preparing": "pen", "voting": "vote", "questioned": "warn", "overdue": "warn",
	"unsent": "wait", "waiting": "wait", "awaiting_management": "wait", "passed_on": "wait",
	"adopted": "check", "decided": "check", "accepted": "check", "accepted_in_part": "check", "answered": "check",
	"in_progress": "arrow", "decided_by_others": "arrow", "done": "done",
	"refused": "stop", "reversed": "stop", "not_done": "stop", "unanswered": "stop",
	"rejected": "cross", "no_decision": "dash", "struck": "dash", "replaced": "swap", "called_off": "dash",
}

// Outcome returns the badge of an outcome, or nil without a summary.
func (l Locale) Outcome(summary *feedv1.Summary) *Status {
	words := l.OutcomeWords(summary, outcometext.Names{})
	if words.Label == "" {
		return nil
	}
	return &Status{Text: words.Label, Tone: words.Tone, Icon: outcomeIcons[string(outcometext.LabelOf(summary))]}
}

// OutcomeAndDeed is Outcome for pages that evaluate, where a yes must not read as something done.
func (l Locale) OutcomeAndDeed(summary *feedv1.Summary) *Status {
	status, words := l.Outcome(summary), overviewtext.Writer{Language: string(l)}
	if accepted, deed := words.Deed(outcometext.LabelOf(summary), summary.GetRequest().GetAnswer()); accepted != "" {
		status.Text = accepted + ", " + deed
	}
	return status
}

// OutcomeWords words an outcome in the page's language.
func (l Locale) OutcomeWords(summary *feedv1.Summary, names outcometext.Names) outcometext.Words {
	return outcometext.Of(string(l), summary, names)
}

// Status returns the badge for a label by itself, or nil if it is unknown.
func (l Locale) Status(label string) *Status {
	if outcomeIcons[label] == "" {
		return nil
	}
	return l.Outcome(&feedv1.Summary{Label: label})
}

// StatusOf returns the badge of a decision, or nil if its state is unknown.
func (l Locale) StatusOf(d feedv1.Summarized) *Status { return l.Outcome(d.GetSummary()) }

// DecisionState returns a decision's label, or "" if it is unknown.
func (l Locale) DecisionState(d feedv1.Summarized) string {
	return l.OutcomeWords(d.GetSummary(), outcometext.Names{}).Label
}

// LaterState returns a decision's label if it says more than that the group said yes or no, and otherwise "".
// Approved minutes print it, so it has the published words.
func (l Locale) LaterState(d feedv1.Summarized) string {
	label := outcometext.LabelOf(d.GetSummary())
	if label == decision.LabelDecided || !label.IsAdopted() && label != decision.LabelStruck {
		return ""
	}
	return outcometext.AsPublished(string(l), d.GetSummary(), outcometext.Names{}).Label
}

// listedDecision is implemented by the API messages that summarize a decision in a list.
type listedDecision interface {
	feedv1.Summarized
	GetOutcome() eventv1.Outcome
	GetOptions() uint32
	GetWinners() []string
	GetWinnerTitles() []string
	GetTied() []string
	GetTiedTitles() []string
}

// WithLaterState appends the decision's current state to the result of its vote, as in "Option A – in progress". It
// returns result unchanged if nothing has happened since the vote.
func (l Locale) WithLaterState(result Line, d feedv1.Summarized) Line {
	if state := l.LaterState(d); state != "" {
		return result.Add(" – " + state)
	}
	return result
}

// ListedOutcome formats a decision's result for use in a list. For a choice among options it names the winning or tied
// options. Otherwise it gives its label.
func (l Locale) ListedOutcome(d listedDecision) Line {
	listOptions := func(ids, titles []string) Line { return UserText(l.List(apiv1.Titles(ids, titles))) }
	switch {
	case len(d.GetWinners()) > 0:
		return l.WithLaterState(listOptions(d.GetWinners(), d.GetWinnerTitles()), d)
	case len(d.GetTied()) > 0:
		return l.Labelled("page/level", listOptions(d.GetTied(), d.GetTiedTitles())...)
	case d.GetOptions() > 0 && d.GetOutcome() == eventv1.Outcome_OUTCOME_REJECTED:
		return l.Plain("page/chosen-nothing")
	}

	return Plain(l.DecisionState(d))
}

// Result returns the totals of a vote that the reader may know, or the chosen options, or "".
func (l Locale) Result(d *apiv1.DecisionRoles) string {
	tally := d.Summary.GetTally()
	switch {
	case tally != nil:
		return l.Totals(tally)
	case len(d.Winners) > 0:
		return usertext.Isolate(l.List(apiv1.Titles(d.Winners, d.WinnerTitles)))
	}
	return ""
}

// Totals returns a text such as "4 for, 7 against".
func (l Locale) Totals(tally *eventv1.Tally) string {
	text := l.Say("page/first-tally", "for", tally.For, "against", tally.Against)
	if tally.Abstain > 0 {
		text += ", " + l.Say("page/first-tally-abstained", "n", tally.Abstain)
	}
	return text
}
