package meetings

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/italy"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

func (e *notedMeeting) showOfHands(wording string, against ...string) *commandv1.RecordAgreement {
	c := &commandv1.RecordAgreement{
		Workspace: DSM, Decision: agreementID(0), Item: tripItem, LastWord: eventv1.LastWord_LAST_WORD_GROUP,
		Hands: &commandv1.ShowOfHands{ByMajority: true},
	}
	if wording != "" {
		c.Wording = ClearText(wording)
	}
	for _, name := range against {
		c.Hands.Against = append(c.Hands.Against, e.ids[name])
	}
	return c
}

func correcting(c *commandv1.RecordAgreement) *commandv1.RecordAgreement {
	c.Corrects = true
	return c
}

func hasFinding(reader *Browser, code string) bool {
	findings := MustCallAs[apiv1.ListFindingsResponse](reader,
		&apiv1.ListFindingsRequest{Workspace: DSM, Period: &apiv1.EvidencePeriod{CaughtUp: true}}).Findings
	return slices.ContainsFunc(findings, func(f *apiv1.FindingView) bool { return f.Code == code })
}

func TestOnlyChangedBallotWithholdsTheTotals(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	marta, evaluator, visitor := e.devices["Marta"], e.operator.Evaluator("Eva"), e.server.Browser()
	e.send(e.operator, &commandv1.SetPublication{Workspace: DSM, Initiative: Orari, Public: true, WithPast: true})
	e.send(marta, e.showOfHands("Andiamo al lgo.", "Ada", "Mino"), &commandv1.CloseSession{Workspace: DSM, Session: notedSession})

	expect := func(when string, want bool) {
		t.Helper()
		view := MustCallAs[apiv1.DecisionView](evaluator, &apiv1.GetDecisionRequest{Workspace: DSM, Decision: agreementID(0)})
		page := visitor.ExpectPage("/w/"+DSM+"/d/"+agreementID(0)+"?lang=en", nil, http.StatusOK, "Andiamo al lago.")
		if byEvaluator, byPublic := view.Tally != nil, strings.Contains(page, "against 2"); byEvaluator != want || byPublic != want {
			t.Errorf("%s, the evaluator reads the totals: %t, and the public: %t; want %t", when, byEvaluator, byPublic, want)
		}
	}
	e.send(marta, correcting(e.showOfHands("Andiamo al lago.", "Ada", "Mino")))
	expect("after a typo", true)
	e.send(marta, correcting(e.showOfHands("", "Ada", "Olga")))
	expect("after a ballot", false)

	marta.ExpectPage(notedMinutes+"?lang=en", nil, http.StatusOK, "Andiamo al lago.", "against 2", "after the meeting", "!lgo")
}

func TestCorrectedOutcomeMovesWithItsTask(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	marta, moved := e.devices["Marta"], correcting(e.showOfHands("", "Ada"))
	moved.Item = coffeeItem
	e.send(marta, e.showOfHands("Olga compra il caffè.", "Ada"), &commandv1.TakeTask{
		Workspace: DSM, Initiative: Orari, Session: notedSession, Item: tripItem, Decision: agreementID(0), Text: ClearText("I filtri"),
	}, &commandv1.CloseSession{Workspace: DSM, Session: notedSession})
	MustCallAs[apiv1.ForgetPersonResponse](e.operator, &apiv1.ForgetPersonRequest{
		Workspace: DSM, Initiative: Orari, Participant: e.ids["Olga"], Reason: "Lo ha chiesto.", AtOnce: true,
	})
	Until(t, "Olga is erased", func() bool { return FindParticipant(e.operator.Initiative(), e.ids["Olga"]).Forgotten })
	e.send(marta, moved)

	view := MustCallAs[apiv1.SessionView](marta, &apiv1.GetSessionRequest{Workspace: DSM, Session: notedSession})
	trip, coffee := view.Items[0], view.Items[1]
	if len(trip.Decisions) != 0 || len(coffee.Decisions) != 1 || view.Tasks[0].Item != coffeeItem || !trip.Unfinished || coffee.Unfinished {
		t.Fatalf("got the items %v and the task %v, want the outcome and its task under the second", view.Items, view.Tasks)
	}
	if got := coffee.Decisions[0]; got.Tally.For != 4 || !strings.HasSuffix(got.Question, " compra il caffè.") {
		t.Errorf("got %q with %v, want the same words, and the erased member still in favour", got.Question, got.Tally)
	}
	Until(t, "the erased name is gone", func() bool { return !strings.Contains(e.agreement(0).Question, "Olga") })
}

