package gateway_test

import (
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway"
)

const lineTopic = "room:orari:s"

func (s *socketClient) followLines(topic, since string) {
	s.t.Helper()
	s.send(`{"subscribe":{"workspace":"dsm","topic":"` + topic + `","since":"` + since + `","lines":true}}`)
}

func TestSubscription_WithLinesReceivesLineChanges(t *testing.T) {
	t.Parallel()

	h := open(t)
	h.session("uno", 5)
	lines, lists := h.dial(), h.dial()
	lines.followLines(lineTopic, "")
	lines.expect("snapshot", lineTopic, "5", snapshot("uno", 5))
	lists.subscribe(lineTopic)
	lists.expect("snapshot", lineTopic, "5", snapshot("uno", 5))
	h.session("due", 6)
	h.announce("dsm", "orari", 6)
	lines.expect("change", lineTopic, "6", patch("due", 6))
	lists.expect("patch", lineTopic, "6", patch("due", 6))

	// A new subscription in the other form replaces the first one.
	lines.subscribe(lineTopic)
	lines.expect("snapshot", lineTopic, "6", "")
	h.session("tre", 7)
	h.announce("dsm", "orari", 7)
	lines.expect("patch", lineTopic, "7", patch("tre", 7))
	lists.expect("patch", lineTopic, "7", patch("tre", 7))
	lines.send(`{"unsubscribe":{"workspace":"dsm","topic":"` + lineTopic + `"}}`)
	h.session("quattro", 8)
	h.announce("dsm", "orari", 8)
	lists.expect("patch", lineTopic, "8", patch("quattro", 8))
	lines.subscribe("roles:orari")
	lines.expect("snapshot", "roles:orari", "0", "")

	h.respond("list_roles", func(proto.Message) (proto.Message, error) {
		return &apiv1.ListRolesResponse{Rules: "roles/2"}, nil
	})

	h.announce("dsm", "orari", 9)
	lines.expect("patch", "roles:orari", "9", "")
}

// announceCalm publishes a calm notification, as the views do for acts of many people.
func (h *testServer) announceCalm(sequence uint64) {
	h.t.Helper()
	m := nats.NewMsg("changed.dsm.orari")
	m.Data = fmt.Append(nil, sequence)
	m.Header.Set(bus.HeaderCalm, "1")
	if err := h.views.PublishMsg(m); err != nil {
		h.t.Fatal(err)
	}
}

// Calm changes are combined until the pause ends; any other change sends them at once.
func TestCalmChangesAreCombined(t *testing.T) {
	t.Parallel()

	h := open(t, gateway.Calm(time.Hour))
	h.session("uno", 5)
	s, program := h.dial(), h.dial()
	s.followLines(lineTopic, "")
	s.expect("snapshot", lineTopic, "5", "")
	program.subscribe(room)
	program.expect("snapshot", room, "5", "")
	h.session("una mano", 6)
	h.announceCalm(6)
	s.expect("change", lineTopic, "6", patch("una mano", 6)) // the first push does not wait
	program.expect("patch", room, "6", "")

	for sequence := uint64(7); sequence < 10; sequence++ {
		h.session(fmt.Sprint(sequence, " mani"), sequence)
		h.announceCalm(sequence)
		program.expect("patch", room, fmt.Sprint(sequence), "") // topics without lines do not wait
	}

	h.session("chiuso", 10)
	h.announce("dsm", "orari", 10)
	s.expect("change", lineTopic, "10", patch("chiuso", 10))
}

func TestCalmChangesArriveAfterThePause(t *testing.T) {
	t.Parallel()
	h := open(t, gateway.Calm(50*time.Millisecond))
	h.session("uno", 5)
	s := h.dial()
	s.followLines(lineTopic, "")
	s.expect("snapshot", lineTopic, "5", "")

	for sequence := uint64(6); sequence < 9; sequence++ {
		h.session(fmt.Sprint(sequence), sequence)
		h.announceCalm(sequence)
	}

	for sequence := ""; sequence != "8"; {
		_, _, sequence, _ = s.nextMessage()
	}
}

// countingConn counts the bytes of a connection.
type countingConn struct {
	net.Conn
	bytes *atomic.Int64
}

func (m countingConn) Read(p []byte) (int, error) {
	n, err := m.Conn.Read(p)
	m.bytes.Add(int64(n))
	return n, err
}

// Long messages are compressed for participants but not for facilitators, because
// their length could reveal which side a person sits for.
func TestLongMessagesAreCompressedExceptForFacilitators(t *testing.T) {
	t.Parallel()

	h := open(t)
	h.session(strings.Repeat("sempre lo stesso ", 4000), 5)
	whole := int64(len(snapshot(strings.Repeat("sempre lo stesso ", 4000), 5)))
	for _, c := range []struct {
		who    string
		grant  apiv1.Grant
		packed bool
	}{{"anna", takePart, true}, {"giulia", facilitate, false}} {
		var bytes atomic.Int64
		d := websocket.Dialer{EnableCompression: true, NetDial: func(network, address string) (net.Conn, error) {
			conn, err := net.Dial(network, address)
			return countingConn{conn, &bytes}, err
		}}

		browser := h.signIn(c.who, in(c.grant, c.who))
		header := http.Header{}
		for i := 0; i < len(browser); i += 2 {
			header.Set(browser[i], browser[i+1])
		}

		conn, answer, err := d.DialContext(t.Context(), "ws://"+h.gateway.Addr()+"/v1/live", header)
		if err != nil {
			t.Fatal(err)
		}

		_ = answer.Body.Close()
		t.Cleanup(func() { _ = conn.Close() })

		s := &socketClient{t, conn}
		s.followLines(lineTopic, "")
		s.expect("snapshot", lineTopic, "5", "")

		if n := bytes.Load(); (n < whole/10) != c.packed {
			t.Errorf("%s: %d bytes for %d", c.who, n, whole)
		}
	}
}

func TestCompressedMessagesAreLimitedAfterDecompression(t *testing.T) {
	t.Parallel()

	h := open(t)
	d := websocket.Dialer{EnableCompression: true}
	header := http.Header{}
	addOperator(header)

	conn, answer, err := d.DialContext(t.Context(), "ws://"+h.gateway.Addr()+"/v1/live", header)
	if err != nil {
		t.Fatal(err)
	}

	_ = answer.Body.Close()
	t.Cleanup(func() { _ = conn.Close() })

	s := &socketClient{t, conn}
	s.send(`{"subscribe":{"workspace":"dsm","topic":"roles:orari"}}` + strings.Repeat(" ", 10<<10))
	s.expect("snapshot", "roles:orari", "0", "")
	s.send(strings.Repeat(" ", 8<<20)) // some 8 KB when compressed

	if code, _ := s.closed(); code != websocket.CloseMessageTooBig {
		t.Errorf("closed with %d, want %d", code, websocket.CloseMessageTooBig)
	}
}
