package minutes

import (
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
)

// The methods that gave every participant a say (rounds, silent writing and others), for the appendix of the
// minutes. None of them is a vote. Of check-in and check-out rounds the minutes mention only that they took place.

// forms lists the methods in order; nil if there are none.
func (m builder) forms() []doc.Block {
	var lines []doc.Line
	for _, f := range m.input.Session.GetForms() {
		text := doc.FormatClock(f.At) + ". " + m.form(f)
		for _, i := range m.input.Session.GetItems() {
			if i.Id == f.Item && f.Item != "" {
				text += " " + m.Say("page/form-on", "title", i.Title)
			}
		}
		lines = append(lines, doc.Plain(text))
	}

	if len(lines) == 0 {
		return nil
	}

	return []doc.Block{m.Section("forms", "page/forms", doc.Bullets(lines))}
}

func (m builder) form(f *apiv1.FormView) string {
	switch f.Kind {
	case "round":
		return m.Say("page/form-round", "spoke", doc.Itoa(f.Spoke), "passed", doc.Itoa(f.Passed))
	case "writing":
		return m.Say("page/form-writing", "n", doc.Itoa(f.Notes))
	case "thumbs":
		return m.Say("page/form-thumbs", "up", doc.Itoa(f.Up), "between", doc.Itoa(f.Between), "down", doc.Itoa(f.Down))
	case "break":
		if f.Until != nil {
			return m.Say("page/form-break", "until", doc.FormatClock(f.Until))
		}
		return m.Say("page/form-break-on")
	case "check_in":
		return m.Say("page/form-arriving")
	case "check_out":
		return m.Say("page/form-leaving")
	}

	return m.Say("page/form-unclear")
}

// unclearOpeningNote returns a note if the vote was opened while a participant was waiting for an explanation.
func (m builder) unclearOpeningNote(d *apiv1.DecisionView) []doc.Block {
	if d.OpenedAt == nil {
		return nil
	}

	opened := d.OpenedAt.AsTime()
	waitedAtOpening := func(f *apiv1.FormView) bool {
		unanswered := f.Until == nil || f.Until.AsTime().After(opened)
		return f.Kind == "unclear" && f.Item == d.Item && !f.At.AsTime().After(opened) && unanswered
	}
	if !slices.ContainsFunc(m.input.Session.GetForms(), waitedAtOpening) {
		return nil
	}

	return []doc.Block{m.Note("page/opened-unclear")}
}
