package regioninbox

import (
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog/logproof"
	"tavolo/pkg/formats/signedfigures"
)

var monday = time.Date(2026, 5, 4, 3, 0, 0, 0, time.UTC)

type sender struct {
	t   *testing.T
	key *logproof.Key
}

func newSender(t *testing.T) sender {
	secret, _ := logproof.NewKey()
	key, err := logproof.ReadKey(secret)
	if err != nil {
		t.Fatal(err)
	}
	return sender{t, key}
}

func (s sender) words() string { return signedfigures.Words(s.key.Public(), "it") }

func (s sender) sign(single bool, daysAgo int, ids ...string) string {
	file := signedfigures.File{Single: single, AsOf: monday.AddDate(0, 0, -daysAgo)}
	for _, id := range ids {
		file.Departments = append(file.Departments, signedfigures.Department{ID: id})
	}

	text, err := signedfigures.Sign(file, s.key)
	if err != nil {
		s.t.Fatal(err)
	}
	return text
}

func newInbox(t *testing.T) *Inbox {
	return &Inbox{
		Dir: t.TempDir(), Logger: slog.New(slog.DiscardHandler), Now: func() time.Time { return monday },
		IsLocal: func(id string) bool { return id == "own" }, Fetcher: &Fetcher{AllowLoopback: true},
	}
}

// counted lists the departments that count, each with the day of the month on which it was signed.
func counted(t *testing.T, in *Inbox) string {
	departments, err := in.Departments()
	if err != nil {
		t.Fatal(err)
	}

	var list []string
	for _, d := range departments {
		list = append(list, d.ID+d.SignedAt.Format("2"))
	}
	return strings.Join(list, " ")
}

func TestInbox_CountsEachDepartmentsNewestConfirmedFile(t *testing.T) {
	in, north, south := newInbox(t), newSender(t), newSender(t)
	for _, step := range []struct{ what, text, words, code, want string }{
		{"no words", north.sign(true, 3, "a"), "", "figures/words-missing", ""},
		{"another's words", north.sign(true, 3, "a"), south.words(), "figures/other-words", ""},
		{"the key from the file", north.sign(true, 3, "a"), north.key.Public(), "figures/other-words", ""},
		{"English words", north.sign(true, 3, "a"), signedfigures.Words(north.key.Public(), "en"), "", "a1"},
		{"a second department", north.sign(true, 3, "b"), "", "", "a1 b1"},
		{"a newer file", north.sign(true, 1, "a"), "", "", "a3 b1"},
		{"an older file", north.sign(true, 2, "a"), "", "figures/outdated", "a3 b1"},
		{"another server's claim", south.sign(true, 0, "a"), south.words(), "figures/taken", "a3 b1"},
		{"a local department", south.sign(true, 0, "own"), south.words(), "figures/own-department", "a3 b1"},
		{"an id that is a path", south.sign(true, 0, "../a"), south.words(), "figures/unreadable", "a3 b1"},
		{"the whole server, without b", north.sign(false, 2, "a", "c", "own"), "", "", "a3 c2"},
	} {
		_, err := in.Add(step.text, step.words)
		if got := counted(t, in); decider.CodeOf(err) != step.code || got != step.want {
			t.Fatalf("%s: got %v and %q, want %q and %q", step.what, err, got, step.code, step.want)
		}
	}
}

func TestFetchDue_KeepsTheLastGoodFile(t *testing.T) {
	in, north := newInbox(t), newSender(t)
	var offered atomic.Value
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if offered.Load() == "" || r.Header.Get("Authorization") != "Bearer secret" || r.URL.Path != FilePath("a") {
			w.Header().Set("Tavolo-Code", "account/token-unknown")
			w.WriteHeader(http.StatusUnauthorized)
		}
		_, _ = io.WriteString(w, offered.Load().(string))
	}))
	defer server.Close()

	offered.Store(north.sign(true, 3, "a"))
	file, err := in.Subscribe(t.Context(), Address(server.URL, "a", "secret"), north.words())
	if err != nil {
		t.Fatal(err)
	}

	for _, step := range []struct {
		hours                  time.Duration
		offered, problem, want string
	}{
		{23, north.sign(true, 2, "a"), "", "a1"},
		{24, north.sign(true, 2, "a"), "", "a2"},
		{48, "", "figures/address-ended", "a2"},
		{49, newSender(t).sign(true, 1, "a"), "figures/sender-changed", "a2"},
		{50, north.sign(true, 1, "b"), "figures/sender-changed", "a2"},
		{51, north.sign(true, 3, "a"), "figures/outdated", "a2"},
		{52, north.sign(true, 0, "a"), "", "a4"},
	} {
		offered.Store(step.offered)
		in.Now = func() time.Time { return monday.Add(step.hours * time.Hour) }
		if err := in.FetchDue(t.Context()); err != nil {
			t.Fatal(err)
		}

		list, _ := in.List()
		if got := counted(t, in); len(list) != 1 || list[0].FetchProblem != step.problem || got != step.want {
			t.Fatalf("after %d hours: got %v and %q, want %q and %q", step.hours, list, got, step.problem, step.want)
		}
	}

	in.Now = func() time.Time { return monday.AddDate(0, 1, 0) }
	if err := errors.Join(in.Remove(file.Name), in.FetchDue(t.Context())); err != nil || counted(t, in) != "" {
		t.Errorf("after the removal: got %v and %q, want nothing", err, counted(t, in))
	}
}

