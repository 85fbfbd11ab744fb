package notify

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"
)

// refuser is a mail server that responds to each command with the given error.
type refuser struct{ mail, rcpt, data error }

func (r refuser) NewSession(*smtp.Conn) (smtp.Session, error) { return r, nil }
func (r refuser) Mail(string, *smtp.MailOptions) error        { return r.mail }
func (r refuser) Rcpt(string, *smtp.RcptOptions) error        { return r.rcpt }
func (r refuser) Data(text io.Reader) error                   { _, _ = io.Copy(io.Discard, text); return r.data }
func (refuser) Reset()                                        {}
func (refuser) Logout() error                                 { return nil }

func (r refuser) start(t *testing.T) *Mail { return startMailServer(t, r, "smtp", nil) }

func startMailServer(t *testing.T, backend smtp.Backend, scheme string, config *tls.Config) *Mail {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}

	if scheme == "smtps" {
		listener = tls.NewListener(listener, config)
	}

	server := smtp.NewServer(backend)
	server.Domain, server.TLSConfig, server.AllowInsecureAuth = "mail.example.it", config, true
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(func() { _ = server.Close() })

	return &Mail{Server: scheme + "://" + listener.Addr().String(), From: "avvisi@casa.example.it"}
}

func reply(code int, enhanced ...int) *smtp.SMTPError {
	err := &smtp.SMTPError{Code: code, EnhancedCode: smtp.NoEnhancedCode, Message: "no"}
	if enhanced != nil {
		err.EnhancedCode = smtp.EnhancedCode(enhanced)
	}
	return err
}

func TestMailStatus_TellsATypoFromARefusedSender(t *testing.T) {
	t.Parallel()

	postfix := reply(553, 5, 7, 1)
	postfix.Message = "<avvisi@casa.example.it>: Sender address rejected: not owned by user"
	for codes, c := range map[string]struct {
		server refuser
		isTypo bool
	}{
		"450 4.1.2": {refuser{rcpt: reply(450, 4, 1, 2)}, true},
		"550":       {refuser{rcpt: reply(550)}, true},
		"550 5.4.1": {refuser{rcpt: reply(550, 5, 4, 1)}, true},
		"550 5.1.8": {refuser{rcpt: reply(550, 5, 1, 8)}, false},
		"530 5.7.0": {refuser{rcpt: reply(530, 5, 7, 0)}, false},
		"553 5.7.1": {refuser{rcpt: postfix}, false},
		"553":       {refuser{mail: reply(553)}, false},
	} {
		const to = "sender@posta.example.it"
		mail := c.server.start(t)
		_, _ = mail.queue.attempt(to, to, func() (outcome, error) {
			return mail.send(t.Context(), to, message{title: "x", text: "x"}, func() error { return nil })
		})

		if got := mail.Status(); got.isDown() == c.isTypo || got.RecipientCodes+got.RejectionCodes != codes {
			t.Errorf("status after %s = %+v, want that code once, and down = %t", codes, got, !c.isTypo)
		}
	}
}

func TestMailSend_CountsOnlyRefusalsOfTheRecipient(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		server refuser
		want   outcome
		codes  string
	}{
		"accepted":                               {refuser{}, sentOrUnknown, ""},
		"sender refused":                         {refuser{mail: reply(553, 5, 7, 1)}, retryLater, "553 5.7.1"},
		"sender refused without a reason":        {refuser{mail: reply(550)}, retryLater, "550"},
		"sender refused with a recipient's code": {refuser{mail: reply(550, 5, 1, 1)}, retryLater, "550 5.1.1"},
		"recipient unknown":                      {refuser{rcpt: reply(550, 5, 1, 1)}, recipientUnknown, "550 5.1.1"},
		"relay denied as Exim does":              {refuser{rcpt: reply(550)}, retryLater, "550"},
		"domain takes no mail":                   {refuser{rcpt: reply(556, 5, 1, 10)}, recipientUnknown, "556 5.1.10"},
		"recipient unknown, after the text":      {refuser{data: reply(550, 5, 1, 1)}, recipientUnknown, "550 5.1.1"},
		"relay denied":                           {refuser{rcpt: reply(550, 5, 7, 1)}, retryLater, "550 5.7.1"},
		"relay denied, without a reason":         {refuser{rcpt: reply(554)}, retryLater, "554"},
		"sender refused at the recipient":        {refuser{rcpt: reply(550, 5, 1, 8)}, retryLater, "550 5.1.8"},
		"mailbox full":                           {refuser{rcpt: reply(552, 5, 2, 2)}, retryLater, "552 5.2.2"},
		"text refused":                           {refuser{data: reply(550, 5, 7, 1)}, retryLater, "550 5.7.1"},
		"text refused without a reason":          {refuser{data: reply(550)}, retryLater, "550"},
		"try again":                              {refuser{rcpt: reply(450, 4, 1, 1)}, retryLater, "450 4.1.1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mail := c.server.start(t)
			content := message{title: "x", text: "x"}
			got, err := mail.send(t.Context(), "ada@posta.example.it", content, func() error { return nil })
			if got != c.want {
				t.Errorf("outcome = %d (%v), want %d", got, err, c.want)
			}
			if want := "people: the mail server answered " + c.codes; c.codes != "" && fmt.Sprint(err) != want {
				t.Errorf("error = %v, want %s", err, want)
			}
		})
	}
}

