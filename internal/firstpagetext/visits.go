package firstpagetext

import (
	"cmp"

	"tavolo/internal/daywords"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Visit says when an evaluator asked service users, what they said, and who gave her the right. It emphasizes the day
// and whatever contradicts the record.
func (w Writer) Visit(visit *apiv1.VisitView) Text {
	text := Text{{Text: w.say("page/first-visit", "day", daywords.Deadline(w.Language, visit.Day)), Strong: true}}
	add := func(sentence string, strong bool) {
		text = append(text, Span{Text: " "}, Span{Text: sentence, Strong: strong})
	}

	evaluator := cmp.Or(w.shortened(visit.Evaluator), w.say("page/first-evaluator"))
	if visit.Organisation != "" {
		evaluator += " (" + w.shortened(visit.Organisation) + ")"
	}
	asked := cmp.Or(w.count("page/first-visit-people", visit.GetAsked()), w.say("page/first-visit-some"))
	if visit.Initiative != "" {
		asked = w.say("page/first-visit-of-group", "people", asked, "group", w.groupTitle(visit.Initiative))
	}
	add(w.say("page/first-visit-asked", "name", evaluator, "people", asked), false)

	if len(visit.Confirmed) > 0 {
		add(w.say("page/first-visit-confirmed", "on", w.onMatters(visit.Confirmed)), false)
	}
	if len(visit.Denied) > 0 {
		add(w.say("page/first-visit-denied", "on", w.onMatters(visit.Denied)), true)
	}
	if visit.DecidedWithoutThem {
		add(w.say("page/first-visit-without-them"), true)
	}
	switch {
	case visit.RightGivenBy != "":
		add(w.say("page/first-visit-right", "name", w.shortened(visit.RightGivenBy)), false)
	case visit.RightGivenByOperator:
		add(w.say("page/first-visit-right-operator"), false)
	case visit.Evaluator != "": // otherwise the reader gets no names
		add(w.say("page/first-visit-right-unknown"), false)
	}
	return text
}

// Contradicts reports whether service users said at the visit that the record is wrong or incomplete.
func Contradicts(visit *apiv1.VisitView) bool {
	return len(visit.Denied) > 0 || visit.DecidedWithoutThem
}
