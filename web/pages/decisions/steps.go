package decisions

import (
	"cmp"
	"slices"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/edition"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/outcometext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file words the steps that followed a decision, in the order of package followup.

// datedSteps is a decision's acts as the fold takes them. An act's Number is its index in views.
type datedSteps struct {
	terms followup.Terms
	views []*apiv1.ActView
	acts  []followup.Act
}

func newDatedSteps(view *apiv1.DecisionView) datedSteps {
	steps := datedSteps{
		terms: followup.Terms{ExpectsAnswer: view.Request != nil, IsQuestion: view.Charter.GetOpenQuestion()},
		views: slices.Concat(view.CorrectedActs, view.Acts),
	}
	slices.SortStableFunc(steps.views, func(a, b *apiv1.ActView) int { return cmp.Compare(a.Sequence, b.Sequence) })

	for i, act := range steps.views {
		if act.Act != nil && !decision.IsObjection(act.Act.Kind) {
			steps.acts = append(steps.acts, followup.Act{ActRecorded: act.Act, At: act.At.AsTime(), Seq: act.Sequence, Number: i})
		}
	}
	return steps
}

// dueOf returns the day that came with an answer, or "".
func (s datedSteps) dueOf(answer followup.Act) string {
	for _, act := range s.acts {
		if of := followup.AnswerOf(s.acts, act); of != nil && of.Number == answer.Number {
			return act.Due
		}
	}
	return ""
}

// isToldElsewhere is true of a day that the answer, the tasks or the terms already show.
func (s datedSteps) isToldElsewhere(act followup.Act, closedAt time.Time) bool {
	isBareDay := s.terms.Step(act.ActRecorded) == followup.StepPromised && s.views[act.Number].Reason == ""
	return isBareDay && (act.FromTasks || act.WrittenAt == nil && act.At.Equal(closedAt) ||
		act.Owner == "" && followup.AnswerOf(s.acts, act) != nil)
}

func (b Builder) followUpSteps() (lines []timelineStep) {
	view, steps := b.Decision, newDatedSteps(b.Decision)
	followup.Sort(steps.acts)

	isSending := func(act *apiv1.ActView) bool { return act.Step == followup.StepSent }
	if sentAt := view.Request.GetSentAt(); sentAt != nil && view.Request.Confirmer+view.Charter.GetConfirmer() != "" &&
		!slices.ContainsFunc(view.Acts, isSending) { // it reached a member by itself
		lines = append(lines, datedStep(b.stepTitle(&apiv1.ActView{}, followup.StepSent, "", false), doc.Plain(b.Date(sentAt))))
	}

	reminders := view.RemindedAt
	addRemindersWhile := func(isDue func(time.Time) bool) {
		for ; len(reminders) > 0 && isDue(reminders[0].AsTime()); reminders = reminders[1:] {
			lines = append(lines, datedStep(b.Say("page/step-reminded"), doc.Plain(b.Date(reminders[0]))))
		}
	}

	asked := b.speaker(view.Charter.GetToOtherBody(), view.Ratifier)
	speaker, isGranted, hasReply := asked, view.Request == nil, false
	for _, act := range steps.acts {
		if steps.isToldElsewhere(act, view.ClosedAt.AsTime()) {
			continue
		}
		addRemindersWhile(act.At.After)

		actView, step := steps.views[act.Number], steps.terms.Step(act.ActRecorded)
		who := speaker
		if actView.Origin != 0 {
			who = asked
		}
		line := b.stepLine(actView, step, b.stepTitle(actView, step, who, isGranted), cmp.Or(act.Due, steps.dueOf(act)))

		if followup.Replies(step) && line.Struck == "" {
			if deadline, err := decision.DueEnd(view.Request.GetDue()); err == nil && !hasReply && !act.At.Before(deadline) {
				line.Details = append(line.Details, b.Plain("page/answer-overdue", "day", b.FormatDay(view.Request.Due)))
			}
			speaker, isGranted, hasReply = who, followup.Grants(step), true
			if step == followup.StepPassedOn {
				speaker = b.speaker(true, actView.OtherBody)
			}
		}
		lines = append(lines, line)
	}

	addRemindersWhile(func(time.Time) bool { return true })
	return lines
}

// speaker names those who answer, as the subject of a sentence.
func (b Builder) speaker(isOtherBody bool, name string) string {
	if isOtherBody {
		return cmp.Or(usertext.Isolate(name), b.Say("page/step-other-body"))
	}
	return b.Say("page/step-management")
}

var replyKeys = map[followup.Step]string{
	followup.StepYes: "page/step-says-yes", followup.StepInPart: "page/step-says-in-part", followup.StepNo: "page/step-says-no",
	followup.StepAnswered: "page/step-says-answer", followup.StepPassedOn: "page/step-passes-on",
}

func (b Builder) stepTitle(act *apiv1.ActView, step followup.Step, speaker string, isGranted bool) string {
	switch {
	case followup.Replies(step):
		return b.Say(replyKeys[step], "who", speaker, "body", b.speaker(true, act.OtherBody))
	case step == followup.StepSent && act.Origin != 0:
		return b.Say("page/step-arrived")
	case step == followup.StepSent && !b.Decision.Charter.GetToOtherBody():
		return b.Say("page/step-sent")
	case step == followup.StepNotYet && isGranted:
		return b.Say("page/step-not-done")
	case step == followup.StepNotYet:
		return b.Say("page/step-no-answer")
	case step == followup.StepDone && b.callsReported(act):
		return b.Say("page/step-done-reported")
	case step == followup.StepDone:
		return outcometext.Label(string(b.Locale), decision.LabelDone) + "."
	case step == followup.StepAskedAgain && act.Act.InSession == doc.SessionOf(b.Decision.Id):
		return b.Say("page/step-reworded")
	case act.Act.GetKind() == eventv1.ActKind_ACT_KIND_IMPLEMENTATION_SEEN:
		return b.Say("page/step-seen")
	case step == 0:
		return b.Label(act.Act.Kind) + "."
	}
	return outcometext.Step(string(b.Locale), step, "")
}

// callsReported reports whether the day beside a step is only that of its entry. Earlier minutes did not say so.
func (b Builder) callsReported(act *apiv1.ActView) bool {
	step := followup.Act{ActRecorded: act.Act, At: act.At.AsTime()}
	return !step.HasStatedDay() && edition.Number(string(b.Locale)) >= edition.AsSaid
}

func (b Builder) stepLine(act *apiv1.ActView, step followup.Step, title, due string) timelineStep {
	line := timelineStep{When: doc.Plain(b.Date(act.At)), Title: title, Words: b.Quote(act.Act.By, act.Reason)}
	line.isWitness = act.Act.Kind == eventv1.ActKind_ACT_KIND_IMPLEMENTATION_SEEN
	note := func(applies bool, text string) {
		if applies {
			line.Details = append(line.Details, doc.Plain(text))
		}
	}
	if b.Anonymous && act.Act.ReasonMayLeave && act.Reason != "" {
		line.Words = doc.UserText(act.Reason)
	}
	if due != "" {
		line.Title += " " + doc.PlainText(b.ownerAndDeadline(act.Act.Owner, due))
	}

	writer, writtenOn := b.knownName(act.RecordedBy), b.Date(cmp.Or(act.Act.WrittenAt, act.At))
	isReader := act.RecordedBy == b.reader && (b.reader != "" || b.facilitates)
	switch {
	case act.Act.FromTasks:
		note(true, b.Say("page/step-by-tasks"))
	case act.Origin == apiv1.AnswerOrigin_ANSWER_ORIGIN_LINK:
		note(true, b.Say("page/answer-by-link", "who", b.addresseeLabel(act.Act.By)))
	case act.Origin != 0:
		note(true, b.Say("page/answer-in-person", "who", b.addresseeLabel(act.Act.By)))
	case followup.Replies(step):
		note(writer != "", b.Say("page/step-reported-by", "who", writer, "day", writtenOn))
		note(writer == "", b.Say("page/step-reported", "day", writtenOn))
	default:
		if isReader && writer != "" {
			line.When = line.When.Add(" · " + b.Say("page/step-written-by-you"))
		} else if writer != "" {
			line.When = line.When.Add(" · " + b.Say("page/step-written-by", "who", writer))
		}
		actor := cmp.Or(usertext.Isolate(act.OtherBody), b.knownName(act.Act.By))
		note(actor != "" && (actor != writer || followup.NamesOthers(step)), b.Say("page/step-body", "who", actor))
		note(writtenOn != b.Date(act.At), b.Say("page/step-written-on", "day", writtenOn))
	}
	note(act.CarriedOver, b.Say("page/step-carried-over"))

	switch {
	case act.Mistaken:
		line.Struck, line.Words = b.Say("page/step-taken-back"), nil
	case slices.Contains(b.Decision.CorrectedActs, act):
		line.Struck = b.Say("page/step-corrected-later")
	case act.CanBeTakenBack && isReader && b.mayWrite:
		line.TakeBack = act.Sequence
	}
	return line
}
