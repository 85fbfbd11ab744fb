package decisions

import (
	"cmp"
	"slices"

	"tavolo/internal/outcometext"
	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

// This file builds the part of a decision's timeline that says what came of it: answers, tasks and the next step.

// followUpSteps leaves out objections.
func (b Builder) followUpSteps() (steps []timelineStep) {
	view := b.Decision
	acts := slices.Concat(view.Acts, view.CorrectedActs)
	slices.SortStableFunc(acts, func(a, b *apiv1.ActView) int { return cmp.Compare(a.Sequence, b.Sequence) })

	for i, act := range acts {
		kind, isLast := act.Act.GetKind(), i == len(acts)-1
		isAssignment := kind == eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE && act.Reason == ""
		cameWithAnswer := i > 0 && acts[i-1].Sequence == act.Sequence && decision.IsAnswer(acts[i-1].Step)
		switch {
		case slices.Contains(objectionKinds, kind):
		case isAssignment && (act.Act.FromTasks || cameWithAnswer && act.Act.Owner == ""):
		case isAssignment && isLast && view.Summary.GetWaitsFor() == decision.NextStepImplementation: // see pendingStep
		case b.isStep(act):
			steps = append(steps, b.stepOfAct(act))
		default:
			details := doc.Plain(b.Date(act.At)+".").Add("", b.followUpDetails(act)...)
			steps = append(steps, newStep(b.Label(kind), details))
		}
	}

	return steps
}

func (b Builder) stepOfAct(act *apiv1.ActView) timelineStep {
	request, isCorrected := b.Decision.Request, slices.Contains(b.Decision.CorrectedActs, act)
	isAnswer := decision.IsAnswer(act.Step) && !isCorrected && request.GetAnsweredAt().AsTime().Equal(act.At.AsTime())

	details := doc.Plain(b.Date(act.At) + ".")
	switch recorder := b.knownName(act.RecordedBy); {
	case isAnswer:
		details = details.Add(" " + b.answerNote())
	case act.Act.By != "" && !b.Anonymous:
		details = details.Add(" " + b.Say("page/act-by", "who", b.Name(act.Act.By)))
	case recorder != "":
		details = details.Add(" " + b.Say("page/agreement-recorded-by", "who", recorder))
	}
	if isCorrected {
		details = details.Add(" " + b.Say("page/step-corrected-later"))
	}

	step := newStep(outcometext.Step(string(b.Locale), act.Step, ""), details, b.Quote(act.Act.By, act.Reason))
	if isCorrected {
		step.Icon = "swap"
	}
	return step
}

// answerNote says how the answer arrived, and whether it was late.
func (b Builder) answerNote() string {
	request := b.Decision.Request
	note := b.Say(answerOriginKeys[request.Origin], "who", b.addresseeLabel(request.Confirmer))
	if recorder := b.knownName(request.AnswerRecordedBy); recorder != "" {
		note = b.Say("page/answer-recorded-by", "name", recorder, "who", b.addresseeLabel(request.Confirmer))
	}

	if deadline, err := decision.DueEnd(request.Due); err == nil && !request.AnsweredAt.AsTime().Before(deadline) {
		note += " " + b.Say("page/answer-overdue", "day", b.FormatDay(request.Due))
	}
	return note
}

var answerOriginKeys = map[apiv1.AnswerOrigin]string{
	apiv1.AnswerOrigin_ANSWER_ORIGIN_IN_PERSON: "page/answer-in-person",
	apiv1.AnswerOrigin_ANSWER_ORIGIN_LINK:      "page/answer-by-link",
	apiv1.AnswerOrigin_ANSWER_ORIGIN_RECORDED:  "page/answer-recorded",
}

func (b Builder) pendingStep() (step timelineStep, ok bool) {
	view := b.Decision
	switch {
	case awaitsAnswer(view):
		var addressee doc.Line
		if b.label() != decision.LabelUnsent {
			addressee = b.Plain("page/step-answers", "who", b.addresseeLabel(view.Request.GetConfirmer()))
		}
		return newStep(b.Words().Label, addressee), true
	case view.Summary.GetWaitsFor() == decision.NextStepImplementation:
		return newStep(b.Say("page/step-implementation"), b.ownerAndDeadline(implementer(view), view.Summary.Until)), true
	}

	return timelineStep{}, false
}

// taskRows returns nothing for a public page.
func (b Builder) taskRows(workspace string) (rows []doc.Row) {
	if b.Anonymous {
		return nil
	}

	groupID, _, _ := decision.Split(b.Decision.Id)
	for _, task := range b.Decision.Tasks {
		row := doc.Row{
			Title: cmp.Or(doc.PlainText(doc.UserText(task.Text)), b.title()),
			Href:  doc.InitiativeAddress(workspace, groupID, "/tasks/"+doc.Itoa(task.Number)),
		}
		var names []string
		for _, participant := range doc.TaskPeople(task) {
			names = append(names, b.Name(participant))
		}
		row.Note = b.List(names)

		if task.End == eventv1.TaskEnd_TASK_END_DONE {
			row.Status = b.Status(string(decision.LabelDone))
		} else if task.Due != "" {
			row.Lines = []string{b.Say("page/act-due", "day", b.FormatDay(task.Due))}
		}
		rows = append(rows, row)
	}

	return rows
}

// ownerAndDeadline omits an empty part, and on public pages the owner.
func (b Builder) ownerAndDeadline(ownerID, due string) (line doc.Line) {
	if ownerID != "" && !b.Anonymous {
		line = b.Plain("page/act-owner", "who", b.Name(ownerID)).Add(" ")
	}
	if due != "" {
		line = line.Add(b.Say("page/act-due", "day", b.FormatDay(due)))
	}
	return line
}

// The latest assignment overrides the person named before the vote.
func implementer(view *apiv1.DecisionView) string {
	implementerID := view.Charter.GetImplementer()
	for _, followUp := range view.Acts {
		if followUp.Act.GetKind() == eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE {
			implementerID = followUp.Act.Owner
		}
	}
	return implementerID
}
