package access

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call"
	"tavolo/pkg/domain/decider"
)

// This file answers a Guard's queries in place of the other services. The tests that use it share one NATS server, which
// has no port and no store, so they do not run in parallel.

var sharedConn = sync.OnceValues(func() (*nats.Conn, error) {
	embedded, err := server.NewServer(&server.Options{DontListen: true, NoSigs: true, NoLog: true, NoSystemAccount: true})
	if err != nil {
		return nil, err
	}
	embedded.Start()
	if !embedded.ReadyForConnections(time.Minute) {
		return nil, errors.New("the server is not ready")
	}
	inbox := nats.CustomInboxPrefix("_INBOX_" + bus.Gateway) // package bus replies only to the inbox of a service
	return nats.Connect("", nats.InProcessServer(embedded), nats.Timeout(time.Minute), inbox)
})

var noon = time.Date(2026, time.November, 17, 12, 0, 0, 0, time.UTC)

func newGuard(t *testing.T) *Guard {
	t.Helper()
	conn, err := sharedConn()
	if err != nil {
		t.Fatalf("start NATS: %v", err)
	}
	return &Guard{Conn: conn, Logger: slog.New(slog.DiscardHandler), Now: func() time.Time { return noon }}
}

func (g *Guard) setClock(sinceNoon time.Duration) {
	g.Now = func() time.Time { return noon.Add(sinceNoon) }
}

// failure is the code with which a service answers when it is broken.
const failure = bus.CodeInternal

// answerer answers one query, and keeps the requests.
type answerer struct {
	t *testing.T

	mu       sync.Mutex
	response string // in text format
	refusal  string // a code, which replaces the response
	requests []proto.Message
}

func serve[Req, Resp proto.Message](t *testing.T, guard *Guard, method call.Method[Req, Resp], response string) *answerer {
	t.Helper()

	a := &answerer{t: t, response: response}
	stop, err := bus.ServeEndpoints(guard.Conn, "answerer", "1.0.0", bus.Handle(method,
		func(_ context.Context, request Req) (response Resp, err error) {
			a.mu.Lock()
			defer a.mu.Unlock()
			a.requests = append(a.requests, request)
			if a.refusal != "" {
				return response, decider.Refuse(a.refusal)
			}
			return parse[Resp](t, a.response), nil
		}))
	if err != nil {
		t.Fatalf("serve %s: %v", method.Subject, err)
	}
	t.Cleanup(stop)
	return a
}

// answer sets the response, and forgets the requests so far.
func (a *answerer) answer(response string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.response, a.refusal, a.requests = response, "", nil
}

func (a *answerer) refuse(code string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.refusal, a.requests = code, nil
}

// checkAsked compares the requests that have arrived, and forgets them.
func (a *answerer) checkAsked(name string, want ...string) {
	a.t.Helper()
	a.mu.Lock()
	defer a.mu.Unlock()

	requests := a.requests
	a.requests = nil
	if len(requests) != len(want) {
		a.t.Errorf("%s: requests = %v, want %q", name, requests, want)
		return
	}
	for i, request := range requests {
		checkMessage(a.t, name+": request", request, want[i])
	}
}
