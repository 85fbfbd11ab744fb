package main

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"net/http"
	"net/http/cookiejar"
	"path/filepath"
	"sync"
	"testing"

	"github.com/google/uuid"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/tavolo/internal/importer"
	"tavolo/services/tavolo/internal/node"
)

// testServer is a running server and its log output.
type testServer struct {
	t    *testing.T
	node *node.Node
	dir  string
	log  *bytes.Buffer
	mu   sync.Mutex
}

func (h *testServer) Write(p []byte) (int, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.log.Write(p)
}

// take returns what was logged since the last call.
func (h *testServer) take() string {
	h.mu.Lock()
	defer h.mu.Unlock()
	defer h.log.Reset()
	return h.log.String()
}

func startTestServer(t *testing.T, dir string) *testServer {
	t.Helper()
	h := &testServer{t: t, dir: dir, log: &bytes.Buffer{}}

	var err error
	if h.node, err = startNode(t.Context(), node.Options{
		Dir: dir, Services: node.AllServices, Listen: "127.0.0.1:0", Temporary: true,
		Logger: slog.New(slog.NewJSONHandler(h, nil)),
	}); err != nil {
		t.Fatal(err)
	}

	t.Cleanup(h.close)

	return h
}

func (h *testServer) close() {
	if err := h.node.Close(); err != nil {
		h.t.Error(err)
	}
}

// browser is the device of one person: it stores cookies, and sends the origin of the page.
type browser struct {
	h      *testServer
	client *http.Client
}

func (h *testServer) browser() *browser {
	jar, err := cookiejar.New(nil)
	if err != nil {
		h.t.Fatal(err)
	}
	return &browser{h: h, client: &http.Client{Jar: jar}}
}

// ask calls a method of the API. code is the error code of a refusal, or empty.
func (b *browser) ask(method string, req, answer proto.Message) (code string) {
	b.h.t.Helper()

	data, err := protojson.Marshal(req)
	if err != nil {
		b.h.t.Fatal(err)
	}

	base := "http://" + b.h.node.Gateway.Addr()
	r, err := http.NewRequestWithContext(b.h.t.Context(), http.MethodPost, base+"/tavolo.api.v1."+method, bytes.NewReader(data))
	if err != nil {
		b.h.t.Fatal(err)
	}

	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Origin", base)

	response, err := b.client.Do(r)
	if err != nil {
		b.h.t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()

	body, err := io.ReadAll(response.Body)
	if err != nil {
		b.h.t.Fatal(err)
	}

	if response.StatusCode != http.StatusOK {
		if response.Header.Get("Tavolo-Code") == "" {
			b.h.t.Fatalf("%s: %d %s", method, response.StatusCode, body)
		}
		return response.Header.Get("Tavolo-Code")
	}

	if err := protojson.Unmarshal(body, answer); err != nil {
		b.h.t.Fatalf("%s: %v in %s", method, err, body)
	}

	return ""
}

// do is ask for requests that must succeed.
func do[A any, PA interface {
	*A
	proto.Message
}](b *browser, method string, req proto.Message) PA {
	b.h.t.Helper()
	answer := PA(new(A))
	if code := b.ask(method, req, answer); code != "" {
		b.h.t.Fatalf("%s refused: %s", method, code)
	}
	return answer
}

const (
	dsm   = "dsm-esempio"
	orari = "csm-orari"
)

func newID() string { return uuid.Must(uuid.NewV7()).String() }

// inviteFirst creates the invitation of the first facilitator, as serve does.
func (h *testServer) inviteFirst() (secret string) {
	h.t.Helper()
	nc, err := h.node.Dial(bus.Operator)
	if err != nil {
		h.t.Fatal(err)
	}

	secret, hash := rpc.NewInvitation()
	var offered peoplev1.FirstResponse
	if err := bus.Request(h.t.Context(), nc, "people.first", &peoplev1.FirstRequest{Secret: hash}, &offered); err != nil || !offered.Needed {
		h.t.Fatal(err, "needed", offered.Needed)
	}

	return secret
}

// withExample returns a server with the example minutes, and the browser of its first facilitator, Giulia.
func withExample(t *testing.T) (*testServer, *browser) {
	t.Helper()
	h := startTestServer(t, filepath.Join(t.TempDir(), "data"))
	if err := recordExamples(t.Context(), h.node); err != nil {
		t.Fatal(err)
	}

	giulia := h.browser()
	do[apiv1.MeView](giulia, "AccountService/Enter", &apiv1.EnterRequest{
		Secret: h.inviteFirst(), Name: "Giulia", Id: newID(),
	})

	return h, giulia
}

func (b *browser) invite(grant apiv1.Grant) *apiv1.InvitationMade {
	b.h.t.Helper()
	return do[apiv1.InvitationMade](b, "AccountService/Invite", &apiv1.InviteRequest{Workspace: dsm, Initiative: orari, Grant: grant})
}

func (b *browser) enter(secret, name string) *apiv1.MeView {
	b.h.t.Helper()
	return do[apiv1.MeView](b, "AccountService/Enter", &apiv1.EnterRequest{Secret: secret, Name: name, Constituency: "user", Id: newID()})
}

func (b *browser) initiative() *apiv1.InitiativeView {
	b.h.t.Helper()
	return do[apiv1.InitiativeView](b, "InitiativeService/GetInitiative", &apiv1.GetInitiativeRequest{Workspace: dsm, Initiative: orari})
}

// find returns a participant of the view, or an empty one.
func find(view *apiv1.InitiativeView, participant string) *apiv1.ParticipantView {
	for _, p := range view.Participants {
		if p.Participant == participant {
			return p
		}
	}
	return &apiv1.ParticipantView{}
}

// seen waits until the views show a change. It has to poll, because entering returns no sequence.
func seen(t *testing.T, b *browser, what string, holds func(*apiv1.InitiativeView) bool) {
	t.Helper()
	for range 1000 {
		view := b.initiative()
		if holds(view) {
			return
		}
		do[apiv1.InitiativeView](b, "InitiativeService/GetInitiative", &apiv1.GetInitiativeRequest{Workspace: dsm, Initiative: orari, AtLeastSequence: view.Sequence})
	}

	t.Fatalf("never seen: %s", what)
}

// startNode starts a node with the version of the program.
func startNode(ctx context.Context, options node.Options) (*node.Node, error) {
	options.Version = version
	return node.Start(ctx, options)
}

var clearText = importer.ClearText
