package live_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"tavolo/pkg/bus/call/announce"
	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway"
	. "tavolo/tests/gatewaytest"
)

// Bits and opcodes in the first byte of a frame (RFC 6455, section 5.2).
const (
	fin, rsv1                                = 0x80, 0x40
	opContinue, opText, opBinary, opReserved = 0x0, 0x1, 0x2, 0x3
	opClose, opPing, opPong                  = 0x8, 0x9, 0xa
)

// rawFrame builds a frame of a client. Its mask is zero, which leaves the payload readable.
func rawFrame(first byte, payload string) []byte {
	const masked = 0x80
	frame := []byte{first}
	switch size := len(payload); {
	case size < 126:
		frame = append(frame, masked|byte(size))
	case size < 1<<16:
		frame = binary.BigEndian.AppendUint16(append(frame, masked|126), uint16(size))
	default:
		frame = binary.BigEndian.AppendUint64(append(frame, masked|127), uint64(size))
	}

	return append(append(frame, 0, 0, 0, 0), payload...)
}

func TestInvalidFramesCloseOnlyTheirSocket(t *testing.T) {
	t.Parallel()

	server := Start(t)
	other := server.Dial()
	letters := func(count int) string { return strings.Repeat("a", count) }

	for code, frames := range map[int]map[string][]byte{
		websocket.CloseMessageTooBig: {
			"over 16 KiB":     rawFrame(fin|opText, letters(16<<10+1)),
			"8 MiB":           rawFrame(fin|opText, strings.Repeat("\x00", 8<<20)),
			"endless length":  {fin | opText, 0x80 | 127, 0x7f, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0, 0, 0, 0},
			"large fragments": slices.Concat(rawFrame(opText, letters(9<<10)), rawFrame(opContinue, letters(9<<10))),
			"many fragments":  slices.Concat(rawFrame(opText, "a"), bytes.Repeat(rawFrame(opContinue, "a"), 100_000)),
		},
		websocket.CloseInvalidFramePayloadData: {"invalid UTF-8": rawFrame(fin|opText, "{\"subscribe\":\"\xff\xfe\"}")},
		websocket.CloseUnsupportedData:         {"binary": rawFrame(fin|opBinary, "{}")},
		websocket.CloseProtocolError: {
			"unmasked":                 {fin | opText, 2, '{', '}'},
			"unexpected compression":   rawFrame(fin|rsv1|opText, "{}"),
			"reserved opcode":          rawFrame(fin|opReserved, "{}"),
			"fragment without a start": rawFrame(fin|opContinue, "{}"),
			"message within a message": slices.Concat(rawFrame(opText, "a"), rawFrame(fin|opText, "b")),
			"long ping":                rawFrame(fin|opPing, letters(126)),
			"fragmented ping":          rawFrame(opPing, "a"),
		},
		websocket.ClosePolicyViolation: {
			"too many pings":    bytes.Repeat(rawFrame(fin|opPing, "a"), 200),
			"too many pongs":    bytes.Repeat(rawFrame(fin|opPong, "a"), 200),
			"too many messages": bytes.Repeat(rawFrame(fin|opText, "{}"), 200),
		},
	} {
		for name, data := range frames {
			t.Run(name, func(t *testing.T) {
				socket := &Socket{T: t, Conn: server.Dial().Conn}
				var sending sync.WaitGroup
				sending.Go(func() { _, _ = socket.Conn.NetConn().Write(data) }) // the gateway may close first

				socket.ExpectClose(code)
				_ = socket.Conn.Close()
				sending.Wait()
			})
		}
	}

	expectWorking(other)
	_ = other.Conn.Close()
	waitForSockets(server, 0)
}

// Closing a connection with unread data resets it, and the client can lose the close frame.
func TestCloseFrameArrivesAfterAnError(t *testing.T) {
	t.Parallel()

	conn := Start(t).Dial().Conn.NetConn() // the library would reply to the close frame and hide a reset
	_, err := conn.Write(rawFrame(fin|opText, strings.Repeat("a", 500<<10)))
	if err := errors.Join(err, conn.SetReadDeadline(time.Now().Add(time.Minute))); err != nil {
		t.Fatal(err)
	}

	frame, err := io.ReadAll(conn)
	if err != nil || len(frame) < 4 || frame[0] != fin|opClose ||
		binary.BigEndian.Uint16(frame[2:]) != websocket.CloseMessageTooBig {
		t.Errorf("got %x, %v; want a close frame with 1009, the end, and no reset", frame, err)
	}
}

