package people_test

// The tests use a real mail server on this machine, and a stand-in for the push services of browsers.

import (
	"bufio"
	"bytes"
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/ecdh"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"mime/quotedprintable"
	"net/http"
	"net/http/httptest"
	netmail "net/mail"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/emersion/go-smtp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/sqlite"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people"
)

// newsTest is a bus with stubs for the views, which return the state of one initiative.
type newsTest struct {
	t      testing.TB
	server *bus.Server
	dir    string
	post   *mailServer
	mu     sync.Mutex
	view   *apiv1.InitiativeView
	own    map[string]*apiv1.GetOwnBallotsResponse // by pseudonym
	asked  int
	survey *apiv1.QuestionnaireView
	// founded is true once the first facilitator has an account and the invitation exists.
	founded bool
	service *people.Service // the last one started
	*testService
}

func openCircle(t testing.TB) *newsTest {
	t.Helper()

	server, err := bus.Start(bus.Options{StoreDir: t.TempDir(), Temporary: true, Listen: "127.0.0.1:0"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Shutdown)

	g := &newsTest{
		t: t, server: server, dir: t.TempDir(), post: openPost(t), view: &apiv1.InitiativeView{},
		testService: &testService{t: t},
	}

	views, err := server.Connect(bus.Views)
	if err != nil {
		t.Fatal(err)
	}

	stop, err := bus.Serve(views, bus.Views, "1.0.0", map[string]bus.Handler{"query.get_initiative": func(context.Context, []byte) ([]byte, error) {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.asked++
		return proto.Marshal(g.view)
	}, "query.awaited_answers": func(context.Context, []byte) ([]byte, error) {
		return proto.Marshal(&apiv1.AwaitedAnswersResponse{})
	}, "query.list_questionnaires": func(context.Context, []byte) ([]byte, error) {
		g.mu.Lock()
		defer g.mu.Unlock()
		return proto.Marshal(&apiv1.ListQuestionnairesResponse{Questionnaires: []*apiv1.QuestionnaireView{g.survey}})
	}, "query.get_retention": func(context.Context, []byte) ([]byte, error) {
		return proto.Marshal(&apiv1.RetentionView{})
	}, "query.get_own_ballots": func(_ context.Context, data []byte) ([]byte, error) {
		q := &apiv1.GetOwnBallotsRequest{}
		if err := proto.Unmarshal(data, q); err != nil {
			return nil, err
		}
		g.mu.Lock()
		defer g.mu.Unlock()
		return proto.Marshal(g.own[q.Participant])
	}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(stop)

	if g.testService.nc, err = server.Connect(bus.Gateway); err != nil {
		t.Fatal(err)
	}
	if g.testService.op, err = server.Connect(bus.Operator); err != nil {
		t.Fatal(err)
	}

	return g
}

const lookOften = 20 * time.Millisecond

// serve runs the service in this process.
func (g *newsTest) serve(o people.Options) (stop func()) {
	g.t.Helper()

	nc, err := g.server.Connect(bus.People)
	if err != nil {
		g.t.Fatal(err)
	}

	o.Conn, o.Dir, o.NewsInterval, o.Loopback, o.PublicURL = nc, g.dir, lookOften, true, "https://casa.example.it"
	if o.Logger == nil {
		o.Logger = slog.New(slog.NewTextHandler(io.Discard, nil))
	}

	s, err := people.Start(o)
	if err != nil {
		g.t.Fatal(err)
	}

	g.service = s
	stop = sync.OnceFunc(func() {
		if err := s.Stop(); err != nil {
			g.t.Error(err)
		}
	})
	g.t.Cleanup(stop)

	return stop
}

func (g *newsTest) mail() *people.Mail {
	return &people.Mail{Server: g.post.address, From: "avvisi@casa.example.it"}
}

func (g *newsTest) setView(v *apiv1.InitiativeView) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.view = v
}

// waitForNextCheck waits until the service has completed another check for news.
func (g *newsTest) waitForNextCheck() {
	g.t.Helper()
	g.mu.Lock()
	from := g.asked
	g.mu.Unlock()
	g.until("it looks again", func() bool { g.mu.Lock(); defer g.mu.Unlock(); return g.asked > from+2 })
}

func (g *newsTest) until(what string, holds func() bool) {
	g.t.Helper()
	for end := time.Now().Add(time.Minute); !holds(); time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			g.t.Fatalf("%s: not within a minute", what)
		}
	}
}

