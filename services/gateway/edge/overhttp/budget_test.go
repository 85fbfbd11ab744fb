package overhttp

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/edge"
	"tavolo/services/gateway/rpc"
	. "tavolo/tests/gatewaytest"
)

// No body follows these headers, so a gateway that read it would not respond.
func TestCallerIsRefusedBeforeTheBody(t *testing.T) {
	t.Parallel()

	server := Start(t, func(limits *gateway.Limits) { limits.Edge.BodyTimeout = time.Hour })
	methods, err := rpc.Methods()
	if err != nil {
		t.Fatal(err)
	}
	length := fmt.Sprintf("Content-Length: %d\r\n\r\n", edge.SmallBodyBytes+1)

	var member strings.Builder
	if err := Header(server.SignIn("ada", Member(TakePart, ""))...).Write(&member); err != nil {
		t.Fatal(err)
	}

	for _, method := range methods {
		want := "401"
		if method.IsOpenTo(access.Caller{}) {
			want = "413"
		}
		if got := sendRaw(t, server, postHead(server, method.Procedure)+length); !strings.Contains(got, want) {
			t.Errorf("%s as a stranger: got %q, want status %s", method.Procedure, got, want)
		}

		if method.BodyLimit(edge.DefaultLimits).FileBytes == 0 {
			continue
		}
		if got := sendRaw(t, server, postHead(server, method.Procedure)+member.String()+length); !strings.Contains(got, "403") {
			t.Errorf("%s as a participant: got %q, want status 403", method.Procedure, got)
		}
	}
}

func TestSlowSendersLeaveTheSlotsFree(t *testing.T) {
	t.Parallel()

	const slots = 2
	server := Start(t, func(limits *gateway.Limits) {
		limits.Edge.InFlight, limits.Edge.BodyTimeout, limits.Edge.WaitTimeout = slots, time.Hour, time.Minute
	})

	for range 2 * slots {
		conn := dialTCP(t, server)
		head := postHead(server, apipath.AccountServiceGetMe) + "Expect: 100-continue\r\nContent-Length: 2\r\n\r\n"
		if _, err := io.WriteString(conn, head); err != nil {
			t.Fatal(err)
		}
		if line, err := bufio.NewReader(conn).ReadString('\n'); !strings.Contains(line, "100") {
			t.Fatalf("got %q, %v; want the request for the body", line, err)
		}
	}

	queryPower(server).WantOK()
}

func TestLargeRequestsDelayOnlyTheirSender(t *testing.T) {
	t.Parallel()

	server := Start(t, func(limits *gateway.Limits) { limits.Edge.WaitTimeout = 200 * time.Millisecond })
	busy, quiet := server.SignIn("busy", Member(TakePart, "")), server.SignIn("quiet", Member(TakePart, ""))
	waiting, release := Hold(server, query.Power, &apiv1.PowerResponse{})
	withElectors := func(count int) string { return `{"electors":[{}` + strings.Repeat(",{}", count-1) + `]}` }

	var held sync.WaitGroup
	held.Go(func() { server.Post(apipath.RoleServicePower, withElectors(40_000), busy...).WantOK() })
	<-waiting

	wantTooFast(t, server.Post(apipath.RoleServicePower, withElectors(2000), busy...))
	server.Post(apipath.AccountServiceGetMe, `{}`, busy...).WantOK()
	server.Post(apipath.RoleServicePower, withElectors(40_000), quiet...).
		WantRefusal(http.StatusServiceUnavailable, "gateway/busy").WantHeader("Retry-After", "1")
	server.Post(apipath.AccountServiceGetMe, `{}`+strings.Repeat(" ", 60<<10), quiet...).WantOK()

	release()
	held.Wait()
}

func TestPowerOfAnAssemblyPaysForItsResponse(t *testing.T) {
	t.Parallel()

	server := Start(t, func(limits *gateway.Limits) { limits.Edge.WaitTimeout = 200 * time.Millisecond })
	ada := server.SignIn("ada", Member(TakePart, ""))
	waiting, release := Hold(server, query.Power, &apiv1.PowerResponse{})
	const elector = `{"participant":"p","standing":"STANDING_BINDING_VOTE","weight":1}`
	assembly := `{"electors":[` + elector + strings.Repeat(","+elector, 1999) + `]}`

	var held sync.WaitGroup
	held.Go(func() { server.Post(apipath.RoleServicePower, assembly, ada...).WantOK() })
	<-waiting

	wantTooFast(t, server.Post(apipath.RoleServicePower, assembly, ada...))

	release()
	held.Wait()
}

func TestValuesOfARequestAreLimited(t *testing.T) {
	t.Parallel()

	server := Start(t)
	server.Post(apipath.RoleServicePower, `{"electors":[{}`+strings.Repeat(",{}", edge.MaxBodyValues)+`]}`).
		WantRefusal(http.StatusRequestEntityTooLarge, "gateway/too-many-values")
}
