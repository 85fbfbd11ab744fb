package meetings

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

const (
	visitPage = "/w/" + DSM + "/i/" + Orari + "/visit"

	onPlans, onService, onGroup = eventv1.Matter_MATTER_PLANS, eventv1.Matter_MATTER_SERVICE, eventv1.Matter_MATTER_GROUP
)

func newVisit(confirmed ...eventv1.Matter) *commandv1.RecordVisit {
	return &commandv1.RecordVisit{
		Workspace: DSM, Initiative: Orari, Day: italy.Day(testclock.Now()), Asked: 4, Confirmed: confirmed,
		DecidedWithoutThem: new(false), Organisation: ClearText("Università"),
	}
}

// admit gives a person a right in the whole department.
func (e *notedMeeting) admit(name string, grant apiv1.Grant) *Browser {
	e.t.Helper()
	if e.devices[name] == nil {
		e.devices[name] = e.server.Browser()
	}

	invitation := MustCallAs[apiv1.InvitationMade](e.operator, &apiv1.InviteRequest{Workspace: DSM, Grant: grant})
	MustCallAs[apiv1.MeView](e.devices[name], &apiv1.EnterRequest{Secret: invitation.Secret, Name: name, Id: NewID()})
	return e.devices[name]
}

func (e *notedMeeting) agreeAbout(matter eventv1.Matter, numbers ...int) {
	e.t.Helper()
	for _, n := range numbers {
		e.send(e.devices["Marta"], &commandv1.RecordAgreement{
			Workspace: DSM, Decision: agreementID(n), Item: tripItem, Wording: ClearText("Ada ci porta al lago."),
			LastWord: eventv1.LastWord_LAST_WORD_GROUP, Matter: matter,
		})
	}
}

func (e *notedMeeting) program(right apiv1.TokenRight) *Browser {
	e.t.Helper()
	request := &apiv1.CreateTokenRequest{
		Workspace: DSM, Name: "Programma", Right: right, ExpiresAt: timestamppb.New(testclock.Now().Add(time.Hour)),
	}
	if right == apiv1.TokenRight_TOKEN_RIGHT_MINUTES {
		request.Initiative = Orari
	}

	token := MustCallAs[apiv1.CreateTokenResponse](e.operator, request)
	return &Browser{Server: e.operator.Server, Client: &http.Client{Transport: Bearer(token.Secret)}}
}

func ownVisits(reader *Browser, by string) []*apiv1.VisitView {
	return MustCallAs[apiv1.ListOwnVisitsResponse](reader,
		&apiv1.ListOwnVisitsRequest{Workspace: DSM, Initiative: Orari, By: by}).Visits
}

func TestOnlyAnOutsideEvaluatorRecordsAVisit(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	formerLead := e.admit("Ugo", apiv1.Grant_GRANT_FACILITATE)
	MustCallAs[apiv1.ListGrantsResponse](e.operator,
		&apiv1.SetGrantRequest{Workspace: DSM, Account: formerLead.Me().Account, Grant: apiv1.Grant_GRANT_READ})
	groupReader := e.server.Browser()
	groupReader.Enter(e.operator.Invite(apiv1.Grant_GRANT_READ).Secret, "Lia")

	for who, c := range map[string]struct {
		sender    *Browser
		code, why string
	}{
		"the operator":          {e.operator, "visit/not-evaluator", "Only a person who evaluates"},
		"a reader of one group": {groupReader, "visit/not-evaluator", "Only a person who evaluates"},
		"an administrator":      {e.admit("Dora", apiv1.Grant_GRANT_ADMINISTER), "visit/administers", "You administer"},
		"the facilitator":       {e.admit("Marta", apiv1.Grant_GRANT_READ), "visit/leads", "You facilitate"},
		"a former facilitator":  {formerLead, "visit/leads", "You facilitate"},
		"a member":              {e.devices["Mino"], "visit/member", "You are a member"},
	} {
		ExpectCode(t, "a visit by "+who, c.sender.Call(newVisit(onGroup), &commandv1.Receipt{}), c.code)
		c.sender.ExpectPage(visitPage, nil, http.StatusOK, c.why, `!name="asked"`)
		c.sender.ExpectPage(visitPage, filledVisitForm(NewID()), http.StatusForbidden, c.why)
	}

	for _, right := range []apiv1.TokenRight{apiv1.TokenRight_TOKEN_RIGHT_FIGURES, apiv1.TokenRight_TOKEN_RIGHT_MINUTES} {
		ExpectCode(t, "a visit by a program", e.program(right).Call(newVisit(onGroup), &commandv1.Receipt{}), "token/not-allowed")
	}
}