// addPerson adds a person to the group and returns their account and pseudonym.
func (g *newsTest) addPerson(name string) (account, participant string) {
	g.t.Helper()
	if !g.founded {
		g.first()
		g.invite("link", takePart, "csm-orari", 0)
		g.founded = true
	}

	must[*peoplev1.EnterResponse](g.t)(g.enter(entry{secret: "link", name: name}))
	who := g.identify("token of " + name)
	return who.Account, who.Memberships[0].Participant
}

func (g *newsTest) news(account string, ask_ *apiv1.AskForNewsRequest, stop string) (*apiv1.NewsView, error) {
	return ask[apiv1.NewsView](g.testService, "news", &peoplev1.NewsRequest{Account: account, Ask: ask_, Stop: stop})
}

var aLink = regexp.MustCompile(`https://casa\.example\.it/news/([A-Za-z0-9_-]+)`)

// words returns the headers and the decoded text of an e-mail.
func (l shortIDLetter) words(t testing.TB) (h netmail.Header, text string) {
	t.Helper()

	m, err := netmail.ReadMessage(strings.NewReader(l.raw))
	if err != nil {
		t.Fatal(err)
	}

	var body io.Reader = m.Body
	if m.Header.Get("Content-Transfer-Encoding") == "quoted-printable" {
		body = quotedprintable.NewReader(body)
	}

	data, err := io.ReadAll(body)
	if err != nil {
		t.Fatal(err)
	}

	return m.Header, string(data)
}

// viewWithNews returns a group with five news items: two coming meetings, one of them moved, a cancelled one, a
// vote that ends soon, and new minutes. It also contains events that cause no message.
func viewWithNews(now time.Time, participant string) *apiv1.InitiativeView {
	at := func(hours int) *timestamppb.Timestamp {
		return timestamppb.New(now.Add(time.Duration(hours) * time.Hour))
	}

	return &apiv1.InitiativeView{Initiative: &apiv1.InitiativeSummary{Title: "Salute mentale a Trieste"}, Sessions: []*apiv1.SessionSummary{
		{Id: "csm-orari:s1", Title: "Gruppo utenti", Phase: apiv1.SessionPhase_SESSION_PHASE_PREPARED, StartsAt: at(100), MovedFrom: []*timestamppb.Timestamp{at(50)}},
		{Id: "csm-orari:s2", Title: "Gruppo utenti", Phase: apiv1.SessionPhase_SESSION_PHASE_PREPARED, StartsAt: at(20)},
		{Id: "csm-orari:s3", Title: "Gruppo utenti", Phase: apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF, StartsAt: at(30)},
		{Id: "csm-orari:s4", Title: "Gruppo utenti", Phase: apiv1.SessionPhase_SESSION_PHASE_CLOSED, ClosedAt: at(-2)},
		{Id: "csm-orari:s5", Phase: apiv1.SessionPhase_SESSION_PHASE_PREPARED, StartsAt: at(200)},
		{Id: "csm-orari:s6", Phase: apiv1.SessionPhase_SESSION_PHASE_CLOSED, ClosedAt: at(-300)},
	}, Decisions: []*apiv1.DecisionSummary{
		{Id: "csm-orari:s1:d1", Question: "Chi ha le chiavi?", Phase: apiv1.DecisionPhase_DECISION_PHASE_OPEN, ClosesAt: at(5), Awaited: []string{participant}},
		{Id: "csm-orari:s1:d2", Phase: apiv1.DecisionPhase_DECISION_PHASE_OPEN, ClosesAt: at(5), Awaited: []string{"another"}},
	}}
}