func TestInvalidMessagesKeepTheSocketOpen(t *testing.T) {
	t.Parallel()

	socket := Start(t).Dial("Accept-Language", "en")
	const roles = `"workspace":"dsm","topic":"roles:orari"`
	for _, message := range []string{
		``, `{}`, `null`, `[]`, `7`, `"subscribe"`, `{"subscribe":null}`, `{"subscribe":{}}`, `{"hello":{}}`,
		`{"ping":null}`, `{"ping":{"a":1}}`,
		`{"ping":{},"unsubscribe":{` + roles + `}}`,
		`{"subscribe":{` + roles + `},"unsubscribe":{` + roles + `}}`,
		`{"subscribe":{` + roles + `,"sinc":"1"}}`,
		`{"subscribe":{` + roles + `,"since":"-1"}}`,
		`{"subscribe":{` + roles + `,"since":"18446744073709551616"}}`,
		`{"subscribe":{` + roles + `,"since":7}}`,
		`{"subscribe":{` + roles + `}} {}`,
		`{"subscribe":{"workspace":"","topic":"roles:orari"}}`,
		`{"subscribe":{"workspace":"dsm","topic":"roles:` + strings.Repeat("a", 300) + `"}}`,
		strings.Repeat(`{"subscribe":`, 1000),
	} {
		socket.Send(message)
		got := socket.Next()
		if got.Kind != "error" || got.Code != "gateway/message" || !strings.HasPrefix(got.Sentence, "en: program/message") {
			t.Errorf("%.60s: got %v, want gateway/message in English", message, got)
		}
	}

	for body, field := range map[string]string{
		`"topic":"roles:orari"`: "workspace", `"workspace":"dsm"`: "topic", roles + `,"since":7`: "subscribe.since",
	} {
		socket.Send(`{"subscribe":{` + body + `}}`)
		if got := socket.Next(); got.Field != field || !strings.HasSuffix(got.Sentence, "field="+field) {
			t.Errorf("error for %s = %v, want it to name %s", body, got, field)
		}
	}

	for _, topic := range []string{"session", "session:", ":orari", "sessions:orari:s", "roles::x", ">", announce.Changed("dsm", ">")} {
		socket.Subscribe(topic)
		socket.ExpectError(topic, "gateway/topic")
	}

	expectWorking(socket)
}

func TestCompressedMessagesAreLimitedAfterDecompression(t *testing.T) {
	t.Parallel()

	socket := Start(t).DialWith(&websocket.Dialer{EnableCompression: true})
	socket.Send(`{"subscribe":{"workspace":"dsm","topic":"roles:orari"}}` + strings.Repeat(" ", 10<<10))
	socket.Expect("snapshot", rolesTopic, "0", "")

	socket.Send(strings.Repeat(" ", 8<<20)) // some 8 KB when compressed
	socket.ExpectClose(websocket.CloseMessageTooBig)
}

// Only Tavolo's own pages and programs of the operator may open a socket.
func TestSocketOriginsAndCredentials(t *testing.T) {
	t.Parallel()

	server := Start(t)
	address := server.Gateway.Addr()
	origin := "http://" + address

	for _, headers := range [][]string{nil, {"Origin", origin}, {"Origin", origin, "Sec-Fetch-Site", "same-origin"}} {
		response := server.Handshake(append(headers, "Sec-WebSocket-Extensions", "permessage-deflate")...).
			WantStatus(http.StatusSwitchingProtocols)

		// With a shared context, the length of one message could reveal the content of the one before.
		got := response.Header.Get("Sec-WebSocket-Extensions")
		if got != "" && !strings.Contains(got, "server_no_context_takeover") {
			t.Errorf("extensions = %q, want server_no_context_takeover", got)
		}
	}

	for _, other := range []string{
		"null", "", "https://evil.example", origin + ".evil.example", "http://evil-" + address, "http://127.0.0.1:1",
		"http://127.0.0.1", "https://" + address, origin + "@evil.example",
	} {
		server.Handshake("Origin", other).WantCode("gateway/cross-origin")
	}

	server.Handshake("Origin", origin, "Sec-Fetch-Site", "cross-site").WantCode("gateway/cross-origin")
	server.Handshake("Host", "evil.example", "Origin", "http://evil.example").WantCode("gateway/wrong-host")
	server.Get("/v1/live").WantRefusal(http.StatusUpgradeRequired, "gateway/not-a-socket")
}

