package systemtest

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/cookiejar"
	"os"
	"path/filepath"
	"testing"
	"uuid"

	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"

	"tavolo/cmd/tavolo/bench/benchhost"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/importer"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/rpc"
)

// TestServer is a running server and its log output.
type TestServer struct {
	T    *testing.T
	Node *node.Node
	Dir  string
	Log  *LogBuffer

	operator *nats.Conn
}

func StartTestServer(t *testing.T, dir string) *TestServer {
	t.Helper()
	server := &TestServer{T: t, Dir: dir, Log: &LogBuffer{}}
	putEmptyReserve(t, dir)

	var err error
	if server.Node, err = StartNode(t.Context(), node.Options{
		Dir: dir, Services: node.AllServices, Listen: "127.0.0.1:0", Temporary: true,
		Logger: slog.New(slog.NewJSONHandler(server.Log, nil)),
	}); err != nil {
		t.Fatal(err)
	}

	t.Cleanup(server.Close)
	server.operator = dialOperator(t, server.Node)

	return server
}

// putEmptyReserve gives a data folder a reserve that takes no space, so that the server does not fill one with random
// bytes. tests/durability has servers with the real one.
func putEmptyReserve(t *testing.T, dir string) {
	t.Helper()
	if err := os.Truncate(WriteFile(t, filepath.Join(dir, datadir.ReserveFile), nil), datadir.ReserveBytes); err != nil {
		t.Fatal(err)
	}
}

func (srv *TestServer) Close() {
	if err := srv.Node.Close(); err != nil {
		srv.T.Error(err)
	}
}

func (srv *TestServer) URL() string { return "http://" + srv.Node.Gateway.Addr() }

// AwaitViews waits until the views have everything that is recorded.
func (srv *TestServer) AwaitViews() {
	srv.T.Helper()
	awaitViews(srv.T, srv.operator, "")
}

// Operator returns a device with the operator's token.
func (srv *TestServer) Operator() *Browser {
	return &Browser{Server: srv, Client: OperatorClient(srv.T, srv.Dir)}
}

// Browser is the device of one person: it stores cookies, and sends the origin of the page.
type Browser struct {
	Server *TestServer
	Client *http.Client

	skipsWait bool
}

// WithoutWaiting returns the same device for a test of lagging views: its changes return before the views have them.
func (b *Browser) WithoutWaiting() *Browser {
	return &Browser{Server: b.Server, Client: b.Client, skipsWait: true}
}

func (b *Browser) awaitViews(workspace string) {
	b.Server.T.Helper()
	if !b.skipsWait {
		awaitViews(b.Server.T, b.Server.operator, workspace)
	}
}

func (srv *TestServer) Browser() *Browser {
	jar, err := cookiejar.New(nil)
	if err != nil {
		srv.T.Fatal(err)
	}
	return &Browser{Server: srv, Client: &http.Client{Jar: jar}}
}

// Call calls a method of the API. code is the error code of a refusal, or empty. After a change it waits for the views,
// so that whatever the test reads next has that change.
func (b *Browser) Call(request, response proto.Message) (code string) {
	b.Server.T.Helper()
	code, err := TryCall(b.Client, b.Server.URL(), request, response)
	if err != nil {
		b.Server.T.Fatalf("call with %T: %v", request, err)
	}

	if !methodFor(request).ReadOnly() {
		b.awaitViews(workspaceOf(request, code))
	}
	return code
}

// workspaceOf returns "" for a refused request, whose workspace may not exist. A refusal can be recorded too.
func workspaceOf(request proto.Message, code string) string {
	if named, ok := request.(interface{ GetWorkspace() string }); ok && code == "" {
		return named.GetWorkspace()
	}
	return ""
}

// MustCallAs is Browser.Call for requests that must succeed.
func MustCallAs[A any, PA interface {
	*A
	proto.Message
}](b *Browser, request proto.Message) PA {
	b.Server.T.Helper()
	response := PA(new(A))
	if code := b.Call(request, response); code != "" {
		b.Server.T.Fatalf("%T was refused with %s, want success", request, code)
	}
	return response
}

const (
	DSM   = "dsm-esempio"
	Orari = "csm-orari"
)

func NewID() string { return uuid.NewV7().String() }

