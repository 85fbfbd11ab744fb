package firstpagetext

import (
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

const maxTerritorySteps = 3

// territorySteps has the kinds of things to do, the most urgent first. need returns how much a department needs the
// step, or 0, and why.
var territorySteps = []struct {
	actionKey string
	need      func(Writer, Department) (urgency int64, reason string)
}{
	{"page/region-do-talk", Writer.needsTalk},
	{"page/region-do-answer", Writer.needsAnswers},
	{"page/region-do-visit", Writer.needsVisit},
	{"page/region-do-hear", Writer.needsHearing},
	{"page/region-do-send", Writer.needsFile},
}

// TerritorySteps returns at most one step of each kind, for the department that needs it most. In a tie that is the
// first.
func (w Writer) TerritorySteps(departments []Department) (steps []Step) {
	for _, kind := range territorySteps {
		var step Step
		var highest int64
		for _, d := range departments {
			if urgency, reason := kind.need(w, d); urgency > highest {
				highest, step = urgency, Step{w.say(kind.actionKey, "name", w.shortened(d.Name)), reason}
			}
		}
		if highest > 0 && len(steps) < maxTerritorySteps {
			steps = append(steps, step)
		}
	}
	return steps
}

// outranksCounts is more than any number of decisions.
const outranksCounts = 1 << 32

func hasStep(page *apiv1.FirstPage, code string) bool {
	return slices.ContainsFunc(page.GetNextSteps(), func(step *apiv1.NextStep) bool { return step.Code == code })
}

func decisionsIn(row *apiv1.MatterRow, kind string) uint32 {
	if i := slices.IndexFunc(row.Parts, func(part *apiv1.RowPart) bool { return part.Kind == kind }); i >= 0 {
		return row.Parts[i].Decisions
	}
	return 0
}

func (w Writer) needsTalk(d Department) (int64, string) {
	questioned := vouchingOf(d.Page).questioned
	switch {
	case slices.ContainsFunc(d.Page.GetVisits(), Contradicts):
		return outranksCounts + int64(questioned), w.say("page/first-why-talk-visit")
	case hasStep(d.Page, "talk_again"):
		return int64(questioned), w.count("page/region-why-talk", questioned)
	}
	return 0, ""
}

func (w Writer) needsAnswers(d Department) (int64, string) {
	waits := d.Page.GetLongestWaits()
	if !hasStep(d.Page, "answer") || len(waits) == 0 {
		return 0, ""
	}

	then := w.AsOf(d)
	days := then.Now.Sub(waits[0].At.AsTime()).Hours() / 24
	return int64(days), w.say("page/region-why-answer", "wait", then.Waited(waits[0].At))
}

func (w Writer) needsVisit(d Department) (int64, string) {
	if !slices.ContainsFunc(d.Page.GetRows(), func(row *apiv1.MatterRow) bool { return row.Word == "not_confirmed" }) {
		return 0, ""
	}

	urgency := int64(vouchingOf(d.Page).unconfirmed)
	if d.plansWord() == "not_confirmed" {
		urgency += outranksCounts
	}
	return urgency, w.say("page/first-why-visit")
}

func (w Writer) needsHearing(d Department) (int64, string) {
	if d.Page == nil {
		return 0, ""
	}
	withoutThem := decisionsIn(d.Page.Rows[0], "none")
	return int64(withoutThem), w.count("page/region-why-hear", withoutThem)
}

func (w Writer) needsFile(d Department) (int64, string) {
	if d.Gap != WithoutMatters && d.Gap != SignedEarlier {
		return 0, ""
	}
	return 1, w.say(gapKeys[d.Gap])
}