func TestSocketShowsOnlyWhatItsPersonMaySee(t *testing.T) {
	t.Parallel()

	server := Start(t)
	anna := server.SignIn("anna", Member(TakePart, "me"))
	server.Handshake(Anonymous...).WantStatus(http.StatusUnauthorized)
	server.Handshake(anna[:2]...).For("a cookie without an origin").WantStatus(http.StatusForbidden)

	socket := server.Dial(anna...)
	for _, topic := range []string{"session:altro:s", "roles:altro"} {
		socket.Subscribe(topic)
		socket.ExpectError(topic, "gateway/not-permitted")
	}

	socket.Subscribe("room:s1")
	if got := socket.Next(); got.Code != "gateway/not-permitted" || !strings.Contains(got.Sentence, "room:INITIATIVE:SESSION") {
		t.Errorf("an id without its group gets %v, want the form of the topic", got)
	}
	expectWorking(socket)
}

// A notification may be lost while NATS is disconnected, so the gateway verifies all sockets afterwards.
func TestReconnectClosesSocketsOfSignedOutDevices(t *testing.T) {
	t.Parallel()

	server := Start(t)
	socket := server.Dial(server.SignIn("anna", Member(TakePart, "me"))...)
	waitForSockets(server, 1)

	server.RemoveDevice("anna")
	if err := server.Conn.ForceReconnect(); err != nil {
		t.Fatal(err)
	}

	socket.ExpectClose(4001)
}

func TestLostAnnouncementIsNoticedByTheNextCount(t *testing.T) {
	t.Parallel()

	server := Start(t)
	socket := server.Dial(server.SignIn("anna", Member(TakePart, "me"))...)
	waitForSockets(server, 1)

	server.RemoveDevice("anna")
	if err := server.People.Publish(announce.AccessCount, []byte("1")); err != nil {
		t.Fatal(err)
	}

	socket.ExpectClose(4001)
}

func TestAnnouncementSparesASocketThatOpensAfterIt(t *testing.T) {
	t.Parallel()

	server := Start(t)
	anna := server.SignIn("anna", Member(TakePart, "me"))
	carlasSocket := server.Dial(server.SignIn("carla", Member(TakePart, "other"))...)
	waitForSockets(server, 1)

	// The backlog stands for a busy machine: the hub is still working through it when the socket opens.
	for range 100_000 {
		if err := server.People.Publish(announce.AccessChanged("device-bruno"), nil); err != nil {
			t.Fatal(err)
		}
	}
	if err := server.People.Publish(announce.AccessChanged("device-anna"), nil); err != nil {
		t.Fatal(err)
	}

	socket := server.Dial(anna...)
	waitForSockets(server, 2)
	server.SignOut("carla")
	carlasSocket.ExpectClose(4001) // the hub has now handled every announcement

	socket.Send(`{"ping":{}}`)
	socket.Expect("pong", "", "", "")
}

func waitForFreeSocket(server *Server, headers ...string) {
	server.T.Helper()
	Eventually(server.T, "a further socket is accepted", func() bool {
		return server.Handshake(headers...).Status == http.StatusSwitchingProtocols
	})
}

func TestSocketsAreLimited(t *testing.T) {
	t.Parallel()

	server := Start(t, func(limits *gateway.Limits) { limits.Live.Sockets = 3 })
	sockets := []*Socket{server.Dial(), server.Dial(), server.Dial()}

	server.Handshake().WantRefusal(http.StatusServiceUnavailable, "gateway/busy")
	if !strings.Contains(server.Log.String(), "--max-pages") {
		t.Errorf("log = %q, want a hint at --max-pages", server.Log)
	}

	_ = sockets[0].Conn.Close()
	waitForSockets(server, 2)
	waitForFreeSocket(server)
}

