package decisions

import (
	"cmp"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/requeststage"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file says who is still to act on a decision.

func (b Builder) upcomingSteps() (steps []timelineStep) {
	add := func(title string, who doc.Line) {
		step := newStep(title, who)
		step.IsUpcoming = true
		steps = append(steps, step)
	}

	view, stage, owner := b.Decision, requeststage.Of(b.Decision.Summary), implementer(b.Decision)
	if confirmer := view.Request.GetConfirmer(); stage == followup.Waiting && confirmer != "" {
		add(b.Words().Label, b.Plain("page/step-answers", "who", b.addresseeLabel(confirmer)))
	}

	due := view.Summary.GetDue()
	if view.Summary.GetDueOfTask() { // the outcome's sentence and the task's own row have it
		due = ""
	}

	switch plan := b.ownerAndDeadline(owner, due); {
	case awaitsAnswer(view) && len(plan) > 0:
		add(b.Say("page/step-then"), plan)
	case stage.IsToBeDone() && owner != "":
		add(b.Say("page/step-implementation"), plan)
	}
	return steps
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
			Note:  b.Names(doc.TaskPeople(task)),
		}

		if task.End == eventv1.TaskEnd_TASK_END_DONE {
			row.Status = b.Status(string(decision.LabelDone))
			row.Status.Text = b.Label(task.End) // Italian has another word for a task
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
			implementerID = cmp.Or(followUp.Act.Owner, implementerID)
		}
	}
	return implementerID
}
