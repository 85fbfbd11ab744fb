package publishing

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/testkit/longrun"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// Tests that follow the feeds of a whole server as associations do: over every channel, with readers that die, and
// with a server that restarts and rebuilds its views.

// A reader that dies and returns hundreds of times, while new decisions arrive, misses no entry and stores none twice.
// Most lives end at a random moment, often before the first entry. Every twentieth life ends when a new entry is
// stored, so that the test proves as much on a slow machine as on a fast one.
func TestFeedReaderMissesNothingAfterCrashes(t *testing.T) {
	t.Parallel()

	lives := longrun.Choose(300, 1000)
	votes := lives / 10
	server := StartWithRoom(t)
	server.Publish(true)
	var tokens []string // a token allows few requests a second, and this reader sends many

	for range 20 {
		tokens = append(tokens, server.Subscribe(`{}`).Token)
	}

	next, deciding := make(chan struct{}, votes), make(chan struct{})
	go func() {
		defer close(deciding)
		for range next {
			server.Decide()
		}
	}()

	reader, deaths, fedLives := &readerStore{}, 0, 0
	for life := range lives {
		before := reader.count()
		ctx, kill := context.WithCancel(t.Context())
		longest := time.Duration(rand.Int64N(int64(20 * time.Millisecond)))

		if life%10 == 0 {
			next <- struct{}{}
		}

		if life%20 == 0 { // the decision that was just requested is still to come
			longest = time.Minute
			reader.onStore = func() { kill() }
		}

		timer := time.AfterFunc(longest, kill)
		err := followEvents(ctx, server.URL, tokens[life%len(tokens)], reader)
		timer.Stop()

		reader.onStore = nil
		if reader.count() > before {
			fedLives++
		}

		if ctx.Err() != nil {
			deaths++
		} else if err != nil && !strings.Contains(err.Error(), "429") {
			t.Fatalf("life %d: %v", life, err)
		}

		kill()
	}

	close(next)
	<-deciding
	want := server.AwaitEntries(server.Subscribe(`{}`).Token, votes+4) // the example minutes have four decisions
	ctx, cancel := context.WithTimeout(t.Context(), TestTimeout)
	defer cancel()

	reader.notifyAfter(len(want), cancel)
	_ = followEvents(ctx, server.URL, server.Subscribe(`{}`).Token, reader) // ends when the reader has all entries
	var ids []string
	for _, raw := range want {
		var n FeedEntry
		if err := json.Unmarshal([]byte(raw), &n); err != nil {
			t.Fatal(err)
		}
		ids = append(ids, n.Entry.ID)
	}

	if !slices.Equal(reader.ids, ids) || reader.missedEntry {
		t.Errorf("the reader has %d entries, want %d; out of order: %v", len(reader.ids), len(ids), reader.missedEntry)
	}

	t.Logf("%d lives, %d killed, %d got something new; %d entries, %d came again and were known", lives, deaths,
		fedLives, len(reader.ids), reader.duplicates)
	if deaths < lives*8/10 || fedLives < 10 || reader.duplicates == 0 {
		t.Errorf("%d of %d readers were killed, %d got something, %d entries came again: the test proves little", deaths,
			lives, fedLives, reader.duplicates)
	}
}

