package decisions

import (
	"strings"
	"unicode/utf8"

	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

// What people must know about a vote that did not go as they remember: a new round
// began with a changed text, a counted ballot was corrected, or the vote was cancelled.

// repeatNotes explains why there is a new round of voting, and what changed in the text.
func (c Builder) repeatNotes() (all []doc.Block) {
	again := c.Decision.AskedAgain
	if again == nil || c.Anonymous {
		return nil
	}

	title := "page/again-same"
	if again.Before != "" {
		title = "page/again-changed"
	}

	all = append(all, c.Notice(title))
	for _, o := range again.Objections {
		l := c.Plain("page/again-because", "who", c.Name(o.By))
		if why := c.Quote(o.By, o.Reason); why != nil {
			l = l.Add(" ", why...)
		}
		all = append(all, doc.Paragraph(l))
	}

	if again.Removed != "" {
		all = append(all, doc.Paragraph(append(doc.Plain(c.Say("page/again-before")+" "), doc.OwnWords(again.Removed)...)))
	}
	if again.Added != "" {
		all = append(all, doc.Paragraph(append(doc.Plain(c.Say("page/again-now")+" "), doc.OwnWords(again.Added)...)))
	}

	return all
}

// correctedBallots lists the corrected ballots with both counts. A public page mentions only that there was a
// correction.
func (c Builder) correctedBallots() (all []doc.Block) {
	for _, x := range c.Decision.CorrectedBallots {
		if c.Anonymous {
			all = append(all, c.Note("page/ballot-corrected", "day", c.Date(x.At)))
			continue
		}

		text := c.Say("page/ballot-corrected", "day", c.Date(x.At)) + " " + c.Say("page/ballot-corrected-what",
			"who", c.Name(x.Participant),
			"choice", c.ballotText(x.Choice, x.Selection), "counted", c.ballotText(x.Counted, x.CountedSelection))
		before := c.countText(x.OutcomeBefore, x.TallyBefore, x.WinnersBefore)
		all = append(all, doc.Notice(text),
			c.Paragraph("page/ballot-corrected-now", "what", c.countText(x.Outcome, x.Tally, x.Winners)),
			c.Paragraph("page/ballot-corrected-before", "what", before),
			c.Note("page/ballot-corrected-agreed", "who", c.Names(x.Agreed)))
	}

	return all
}

// ballotText describes the choice or selection of a ballot.
func (c Builder) ballotText(x eventv1.Choice, s *eventv1.Selection) string {
	if s != nil {
		return selectionText(c.Locale, c.Decision, s)
	}
	return choiceName(c.Locale, c.Decision, x)
}

// countText describes an outcome and its totals.
func (c Builder) countText(o eventv1.Outcome, t *eventv1.Tally, winners []string) string {
	text := c.Label(o)
	if len(winners) > 0 {
		marks := &eventv1.Selection{}
		for i, id := range winners {
			marks.Marks = append(marks.Marks, &eventv1.Mark{Option: id, Number: uint32(i + 1)})
		}
		text += ": " + selectionText(c.Locale, c.Decision, marks)
	}

	if t != nil {
		text += ". " + c.tallyText(t)
	}

	return text
}

// claimText describes the correction that a voter requests.
func (c Builder) claimText(x *apiv1.OpenDisputeView) string {
	return c.Say(
		"page/claim-says", "who", c.Name(x.By), "choice", c.ballotText(x.Ballot.Choice, x.Ballot.Selection),
		"counted", c.ballotText(x.Ballot.Counted, x.Ballot.CountedSelection),
	)
}

// cancellationText returns that a vote was cancelled, and why.
func cancellationText(l doc.Locale, d *apiv1.DecisionView) string {
	switch {
	case d.KeyLost:
		return l.Say("page/cancelled-key-lost")
	case d.CancelledBecause != "":
		return l.Say("page/cancelled-why", "reason", d.CancelledBecause)
	}
	return l.Say("page/cancelled")
}

// repeatLink links to the open vote that repeats a cancelled one; nil if the reader has no vote in it.
func repeatLink(l doc.Locale, workspace, again string) doc.Line {
	if again == "" {
		return nil
	}
	return doc.Line{l.Link("page/vote-again", "/w/"+workspace+"/d/"+again+"/ballot")}
}

// maxHeadingLength is the maximum length, in characters, of a proposal that replaces the question as heading.
const maxHeadingLength = 160

// Heading returns the heading of a decision: its question, or the proposal if it
// was amended after the vote opened and fits on a line.
func Heading(d *apiv1.DecisionView) string {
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
func choiceName(l doc.Locale, d *apiv1.DecisionView, x eventv1.Choice) string {
	if asksConsent(d) {
		return l.Say(map[eventv1.Choice]string{
			eventv1.Choice_CHOICE_FOR: "page/consent", eventv1.Choice_CHOICE_AGAINST: "page/objection",
			eventv1.Choice_CHOICE_ABSTAIN: "page/stand-aside",
		}[x])
	}
	return l.Label(x)
}

// asksConsent reports whether the rule asks for objections instead of votes.
func asksConsent(d *apiv1.DecisionView) bool {
	return decision.ByObjection(d.Charter.GetRule())
}
