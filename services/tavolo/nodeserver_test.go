package main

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

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/proto/tavolo/api/v1/apiv1connect"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/tavolo/bench"
	"tavolo/services/tavolo/internal/importer"
	"tavolo/services/tavolo/internal/node"
)

// A server with feeds, and functions to follow them, for the tests of all delivery channels.

const (
	// testTimeout is a timeout that no machine reaches. No test measures it.
	testTimeout = 2 * time.Minute
	// pollPause is the pause between two requests of a polling reader: a token allows five requests a second.
	pollPause = 300 * time.Millisecond
)

// nodeServer is a server with the example minutes and an open session, and its operator.
type nodeServer struct {
	t       *testing.T
	options node.Options
	node    *node.Node
	room    *bench.Meeting
	url     string
}

func startWithRoom(t *testing.T) *nodeServer {
	t.Helper()
	server := startServer(t, node.Options{FeedsNATS: "127.0.0.1:0", AllowLoopback: true})

	room, err := bench.OpenExampleMeeting(t.Context(), benchNode{server.node})
	if err != nil {
		t.Fatal(err)
	}

	server.room = room
	return server
}

// startServer starts all services. The options need no folder and no logger.
func startServer(t *testing.T, options node.Options) *nodeServer {
	t.Helper()
	options.Dir = cmp.Or(options.Dir, t.TempDir())
	options.Logger = cmp.Or(options.Logger, slog.New(slog.DiscardHandler))
	options.Services, options.Listen = node.AllServices, "127.0.0.1:0"

	server := &nodeServer{t: t, options: options}
	server.start()
	t.Cleanup(server.stop)
	return server
}

func (srv *nodeServer) start() {
	srv.t.Helper()
	started, err := startNode(context.Background(), srv.options)
	if err != nil {
		srv.t.Fatal(err)
	}

	srv.node, srv.url = started, "http://"+started.Gateway.Addr()
	if srv.room != nil {
		if srv.room.Conn, err = started.Dial(bus.Operator); err != nil {
			srv.t.Fatal(err)
		}
	}
}

func (srv *nodeServer) stop() {
	if srv.node == nil {
		return
	}
	if err := srv.node.Close(); err != nil {
		srv.t.Errorf("close node: %v", err)
	}
	srv.node = nil
}

// browser returns a new device without cookies.
func (srv *nodeServer) browser() *browser {
	return (&testServer{t: srv.t, node: srv.node, dir: srv.options.Dir}).browser()
}

// operator returns a device with the operator's token.
func (srv *nodeServer) operator() *browser { return srv.browser().server.operator() }

func (srv *nodeServer) operatorToken() string { return mustReadToken(srv.t, srv.options.Dir) }

// callJSON calls a procedure of the API as the operator, in JSON.
func (srv *nodeServer) callJSON(procedure, body string, result any) {
	srv.t.Helper()

	response, data := mustSend(srv.t, operatorClient(srv.t, srv.options.Dir), http.MethodPost, srv.url+procedure, body)
	if err := json.Unmarshal(data, result); err != nil || response.StatusCode != http.StatusOK {
		srv.t.Fatalf("%s = %s, %s, %v; want 200", procedure, response.Status, data, err)
	}
}

// importMinutes records a minutes file.
func (srv *nodeServer) importMinutes(file []byte) {
	srv.t.Helper()

	nc, err := srv.node.Dial(bus.Operator)
	if err == nil {
		request := &apiv1.ImportMinutesRequest{Name: "m.yaml", File: file}
		_, err = importer.Importer{Conn: nc}.ImportUpload(srv.t.Context(), request, importer.PermitAll)
	}
	if err != nil {
		srv.t.Fatalf("import: %v in\n%s", err, file)
	}
}

type subscription struct {
	Subscription struct{ ID string }
	Token        string
}

