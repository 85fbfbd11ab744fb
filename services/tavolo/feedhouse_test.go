package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/tavolo/bench"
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
	f := &feedTestServer{t: t, plan: node.Options{
		Dir: t.TempDir(), Services: node.AllServices, Listen: "127.0.0.1:0", FeedsNATS: "127.0.0.1:0", Loopback: true,
		Logger: slog.New(slog.DiscardHandler),
	}}
	f.open()

	room, err := bench.OpenRoom(t.Context(), benchNode{f.h})
	if err != nil {
		t.Fatal(err)
	}

	f.room = room
	t.Cleanup(func() { f.stop() })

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
		if f.room.Ledger, err = h.Dial("operator"); err != nil {
			f.t.Fatal(err)
		}
	}
}

func (f *feedTestServer) stop() {
	if f.h == nil {
		return
	}
	if err := f.h.Close(); err != nil {
		f.t.Errorf("the house did not close: %v", err)
	}
	f.h = nil
}

// call calls a method of the API as the operator.
func (f *feedTestServer) call(method, body string, into any) {
	f.t.Helper()

	token, err := node.OperatorToken(f.plan.Dir)
	if err != nil {
		f.t.Fatal(err)
	}

	r, err := http.NewRequestWithContext(f.t.Context(), http.MethodPost, f.url+"/tavolo.api.v1."+method, strings.NewReader(body))
	if err != nil {
		f.t.Fatal(err)
	}

	r.Header.Set("Authorization", "Bearer "+token)
	r.Header.Set("Content-Type", "application/json")

	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		f.t.Fatal(err)
	}
	defer func() { _ = answer.Body.Close() }()

	data, err := io.ReadAll(answer.Body)
	if err != nil || answer.StatusCode != http.StatusOK {
		f.t.Fatalf("%s: %s %s %v", method, answer.Status, data, err)
	}

	if err := json.Unmarshal(data, into); err != nil {
		f.t.Fatal(err)
	}
}

type subscribed struct {
	Subscription struct{ ID string }
	Token        string
}

func (f *feedTestServer) subscribe(scope string) (s subscribed) {
	f.t.Helper()
	f.call("FeedService/CreateSubscription", `{"label":"Associazione","scope":`+scope+`}`, &s)
	return s
}

func (f *feedTestServer) publish(public bool) {
	f.t.Helper()
	f.do(&commandv1.Command{Of: &commandv1.Command_SetPublication{
		SetPublication: &commandv1.SetPublication{Workspace: f.room.Workspace, Initiative: "csm-orari", Public: public},
	}})
}

func (f *feedTestServer) do(commands ...*commandv1.Command) {
	f.t.Helper()
	for _, c := range commands {
		if _, err := f.room.Send(context.Background(), c); err != nil {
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
		electors = append(electors, &eventv1.Elector{Participant: p, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1, Present: true})
	}

	f.do(&commandv1.Command{Of: &commandv1.Command_PoseDecision{PoseDecision: &commandv1.PoseDecision{
		Workspace: r.Workspace, Decision: id, Item: r.Item, Question: clearText("Tenere aperta la porta?"),
	}}},
		&commandv1.Command{Of: &commandv1.Command_OpenVoting{OpenVoting: &commandv1.OpenVoting{
			Workspace: r.Workspace, Decision: id, Electors: electors,
		}}},
		&commandv1.Command{Of: &commandv1.Command_CloseVoting{CloseVoting: &commandv1.CloseVoting{
			Workspace: r.Workspace, Decision: id,
		}}})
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
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, nil, err
	}

	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}

	for p := range slices.Chunk(headers, 2) {
		r.Header.Set(p[0], p[1])
	}

	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		return nil, nil, err
	}
	defer func() { _ = answer.Body.Close() }()

	data, err := io.ReadAll(answer.Body)
	return answer, data, err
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
			f.t.Fatalf("%s: %s %s %v", path, answer.Status, data, err)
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

	f.t.Fatalf("%d entries, want %d", len(got), n)
	return nil
}
