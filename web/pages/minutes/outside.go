package minutes

import (
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file is the copy of the minutes for people outside the group. It has titles and outcomes, and nothing about a
// person: no attendance, notes, tasks, counts of votes or roles.

func mayLeaveGroup(session *apiv1.SessionSummary) bool {
	return session.GetPhase() == apiv1.SessionPhase_SESSION_PHASE_CLOSED && !session.EndUnconfirmed
}

func outsideCopy(loc doc.Locale, input Input) Sheet {
	b := newBuilder(loc, input)
	b.Anonymous = true
	session := b.input.Session.GetSession()

	// Outsiders get no text that was replaced, so even the copy of approved minutes has today's letterhead.
	letterhead := withSomebody(b.Locale, b.input.Initiative.GetLetterhead())
	sheet := Sheet{
		Heading: b.heading(letterhead), Title: b.title("page/outside-title"), Crumb: b.Say("page/outside-crumb"),
		Panel: Panel{Links: doc.Line{b.Link("page/to-minutes", b.path("/minutes"))}},
	}
	if !mayLeaveGroup(session) {
		sheet.Opening = []doc.Block{b.Notice("page/outside-waits")}
		return sheet
	}

	day := doc.SessionStart(session)
	sheet.Opening = []doc.Block{doc.Paragraph(doc.Plain(b.weekday(day) + " " + b.Date(day) + "."))}
	for i, item := range b.input.Session.GetItems() {
		sheet.Items = append(sheet.Items,
			doc.NewSection("item-"+doc.Itoa(i+1), itemTitle(i, item), outcomeList(b.outsideOutcomes(item))...))
	}

	sheet.Closing = b.closing(letterhead)
	sheet.Footer = joinSentences(asSentence(b.stateOnPaper()), b.Say("page/outside-footer"))
	sheet.Panel.Text = b.Say("page/outside-check")
	sheet.Panel.Links = append(doc.Line{
		b.fileLink("page/for-word", "minutes-outside.docx"), b.fileLink("page/as-odt", "minutes-outside.odt"),
	}, sheet.Panel.Links...)

	return sheet
}

func (b builder) outsideOutcomes(item *apiv1.ItemView) (outcomes []doc.Fact) {
	for _, view := range item.Decisions {
		wording := doc.Line{{Text: decisionWording(view), Verbatim: true, Strong: hasResult(view)}}
		switch {
		case view.Phase == apiv1.DecisionPhase_DECISION_PHASE_STRUCK:
		case hasResult(view):
			outcomes = append(outcomes, b.outsideOutcome(view, wording))
		default:
			outcomes = append(outcomes, b.FactLines("page/outcome-open", []doc.Line{wording}))
		}
	}

	if item.Postponed {
		outcomes = append(outcomes, b.Fact("page/outcome-postponed", b.Say("page/postponed-what")))
	}
	return outcomes
}

func (b builder) outsideOutcome(view *apiv1.DecisionView, wording doc.Line) doc.Fact {
	words := b.outcomeWords(view)
	fact := doc.Fact{Name: words.Label, Values: []doc.Line{wording}}
	if len(view.Options) > 0 {
		fact.Values = append(fact.Values, b.renderer(view).Result())
	}
	fact.Values = append(fact.Values, b.chosenPassages(view)...)

	sentences := []string{words.Whose, words.Course, b.quoted(words.Reason), words.Result}
	if view.Contested {
		sentences = append(sentences, b.Say("page/contested"))
	}
	if details := joinSentences(sentences...); details != "" {
		fact.Values = append(fact.Values, doc.Line{{Text: details, Quiet: true}})
	}

	return fact
}