// Many readers of each kind get the same entries in the same order. A client that reads nothing delays no other
// reader.
func TestFeedReadersOfEachKindGetSameEntries(t *testing.T) {
	t.Parallel()

	readers := longrun.Choose(8, 50)
	const votes = 12
	const total = votes + 4
	server := StartWithRoom(t)
	ctx, cancel := context.WithTimeout(t.Context(), 3*TestTimeout)
	defer cancel()

	var mu sync.Mutex
	hookReaders := map[string]*readerStore{}
	secrets, publicKeys := map[string]string{}, map[string]string{}

	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			return
		}

		mu.Lock()
		m, secret, public := hookReaders[r.URL.Path], secrets[r.URL.Path], publicKeys[r.URL.Path]
		mu.Unlock()

		if m == nil { // the test does not have the secret yet: the sender must retry
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}

		if err := verifyWebhook(body, r.Header, secret, public); err != nil {
			t.Errorf("verify webhook %s: %v", r.URL.Path, err)
		}

		var c struct {
			ID   string
			Data FeedEntry
		}
		err = json.Unmarshal(body, &c)
		idsMatch := c.ID == c.Data.Entry.ID && strings.HasSuffix(c.ID, ",2026:"+r.Header.Get("webhook-id"))
		if err != nil || !idsMatch || r.Header.Get("Content-Type") != "application/cloudevents+json; charset=utf-8" {
			t.Errorf("webhook got %v, %s, %v; want a CloudEvent with the id of its entry", r.Header, body, err)
		}

		m.store(c.Data)
	}))
	defer receiver.Close()

	kinds := map[string][]*readerStore{}
	var reading, hooked sync.WaitGroup
	for i := range readers {
		subscriber := server.Subscribe(`{"places":[{"workspace":"dsm-esempio"}]}`)

		startReader := func(kind string, read func(m *readerStore) error) {
			reader := &readerStore{}
			kinds[kind] = append(kinds[kind], reader)
			reading.Go(func() {
				for reader.count() < total && ctx.Err() == nil {
					if err := read(reader); err != nil && ctx.Err() == nil && reader.count() < total {
						t.Errorf("read %s: %v", kind, err)
						return
					}
				}
			})
		}

		startReader("events", func(m *readerStore) error {
			ctx, done := context.WithCancel(ctx)
			defer done()
			m.notifyAfter(total, done)
			return followEvents(ctx, server.URL, subscriber.Token, m)
		})

		startReader("live", func(m *readerStore) error { return followSocket(ctx, server.URL, subscriber.Token, m, total) })
		startReader("nats", func(m *readerStore) error {
			return followNATS(ctx, server.Node.Server.URL(), subscriber, m,
				total)
		})

		poll := func(path string, read func(m *readerStore, data []byte) error) func(m *readerStore) error {
			return func(m *readerStore) error {
				time.Sleep(3 * PollPause) // three kinds of readers share the token
				response, data, err := Fetch(ctx, server.URL+path, subscriber.Token)
				if err != nil || response.StatusCode != http.StatusOK {
					return fmt.Errorf("%s: %w %s", path, err, data)
				}
				return read(m, data)
			}
		}

		startReader("entries", poll("/v1/feeds/entries?limit=500", readEntries))
		startReader("atom", poll("/v1/feeds/atom?limit=500", readAtom))
		startReader("json", poll("/v1/feeds/json?limit=500", readJSONFeed))
		path := "/hook/" + strconv.Itoa(i)
		var added struct{ Secret, PublicKey string }
		server.CallJSON(apipath.FeedServiceAddWebhook,
			fmt.Sprintf(`{"subscription":%q,"url":%q}`, subscriber.Subscription.ID, receiver.URL+path), &added)
		reader := &readerStore{}
		kinds["webhook"] = append(kinds["webhook"], reader)
		hooked.Add(1)
		reader.notifyAfter(total, sync.OnceFunc(hooked.Done))

		mu.Lock()
		hookReaders[path], secrets[path], publicKeys[path] = reader, added.Secret, added.PublicKey
		mu.Unlock()
	}

	idleSubscriber := server.Subscribe(`{}`) // connects and reads nothing
	for range 5 {
		r, err := http.NewRequestWithContext(ctx, http.MethodGet, server.URL+"/v1/feeds/events", nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Authorization", "Bearer "+idleSubscriber.Token)
		response, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = response.Body.Close() }()
	}

	began := time.Now()
	server.Publish(true)

	for range votes {
		server.Decide()
	}

	reading.Wait()
	delivered := make(chan struct{})
	go func() { hooked.Wait(); close(delivered) }()

	select {
	case <-delivered:
	case <-ctx.Done():
	}

	want := kinds["events"][0].ids
	if len(want) != total || len(kinds) != 7 {
		t.Fatalf("got %d entries, want %d; got %d kinds of readers, want 7", len(want), total, len(kinds))
	}

	for kind, fullScope := range kinds {
		for i, m := range fullScope {
			if !slices.Equal(m.ids, want) || m.missedEntry {
				t.Errorf("%s %d has %v, want %v", kind, i, m.ids, want)
			}
		}
	}

	t.Logf("%d entries at %d readers of each of %d kinds after %s", total, readers, len(kinds),
		time.Since(began).Round(time.Millisecond))
}

