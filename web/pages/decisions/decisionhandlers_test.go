package decisions_test

import (
	"net/http"
	"testing"

	"go.uber.org/goleak"

	"tavolo/pkg/bus/call/query"
	. "tavolo/tests/gatewaytest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// Bruno refused to be named, so others see his short id.
func TestAMemberReadsADecisionWithNames(t *testing.T) {
	t.Parallel()
	page := StartVoting(t).Get(DecisionPage, Ada...).WantOK().WantHeader("Content-Type", "text/html; charset=utf-8")
	page.WantBody("Ada", BallotPage).WantBodyWithout("Bruno")
}

func TestAnonymousReadersSeePublicDecisionsWithoutPersons(t *testing.T) {
	t.Parallel()

	server := StartVoting(t)
	server.Get(DecisionPage, Anonymous...).WantRefusal(http.StatusUnauthorized, "account/signed-out").WantBodyWithout("Aprire il sabato")
	if got := Requests(server, query.GetDecision); len(got) != 0 {
		t.Errorf("queries for a decision that is not public: got %v, want none", got)
	}

	server.SetInitiative(true)
	page := server.Get(DecisionPage, Anonymous...).WantOK().WantBody("Aprire il sabato")
	page.WantBodyWithout("Ada", "Bruno", "p-ada", "p-bruno", "u1", BallotPage)

	for _, path := range []string{
		BallotPage, "/w/dsm/s/orari:s/minutes", "/v1/workspaces/dsm/sessions/orari:s/minutes.md",
		"/v1/workspaces/dsm/sessions/orari:s/minutes.json", "/v1/workspaces/dsm/sessions/orari:s.ics", "/pages",
	} {
		server.Get(path, Anonymous...).WantStatus(http.StatusUnauthorized)
	}
}

// A member of another group has only public access.
func TestMembersOfOtherGroupsReadOnlyPublicData(t *testing.T) {
	t.Parallel()
	server := StartVoting(t)
	server.Get("/w/dsm/d/altro:s:d/page", Ada...).WantStatus(http.StatusForbidden).WantBodyWithout("Aprire")
	server.Get("/w/dsm/s/altro:s/minutes", Ada...).WantStatus(http.StatusForbidden)
}
