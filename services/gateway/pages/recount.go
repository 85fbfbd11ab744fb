package pages

import (
	"strings"
	"unicode/utf8"

	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// What people must know about a vote that did not go as they remember: a new round
// began with a changed text, a counted ballot was corrected, or the vote was cancelled.

// repeatNotes explains why there is a new round of voting, and what changed in the text.
func (c decisionPage) repeatNotes() (all []Block) {
	again := c.d.AskedAgain
	if again == nil || c.anonymous {
		return nil
	}

	title := "page/again-same"
	if again.Before != "" {
		title = "page/again-changed"
	}

	all = append(all, c.Notice(title))
	for _, o := range again.Objections {
		l := c.Plain("page/again-because", "who", c.name(o.By))
		if why := c.quote(o.By, o.Reason); why != nil {
			l = l.Add(" ", why...)
		}
		all = append(all, para(l))
	}

	if again.Removed != "" {
		all = append(all, para(append(plain(c.say("page/again-before")+" "), ownWords(again.Removed)...)))
	}
	if again.Added != "" {
		all = append(all, para(append(plain(c.say("page/again-now")+" "), ownWords(again.Added)...)))
	}

	return all
}

// correctedBallots lists the corrected ballots with both counts. A public page mentions only that there was a correction.
func (c decisionPage) correctedBallots() (all []Block) {
	for _, x := range c.d.CorrectedBallots {
		if c.anonymous {
			all = append(all, c.Note("page/ballot-corrected", "day", c.date(x.At)))
			continue
		}

		text := c.say("page/ballot-corrected", "day", c.date(x.At)) + " " + c.say("page/ballot-corrected-what",
			"who", c.name(x.Participant),
			"choice", c.ballotText(x.Choice, x.Selection), "counted", c.ballotText(x.Counted, x.CountedSelection))
		before := c.countText(x.OutcomeBefore, x.TallyBefore, x.WinnersBefore)
		all = append(all, notice(text),
			c.Paragraph("page/ballot-corrected-now", "what", c.countText(x.Outcome, x.Tally, x.Winners)),
			c.Paragraph("page/ballot-corrected-before", "what", before),
			c.Note("page/ballot-corrected-agreed", "who", c.names(x.Agreed)))
	}

	return all
}

// ballotText describes the choice or selection of a ballot.
func (c decisionPage) ballotText(x eventv1.Choice, s *eventv1.Selection) string {
	if s != nil {
		return selectionText(c.locale, c.d, s)
	}
	return choiceName(c.locale, c.d, x)
}

// countText describes an outcome and its totals.
func (c decisionPage) countText(o eventv1.Outcome, t *eventv1.Tally, winners []string) string {
	text := c.label(o)
	if len(winners) > 0 {
		marks := &eventv1.Selection{}
		for i, id := range winners {
			marks.Marks = append(marks.Marks, &eventv1.Mark{Option: id, Number: uint32(i + 1)})
		}
		text += ": " + selectionText(c.locale, c.d, marks)
	}

	if t != nil {
		text += ". " + c.tallyText(t)
	}

	return text
}

// claimText describes the correction that a voter requests.
func (c decisionPage) claimText(x *apiv1.OpenDisputeView) string {
	return c.say(
		"page/claim-says", "who", c.name(x.By), "choice", c.ballotText(x.Ballot.Choice, x.Ballot.Selection),
		"counted", c.ballotText(x.Ballot.Counted, x.Ballot.CountedSelection),
	)
}

// cancellationText returns that a vote was cancelled, and why.
func cancellationText(l locale, d *apiv1.DecisionView) string {
	switch {
	case d.KeyLost:
		return l.say("page/cancelled-key-lost")
	case d.CancelledBecause != "":
		return l.say("page/cancelled-why", "reason", d.CancelledBecause)
	}
	return l.say("page/cancelled")
}

// repeatLink links to the open vote that repeats a cancelled one; nil if the reader has no vote in it.
func repeatLink(l locale, workspace, again string) Line {
	if again == "" {
		return nil
	}
	return Line{l.Link("page/vote-again", "/w/"+workspace+"/d/"+again+"/ballot")}
}

// maxHeadingLength is the maximum length, in characters, of a proposal that replaces the question as heading.
const maxHeadingLength = 160

// decisionHeading returns the heading of a decision: its question, or the proposal if it
// was amended after the vote opened and fits on a line.
func decisionHeading(d *apiv1.DecisionView) string {
	a := d.Amendments
	replaced := len(a) > 0 && d.OpenedAt != nil && a[0].At.AsTime().After(d.OpenedAt.AsTime())

	line := d.Proposal != "" && !strings.Contains(d.Proposal, "\n") &&
		utf8.RuneCountInString(d.Proposal) <= maxHeadingLength
	if replaced && line {
		return d.Proposal
	}

	return d.Question
}

// choiceName returns the name of a choice under the rule of the decision.
func choiceName(l locale, d *apiv1.DecisionView, x eventv1.Choice) string {
	if asksConsent(d) {
		return l.say(map[eventv1.Choice]string{
			eventv1.Choice_CHOICE_FOR: "page/consent", eventv1.Choice_CHOICE_AGAINST: "page/objection",
			eventv1.Choice_CHOICE_ABSTAIN: "page/stand-aside",
		}[x])
	}
	return l.label(x)
}

// asksConsent reports whether the rule asks for objections instead of votes.
func asksConsent(d *apiv1.DecisionView) bool {
	return decision.ByObjection(d.Charter.GetRule())
}