// Numbers, ids and contents of entries stay the same when the server restarts, and when the views are rebuilt.
func TestFeedOrderSurvivesRestartAndRebuild(t *testing.T) {
	t.Parallel()

	server := StartWithRoom(t)
	subscriber := server.Subscribe(`{}`)
	server.Publish(true)

	for range 5 {
		server.Decide()
	}

	want := server.AwaitEntries(subscriber.Token, 9)
	if paged := server.AllEntries(subscriber.Token, 2); !slices.Equal(paged, want) {
		t.Error("pages of two entries differ from one page of all")
	}

	for _, what := range []string{"restarted", "rebuilt"} {
		server.Stop()
		if what == "rebuilt" {
			if err := os.RemoveAll(filepath.Join(server.Options.Dir, "views")); err != nil {
				t.Fatal(err)
			}
		}

		server.Start()
		if got := server.AwaitEntries(subscriber.Token, len(want)); !slices.Equal(got, want) {
			t.Errorf("entries of the %s server:\n%s\nwant\n%s", what, strings.Join(got, "\n"), strings.Join(want, "\n"))
		}

		server.Decide()
		longer := server.AwaitEntries(subscriber.Token, len(want)+1)
		if !slices.Equal(longer[:len(want)], want) {
			t.Errorf("%s: a new entry changed those before it", what)
		}

		want = longer
	}
}

