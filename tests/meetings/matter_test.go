package meetings

import (
	"net/http"
	"strings"
	"testing"

	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

func (e *notedMeeting) agreeOnOwnActivities() {
	e.t.Helper()
	e.send(e.devices["Marta"], &commandv1.RecordAgreement{
		Workspace: DSM, Decision: agreementID(0), Item: tripItem, Wording: ClearText("Andiamo al lago."),
		LastWord: eventv1.LastWord_LAST_WORD_GROUP, Matter: eventv1.Matter_MATTER_GROUP,
	})
}

func (e *notedMeeting) correctMatterToPlans() {
	e.t.Helper()
	file := strings.Replace(e.minutes()["JSON"], `"matter": "group"`, `"matter": "plans"`, 1)
	MustCallAs[commandv1.Receipt](e.devices["Marta"], &apiv1.ImportMinutesRequest{
		Name: "minutes", File: []byte(file), Because: "Era nel piano.",
	})
	Until(e.t, "the matter is corrected", func() bool {
		return e.agreement(0).Summary.Matter == eventv1.Matter_MATTER_PLANS
	})
}

func (e *notedMeeting) ownAgreement(name string) *apiv1.OwnAgreement {
	e.t.Helper()
	request := &apiv1.ListOwnAgreementsRequest{Workspace: DSM, Session: notedSession, Participant: e.ids[name]}
	return MustCallAs[apiv1.ListOwnAgreementsResponse](e.devices[name], request).Agreements[0]
}

func TestCorrectedMatterKeepsRolesAndLosesConfirmations(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.enter(apiv1.Grant_GRANT_TAKE_PART, &apiv1.EnterRequest{Name: "Bruno"})
	e.send(e.devices["Marta"], &commandv1.SeatParticipants{
		Workspace: DSM, Session: notedSession, Seats: []*eventv1.ParticipantSeated{{Participant: e.ids["Bruno"]}},
	})
	e.agreeOnOwnActivities()
	e.answer(0, true, "Ada", "Mino", "Olga", "Piero", "Bruno")
	e.openNextMeeting(1)
	if got := e.agreement(0).Answers.GetConfirmed(); got != 5 {
		t.Fatalf("%d members confirmed, want 5", got)
	}

	e.correctMatterToPlans()
	if view := e.agreement(0); view.Answers.Confirmed != nil || view.RecordCorrections[0].RuleChanged {
		t.Errorf("answers %v after %v, want no confirmation and the same rule", view.Answers, view.RecordCorrections)
	}
	why := &apiv1.WhyRequest{Workspace: DSM, Decision: agreementID(0), Who: evidence.Strict}
	if got := MustCallAs[apiv1.WhyResponse](e.devices["Marta"], why).Judgement; got.Role != "decisive" || len(got.Flags) > 0 {
		t.Errorf("role of the service users = %v, want decisive without a finding", got)
	}

	page := e.devices["Ada"].ExpectPage("/w/"+DSM+"/d/"+agreementID(0)+"?lang=it", nil, http.StatusOK)
	for _, want := range []string{"Riguarda i piani del dipartimento.", "Il gruppo e le sue attività"} {
		if !strings.Contains(page, want) {
			t.Errorf("the decision's page lacks %q:\n%s", want, page)
		}
	}
}

func TestCorrectedMatterAsksAgainAndKeepsDenials(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.agreeOnOwnActivities()
	e.answer(0, true, "Ada")
	e.answer(0, false, "Mino")
	e.send(e.devices["Marta"], &commandv1.CloseSession{Workspace: DSM, Session: notedSession})
	e.correctMatterToPlans()

	own := e.ownAgreement("Ada")
	if own.Confirmed != nil || own.Summary.GetKind() != "decision" || own.Summary.Matter != eventv1.Matter_MATTER_PLANS {
		t.Errorf("Ada's question = %v, want an unanswered one about a decision on plans", own)
	}
	if own := e.ownAgreement("Mino"); own.Confirmed == nil || own.GetConfirmed() {
		t.Errorf("Mino's question = %v, want his denial", own)
	}

	e.answer(0, true, "Ada")
	if own := e.ownAgreement("Ada"); !own.GetConfirmed() {
		t.Errorf("Ada's question = %v, want her new answer", own)
	}
}
