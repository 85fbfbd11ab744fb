package notify_test

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"mime/quotedprintable"
	"net"
	"net/mail"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people"
	. "tavolo/services/people/internal/peopletest"
)

const (
	publicURL     = "https://casa.example.it"
	sender        = "avvisi@casa.example.it"
	checkInterval = 20 * time.Millisecond
)

// fixture is a server with a mail server on this machine, and stubs for the views of one initiative.
type fixture struct {
	*Server
	mailServer *mailServer

	initiative      atomic.Pointer[apiv1.InitiativeView]
	survey          atomic.Pointer[apiv1.QuestionnaireView]
	vote            atomic.Pointer[apiv1.DecisionView]
	requests        atomic.Pointer[apiv1.ListOutcomesResponse]
	ownBallots      sync.Map // *apiv1.GetOwnBallotsResponse by pseudonym
	initiativeReads atomic.Int32
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	f := &fixture{Server: NewServer(t, t.TempDir()), mailServer: &mailServer{}}
	f.mailServer.listen(t, "smtp", nil)

	t.Cleanup(OK(bus.ServeEndpoints(f.Views, bus.Views, "1.0.0",
		stub(query.GetInitiative, func(*apiv1.GetInitiativeRequest) *apiv1.InitiativeView {
			f.initiativeReads.Add(1)
			return f.initiative.Load()
		}),
		stub(query.ListQuestionnaires, func(*apiv1.ListQuestionnairesRequest) *apiv1.ListQuestionnairesResponse {
			return &apiv1.ListQuestionnairesResponse{Questionnaires: []*apiv1.QuestionnaireView{f.survey.Load()}}
		}),
		stub(query.GetOwnBallots, func(req *apiv1.GetOwnBallotsRequest) *apiv1.GetOwnBallotsResponse {
			stored, _ := f.ownBallots.Load(req.Participant)
			resp, _ := stored.(*apiv1.GetOwnBallotsResponse)
			return resp
		}),
		stub(query.GetDecision, func(*apiv1.GetDecisionRequest) *apiv1.DecisionView { return f.vote.Load() }),
		stub(query.AwaitedAnswers, func(*apiv1.AwaitedAnswersRequest) *apiv1.AwaitedAnswersResponse { return nil }),
		stub(query.ListOutcomes, func(*apiv1.ListOutcomesRequest) *apiv1.ListOutcomesResponse { return f.requests.Load() }),
		stub(query.GetRetention, func(*apiv1.GetRetentionRequest) *apiv1.RetentionView { return nil }),
	))(t))

	return f
}

func stub[Req, Resp proto.Message](method call.Method[Req, Resp], respond func(Req) Resp) bus.Endpoint {
	return bus.Handle(method, func(_ context.Context, req Req) (Resp, error) { return respond(req), nil })
}

// serviceOptions returns options with the system clock and frequent checks. Without a mail server, e-mail is off.
func serviceOptions(mailServer string) people.Options {
	o := people.Options{NewsInterval: checkInterval, Loopback: true, PublicURL: publicURL, Now: time.Now}
	if mailServer != "" {
		o.Mail = &people.Mail{Server: mailServer, From: sender}
	}
	return o
}

// serveGroup starts the service, and returns Ada, who came by the invitation "link".
func (f *fixture) serveGroup(o people.Options) (ada Person) {
	f.T.Helper()
	NoError(f.T, f.Serve(o))
	f.JoinFirst()
	f.Invite("link", TakePart, "csm-orari", 0)
	return f.Join("link", "Ada")
}

func startWithMail(t *testing.T) (f *fixture, ada Person) {
	t.Helper()
	f = newFixture(t)
	return f, f.serveGroup(serviceOptions(f.mailServer.address))
}

func (f *fixture) waitUntil(what string, condition func() bool) {
	f.T.Helper()
	for deadline := time.Now().Add(time.Minute); !condition(); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			f.T.Fatalf("waited a minute until %s", what)
		}
	}
}