func TestFeedToken_OpensOnlyItsScope(t *testing.T) {
	t.Parallel()

	server := StartWithRoom(t)
	server.Publish(true)
	fullScope := server.Subscribe(`{}`)
	want := server.AwaitEntries(fullScope.Token, 4)

	for scope, n := range map[string]int{
		`{"places":[{"workspace":"dsm-esempio","initiative":"csm-orari"}]}`: 4,
		`{"places":[{"workspace":"dsm-altro"}]}`:                            0, `{"areas":["AREA_REHABILITATION"]}`: 4,
		`{"areas":["AREA_STAFF_TRAINING"]}`: 0, `{"outcomes":["OUTCOME_REJECTED"]}`: 0,
		`{"outcomes":["OUTCOME_ADOPTED"]}`: 4,
	} {
		if got := server.AllEntries(server.Subscribe(scope).Token, 50); len(got) != n {
			t.Errorf("%s: %d entries, want %d", scope, len(got), n)
		}
	}

	for _, name := range []string{"entries", "atom", "json", "events", "calendar.ics", "live"} {
		path := "/v1/feeds/" + name
		for _, token := range []string{"", "nobody's"} {
			response, data := server.Get(token, path)
			challenges := response.StatusCode == http.StatusUnauthorized && response.Header.Get("WWW-Authenticate") != ""
			if !challenges || !strings.Contains(string(data), `"message"`) {
				t.Errorf("%s with the token %q = %s, %s; want 401 with a challenge and a message", path, token,
					response.Status, data)
			}
		}
		if response, _ := server.Get("", path+"?token="+fullScope.Token); response.StatusCode == http.StatusOK {
			t.Errorf("%s takes a token from the address", path)
		}
	}

	for _, path := range []string{
		"/v1/workspaces", "/v1/workspaces/dsm-esempio/roles", "/w/dsm-esempio/s/csm-orari:2026-03-05/minutes",
	} {
		if response, _ := server.Get(fullScope.Token, path); response.StatusCode == http.StatusOK {
			t.Errorf("the token of a feed opens %s", path)
		}
	}

	basic := "Basic " + base64.StdEncoding.EncodeToString([]byte("whoever:"+fullScope.Token))
	response, data := server.Get("", "/v1/feeds/entries?limit=1", "Authorization", basic)
	if response.StatusCode != http.StatusOK {
		t.Errorf("token as the password of Basic = %s, %s; want 200", response.Status, data)
	}

	first, data := server.Get(fullScope.Token, "/v1/feeds/atom")
	if again, rest := server.Get(fullScope.Token, "/v1/feeds/atom", "If-None-Match",
		first.Header.Get("ETag")); again.StatusCode != http.StatusNotModified || len(rest) != 0 || len(data) == 0 {
		t.Errorf("feed with its own ETag = %s, want 304 without a body", again.Status)
	}
	if response, data := server.Get(fullScope.Token,
		"/v1/feeds/entries?aftr=1"); response.StatusCode != http.StatusBadRequest {
		t.Errorf("misspelt parameter = %s, %s; want 400", response.Status, data)
	}

	// When a token is revoked, its stream ends and names the reason.
	ctx, cancel := context.WithTimeout(t.Context(), TestTimeout)
	defer cancel()

	ended := make(chan serverEvent, 1)
	seen := make(chan struct{}, 100)

	go func() {
		r, err := http.NewRequestWithContext(ctx, http.MethodGet, server.URL+"/v1/feeds/events", nil)
		if err != nil {
			return
		}

		r.Header.Set("Authorization", "Bearer "+fullScope.Token)
		response, err := http.DefaultClient.Do(r)
		if err != nil {
			return
		}
		defer func() { _ = response.Body.Close() }()

		_ = readEvents(response.Body, func(e serverEvent) bool { // the server ends the stream, as the test expects
			if e.kind == "end" {
				ended <- e
			}
			seen <- struct{}{}
			return true
		})
	}()

	for range want {
		select {
		case <-seen:
		case <-ctx.Done():
			t.Fatal("the stream did not deliver the existing entries")
		}
	}

	server.CallJSON(apipath.FeedServiceRevokeSubscription,
		fmt.Sprintf(`{"subscription":%q}`, fullScope.Subscription.ID), &struct{}{})
	select {
	case e := <-ended:
		if !strings.Contains(e.data, "feeds/token-revoked") {
			t.Errorf("the stream ended with %s, want feeds/token-revoked", e.data)
		}
	case <-ctx.Done():
		t.Error("the stream goes on after its token was revoked")
	}

	if response, data := server.Get(fullScope.Token, "/v1/feeds/entries"); response.StatusCode != http.StatusForbidden {
		t.Errorf("revoked token = %s, %s; want 403", response.Status, data)
	}

	var list struct {
		Subscriptions []struct{ ID, Label, Uses, RevokedAt string }
	}
	server.CallJSON(apipath.FeedServiceListSubscriptions, `{}`, &list)

	for _, s := range list.Subscriptions {
		if s.ID == fullScope.Subscription.ID && (s.Uses == "0" || s.RevokedAt == "" || s.Label != "Associazione") {
			t.Errorf("subscription = %+v, want its label, its uses and when it was revoked", s)
		}
	}

	if len(list.Subscriptions) != 7 {
		t.Errorf("got %d subscriptions, want 7", len(list.Subscriptions))
	}

	fast := server.Subscribe(`{}`)
	var added struct{ Webhook struct{ ID string } }
	server.CallJSON(apipath.FeedServiceAddWebhook,
		fmt.Sprintf(`{"subscription":%q,"url":%q}`, fast.Subscription.ID, server.URL+"/nothing-is-here"), &added)
	server.CallJSON(apipath.FeedServiceEndWebhook, fmt.Sprintf(`{"webhook":%q}`, added.Webhook.ID),
		&struct{}{})
	var remaining struct {
		Subscriptions []struct{ Webhooks []struct{ ID string } }
	}
	server.CallJSON(apipath.FeedServiceListSubscriptions, `{}`, &remaining)

	for _, s := range remaining.Subscriptions {
		if len(s.Webhooks) != 0 {
			t.Errorf("a webhook that was ended is listed: %+v", s)
		}
	}

	floodCtx, done := context.WithTimeout(t.Context(), TestTimeout)
	defer done()

	var refused atomic.Bool
	var flooders sync.WaitGroup
	for range 16 { // until the server refuses one request
		flooders.Go(func() {
			for floodCtx.Err() == nil && !refused.Load() {
				if response, _, err := Fetch(floodCtx, server.URL+"/v1/feeds/entries?limit=1", fast.Token); err == nil &&
					response.StatusCode == http.StatusTooManyRequests {
					refused.Store(true)
				}
			}
		})
	}

	flooders.Wait()
	if !refused.Load() {
		t.Error("requests with one token are never limited, want 429")
	}
}

