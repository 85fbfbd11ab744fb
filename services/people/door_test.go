package people_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"log/slog"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people"
)

const (
	takePart   = apiv1.Grant_GRANT_TAKE_PART
	facilitate = apiv1.Grant_GRANT_FACILITATE
	administer = apiv1.Grant_GRANT_ADMINISTER
)

// testService runs the service with a clock that the test controls.
type testService struct {
	t           testing.TB
	nc, op      *nats.Conn
	serviceConn *nats.Conn // the service's connection
	left        *nats.Subscription
	log         *bytes.Buffer
	service     *people.Service
	stop        func()
	mu          sync.Mutex
	now         time.Time
}

func openDoor(t testing.TB, dir string, configure ...func(*people.Options)) *testService {
	t.Helper()

	srv, err := bus.Start(bus.Options{StoreDir: t.TempDir(), Temporary: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(srv.Shutdown)

	d := &testService{t: t, log: &bytes.Buffer{}, now: time.Date(2026, 3, 5, 9, 30, 0, 0, time.UTC)}

	connect := func(service string) *nats.Conn {
		nc, err := srv.Connect(service)
		if err != nil {
			t.Fatal(err)
		}
		return nc
	}

	d.nc, d.op, d.serviceConn = connect(bus.Gateway), connect(bus.Operator), connect(bus.People)
	if d.left, err = d.nc.SubscribeSync("left.*"); err != nil {
		t.Fatal(err)
	}
	if err := d.nc.Flush(); err != nil {
		t.Fatal(err)
	}

	o := people.Options{Conn: d.serviceConn, Dir: dir,
		Logger: slog.New(slog.NewTextHandler(&lockedWriter{w: d.log}, nil)), Now: func() time.Time {
			d.mu.Lock()
			defer d.mu.Unlock()
			return d.now
		}}

	for _, change := range configure {
		change(&o)
	}

	s, err := people.Start(o)
	if err != nil {
		t.Fatal(err)
	}

	d.service = s
	d.stop = sync.OnceFunc(func() {
		if err := s.Stop(); err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(d.stop)

	return d
}

func (d *testService) advanceClock(by time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.now = d.now.Add(by)
}

func ask[A any, PA interface {
	*A
	proto.Message
}](d *testService, verb string, req proto.Message) (PA, error) {
	d.t.Helper()
	answer := PA(new(A))
	nc := d.nc
	if verb == "first" || verb == "leaving" || verb == "forget" || verb == "unused" {
		nc = d.op
	}
	return answer, bus.Request(context.Background(), nc, "people."+verb, req, answer)
}

func must[A any](t testing.TB) func(A, error) A {
	return func(a A, err error) A {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return a
	}
}

func hash(secret string) []byte {
	sum := sha256.Sum256([]byte(secret))
	return sum[:]
}

func newID() string { return uuid.Must(uuid.NewV7()).String() }

// entry is an Enter request as the gateway sends it.
type entry struct {
	secret, name, token, newToken, id, constituency string
	code, shared                                    bool
}

func (d *testService) enter(e entry) (*peoplev1.EnterResponse, error) {
	d.t.Helper()
	if e.id == "" {
		e.id = newID()
	}
	if e.newToken == "" {
		e.newToken = "token of " + e.name
	}

	q := &peoplev1.EnterRequest{Invitation: &peoplev1.LookRequest{Secret: hash(e.secret), Code: e.code}, NewToken: hash(e.newToken), Kind: "phone",
		Entry: &apiv1.EnterRequest{Name: e.name, Id: e.id, Shared: e.shared, Constituency: e.constituency}}
	if e.token != "" {
		q.Token = hash(e.token)
	}

	return ask[peoplev1.EnterResponse](d, "enter", q)
}

// identifyActive identifies a device with a request that counts as activity.
func (d *testService) identifyActive(token string) *peoplev1.IdentifyResponse {
	d.t.Helper()
	return must[*peoplev1.IdentifyResponse](d.t)(ask[peoplev1.IdentifyResponse](d, "identify", &peoplev1.IdentifyRequest{Token: hash(token), Acts: true}))
}

func (d *testService) invite(
	secret string, grant apiv1.Grant, initiative string, uses uint32,
) *peoplev1.InviteResponse {
	d.t.Helper()
	return must[*peoplev1.InviteResponse](d.t)(ask[peoplev1.InviteResponse](d, "invite", &peoplev1.InviteRequest{Secret: hash(secret), Code: hash("code " + secret),
		Invitation: &apiv1.InviteRequest{Workspace: "dsm", Initiative: initiative, Grant: grant, Hours: 168, Uses: uses}}))
}

func (d *testService) identify(token string) *peoplev1.IdentifyResponse {
	d.t.Helper()
	return must[*peoplev1.IdentifyResponse](d.t)(ask[peoplev1.IdentifyResponse](d, "identify", &peoplev1.IdentifyRequest{Token: hash(token)}))
}

func (d *testService) me(device string) *peoplev1.MeResponse {
	d.t.Helper()
	return must[*peoplev1.MeResponse](d.t)(ask[peoplev1.MeResponse](d, "me", &peoplev1.MeRequest{Device: device}))
}

// first signs in the first facilitator.
func (d *testService) first() (account string) {
	d.t.Helper()
	if !must[*peoplev1.FirstResponse](d.t)(ask[peoplev1.FirstResponse](d, "first", &peoplev1.FirstRequest{Secret: hash("first")})).Needed {
		d.t.Fatal("the first link was not needed")
	}
	must[*peoplev1.EnterResponse](d.t)(d.enter(entry{secret: "first", name: "Giulia"}))
	return d.identify("token of Giulia").Account
}

func wantCode(t testing.TB, err error, code string) {
	t.Helper()
	if decider.CodeOf(err) != code {
		t.Errorf("got %v, want the refusal %s", err, code)
	}
}

// nextLeft returns the next announcement that names a device.
func (d *testService) nextLeft() (*nats.Msg, error) {
	for {
		if m, err := d.left.NextMsg(5 * time.Second); err != nil || m.Subject != "left.none" {
			return m, err
		}
	}
}
