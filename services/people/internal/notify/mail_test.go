package notify

import (
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"testing"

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

func TestMailSend_CountsOnlyRefusalsOfTheRecipient(t *testing.T) {
	t.Parallel()

	reply := func(code int, enhanced ...int) error {
		err := &smtp.SMTPError{Code: code, EnhancedCode: smtp.NoEnhancedCode, Message: "no"}
		if enhanced != nil {
			err.EnhancedCode = smtp.EnhancedCode(enhanced)
		}
		return err
	}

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
			listener, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			server := smtp.NewServer(c.server)
			server.Domain = "mail.example.it"
			go func() { _ = server.Serve(listener) }()
			defer server.Close()

			mail := &Mail{Server: "smtp://" + listener.Addr().String(), From: "avvisi@casa.example.it"}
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
