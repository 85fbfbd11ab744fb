package pages

import (
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// The methods that gave every participant a say (rounds, silent writing and others), for the appendix of the
// minutes. None of them is a vote. Of check-in and check-out rounds the minutes mention only that they took place.

// forms lists the methods in order; nil if there are none.
func (m sessionPage) forms() []Block {
	var lines []Line
	for _, f := range m.in.Session.GetForms() {
		text := formatClock(f.At) + ". " + m.form(f)
		for _, i := range m.in.Session.GetItems() {
			if i.Id == f.Item && f.Item != "" {
				text += " " + m.say("page/form-on", "title", i.Title)
			}
		}
		lines = append(lines, plain(text))
	}

	if len(lines) == 0 {
		return nil
	}

	return []Block{m.Section("forms", "page/forms", bullets(lines))}
}

func (m sessionPage) form(f *apiv1.FormView) string {
	switch f.Kind {
	case "round":
		return m.say("page/form-round", "spoke", n(f.Spoke), "passed", n(f.Passed))
	case "writing":
		return m.say("page/form-writing", "n", n(f.Notes))
	case "thumbs":
		return m.say("page/form-thumbs", "up", n(f.Up), "between", n(f.Between), "down", n(f.Down))
	case "break":
		if f.Until != nil {
			return m.say("page/form-break", "until", formatClock(f.Until))
		}
		return m.say("page/form-break-on")
	case "check_in":
		return m.say("page/form-arriving")
	case "check_out":
		return m.say("page/form-leaving")
	}

	return m.say("page/form-unclear")
}

// unclearOpeningNote returns a note if the vote was opened while a participant was waiting for an explanation.
func (m sessionPage) unclearOpeningNote(d *apiv1.DecisionView) []Block {
	if d.OpenedAt == nil {
		return nil
	}

	opened := d.OpenedAt.AsTime()
	waitedAtOpening := func(f *apiv1.FormView) bool {
		unanswered := f.Until == nil || f.Until.AsTime().After(opened)
		return f.Kind == "unclear" && f.Item == d.Item && !f.At.AsTime().After(opened) && unanswered
	}
	if !slices.ContainsFunc(m.in.Session.GetForms(), waitedAtOpening) {
		return nil
	}

	return []Block{m.Note("page/opened-unclear")}
}
