package overhttp

import (
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/gatewaytest"
)

// A temporary leader leads only that session, and can change nothing that outlasts it.
func TestTemporaryLeaderLeadsOnlyTheirSession(t *testing.T) {
	t.Parallel()

	server := Start(t)
	Respond(server, query.LedSessions, func(req *apiv1.LeadsRequest) (*apiv1.LeadsResponse, error) {
		if req.Participant != "me" || req.Initiative != "orari" {
			return &apiv1.LeadsResponse{}, nil
		}
		return &apiv1.LeadsResponse{Sessions: []string{"orari:s"}}, nil
	})
	anna := server.SignIn("anna", Member(TakePart, "me"))

	const reason = `,"reason":{"clear":"R"}`
	permitted := map[string]string{
		apipath.SessionServiceSetCurrentItem:   inSessionItem,
		apipath.SessionServiceCloseSession:     inSession,
		apipath.SessionServiceTakeBackOpening:  inSession,
		apipath.SessionServiceSeatParticipants: inSession + `,"seats":[{"participant":"other"}]`,
		apipath.ItemServiceGiveFloor:           inSessionItem + `,"participant":"other"`,
		apipath.ItemServiceAdmitItem:           inItem + reason,
		apipath.DecisionServiceOpenVoting:      inDecision,
		apipath.DecisionServiceCloseVoting:     inDecision,
		apipath.DecisionServiceCancelVoting:    inDecision + reason,
		apipath.DecisionServiceStrikeDecision:  inDecision,
	}
	for procedure, fields := range permitted {
		post(server, procedure, fields, anna).WantOK()
	}

	for _, test := range []struct{ procedure, fields string }{
		{apipath.SessionServiceSetCurrentItem, inItem + `,"session":"orari:t"`},
		{apipath.DecisionServiceOpenVoting, `"workspace":"dsm","decision":"orari:t:d"`},
		{apipath.DecisionServiceOpenVoting, `"workspace":"dsm","decision":"altro:s:d"`},
		{apipath.SessionServiceSetAgenda, inSession + `,"items":["altro:i"]`},
		{apipath.SessionServicePrepareSession, inSession},
		{apipath.SessionServiceCorrectSession, inSession},
		{apipath.ItemServiceRefuseItem, inItem + reason},
		{apipath.DecisionServiceStrikeDecision, inDecision + reason},
		{apipath.DecisionServiceStrikeDecision, inDecision + `,"miscounted":true`},
		{apipath.InitiativeServiceDescribeInitiative, inGroup},
		{apipath.AccountServiceInvite, inGroup},
		{apipath.AccountServiceInvite, inGroup + `,"session":"orari:t"`},
		{apipath.AccountServiceInvite, inGroup + `,"session":"orari:s","grant":"GRANT_FACILITATE"`},
		{apipath.AccountServiceSetGrant, inGroup + `,"account":"a","grant":"GRANT_FACILITATE"`},
		{apipath.AccountServiceConfirmReturn, inGroup + `,"returnId":"r","participant":"other"`},
		{apipath.AccountServiceMakeCard, inGroup + `,"participant":"other"`},
		{apipath.AccountServiceMergeSeats, inGroup + `,"participant":"me","with":"other"`},
	} {
		post(server, test.procedure, test.fields, anna).WantCode(notPermitted)
	}

	want := &eventv1.Actor{Participant: "me", Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	for _, cmd := range server.WantCommands(len(permitted)) {
		if !proto.Equal(cmd.Actor, want) {
			t.Errorf("actor of %v = %v, want %v", cmd.Of, cmd.Actor, want)
		}
	}

	Return(server, query.LedSessions, &apiv1.LeadsResponse{})
	post(server, apipath.SessionServiceCloseSession, inSession, anna).For("after the lead").WantCode(notPermitted)
}

// A temporary leader can invite people to take part in the session, for one day.
func TestTemporaryAllowsTempLeaderInviteToTheSession(t *testing.T) {
	t.Parallel()

	server := Start(t)
	Return(server, query.LedSessions, &apiv1.LeadsResponse{Sessions: []string{"orari:s"}})
	Return(server, query.ListWorkspaces, &apiv1.ListWorkspacesResponse{Workspaces: []*apiv1.WorkspaceView{
		{Id: "dsm", Initiatives: []*apiv1.InitiativeSummary{{Id: "orari"}}},
	}})

	for grant, hours := range map[apiv1.Grant]uint32{TakePart: 24, Facilitate: 168} {
		browser := server.SignIn(grant.String(), Member(grant, "me"))
		post(server, apipath.AccountServiceInvite, inGroup+`,"session":"orari:s"`, browser).WantOK()

		want := &apiv1.InviteRequest{Workspace: "dsm", Initiative: "orari", Session: "orari:s", Grant: TakePart, Hours: hours}
		want.UntilMeetingEnds = grant == Facilitate
		if got := LastRequest(server, peoplecall.Invite).GetInvitation(); !proto.Equal(got, want) {
			t.Errorf("invitation by %v = %v, want %v", grant, got, want)
		}
	}
}

func startWithFacilitator(t *testing.T) (server *Server, anna, giulia []string) {
	server = Start(t)
	Return(server, peoplecall.ListGrants, &apiv1.ListGrantsResponse{Grants: []*apiv1.GrantLine{
		{Account: "account-giulia", Participant: "giulia", Grant: Facilitate},
		{Account: "account-anna", Participant: "me", Grant: TakePart},
	}})

	return server, server.SignIn("anna", Member(TakePart, "me")), server.SignIn("giulia", Member(Facilitate, "giulia"))
}

// Neither facilitators nor programs of the operator may ask or agree for another person.
func TestLeadIsRequestedOnlyInPerson(t *testing.T) {
	t.Parallel()

	server, anna, giulia := startWithFacilitator(t)
	ask := func(participant string, browser []string) Response {
		fields := inSession + `,"canLead":["forged"],"participant":"` + participant + `"`
		return post(server, apipath.SessionServiceAskToLead, fields, browser)
	}
	agree := func(participant string, browser []string) Response {
		fields := inSession + `,"with":"x","participant":"` + participant + `"`
		return post(server, apipath.SessionServiceAgreeToLead, fields, browser)
	}

	ask("me", anna).WantOK()
	ask("other", anna).WantCode(forOneself)
	ask("giulia", giulia).WantCode("session/leads-already")
	ask("me", giulia).WantCode(forOneself)
	agree("me", anna).WantOK()
	agree("other", anna).WantCode(forOneself)
	agree("me", giulia).WantCode(forOneself)
	agree("me", nil).WantCode(forOneself)

	if got := server.WantCommands(2)[0].GetAskToLead().CanLead; !slices.Equal(got, []string{"giulia"}) {
		t.Errorf("CanLead = %v, want [giulia]", got)
	}
}

// A leader is present if they led recently and have the session open. If their device is disconnected, others can ask
// for the lead.
func TestLeadIsNotRequestedWhileALeaderIsPresent(t *testing.T) {
	t.Parallel()

	server, anna, giulia := startWithFacilitator(t)
	askToLead := func() Response {
		return post(server, apipath.SessionServiceAskToLead, inSession+`,"participant":"me"`, anna)
	}

	socket := server.Dial(giulia...)
	socket.Subscribe(SessionTopic)
	socket.Next()
	askToLead().For("Giulia has not led yet").WantOK()

	post(server, apipath.SessionServiceSetCurrentItem, inSessionItem, giulia).WantOK()
	askToLead().For("Giulia leads").WantCode("session/leader-here")

	_ = socket.Conn.Close()
	Eventually(t, "the gateway notices the disconnect", func() bool { return server.Gateway.LiveCounts().Sockets == 0 })
	askToLead().For("Giulia is disconnected").WantOK()
}
