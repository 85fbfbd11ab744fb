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
	room    *bench.Room
	url     string
}

func startWithRoom(t *testing.T) *nodeServer {
	t.Helper()
	server := startServer(t, node.Options{FeedsNATS: "127.0.0.1:0", Loopback: true})

	room, err := bench.OpenRoom(t.Context(), benchNode{server.node})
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

func (f *nodeServer) start() {
	f.t.Helper()
	started, err := startNode(context.Background(), f.options)
	if err != nil {
		f.t.Fatal(err)
	}

	f.node, f.url = started, "http://"+started.Gateway.Addr()
	if f.room != nil {
		if f.room.Ledger, err = started.Dial(bus.Operator); err != nil {
			f.t.Fatal(err)
		}
	}
}

func (f *nodeServer) stop() {
	if f.node == nil {
		return
	}
	if err := f.node.Close(); err != nil {
		f.t.Errorf("close node: %v", err)
	}
	f.node = nil
}

// browser returns a new device without cookies.
func (f *nodeServer) browser() *browser {
	return (&testServer{t: f.t, node: f.node, dir: f.options.Dir}).browser()
}

// operator returns a device with the operator's token.
func (f *nodeServer) operator() *browser { return f.browser().server.operator() }

func (f *nodeServer) operatorToken() string { return mustReadToken(f.t, f.options.Dir) }

// callJSON calls a procedure of the API as the operator, in JSON.
func (f *nodeServer) callJSON(procedure, body string, result any) {
	f.t.Helper()

	response, data := mustSend(f.t, operatorClient(f.t, f.options.Dir), http.MethodPost, f.url+procedure, body)
	if err := json.Unmarshal(data, result); err != nil || response.StatusCode != http.StatusOK {
		f.t.Fatalf("%s = %s, %s, %v; want 200", procedure, response.Status, data, err)
	}
}

// importMinutes records a minutes file.
func (f *nodeServer) importMinutes(file []byte) {
	f.t.Helper()

	nc, err := f.node.Dial(bus.Operator)
	if err == nil {
		request := &apiv1.ImportMinutesRequest{Name: "m.yaml", File: file}
		_, err = importer.Importer{Conn: nc}.ImportUpload(f.t.Context(), request, importer.PermitAll)
	}
	if err != nil {
		f.t.Fatalf("import: %v in\n%s", err, file)
	}
}

type subscription struct {
	Subscription struct{ ID string }
	Token        string
}

func (f *nodeServer) subscribe(scope string) (s subscription) {
	f.t.Helper()
	f.callJSON(apiv1connect.FeedServiceCreateSubscriptionProcedure, `{"label":"Associazione","scope":`+scope+`}`, &s)
	return s
}

func (f *nodeServer) publish(public bool) {
	f.t.Helper()
	f.record(&commandv1.SetPublication{Workspace: f.room.Workspace, Initiative: "csm-orari", Public: public})
}

// record records commands without the gateway.
func (f *nodeServer) record(commands ...proto.Message) {
	f.t.Helper()
	for _, c := range commands {
		if _, err := f.room.Send(context.Background(), commandv1.NewCommand(c)); err != nil {
			f.t.Fatal(err)
		}
	}
}

// decide opens and closes a vote, which adds one entry to the feeds.
func (f *nodeServer) decide() {
	f.t.Helper()

	room := f.room
	room.Votes++
	id := room.Session + ":d" + strconv.Itoa(room.Votes)
	var electors []*eventv1.Elector

	for _, p := range room.People {
		electors = append(electors, bindingElector(p))
	}

	f.record(&commandv1.PoseDecision{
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
func (f *nodeServer) get(token, path string, headers ...string) (*http.Response, []byte) {
	f.t.Helper()
	response, data, err := fetch(f.t.Context(), f.url+path, token, headers...)
	if err != nil {
		f.t.Fatal(err)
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
func (f *nodeServer) allEntries(token string, limit int) (raw []string) {
	f.t.Helper()

	for path := fmt.Sprintf("/v1/feeds/entries?after=0&limit=%d", limit); ; {
		response, data := f.get(token, path)
		var p entriesPage
		if err := json.Unmarshal(data, &p); err != nil || response.StatusCode != http.StatusOK {
			f.t.Fatalf("%s = %s, %s, %v; want 200 with entries", path, response.Status, data, err)
		}

		for _, e := range p.Entries {
			raw = append(raw, string(e))
		}

		if !p.More {
			return raw
		}

		path = strings.TrimPrefix(p.Next, f.url)
	}
}

// awaitEntries waits until a subscription has n entries.
func (f *nodeServer) awaitEntries(token string, n int) []string {
	f.t.Helper()
	var got []string
	for end := time.Now().Add(testTimeout); time.Now().Before(end); time.Sleep(pollPause) {
		if got = f.allEntries(token, 500); len(got) >= n {
			return got
		}
	}

	f.t.Fatalf("the feed has %d entries, want %d", len(got), n)
	return nil
}
