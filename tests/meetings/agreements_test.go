package meetings

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

const marchSession = Orari + ":dopo"

func agreementID(n int) string { return fmt.Sprint(notedSession, ":a", n) }

func (e *notedMeeting) agree(n int) {
	e.t.Helper()
	e.send(e.devices["Marta"], &commandv1.RecordAgreement{
		Workspace: DSM, Decision: agreementID(n), Item: tripItem, Wording: ClearText("Andiamo al lago."),
		LastWord: eventv1.LastWord_LAST_WORD_GROUP, Matter: eventv1.Matter_MATTER_GROUP,
	})
}

func (e *notedMeeting) answer(n int, confirmed bool, names ...string) {
	e.t.Helper()
	for _, name := range names {
		e.send(e.devices[name], &commandv1.AnswerAgreement{
			Workspace: DSM, Decision: agreementID(n), Participant: e.ids[name], Confirmed: confirmed,
		})
	}
}

func (e *notedMeeting) agreement(n int) *apiv1.DecisionView {
	e.t.Helper()
	return MustCallAs[apiv1.DecisionView](e.devices["Marta"],
		&apiv1.GetDecisionRequest{Workspace: DSM, Decision: agreementID(n)})
}

// openNextMeeting returns when the clerk has counted the answers about this many agreements.
func (e *notedMeeting) openNextMeeting(agreements int) {
	e.t.Helper()
	e.send(e.devices["Marta"], &commandv1.CloseSession{Workspace: DSM, Session: notedSession},
		&commandv1.PrepareSession{Workspace: DSM, Session: marchSession, Title: ClearText("Incontro di marzo")},
		&commandv1.OpenSession{Workspace: DSM, Session: marchSession})
	for n := range agreements {
		Until(e.t, "the answers are counted", func() bool { return e.agreement(n).Answers != nil })
	}
}

func (e *notedMeeting) headline(reader *Browser) *apiv1.Headline {
	e.t.Helper()
	request := &apiv1.ListHeadlinesRequest{Workspace: DSM, Initiative: Orari, Period: &apiv1.EvidencePeriod{CaughtUp: true}}
	return MustCallAs[apiv1.ListHeadlinesResponse](reader, request).Headlines[0]
}

func TestMembersReadNoCountsOfSidesInAnAgreement(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.agree(0)
	if len(e.agreement(0).Sides) == 0 {
		t.Error("the facilitator reads no sides, want them")
	}

	view := MustCallAs[apiv1.DecisionView](e.devices["Ada"], &apiv1.GetDecisionRequest{Workspace: DSM, Decision: agreementID(0)})
	if len(view.Sides) > 0 || view.Summary.GetLabel() != "decided" {
		t.Errorf("a member reads the sides %v and the label %q, want no sides and decided", view.Sides, view.Summary.GetLabel())
	}
}

func TestOverviewCountsAnAgreementAtOnce(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	marta, ada := e.devices["Marta"], e.devices["Ada"]
	e.agree(0)
	e.agree(1)
	e.send(marta, &commandv1.TakeBackOutcome{Workspace: DSM, Decision: agreementID(1)})
	ada.ExpectPage(groupAddress+"/roles", nil, http.StatusOK, "Decisive in 1 of 1")

	usersRoles := func(reader *Browser) map[string]uint32 {
		return MustCallAs[apiv1.GroupView](reader, &apiv1.GetGroupRequest{Workspace: DSM, Initiative: Orari}).UsersRoles
	}
	if ofMember, ofFacilitator := usersRoles(ada), usersRoles(marta); len(ofMember) != 0 || ofFacilitator["decisive"] != 1 {
		t.Errorf("a member counts %v and the facilitator %v, want nothing and one decisive role", ofMember, ofFacilitator)
	}
}

func TestLinkToRoleSaysThatOutcomeWasRemoved(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	marta := e.devices["Marta"]
	e.agree(0)
	e.send(marta, &commandv1.CloseSession{Workspace: DSM, Session: notedSession})
	e.send(marta, &commandv1.TakeBackOutcome{Workspace: DSM, Decision: agreementID(0)})

	marta.ExpectPage("/w/"+DSM+"/d/"+agreementID(0)+"/why?lang=it&who="+evidence.Strict, nil, http.StatusOK, "olta dal verbale", "!votazione")
}

