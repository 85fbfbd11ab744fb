package overhttp

import (
	"net/http"
	"testing"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/query"
	. "tavolo/tests/gatewaytest"
)

func TestRefusalsOfCallsAndAddressesNameTheField(t *testing.T) {
	t.Parallel()

	server := Start(t)
	Refuse(server, query.GetDecision, "decision/unknown")

	server.Post(openSession, `{"session":"orari:s"}`).WantRefusal(http.StatusBadRequest, "id/malformed").
		WantBody(`"field":"workspace"`, `"expected":"id"`, "input/missing").WantBodyWithout("it: id/malformed")
	server.Get("/v1/workspaces/dsm/decisions/d1").WantRefusal(http.StatusNotFound, "decision/unknown").
		WantBody(`"field":"decision"`, `"expected":"decision-id"`)
	server.Get("/v1/workspaces/dsm/roles?asOf=soon").WantRefusal(http.StatusBadRequest, "gateway/bad-parameter").
		WantBody(`"field":"asOf"`, `"expected":"time"`)
}

func TestAMisspeltSideIsRefused(t *testing.T) {
	t.Parallel()

	server := Start(t)
	enrol := func(side string) Response {
		return server.Post(apipath.InitiativeServiceEnrolParticipants,
			`{"workspace":"dsm","initiative":"orari","enrolments":[{"ref":{"clear":"u1"},"constituency":"`+side+`"}]}`)
	}

	const code = "command/misspelt-side"
	enrol("users").WantRefusal(http.StatusBadRequest, code).WantBody(`"field":"enrolments[0].constituency"`, "meant=user")
	enrol("service_user").WantRefusal(http.StatusBadRequest, code).WantBody("meant=user")
	server.Post(openSession, `{"workspace":"dsm","session":"orari:s","unnamed":{"familiari":2}}`).
		WantRefusal(http.StatusBadRequest, code).WantBody("meant=family")
	server.Post(apipath.AccountServiceEnter, `{"secret":"s","name":"Ida","constituency":"users"}`).
		WantRefusal(http.StatusBadRequest, code)

	enrol("user").WantOK()
	enrol("volunteer").WantOK()
	server.Post(apipath.DecisionServiceOpenVoting,
		`{"workspace":"dsm","decision":"orari:s:d","electors":[{"participant":"p1","constituency":"users"}]}`).WantOK()
}
