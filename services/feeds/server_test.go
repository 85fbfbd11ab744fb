package feeds_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"go.uber.org/goleak"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call"
	"tavolo/pkg/bus/call/announce"
	"tavolo/pkg/bus/call/feedcall"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/feed"
	"tavolo/pkg/ops/outgoing"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/feeds"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// testServer runs the service on a real bus, with stubs for the views whose entries the test defines.
type testServer struct {
	t       testing.TB
	bus     *natsserver.Server
	service *feeds.Service
	dir     string
	views   *nats.Conn
	gateway *nats.Conn // the gateway's connection

	mu        sync.Mutex
	entries   map[string][]*feedv1.ReleasedEntry // by workspace
	viewsLost bool                               // the views are being rebuilt and have no entries
	closed    map[string]bool                    // workspaces whose initiative is not public
	lines     map[string]uint64                  // lines of history of every workspace
	hold      outgoing.Hold
	now       time.Time
}

func today() time.Time { return testclock.Noon.UTC().Truncate(24 * time.Hour) }

func newTestServer(t testing.TB) *testServer {
	t.Helper()

	server := &testServer{
		t: t, dir: filepath.Join(t.TempDir(), "feeds"), entries: map[string][]*feedv1.ReleasedEntry{},
		now: today().Add(12 * time.Hour),
	}

	var err error
	if server.bus, err = natsserver.Start(natsserver.Options{StoreDir: t.TempDir(), Temporary: true, Readers: "127.0.0.1:0"}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.bus.Shutdown)

	server.views, server.gateway = server.connect(bus.Views), server.connect(bus.Gateway)
	stop, err := bus.ServeEndpoints(server.views, bus.Views, "0.0.0",
		bus.Handle(query.FindEntries, server.findEntries), bus.Handle(query.PublicDecisions, publicDecisions),
		bus.Handle(query.PublicMeetings, noMeetings),
		bus.Handle(query.FeedEntries, server.feedEntries), bus.Handle(query.ListWorkspaces, server.listWorkspaces))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(stop)

	server.start()
	t.Cleanup(func() { server.stop() })

	return server
}

func (server *testServer) connect(service string) *nats.Conn {
	nc, err := server.bus.Connect(service)
	if err != nil {
		server.t.Fatal(err)
	}
	return nc
}

