package meetings

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// This file has the steps of the drawn year in the life of a request.

func (y *drawnYear) drawWithProgress(labels ...string) (*modelOutcome, bool) {
	return drawOne(y, y.outcomes, func(o *modelOutcome) bool { return slices.Contains(labels, o.progress()) })
}

func (y *drawnYear) drawAnswer(o *modelOutcome) eventv1.FollowUpStep {
	if o.openQuestion {
		return stepAnswered
	}
	return pickOne(y.random, []eventv1.FollowUpStep{stepYes, stepYes, stepInPart, stepNo})
}

// explain gives a step the reason and the day that it can have.
func (y *drawnYear) explain(step eventv1.FollowUpStep) (f followUp, reason *commandv1.Text) {
	f = followUp{step: step, at: y.now, in: y.current}
	if f.isAnswer() || step == stepNotYet {
		f.reason, reason = y.write("Motivo")
	}
	if f.grants() {
		f.due = y.drawDay()
	}
	return f, reason
}

// writeDown records a step as the note-taker, in the current meeting if there is one.
func (y *drawnYear) writeDown(o *modelOutcome, step eventv1.FollowUpStep) bool {
	f, reason := y.explain(step)
	command := &commandv1.RecordFollowUp{Decision: o.id, Step: step, Reason: reason, Due: f.due}
	if f.in != nil {
		command.InSession = f.in.id
	}

	y.send(y.noteTaker, command)
	y.follow(o, f)
	return true
}

func (y *drawnYear) handOver() bool {
	o, found := y.drawWithProgress("unsent")
	return found && y.writeDown(o, stepSent)
}

func (y *drawnYear) writeAnswer() bool {
	o, found := y.drawWithProgress("unsent", "waiting", "unanswered")
	return found && y.writeDown(o, y.drawAnswer(o))
}

func (y *drawnYear) writeAnswerTooLate() bool {
	o, found := drawOne(y, y.outcomes, func(o *modelOutcome) bool { return o.stands() && o.answer() != nil && o.answer().own })
	return found && y.writeDown(o, y.drawAnswer(o))
}

func (y *drawnYear) correctAnswer() bool {
	o, found := drawOne(y, y.outcomes, func(o *modelOutcome) bool { return o.stands() && o.answer() != nil && !o.answer().own })
	return found && y.writeDown(o, y.drawAnswer(o))
}

func (y *drawnYear) writeNotYet() bool {
	o, found := y.drawWithProgress("waiting", "accepted", "accepted_in_part")
	return found && y.writeDown(o, stepNotYet)
}

func (y *drawnYear) stopWaiting() bool {
	o, found := y.drawWithProgress("waiting")
	return found && y.writeDown(o, stepStopped)
}

func (y *drawnYear) writeDone() bool {
	o, found := y.drawWithProgress("accepted", "accepted_in_part")
	return found && y.writeDown(o, stepDone)
}

func (y *drawnYear) recordDoneAct() bool {
	o, found := y.drawWithProgress("accepted", "accepted_in_part")
	if found {
		y.send(y.noteTaker, &commandv1.RecordAct{Decision: o.id, Act: &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTED}})
		y.follow(o, followUp{step: stepDone, at: y.now})
	}
	return found
}

func (y *drawnYear) isWrittenToday(f followUp) bool { return f.in == y.current }

func (y *drawnYear) tapAnotherAnswer() bool {
	o, found := drawOne(y, y.outcomes, func(o *modelOutcome) bool {
		return o.isRequest() && o.before(y.current).answer() == nil &&
			o.last(func(f followUp) bool { return y.isWrittenToday(f) && f.step != stepSent }) != nil
	})
	return found && y.writeDown(o, pickOne(y.random, []eventv1.FollowUpStep{y.drawAnswer(o), y.drawAnswer(o), stepNotYet}))
}

func (y *drawnYear) undoStep() bool {
	o, found := drawOne(y, y.outcomes, func(o *modelOutcome) bool { return o.stands() && o.last(y.isWrittenToday) != nil })
	if !found {
		return false
	}

	slip, _ := drawOne(y, o.steps, y.isWrittenToday)
	y.send(y.noteTaker, &commandv1.RecordFollowUp{Decision: o.id, InSession: y.current.id, Step: slip.step, Undo: true})
	y.undo(o, slip)
	return true
}

func (y *drawnYear) nameManager() bool {
	if y.hasManager || len(y.meetings) < 3 { // so that the year has unsent requests too
		return false
	}

	y.send(y.noteTaker, &commandv1.NameManagement{Participant: &y.manager.id})
	y.hasManager = true
	return true
}

func (y *drawnYear) canAnswerByLink(o *modelOutcome) bool {
	return o.isOnTheLink() && !y.mayHaveLeftThePage(o)
}

func (y *drawnYear) answerAsManagement(corrects bool) bool {
	o, found := drawOne(y, y.outcomes, func(o *modelOutcome) bool {
		answer := o.answer()
		return o.reachedManagement() && (y.hasManager || y.canAnswerByLink(o)) && (answer != nil) == corrects && (answer == nil || !answer.own)
	})
	return found && y.stepAsManagement(o, y.drawAnswer(o))
}

func (y *drawnYear) sayNotYetAsManagement() bool {
	o, found := drawOne(y, y.outcomes, func(o *modelOutcome) bool { return o.reachedManagement() && o.progress() == "waiting" })
	return found && y.stepAsManagement(o, stepNotYet)
}

// stepAsManagement answers by the manager's account, or on the page of the link.
func (y *drawnYear) stepAsManagement(o *modelOutcome, step eventv1.FollowUpStep) bool {
	f, reason := y.explain(step)
	f.own = true

	if y.hasManager && (y.oneIn(2) || !y.canAnswerByLink(o)) {
		y.send(y.devices[y.manager], &commandv1.AnswerConfirmation{Decision: o.id, Step: step, Reason: reason, Due: f.due})
	} else {
		y.answerByLink(o, f, y.withNames(reason.GetClear()))
	}

	y.follow(o, f)
	return true
}

func (y *drawnYear) answerByLink(o *modelOutcome, f followUp, reason string) {
	key := "/" + strings.ReplaceAll(o.id, ":", ".")
	form := url.Values{
		"command": {NewID()}, "answer" + key: {cmp.Or(answerCodes[f.step], "not_yet")}, "reason" + key: {reason},
		"due" + key: {f.due},
	}
	if f.due == "" {
		form.Set("undated"+key, "yes")
	}

	y.note("the link's form: %v", form)
	if page, _, status := y.linkHolder.Page(managementAddress, form); status != http.StatusOK {
		y.t.Fatalf("the management's answer got the status %d, want 200: %s", status, textOf(parsePage(page)))
	}
}
