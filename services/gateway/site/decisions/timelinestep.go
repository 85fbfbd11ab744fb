package decisions

import (
	"slices"

	"tavolo/services/gateway/site/doc"
)

// timelineStep is one entry in a decision's timeline: a past event, the current state, or an upcoming step.
type timelineStep struct {
	Title   string
	Details []doc.Line
	// Class contains the step's CSS classes from frame.css, and Icon is the name of its icon.
	Class, Icon string
	Current     bool
}

func newStep(title string, details ...doc.Line) timelineStep {
	isEmpty := func(line doc.Line) bool { return doc.PlainText(line) == "" }
	return timelineStep{Title: title, Details: slices.DeleteFunc(details, isEmpty), Icon: "check"}
}
