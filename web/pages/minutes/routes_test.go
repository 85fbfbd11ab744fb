package minutes_test

import (
	"testing"

	"go.uber.org/goleak"

	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	. "tavolo/tests/gatewaytest"
	_ "tavolo/tests/gatewaytest/withpages"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// The minutes respect consents that the reader may not see.
func TestMinutesRespectConsentsHiddenFromTheReader(t *testing.T) {
	t.Parallel()

	server := StartVoting(t)
	Return(server,
		query.GetSession,
		&apiv1.SessionView{Session: &apiv1.SessionSummary{Id: "orari:s", Title: "Terzo", Phase: apiv1.SessionPhase_SESSION_PHASE_OPEN}, Items: []*apiv1.ItemView{
			{
				Id: "orari:i", Title: "Sabato",
				Contributions: []*apiv1.ContributionView{{Number: 1, By: "p-bruno", Text: "Parole di troppo"}},
			},
		}})

	const file = "/v1/workspaces/dsm/sessions/orari:s/minutes.md"
	for _, path := range []string{"/w/dsm/s/orari:s/minutes?all", "/w/dsm/s/orari:s/minutes/annex", file} {
		server.Get(path, Ada...).WantOK().WantBody("Parole non riportate.").WantBodyWithout("Bruno", "Parole di troppo")
	}

	server.Get(file, Ada...).WantHeader("Content-Type", "text/markdown; charset=utf-8").
		WantHeader("Content-Disposition", `attachment; filename="orari-s.md"`)
}

func TestTheMinutesFileIsAnAttachment(t *testing.T) {
	t.Parallel()
	server := StartVoting(t)
	const content = `{"format":"tavolo-minutes/1"}`
	Return(server, query.ExportMinutes, &apiv1.ExportMinutesResponse{File: []byte(content), Sequence: 9})

	file := server.Get("/v1/workspaces/dsm/sessions/orari:s/minutes.json", Ada...).WantOK()
	file.WantHeader("Content-Type", "application/json").WantHeader("Tavolo-Sequence", "9")
	file.WantHeader("Content-Disposition", `attachment; filename="orari-s.json"`)
	if file.Body != content {
		t.Errorf("file = %s, want %s", file.Body, content)
	}
}