func TestStruckSlipsAreInMinutesAndFindings(t *testing.T) {
	t.Parallel()

	e, id := openNotedMeeting(t), agreementID(0)
	marta, count := e.devices["Marta"], &commandv1.SlipCount{InFavour: 3, Against: 2}
	for _, participant := range e.ids {
		count.TookPart = append(count.TookPart, participant)
	}
	e.send(marta,
		&commandv1.PoseDecision{Workspace: DSM, Decision: id, Item: tripItem, Question: ClearText("Andiamo al lago?")},
		&commandv1.WriteCharter{Workspace: DSM, Decision: id, Charter: &eventv1.Charter{
			Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}, Secret: true, OnSlips: true,
			Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE},
		}},
		&commandv1.OpenVoting{Workspace: DSM, Decision: id}, &commandv1.CloseVoting{Workspace: DSM, Decision: id, Slips: count},
		&commandv1.CloseSession{Workspace: DSM, Session: notedSession},
		&commandv1.StrikeDecision{Workspace: DSM, Decision: id, Miscounted: true})

	e.devices["Ada"].ExpectPage(notedMinutes+"?lang=en", nil, http.StatusOK, "its totals had been entered wrongly", "!Andiamo al lago?")
	if !hasFinding(e.operator.Evaluator("Eva"), "vote_cancelled") {
		t.Error("the evaluator has no finding vote_cancelled")
	}
}

const wrongYear = `format: tavolo-minutes/1
department: {id: ` + DSM + `, name: DSM}
initiative: {id: ` + Orari + `, title: Comitato}
session: {id: vecchio, title: Incontro, opened_at: 2026-03-05, closed_at: 2026-03-05}
participants:
  - {id: x1, constituency: user, name: Lia}
  - {id: x2, constituency: professional, name: Ugo}
  - {id: x3, constituency: family, name: Tea}
items:
  - id: sabato
    title: Il sabato
    contributions: [{by: x3, kind: statement}]
    decision:
      id: d1
      question: Si cammina il sabato.
      charter: {rule: {method: agreement}, ratification: none, matter: group}
      electorate: [{participant: x1, standing: binding_vote}, {participant: x2, standing: binding_vote}]
      acts: [{kind: implemented}]
`

func TestPastMeetingGetsItsDayOnAScreen(t *testing.T) {
	t.Parallel()

	const session = Orari + ":vecchio"
	const minutes, form = "/w/" + DSM + "/s/" + session + "/minutes", "/w/" + DSM + "/s/" + session + "/minutes/day"
	e := openNotedMeeting(t)
	marta := e.devices["Marta"]
	e.send(e.operator, &apiv1.ImportMinutesRequest{Name: "vecchio.yaml", File: []byte(wrongYear)})
	rolesKnownAt := func(knownAt *timestamppb.Timestamp) (day string, roles []string) {
		decision := MustCallAs[apiv1.ListRolesResponse](marta,
			&apiv1.ListRolesRequest{Workspace: DSM, Session: session, KnownAt: knownAt}).Decisions[0]
		for _, role := range decision.Roles {
			roles = append(roles, role.Who+" "+role.Reason)
		}
		return italy.Day(decision.ClosedAt.AsTime()) + " " + decision.Summary.Label, roles
	}
	cited := MustCallAs[apiv1.ListRolesResponse](marta, &apiv1.ListRolesRequest{Workspace: DSM, Session: session}).KnownAt
	_, before := rolesKnownAt(nil)

	correction := func(day, reason string) url.Values {
		return url.Values{"command": {NewID()}, "when": {day}, "text": {reason}}
	}
	marta.ExpectPage(minutes, nil, http.StatusOK, "Correct the day")
	marta.ExpectPage("/w/"+DSM+"/s/"+notedSession+"/minutes/day", correction("2025-03-05", "Anno."), http.StatusForbidden)
	e.devices["Ada"].ExpectPage(form, correction("2025-03-05", "Anno."), http.StatusForbidden)
	marta.ExpectPage(form, correction("2099-03-05", "Anno."), http.StatusUnprocessableEntity, "earlier day", "Anno.")
	marta.ExpectPage(form, correction("2025-03-05", ""), http.StatusUnprocessableEntity, "Write why")
	marta.ExpectPage(form, correction("2025-03-05", "Era il 2025."), http.StatusOK, "2025", "Correct the day")
	marta.ExpectPage("/w/"+DSM+"/d/"+session+":d1", nil, http.StatusOK, "Era il 2025.")

	if day, roles := rolesKnownAt(nil); day != "2025-03-05 done" || !slices.Equal(roles, before) {
		t.Errorf("the decision is now of %s with %v, want 2025-03-05, done, and the same roles %v", day, roles, before)
	}
	if day, _ := rolesKnownAt(cited); day != "2026-03-05 done" {
		t.Errorf("an earlier citation now reads %s, want the day that it had", day)
	}
}