func TestNewsAreSentOnceWithoutPersonalDetails(t *testing.T) {
	t.Parallel()

	g := openCircle(t)
	said := &lockedWriter{w: &bytes.Buffer{}}
	stop := g.serve(people.Options{Mail: g.mail(), Logger: slog.New(slog.NewTextHandler(said, nil))})
	ada, participant := g.addPerson("Ada")

	for language, want := range map[string][]string{
		"it": {"Ci sono 5 novità", "Un incontro è spostato: ora è", "è annullato", "Puoi ancora votare", "C'è il verbale", "L'incontro è"}, "en": {"There are 5 new things", "A meeting has moved", "is called off", "You can still vote", "The minutes"},
	} {
		g.setView(&apiv1.InitiativeView{})
		address, before := "ada."+language+"@posta.example.it", len(g.post.all())
		view := must[*apiv1.NewsView](t)(g.news(ada, &apiv1.AskForNewsRequest{Mail: address, Language: language}, ""))
		if way := view.Ways[len(view.Ways)-1]; !way.Waits || way.Mail != "a…@posta.example.it" {
			t.Errorf("it is shown as %v", way)
		}

		g.until("a letter asks whether the address is right", func() bool { return len(g.post.all()) == before+1 })
		g.setView(viewWithNews(time.Now(), participant))
		_, text := g.post.all()[before].words(t)
		token := aLink.FindStringSubmatch(text)[1]
		other := must[*apiv1.NewsView](t)(g.news(ada, &apiv1.AskForNewsRequest{Mail: "other." + address, Language: language}, "")).Ways
		g.until("another address is asked after this one was passed over", func() bool { return len(g.post.all()) > before+1 })
		must[*apiv1.NewsView](t)(g.news(ada, nil, other[len(other)-1].Id))

		if before++; len(g.post.all()) != before+1 {
			t.Fatal("something was sent to an address that nobody confirmed")
		}

		g.setView(&apiv1.InitiativeView{})
		if r := must[*peoplev1.NewsLinkResponse](t)(ask[peoplev1.NewsLinkResponse](
			g.testService, "news_link", &peoplev1.NewsLinkRequest{Token: token, Confirm: true},
		)); !r.Confirmed {
			t.Fatal("the link confirms nothing")
		}

		g.waitForNextCheck()
		g.setView(viewWithNews(time.Now(), participant))
		g.until("a letter tells what is new", func() bool { return len(g.post.all()) == before+2 })
		g.waitForNextCheck()

		if n := len(g.post.all()); n != before+2 {
			t.Fatalf("%d letters instead of one", n-before-1)
		}

		l := g.post.all()[before+1]
		head, text := l.words(t)
		for _, w := range want {
			if !strings.Contains(text, w) {
				t.Errorf("%s: the letter lacks %q:\n%s", language, w, text)
			}
		}

		if head.Get("List-Unsubscribe") != "<https://casa.example.it/news/"+token+">" || head.Get("List-Unsubscribe-Post") != "List-Unsubscribe=One-Click" || l.to != address || l.from != "avvisi@casa.example.it" {
			t.Errorf("%s: %v to %s", language, head, l.to)
		}

		host, _ := os.Hostname()
		// The token and the random id may contain any short word by chance.
		id, _, _ := strings.Cut(head.Get("Message-ID"), "@")
		unwrapped := strings.NewReplacer("=\r\n", "", "=\n", "").Replace(l.raw)
		rest := strings.NewReplacer(address, "", token, "", id, "").Replace(unwrapped)

		for _, never := range []string{"Ada", "Giulia", "dsm", "csm", "orari", "utenti", "utente", "mental", "Trieste", "chiavi", "go-mail", host} {
			if strings.Contains(rest, never) {
				t.Errorf("%s: the letter says %q:\n%s", language, never, l.raw)
			}
		}

		if r := must[*peoplev1.NewsLinkResponse](t)(ask[peoplev1.NewsLinkResponse](
			g.testService, "news_link", &peoplev1.NewsLinkRequest{Token: token, Stop: true},
		)); r.Known {
			t.Error("one tap does not end it")
		}

		for _, forged := range []string{"", "x", token[:len(token)-2] + "AA", base64.RawURLEncoding.EncodeToString(make([]byte, 32))} {
			if r := must[*peoplev1.NewsLinkResponse](t)(ask[peoplev1.NewsLinkResponse](
				g.testService, "news_link", &peoplev1.NewsLinkRequest{Token: forged, Confirm: true},
			)); r.Known {
				t.Errorf("%q is a link", forged)
			}
		}
	}

	stop()
	for _, file := range []string{"accounts.db", "accounts.db-wal"} {
		if data, err := os.ReadFile(g.dir + "/" + file); err == nil && bytes.Contains(data, []byte("posta.example")) {
			t.Errorf("an address lies in clear in %s", file)
		}
	}

	if strings.Contains(said.w.String(), "posta.example") {
		t.Error("an address stands in the log")
	}
}

