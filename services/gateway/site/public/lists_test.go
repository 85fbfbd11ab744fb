package public_test

import (
	"net/http"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/services/gateway/internal/gatewaytest"
)

// Without an account, visitors find the public decisions and nothing else.
func TestPublicPage_ListsOnlyPublicDecisions(t *testing.T) {
	t.Parallel()

	server := Start(t)
	Return(server, query.ListWorkspaces, &apiv1.ListWorkspacesResponse{Workspaces: []*apiv1.WorkspaceView{
		{
			Id: "dsm", Name: "DSM Nord",
			Initiatives: []*apiv1.InitiativeSummary{
				{Id: "orari", Title: "Orari", Public: true}, {Id: "chiuso", Title: "Riservato"},
			},
		},
		{Id: "muto", Name: "DSM Muto", Initiatives: []*apiv1.InitiativeSummary{{Id: "altro"}}}}})

	Respond(server, query.GetInitiative, func(m *apiv1.GetInitiativeRequest) (*apiv1.InitiativeView, error) {
		if id := m.Initiative; id != "orari" {
			t.Errorf("got a query for the initiative %s, want only the public one", id)
		}
		return &apiv1.InitiativeView{Public: true, Initiative: &apiv1.InitiativeSummary{Id: "orari", Title: "Orari"},
			Participants: []*apiv1.ParticipantView{{Name: "Ada"}}, Decisions: []*apiv1.DecisionSummary{
				{
					Id: "orari:s:d1", Question: "Aprire il sabato?", Phase: apiv1.DecisionPhase_DECISION_PHASE_CLOSED,
					Outcome: eventv1.Outcome_OUTCOME_ADOPTED, ClosedAt: timestamppb.New(time.Date(2026, 3, 5, 17, 0, 0, 0, time.UTC)),
				},
				{Id: "orari:s:d2", Question: "Chiudere a pranzo?", Phase: apiv1.DecisionPhase_DECISION_PHASE_OPEN}}}, nil
	})

	for path, want := range map[string][]string{
		"/public": {"DSM Nord", `href="/public/dsm"`, `href="/feeds"`},
		"/public/dsm": {
			"Aprire il sabato?", `href="/w/dsm/d/orari:s:d1/page"`, `href="/open-data/dsm/download"`, `href="/feeds"`,
		},
		"/feeds": {`href="/public"`},
	} {
		page := server.Get(path, "Accept-Language", "it").WantOK()
		page.WantBody(want...).WantBodyWithout("Muto", "Riservato", "Ada", "Chiudere a pranzo")
	}

	server.Get("/public/muto").WantStatus(http.StatusNotFound)
}
