package meetings

import (
	"net/http"
	"testing"

	"tavolo/pkg/domain/decider/decidertest"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// swapRequestForDecision closes the meeting, removes its request, and adds the same words as agreement 1.
func (e *notedMeeting) swapRequestForDecision() {
	e.t.Helper()
	request := &commandv1.RecordAgreement{
		Workspace: DSM, Decision: agreementID(0), Item: tripItem, Wording: ClearText("Andiamo al lago."),
		LastWord: eventv1.LastWord_LAST_WORD_MANAGEMENT,
	}
	e.send(e.devices["Marta"], request, &commandv1.CloseSession{Workspace: DSM, Session: notedSession},
		&commandv1.TakeBackOutcome{Workspace: DSM, Decision: request.Decision})
	e.agree(1)
}

func expectInRows(evaluator *Browser, decisionID string, texts ...string) {
	for _, page := range []string{evaluationPage + "/decisions", "/w/" + DSM + "/d/" + decisionID} {
		evaluator.ExpectPage(page+"?lang=en", nil, http.StatusOK, texts...)
	}
}

func TestEvaluatorSeesRemovedAndAddedOutcome(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.swapRequestForDecision()

	evaluator := e.operator.Evaluator("Eva")
	expectInRows(evaluator, agreementID(1), "Added after the meeting.")
	evaluator.ExpectPage(evaluationPage+"/decisions?lang=en&cautions=open", nil, http.StatusOK,
		"An outcome was removed", "Taken back after the meeting.")
}

func TestMarksSurviveReopening(t *testing.T) {
	t.Parallel()

	const reopened = "Recorded after the meeting was reopened."
	e := openNotedMeeting(t)
	expectMarks := func() {
		t.Helper()
		e.devices["Ada"].ExpectPage(notedMinutes+"?lang=en", nil, http.StatusOK,
			"Added on ", "An outcome was taken back on ", "): notes.", reopened)
	}

	e.swapRequestForDecision()
	e.send(e.devices["Marta"], takeNotes("Si parte presto."), &commandv1.ReopenSession{Workspace: DSM, Session: notedSession})
	e.agree(2)
	expectMarks()

	e.openNextMeeting(0)
	expectMarks()

	e.send(e.devices["Marta"], &commandv1.AdoptMinutes{
		Workspace: DSM, Session: notedSession, InSession: marchSession, Read: decidertest.LatestMinutes(),
	})
	expectMarks()

	evaluator := e.operator.Evaluator("Eva")
	expectInRows(evaluator, agreementID(2), reopened)
	if basis := e.headline(evaluator).Basis; basis.HeldHere != 1 || basis.WrittenLater != 1 {
		t.Errorf("basis = %v, want one decision that was held here, and one that was written later", basis)
	}
}

func TestNotFollowedOutlastsItsCorrection(t *testing.T) {
	t.Parallel()

	heard := func(followed eventv1.Followed) *commandv1.RecordOutsideDecision {
		return &commandv1.RecordOutsideDecision{
			Workspace: DSM, Decision: agreementID(0), Item: tripItem, Wording: ClearText("Si chiude il sabato."),
			ByManagement: true, Hearing: commandv1.Hearing_HEARING_HEARD_FIRST, Followed: followed,
		}
	}
	correction := heard(eventv1.Followed_FOLLOWED_YES)
	correction.Corrects = true

	e := openNotedMeeting(t)
	e.send(e.devices["Marta"], heard(eventv1.Followed_FOLLOWED_NO),
		&commandv1.CloseSession{Workspace: DSM, Session: notedSession}, correction)

	const former = "Was recorded as not following the group."
	e.devices["Ada"].ExpectPage(notedMinutes+"?lang=en", nil, http.StatusOK, "Corrected on ", former)

	evaluator := e.operator.Evaluator("Eva")
	expectInRows(evaluator, agreementID(0), former)
	if !hasFinding(evaluator, "outcome_changed") {
		t.Error("the evaluator has no finding outcome_changed")
	}
}