// Several tabs and a projector count for one device. They do not block other devices or the operator's programs.
func TestSocketsPerDeviceAreLimited(t *testing.T) {
	t.Parallel()

	server := Start(t, func(limits *gateway.Limits) { limits.Live.PerDevice = 3 })
	giulia := server.SignIn("giulia", Member(Facilitate, "g"))
	sockets := []*Socket{server.Dial(giulia...), server.Dial(giulia...), server.Dial(giulia...)}
	server.Handshake(giulia...).WantRefusal(http.StatusTooManyRequests, "gateway/too-many-sockets")

	for range 4 {
		server.Dial()
	}
	server.Dial(server.SignIn("anna", Member(TakePart, "a"))...)

	_ = sockets[0].Conn.Close()
	waitForFreeSocket(server, giulia...)
}

func TestSocketHas32Subscriptions(t *testing.T) {
	t.Parallel()

	socket := Start(t).Dial()
	for i := range 32 {
		socket.Subscribe(fmt.Sprint("session:orari:s", i))
		socket.Next()
	}

	const existing, further = "session:orari:s0", "session:orari:other"
	socket.Subscribe(further)
	socket.ExpectError(further, "gateway/too-many-subscriptions")
	socket.Subscribe(existing)
	socket.Expect("snapshot", existing, "0", "")

	socket.Send(`{"unsubscribe":{"workspace":"dsm","topic":"` + existing + `"}}`)
	socket.Subscribe(further)
	socket.Expect("snapshot", further, "0", "")
}

func TestUnknownDocumentsUseNoSubscription(t *testing.T) {
	t.Parallel()

	server := Start(t, func(limits *gateway.Limits) { limits.Live.PerSecond, limits.Live.Burst = 1000, 1000 })
	Refuse(server, query.GetDecision, "decision/unknown", "decision", "orari:s:no")

	socket := server.Dial()
	for i := range 35 { // more than the 32 subscriptions
		topic := fmt.Sprint("decision:orari:s:no", i)
		socket.Subscribe(topic)
		socket.ExpectError(topic, "decision/unknown")
	}

	Eventually(t, "all topics are removed", func() bool { return server.Gateway.LiveCounts().Topics == 0 })
}

func TestUnsubscribeStopsMessages(t *testing.T) {
	t.Parallel()

	server := Start(t)
	server.SetSession("uno", 5)
	socket := subscribe(server, "5")
	socket.Send(`{"unsubscribe":{"workspace":"dsm","topic":"` + SessionTopic + `"}}`)
	expectWorking(socket) // proves that the gateway handled the unsubscribe

	commit(server, "due", 6)
	Return(server, query.ListRoles, &apiv1.ListRolesResponse{Rules: "roles/1"})
	server.Announce("dsm", "orari", 6) // either announcement may cause the patch
	socket.Expect("patch", rolesTopic, "6", `{"rules":"roles/1"}`)
}

// Phones drop a connection without a pong, so a ping must not wait while the gateway reads a document.
func TestPingIsAnsweredDuringADocumentRead(t *testing.T) {
	t.Parallel()

	server := Start(t)
	reading, release := Hold(server, query.ListRoles, &apiv1.ListRolesResponse{})
	defer release()

	socket := server.Dial()
	socket.Subscribe(rolesTopic)
	<-reading

	socket.Send(`{"ping":{}}`)
	socket.Expect("pong", "", "", "")
}

