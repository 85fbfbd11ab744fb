package gateway_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Without an account, visitors find the public decisions and nothing else.
func TestPublicPage_ListsOnlyPublicDecisions(t *testing.T) {
	t.Parallel()

	h := open(t)
	h.respond("list_workspaces", func(proto.Message) (proto.Message, error) {
		return &apiv1.ListWorkspacesResponse{Workspaces: []*apiv1.WorkspaceView{
			{Id: "dsm", Name: "DSM Nord", Initiatives: []*apiv1.InitiativeSummary{{Id: "orari", Title: "Orari", Public: true}, {Id: "chiuso", Title: "Riservato"}}},
			{Id: "muto", Name: "DSM Muto", Initiatives: []*apiv1.InitiativeSummary{{Id: "altro"}}}}}, nil
	})

	h.respond("get_initiative", func(m proto.Message) (proto.Message, error) {
		if id := m.(*apiv1.GetInitiativeRequest).Initiative; id != "orari" {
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
		r := h.do(http.MethodGet, path, "", "Accept-Language", "it")
		if r.status != http.StatusOK {
			t.Errorf("%s: %d", path, r.status)
		}

		for _, text := range want {
			if !strings.Contains(r.body, text) {
				t.Errorf("%s: %q is missing", path, text)
			}
		}

		for _, secret := range []string{"Muto", "Riservato", "Ada", "Chiudere a pranzo"} {
			if strings.Contains(r.body, secret) {
				t.Errorf("%s tells %s", path, secret)
			}
		}
	}

	if r := h.do(http.MethodGet, "/public/muto", ""); r.status != http.StatusNotFound {
		t.Errorf("a department with nothing public: %d", r.status)
	}
}
