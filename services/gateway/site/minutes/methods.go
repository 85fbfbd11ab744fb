package minutes

import (
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
)

// methods returns the section that lists the facilitation methods in order of use, or nil if none was used. These are
// not votes. For check-in and check-out rounds, the minutes say only that they took place.
func (b builder) methods() []doc.Block {
	var lines []doc.Line
	// The API calls a facilitation method, such as a round of turns or silent writing, a "form".
	for _, method := range b.input.Session.GetForms() {
		text := doc.FormatClock(method.At) + ". " + b.methodText(method)
		for _, item := range b.input.Session.GetItems() {
			if item.Id == method.Item && method.Item != "" {
				text += " " + b.Say("page/form-on", "title", item.Title)
			}
		}
		lines = append(lines, doc.Plain(text))
	}
	return b.OptionalList("forms", "page/forms", lines)
}

// methodText returns the sentence that describes one use of a facilitation method, such as a round of turns.
func (b builder) methodText(method *apiv1.FormView) string {
	switch method.Kind {
	case "round":
		return b.Say("page/form-round", "spoke", method.Spoke, "passed", method.Passed)
	case "writing":
		return b.Say("page/form-writing", "n", method.Notes)
	case "thumbs":
		return b.Say("page/form-thumbs", "up", method.Up, "between", method.Between, "down", method.Down)
	case "break":
		if method.Until != nil {
			return b.Say("page/form-break", "until", doc.FormatClock(method.Until))
		}
		return b.Say("page/form-break-on")
	case "check_in":
		return b.Say("page/form-arriving")
	case "check_out":
		return b.Say("page/form-leaving")
	default: // "unclear": a participant asked for an explanation
		return b.Say("page/form-unclear")
	}
}

// unclearOpeningNote returns a note if a vote opened too early: a participant had said "this is unclear" about its
// agenda item, and had not been answered yet.
func (b builder) unclearOpeningNote(decision *apiv1.DecisionView) []doc.Block {
	if decision.OpenedAt == nil {
		return nil
	}

	openedAt := decision.OpenedAt.AsTime()
	for _, activity := range b.input.Session.GetForms() { // the facilitation methods used, including such requests
		if activity.Kind != "unclear" || activity.Item != decision.Item {
			continue
		}
		askedByOpening := !activity.At.AsTime().After(openedAt)
		unansweredAtOpening := activity.Until == nil || activity.Until.AsTime().After(openedAt)
		if askedByOpening && unansweredAtOpening {
			return []doc.Block{b.Note("page/opened-unclear")}
		}
	}

	return nil
}
