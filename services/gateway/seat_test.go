package gateway_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/gorilla/websocket"
	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway"
)

// socketClient is a WebSocket client.
type socketClient struct {
	t    testing.TB
	conn *websocket.Conn
}

// dial opens a socket; headers are pairs.
func (h *testServer) dial(headers ...string) *socketClient {
	h.t.Helper()

	header := http.Header{}
	for i := 0; i < len(headers); i += 2 {
		header.Set(headers[i], headers[i+1])
	}

	addOperator(header)
	d := websocket.Dialer{HandshakeTimeout: time.Minute}
	conn, answer, err := d.DialContext(h.t.Context(), "ws://"+h.gateway.Addr()+"/v1/live", header)
	if err != nil {
		h.t.Fatal(err)
	}

	_ = answer.Body.Close()
	h.t.Cleanup(func() { _ = conn.Close() })

	return &socketClient{h.t, conn}
}

// send sends a raw message.
func (s *socketClient) send(message string) {
	s.t.Helper()
	if err := s.conn.WriteMessage(websocket.TextMessage, []byte(message)); err != nil {
		s.t.Fatal(err)
	}
}

func (s *socketClient) subscribe(topic string, since ...string) {
	s.t.Helper()
	tail := ""
	if len(since) > 0 {
		tail = `,"since":"` + since[0] + `"`
	}
	s.send(`{"subscribe":{"workspace":"dsm","topic":"` + topic + `"` + tail + `}}`)
}

// nextMessage waits for the next message and returns its kind, topic, sequence and data.
func (s *socketClient) nextMessage() (what string, topic, sequence string, data string) {
	s.t.Helper()

	if err := s.conn.SetReadDeadline(time.Now().Add(time.Minute)); err != nil {
		s.t.Fatal(err)
	}

	_, raw, err := s.conn.ReadMessage()
	if err != nil {
		s.t.Fatal(err)
	}

	var m gateway.Message
	if err := json.Unmarshal(raw, &m); err != nil || len(m) != 1 {
		s.t.Fatalf("%v in %s", err, raw)
	}

	for what, body := range m {
		switch what {
		case "error":
			return what, body.Topic, body.Code, body.Sentence
		case "pong":
			return what, "", "", ""
		}
		if body.Workspace != "dsm" {
			s.t.Errorf("workspace %q", body.Workspace)
		}
		return what, body.Topic, body.Sequence, string(body.Data)
	}

	return
}

// expect waits for the next message and compares it; data is compared as JSON unless it is "".
func (s *socketClient) expect(what, topic, sequence, data string) {
	s.t.Helper()

	w, to, seq, d := s.nextMessage()
	if w != what || to != topic || seq != sequence {
		s.t.Fatalf("heard %s of %s at %s (%s), want %s of %s at %s", w, to, seq, d, what, topic, sequence)
	}
	if data == "" {
		return
	}

	var want, got any
	if err := errors.Join(json.Unmarshal([]byte(data), &want), json.Unmarshal([]byte(d), &got)); err != nil {
		s.t.Fatal(err)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		s.t.Fatalf("%s of %s (-want +got):\n%s", what, topic, diff)
	}
}

// closed waits for the close frame and returns its code and reason.
func (s *socketClient) closed() (code int, reason string) {
	s.t.Helper()

	if err := s.conn.SetReadDeadline(time.Now().Add(time.Minute)); err != nil {
		s.t.Fatal(err)
	}

	for {
		_, _, err := s.conn.ReadMessage()
		var end *websocket.CloseError
		switch {
		case errors.As(err, &end):
			return end.Code, end.Text
		case err != nil:
			s.t.Fatalf("ended without a close frame: %v", err)
		}
	}
}

// session sets the title and the sequence that GetSession returns.
func (h *testServer) session(title string, sequence uint64) {
	h.respond("get_session", func(proto.Message) (proto.Message, error) {
		return &apiv1.SessionView{Session: &apiv1.SessionSummary{Id: "orari:s", Title: title}, Sequence: sequence, Seats: make([]*apiv1.ParticipantView, h.seats)}, nil
	})
}

func snapshot(title string, sequence int) string {
	return fmt.Sprintf(`{"session":{"id":"orari:s","title":%q,"kind":"SESSION_KIND_UNSPECIFIED","phase":"SESSION_PHASE_UNSPECIFIED","minutes":0,"place":"","movedFrom":[],"calledOffBecause":"","forgotten":false,"wholeDay":false,"dateFound":false,"datesOpen":false},"seats":[],"items":[],`+
		`"sequence":"%d","currentItem":"","paused":false,"approvedBy":[],"talk":[],"minutesSequence":"0","sides":[],"waiting":[],"unnamed":{},"tasks":[],"unclear":0,"calls":0,"forms":[],"documents":[],"questionnaires":[],"smallCells":0}`, title, sequence)
}

func patch(title string, sequence int) string {
	return fmt.Sprintf(`{"session":{"title":%q},"sequence":"%d"}`, title, sequence)
}

const room = "session:orari:s"
