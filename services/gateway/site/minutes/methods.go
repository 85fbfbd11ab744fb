package minutes

import (
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
)

// The methods that gave every participant a say (rounds, silent writing and others), for the appendix of the
// minutes. None of them is a vote. Of check-in and check-out rounds the minutes mention only that they took place.

// forms lists the methods in order; nil if there are none.
func (b builder) forms() []doc.Block {
	var lines []doc.Line
	for _, f := range b.input.Session.GetForms() {
		text := doc.FormatClock(f.At) + ". " + b.form(f)
		for _, i := range b.input.Session.GetItems() {
			if i.Id == f.Item && f.Item != "" {
				text += " " + b.Say("page/form-on", "title", i.Title)
			}
		}
		lines = append(lines, doc.Plain(text))
	}

	if len(lines) == 0 {
		return nil
	}

	return []doc.Block{b.Section("forms", "page/forms", doc.Bullets(lines))}
}

func (b builder) form(form *apiv1.FormView) string {
	switch form.Kind {
	case "round":
		return b.Say("page/form-round", "spoke", doc.Itoa(form.Spoke), "passed", doc.Itoa(form.Passed))
	case "writing":
		return b.Say("page/form-writing", "n", doc.Itoa(form.Notes))
	case "thumbs":
		return b.Say(
			"page/form-thumbs", "up", doc.Itoa(form.Up), "between", doc.Itoa(form.Between), "down", doc.Itoa(form.Down),
		)
	case "break":
		if form.Until != nil {
			return b.Say("page/form-break", "until", doc.FormatClock(form.Until))
		}
		return b.Say("page/form-break-on")
	case "check_in":
		return b.Say("page/form-arriving")
	case "check_out":
		return b.Say("page/form-leaving")
	}

	return b.Say("page/form-unclear")
}

// unclearOpeningNote returns a note if the vote was opened while a participant was waiting for an explanation.
func (b builder) unclearOpeningNote(decision *apiv1.DecisionView) []doc.Block {
	if decision.OpenedAt == nil {
		return nil
	}

	opened := decision.OpenedAt.AsTime()
	waitedAtOpening := func(f *apiv1.FormView) bool {
		unanswered := f.Until == nil || f.Until.AsTime().After(opened)
		return f.Kind == "unclear" && f.Item == decision.Item && !f.At.AsTime().After(opened) && unanswered
	}
	if !slices.ContainsFunc(b.input.Session.GetForms(), waitedAtOpening) {
		return nil
	}

	return []doc.Block{b.Note("page/opened-unclear")}
}