func TestMailTLS_SkipsVerificationOnLoopbackOnly(t *testing.T) {
	t.Parallel()
	for host, verified := range map[string]bool{
		"localhost": false, "127.0.0.1": false, "127.8.8.8": false, "::1": false,
		"mail.example.it": true, "localhost.example.it": true, "192.168.1.2": true, "0.0.0.0": true, "::": true, "": true,
	} {
		if got := (&Mail{}).tlsConfig(host); got.InsecureSkipVerify == verified || got.ServerName != host {
			t.Errorf("%q: verifies %q: %v, want %v", host, got.ServerName, !got.InsecureSkipVerify, verified)
		}
		if (&Mail{Roots: x509.NewCertPool()}).tlsConfig(host).InsecureSkipVerify {
			t.Errorf("%q with its own authorities is not verified, want it verified", host)
		}
	}
}

// dropper is a mail session that closes its connection after the text.
type dropper struct {
	refuser
	conn *smtp.Conn
}

func (d dropper) Data(text io.Reader) error { _ = d.refuser.Data(text); return d.conn.Conn().Close() }

func TestMailStatus_FailsWhileTextsAreDropped(t *testing.T) {
	t.Parallel()

	var sessions atomic.Int32
	mail := startMailServer(t, smtp.BackendFunc(func(conn *smtp.Conn) (smtp.Session, error) {
		drops, typo := dropper{conn: conn}, refuser{rcpt: reply(550, 5, 1, 1)}
		return []smtp.Session{refuser{}, drops, typo, refuser{}, drops}[sessions.Add(1)-1], nil
	}), "smtp", nil)

	for _, step := range []struct {
		name   string
		want   outcome
		isDown bool
	}{
		{"accepted", sentOrUnknown, false},
		{"dropped", sentOrUnknown, true},
		{"mistyped", retryLater, true},
		{"mended", sentOrUnknown, false},
	} {
		to := step.name + "@posta.example.it"
		got, err := mail.queue.attempt(to, to, func() (outcome, error) {
			return mail.send(t.Context(), to, message{title: "x", text: "x"}, func() error { return nil })
		})
		if status := mail.Status(); got != step.want || status.isDown() != step.isDown {
			t.Errorf("%s: outcome = %d (%v), status = %+v; want %d, down = %t", step.name, got, err, status, step.want, step.isDown)
		}
	}

	if err := mail.Notify(t.Context(), "tecnico@example.it", "x", "x"); err != nil || !mail.Status().isDown() {
		t.Errorf("a dropped alert = %v, status = %+v; want no retry, and down", err, mail.Status())
	}
}

// signInServer offers several ways to sign in, and accepts one.
type signInServer struct {
	refuser
	offers, verifies string
}

func (s signInServer) NewSession(*smtp.Conn) (smtp.Session, error) { return s, nil }
func (s signInServer) AuthMechanisms() []string                    { return strings.Fields(s.offers) }
func (signInServer) Next([]byte) ([]byte, bool, error)             { return nil, true, nil }

func (s signInServer) Auth(method string) (sasl.Server, error) {
	if method != s.verifies {
		return nil, smtp.ErrAuthFailed
	}
	return s, nil
}

func TestMailSignIn_PrefersPasswordOnlyOverTLS(t *testing.T) {
	t.Parallel()

	web := httptest.NewTLSServer(nil)
	web.Close()
	withTLS := &tls.Config{Certificates: web.TLS.Certificates}

	for _, c := range []struct {
		scheme       string
		config       *tls.Config
		offers, want string
	}{
		{"smtp", withTLS, "CRAM-MD5 LOGIN PLAIN", "PLAIN"},
		{"smtps", withTLS, "SCRAM-SHA-256 CRAM-MD5 LOGIN", "LOGIN"},
		{"smtp", withTLS, "NTLM CRAM-MD5", "CRAM-MD5"},
		{"smtp", nil, "PLAIN LOGIN CRAM-MD5", "CRAM-MD5"},
	} {
		mail := startMailServer(t, signInServer{offers: c.offers, verifies: c.want}, c.scheme, c.config)
		mail.User, mail.Password = "avvisi", "segreta"
		if err := mail.Probe(t.Context()); err != nil {
			t.Errorf("%s that offers %s: %v, want a sign-in with %s", c.scheme, c.offers, err, c.want)
		}
	}
}