// Only participants who have not voted in a secret vote get a
// reminder. The stored data must afterwards be the same for all.
func TestSecretVoteReminderLeavesNoTrace(t *testing.T) {
	t.Parallel()

	g := openCircle(t)
	stop := g.serve(people.Options{Mail: g.mail()})
	const vote, silent = "i-3f9a2c7b10:s-08d1e5a2c4:d-b7c0914fe2", "i-3f9a2c7b10:s-08d1e5a2c4:d-0000000001"
	g.own = map[string]*apiv1.GetOwnBallotsResponse{}
	who := map[string]string{}

	for _, name := range []string{"Ada", "Bruno", "Carla", "Dina"} {
		account, participant := g.addPerson(name)
		who[name] = participant
		address := strings.ToLower(name) + "@posta.example.it"
		before := len(g.post.all())
		must[*apiv1.NewsView](t)(g.news(account, &apiv1.AskForNewsRequest{Mail: address}, ""))
		g.until("a letter asks whether the address is right", func() bool { return len(g.post.all()) > before })
		_, text := g.post.all()[before].words(t)
		must[*peoplev1.NewsLinkResponse](t)(ask[peoplev1.NewsLinkResponse](
			g.testService, "news_link", &peoplev1.NewsLinkRequest{Token: aLink.FindStringSubmatch(text)[1], Confirm: true},
		))
	}

	g.waitForNextCheck()
	asked := len(g.post.all())

	line := func(name, receipt string) *apiv1.OwnBallot {
		return &apiv1.OwnBallot{Decision: vote, Participant: who[name], Open: true, Receipt: receipt}
	}

	open := line("Carla", "") // an open vote in which everyone has voted
	open.Choice = eventv1.Choice_CHOICE_FOR

	g.mu.Lock()
	g.own = map[string]*apiv1.GetOwnBallotsResponse{
		who["Ada"]:   {Ballots: []*apiv1.OwnBallot{line("Ada", ""), line("Bruno", "5e1f")}}, // she also holds his proxy
		who["Bruno"]: {Ballots: []*apiv1.OwnBallot{line("Bruno", "5e1f")}},
		who["Carla"]: {Ballots: []*apiv1.OwnBallot{open}},
		who["Dina"]:  {Ballots: []*apiv1.OwnBallot{line("Dina", "")}, ReceiptsUnknown: true},
	}

	ends := timestamppb.New(time.Now().Add(5 * time.Hour))
	g.view = &apiv1.InitiativeView{Decisions: []*apiv1.DecisionSummary{{Id: vote, Question: "Chi ha le chiavi?", Phase: apiv1.DecisionPhase_DECISION_PHASE_OPEN, ClosesAt: ends},
		{Id: silent, Phase: apiv1.DecisionPhase_DECISION_PHASE_OPEN, ClosesAt: ends, Stopped: true}}}
	g.mu.Unlock()

	g.until("a letter says that a vote ends", func() bool { return len(g.post.all()) > asked })
	g.waitForNextCheck()

	told := g.post.all()[asked:]
	if len(told) != 1 || told[0].to != "ada@posta.example.it" {
		t.Fatalf("told: %v", told)
	}
	if _, text := told[0].words(t); !strings.Contains(text, "Puoi ancora votare") || strings.Contains(text, "chiavi") {
		t.Errorf("she reads:\n%s", text)
	}

	stop()
	db, err := sqlite.Open(filepath.Join(g.dir, "accounts.db"), sqlite.Options{Durable: true})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = db.Close() }()

	var same int
	if err := db.Read().QueryRow(`SELECT count(*) FROM way JOIN tiding ON way.id = tiding.way WHERE way.told > 0 AND tiding.told > 0`).Scan(&same); err != nil || same != 2 {
		t.Errorf("%d people of two have the same behind them, %v", same, err)
	}
}

func TestInvalidMailAddressesAreRefused(t *testing.T) {
	t.Parallel()

	g := openCircle(t)
	stop := g.serve(people.Options{Mail: g.mail()})
	ada, _ := g.addPerson("Ada")
	for _, wrong := range []string{"", "ada", "ada@", "Ada <ada@posta.example.it>", "ada@posta.example.it\r\nBcc: x@y.it", strings.Repeat("a", 250) + "@b.it"} {
		_, err := g.news(ada, &apiv1.AskForNewsRequest{Mail: wrong}, "")
		refused(t, err, "account/mail-malformed")
	}

	for range 5 { // repeatedly to another person's mailbox
		must[*apiv1.NewsView](t)(g.news(ada, &apiv1.AskForNewsRequest{Mail: "bruno@posta.example.it"}, ""))
	}

	_, err := g.news(ada, &apiv1.AskForNewsRequest{Mail: "bruno@posta.example.it"}, "")
	refused(t, err, "account/news-too-fast")
	stop()
	g.serve(people.Options{})
	_, err = g.news(ada, &apiv1.AskForNewsRequest{Mail: "ada@posta.example.it"}, "")
	refused(t, err, "account/news-unavailable")
}

