package decisions

import (
	"slices"

	"tavolo/pkg/formats/doc"
)

// timelineStep is one entry in a decision's timeline: a past event, the current state, or an upcoming step.
type timelineStep struct {
	Title string
	// When stands above the title, and Words, which is what a person typed, below it.
	When, Words doc.Line
	Details     []doc.Line
	// Struck says why the step counts for nothing, or is empty.
	Struck string
	// TakeBack is the sequence of a step that the reader can take back, or 0.
	TakeBack            uint64
	Current, IsUpcoming bool
	isWitness           bool
}

func newStep(title string, details ...doc.Line) timelineStep {
	isEmpty := func(line doc.Line) bool { return doc.PlainText(line) == "" }
	return timelineStep{Title: title, Details: slices.DeleteFunc(details, isEmpty)}
}

func datedStep(title string, when doc.Line, details ...doc.Line) timelineStep {
	step := newStep(title, details...)
	step.When = when
	return step
}
