package gatewaytest

import (
	"encoding/json"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/gorilla/websocket"
)

// Socket is a WebSocket client for tests. It subscribes to topics in the test workspace "dsm".
type Socket struct {
	T    testing.TB
	Conn *websocket.Conn
}

// Message is a decoded WebSocket message from the gateway. Kind is its top-level key, such as "patch" or "error".
type Message struct {
	Kind                                              string
	Workspace, Topic, Sequence, Code, Sentence, Field string
	Data                                              json.RawMessage
}

func (m Message) String() string {
	return fmt.Sprintf("%s of %q at %q %s %s %.500s", m.Kind, m.Topic, m.Sequence, m.Code, m.Sentence, m.Data)
}

// Dial opens a WebSocket to the gateway. headers contains alternating HTTP header names and values.
func (s *Server) Dial(headers ...string) *Socket {
	s.T.Helper()
	return s.DialWith(&websocket.Dialer{HandshakeTimeout: time.Minute}, headers...)
}

// DialWith is like Dial, with the test's own dialer.
func (s *Server) DialWith(dialer *websocket.Dialer, headers ...string) *Socket {
	s.T.Helper()

	conn, response, err := dialer.DialContext(s.T.Context(), "ws://"+s.Gateway.Addr()+"/v1/live", Header(headers...))
	s.must(err)
	_ = response.Body.Close()
	s.T.Cleanup(func() { _ = conn.Close() })

	return &Socket{T: s.T, Conn: conn}
}

// Handshake sends a WebSocket upgrade request and returns the HTTP response. If the upgrade succeeds, the connection is
// closed immediately.
func (s *Server) Handshake(headers ...string) Response {
	s.T.Helper()
	return s.Get("/v1/live", append([]string{
		"Connection", "Upgrade", "Upgrade", "websocket",
		"Sec-WebSocket-Version", "13", "Sec-WebSocket-Key", "dGhlIHNhbXBsZSBub25jZQ==",
	}, headers...)...)
}

// Send sends a text message.
func (s *Socket) Send(message string) {
	s.T.Helper()
	if err := s.Conn.WriteMessage(websocket.TextMessage, []byte(message)); err != nil {
		s.T.Fatal(err)
	}
}

// Subscribe subscribes to a topic in the test workspace "dsm". The optional since is the last event log sequence that
// the client has seen.
func (s *Socket) Subscribe(topic string, since ...string) {
	s.T.Helper()
	cursor := ""
	if len(since) > 0 {
		cursor = `,"since":"` + since[0] + `"`
	}
	s.Send(`{"subscribe":{"workspace":"dsm","topic":"` + topic + `"` + cursor + `}}`)
}

// Read waits up to a minute for the next message. On the wire a message is an object with one key, which is its kind,
// such as {"patch": {…}}.
func (s *Socket) Read() (message Message, err error) {
	if err := s.Conn.SetReadDeadline(time.Now().Add(time.Minute)); err != nil {
		return message, err
	}

	var byKind map[string]Message
	if err := s.Conn.ReadJSON(&byKind); err != nil {
		return message, err
	}
	if len(byKind) != 1 {
		return message, fmt.Errorf("got WebSocket message %v, want exactly one top-level key", byKind)
	}

	for kind := range byKind {
		message = byKind[kind]
		message.Kind = kind
	}

	return message, nil
}

// Next returns the next message. It stops the test if reading fails, and reports an error if the message is about a
// workspace other than the test workspace "dsm".
func (s *Socket) Next() Message {
	s.T.Helper()

	message, err := s.Read()
	if err != nil {
		s.T.Fatal(err)
	}
	needsWorkspace := message.Kind != "error" && message.Kind != "pong"
	if needsWorkspace && message.Workspace != "dsm" {
		s.T.Errorf("got %v in the workspace %q, want dsm", message, message.Workspace)
	}

	return message
}

// Expect reads the next message and checks its kind, topic and sequence. If data is not empty, the message's data must
// be equivalent JSON.
func (s *Socket) Expect(kind, topic, sequence, data string) {
	s.T.Helper()

	message := s.Next()
	if message.Kind != kind || message.Topic != topic || message.Sequence != sequence {
		s.T.Fatalf("got WebSocket message %v, want kind %s for topic %q at sequence %q", message, kind, topic, sequence)
	}
	if data == "" {
		return
	}

	var want, got any
	if err := errors.Join(json.Unmarshal([]byte(data), &want), json.Unmarshal(message.Data, &got)); err != nil {
		s.T.Fatal(err)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		s.T.Fatalf("data of the %s message for topic %s (-want +got):\n%s", kind, topic, diff)
	}
}

// ExpectError checks that the next message is an error about a topic, and returns it.
func (s *Socket) ExpectError(topic, code string) Message {
	s.T.Helper()
	message := s.Next()
	if message.Kind != "error" || message.Topic != topic || message.Code != code {
		s.T.Fatalf("got WebSocket message %v, want error %s for topic %q", message, code, topic)
	}
	return message
}

// ExpectClose skips messages until the close frame, and checks its code.
func (s *Socket) ExpectClose(code int) {
	s.T.Helper()

	var err error
	for err == nil {
		_, err = s.Read()
	}
	if !websocket.IsCloseError(err, code) {
		s.T.Errorf("the socket ended with %v, want the close code %d", err, code)
	}
}
