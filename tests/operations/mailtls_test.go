package operations

import (
	"crypto/tls"
	"fmt"
	"io"
	"log"
	"net"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"

	apiv1 "tavolo/proto/tavolo/api/v1"
	. "tavolo/tests/systemtest"
)

const (
	mailUser, mailPassword = "avvisi", "parola d'ordine è lunga"
	mailRecipient          = "anna@example.org"

	// remoteMailHost stands for another machine. Tavolo verifies the certificate of every host but localhost and the
	// loopback addresses, and Go connects the unspecified address to 127.0.0.1 without a lookup.
	remoteMailHost = "0.0.0.0"
)

// mailService is a mail server that accepts a password with or without TLS, so that only Tavolo can protect it.
type mailService struct {
	port  string
	inbox Inbox
	// received has a line for each sign-in and each recipient.
	received LogBuffer
}

// startMailService offers no TLS if certificate is nil.
func startMailService(t *testing.T, scheme string, certificate *tls.Certificate) *mailService {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}

	service := &mailService{port: strconv.Itoa(listener.Addr().(*net.TCPAddr).Port), inbox: make(Inbox, 10)}
	server := smtp.NewServer(smtp.BackendFunc(func(conn *smtp.Conn) (smtp.Session, error) {
		return mailSession{service.inbox, conn, &service.received}, nil
	}))
	server.AllowInsecureAuth, server.ErrorLog = true, log.New(io.Discard, "", 0)
	if certificate != nil {
		server.TLSConfig = &tls.Config{Certificates: []tls.Certificate{*certificate}}
	}
	if scheme == "smtps" {
		listener = tls.NewListener(listener, server.TLSConfig)
	}

	go func() { _ = server.Serve(listener) }() // ends with Close
	t.Cleanup(func() { _ = server.Close() })
	return service
}

type mailSession struct {
	Inbox
	conn     *smtp.Conn
	received *LogBuffer
}

func (s mailSession) record(what string) {
	_, isEncrypted := s.conn.TLSConnectionState()
	fmt.Fprintf(s.received, "%s, TLS %t\n", what, isEncrypted)
}

func (mailSession) AuthMechanisms() []string { return []string{sasl.Plain} }

func (s mailSession) Auth(string) (sasl.Server, error) {
	return sasl.NewPlainServer(func(_, user, password string) error {
		s.record(user + ":" + password)
		return nil
	}), nil
}

func (s mailSession) Rcpt(to string, _ *smtp.RcptOptions) error {
	s.record(to)
	return nil
}

// askForMail starts Tavolo, where a member asks for notices by e-mail. Without flags for the password, Tavolo takes it
// from the environment.
func askForMail(t *testing.T, authority *Authority, mailURL string, passwordFlags ...string) *Background {
	t.Helper()
	data := filepath.Join(t.TempDir(), "data")
	serve := Program(t, "serve", "--data", data, "--listen", "127.0.0.1:0", "--demo",
		"--smtp", mailURL, "--smtp-from", "avvisi@example.org")
	if serve.Args = append(serve.Args, passwordFlags...); len(passwordFlags) == 0 {
		serve.Env = append(serve.Env, "TAVOLO_SMTP_USER="+mailUser, "TAVOLO_SMTP_PASSWORD="+mailPassword)
	}
	server, base := authority.StartTrusting(serve)

	invitation, phone := &apiv1.InvitationMade{}, NewPhone()
	MustCall(t, OperatorClient(t, data), base, &apiv1.InviteRequest{Workspace: DSM, Initiative: Orari}, invitation)
	MustCall(t, phone, base,
		&apiv1.EnterRequest{Secret: invitation.Secret, Name: "Anna", Constituency: "user", Id: NewID()}, &apiv1.MeView{})
	MustCall(t, phone, base, &apiv1.AskForNewsRequest{Mail: mailRecipient, Language: "en"}, &apiv1.NewsView{})

	return server
}

func TestMail_SignsInAndSendsOverTLS(t *testing.T) {
	t.Parallel()

	login := WriteFile(t, filepath.Join(t.TempDir(), "login"), []byte(mailUser+"\n"+mailPassword+"\n"))
	for name, c := range map[string]struct {
		scheme, host  string
		isTrusted     bool
		passwordFlags []string
	}{
		"STARTTLS":                   {"smtp", remoteMailHost, true, []string{"--smtp-login", login}},
		"implicit TLS":               {"smtps", remoteMailHost, true, nil},
		"unverified on this machine": {"smtp", "127.0.0.1", false, nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			authority := NewAuthority(t)
			issuer := authority
			if !c.isTrusted {
				issuer = NewAuthority(t)
			}

			service := startMailService(t, c.scheme, issuer.Issue(c.host))
			askForMail(t, authority, c.scheme+"://"+c.host+":"+service.port, c.passwordFlags...)

			ExpectTexts(t, "the e-mail", service.inbox.Next(t), "Is this your address?", "/news/")
			want := mailUser + ":" + mailPassword + ", TLS true\n" + mailRecipient + ", TLS true\n"
			if got := service.received.String(); got != want {
				t.Errorf("the mail server received %q, want %q", got, want)
			}
		})
	}
}

func TestMail_UnverifiedServerGetsNeitherPasswordNorMessage(t *testing.T) {
	t.Parallel()

	for scheme, faults := range map[string][]string{
		"smtp":  {"unknown authority", "other name", "expired", "no STARTTLS"},
		"smtps": {"unknown authority", "other name", "expired"},
	} {
		for _, fault := range faults {
			t.Run(scheme+", "+fault, func(t *testing.T) {
				t.Parallel()
				authority := NewAuthority(t)
				service := startMailService(t, scheme, authority.InvalidCertificates(remoteMailHost)[fault])
				server := askForMail(t, authority, scheme+"://"+remoteMailHost+":"+service.port)

				Until(t, "Tavolo has tried to send", func() bool {
					return server.Err.Has("failed to connect to the mail server") || service.received.String() != ""
				})
				if got := service.received.String(); got != "" {
					t.Errorf("the mail server received %q, want nothing", got)
				}
				ExpectTexts(t, "the log", server.Err.String(), "!"+mailPassword, "!"+mailRecipient)
			})
		}
	}
}
