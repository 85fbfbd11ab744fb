package notify_test

import (
	"bufio"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/emersion/go-smtp"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people"
	. "tavolo/services/people/internal/peopletest"
)

// tooManyRefusals is more consecutive refusals than an unknown address survives.
const tooManyRefusals = 7

func TestNewsAreSentOnceWithoutPersonalDetails(t *testing.T) {
	t.Parallel()
	f, ada := startWithMail(t)
	followLink := func(req *peoplev1.NewsLinkRequest) (known bool) {
		return Must(f.Server, peoplecall.NewsLink, req).Known
	}

	for language, want := range map[string][]string{
		"it": {
			"Ci sono 5 novità", "Un incontro è spostato: ora è", "è annullato", "Puoi ancora votare", "C'è il verbale",
			"L'incontro è",
		},
		"en": {"There are 5 updates", "A meeting has moved", "is cancelled", "You can still vote", "The minutes"},
	} {
		address, earlier := "ada."+language+"@posta.example.it", len(f.mailServer.received())
		token := f.addAddress(ada, address, language)
		channel := WantLen(t, "channels", f.channels(ada), 1)[0]
		WantEqual(t, "the new address waits", channel.Waits, true)
		WantEqual(t, "masked address", channel.Mail, "a…@posta.example.it")

		// The confirmation of a second address shows that a check has passed over the unconfirmed one.
		f.initiative.Store(viewWithNews(ada))
		f.addAddress(ada, "other."+address, language)
		Must(f.Server, peoplecall.News, &peoplev1.NewsRequest{Account: ada.Account, Stop: f.channels(ada)[1].Id})
		WantLen(t, "e-mails before the confirmation", f.mailServer.received()[earlier:], 2)

		f.initiative.Store(nil)
		f.confirm(token)
		f.initiative.Store(viewWithNews(ada))
		news := f.waitForEmail(earlier + 2)
		f.waitForNextCheck()
		WantLen(t, "e-mails with news", f.mailServer.received()[earlier+2:], 1)

		WantContains(t, "news in "+language, news.text(t), want...)
		WantEqual(t, "envelope and headers",
			[]string{news.from, news.to, news.header(t, "List-Unsubscribe"), news.header(t, "List-Unsubscribe-Post")},
			[]string{sender, address, "<" + publicURL + "/news/" + token + ">", "List-Unsubscribe=One-Click"})

		// The token and the random id may contain any short word by chance.
		messageID, _, _ := strings.Cut(news.header(t, "Message-ID"), "@")
		unwrapped := strings.NewReplacer("=\r\n", "", "=\n", "").Replace(news.raw)
		WantLacks(t, "news in "+language, strings.NewReplacer(address, "", token, "", messageID, "").Replace(unwrapped),
			"Ada", "Giulia", "dsm", "csm", "orari", "utenti", "utente", "mental", "Trieste", "chiavi", "go-mail",
			OK(os.Hostname())(t))

		WantEqual(t, "address is known after one tap", followLink(&peoplev1.NewsLinkRequest{Token: token, Stop: true}), false)
		for _, forged := range []string{"", "x", token[:len(token)-2] + "AA", strings.Repeat("A", len(token))} {
			WantEqual(t, "token "+forged+" is known", followLink(&peoplev1.NewsLinkRequest{Token: forged, Confirm: true}), false)
		}
	}

	f.Stop()
	f.WantNowhere("posta.example")
}

