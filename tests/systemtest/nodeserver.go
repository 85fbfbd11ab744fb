package systemtest

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"

	"tavolo/cmd/tavolo/bench"
	"tavolo/cmd/tavolo/bench/benchhost"
	"tavolo/cmd/tavolo/importer"
	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	// TestTimeout is a timeout that no machine reaches. No test measures it.
	TestTimeout = 2 * time.Minute
	// PollPause is the pause between two requests of a polling reader: a token allows five requests a second.
	PollPause = 300 * time.Millisecond
)

// NodeServer is a server with the example minutes and an open session, and its operator.
type NodeServer struct {
	T       *testing.T
	Options node.Options
	Node    *node.Node
	Room    *bench.Meeting
	URL     string

	operator *nats.Conn
}

func StartWithRoom(t *testing.T) *NodeServer {
	t.Helper()
	server := StartServer(t, node.Options{FeedsNATS: "127.0.0.1:0", AllowLoopback: true})

	room, err := bench.OpenExampleMeeting(t.Context(), benchhost.Node{Node: server.Node})
	if err != nil {
		t.Fatal(err)
	}

	server.Room = room
	server.AwaitViews()
	return server
}

// StartServer starts all services. The options need no folder and no logger.
func StartServer(t *testing.T, options node.Options) *NodeServer {
	t.Helper()
	if options.Dir == "" {
		options.Dir = t.TempDir()
		putEmptyReserve(t, options.Dir)
	}
	options.Logger = cmp.Or(options.Logger, slog.New(slog.DiscardHandler))
	options.Services, options.Listen = node.AllServices, "127.0.0.1:0"

	server := &NodeServer{T: t, Options: options}
	server.Start()
	t.Cleanup(server.Stop)
	return server
}

func (srv *NodeServer) Start() {
	srv.T.Helper()
	started, err := StartNode(context.Background(), srv.Options)
	if err != nil {
		srv.T.Fatal(err)
	}

	srv.Node, srv.URL = started, "http://"+started.Gateway.Addr()
	srv.operator = dialOperator(srv.T, started)
	if srv.Room != nil {
		srv.Room.Conn = srv.operator
	}
}

// AwaitViews waits until the views have everything that is recorded.
func (srv *NodeServer) AwaitViews() {
	srv.T.Helper()
	if srv.Node == nil { // the services run in other processes
		MustCall(srv.T, OperatorClient(srv.T, srv.Options.Dir), srv.URL,
			&apiv1.ListYearsRequest{Period: &apiv1.EvidencePeriod{CaughtUp: true}}, &apiv1.ListYearsResponse{})
		return
	}
	awaitViews(srv.T, srv.operator, "")
}

// ImportBaseline returns the JSON with which an import compares a file about a meeting of Orari. It has an erased name
// until its keys are destroyed, a moment after the group shows the person as erased.
func (srv *NodeServer) ImportBaseline(localSession string) string {
	srv.T.Helper()
	request := &apiv1.RecordedRequest{Workspace: DSM, Initiative: Orari, Session: localSession}
	response, err := bus.Call(audience.ForProgram(srv.T.Context()), srv.operator, query.Recorded, request)
	if err != nil {
		srv.T.Fatal(err)
	}
	return string(response.Recorded)
}

func (srv *NodeServer) Stop() {
	if srv.Node == nil {
		return
	}
	if err := srv.Node.Close(); err != nil {
		srv.T.Errorf("close node: %v", err)
	}
	srv.Node = nil
}

// Browser returns a new device without cookies.
func (srv *NodeServer) Browser() *Browser {
	return (&TestServer{T: srv.T, Node: srv.Node, Dir: srv.Options.Dir, operator: srv.operator}).Browser()
}

// Operator returns a device with the operator's token.
func (srv *NodeServer) Operator() *Browser { return srv.Browser().Server.Operator() }

func (srv *NodeServer) OperatorToken() string { return MustReadToken(srv.T, srv.Options.Dir) }

// CallJSON calls a procedure of the API as the operator, in JSON.
func (srv *NodeServer) CallJSON(procedure, body string, result any) {
	srv.T.Helper()

	response, data := MustSend(srv.T, OperatorClient(srv.T, srv.Options.Dir), http.MethodPost, srv.URL+procedure, body)
	if err := json.Unmarshal(data, result); err != nil || response.StatusCode != http.StatusOK {
		srv.T.Fatalf("%s = %s, %s, %v; want 200", procedure, response.Status, data, err)
	}
	srv.AwaitViews()
}

// ImportMinutes records a minutes file.
func (srv *NodeServer) ImportMinutes(file []byte) {
	srv.T.Helper()

	request := &apiv1.ImportMinutesRequest{Name: "m.yaml", File: file}
	if _, err := (importer.Importer{Conn: srv.operator}).ImportUpload(srv.T.Context(), request, importer.PermitAll); err != nil {
		srv.T.Fatalf("import: %v in\n%s", err, file)
	}
	srv.AwaitViews()
}

