package gateway_test

import (
	"net/http"
	"strings"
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

	h := Start(t)
	Return(h, query.ListWorkspaces, &apiv1.ListWorkspacesResponse{Workspaces: []*apiv1.WorkspaceView{
		{Id: "dsm", Name: "DSM Nord", Initiatives: []*apiv1.InitiativeSummary{{Id: "orari", Title: "Orari", Public: true}, {Id: "chiuso", Title: "Riservato"}}},
		{Id: "muto", Name: "DSM Muto", Initiatives: []*apiv1.InitiativeSummary{{Id: "altro"}}}}})

	Respond(h, query.GetInitiative, func(m *apiv1.GetInitiativeRequest) (*apiv1.InitiativeView, error) {
		if id := m.Initiative; id != "orari" {
			t.Errorf("%s was asked for", id)
		}
		return &apiv1.InitiativeView{Public: true, Initiative: &apiv1.InitiativeSummary{Id: "orari", Title: "Orari"}, Participants: []*apiv1.ParticipantView{{Name: "Ada"}}, Decisions: []*apiv1.DecisionSummary{
			{Id: "orari:s:d1", Question: "Aprire il sabato?", Phase: apiv1.DecisionPhase_DECISION_PHASE_CLOSED, Outcome: eventv1.Outcome_OUTCOME_ADOPTED, ClosedAt: timestamppb.New(time.Date(2026, 3, 5, 17, 0, 0, 0, time.UTC))},
			{Id: "orari:s:d2", Question: "Chiudere a pranzo?", Phase: apiv1.DecisionPhase_DECISION_PHASE_OPEN}}}, nil
	})

	for path, want := range map[string][]string{
		"/public":     {"DSM Nord", `href="/public/dsm"`, `href="/feeds"`},
		"/public/dsm": {"Aprire il sabato?", `href="/w/dsm/d/orari:s:d1/page"`, `href="/open-data/dsm/download"`, `href="/feeds"`},
		"/feeds":      {`href="/public"`},
	} {
		r := h.Get(path, "Accept-Language", "it")
		if r.Status != http.StatusOK {
			t.Errorf("%s: %d", path, r.Status)
		}

		for _, text := range want {
			if !strings.Contains(r.Body, text) {
				t.Errorf("%s: %q is missing", path, text)
			}
		}

		for _, secret := range []string{"Muto", "Riservato", "Ada", "Chiudere a pranzo"} {
			if strings.Contains(r.Body, secret) {
				t.Errorf("%s tells %s", path, secret)
			}
		}
	}

	if r := h.Get("/public/muto"); r.Status != http.StatusNotFound {
		t.Errorf("a department with nothing public: %d", r.Status)
	}
}
