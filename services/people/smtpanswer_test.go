package people

import (
	"crypto/x509"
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

	answer := func(code int, enhanced ...int) error {
		e := &smtp.SMTPError{Code: code, EnhancedCode: smtp.NoEnhancedCode, Message: "no"}
		if enhanced != nil {
			e.EnhancedCode = smtp.EnhancedCode(enhanced)
		}
		return e
	}

	for name, c := range map[string]struct {
		server refuser
		want   outcome
		says   string
	}{
		"taken":                           {refuser{}, sent, ""},
		"sender refused":                  {refuser{mail: answer(553, 5, 7, 1)}, later, "553 5.7.1"},
		"sender refused without a reason": {refuser{mail: answer(550)}, later, "550"},
		"sender unknown, with the code of a recipient": {refuser{mail: answer(550, 5, 1, 1)}, later, "550 5.1.1"},
		"recipient unknown":                            {refuser{rcpt: answer(550, 5, 1, 1)}, refused, "550 5.1.1"},
		"recipient unknown, without a reason":          {refuser{rcpt: answer(550)}, refused, "550"},
		"domain takes no mail":                         {refuser{rcpt: answer(556, 5, 1, 10)}, refused, "556 5.1.10"},
		"recipient unknown, said after the text":       {refuser{data: answer(550, 5, 1, 1)}, refused, "550 5.1.1"},
		"relay denied":                                 {refuser{rcpt: answer(550, 5, 7, 1)}, later, "550 5.7.1"},
		"relay denied, without a reason":               {refuser{rcpt: answer(554)}, later, "554"},
		"sender refused at the recipient":              {refuser{rcpt: answer(550, 5, 1, 8)}, later, "550 5.1.8"},
		"mailbox full":                                 {refuser{rcpt: answer(552, 5, 2, 2)}, later, "552 5.2.2"},
		"text refused":                                 {refuser{data: answer(550, 5, 7, 1)}, later, "550 5.7.1"},
		"text refused without a reason":                {refuser{data: answer(550)}, later, "550"},
		"try again":                                    {refuser{rcpt: answer(450, 4, 1, 1)}, later, "450 4.1.1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			s := smtp.NewServer(c.server)
			s.Domain = "mail.example.it"

			l, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}

			go func() { _ = s.Serve(l) }()
			defer func() { _ = s.Close() }()

			m := &Mail{Server: "smtp://" + l.Addr().String(), From: "avvisi@casa.example.it"}
			got, err := m.send(t.Context(), "ada@posta.example.it", message{title: "x", text: "x"}, func() error { return nil })
			if got != c.want {
				t.Errorf("outcome %d, want %d (%v)", got, c.want, err)
			}
			if want := "people: the mail server answered " + c.says; c.says != "" && (err == nil || err.Error() != want) {
				t.Errorf("%v, want %s", err, want)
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
		c := (&Mail{}).tls(host)
		if c.InsecureSkipVerify == verified || c.ServerName != host {
			t.Errorf("%q: verified %v, want %v", host, !c.InsecureSkipVerify, verified)
		}
		if (&Mail{Roots: x509.NewCertPool()}).tls(host).InsecureSkipVerify {
			t.Errorf("%q: authorities are named and not asked", host)
		}
	}
}
