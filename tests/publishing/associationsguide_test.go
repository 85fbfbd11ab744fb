package publishing

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/nats-io/nats.go"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/testkit/testport"
	. "tavolo/tests/systemtest"
)

func TestAssociationsGuide_EveryWayResumesAtItsCursor(t *testing.T) {
	t.Parallel()

	server := StartServer(t, node.Options{FeedsNATS: testport.Address(t), AllowLoopback: true})
	publishGuideMinutes(t, server)

	posted := &LogBuffer{}
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		_, _ = posted.Write([]byte(r.URL.Path + " " + string(body) + "\n"))
	}))
	defer receiver.Close()

	subscription := server.Subscribe(`{}`)
	id, token := subscription.Subscription.ID, subscription.Token
	commands, shown := guideBlocks(t, "associations.md", "sh"), guideBlocks(t, "associations.md", "json")
	follow, addWebhook := commands[0], commands[2]

	shell := guideShell{t, t.TempDir(), []string{"TAVOLO=" + server.URL}}
	ExpectTexts(t, "the first run of the script", shell.run(follow), "g1:"+march+":d1 decided")
	expectShownFields(t, shown[0].code, string(ReadFile(t, filepath.Join(shell.dir, "page.json"))))

	shell.env = append(shell.env, "FEED_TOKEN="+token)
	shell.run(guideBlock{code: strings.ReplaceAll(addWebhook.code, "https://example.org", receiver.URL)})
	Until(t, "the webhook gets the entry", func() bool { return posted.Has("/tavolo ") })
	expectShownFields(t, shown[1].code, strings.TrimPrefix(posted.String(), "/tavolo "))

	var first struct{ Sequence string }
	if err := json.Unmarshal([]byte(askOverNATS(t, server, id, token, `{"after":"0"}`)), &first); err != nil {
		t.Fatal(err)
	}

	next := strings.TrimPrefix(strings.TrimSpace(string(ReadFile(t, filepath.Join(shell.dir, "next")))), server.URL)
	server.Stop()
	server.Start()
	shell.run(guideBlock{code: "echo '" + server.URL + next + "' >next\n"}) // a test server starts on another port
	server.ImportMinutes(guideMinutes(t, march, april))
	server.AwaitEntries(token, 2)
	awaitPublicEntries(t, server, next, 1)

	cursor := `{"after":"` + first.Sequence + `"}`
	expectOnlyApril := func(way, got string) { ExpectTexts(t, way, got, "g1:"+april, "!g1:"+march) }
	expectOnlyApril("the second run of the script", shell.run(follow))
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
		case name == "entries" && have[name] != nil: // the guide shows the first one
			expectShownFields(t, string(value[1:len(value)-1]), string(have[name][1:]))
		case have[name] == nil, string(value) != `"…"` && string(value) != string(have[name]):
			t.Errorf("%s = %s, but the guide shows %s", name, have[name], value)
		}
	}
}
