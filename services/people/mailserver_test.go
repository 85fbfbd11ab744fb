package people_test

import (
	"io"
	"net"
	"slices"
	"sync"
	"testing"

	"github.com/emersion/go-smtp"
)

// mailServer is a mail server. It calls before when it gets a recipient, and after when it has the whole message, each
// time before it responds.
type mailServer struct {
	mu            sync.Mutex
	letters       []shortIDLetter
	before, after func() error
	sender        func() error // called with each MAIL FROM
	address       string
}

type shortIDLetter struct{ from, to, raw string }

func (p *mailServer) NewSession(*smtp.Conn) (smtp.Session, error) { return &delivery{p: p}, nil }

type delivery struct {
	p *mailServer
	l shortIDLetter
}

func (d *delivery) Mail(from string, _ *smtp.MailOptions) error {
	d.l.from = from
	return d.p.call(func(p *mailServer) func() error { return p.sender })
}
func (d *delivery) Rcpt(to string, _ *smtp.RcptOptions) error {
	d.l.to = to
	return d.p.call(func(p *mailServer) func() error { return p.before })
}
func (d *delivery) Data(r io.Reader) error {
	raw, err := io.ReadAll(r)
	if err != nil {
		return err
	}

	d.l.raw = string(raw)
	d.p.mu.Lock()
	d.p.letters = append(d.p.letters, d.l)
	d.p.mu.Unlock()

	return d.p.call(func(p *mailServer) func() error { return p.after })
}
func (d *delivery) Reset()        {}
func (d *delivery) Logout() error { return nil }

func (p *mailServer) call(which func(*mailServer) func() error) error {
	p.mu.Lock()
	do := which(p)
	p.mu.Unlock()
	if do == nil {
		return nil
	}
	return do()
}

func (p *mailServer) set(before, after func() error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.before, p.after = before, after
}

func (p *mailServer) all() []shortIDLetter {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.letters)
}

func openPost(t testing.TB) *mailServer {
	t.Helper()
	p := &mailServer{}
	s := smtp.NewServer(p)
	s.Domain = "mail.example.it"

	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}

	p.address = "smtp://" + l.Addr().String()
	go func() { _ = s.Serve(l) }()
	t.Cleanup(func() { _ = s.Close() })

	return p
}