func TestRejectedMailIsRetriedAndUnknownAddressDeleted(t *testing.T) {
	t.Parallel()

	g := openCircle(t)
	g.serve(people.Options{Mail: g.mail()})
	ada, _ := g.addPerson("Ada")
	tries := 0

	g.post.set(func() error {
		if tries++; tries < 3 {
			return &smtp.SMTPError{Code: 451, Message: "later"}
		}
		return nil
	}, nil)

	must[*apiv1.NewsView](t)(g.news(ada, &apiv1.AskForNewsRequest{Mail: "ada@posta.example.it"}, ""))
	g.until("it arrives in the end", func() bool { return len(g.post.all()) == 1 })

	g.post.set(nil, func() error {
		return &smtp.SMTPError{Code: 550, EnhancedCode: smtp.EnhancedCode{5, 1, 1}, Message: "nobody of that name"}
	})

	must[*apiv1.NewsView](t)(g.news(ada, &apiv1.AskForNewsRequest{Mail: "nobody@posta.example.it"}, ""))
	g.until("the address is forgotten", func() bool { v, err := g.news(ada, nil, ""); return err == nil && len(v.Ways) == 1 })
}

const (
	childURL, childPassword, childFolder, childMail = "PEOPLE_TEST_URL", "PEOPLE_TEST_PASSWORD", "PEOPLE_TEST_DIR", "PEOPLE_TEST_MAIL"
)

func TestMain(m *testing.M) {
	if os.Getenv(childURL) != "" {
		nc, err := bus.Dial(os.Getenv(childURL), bus.People, os.Getenv(childPassword))
		if err == nil {
			_, err = people.Start(people.Options{Conn: nc, Dir: os.Getenv(childFolder), NewsInterval: lookOften, Loopback: true,
				PublicURL: "https://casa.example.it",
				Mail:      &people.Mail{Server: os.Getenv(childMail), From: "avvisi@casa.example.it"}})
		}

		if err != nil {
			fmt.Println(err)
			os.Exit(1)
		}

		fmt.Println("ready")
		select {} // until the parent kills it
	}

	os.Exit(m.Run())
}

// process runs the service in another process. kill sends SIGKILL.
func (g *newsTest) process() (kill func()) {
	g.t.Helper()

	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), childURL+"="+g.server.URL(), childPassword+"="+g.server.Password(bus.People), childFolder+"="+g.dir, childMail+"="+g.post.address)
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}

	if err != nil {
		g.t.Fatal(err)
	}

	kill = sync.OnceFunc(func() { _ = cmd.Process.Kill(); _ = cmd.Wait() })
	g.t.Cleanup(kill)

	if line, err := bufio.NewReader(out).ReadString('\n'); line != "ready\n" {
		g.t.Fatalf("the process says %q, %v", line, err)
	}

	return kill
}

// If the service is killed before it sends the text, it sends the news after the next start. If it is killed later,
// it does not send it again.
func TestNewsAreSentOnceDespiteKills(t *testing.T) {
	t.Parallel()

	g := openCircle(t)
	stop := g.serve(people.Options{Mail: g.mail()})
	ada, participant := g.addPerson("Ada")
	must[*apiv1.NewsView](t)(g.news(ada, &apiv1.AskForNewsRequest{Mail: "ada@posta.example.it"}, ""))
	g.until("a letter asks", func() bool { return len(g.post.all()) == 1 })
	_, text := g.post.all()[0].words(t)
	must[*peoplev1.NewsLinkResponse](t)(ask[peoplev1.NewsLinkResponse](
		g.testService, "news_link", &peoplev1.NewsLinkRequest{Token: aLink.FindStringSubmatch(text)[1], Confirm: true},
	))
	g.waitForNextCheck()
	stop()

	reached, gone := make(chan struct{}, 9), make(chan struct{})
	hold := func() error { reached <- struct{}{}; <-gone; return errors.New("nobody is there any more") }
	g.post.set(hold, nil)
	kill := g.process()
	g.setView(viewWithNews(time.Now(), participant))
	<-reached // the server has the recipient but no text yet
	kill()
	g.post.set(nil, hold)
	kill = g.process()
	<-reached // the server has the text but has not responded
	kill()
	close(gone)

	if n := len(g.post.all()); n != 2 {
		t.Fatalf("%d letters left before the second kill, want the question and one", n)
	}

	g.post.set(nil, nil)
	g.process()
	g.waitForNextCheck()

	if n := len(g.post.all()); n != 2 {
		t.Errorf("after the kill %d more letters tell the same", n-2)
	}
}

