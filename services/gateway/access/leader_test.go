package access_test

import (
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/internal/call/peoplecall"
	"tavolo/internal/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	api "tavolo/proto/tavolo/api/v1/apiv1connect"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/services/gateway/internal/gatewaytest"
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
		api.SessionServiceSetCurrentItemProcedure:   inSessionItem,
		api.SessionServiceCloseSessionProcedure:     inSession,
		api.SessionServiceTakeBackOpeningProcedure:  inSession,
		api.SessionServiceSeatParticipantsProcedure: inSession + `,"seats":[{"participant":"other"}]`,
		api.ItemServiceGiveFloorProcedure:           inSessionItem + `,"participant":"other"`,
		api.ItemServiceAdmitItemProcedure:           inItem + reason,
		api.DecisionServiceOpenVotingProcedure:      inDecision,
		api.DecisionServiceCloseVotingProcedure:     inDecision,
		api.DecisionServiceCancelVotingProcedure:    inDecision + reason,
		api.DecisionServiceStrikeDecisionProcedure:  inDecision,
	}
	for procedure, fields := range permitted {
		post(server, procedure, fields, anna).WantOK()
	}

	for _, test := range []struct{ procedure, fields string }{
		{api.SessionServiceSetCurrentItemProcedure, inItem + `,"session":"orari:t"`},
		{api.DecisionServiceOpenVotingProcedure, `"workspace":"dsm","decision":"orari:t:d"`},
		{api.DecisionServiceOpenVotingProcedure, `"workspace":"dsm","decision":"altro:s:d"`},
		{api.SessionServiceSetAgendaProcedure, inSession + `,"items":["altro:i"]`},
		{api.SessionServicePrepareSessionProcedure, inSession},
		{api.SessionServiceCorrectSessionProcedure, inSession},
		{api.ItemServiceRefuseItemProcedure, inItem + reason},
		{api.DecisionServiceStrikeDecisionProcedure, inDecision + reason},
		{api.InitiativeServiceDescribeInitiativeProcedure, inGroup},
		{api.AccountServiceInviteProcedure, inGroup},
		{api.AccountServiceInviteProcedure, inGroup + `,"session":"orari:t"`},
		{api.AccountServiceInviteProcedure, inGroup + `,"session":"orari:s","grant":"GRANT_FACILITATE"`},
		{api.AccountServiceSetGrantProcedure, inGroup + `,"account":"a","grant":"GRANT_FACILITATE"`},
		{api.AccountServiceConfirmReturnProcedure, inGroup + `,"session":"orari:s","returnId":"r","participant":"other"`},
		{api.AccountServiceMakeCardProcedure, inGroup + `,"participant":"other"`},
		{api.AccountServiceMergeSeatsProcedure, inGroup + `,"participant":"me","with":"other"`},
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
	post(server, api.SessionServiceCloseSessionProcedure, inSession, anna).For("after the lead").WantCode(notPermitted)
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
		post(server, api.AccountServiceInviteProcedure, inGroup+`,"session":"orari:s"`, browser).WantOK()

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
		return post(server, api.SessionServiceAskToLeadProcedure, fields, browser)
	}
	agree := func(participant string, browser []string) Response {
		fields := inSession + `,"with":"x","participant":"` + participant + `"`
		return post(server, api.SessionServiceAgreeToLeadProcedure, fields, browser)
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
		return post(server, api.SessionServiceAskToLeadProcedure, inSession+`,"participant":"me"`, anna)
	}

	socket := server.Dial(giulia...)
	socket.Subscribe(SessionTopic)
	socket.Next()
	askToLead().For("Giulia has not led yet").WantOK()

	post(server, api.SessionServiceSetCurrentItemProcedure, inSessionItem, giulia).WantOK()
	askToLead().For("Giulia leads").WantCode("session/leader-here")

	_ = socket.Conn.Close()
	Eventually(t, "the gateway notices the disconnect", func() bool { return server.Gateway.LiveCounts().Sockets == 0 })
	askToLead().For("Giulia is disconnected").WantOK()
}
