package systemtest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"
)

// LiveConnection is a live connection that follows one topic.
type LiveConnection struct {
	t    *testing.T
	Conn *websocket.Conn
	// MayBeRefused makes until return a refusal instead of failing.
	MayBeRefused bool
}

func WatchTopic(t *testing.T, b *Browser, topic string) *LiveConnection {
	t.Helper()
	return WatchTopicIn(t, b, DSM, topic)
}

func WatchTopicIn(t *testing.T, b *Browser, workspace, topic string) *LiveConnection {
	t.Helper()

	base := b.Server.URL()
	header := http.Header{"Origin": {base}}
	for _, c := range b.Client.Jar.Cookies(MustURL(t, b.Server)) {
		header.Add("Cookie", c.String())
	}

	dial := func() (*websocket.Conn, *http.Response, error) {
		return websocket.DefaultDialer.DialContext(t.Context(), strings.Replace(base, "http", "ws", 1)+"/v1/live", header)
	}

	conn, response, err := dial()
	for err != nil && response != nil && response.StatusCode == http.StatusTooManyRequests {
		time.Sleep(PollPause)
		conn, response, err = dial()
	}

	if err != nil {
		t.Fatal(err)
	}

	_ = response.Body.Close()
	t.Cleanup(func() { _ = conn.Close() })

	if err := conn.WriteMessage(
		websocket.TextMessage, fmt.Appendf(nil, `{"subscribe":{"workspace":%q,"topic":%q}}`, workspace, topic),
	); err != nil {
		t.Fatal(err)
	}

	return &LiveConnection{t: t, Conn: conn}
}

// Until reads up to the first message of a kind that contains these words. It ignores the sequence of a patch,
// because a patch may include later changes.
func (w *LiveConnection) Until(kind, words string) string {
	w.t.Helper()

	for {
		if err := w.Conn.SetReadDeadline(time.Now().Add(time.Minute)); err != nil {
			w.t.Fatal(err)
		}

		_, raw, err := w.Conn.ReadMessage()
		if err != nil {
			w.t.Fatal(err)
		}

		var m map[string]json.RawMessage
		if err := json.Unmarshal(raw, &m); err != nil {
			w.t.Fatalf("decode message: %v in %.200s", err, raw)
		}
		if _, told := m["error"]; told {
			if w.MayBeRefused {
				return string(raw)
			}
			w.t.Fatalf("the server sent an error: %s", raw)
		}
		if body, ok := m[kind]; ok && strings.Contains(string(body), words) {
			return string(raw)
		}
	}
}

func MustURL(t *testing.T, server *TestServer) *url.URL {
	t.Helper()
	u, err := url.Parse(server.URL())
	if err != nil {
		t.Fatal(err)
	}
	return u
}