func TestVisitIsSignedFromTheAccounts(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	eva, ugo := e.admit("Dora", apiv1.Grant_GRANT_ADMINISTER).Evaluator("Eva"), e.operator.Evaluator("Ugo")
	forged := newVisit(onGroup)
	forged.By, forged.Giver, forged.RightGivenByOperator = NewID(), NewID(), true
	forged.Evaluator, forged.RightGivenBy = ClearText("La ministra"), ClearText("Il presidente")
	e.send(eva, forged)

	visits := ownVisits(eva, "")
	if len(visits) != 1 || visits[0].Evaluator != "Eva" || visits[0].RightGivenBy != "Dora" || visits[0].RightGivenByOperator {
		t.Errorf("Eva's visits = %v, want one by Eva with the right from Dora", visits)
	}
	for _, other := range []*Browser{ugo, e.devices["Ada"], e.operator} {
		if got := ownVisits(other, forged.By); len(got) > 0 {
			t.Errorf("another reader's own visits = %v, want none", got)
		}
	}

	withdraw := &commandv1.WithdrawVisit{Workspace: DSM, Initiative: Orari, Number: 1}
	for _, other := range []*Browser{ugo, e.devices["Marta"], e.devices["Dora"]} {
		ExpectCode(t, "withdrawing another's visit", other.Call(withdraw, &commandv1.Receipt{}), "visit/not-yours")
	}
}

func filledVisitForm(formID string) url.Values {
	return url.Values{
		"command": {formID}, "day": {italy.Day(testclock.Now())}, "asked": {"4"}, "organisation": {"Ateneo <b>"},
		"plans": {"not-asked"}, "service": {"no"}, "group": {"yes"}, "missing": {"plans", "service"},
		"sheet": {italy.Day(testclock.Now()) + "T00:00"},
	}
}

func TestVisitFormKeepsAnswersAndRecordsOnce(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.agreeAbout(onGroup, 0)
	e.send(e.devices["Marta"], &commandv1.RecordAgreement{
		Workspace: DSM, Decision: agreementID(1), Item: tripItem, Wording: ClearText("Aprire il sabato."),
		LastWord: eventv1.LastWord_LAST_WORD_MANAGEMENT, Matter: onPlans,
	}, &commandv1.CloseSession{Workspace: DSM, Session: notedSession})
	eva := e.operator.Evaluator("Eva")

	page := eva.ExpectPage(visitPage, nil, http.StatusOK, "ci porta al lago", "!Ada", "! checked",
		"The group decided. Service users decided too.", "The group asked.", "No decision is recorded.",
		"Sheet of ", "The group and its activities. Was it so?", "!The services. Was it so?",
		`type="hidden" name="service" value="not-asked"`)
	if plans, group := strings.Index(page, "Aprire il sabato"), strings.Index(page, "ci porta al lago"); plans < 0 || plans > group {
		t.Errorf("the request on plans is at %d and the group's decision at %d, want plans first", plans, group)
	}

	formID := HiddenFields(page).Get("command")
	for field, c := range map[string]struct{ value, problem string }{
		"asked": {"2", "3 to 200 service users"}, "day": {"2999-01-01", "not in the past twelve months"},
		"plans": {"", "An answer is missing"}, "organisation": {strings.Repeat("x", 121), "at most 120 characters"},
		"missing": {"", "Say what is missing"}, "sheet": {"", "day and time of the sheet are missing"},
	} {
		form := filledVisitForm(formID)
		form.Set(field, c.value)
		body, _, status := eva.Page(visitPage, form)
		ExpectTexts(t, "a form with a bad "+field, body, c.problem, `value="`+form.Get("asked")+`"`, `value="`+form.Get("day")+`"`)
		if chosen := strings.Count(body, " checked"); status < http.StatusBadRequest || chosen < 2 {
			t.Errorf("a form with a bad %s: status %d and %d answers kept, want a refusal that keeps them", field, status, chosen)
		}
	}

	for range 2 {
		eva.ExpectPage(visitPage, filledVisitForm(formID), http.StatusOK, "The visit is recorded.", "Ateneo &lt;b&gt;",
			"The services. Was it so? No.", "plans and on the services is missing from the list.")
	}
	if visits := ownVisits(eva, ""); len(visits) != 1 {
		t.Errorf("visits after the same form twice = %v, want one", visits)
	}

	eva.ExpectPage(visitPage, url.Values{"command": {NewID()}, "withdraw": {"1"}}, http.StatusOK,
		"The visit is withdrawn.", "!Your visits")
}

func TestSheetSaysWhatOthersReversed(t *testing.T) {
	t.Parallel()

	const reversed = "later decided otherwise"
	e := openNotedMeeting(t)
	eva := e.operator.Evaluator("Eva")
	e.agreeAbout(onGroup, 0, 1)
	e.send(e.devices["Marta"], &commandv1.CloseSession{Workspace: DSM, Session: notedSession})
	eva.ExpectPage(visitPage, nil, http.StatusOK, "ci porta al lago", "!"+reversed)

	e.send(e.devices["Marta"], &commandv1.RecordFollowUp{
		Workspace: DSM, Decision: agreementID(1), Step: followup.StepReversed, Reason: ClearText("Per i costi."),
		OtherBody: ClearText("La direzione"),
	})
	if got := strings.Count(eva.ExpectPage(visitPage, nil, http.StatusOK), reversed); got != 1 {
		t.Errorf("the sheet calls %d decisions reversed, want 1", got)
	}
}