func TestSilentSocketsAreClosed(t *testing.T) {
	t.Parallel()

	server := Start(t, func(limits *gateway.Limits) {
		limits.Live.Ping, limits.Live.SilenceTimeout = 100*time.Millisecond, time.Second
	})
	server.Dial() // never reads, and so answers no ping
	responsive := server.Dial().Conn

	pings, closed := make(chan struct{}, 100), make(chan error, 1)
	responsive.SetPingHandler(func(data string) error {
		pings <- struct{}{}
		return responsive.WriteControl(websocket.PongMessage, []byte(data), time.Now().Add(time.Minute))
	})
	go func() {
		_, _, err := responsive.ReadMessage() // answers pings
		closed <- err
	}()

	for range 30 { // three times as long as a silent socket may live
		select {
		case <-pings:
		case err := <-closed:
			t.Fatalf("the responsive socket ended with %v, want it open", err)
		}
	}
	waitForSockets(server, 1)

	_ = responsive.Close()
	<-closed
}

func TestSlowClientIsClosedWithACursor(t *testing.T) {
	t.Parallel()

	server := Start(t, pause(0))
	padding := strings.Repeat("x", 200<<10)
	server.SetSession(padding, 1)

	slow := server.Dial()
	if err := slow.Conn.NetConn().(*net.TCPConn).SetReadBuffer(128 << 10); err != nil { // fills the buffer soon
		t.Fatal(err)
	}
	slow.Subscribe(SessionTopic)
	slow.Expect("snapshot", SessionTopic, "1", "")
	fast := subscribe(server, "1")

	bothOpen := func() bool { counts := server.Gateway.LiveCounts(); return counts.Sockets == 2 && counts.Closing == 0 }
	sequence := uint64(1)
	for bothOpen() && sequence < 500 {
		sequence++
		commit(server, fmt.Sprint(sequence, padding), sequence)
		fast.Expect("patch", SessionTopic, fmt.Sprint(sequence), "")
	}

	cursor := "1"
	message, err := slow.Read()
	for ; err == nil; message, err = slow.Read() {
		cursor = message.Sequence
	}

	want := &websocket.CloseError{Code: 4000, Text: "resume " + SessionTopic + " " + cursor}
	if err.Error() != want.Error() || cursor == fmt.Sprint(sequence) {
		t.Errorf("the slow socket ended at %s of %d with %v, want %v before the end", cursor, sequence, err, want)
	}

	resumed := server.Dial()
	resumed.Subscribe(SessionTopic, cursor)
	if got := resumed.Next(); got.Sequence == cursor {
		t.Errorf("after resuming: got %v, want a later sequence", got)
	}
}

func TestStop_SendsCloseFrames(t *testing.T) {
	t.Parallel()

	server := Start(t)
	socket := server.Dial()
	expectWorking(socket)

	stopped := make(chan error, 1)
	go func() { stopped <- server.Gateway.Stop(context.Background()) }()

	socket.ExpectClose(websocket.CloseGoingAway)
	if err := <-stopped; err != nil {
		t.Errorf("Stop: error %v, want none", err)
	}
}

func TestStop_DoesNotWaitForSilentClients(t *testing.T) {
	t.Parallel()

	server := Start(t, func(limits *gateway.Limits) { limits.Live.CloseTimeout = time.Hour })
	server.Dial() // never reads

	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()

	var stopped atomic.Bool
	go func() {
		_ = server.Gateway.Stop(ctx)
		stopped.Store(true)
	}()

	Eventually(t, "Stop returns", stopped.Load)
}

func TestRefusalNamesTheTopicWhoseIDHasTheWrongForm(t *testing.T) {
	t.Parallel()

	server := Start(t)
	Refuse(server, query.GetDecision, "decision/unknown")
	Refuse(server, query.GetSession, "session/unknown")
	member := server.Dial(server.SignIn("anna", Member(TakePart, "me"))...)
	for who, socket := range map[string]*Socket{"operator": server.Dial(), "member": member} {
		for topic, want := range map[string]string{
			"decision:d1": "topic", "decision:s:d1": "topic", "decision:orari:s": "topic", "session:s": "topic",
			"room:orari:s:d1": "topic", "vote:orari:s:d1": "topic", "decision:orari:s:no": "", "session:altro:s": "",
		} {
			socket.Subscribe(topic)
			got := socket.Next()
			if got.Kind != "error" || got.Field != want || (want != "" && strings.Contains(got.Sentence, got.Code)) {
				t.Errorf("%s, %s: got the field %q and %q, want the field %q as the only cause", who, topic, got.Field, got.Sentence, want)
			}
		}
	}
}