// Only participants who have not voted in a secret vote get a reminder. The stored data must afterwards be the same for
// all.
func TestSecretVoteReminderLeavesNoTrace(t *testing.T) {
	t.Parallel()
	f, ada := startWithMail(t)
	bruno, carla, dina := f.Join("link", "Bruno"), f.Join("link", "Carla"), f.Join("link", "Dina")
	for name, person := range map[string]Person{"ada": ada, "bruno": bruno, "carla": carla, "dina": dina} {
		f.confirm(f.addAddress(person, name+"@posta.example.it", ""))
	}

	vote, stopped := endingVote("i-3f9a2c7b10:s-08d1e5a2c4:d-b7c0914fe2"), endingVote("i-3f9a2c7b10:s-08d1e5a2c4:d-01")
	stopped.Stopped = true
	ballot := func(person Person, receipt string) *apiv1.OwnBallot {
		return &apiv1.OwnBallot{Decision: vote.Id, Participant: Pseudonym(person), Open: true, Receipt: receipt}
	}
	castOpenly := ballot(carla, "") // as in an open vote in which everyone has voted
	castOpenly.Choice = eventv1.Choice_CHOICE_FOR

	for person, own := range map[Person]*apiv1.GetOwnBallotsResponse{
		ada:   {Ballots: []*apiv1.OwnBallot{ballot(ada, ""), ballot(bruno, "5e1f")}}, // she also holds his proxy
		bruno: {Ballots: []*apiv1.OwnBallot{ballot(bruno, "5e1f")}},
		carla: {Ballots: []*apiv1.OwnBallot{castOpenly}},
		dina:  {Ballots: []*apiv1.OwnBallot{ballot(dina, "")}, ReceiptsUnknown: true},
	} {
		f.ownBallots.Store(Pseudonym(person), own)
	}
	f.initiative.Store(&apiv1.InitiativeView{Decisions: []*apiv1.DecisionSummary{vote, stopped}})

	reminder := f.waitForEmail(4)
	f.waitForNextCheck()
	WantLen(t, "reminders", f.mailServer.received()[4:], 1)
	WantEqual(t, "recipient", reminder.to, "ada@posta.example.it")
	WantContains(t, "reminder", reminder.text(t), "Puoi ancora votare")
	WantLacks(t, "reminder", reminder.text(t), "chiavi")

	f.Stop()
	db := f.OpenDB("accounts.db")
	defer db.Close()
	marked := sqlq.Read(t.Context(), db).Query(
		`SELECT account FROM way JOIN tiding ON way.id = tiding.way WHERE way.told > 0 AND tiding.told > 0 ORDER BY 1`)
	WantEqual(t, "accounts that count as reminded", OK(marked.Strings())(t), []string{ada.Account, bruno.Account})
}

func TestInvalidMailAddressesAreRefused(t *testing.T) {
	t.Parallel()
	f, ada := startWithMail(t)
	add := func(address string) error { return ErrorOf(f.subscribe(ada, &apiv1.AskForNewsRequest{Mail: address})) }

	for _, address := range []string{
		"", "ada", "ada@", "Ada <ada@posta.example.it>", "ada@posta.example.it\r\nBcc: x@y.it",
		strings.Repeat("a", 250) + "@b.it",
	} {
		WantRefusal(t, add(address), "account/mail-malformed")
	}

	for range 5 { // repeatedly to another person's mailbox
		NoError(t, add("bruno@posta.example.it"))
	}
	WantRefusal(t, add("bruno@posta.example.it"), "account/news-too-fast")

	f.Restart() // without a mail server
	WantRefusal(t, add("ada@posta.example.it"), "account/news-unavailable")
}

func TestRejectedMailIsRetriedAndUnknownAddressDeleted(t *testing.T) {
	t.Parallel()
	f, ada := startWithMail(t)

	var attempts atomic.Int32
	f.mailServer.setHooks(mailHooks{onRecipient: func() error {
		if attempts.Add(1) < 3 {
			return &smtp.SMTPError{Code: 451, Message: "later"}
		}
		return nil
	}})
	f.addAddress(ada, "ada@posta.example.it", "")

	f.mailServer.setHooks(mailHooks{onText: func() error { return unknownRecipient }})
	OK(f.subscribe(ada, &apiv1.AskForNewsRequest{Mail: "unknown@posta.example.it"}))(t)
	f.waitUntil("the unknown address is deleted", func() bool { return len(f.channels(ada)) == 1 })
}

func TestNews_KeepsAddressWhenSenderIsRefused(t *testing.T) {
	t.Parallel()
	f, ada := startWithMail(t)
	f.confirm(f.addAddress(ada, "ada@posta.example.it", ""))

	var attempts atomic.Int32
	f.mailServer.setHooks(mailHooks{onSender: func() error {
		attempts.Add(1)
		return &smtp.SMTPError{Code: 553, EnhancedCode: smtp.EnhancedCode{5, 7, 1}, Message: "not your address"}
	}})
	f.initiative.Store(viewWithNews(ada))
	f.waitUntil("the server has refused the sender repeatedly", func() bool { return attempts.Load() >= tooManyRefusals })

	WantEqual(t, "the address waits for confirmation", WantLen(t, "channels", f.channels(ada), 1)[0].Waits, false)
	WantEqual(t, "refusal in the status", f.mailStatus().RejectionCodes, "553 5.7.1")
	WantDifferent(t, "time of the last failure", f.mailStatus().FailedAt.GetSeconds(), 0)

	f.mailServer.setHooks(mailHooks{})
	f.waitForEmail(1)
	f.waitUntil("the status has no refusal", func() bool { return f.mailStatus().RejectionCodes == "" })
}