func TestAnswersAboutAnAgreementStaySecret(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	marta, ada := e.devices["Marta"], e.devices["Ada"]
	e.agree(0)
	readByMarta := func() string {
		view := e.agreement(0)
		view.Sequence = 0
		page := marta.ExpectPage("/w/"+DSM+"/d/"+agreementID(0), nil, http.StatusOK)
		return view.String() + page[strings.Index(page, "<main"):strings.Index(page, "</main>")]
	}
	before := readByMarta()

	e.answer(0, true, "Ada", "Mino", "Olga")
	e.answer(0, false, "Ada")
	if after := readByMarta(); after != before {
		t.Errorf("after the answers the note-taker reads\n%s\nwant as before\n%s", after, before)
	}

	own := &apiv1.ListOwnAgreementsRequest{Workspace: DSM, Session: notedSession, Participant: e.ids["Ada"]}
	if got := MustCallAs[apiv1.ListOwnAgreementsResponse](ada, own).Agreements; len(got) != 1 ||
		got[0].Confirmed == nil || got[0].GetConfirmed() {
		t.Errorf("Ada's agreements = %v, want one that she denied", got)
	}
	ExpectCode(t, "another's answers", marta.Call(own, &apiv1.ListOwnAgreementsResponse{}), "gateway/for-oneself")

	answer := &commandv1.AnswerAgreement{Workspace: DSM, Decision: agreementID(0), Participant: e.ids["Piero"]}
	ExpectCode(t, "an answer for another", marta.Call(answer, &commandv1.Receipt{}), "gateway/for-oneself")

	e.openNextMeeting(1)
	want := &eventv1.AgreementAnswers{AnyDenied: true}
	previous := MustCallAs[apiv1.SessionView](marta, &apiv1.GetSessionRequest{Workspace: DSM, Session: marchSession})
	if got := previous.PreviousAgreements; len(got) != 1 || !proto.Equal(got[0].Answers, want) {
		t.Errorf("previous agreements = %v, want a denial without totals", got)
	}
	ExpectCode(t, "a late answer", e.devices["Piero"].Call(answer, &commandv1.Receipt{}), "decision/takes-no-answers")
}

func TestMemberIsWarnedWhereFewCanAnswer(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	seat := func(participant string) {
		e.send(e.devices["Marta"], &commandv1.SeatParticipants{
			Workspace: DSM, Session: notedSession, Seats: []*eventv1.ParticipantSeated{{Participant: participant}},
		})
	}
	seat(e.devices["Marta"].AddByName("Hanna", "user"))
	e.agree(0)
	e.enter(apiv1.Grant_GRANT_TAKE_PART, &apiv1.EnterRequest{Name: "Zita"})
	seat(e.ids["Zita"])
	e.agree(1)

	request := &apiv1.ListOwnAgreementsRequest{Workspace: DSM, Session: notedSession, Participant: e.ids["Ada"]}
	own := MustCallAs[apiv1.ListOwnAgreementsResponse](e.devices["Ada"], request).Agreements
	if len(own) != 2 || !own[0].FewCanAnswer || own[1].FewCanAnswer {
		t.Errorf("Ada's agreements = %v, want a warning with four phones and none with five", own)
	}
}

func TestCardHolderConfirmsNoAgreement(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	marta, phone := e.devices["Marta"], e.server.Browser()
	hanna := marta.AddByName("Hanna", "user")
	e.send(marta, &commandv1.SeatParticipants{
		Workspace: DSM, Session: notedSession, Seats: []*eventv1.ParticipantSeated{{Participant: hanna}},
	})
	e.agree(0)

	MustCallAs[apiv1.MeView](phone, marta.PrintCard(hanna))
	answer := &commandv1.AnswerAgreement{Workspace: DSM, Decision: agreementID(0), Participant: hanna, Confirmed: true}
	if phone.Call(answer, &commandv1.Receipt{}) == "" {
		t.Error("the answer with a card was accepted, want a refusal")
	}

	MustCallAs[apiv1.WayBack](phone, &apiv1.MakeWayBackRequest{})
	e.send(phone, answer)
}

