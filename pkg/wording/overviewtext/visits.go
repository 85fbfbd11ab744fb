package overviewtext

import (
	"cmp"

	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/text/locale"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Visit says when an evaluator asked service users, what they said, and who gave her the right. It emphasizes the day
// and whatever contradicts the record.
func (w Writer) Visit(visit *apiv1.VisitView) Text {
	text := Text{{Text: w.say("page/first-visit", "day", locale.Deadline(w.Language, visit.Day)), Strong: true}}
	add := func(sentence string, strong bool) {
		text = append(text, Span{Text: " "}, Span{Text: sentence, Strong: strong})
	}

	evaluator := cmp.Or(w.shortened(visit.Evaluator), w.say("page/first-evaluator"))
	if visit.Organisation != "" {
		evaluator += " (" + w.shortened(visit.Organisation) + ")"
	}
	asked := cmp.Or(w.count("page/first-visit-people", visit.GetAsked()), w.say("page/first-visit-some"))
	if visit.Initiative != "" {
		group := w.quoted(cmp.Or(w.Groups[visit.Initiative], visit.Initiative))
		asked = w.say("page/first-visit-of-group", "people", asked, "group", group)
	}
	add(w.say("page/first-visit-asked", "name", evaluator, "people", asked), false)

	if len(visit.Confirmed) > 0 {
		add(w.say("page/first-visit-confirmed", "on", w.onMatters(visit.Confirmed)), false)
	}
	if len(visit.Denied) > 0 {
		add(w.say("page/overview-visit-denied", "on", w.onMatters(visit.Denied)), true)
	}
	if visit.Missing != nil {
		add(w.Missing(visit.Missing), len(visit.Missing.Matters) > 0)
	}
	if visit.DecidedWithoutThem {
		add(w.say("page/first-visit-without-them"), !visit.GetWithoutThemRecorded())
	}
	if visit.GetWithoutThemRecorded() {
		add(w.say("page/first-visit-without-them-recorded"), false)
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

// Missing says what service users miss in the list of their group's decisions.
func (w Writer) Missing(missing *eventv1.MissingDecisions) string {
	if len(missing.Matters) == 0 {
		return w.say("page/first-visit-missing-nothing")
	}
	return w.say("page/first-visit-missing", "on", w.onMatters(missing.Matters))
}

// Contradicts reports whether service users said at the visit that the record is wrong or incomplete.
func Contradicts(visit *apiv1.VisitView) bool {
	answers := evidence.Visit{
		Denied: visit.Denied, Missing: visit.Missing.GetMatters(),
		DecidedWithoutThem: visit.DecidedWithoutThem, WithoutThemRecorded: visit.GetWithoutThemRecorded(),
	}
	return answers.Contradicts()
}