func TestMail_RequiresTLSAndSignIn(t *testing.T) {
	t.Parallel()
	const password = "una frase lunga"
	certified := httptest.NewTLSServer(nil)
	defer certified.Close()
	trusting, distrusting := x509.NewCertPool(), x509.NewCertPool()
	trusting.AddCert(certified.Certificate())

	for name, c := range map[string]struct {
		scheme, password string
		roots            *x509.CertPool
		arrives          bool
	}{
		"TLS from the first byte":                  {"smtps", password, trusting, true},
		"TLS begun later":                          {"smtp", password, trusting, true},
		"a wrong password":                         {"smtps", "un'altra", trusting, false},
		"an unknown server":                        {"smtps", password, distrusting, false},
		"on this machine, signed by itself":        {"smtp", password, nil, true}, // as with Debian's Postfix
		"on this machine, TLS from the first byte": {"smtps", password, nil, true},
		"an unknown server later":                  {"smtp", password, distrusting, false},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.mailServer = &mailServer{password: password}
			f.mailServer.listen(t, c.scheme, &tls.Config{Certificates: certified.TLS.Certificates})
			options := serviceOptions(f.mailServer.address)
			options.Mail.User, options.Mail.Password, options.Mail.Roots = "avvisi", c.password, c.roots

			OK(f.subscribe(f.serveGroup(options), &apiv1.AskForNewsRequest{Mail: "ada@posta.example.it"}))(t)
			if c.arrives {
				WantEqual(t, "recipient", f.waitForEmail(0).to, "ada@posta.example.it")
				return
			}

			f.waitUntil("the service connects", func() bool { return f.mailServer.connections.Load() > 0 })
			f.Stop()
			WantLen(t, "e-mails", f.mailServer.received(), 0)
		})
	}
}

// On a full disk, the service cannot record that a message is about to be sent. It retries regularly, and must send
// nothing before it can write the record.
func TestMail_SendsNothingWhileItCannotRecordIt(t *testing.T) {
	t.Parallel()
	f, ada := startWithMail(t)
	f.Exec("accounts.db", `CREATE TRIGGER full BEFORE UPDATE ON way WHEN NEW.asked = 1
		BEGIN SELECT RAISE(ABORT, 'database or disk is full'); END`)
	var attempts atomic.Int32
	f.mailServer.setHooks(mailHooks{onRecipient: func() error { attempts.Add(1); return nil }})

	OK(f.subscribe(ada, &apiv1.AskForNewsRequest{Mail: "ada@posta.example.it"}))(t)
	f.waitUntil("the service has tried three times", func() bool { return attempts.Load() >= 3 })
	WantLen(t, "e-mails while the disk is full", f.mailServer.received(), 0)

	f.Exec("accounts.db", `DROP TRIGGER full`)
	f.waitForEmail(0).token(t)
}

// The environment variables of a child process that runs the service.
const (
	childBus, childPassword = "PEOPLE_TEST_URL", "PEOPLE_TEST_PASSWORD"
	childDir, childMail     = "PEOPLE_TEST_DIR", "PEOPLE_TEST_MAIL"
)

func TestMain(m *testing.M) {
	if os.Getenv(childBus) == "" {
		os.Exit(m.Run())
	}

	options := serviceOptions(os.Getenv(childMail))
	conn, err := bus.DialCluster(os.Getenv(childBus), bus.People, os.Getenv(childPassword), "")
	if err == nil {
		options.Conn, options.Dir = conn, os.Getenv(childDir)
		_, err = people.Start(options)
	}
	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}

	fmt.Println("ready")
	select {} // until the parent kills it
}