func (server *testServer) start() {
	server.t.Helper()
	var err error
	server.service, err = feeds.Start(context.Background(), feeds.Options{
		Conn: server.connect(bus.Feeds), ExternalConn: server.connect(bus.Herald), IssuerSeed: server.bus.Password(bus.Issuer), Dir: server.dir,
		PublicURL: "https://tavolo.example.it", Loopback: true, Clock: server.clock, Hold: server.hold,
		Retry: func(int) time.Duration { return 0 }, Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		server.t.Fatal(err)
	}
}

func (server *testServer) stop() {
	if server.service != nil {
		if err := server.service.Stop(); err != nil {
			server.t.Errorf("Stop = %v, want nil", err)
		}
		server.service = nil
	}
}

func (server *testServer) clock() time.Time {
	server.mu.Lock()
	defer server.mu.Unlock()
	return server.now
}

func (server *testServer) advanceClock(d time.Duration) {
	server.mu.Lock()
	defer server.mu.Unlock()
	server.now = server.now.Add(d)
}

func (server *testServer) release(ws string, sequences ...uint64) {
	server.mu.Lock()
	for _, seq := range sequences {
		entry := &feedv1.Entry{
			Id: feed.ID(ws, seq), About: feed.ID(ws, seq), Kind: feedv1.EntryKind_ENTRY_KIND_RECORDED, Sequence: seq,
			Workspace: ws, Initiative: "i", Decision: "i:s:d",
			RecordedAt: timestamppb.New(server.now),
		}
		released := &feedv1.ReleasedEntry{Released: seq, Entry: entry, Outcome: eventv1.Outcome_OUTCOME_ADOPTED}
		server.entries[ws] = append(server.entries[ws], released)
	}
	server.mu.Unlock()

	if err := server.views.Publish(announce.Changed(ws, "i"), nil); err != nil {
		server.t.Fatal(err)
	}
}

func (server *testServer) setViewsLost(lost bool) {
	server.mu.Lock()
	defer server.mu.Unlock()
	server.viewsLost = lost
}

// setClosed closes the initiative of a workspace, or makes it public again, without an announcement.
func (server *testServer) setClosed(ws string, closed bool) {
	server.mu.Lock()
	defer server.mu.Unlock()
	server.closed = map[string]bool{ws: closed}
}

func (server *testServer) feedEntries(_ context.Context, request *feedv1.FeedEntriesRequest) (*feedv1.FeedEntriesResponse, error) {
	server.mu.Lock()
	defer server.mu.Unlock()

	response := &feedv1.FeedEntriesResponse{Lines: server.lines}
	listsAll := len(request.Sequences)+len(request.Cached) == 0
	for _, released := range server.entries[request.Workspace] {
		released = proto.CloneOf(released)
		released.Withheld = server.closed[request.Workspace]
		seq := released.Entry.Sequence

		isAfterCursor := released.Released > request.AfterReleased ||
			released.Released == request.AfterReleased && seq > request.AfterSequence
		isRequested := slices.Contains(request.Sequences, seq) && !server.viewsLost ||
			slices.Contains(request.Cached, seq) && released.Withheld
		if listsAll && isAfterCursor && len(response.Entries) < int(request.Limit) || isRequested {
			response.Entries = append(response.Entries, released)
		}
	}

	return response, nil
}

// findEntries finds entries only if the filter names their group.
func (server *testServer) findEntries(_ context.Context, request *feedv1.FindEntriesRequest) (*feedv1.FindEntriesResponse, error) {
	server.mu.Lock()
	defer server.mu.Unlock()

	response := &feedv1.FindEntriesResponse{}
	for _, released := range server.entries[request.Filter.Workspace] {
		if request.Filter.Initiative == "i" && released.Entry.Sequence <= request.UpToSequence {
			response.Sequences = append(response.Sequences, released.Entry.Sequence)
		}
	}
	return response, nil
}

// publicDecisions returns one decision, whose id is the label and the part that the request selects.
func publicDecisions(_ context.Context, request *apiv1.PublicDecisionsRequest) (*apiv1.ListGroupDecisionsResponse, error) {
	row := &apiv1.GroupDecision{Decision: &apiv1.DecisionSummary{Id: request.Label + "/" + request.Part}}
	return &apiv1.ListGroupDecisionsResponse{Decisions: []*apiv1.GroupDecision{row}}, nil
}

func noMeetings(context.Context, *apiv1.PublicMeetingsRequest) (*apiv1.PublicMeetingsResponse, error) {
	return &apiv1.PublicMeetingsResponse{}, nil
}

func (server *testServer) listWorkspaces(context.Context, *apiv1.ListWorkspacesRequest) (*apiv1.ListWorkspacesResponse, error) {
	server.mu.Lock()
	defer server.mu.Unlock()
	response := &apiv1.ListWorkspacesResponse{}
	for ws := range server.entries {
		groups := []*apiv1.InitiativeSummary{{Id: "i", Public: !server.closed[ws]}}
		response.Workspaces = append(response.Workspaces, &apiv1.WorkspaceView{Id: ws, Initiatives: groups})
	}
	return response, nil
}

func send[Req, Resp proto.Message](server *testServer, method call.Method[Req, Resp], request Req) (Resp, error) {
	return bus.Call(context.Background(), server.gateway, method, request)
}

func mustSend[Req, Resp proto.Message](server *testServer, method call.Method[Req, Resp], request Req) Resp {
	server.t.Helper()
	return must[Resp](server.t)(send(server, method, request))
}

func wantRefusal[Resp proto.Message](server *testServer, method call.Method[*feedv1.WebhookActRequest, Resp], id, code string) {
	server.t.Helper()
	_, err := send(server, method, &feedv1.WebhookActRequest{Webhook: id})
	wantCode(server.t, err, code)
}

func must[A any](t testing.TB) func(a A, err error) A {
	return func(a A, err error) A {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return a
	}
}

func hash(token string) []byte {
	sum := sha256.Sum256([]byte(token))
	return sum[:]
}

func (server *testServer) subscribe(token string, scope *feedv1.FeedScope) *feedv1.Subscription {
	server.t.Helper()
	return mustSend(server, feedcall.Subscribe, &feedv1.SubscribeRequest{Token: hash(token), Scope: scope, Label: "Associazione"})
}

func (server *testServer) pull(token string, after uint64, limit uint32) *feedv1.PullResponse {
	server.t.Helper()
	return mustSend(server, feedcall.Pull, &feedv1.PullRequest{
		Token: hash(token), After: after, Limit: limit,
	})
}

func (server *testServer) webhook(subscription string) *feedv1.Webhook {
	server.t.Helper()
	response := mustSend(server, feedcall.ListSubscriptions, &feedv1.SubscriptionsRequest{Id: subscription})
	return response.Subscriptions[0].Webhooks[0]
}

// receiver is a webhook endpoint that responds as the test defines and records what arrives.
type receiver struct {
	*httptest.Server
	mu       sync.Mutex
	respond  func(id string) int
	attempts []string // ids, each with the status of the response
}

func newReceiver(t *testing.T, respond func(id string) int) *receiver {
	r := &receiver{respond: respond}
	r.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		r.mu.Lock()
		defer r.mu.Unlock()
		id := req.Header.Get("webhook-id")
		status := r.respond(id)
		r.attempts = append(r.attempts, fmt.Sprintf("%s %d", id, status))
		if status >= 300 && status < 400 {
			w.Header().Set("Location", r.URL+"/elsewhere")
		}
		w.WriteHeader(status)
	}))
	t.Cleanup(r.Close)

	return r
}

func (r *receiver) setResponse(respond func(id string) int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.respond = respond
}

func (r *receiver) allAttempts() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.attempts)
}

func (r *receiver) acceptedIDs() (ids []string) {
	for _, attempt := range r.allAttempts() {
		if id, ok := strings.CutSuffix(attempt, " 204"); ok {
			ids = append(ids, id)
		}
	}
	return ids
}

func eventually(t testing.TB, what string, condition func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !condition(); time.Sleep(2 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting for: %s", what)
		}
	}
}

func wantCode(t testing.TB, err error, want string) {
	t.Helper()
	if decider.CodeOf(err) != want {
		t.Errorf("error = %v, want %s", err, want)
	}
}