func TestFetchRegularly_FetchesOnceADay(t *testing.T) {
	north := newSender(t)
	files := []string{north.sign(true, 2, "a"), north.sign(true, 1, "a"), north.sign(true, 0, "a")}
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, files[int(requests.Add(1)-1)%len(files)])
	}))
	defer server.Close()

	synctest.Test(t, func(t *testing.T) {
		in, start := newInbox(t), time.Now()
		in.Now = func() time.Time { return monday.Add(time.Since(start)) }
		if _, err := in.Subscribe(t.Context(), Address(server.URL, "a", "secret"), north.words()); err != nil {
			t.Fatal(err)
		}
		go in.FetchRegularly(t.Context())

		for _, step := range []struct {
			hours time.Duration
			want  string
		}{{23, "a2"}, {25, "a3"}, {47, "a3"}, {49, "a4"}} {
			time.Sleep(time.Until(start.Add(step.hours * time.Hour)))
			if got := counted(t, in); got != step.want {
				t.Errorf("after %d hours: got %q, want %q", step.hours, got, step.want)
			}
		}
	})
}

func TestSubscribe_NamesWhyAFetchFailed(t *testing.T) {
	north := newSender(t)
	file := north.sign(true, 0, "a")
	largest := file + strings.Repeat("\n", MaxFileBytes-len(file))

	for _, c := range []struct {
		what             string
		status           int
		code, body, want string
	}{
		{"a withdrawn address", http.StatusBadRequest, "token/withdrawn", "", "figures/address-ended"},
		{"an expired address", http.StatusBadRequest, "token/expired", "", "figures/address-ended"},
		{"another department's token", http.StatusBadRequest, "token/not-allowed", "", "figures/address"},
		{"a firewall", http.StatusForbidden, "", "Forbidden", "figures/blocked"},
		{"a firewall's page", http.StatusOK, "", "<html>Request rejected</html>", "figures/blocked"},
		{"a proxy that drops the token", http.StatusUnauthorized, "account/signed-out", "", "figures/blocked"},
		{"a stopped server", http.StatusBadGateway, "", "<html>Bad gateway</html>", "figures/unreachable"},
		{"the largest file", http.StatusOK, "", largest, ""},
		{"a larger file", http.StatusOK, "", largest + "\n", "figures/too-large"},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Tavolo-Code", c.code)
			w.WriteHeader(c.status)
			_, _ = io.WriteString(w, c.body)
		}))

		_, err := newInbox(t).Subscribe(t.Context(), Address(server.URL, "a", "secret"), north.words())
		if decider.CodeOf(err) != c.want {
			t.Errorf("%s: Subscribe() = %v, want %q", c.what, err, c.want)
		}
		server.Close()
	}
}

func TestSubscribe_FollowsTheRulesForOutgoingAddresses(t *testing.T) {
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { requests.Add(1) }))
	defer server.Close()

	plain := Address(server.URL, "a", "secret")
	for _, c := range []struct {
		fetcher       Fetcher
		address, code string
	}{
		{Fetcher{}, plain, "figures/address"},
		{Fetcher{}, strings.Replace(plain, "http", "https", 1), "figures/address-internal"},
		{Fetcher{AllowLoopback: true}, server.URL, "figures/address"},
		{Fetcher{AllowLoopback: true, Hold: true}, plain, "outgoing/held"},
	} {
		in := newInbox(t)
		in.Fetcher = &c.fetcher
		if _, err := in.Subscribe(t.Context(), c.address, ""); decider.CodeOf(err) != c.code || requests.Load() > 0 {
			t.Errorf("Subscribe(%s) = %v after %d requests, want %s and none", c.address, err, requests.Load(), c.code)
		}
	}
}
