package gateway_test

import (
	"net/http"
	"strings"
	"testing"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/edge"
	. "tavolo/tests/gatewaytest"
)

// A refusal has the same status in an RPC, below /v1/ and on a page.
func TestRefusalsHaveACodeAndASentence(t *testing.T) {
	t.Parallel()

	server := Start(t)
	for _, test := range []struct {
		refusal     *decider.Refusal
		connectCode string
		status      int
	}{
		{decider.Refuse("workspace/unknown", "workspace", "dsm"), "not_found", 404},
		{decider.Refuse("decision/not-open"), "failed_precondition", 400},
		{decider.Refuse("eventlog/conflict"), "aborted", 409},
		{decider.Refuse("id/malformed", "kind", "session"), "invalid_argument", 400},
		{decider.Refuse("bus/timeout", "service", "views"), "deadline_exceeded", 504},
		{decider.Refuse("bus/internal", "service", "views"), "unknown", 500},
		{decider.Refuse("bus/unavailable", "service", "views"), "unavailable", 503},
		{decider.Refuse("projection/not-yet"), "unavailable", 503},
		{decider.Refuse("eventlog/storage"), "unavailable", 503},
	} {
		Respond(server, query.GetDecision, func(*apiv1.GetDecisionRequest) (*apiv1.DecisionView, error) {
			return nil, test.refusal
		})
		server.Get("/w/dsm/d/orari:s:d/page").WantRefusal(test.status, test.refusal.Code)

		for lang, accepted := range map[string]string{"it": "", "en": "en-GB,it;q=0.5"} {
			for _, response := range []Response{
				server.Post(apipath.DecisionServiceGetDecision, `{"workspace":"dsm","decision":"orari:s:d"}`, "Accept-Language", accepted),
				server.Get("/v1/workspaces/dsm/decisions/orari:s:d", "Accept-Language", accepted),
			} {
				response.WantRefusal(test.status, test.refusal.Code).
					WantHeader("Content-Language", lang).WantHeader("Content-Type", "application/json")

				sentence := Sentence(test.refusal.Code, lang, test.refusal.Args)
				if body := response.JSON(); body["code"] != test.connectCode || body["message"] != sentence {
					t.Errorf("refusal = %v, want the code %s and the message %q", body, test.connectCode, sentence)
				}
			}
		}
	}
}

func TestMembersGetNoPageOrFileBySide(t *testing.T) {
	t.Parallel()

	server := Start(t)
	member := server.SignIn("ada", Member(TakePart, "p-ada"))
	for _, path := range []string{
		"/w/dsm/audit", "/w/dsm/audit/people", "/w/dsm/audit/decisions.csv", "/w/dsm/report", "/v1/workspaces/dsm/report.docx",
		"/v1/workspaces/dsm/export/roles.csv", "/v1/workspaces/dsm/export/tavolo-votes.json",
	} {
		server.Get(path+"?initiative=orari", member...).WantCode("evidence/figures-by-side")
	}
}

func TestValuesOfAFormAreLimited(t *testing.T) {
	t.Parallel()

	server := Start(t)
	server.Do(http.MethodPost, "/answer", strings.Repeat("&a", edge.MaxBodyValues+1),
		"Content-Type", "application/x-www-form-urlencoded").
		WantStatus(http.StatusRequestEntityTooLarge).WantHeader("Tavolo-Code", "gateway/too-many-values")
}
