package minutes

import (
	"strings"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// activities returns nil if no activity took place. For check-in and check-out rounds, the minutes say only that they
// took place.
func (b builder) activities() []doc.Block {
	var lines []doc.Line
	// In the API and the translation keys, such an activity is called a "form".
	for _, activity := range b.input.Session.GetForms() {
		var text strings.Builder
		text.WriteString(doc.FormatClock(activity.At) + ". " + b.activityText(activity))
		for _, item := range b.input.Session.GetItems() {
			if item.Id == activity.Item && activity.Item != "" {
				text.WriteString(" " + b.Say("page/form-on", "title", item.Title))
			}
		}
		lines = append(lines, doc.Plain(text.String()))
	}
	return b.OptionalList("forms", "page/forms", lines)
}

func (b builder) activityText(activity *apiv1.FormView) string {
	switch activity.Kind {
	case "round":
		return b.Say("page/form-round", "spoke", activity.Spoke, "passed", activity.Passed)
	case "writing":
		return b.Say("page/form-writing", "n", activity.Notes)
	case "thumbs":
		return b.Say("page/form-thumbs", "up", activity.Up, "between", activity.Between, "down", activity.Down)
	case "break":
		if activity.Until != nil {
			return b.Say("page/form-break", "until", doc.FormatClock(activity.Until))
		}
		return b.Say("page/form-break-on")
	case "check_in":
		return b.Say("page/form-arriving")
	case "check_out":
		return b.Say("page/form-leaving")
	default:
		return b.Say("page/form-unclear")
	}
}

// A request for an explanation has the kind "unclear".
func (b builder) prematureVoteNote(decision *apiv1.DecisionView) []doc.Block {
	if decision.OpenedAt == nil {
		return nil
	}

	openedAt := decision.OpenedAt.AsTime()
	for _, activity := range b.input.Session.GetForms() {
		if activity.Kind != "unclear" || activity.Item != decision.Item {
			continue
		}
		wasAskedBeforeVote := !activity.At.AsTime().After(openedAt)
		// Until is the time at which the request was answered, or nil.
		wasStillUnanswered := activity.Until == nil || activity.Until.AsTime().After(openedAt)
		if wasAskedBeforeVote && wasStillUnanswered {
			return []doc.Block{b.Note("page/opened-unclear")}
		}
	}

	return nil
}
