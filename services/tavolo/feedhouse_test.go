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

// feedTestServer is a server with the example minutes and an open session, and its operator.
type feedTestServer struct {
	t    *testing.T
	plan node.Options
	h    *node.Node
	room *bench.Room
	url  string
}

func startFeedTestServer(t *testing.T) *feedTestServer {
	t.Helper()
	f := startServer(t, node.Options{FeedsNATS: "127.0.0.1:0", Loopback: true})

	room, err := bench.OpenRoom(t.Context(), benchNode{f.h})
	if err != nil {
		t.Fatal(err)
	}

	f.room = room
	return f
}

// startServer starts all services. The options need no folder and no logger.
func startServer(t *testing.T, options node.Options) *feedTestServer {
	t.Helper()
	options.Dir = cmp.Or(options.Dir, t.TempDir())
	options.Logger = cmp.Or(options.Logger, slog.New(slog.DiscardHandler))
	options.Services, options.Listen = node.AllServices, "127.0.0.1:0"

	f := &feedTestServer{t: t, plan: options}
	f.open()
	t.Cleanup(f.stop)
	return f
}

func (f *feedTestServer) open() {
	f.t.Helper()
	h, err := startNode(context.Background(), f.plan)
	if err != nil {
		f.t.Fatal(err)
	}

	f.h, f.url = h, "http://"+h.Gateway.Addr()
	if f.room != nil {
		if f.room.Ledger, err = h.Dial(bus.Operator); err != nil {
			f.t.Fatal(err)
		}
	}
}

func (f *feedTestServer) stop() {
	if f.h == nil {
		return
	}
	if err := f.h.Close(); err != nil {
		f.t.Errorf("close node: %v", err)
	}
	f.h = nil
}

// browser returns a new device without cookies.
func (f *feedTestServer) browser() *browser {
	return (&testServer{t: f.t, node: f.h, dir: f.plan.Dir}).browser()
}

// operator returns a device with the operator's token.
func (f *feedTestServer) operator() *browser { return f.browser().h.operator() }

func (f *feedTestServer) operatorToken() string { return mustReadToken(f.t, f.plan.Dir) }

// call calls a procedure of the API as the operator, in JSON.
func (f *feedTestServer) call(procedure, body string, into any) {
	f.t.Helper()

	answer, data := mustSend(f.t, operatorClient(f.t, f.plan.Dir), http.MethodPost, f.url+procedure, body)
	if err := json.Unmarshal(data, into); err != nil || answer.StatusCode != http.StatusOK {
		f.t.Fatalf("%s = %s, %s, %v; want 200", procedure, answer.Status, data, err)
	}
}

// importMinutes records a minutes file.
func (f *feedTestServer) importMinutes(file []byte) {
	f.t.Helper()

	nc, err := f.h.Dial(bus.Operator)
	if err == nil {
		request := &apiv1.ImportMinutesRequest{Name: "m.yaml", File: file}
		_, err = importer.Importer{Conn: nc}.ImportUpload(f.t.Context(), request, importer.PermitAll)
	}
	if err != nil {
		f.t.Fatalf("import: %v in\n%s", err, file)
	}
}

type subscribed struct {
	Subscription struct{ ID string }
	Token        string
}

func (f *feedTestServer) subscribe(scope string) (s subscribed) {
	f.t.Helper()
	f.call(apiv1connect.FeedServiceCreateSubscriptionProcedure, `{"label":"Associazione","scope":`+scope+`}`, &s)
	return s
}

func (f *feedTestServer) publish(public bool) {
	f.t.Helper()
	f.do(&commandv1.SetPublication{Workspace: f.room.Workspace, Initiative: "csm-orari", Public: public})
}

// do records commands without the gateway.
func (f *feedTestServer) do(commands ...proto.Message) {
	f.t.Helper()
	for _, c := range commands {
		if _, err := f.room.Send(context.Background(), commandv1.NewCommand(c)); err != nil {
			f.t.Fatal(err)
		}
	}
}

// decide opens and closes a vote, which adds one entry to the feeds.
func (f *feedTestServer) decide() {
	f.t.Helper()

	r := f.room
	r.Votes++
	id := r.Session + ":d" + strconv.Itoa(r.Votes)
	var electors []*eventv1.Elector

	for _, p := range r.People {
		electors = append(electors, bindingElector(p))
	}

	f.do(&commandv1.PoseDecision{
		Workspace: r.Workspace, Decision: id, Item: r.Item, Question: clearText("Tenere aperta la porta?"),
	},
		&commandv1.OpenVoting{
			Workspace: r.Workspace, Decision: id, Electors: electors,
		},
		&commandv1.CloseVoting{
			Workspace: r.Workspace, Decision: id,
		})
}

func bindingElector(participant string) *eventv1.Elector {
	return &eventv1.Elector{
		Participant: participant, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1, Present: true,
	}
}

// get fetches a path with a token.
func (f *feedTestServer) get(token, path string, headers ...string) (*http.Response, []byte) {
	f.t.Helper()
	answer, data, err := fetch(f.t.Context(), f.url+path, token, headers...)
	if err != nil {
		f.t.Fatal(err)
	}
	return answer, data
}

func fetch(ctx context.Context, url, token string, headers ...string) (*http.Response, []byte, error) {
	if token != "" {
		headers = append(headers, "Authorization", "Bearer "+token)
	}
	return send(ctx, http.DefaultClient, http.MethodGet, url, "", headers...)
}

// numbered is a feed entry as readers receive it.
type numbered struct {
	N     string `json:"n"`
	Entry struct {
		ID, About, Kind, Decision string
	} `json:"entry"`
}

func (n numbered) number() uint64 { x, _ := strconv.ParseUint(n.N, 10, 64); return x }

type entriesPage struct {
	Entries    []json.RawMessage
	CompleteTo string
	More       bool
	Next       string
}

// all reads every entry, page by page, along the addresses in the pages.
func (f *feedTestServer) all(token string, limit int) (raw []string) {
	f.t.Helper()

	for path := fmt.Sprintf("/v1/feeds/entries?after=0&limit=%d", limit); ; {
		answer, data := f.get(token, path)
		var p entriesPage
		if err := json.Unmarshal(data, &p); err != nil || answer.StatusCode != http.StatusOK {
			f.t.Fatalf("%s = %s, %s, %v; want 200 with entries", path, answer.Status, data, err)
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

// await waits until a subscription has n entries.
func (f *feedTestServer) await(token string, n int) []string {
	f.t.Helper()
	var got []string
	for end := time.Now().Add(testTimeout); time.Now().Before(end); time.Sleep(pollPause) {
		if got = f.all(token, 500); len(got) >= n {
			return got
		}
	}

	f.t.Fatalf("the feed has %d entries, want %d", len(got), n)
	return nil
}
