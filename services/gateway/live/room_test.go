package live_test

import (
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/gorilla/websocket"
	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/announce"
	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway"
	. "tavolo/tests/gatewaytest"
)

const roomTopic = "room:orari:s"

func subscribeToLines(socket *Socket, sequence string) string {
	socket.T.Helper()

	socket.Send(`{"subscribe":{"workspace":"dsm","topic":"` + roomTopic + `","lines":true}}`)
	message := socket.Next()
	if message.Kind != "snapshot" || message.Topic != roomTopic || message.Sequence != sequence {
		socket.T.Fatalf("got %v, want the snapshot of the room at %s", message, sequence)
	}

	return string(message.Data)
}

// announceCalm publishes a calm notification, as the views do for acts of many people.
func announceCalm(server *Server, sequence uint64) {
	server.T.Helper()

	message := nats.NewMsg(announce.Changed("dsm", "orari"))
	message.Data = fmt.Append(nil, sequence)
	message.Header.Set(bus.HeaderCalm, "1")
	if err := server.Views.PublishMsg(message); err != nil {
		server.T.Fatal(err)
	}
}

func calmPause(duration time.Duration) func(*gateway.Limits) {
	return func(limits *gateway.Limits) { limits.Live.ThrottledPause = duration }
}

func TestSubscription_WithLinesReceivesLineChanges(t *testing.T) {
	t.Parallel()

	server := Start(t)
	server.SetSession("uno", 5)
	lines, lists := server.Dial(), server.Dial()
	if diff := cmp.Diff(SessionJSON("uno", 5), subscribeToLines(lines, "5")); diff != "" {
		t.Errorf("snapshot (-want +got):\n%s", diff)
	}
	lists.Subscribe(roomTopic)
	lists.Expect("snapshot", roomTopic, "5", SessionJSON("uno", 5))

	commit(server, "due", 6)
	lines.Expect("change", roomTopic, "6", SessionPatch("due", 6))
	lists.Expect("patch", roomTopic, "6", SessionPatch("due", 6))

	// A new subscription in the other form replaces the first one.
	lines.Subscribe(roomTopic)
	lines.Expect("snapshot", roomTopic, "6", "")
	commit(server, "tre", 7)
	lines.Expect("patch", roomTopic, "7", SessionPatch("tre", 7))
	lists.Expect("patch", roomTopic, "7", SessionPatch("tre", 7))

	lines.Send(`{"unsubscribe":{"workspace":"dsm","topic":"` + roomTopic + `"}}`)
	expectWorking(lines) // proves that the gateway handled the unsubscribe
	commit(server, "quattro", 8)
	lists.Expect("patch", roomTopic, "8", SessionPatch("quattro", 8))

	Return(server, query.ListRoles, &apiv1.ListRolesResponse{Rules: "roles/2"})
	server.Announce("dsm", "orari", 8) // either announcement may cause the patch
	lines.Expect("patch", rolesTopic, "8", "")
}

// Calm changes are combined until the pause ends; any other change sends them at once.
func TestCalmChangesAreCombined(t *testing.T) {
	t.Parallel()

	server := Start(t, calmPause(time.Hour))
	server.SetSession("uno", 5)
	page, program := server.Dial(), subscribe(server, "5")
	subscribeToLines(page, "5")

	server.SetSession("una mano", 6)
	announceCalm(server, 6)
	page.Expect("change", roomTopic, "6", SessionPatch("una mano", 6)) // the first push does not wait
	program.Expect("patch", SessionTopic, "6", "")

	for sequence := uint64(7); sequence < 10; sequence++ {
		server.SetSession(fmt.Sprint(sequence, " mani"), sequence)
		announceCalm(server, sequence)
		program.Expect("patch", SessionTopic, fmt.Sprint(sequence), "") // topics without lines do not wait
	}

	commit(server, "chiuso", 10)
	page.Expect("change", roomTopic, "10", SessionPatch("chiuso", 10))
}

func TestCalmChangesArriveAfterThePause(t *testing.T) {
	t.Parallel()

	server := Start(t, calmPause(50*time.Millisecond))
	server.SetSession("uno", 5)
	socket := server.Dial()
	subscribeToLines(socket, "5")

	for sequence := uint64(6); sequence < 9; sequence++ {
		server.SetSession(fmt.Sprint(sequence), sequence)
		announceCalm(server, sequence)
	}

	Eventually(t, "the last change arrives", func() bool { return socket.Next().Sequence == "8" })
}

