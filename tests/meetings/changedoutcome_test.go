package meetings

import (
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"tavolo/pkg/formats/signedfigures/regioninbox"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

const evaluationPage = "/w/" + DSM + "/audit"

func TestChangeInReopenedMeetingReachesItsReaders(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	asked, decided := e.showOfHands("Una sala.", "Ada", "Mino", "Olga"), correcting(e.showOfHands("Due sale.", "Ada"))
	asked.LastWord, asked.Matter = eventv1.LastWord_LAST_WORD_MANAGEMENT, eventv1.Matter_MATTER_GROUP
	decided.Matter = eventv1.Matter_MATTER_PLANS
	end := &commandv1.CloseSession{Workspace: DSM, Session: notedSession}
	e.send(e.devices["Marta"], asked, end, &commandv1.ReopenSession{Workspace: DSM, Session: notedSession}, decided, end)

	const former = "Was a request to the management. Was about the group and its activities."
	const result, count = "Was recorded as not passed.", "The count was corrected."
	e.devices["Ada"].ExpectPage(notedMinutes+"?lang=en", nil, http.StatusOK, former, result, count)

	evaluator := e.operator.Evaluator("Eva")
	for _, page := range []string{evaluationPage, evaluationPage + "/decisions", "/w/" + DSM + "/d/" + agreementID(0)} {
		evaluator.ExpectPage(page+"?lang=en", nil, http.StatusOK, former, count, "!"+result, "!Una sala.")
	}
	const belowName = "1 outcome changed after its meeting."
	for _, page := range []string{"/territory", "/report"} {
		evaluator.ExpectPage(page+"?lang=en", nil, http.StatusOK, belowName, former, "!"+result, "!Una sala.")
	}
	evaluator.ExpectPage("/w/"+DSM+"/report?lang=en", nil, http.StatusOK, "Changed after the meeting. "+former, "!"+result)

	signed := e.operator.ExpectPage(regioninbox.FilePath(DSM), nil, http.StatusOK)
	printed := ExpectCommand(t, 0, "", "report", WriteFile(t, filepath.Join(t.TempDir(), "dsm.txt"), []byte(signed)))
	ExpectTexts(t, "the signed file's report", withoutMarkup(printed), belowName)
	if !hasFinding(evaluator, "outcome_changed") {
		t.Error("the evaluator has no finding outcome_changed")
	}
}

func TestForgottenMemberStampsNoOutcome(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.enter(apiv1.Grant_GRANT_TAKE_PART, &apiv1.EnterRequest{Name: "Bruno"})
	presence := &commandv1.PresenceByOutcome{Participant: e.ids["Bruno"]}
	for n := range 3 {
		e.agree(n)
		presence.Outcomes = append(presence.Outcomes, &commandv1.PresenceInOutcome{Decision: agreementID(n), Present: true})
	}
	e.send(e.devices["Marta"], &commandv1.CloseSession{Workspace: DSM, Session: notedSession}, &commandv1.CorrectAttendance{
		Workspace: DSM, Session: notedSession, Present: []string{presence.Participant}, ByOutcome: presence,
	})

	if got := e.room(e.devices["Ada"]).LateChanges; len(got) != 1 {
		t.Errorf("late changes = %v, want only that of the attendance", got)
	}
	page := e.devices["Ada"].ExpectPage(notedMinutes+"?lang=en", nil, http.StatusOK, "): attendance.")
	if got := strings.Count(page, "Corrected "); got != 1 {
		t.Errorf("the minutes mark %d corrections, want 1:\n%s", got, page)
	}
	if hasFinding(e.operator.Evaluator("Eva"), "outcome_changed") {
		t.Error("a member who changes no side's role gives the finding outcome_changed")
	}
}

func TestDeniedAgreementStaysAsOnePersonsRequest(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.agreeOnOwnActivities()
	e.answer(0, false, "Ada", "Mino")
	e.send(e.devices["Marta"], &commandv1.RecordMemberRequest{
		Workspace: DSM, Decision: agreementID(0), Item: tripItem, Wording: ClearText("Andiamo al mare."), Corrects: true,
	})
	e.openNextMeeting(1)

	evaluator := e.operator.Evaluator("Eva")
	list := MustCallAs[apiv1.ListEvaluatedDecisionsResponse](evaluator,
		&apiv1.ListEvaluatedDecisionsRequest{Workspace: DSM, Period: &apiv1.EvidencePeriod{CaughtUp: true}})
	if len(list.Decisions) != 1 || list.Decisions[0].Kind != "questioned" {
		t.Fatalf("the evaluator's decisions = %v, want one that is questioned", list.Decisions)
	}
	evaluator.ExpectPage(evaluationPage+"?lang=en", nil, http.StatusOK, "Questioned in 1 of 1")
	for _, page := range []string{evaluationPage + "/decisions", "/w/" + DSM + "/d/" + agreementID(0)} {
		evaluator.ExpectPage(page+"?lang=en", nil, http.StatusOK, "Andiamo al mare.", "!Andiamo al lago.")
	}
	for _, page := range []string{evaluationPage + "/people", "/w/" + DSM + "/report", "/w/" + DSM + "/d/" + agreementID(0) + "/why"} {
		evaluator.ExpectPage(page+"?lang=en&who=users:strict", nil, http.StatusOK, "!Andiamo al lago.")
	}
	e.devices["Ada"].ExpectPage(notedMinutes+"?lang=en", nil, http.StatusOK, "Andiamo al mare.")
}