func (f *fixture) waitForNextCheck() {
	f.T.Helper()
	reads := f.initiativeReads.Load()
	f.waitUntil("the service checks for news again", func() bool { return f.initiativeReads.Load() > reads+2 })
}

func (f *fixture) waitForEmail(index int) email {
	f.T.Helper()
	f.waitUntil(fmt.Sprint("e-mail ", index, " arrives"), func() bool { return len(f.mailServer.received()) > index })
	return f.mailServer.received()[index]
}

func (f *fixture) mailStatus() *peoplev1.MailAvailableResponse {
	f.T.Helper()
	return Must(f.Server, peoplecall.MailAvailable, &peoplev1.MailAvailableRequest{})
}

// subscribe adds a channel of a person, unless form is nil, and returns all of them.
func (f *fixture) subscribe(person Person, form *apiv1.AskForNewsRequest) (*apiv1.NewsView, error) {
	return Call(f.Server, peoplecall.News, &peoplev1.NewsRequest{Account: person.Account, Ask: form})
}

func (f *fixture) channels(person Person) []*apiv1.NewsWay {
	f.T.Helper()
	return OK(f.subscribe(person, nil))(f.T).Ways
}

func (f *fixture) addAddress(person Person, address, language string) (token string) {
	f.T.Helper()
	next := len(f.mailServer.received())
	OK(f.subscribe(person, &apiv1.AskForNewsRequest{Mail: address, Language: language}))(f.T)
	return f.waitForEmail(next).token(f.T)
}

// confirm follows a link, and waits until the service knows which news is older than the address.
func (f *fixture) confirm(token string) {
	f.T.Helper()
	resp := Must(f.Server, peoplecall.NewsLink, &peoplev1.NewsLinkRequest{Token: token, Confirm: true})
	WantEqual(f.T, "the link confirms the address", resp.Confirmed, true)
	f.waitForNextCheck()
}

// viewWithNews returns a group with five news items: two coming meetings, one of them moved, a cancelled one, a
// vote that ends soon, and new minutes. It also contains events that cause no message.
func viewWithNews(person Person) *apiv1.InitiativeView {
	const (
		prepared  = apiv1.SessionPhase_SESSION_PHASE_PREPARED
		calledOff = apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF
		closed    = apiv1.SessionPhase_SESSION_PHASE_CLOSED
		title     = "Gruppo utenti"
	)
	movedFrom := []*timestamppb.Timestamp{inHours(50)}

	return &apiv1.InitiativeView{
		Initiative: &apiv1.InitiativeSummary{Title: "Salute mentale a Trieste"},
		Sessions: []*apiv1.SessionSummary{
			{Id: "csm-orari:s1", Title: title, Phase: prepared, StartsAt: inHours(100), MovedFrom: movedFrom},
			{Id: "csm-orari:s2", Title: title, Phase: prepared, StartsAt: inHours(20)},
			{Id: "csm-orari:s3", Title: title, Phase: calledOff, StartsAt: inHours(30)},
			{Id: "csm-orari:s4", Title: title, Phase: closed, ClosedAt: inHours(-2)},
			{Id: "csm-orari:s5", Phase: prepared, StartsAt: inHours(200)},
			{Id: "csm-orari:s6", Phase: closed, ClosedAt: inHours(-300)},
		},
		Decisions: []*apiv1.DecisionSummary{
			endingVote("csm-orari:s1:d1", Pseudonym(person)), endingVote("csm-orari:s1:d2", "u9"),
		},
	}
}

func endingVote(id string, awaited ...string) *apiv1.DecisionSummary {
	return &apiv1.DecisionSummary{
		Id: id, Question: "Chi ha le chiavi?", Phase: apiv1.DecisionPhase_DECISION_PHASE_OPEN,
		ClosesAt: inHours(5), Awaited: awaited,
	}
}

func inHours(hours time.Duration) *timestamppb.Timestamp {
	return timestamppb.New(time.Now().Add(hours * time.Hour))
}

var unknownRecipient = &smtp.SMTPError{Code: 550, EnhancedCode: smtp.EnhancedCode{5, 1, 1}, Message: "no such user"}