type Subscription struct {
	Subscription struct{ ID string }
	Token        string
}

func (srv *NodeServer) Subscribe(scope string) (s Subscription) {
	srv.T.Helper()
	srv.CallJSON(apipath.FeedServiceCreateSubscription, `{"label":"Associazione","scope":`+scope+`}`, &s)
	return s
}

func (srv *NodeServer) Publish(public bool) {
	srv.T.Helper()
	srv.Record(&commandv1.SetPublication{Workspace: srv.Room.Workspace, Initiative: "csm-orari", Public: public, WithPast: true})
}

// Record records commands without the gateway.
func (srv *NodeServer) Record(commands ...proto.Message) {
	srv.T.Helper()
	for _, c := range commands {
		if _, err := srv.Room.Send(context.Background(), commandv1.NewCommand(c)); err != nil {
			srv.T.Fatal(err)
		}
	}
	awaitViews(srv.T, srv.operator, srv.Room.Workspace)
}

// Decide opens and closes a vote, which adds one entry to the feeds.
func (srv *NodeServer) Decide() {
	srv.T.Helper()

	room := srv.Room
	room.VoteCount++
	id := room.Session + ":d" + strconv.Itoa(room.VoteCount)
	var electors []*eventv1.Elector

	for _, p := range room.People {
		electors = append(electors, BindingElector(p))
	}

	srv.Record(&commandv1.PoseDecision{
		Workspace: room.Workspace, Decision: id, Item: room.Item, Question: ClearText("Tenere aperta la porta?"),
	},
		&commandv1.OpenVoting{
			Workspace: room.Workspace, Decision: id, Electors: electors,
		},
		&commandv1.CloseVoting{
			Workspace: room.Workspace, Decision: id,
		})
}

func BindingElector(participant string) *eventv1.Elector {
	return &eventv1.Elector{
		Participant: participant, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1, Present: true,
	}
}

// Get fetches a path with a token.
func (srv *NodeServer) Get(token, path string, headers ...string) (*http.Response, []byte) {
	srv.T.Helper()
	response, data, err := Fetch(srv.T.Context(), srv.URL+path, token, headers...)
	if err != nil {
		srv.T.Fatal(err)
	}
	return response, data
}

func Fetch(ctx context.Context, url, token string, headers ...string) (*http.Response, []byte, error) {
	if token != "" {
		headers = append(headers, "Authorization", "Bearer "+token)
	}
	return Send(ctx, http.DefaultClient, http.MethodGet, url, "", headers...)
}

// FeedEntry is a feed entry as readers receive it.
type FeedEntry struct {
	N     string `json:"n"`
	Entry struct {
		ID, About, Kind, Decision string
	} `json:"entry"`
}

func (n FeedEntry) Number() uint64 { x, _ := strconv.ParseUint(n.N, 10, 64); return x }

type EntriesPage struct {
	Entries    []json.RawMessage
	CompleteTo string
	More       bool
	Next       string
}

// AllEntries reads every entry, page by page, along the addresses in the pages.
func (srv *NodeServer) AllEntries(token string, limit int) (raw []string) {
	srv.T.Helper()

	for path := fmt.Sprintf("/v1/feeds/entries?after=0&limit=%d", limit); ; {
		response, data := srv.Get(token, path)
		var p EntriesPage
		if err := json.Unmarshal(data, &p); err != nil || response.StatusCode != http.StatusOK {
			srv.T.Fatalf("%s = %s, %s, %v; want 200 with entries", path, response.Status, data, err)
		}

		for _, e := range p.Entries {
			raw = append(raw, string(e))
		}

		if !p.More {
			return raw
		}

		path = strings.TrimPrefix(p.Next, srv.URL)
	}
}

// AwaitEntries waits until a subscription has n entries.
func (srv *NodeServer) AwaitEntries(token string, n int) []string {
	srv.T.Helper()
	var got []string
	for end := time.Now().Add(TestTimeout); time.Now().Before(end); time.Sleep(PollPause) {
		if got = srv.AllEntries(token, 500); len(got) >= n {
			return got
		}
	}

	srv.T.Fatalf("the feed has %d entries, want %d", len(got), n)
	return nil
}

// AwaitAnswerCounts waits until the answers about earlier agreements are counted, which the opening of a meeting sets off.
func (srv *NodeServer) AwaitAnswerCounts(workspace, session string) {
	srv.T.Helper()
	Until(srv.T, "the answers are counted", func() bool {
		srv.AwaitViews()
		due, err := bus.Call(srv.T.Context(), srv.operator, query.DueAnswerCounts,
			&apiv1.DueAnswerCountsRequest{Workspace: workspace, Session: session})
		if err != nil {
			srv.T.Fatal(err)
		}
		return len(due.Counts) == 0
	})
}