// InviteFirst creates the invitation of the first facilitator, as serve does.
func (srv *TestServer) InviteFirst() (secret string) {
	srv.T.Helper()
	nc, err := srv.Node.Dial(bus.Operator)
	if err != nil {
		srv.T.Fatal(err)
	}

	secret, hash := rpc.NewInvitation()
	response, err := bus.Call(srv.T.Context(), nc, peoplecall.InviteFirst, &peoplev1.FirstRequest{Secret: hash})
	if err != nil || !response.Needed {
		srv.T.Fatalf("first invitation = %v, %v; want it to be needed", response, err)
	}

	return secret
}

// StartWithExample returns a server with the example minutes, and the browser of its first facilitator, Giulia.
func StartWithExample(t *testing.T) (*TestServer, *Browser) {
	t.Helper()
	server := StartTestServer(t, filepath.Join(t.TempDir(), "data"))
	RecordExamples(t, server.Node)

	giulia := server.Browser()
	MustCallAs[apiv1.MeView](giulia, &apiv1.EnterRequest{
		Secret: server.InviteFirst(), Name: "Giulia", Id: NewID(),
	})

	return server, giulia
}

func (b *Browser) Invite(grant apiv1.Grant) *apiv1.InvitationMade {
	b.Server.T.Helper()
	return MustCallAs[apiv1.InvitationMade](b, &apiv1.InviteRequest{Workspace: DSM, Initiative: Orari, Grant: grant})
}

// Enter accepts an invitation. If the person has to wait, the operator lets her in.
func (b *Browser) Enter(secret, name string) *apiv1.MeView {
	b.Server.T.Helper()
	return b.EnterWith(&apiv1.EnterRequest{Secret: secret, Name: name, Constituency: "user", Id: NewID()})
}

// EnterWith is Enter for any request.
func (b *Browser) EnterWith(request *apiv1.EnterRequest) *apiv1.MeView {
	b.Server.T.Helper()
	me := MustCallAs[apiv1.MeView](b, request)
	waiting := me.AskedBack
	if waiting.GetNewcomerId() == "" {
		return me
	}

	MustCallAs[apiv1.ConfirmReturnResponse](b.Server.Operator(), &apiv1.ConfirmReturnRequest{
		Workspace: waiting.Workspace, Initiative: waiting.Initiative, NewcomerIds: []string{waiting.NewcomerId},
	})
	return MustCallAs[apiv1.MeView](b, &apiv1.GetMeRequest{})
}

func (b *Browser) Initiative() *apiv1.InitiativeView {
	b.Server.T.Helper()
	return MustCallAs[apiv1.InitiativeView](b, &apiv1.GetInitiativeRequest{Workspace: DSM, Initiative: Orari})
}

// FindParticipant returns a participant of the view, or an empty one.
func FindParticipant(view *apiv1.InitiativeView, participant string) *apiv1.ParticipantView {
	for _, p := range view.Participants {
		if p.Participant == participant {
			return p
		}
	}
	return &apiv1.ParticipantView{}
}

// ExpectView checks the example group as a browser reads it.
func ExpectView(t *testing.T, b *Browser, what string, condition func(*apiv1.InitiativeView) bool) {
	t.Helper()
	if view := b.Initiative(); !condition(view) {
		t.Fatalf("the group does not show %s: %v", what, view.Participants)
	}
}

// RecordExamples records the example minutes, as `tavolo serve --demo` does.
func RecordExamples(t *testing.T, n *node.Node) {
	t.Helper()
	if err := (benchhost.Node{Node: n}).RecordExamples(t.Context()); err != nil {
		t.Fatal(err)
	}
	awaitViews(t, dialOperator(t, n), DSM)
}

// Version is the version of servers that run inside a test.
const Version = "0.0.0-test"

// StartNode starts services in the test's process. On a folder that the built program has used, they take its version,
// because an older one would refuse to start. Their clock is that of package testclock, unless the options have one.
func StartNode(ctx context.Context, options node.Options) (*node.Node, error) {
	if options.Clock == nil {
		options.Clock = testclock.Now
	}

	delay, err := viewsDelay()
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", ViewsLateVariable, err)
	}

	options.ViewsDelay = max(options.ViewsDelay, delay)
	options.Version = cmp.Or(monitor.ReadVersion(options.Dir).Release, Version)
	return node.Start(ctx, options)
}

var ClearText = importer.ClearText
