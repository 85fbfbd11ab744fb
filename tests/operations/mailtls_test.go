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

var mailLogin = []string{"TAVOLO_SMTP_USER=" + mailUser, "TAVOLO_SMTP_PASSWORD=" + mailPassword}

// askForMail starts Tavolo with further settings, and lets a member ask for notices by e-mail.
func askForMail(t *testing.T, authority *Authority, mailURL string, settings []string) *Background {
	t.Helper()
	data := filepath.Join(t.TempDir(), "data")
	serve := Program(t, "serve", "--data", data, "--listen", "127.0.0.1:0", "--demo",
		"--smtp", mailURL, "--smtp-from", "avvisi@example.org")
	serve.Env = append(serve.Env, settings...)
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
		scheme, host string
		isTrusted    bool
		settings     []string
	}{
		"STARTTLS":                   {"smtp", remoteMailHost, true, []string{"TAVOLO_SMTP_LOGIN=" + login}},
		"implicit TLS":               {"smtps", remoteMailHost, true, mailLogin},
		"unverified on this machine": {"smtp", "127.0.0.1", false, mailLogin},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			authority := NewAuthority(t)
			issuer := authority
			if !c.isTrusted {
				issuer = NewAuthority(t)
			}

			service := startMailService(t, c.scheme, issuer.Issue(c.host))
			askForMail(t, authority, c.scheme+"://"+c.host+":"+service.port, c.settings)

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

	for name, c := range map[string]struct {
		scheme, certificate string
		settings            []string
	}{
		"STARTTLS, unknown authority":     {"smtp", "unknown authority", mailLogin},
		"STARTTLS, other name":            {"smtp", "other name", mailLogin},
		"STARTTLS, expired":               {"smtp", "expired", mailLogin},
		"implicit TLS, unknown authority": {"smtps", "unknown authority", mailLogin},
		"implicit TLS, other name":        {"smtps", "other name", mailLogin},
		"no TLS":                          {"smtp", "", mailLogin},
		// The mail library sends no password without TLS, so only a relay without one tests Tavolo's own rule.
		"no TLS, no password": {"smtp", "", nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			authority := NewAuthority(t)
			service := startMailService(t, c.scheme, authority.InvalidCertificates(remoteMailHost)[c.certificate])
			server := askForMail(t, authority, c.scheme+"://"+remoteMailHost+":"+service.port, c.settings)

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
