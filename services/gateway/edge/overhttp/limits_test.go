package overhttp

import (
	"fmt"
	"net/http"
	"sync"
	"testing"
	"time"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway"
	. "tavolo/tests/gatewaytest"
)

// noRefill is a rate that refills no token during a test.
const noRefill = 1e-6

func addressBurst(burst int) func(*gateway.Limits) {
	return func(limits *gateway.Limits) { limits.Edge.PerSecond, limits.Edge.Burst = noRefill, burst }
}

func queryPower(server *Server, browser ...string) Response {
	server.T.Helper()
	return server.Post(apipath.RoleServicePower, `{}`, browser...)
}

func wantTooFast(t *testing.T, response Response) {
	t.Helper()
	response.WantRefusal(http.StatusTooManyRequests, "gateway/too-fast").WantHeader("Retry-After", "1")
}

// signInKnown signs a participant in and sends a first request, after which the device has its own limits.
func signInKnown(server *Server, name string) []string {
	browser := server.SignIn(name, Member(TakePart, ""))
	queryPower(server, browser...).WantOK()
	return browser
}

func TestRequestsPerAddressAreLimited(t *testing.T) {
	t.Parallel()

	server := Start(t, addressBurst(3))
	for range 3 {
		server.Get("/livez").WantOK()
	}
	wantTooFast(t, server.Get("/livez"))
}

// All people in a hall share the address of its Wi-Fi or of a proxy.
func TestDevicesBehindOneAddressHaveSeparateLimits(t *testing.T) {
	t.Parallel()

	const people = 60
	server := Start(t, addressBurst(people))
	var browsers [][]string
	for i := range people {
		browsers = append(browsers, signInKnown(server, fmt.Sprint("p", i)))
	}

	for range 5 {
		for _, browser := range browsers {
			queryPower(server, browser...).WantOK()
		}
	}

	wantTooFast(t, server.Get("/version"))
	wantTooFast(t, queryPower(server, "Cookie", "tavolo-device=invented", "Origin", server.URL("")))

	server.SignOut("p0")
	queryPower(server, browsers[0]...) // the gateway notices that the device was signed out
	wantTooFast(t, queryPower(server, browsers[0]...))
}

func TestDeviceLimitAffectsNoOtherDevice(t *testing.T) {
	t.Parallel()

	const burst = 20
	server := Start(t, func(limits *gateway.Limits) {
		limits.Edge.DevicePerSecond, limits.Edge.DeviceBurst = noRefill, burst
	})
	busy, quiet := signInKnown(server, "busy"), signInKnown(server, "quiet")

	for range burst {
		queryPower(server, busy...).WantOK()
	}
	for range 2 * burst {
		wantTooFast(t, queryPower(server, busy...))
	}

	queryPower(server, quiet...).WantOK()
}

// A device that sends too many queries is refused before it has used up its allowance for files.
func TestQueryLimitLeavesFilesAvailable(t *testing.T) {
	t.Parallel()

	const burst = 10
	server := Start(t, func(limits *gateway.Limits) {
		limits.Edge.DevicePerSecond, limits.Edge.DeviceBurst, limits.Edge.DeviceQueryBurst = noRefill, 100, burst
	})
	busy := signInKnown(server, "busy")

	for range burst {
		queryPower(server, busy...).WantOK()
	}
	for range burst {
		wantTooFast(t, queryPower(server, busy...))
	}

	server.Get("/", busy...).WantCode("gateway/not-found") // this server has no client
}

func TestExcessRequestsGetBusyWhileLivezWorks(t *testing.T) {
	t.Parallel()

	server := Start(t, func(limits *gateway.Limits) { limits.Edge.InFlight = 2 })
	waiting, release := Hold(server, query.Power, &apiv1.PowerResponse{})

	var requests sync.WaitGroup
	for range 2 {
		requests.Go(func() { queryPower(server).WantOK() })
		<-waiting
	}

	queryPower(server).WantRefusal(http.StatusServiceUnavailable, "gateway/busy").WantHeader("Retry-After", "1")
	server.Get("/livez").WantOK()

	release()
	requests.Wait()
}

func TestSlowQueriesBlockOnlyTheirDevice(t *testing.T) {
	t.Parallel()

	server := Start(t, func(limits *gateway.Limits) {
		limits.Edge.InFlight, limits.Edge.DeviceConcurrency, limits.Edge.DeviceWaitTimeout = 3, 2, time.Minute
	})
	busy, quiet := signInKnown(server, "busy"), server.SignIn("quiet", Member(TakePart, ""))
	waiting, release := Hold(server, query.Power, &apiv1.PowerResponse{})

	var requests sync.WaitGroup
	for range 8 {
		requests.Go(func() { queryPower(server, busy...).WantOK() })
	}
	<-waiting
	<-waiting

	for range 5 {
		server.Post(apipath.AccountServiceGetMe, `{}`, quiet...).WantOK()
	}
	if len(waiting) > 0 {
		t.Errorf("one device has %d requests in progress, want 2", 2+len(waiting))
	}

	release()
	requests.Wait()
}

// Many people press the same button in the same second.
func TestRequestsQueueForAFreeSlot(t *testing.T) {
	t.Parallel()

	server := Start(t, func(limits *gateway.Limits) {
		limits.Edge.InFlight, limits.Edge.Waiting, limits.Edge.WaitTimeout = 2, 100, time.Minute
	})

	var requests sync.WaitGroup
	for i := range 40 {
		browser := server.SignIn(fmt.Sprint("p", i), Member(TakePart, ""))
		requests.Go(func() { queryPower(server, browser...).WantOK() })
	}
	requests.Wait()
}
