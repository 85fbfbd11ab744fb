package meetings

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

func (e *notedMeeting) seatWithoutSide(names ...string) {
	for _, name := range names {
		request := &apiv1.EnterRequest{Name: name, Id: NewID(), Secret: e.operator.Invite(apiv1.Grant_GRANT_TAKE_PART).Secret}
		e.ids[name] = MustCallAs[apiv1.MeView](e.server.Browser(), request).Memberships[0].Participant
		e.send(e.devices["Marta"], &commandv1.SeatParticipants{
			Workspace: DSM, Session: notedSession, Seats: []*eventv1.ParticipantSeated{{Participant: e.ids[name]}},
		})
	}
}

func (e *notedMeeting) stateSide(name, side string) {
	e.send(e.devices["Marta"],
		&commandv1.DeclareCapacity{Workspace: DSM, Initiative: Orari, Participant: e.ids[name], Constituency: side})
}

func TestLateHiddenSideCountsOnlyForFacilitators(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	marta, ada, visitor := e.devices["Marta"], e.devices["Ada"], e.server.Browser()
	e.send(e.operator, &commandv1.SetPublication{Workspace: DSM, Initiative: Orari, Public: true, WithPast: true})
	e.seatWithoutSide("Ugo", "Zeno")
	e.agree(0)
	e.send(marta, &commandv1.CloseSession{Workspace: DSM, Session: notedSession})

	minutesVersion := func() uint64 {
		return MustCallAs[apiv1.SessionView](ada, &apiv1.GetSessionRequest{Workspace: DSM, Session: notedSession}).MinutesSequence
	}
	before := minutesVersion()
	e.stateSide("Ugo", "researcher")
	if after := minutesVersion(); after != before {
		t.Errorf("version of the minutes = %d, want %d as before the side", after, before)
	}

	isUgosSide := func(j *apiv1.Judgement) bool { return j.Who == "constituency:researcher" }
	for name, want := range map[string]bool{"Marta": true, "Ada": false} {
		list := MustCallAs[apiv1.ListRolesResponse](e.devices[name], &apiv1.ListRolesRequest{Workspace: DSM, Decision: agreementID(0)})
		if got := slices.ContainsFunc(list.Decisions[0].Roles, isUgosSide); got != want {
			t.Errorf("%s reads the role of his side: %t, want %t", name, got, want)
		}
	}

	// The feed keeps the log's order, so an entry for the side would precede that of the strike.
	e.send(marta, &commandv1.StrikeDecision{Workspace: DSM, Decision: agreementID(0), Reason: ClearText("Non era così.")})
	var feed string
	Until(t, "the feed has the strike", func() bool {
		feed = visitor.ExpectPage("/public/feed.json", nil, http.StatusOK)
		return strings.Contains(feed, "ENTRY_KIND_STRUCK")
	})
	if strings.Contains(feed, "ENTRY_KIND_CORRECTED") {
		t.Errorf("the feed has an entry for the side:\n%s", feed)
	}
}

func TestMembersReadHandsByShownSides(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	marta := e.devices["Marta"]
	rule := &eventv1.Rule{
		Method: eventv1.Method_METHOD_CONSTITUENCIES, Constituencies: []*eventv1.ConstituencyRule{{Of: []string{"user"}}},
	}
	for name, device := range e.devices {
		e.send(device, ShowSide(e.ids[name]))
	}
	e.send(marta,
		&commandv1.SetStandingRule{Workspace: DSM, Initiative: Orari, Rule: rule, LastWord: eventv1.LastWord_LAST_WORD_GROUP},
		&commandv1.RecordAgreement{
			Workspace: DSM, Decision: agreementID(0), Item: tripItem, Wording: ClearText("Andiamo al lago."),
			Hands: &commandv1.ShowOfHands{Against: []string{e.ids["Ada"]}},
		})

	view := MustCallAs[apiv1.DecisionView](e.devices["Mino"], &apiv1.GetDecisionRequest{Workspace: DSM, Decision: agreementID(0)})
	if view.Tally.GetFor() != 4 || view.Outcome != eventv1.Outcome_OUTCOME_ADOPTED {
		t.Errorf("a member reads %v with %v, want it adopted by four", view.Outcome, view.Tally)
	}
	if view.Count == nil || len(view.Sides) == 0 {
		t.Errorf("a member reads the count %v and the sides %v, want both", view.Count, view.Sides)
	}
	e.devices["Mino"].ExpectPage("/w/"+DSM+"/d/"+agreementID(0), nil, http.StatusOK)
	e.send(marta, &commandv1.CloseSession{Workspace: DSM, Session: notedSession})

	annex := marta.ExpectPage("/w/"+DSM+"/s/"+notedSession+"/minutes/annex?lang=en", nil, http.StatusOK)
	if strings.Contains(annex, "-electorate") {
		t.Error("the annex lists who voted how, want only the counts")
	}
}
