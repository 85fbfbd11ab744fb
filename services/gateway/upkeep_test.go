package gateway_test

import (
	"net/http"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/ballotcall"
	"tavolo/pkg/bus/call/clerkcall"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/ops/health"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway"
	. "tavolo/tests/gatewaytest"
)

func setProgress(server *Server, progress *apiv1.Standing) {
	Return(server, query.Progress, &apiv1.StandingResponse{Standings: []*apiv1.Standing{progress}})
}

// clockBehind is the progress of views that are current on a machine whose clock is an hour behind.
var clockBehind = &apiv1.Standing{Workspace: "dsm", Sequence: 8, ClockBehindSeconds: 3600}

func TestStaleViewsAreReportedToReaders(t *testing.T) {
	t.Parallel()

	server := Start(t)
	server.SetSession("uno", 7)
	socket := server.Dial()
	socket.Subscribe(SessionTopic)
	socket.Expect("snapshot", SessionTopic, "7", "")

	setProgress(server, &apiv1.Standing{
		Workspace: "dsm", Sequence: 7, Unverified: "projection/not-stored",
		CurrentUntil: timestamppb.New(time.Date(2026, 5, 4, 10, 0, 0, 0, time.UTC)),
	})
	socket.Expect("standing", "", "", "")

	const session, currentUntil = "/v1/workspaces/dsm/sessions/orari:s", "Tavolo-Current-Until"
	server.Get(session).WantHeader(currentUntil, "2026-05-04T10:00:00Z")
	server.Post(apipath.SessionServiceGetSession, `{"workspace":"dsm","session":"orari:s"}`).
		WantHeader(currentUntil, "2026-05-04T10:00:00Z")
	server.Get("/readyz").WantRefusal(http.StatusServiceUnavailable, "gateway/views-behind").WantBodyWithout("dsm")

	later := server.Dial()
	later.Subscribe(SessionTopic)
	if got := later.Next(); got.Kind != "standing" && got.Kind != "snapshot" {
		t.Errorf("first message to a later subscriber = %v, want standing or snapshot", got)
	}

	setProgress(server, clockBehind)
	socket.Expect("standing", "", "", "")
	server.Get(session).WantHeader(currentUntil, "")
	server.Get("/readyz").WantOK().WantBody("gateway/clock-behind")

	server.RefuseCommands("eventlog/no-room")
	server.Get("/readyz").WantRefusal(http.StatusServiceUnavailable, "eventlog/no-room")
}

func TestReadyzFailsWhileViewsAreUnavailable(t *testing.T) {
	t.Parallel()

	server := Start(t)
	Refuse(server, query.Progress, "bus/unavailable", "service", "views")

	server.Get("/readyz").WantRefusal(http.StatusServiceUnavailable, "bus/unavailable")
	server.Get("/livez").WantOK()
}

func TestSilentServicesAreNamed(t *testing.T) {
	t.Parallel()

	server := startObserved(t, false)
	server.Get("/v1/status").WantBody("Tutte le parti di Tavolo rispondono")

	server.StopFeeds()
	Refuse(server, clerkcall.Ping, "bus/timeout")
	Refuse(server, ballotcall.LookUpCode, "bus/unavailable")
	server.Get("/readyz").WantOK().WantBody(`services=ballots"`)

	server.StopPeople()
	server.Get("/readyz").WantRefusal(http.StatusServiceUnavailable, "bus/unavailable").WantBody("service=people")
	server.Get("/status").WantOK().WantBody("non risponde: people, ballots, clerk, feeds.")
	awaitMetric(server, "tavolo_recording 0").WantBody("tavolo_todo 1\n")
}

// Tavolo works while a disk is filling up, but /readyz warns the operator.
func TestReadyzReportsWarningsWhileHealthy(t *testing.T) {
	t.Parallel()

	diskLow := func() error { return decider.Refuse("folder/disk-low", "megabytes", "900") }
	server := StartWith(t, gateway.Options{Warn: diskLow})
	setProgress(server, clockBehind)

	server.Get("/readyz").WantOK().WantBody("folder/disk-low", "gateway/clock-behind")
}

func TestStatusReportsMailOfAnotherMachine(t *testing.T) {
	t.Parallel()

	server := StartWith(t, gateway.Options{Health: func() health.State { return health.State{At: testclock.Now()} }})
	setProgress(server, clockBehind)
	Return(server, peoplecall.MailAvailable,
		&peoplev1.MailAvailableResponse{Available: true, FailedAt: timestamppb.New(testclock.Now()), RejectionCodes: "554 5.7.1"})

	server.Get("/v1/status").WantOK().WantBody("Risponde 554 5.7.1")
}

// Only administrators of all workspaces read the state of the server. The metrics token gives access to the
// metrics and nothing else.
func TestOnlyServerAdministratorsReadTheStatus(t *testing.T) {
	t.Parallel()

	const token = "a-token-that-reads-figures"
	server := StartWith(t, gateway.Options{
		MetricsToken: token, Health: func() health.State { return health.State{At: testclock.Now()} },
	})
	setProgress(server, clockBehind)

	monitor := []string{"Authorization", "Bearer " + token}
	departmentAdmin, serverAdmin := server.SignIn("ada", Member(Administer, "", "")), server.SignIn("root")
	server.Devices["root"].Administers = true

	server.Get("/status").WantOK().WantBody("L&#39;orologio di questo computer è sbagliato")
	server.Get("/status", serverAdmin...).WantOK()
	server.Get("/v1/status").WantOK().WantBody(`"todo":["L'orologio`)
	server.Get("/metrics", monitor...).WantOK().WantBody("tavolo_clock_behind_seconds 3600")

	server.Get("/status", departmentAdmin...).WantStatus(http.StatusForbidden).WantBodyWithout("tavolo_")
	for _, response := range []Response{
		server.Get("/status", monitor...), server.Get("/status", Anonymous...), server.Get("/v1/status", Anonymous...),
		server.Get("/metrics"), server.Get("/metrics", Anonymous...), server.Get("/v1/workspaces", monitor...),
	} {
		response.WantStatus(http.StatusUnauthorized).WantBodyWithout("tavolo_")
	}

	Start(t).Get("/metrics", "Authorization", "Bearer ").For("without a metrics token").WantStatus(http.StatusNotFound)
}