// A group's document is read twice. While people arrive, each second read finds a change and asks for another.
func TestSecondReadWaitsForThePause(t *testing.T) {
	t.Parallel()

	server := Start(t, calmPause(time.Hour))
	var pageReads, programReads atomic.Uint64
	Respond(server, query.GetInitiative, func(req *apiv1.GetInitiativeRequest) (*apiv1.InitiativeView, error) {
		reads := &programReads
		if req.Recent {
			reads = &pageReads
		}
		sequence := reads.Add(1)
		return &apiv1.InitiativeView{Sequence: sequence, EndedBy: fmt.Sprint(sequence)}, nil
	})

	page, program := server.Dial(), server.Dial()
	page.Send(`{"subscribe":{"workspace":"dsm","topic":"recent:orari","lines":true}}`)
	page.Expect("snapshot", "recent:orari", "1", "")
	page.Expect("change", "recent:orari", "2", "") // the first push does not wait

	program.Subscribe("initiative:orari")
	Eventually(t, "a topic without lines goes on", func() bool { return program.Next().Sequence == "4" })
	if reads := pageReads.Load(); reads != 2 {
		t.Errorf("the page's document was read %d times within the pause, want 2", reads)
	}
}

// The views omit the seats whenever the gateway says that it knows them. Pages must not notice that.
func TestSeatsAreReadAgainExceptAfterCalmChanges(t *testing.T) {
	t.Parallel()

	server := Start(t, calmPause(0))
	setSession := func(title, name string, sequence uint64) {
		Respond(server, query.GetSession, func(*apiv1.GetSessionRequest) (*apiv1.SessionView, error) {
			view := &apiv1.SessionView{Session: &apiv1.SessionSummary{Id: "orari:s", Title: title}, Sequence: sequence}
			if server.KnownSequence == 0 {
				view.Seats = []*apiv1.ParticipantView{{Participant: "p-1", Name: name}}
				view.Waiting = []*apiv1.Waiting{{Kind: apiv1.WaitingKind_WAITING_KIND_TWICE, Participant: "p-1"}}
			}
			return view, nil
		})
	}

	setSession("uno", "Ada", 5)
	socket := server.Dial()
	subscribeToLines(socket, "5")

	setSession("un voto", "a name that is not read", 6)
	announceCalm(server, 6)
	socket.Expect("change", roomTopic, "6", SessionPatch("un voto", 6))

	setSession("un voto", "", 6) // her key is destroyed
	server.Announce("dsm", "orari", 6)
	socket.Expect("change", roomTopic, "6", "")

	if got := subscribeToLines(server.Dial(), "6"); !strings.Contains(got, `"name":""`) || strings.Contains(got, "Ada") {
		t.Errorf("snapshot = %s, want it without the name", got)
	}
}

// countingConn counts the bytes that a connection receives.
type countingConn struct {
	net.Conn
	received *atomic.Int64
}

func (c countingConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.received.Add(int64(n))
	return n, err
}

// The length of a compressed message for facilitators could reveal which side a person sits for.
func TestLongMessagesAreCompressedExceptForFacilitators(t *testing.T) {
	t.Parallel()

	server := Start(t)
	title := strings.Repeat("sempre lo stesso ", 4000)
	server.SetSession(title, 5)

	for grant, wantCompressed := range map[apiv1.Grant]bool{TakePart: true, Facilitate: false} {
		var received atomic.Int64
		dialer := &websocket.Dialer{EnableCompression: true, NetDial: func(network, address string) (net.Conn, error) {
			conn, err := net.Dial(network, address)
			return countingConn{conn, &received}, err
		}}

		size := len(subscribeToLines(server.DialWith(dialer, server.SignIn(grant.String(), Member(grant, "me"))...), "5"))
		if got := int(received.Load()); (got < size/10) != wantCompressed {
			t.Errorf("%v received %d bytes for %d, want compressed: %v", grant, got, size, wantCompressed)
		}
	}
}