// browser is a stand-in for a browser, which provides its keys and decrypts messages according to RFC 8291.
type browser struct {
	key    *ecdh.PrivateKey
	secret []byte
}

func (b browser) open(t testing.TB, sealed []byte) string {
	t.Helper()

	salt, point, text := sealed[:16], sealed[21:86], sealed[86:]
	of, err := ecdh.P256().NewPublicKey(point)
	if err != nil {
		t.Fatal(err)
	}

	shared := must[[]byte](t)(b.key.ECDH(of))

	derive := func(secret, salt []byte, info string, n int) []byte {
		return must[[]byte](t)(hkdf.Key(sha256.New, secret, salt, info, n))
	}

	ikm := derive(shared, b.secret, "WebPush: info\x00"+string(b.key.PublicKey().Bytes())+string(point), 32)
	block := must[cipher.Block](t)(aes.NewCipher(derive(ikm, salt, "Content-Encoding: aes128gcm\x00", 16)))
	plain := must[[]byte](t)(must[cipher.AEAD](t)(cipher.NewGCM(block)).Open(nil, derive(ikm, salt, "Content-Encoding: nonce\x00", 12), text, nil))

	return string(bytes.TrimRight(plain, "\x00\x02"))
}

func TestBrowserNotificationIsEncrypted(t *testing.T) {
	t.Parallel()

	g := openCircle(t)
	g.serve(people.Options{})
	ada, participant := g.addPerson("Ada")
	b := browser{must[*ecdh.PrivateKey](t)(ecdh.P256().GenerateKey(rand.Reader)), make([]byte, 16)}
	_, _ = rand.Read(b.secret)
	type push struct {
		head http.Header
		body []byte
	}
	pushed, status := make(chan push, 9), http.StatusCreated

	outside := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		w.WriteHeader(status)
		pushed <- push{r.Header, body}
	}))
	defer outside.Close()

	at := &apiv1.PushBrowser{Endpoint: outside.URL + "/push/1", P256Dh: base64.RawURLEncoding.EncodeToString(b.key.PublicKey().Bytes()), Auth: base64.RawURLEncoding.EncodeToString(b.secret)}
	for name, wrong := range map[string]*apiv1.PushBrowser{
		"no address": {Endpoint: "file:///etc/passwd", P256Dh: at.P256Dh, Auth: at.Auth},
		"no key":     {Endpoint: at.Endpoint, P256Dh: at.Auth, Auth: at.Auth}, "no secret": {Endpoint: at.Endpoint, P256Dh: at.P256Dh},
	} {
		if _, err := g.news(ada, &apiv1.AskForNewsRequest{Browser: wrong}, ""); err == nil {
			t.Errorf("%s is taken", name)
		}
	}

	view := must[*apiv1.NewsView](t)(g.news(ada, &apiv1.AskForNewsRequest{Browser: at, Language: "it"}, ""))
	if len(view.Ways) != 1 || view.Ways[0].Waits || view.PushKey == "" || view.Mail {
		t.Fatalf("%v", view)
	}

	g.waitForNextCheck()
	g.setView(viewWithNews(time.Now(), participant))

	p := <-pushed
	if got, want := b.open(t, p.body), `{"body":"Hai 5 novità da leggere.","page":"/","title":"C'è una novità"}`; got != want {
		t.Errorf("the browser reads %s", got)
	}
	if p.head.Get("Content-Encoding") != "aes128gcm" || !strings.HasPrefix(p.head.Get("Authorization"), "vapid ") || !strings.Contains(p.head.Get("Authorization"), view.PushKey) {
		t.Errorf("%v", p.head)
	}

	g.waitForNextCheck()
	if len(pushed) != 0 {
		t.Error("it is told twice")
	}

	status = http.StatusGone // the browser has unsubscribed
	next := viewWithNews(time.Now(), participant)
	next.Sessions[1].StartsAt = timestamppb.New(time.Now().Add(time.Hour))
	g.setView(next)
	g.until("the browser is forgotten", func() bool { v, err := g.news(ada, nil, ""); return err == nil && len(v.Ways) == 0 })
}
