package people_test

import (
	"crypto/tls"
	"crypto/x509"
	"database/sql"
	"errors"
	"net"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"

	"tavolo/pkg/sqlite"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/people"
)

// tlsMailServer is a mail server that accepts messages from one user, over TLS only.
type tlsMailServer struct{ *mailServer }

type lockedDelivery struct {
	*delivery
	conn   *smtp.Conn
	signed bool
}

func (p *tlsMailServer) NewSession(c *smtp.Conn) (smtp.Session, error) {
	return &lockedDelivery{delivery: &delivery{p: p.mailServer}, conn: c}, nil
}

func (*lockedDelivery) AuthMechanisms() []string { return []string{sasl.Plain} }
func (d *lockedDelivery) Auth(string) (sasl.Server, error) {
	return sasl.NewPlainServer(func(_, user, password string) error {
		if user != "avvisi" || password != "una frase lunga" {
			return smtp.ErrAuthFailed
		}
		d.signed = true
		return nil
	}), nil
}

func (d *lockedDelivery) Mail(from string, o *smtp.MailOptions) error {
	if _, secret := d.conn.TLSConnectionState(); !secret || !d.signed {
		return errors.New("not over TLS, or nobody signed in")
	}
	return d.delivery.Mail(from, o)
}

func TestMail_RequiresTLSAndSignIn(t *testing.T) {
	t.Parallel()

	certified := httptest.NewTLSServer(nil)
	defer certified.Close()

	known, nobody := x509.NewCertPool(), x509.NewCertPool()
	known.AddCert(certified.Certificate())

	for name, c := range map[string]struct {
		scheme, password string
		roots            *x509.CertPool
		arrives          bool
	}{
		"TLS from the first byte":                  {"smtps", "una frase lunga", known, true},
		"TLS begun later":                          {"smtp", "una frase lunga", known, true},
		"a wrong password":                         {"smtps", "un'altra", known, false},
		"an unknown server":                        {"smtps", "una frase lunga", nobody, false},
		"on this machine, signed by itself":        {"smtp", "una frase lunga", nil, true}, // as with Debian's Postfix
		"on this machine, TLS from the first byte": {"smtps", "una frase lunga", nil, true},
		"an unknown server later":                  {"smtp", "una frase lunga", nobody, false},
	} {
		t.Run(name, func(t *testing.T) {
			p := &tlsMailServer{mailServer: &mailServer{}}
			s := smtp.NewServer(p)
			s.Domain, s.TLSConfig = "mail.example.it", &tls.Config{Certificates: certified.TLS.Certificates}

			l, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}

			address, dialled := c.scheme+"://"+l.Addr().String(), &countingListener{Listener: l}
			l = dialled
			if c.scheme == "smtps" {
				l = tls.NewListener(l, s.TLSConfig)
			}

			go func() { _ = s.Serve(l) }()
			t.Cleanup(func() { _ = s.Close() })

			g := openCircle(t)
			stop := g.serve(people.Options{Mail: &people.Mail{Server: address, From: "avvisi@casa.example.it", User: "avvisi", Password: c.password, Roots: c.roots}})

			account, _ := g.addPerson("Ada")
			if _, err := g.news(account, &apiv1.AskForNewsRequest{Mail: "ada@posta.example.it", Language: "it"}, ""); err != nil {
				t.Fatal(err)
			}

			if c.arrives {
				g.until("the letter is there", func() bool { return len(p.all()) == 1 })
				if to := p.all()[0].to; !strings.Contains(to, "ada@posta.example.it") {
					t.Errorf("it went to %s", to)
				}
				return
			}

			g.until("it was tried", func() bool { return dialled.n.Load() > 0 })
			stop()

			if n := len(p.all()); n != 0 {
				t.Errorf("%d letters went", n)
			}
		})
	}
}

// countingListener is a listener that counts connections.
type countingListener struct {
	net.Listener
	n atomic.Int32
}

func (l *countingListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err == nil {
		l.n.Add(1)
	}
	return c, err
}

// On a full disk, the service cannot record that a message is about to be sent. It retries regularly, and must send
// nothing before it can write the record.
func TestMail_SendsNothingWhileItCannotRecordIt(t *testing.T) {
	t.Parallel()

	g := openCircle(t)
	g.serve(people.Options{Mail: g.mail()})
	account, _ := g.addPerson("Ada")

	db, err := sqlite.Open(filepath.Join(g.dir, "accounts.db"), sqlite.Options{Durable: true})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = db.Close() }()

	change := func(statement string) {
		t.Helper()
		err := db.Write(t.Context(), func(tx *sql.Tx) error { _, err := tx.Exec(statement); return err })
		if err != nil {
			t.Fatal(err)
		}
	}

	change(`CREATE TRIGGER full BEFORE UPDATE ON way WHEN NEW.asked = 1
		BEGIN SELECT RAISE(ABORT, 'database or disk is full'); END`)
	var tries atomic.Int32
	g.post.set(func() error { tries.Add(1); return nil }, nil)

	if _, err := g.news(account, &apiv1.AskForNewsRequest{Mail: "ada@posta.example.it"}, ""); err != nil {
		t.Fatal(err)
	}

	g.until("it was tried three times", func() bool { return tries.Load() >= 3 })
	if all := g.post.all(); len(all) > 0 {
		t.Fatalf("%d letters were delivered, the first is:\n%s", len(all), all[0].raw)
	}

	change(`DROP TRIGGER full`)
	g.until("the letter arrives when there is room again", func() bool { return len(g.post.all()) > 0 })

	if _, text := g.post.all()[0].words(t); aLink.FindString(text) == "" {
		t.Errorf("it has no link:\n%s", text)
	}
}
