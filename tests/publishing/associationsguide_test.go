package publishing

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/nats-io/nats.go"

	"tavolo/internal/testkit/testport"
	"tavolo/internal/transport/call/apipath"
	"tavolo/services/tavolo/node"
	. "tavolo/tests/systemtest"
)

func TestAssociationsGuide_EveryWayResumesAtItsCursor(t *testing.T) {
	t.Parallel()

	server := StartServer(t, node.Options{FeedsNATS: testport.Address(t), AllowLoopback: true})
	server.ImportMinutes(guideMinutes(t))
	server.CallJSON(apipath.InitiativeServiceSetPublication, `{"workspace":"`+DSM+`","initiative":"g1","public":true,"withPast":true}`, &struct{}{})

	posted := &LogBuffer{}
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		_, _ = posted.Write([]byte(r.URL.Path + " " + string(body) + "\n"))
	}))
	defer receiver.Close()

	here := strings.NewReplacer("dsm-valle", DSM, "http://127.0.0.1:8420", server.URL, "https://tavolo.example.it", server.URL,
		"https://example.org", receiver.URL, "curl -sSN", `echo "$FEED_ID $FEED_TOKEN"; exec curl -sSN`)
	commands, shown := guideBlocks(t, "associations.md", "sh"), guideBlocks(t, "associations.md", "json")
	shell := shellBeside(t, server)

	stream := StartInBackground(t, shell.command(t.Context(), here.Replace(commands[0].code))).Await("correctsStep")
	_ = stream.Stop(syscall.SIGTERM)
	printed := strings.Fields(stream.Out.String())
	id, token := printed[0], printed[1]
	_, entry, _ := strings.Cut(stream.Out.String(), "data: ")
	expectShownFields(t, shown[0].code, entry)

	shell.env = append(shell.env, "FEED_TOKEN="+token)
	shell.run(guideBlock{code: here.Replace(commands[1].code)})
	Until(t, "the webhook gets the entry", func() bool { return posted.Has("/tavolo ") })
	expectShownFields(t, shown[1].code, strings.TrimPrefix(posted.String(), "/tavolo "))

	var first struct{ Sequence string }
	if err := json.Unmarshal([]byte(askOverNATS(t, server, id, token, `{"after":"0"}`)), &first); err != nil {
		t.Fatal(err)
	}

	server.Stop()
	server.Start()
	server.ImportMinutes(guideMinutes(t, march, april))
	server.AwaitEntries(token, 2)

	cursor := `{"after":"` + first.Sequence + `"}`
	expectOnlyApril := func(way, got string) { ExpectTexts(t, way, got, "g1:"+april, "!g1:"+march) }
	expectOnlyApril("NATS", askOverNATS(t, server, id, token, cursor))
	expectOnlyApril("the WebSocket", askOverSocket(t, server, token, cursor))
	_, page := server.Get(token, "/v1/feeds/entries?after="+first.Sequence)
	expectOnlyApril("the page", string(page))

	server.CallJSON(apipath.FeedServiceAddWebhook,
		`{"subscription":"`+id+`","url":"`+receiver.URL+`/second",`+cursor[1:], &struct{}{})
	Until(t, "the second webhook gets an entry", func() bool { return posted.Has("/second ") })
	_, body, _ := strings.Cut(posted.String(), "/second ")
	body, _, _ = strings.Cut(body, "\n")
	expectOnlyApril("the second webhook", body)
}

// askOverNATS returns the first message of the response.
func askOverNATS(t *testing.T, server *NodeServer, id, token, request string) string {
	t.Helper()
	nc, err := nats.Connect(server.Options.FeedsNATS, nats.UserInfo("association", token), nats.CustomInboxPrefix("feed."+id))
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()

	msg, err := nc.Request("ask."+id, []byte(request), TestTimeout)
	if err != nil || len(msg.Data) == 0 {
		t.Fatalf("response to %s = %v, %v; want an entry", request, msg, err)
	}
	return string(msg.Data)
}

func askOverSocket(t *testing.T, server *NodeServer, token, request string) string {
	t.Helper()
	address := strings.Replace(server.URL, "http", "ws", 1) + "/v1/feeds/live"
	conn, _, err := websocket.DefaultDialer.Dial(address, http.Header{"Authorization": {"Bearer " + token}})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	_ = conn.SetReadDeadline(time.Now().Add(TestTimeout))
	_ = conn.WriteMessage(websocket.TextMessage, []byte(request)) // the read reports a failure
	_, entry, err := conn.ReadMessage()
	if err != nil {
		t.Fatalf("response to %s: %v; want an entry", request, err)
	}
	return string(entry)
}

// expectShownFields compares the fields that a guide shows with the first JSON value in got. "…" stands for any value.
func expectShownFields(t *testing.T, shown, got string) {
	t.Helper()
	var want, have map[string]json.RawMessage
	if json.Unmarshal([]byte(shown), &want) != nil || json.NewDecoder(strings.NewReader(got)).Decode(&have) != nil {
		t.Fatalf("got %s and the guide shows %s, want two objects", got, shown)
	}

	for name, value := range want {
		switch {
		case value[0] == '{':
			expectShownFields(t, string(value), string(have[name]))
		case have[name] == nil, string(value) != `"…"` && string(value) != string(have[name]):
			t.Errorf("%s = %s, but the guide shows %s", name, have[name], value)
		}
	}
}