func (srv *nodeServer) subscribe(scope string) (s subscription) {
	srv.t.Helper()
	srv.callJSON(apiv1connect.FeedServiceCreateSubscriptionProcedure, `{"label":"Associazione","scope":`+scope+`}`, &s)
	return s
}

func (srv *nodeServer) publish(public bool) {
	srv.t.Helper()
	srv.record(&commandv1.SetPublication{Workspace: srv.room.Workspace, Initiative: "csm-orari", Public: public})
}

// record records commands without the gateway.
func (srv *nodeServer) record(commands ...proto.Message) {
	srv.t.Helper()
	for _, c := range commands {
		if _, err := srv.room.Send(context.Background(), commandv1.NewCommand(c)); err != nil {
			srv.t.Fatal(err)
		}
	}
}

// decide opens and closes a vote, which adds one entry to the feeds.
func (srv *nodeServer) decide() {
	srv.t.Helper()

	room := srv.room
	room.VoteCount++
	id := room.Session + ":d" + strconv.Itoa(room.VoteCount)
	var electors []*eventv1.Elector

	for _, p := range room.People {
		electors = append(electors, bindingElector(p))
	}

	srv.record(&commandv1.PoseDecision{
		Workspace: room.Workspace, Decision: id, Item: room.Item, Question: clearText("Tenere aperta la porta?"),
	},
		&commandv1.OpenVoting{
			Workspace: room.Workspace, Decision: id, Electors: electors,
		},
		&commandv1.CloseVoting{
			Workspace: room.Workspace, Decision: id,
		})
}

func bindingElector(participant string) *eventv1.Elector {
	return &eventv1.Elector{
		Participant: participant, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1, Present: true,
	}
}

// get fetches a path with a token.
func (srv *nodeServer) get(token, path string, headers ...string) (*http.Response, []byte) {
	srv.t.Helper()
	response, data, err := fetch(srv.t.Context(), srv.url+path, token, headers...)
	if err != nil {
		srv.t.Fatal(err)
	}
	return response, data
}

func fetch(ctx context.Context, url, token string, headers ...string) (*http.Response, []byte, error) {
	if token != "" {
		headers = append(headers, "Authorization", "Bearer "+token)
	}
	return send(ctx, http.DefaultClient, http.MethodGet, url, "", headers...)
}

// feedEntry is a feed entry as readers receive it.
type feedEntry struct {
	N     string `json:"n"`
	Entry struct {
		ID, About, Kind, Decision string
	} `json:"entry"`
}

func (n feedEntry) number() uint64 { x, _ := strconv.ParseUint(n.N, 10, 64); return x }

type entriesPage struct {
	Entries    []json.RawMessage
	CompleteTo string
	More       bool
	Next       string
}

// allEntries reads every entry, page by page, along the addresses in the pages.
func (srv *nodeServer) allEntries(token string, limit int) (raw []string) {
	srv.t.Helper()

	for path := fmt.Sprintf("/v1/feeds/entries?after=0&limit=%d", limit); ; {
		response, data := srv.get(token, path)
		var p entriesPage
		if err := json.Unmarshal(data, &p); err != nil || response.StatusCode != http.StatusOK {
			srv.t.Fatalf("%s = %s, %s, %v; want 200 with entries", path, response.Status, data, err)
		}

		for _, e := range p.Entries {
			raw = append(raw, string(e))
		}

		if !p.More {
			return raw
		}

		path = strings.TrimPrefix(p.Next, srv.url)
	}
}

// awaitEntries waits until a subscription has n entries.
func (srv *nodeServer) awaitEntries(token string, n int) []string {
	srv.t.Helper()
	var got []string
	for end := time.Now().Add(testTimeout); time.Now().Before(end); time.Sleep(pollPause) {
		if got = srv.allEntries(token, 500); len(got) >= n {
			return got
		}
	}

	srv.t.Fatalf("the feed has %d entries, want %d", len(got), n)
	return nil
}