// startChild runs the service in another process. kill sends SIGKILL.
func (f *fixture) startChild() (kill func()) {
	f.T.Helper()
	child := exec.Command(os.Args[0])
	child.Env = append(os.Environ(), childBus+"="+f.Bus.URL(), childPassword+"="+f.Bus.Password(bus.People),
		childDir+"="+f.Dir, childMail+"="+f.mailServer.address)
	output := bufio.NewReader(OK(child.StdoutPipe())(f.T))
	NoError(f.T, child.Start())

	kill = sync.OnceFunc(func() { _ = child.Process.Kill(); _ = child.Wait() })
	f.T.Cleanup(kill)
	if line, err := output.ReadString('\n'); line != "ready\n" {
		f.T.Fatalf("the child printed %q (%v), want ready", line, err)
	}

	return kill
}

// If the service is killed before it sends the text, it sends the news after the next start. If it is killed later,
// it does not send it again.
func TestNewsAreSentOnceDespiteKills(t *testing.T) {
	t.Parallel()
	f, ada := startWithMail(t)
	f.confirm(f.addAddress(ada, "ada@posta.example.it", ""))
	f.Stop()

	reached, released := make(chan struct{}, 9), make(chan struct{})
	block := func() error {
		reached <- struct{}{}
		<-released
		return errors.New("the client was killed")
	}

	f.mailServer.setHooks(mailHooks{onRecipient: block})
	kill := f.startChild()
	f.initiative.Store(viewWithNews(ada))
	<-reached // the server has the recipient but no text yet
	kill()

	f.mailServer.setHooks(mailHooks{onText: block})
	kill = f.startChild()
	<-reached // the server has the text but has not responded
	kill()
	close(released)
	WantLen(t, "confirmation and news before the second kill", f.mailServer.received(), 2)

	f.mailServer.setHooks(mailHooks{})
	f.startChild()
	f.waitForNextCheck()
	WantLen(t, "e-mails after the next start", f.mailServer.received(), 2)
}

// A recorded proxy and a request for confirmation can last longer than the week for which their notices are stored.
func TestLongLastingNews_AreSentOnce(t *testing.T) {
	t.Parallel()

	f := newFixture(t)
	var clockOffset atomic.Int64
	options := serviceOptions(f.mailServer.address)
	options.Now = func() time.Time { return time.Now().Add(time.Duration(clockOffset.Load())) }
	ada := f.serveGroup(options)
	f.confirm(f.addAddress(ada, "ada@posta.example.it", "en"))

	f.vote.Store(&apiv1.DecisionView{Id: "csm-orari:s1:d1", Electors: []*eventv1.Elector{
		{Participant: Pseudonym(ada), Proxy: &eventv1.Proxy{To: "u9", EnteredBy: "p1", EnteredAt: inHours(-1)}},
	}})
	f.initiative.Store(&apiv1.InitiativeView{Decisions: []*apiv1.DecisionSummary{
		{Id: "csm-orari:s1:d1", Phase: apiv1.DecisionPhase_DECISION_PHASE_OPEN, Awaited: []string{"u9"}},
	}})
	f.waitForEmail(1)
	f.requests.Store(&apiv1.ListOutcomesResponse{Outcomes: []*apiv1.ListedOutcome{{
		Id: "csm-orari:s1:d2", Request: &apiv1.ConfirmationView{Confirmer: Pseudonym(ada)},
		Summary: &feedv1.Summary{Label: "waiting", DecidedAt: inHours(-1), Request: &feedv1.RequestSummary{SentAt: inHours(-1)}},
	}}})
	WantContains(t, "news", f.waitForEmail(2).text(t), "requests that wait for your answer")

	clockOffset.Store(int64(9 * 24 * time.Hour))
	f.waitForNextCheck()
	f.waitForNextCheck()
	WantEqual(t, "number of e-mails with news", len(f.mailServer.received()[1:]), 2)
}

func TestPersonIsToldOfAnErasureThatOthersRequested(t *testing.T) {
	t.Parallel()
	f, ada := startWithMail(t)
	f.confirm(f.addAddress(ada, "ada@posta.example.it", "en"))

	Must(f.Server, peoplecall.RequestErasure, &peoplev1.AskToForgetRequest{
		Workspace: "dsm", Initiative: "csm-orari", Participant: Pseudonym(ada), Reason: "Letter of 3 March",
	})
	text := f.waitForEmail(1).text(t)
	WantContains(t, "notice", text, "An administrator has asked to erase your data")
	WantLacks(t, "notice", text, "Letter of 3 March")
}