func TestBasisSaysWhoVouchesForAgreements(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.enter(apiv1.Grant_GRANT_TAKE_PART, &apiv1.EnterRequest{Name: "Zita"})
	e.send(e.devices["Marta"], &commandv1.SeatParticipants{
		Workspace: DSM, Session: notedSession, Seats: []*eventv1.ParticipantSeated{{Participant: e.ids["Zita"]}},
	})
	for n := range 4 {
		e.agree(n)
	}
	e.answer(0, true, "Ada", "Mino", "Olga", "Piero", "Zita")
	e.answer(1, true, "Mino", "Olga")
	e.answer(2, true, "Ada", "Mino")
	e.answer(2, false, "Piero")
	e.answer(3, true, "Ada")

	expectVouching := func(when string, want *apiv1.Vouching) {
		t.Helper()
		if got := e.headline(e.operator).Basis.Vouching; !proto.Equal(got, want) {
			t.Errorf("%s: vouching = %v, want %v", when, got, want)
		}
	}
	expectVouching("before the count", &apiv1.Vouching{OnNoteTakersWord: 4})
	e.openNextMeeting(4)
	expectVouching("after the count", &apiv1.Vouching{OnNoteTakersWord: 4, AnswersWithheld: true})
	e.send(e.devices["Marta"], &commandv1.AdoptMinutes{
		Workspace: DSM, Session: notedSession, InSession: marchSession, Read: decidertest.LatestMinutes(),
	})
	expectVouching("after the approval", &apiv1.Vouching{InApprovedMinutes: 4, AnswersWithheld: true})

	// One service user alone confirms nothing.
	afterTheQuarter := &apiv1.ListHeadlinesRequest{
		Workspace: DSM, Initiative: Orari, Period: &apiv1.EvidencePeriod{AsOf: timestamppb.New(testclock.Now().AddDate(0, 4, 0))},
	}
	row := MustCallAs[apiv1.ListHeadlinesResponse](e.operator, afterTheQuarter).Headlines[0].FirstPage.Rows[2]
	if row.Word != "not_confirmed" || row.Parts[0].GetConfirmed() != 2 || row.Parts[1].Kind != "questioned" {
		t.Errorf("after the quarter the row is %v, want two of four confirmed and one questioned", row)
	}

	isDenial := func(c *apiv1.Caution) bool {
		return c.Code == string(evidence.Denied) && slices.Equal(c.Decisions, []string{agreementID(2)})
	}
	if got := e.headline(e.operator).Cautions; !slices.ContainsFunc(got, isDenial) {
		t.Errorf("cautions = %v, want the denied agreement", got)
	}
	e.operator.ExpectPage("/w/"+DSM+"/report", nil, http.StatusOK, "For 1 of 4 agreements")

	e.devices["Piero"].ExpectPage("/w/"+DSM+"/i/"+Orari+"/roles", nil, http.StatusOK, "The group and its activities",
		"Decisive in 3 of 4, questioned in 1")
	e.devices["Piero"].ExpectPage("/w/"+DSM+"/i/"+Orari+"/people/"+e.ids["Piero"]+"/year", nil, http.StatusOK,
		"Decisive in 3 decisions of 4 · Agreement in doubt in 1 decision")

	archive := e.operator.ExpectPage("/v1/workspaces/"+DSM+"/export/tavolo-data.zip", nil, http.StatusOK)
	RecomputeArchive(t, []byte(archive))
}

const usersAloneMinutes = `format: tavolo-minutes/1
department: {id: ` + DSM + `}
initiative: {id: soli}
session: {id: s1, opened_at: 2026-03-05T16:00:00Z, closed_at: 2026-03-05T18:00:00Z}
participants: [{id: u1, constituency: user}, {id: u2, constituency: user}]
items:
  - id: i1
    decisions:
      - id: d1
        charter: {rule: {method: consensus}}
        claimed_consensus: true
        claimed_outcome: adopted
        electorate: [{participant: u1, standing: consent}, {participant: u2, standing: consent}]
`

func TestEarlierRecordFollowsTodaysRules(t *testing.T) {
	t.Parallel()

	operator := StartServer(t, node.Options{}).Operator()
	MustCallAs[commandv1.Receipt](operator, &apiv1.ImportMinutesRequest{Name: "a.yaml", File: []byte(usersAloneMinutes)})
	instant := testclock.Now().UTC().Truncate(time.Second).Add(time.Second)

	at := instant.Format(time.RFC3339)
	query := "?asOf=" + at + "&knownAt=" + at
	operator.ExpectPage("/v1/workspaces/"+DSM+"/export/roles.csv"+query, nil, http.StatusOK, "only_side_present")

	request := &apiv1.ListRolesRequest{Workspace: DSM, KnownAt: timestamppb.New(instant)}
	if got := MustCallAs[apiv1.ListRolesResponse](operator, request).Rules; got != "roles/5" {
		t.Errorf("rules = %s, want roles/5", got)
	}
}