// mailHooks are called before the mail server responds to the sender, the recipient and the complete text.
type mailHooks struct {
	onSender, onRecipient, onText func() error
	unknownAddress                string
}

// mailServer collects e-mails.
type mailServer struct {
	address     string
	password    string // if set, the server requires TLS and the sign-in of the user avvisi
	connections atomic.Int32

	mu     sync.Mutex
	hooks  mailHooks
	emails []email
}

// listen starts the server. config is for STARTTLS or the scheme smtps, and can be nil.
func (m *mailServer) listen(t testing.TB, scheme string, config *tls.Config) {
	server := smtp.NewServer(m)
	server.Domain, server.TLSConfig = "mail.example.it", config

	var listener net.Listener = countingListener{OK(net.Listen("tcp", "127.0.0.1:0"))(t), &m.connections}
	m.address = scheme + "://" + listener.Addr().String()
	if scheme == "smtps" {
		listener = tls.NewListener(listener, config)
	}

	go func() { _ = server.Serve(listener) }()
	t.Cleanup(func() { _ = server.Close() })
}

func (m *mailServer) setHooks(hooks mailHooks) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.hooks = hooks
}

func (m *mailServer) received() []email {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.emails)
}

func (m *mailServer) NewSession(conn *smtp.Conn) (smtp.Session, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return &mailSession{server: m, conn: conn, hooks: m.hooks}, nil
}

type countingListener struct {
	net.Listener
	count *atomic.Int32
}

func (l countingListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err == nil {
		l.count.Add(1)
	}
	return conn, err
}

type mailSession struct {
	server   *mailServer
	conn     *smtp.Conn
	hooks    mailHooks
	signedIn bool
	email    email
}

func (*mailSession) Reset()                   {}
func (*mailSession) Logout() error            { return nil }
func (*mailSession) AuthMechanisms() []string { return []string{sasl.Plain} }

func (s *mailSession) Auth(string) (sasl.Server, error) {
	return sasl.NewPlainServer(func(_, user, password string) error {
		if s.signedIn = user == "avvisi" && password == s.server.password; !s.signedIn {
			return smtp.ErrAuthFailed
		}
		return nil
	}), nil
}

func (s *mailSession) Mail(from string, _ *smtp.MailOptions) error {
	if _, hasTLS := s.conn.TLSConnectionState(); s.server.password != "" && !(hasTLS && s.signedIn) {
		return errors.New("TLS and a sign-in are required")
	}
	s.email.from = from
	return runHook(s.hooks.onSender)
}

func (s *mailSession) Rcpt(to string, _ *smtp.RcptOptions) error {
	if to == s.hooks.unknownAddress {
		return unknownRecipient
	}

	s.email.to = to
	return runHook(s.hooks.onRecipient)
}

func (s *mailSession) Data(r io.Reader) error {
	raw, err := io.ReadAll(r)
	if err != nil {
		return err
	}

	s.email.raw = string(raw)
	s.server.mu.Lock()
	s.server.emails = append(s.server.emails, s.email)
	s.server.mu.Unlock()

	return runHook(s.hooks.onText)
}

func runHook(hook func() error) error {
	if hook == nil {
		return nil
	}
	return hook()
}

type email struct{ from, to, raw string }

func (e email) header(t testing.TB, name string) string {
	return OK(mail.ReadMessage(strings.NewReader(e.raw)))(t).Header.Get(name)
}

func (e email) text(t testing.TB) string {
	body := OK(mail.ReadMessage(strings.NewReader(e.raw)))(t).Body
	if e.header(t, "Content-Transfer-Encoding") == "quoted-printable" {
		body = quotedprintable.NewReader(body)
	}
	return string(OK(io.ReadAll(body))(t))
}

var newsLink = regexp.MustCompile(`https://casa\.example\.it/news/([A-Za-z0-9_-]+)`)

func (e email) token(t testing.TB) string {
	t.Helper()
	return WantLen(t, "link in "+e.raw, newsLink.FindStringSubmatch(e.text(t)), 2)[1]
}
