package main

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/cookiejar"
	"path/filepath"
	"testing"

	"github.com/google/uuid"
	"google.golang.org/protobuf/proto"

	"tavolo/internal/call/peoplecall"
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
	log  *logBuffer
}

func startTestServer(t *testing.T, dir string) *testServer {
	t.Helper()
	h := &testServer{t: t, dir: dir, log: &logBuffer{}}

	var err error
	if h.node, err = startNode(t.Context(), node.Options{
		Dir: dir, Services: node.AllServices, Listen: "127.0.0.1:0", Temporary: true,
		Logger: slog.New(slog.NewJSONHandler(h.log, nil)),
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

func (h *testServer) url() string { return "http://" + h.node.Gateway.Addr() }

// operator returns a device with the operator's token.
func (h *testServer) operator() *browser { return &browser{h: h, client: operatorClient(h.t, h.dir)} }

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
func (b *browser) ask(req, answer proto.Message) (code string) {
	b.h.t.Helper()
	code, err := tryCall(b.client, b.h.url(), req, answer)
	if err != nil {
		b.h.t.Fatalf("%T: %v", req, err)
	}
	return code
}

// do is ask for requests that must succeed.
func do[A any, PA interface {
	*A
	proto.Message
}](b *browser, req proto.Message) PA {
	b.h.t.Helper()
	answer := PA(new(A))
	if code := b.ask(req, answer); code != "" {
		b.h.t.Fatalf("%T was refused with %s, want success", req, code)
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
	response, err := bus.Call(h.t.Context(), nc, peoplecall.InviteFirst, &peoplev1.FirstRequest{Secret: hash})
	if err != nil || !response.Needed {
		h.t.Fatalf("first invitation = %v, %v; want it to be needed", response, err)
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
	do[apiv1.MeView](giulia, &apiv1.EnterRequest{
		Secret: h.inviteFirst(), Name: "Giulia", Id: newID(),
	})

	return h, giulia
}

func (b *browser) invite(grant apiv1.Grant) *apiv1.InvitationMade {
	b.h.t.Helper()
	return do[apiv1.InvitationMade](b, &apiv1.InviteRequest{Workspace: dsm, Initiative: orari, Grant: grant})
}

func (b *browser) enter(secret, name string) *apiv1.MeView {
	b.h.t.Helper()
	return do[apiv1.MeView](b, &apiv1.EnterRequest{Secret: secret, Name: name, Constituency: "user", Id: newID()})
}

func (b *browser) initiative() *apiv1.InitiativeView {
	b.h.t.Helper()
	return do[apiv1.InitiativeView](b, &apiv1.GetInitiativeRequest{Workspace: dsm, Initiative: orari})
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
		do[apiv1.InitiativeView](b, &apiv1.GetInitiativeRequest{Workspace: dsm, Initiative: orari, AtLeastSequence: view.Sequence})
	}

	t.Fatalf("the views never showed %s", what)
}

// startNode starts a node with the version of the program.
func startNode(ctx context.Context, options node.Options) (*node.Node, error) {
	options.Version = version
	return node.Start(ctx, options)
}

var clearText = importer.ClearText
