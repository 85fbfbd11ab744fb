package people

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"
	gomail "github.com/wneessen/go-mail"
)

// Mail is the department's own mail server. All e-mail goes through it.
type Mail struct {
	// Server is the address. smtps://mail.example.it uses TLS from the start (port 465). smtp://mail.example.it
	// uses STARTTLS (port 587) and sends nothing without it, except to a server on this machine.
	Server string
	// From is the sender's address. It is visible to anyone who sees the mailbox.
	From string
	// User and Password are for signing in to the server. Empty means no sign-in.
	User, Password string
	// Roots are the certificate authorities for the server. Nil means those of the system, and no verification for
	// a server on this machine.
	Roots *x509.CertPool
}

// mailTimeout is the timeout for one message.
const mailTimeout = 30 * time.Second

// Check reports whether the addresses of server and sender are valid.
func (m *Mail) Check() bool {
	_, host, _, ok := m.parseServer()
	return ok && host != "" && strings.Contains(strings.Trim(m.From, "@"), "@") && !strings.ContainsAny(m.From, " <>\r\n")
}

func (m *Mail) parseServer() (secure bool, host string, port int, ok bool) {
	u, err := url.Parse(m.Server)
	if err != nil || u.Scheme != "smtp" && u.Scheme != "smtps" || u.User != nil || strings.Trim(u.Path, "/") != "" {
		return false, "", 0, false
	}

	secure, port = u.Scheme == "smtps", 587
	if secure {
		port = 465
	}

	if u.Port() != "" {
		if port, err = strconv.Atoi(u.Port()); err != nil {
			return false, "", 0, false
		}
	}

	return secure, u.Hostname(), port, true
}

func isLoopback(host string) bool {
	ip := net.ParseIP(host)
	return host == "localhost" || ip != nil && ip.IsLoopback()
}

// tls returns the TLS configuration. It does not verify the certificate of a server on this machine: Debian's
// Postfix has a self-signed one, and no other machine can respond at this address.
func (m *Mail) tls(host string) *tls.Config {
	return &tls.Config{ServerName: host, RootCAs: m.Roots, MinVersion: tls.VersionTLS12,
		InsecureSkipVerify: m.Roots == nil && isLoopback(host)}
}

// send sends a message. It calls leaving when the server has accepted the recipient and waits for the text: after
// that, only the end of the message remains to be sent.
func (m *Mail) send(ctx context.Context, to string, what message, leaving func() error) (outcome, error) {
	secure, host, port, ok := m.parseServer()
	if !ok {
		return later, errors.New("people: the address of the mail server is none")
	}

	_, domain, _ := strings.Cut(m.From, "@")
	policy := gomail.TLSMandatory
	if isLoopback(host) {
		policy = gomail.TLSOpportunistic
	}

	// not the name of this machine
	options := []gomail.Option{gomail.WithPort(port), gomail.WithTimeout(mailTimeout), gomail.WithTLSPolicy(policy),
		gomail.WithHELO(domain),
		gomail.WithTLSConfig(m.tls(host))}
	if secure {
		options = append(options, gomail.WithSSL())
	}
	if m.User != "" {
		options = append(options, gomail.WithSMTPAuth(gomail.SMTPAuthAutoDiscover), gomail.WithUsername(m.User), gomail.WithPassword(m.Password))
	}

	client, err := gomail.NewClient(host, options...)
	if err != nil {
		return later, err
	}

	letter := gomail.NewMsg(gomail.WithNoDefaultUserAgent())
	if err := errors.Join(letter.FromFormat("Tavolo", m.From), letter.To(to)); err != nil {
		// the library's error would quote the address
		return refused, errors.New("people: the mail library takes no such address")
	}

	letter.Subject(what.title)
	letter.SetDate()
	letter.SetMessageIDWithValue(uuid.NewString() + "@" + domain)
	letter.SetGenHeader("Auto-Submitted", "auto-generated")

	if what.stop != "" { // RFC 8058: one-click unsubscribe
		letter.SetGenHeader(gomail.HeaderListUnsubscribe, "<"+what.stop+">")
		letter.SetGenHeader(gomail.HeaderListUnsubscribePost, "List-Unsubscribe=One-Click")
	}

	left, unrecorded := false, error(nil)
	letter.SetBodyWriter(gomail.TypeTextPlain, func(w io.Writer) (int64, error) {
		if unrecorded = leaving(); unrecorded != nil {
			return 0, unrecorded
		}
		left = true
		n, err := io.WriteString(w, what.text)
		return int64(n), err
	})

	ctx, cancel := context.WithTimeout(ctx, 2*mailTimeout)
	defer cancel()

	session, err := client.DialToSMTPClientWithContext(ctx)
	if err != nil {
		return later, errors.New("people: the mail server does not answer, or takes neither TLS nor the sign-in")
	}

	err = client.SendWithSMTPClient(session, letter)
	if unfinished(err) {
		// the library's QUIT would complete the message, and the server would deliver it without its text
		_ = session.Close()
	} else {
		_ = client.CloseWithSMTPClient(session) // the server has responded: QUIT changes nothing
	}

	if unrecorded != nil {
		return later, fmt.Errorf("people: record a letter before it leaves: %w", unrecorded)
	}

	return classifyMailError(err, left)
}

// Notify sends an e-mail that is not about a person, such as a warning to the operator.
func (m *Mail) Notify(ctx context.Context, to, title, text string) error {
	_, err := m.send(ctx, to, message{title: title, text: text}, func() error { return nil })
	return err
}

// unfinished reports whether sending stopped in the middle of the message.
func unfinished(err error) bool {
	var failed *gomail.SendError
	return errors.As(err, &failed) && failed.Reason == gomail.ErrWriteContent
}