// No feed contains a name, short id, pseudonym, contribution or reason from the minutes. No file on the disk contains
// a question.
func TestFeedsHaveNoPersonalData(t *testing.T) {
	t.Parallel()

	text := ReadFile(t, "../../examples/1-apertura-del-sabato.yaml")

	replaced := [][2]string{{"name: Ada", "name: zzname"}, {"Il sabato siamo soli", "zzsaid"},
		{"title: Apertura del sabato", "title: zzitem"}, {"title: Terzo incontro", "title: zzsession"},
		{"Aprire il Centro diurno", "zzquestion"}, {"name: DSM Esempio", "name: zzdept"}, {"u3", "zzref"}, {"csm-orari",
			"csm-zz"}}
	marked := string(text)
	for _, r := range replaced {
		if !strings.Contains(marked, r[0]) {
			t.Fatalf("%s is not in the example", r[0])
		}
		marked = strings.ReplaceAll(marked, r[0], r[1])
	}

	server := StartWithRoom(t)
	server.ImportMinutes([]byte(marked))

	server.Record(&commandv1.SetPublication{Workspace: "dsm-esempio", Initiative: "csm-zz", Public: true, WithPast: true},
		&commandv1.RecordAct{Workspace: "dsm-esempio", Decision: "csm-zz:2026-03-05:apertura",
			Reason: ClearText("zzreason"),
			Act:    &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_REVERSED, ByElectorate: true}})
	subscriber := server.Subscribe(`{}`)
	server.AwaitEntries(subscriber.Token, 3)
	var hooked bytes.Buffer
	arrived := make(chan struct{}, 100)

	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = hooked.ReadFrom(r.Body) // one delivery at a time
		arrived <- struct{}{}
	}))
	defer receiver.Close()

	server.CallJSON(apipath.FeedServiceAddWebhook,
		fmt.Sprintf(`{"subscription":%q,"url":%q}`, subscriber.Subscription.ID, receiver.URL+"/?zzurl"), &struct{}{})
	for range 3 {
		select {
		case <-arrived:
		case <-time.After(TestTimeout):
			t.Fatal("the webhook got fewer than 3 entries")
		}
	}

	delivered := hooked.String() + readOverNATS(server, subscriber, 3)
	for _, path := range []string{"/v1/feeds/entries", "/v1/feeds/atom", "/v1/feeds/json", "/v1/feeds/calendar.ics"} {
		_, data := server.Get(subscriber.Token, path)
		if path != "/v1/feeds/calendar.ics" && !bytes.Contains(data, []byte("zzquestion")) {
			t.Errorf("%s does not have the question: the search below proves nothing", path)
		}
		delivered += string(data)
	}

	request := &apiv1.GetInitiativeRequest{Workspace: "dsm-esempio", Initiative: "csm-zz"}
	view, err := bus.Call(t.Context(), server.Room.Conn, query.GetInitiative, request)
	if err != nil || len(view.Participants) != 9 {
		t.Fatalf("got %d participants, %v; want 9", len(view.Participants), err)
	}

	canaries := []string{"zzname", "zzsaid", "zzitem", "zzsession", "zzref", "zzreason"}
	for _, p := range view.Participants {
		canaries = append(canaries, p.Participant)
	}

	for _, canary := range canaries {
		if strings.Contains(delivered, canary) {
			t.Errorf("a feed contains %s", canary)
		}
	}

	server.Stop()

	stored := []string{"zzquestion", "zzname", "zzurl", "whsec_", "Associazione", subscriber.Token}
	ExpectNoPlaintext(t, filepath.Join(server.Options.Dir, "feeds"), stored)
}
