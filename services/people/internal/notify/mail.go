package notify

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	netmail "net/mail"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
	"uuid"

	gomail "github.com/wneessen/go-mail"

	"tavolo/pkg/ops/outgoing"
	"tavolo/pkg/text/usertext"
)

// Mail holds the settings of the department's own mail server, through which all e-mail is sent.
type Mail struct {
	// Server is the address. smtps://mail.example.it uses TLS from the start (port 465). smtp://mail.example.it
	// uses STARTTLS (port 587) and sends nothing without it, except to a server on this machine.
	Server string
	// From is the sender's address. It is visible to anyone who sees the mailbox.
	From string
	// User and Password are the SMTP credentials. If User is empty, no authentication is used.
	User, Password string
	// Roots are the certificate authorities that the server's certificate is verified against. If Roots is nil, the
	// system's authorities are used, and a server on this machine is not verified.
	Roots *x509.CertPool
	// Hold makes every attempt to reach the server fail with outgoing.ErrHeld.
	Hold outgoing.Hold

	queue queue
}

// Status returns the delivery status of all e-mail that this process sends through m.
func (m *Mail) Status() Deliveries { return m.queue.status() }

// mailTimeout is the network timeout for the connection to the mail server.
const mailTimeout = 30 * time.Second

// The ways to sign in leave out NTLM, which the library would prefer to PLAIN although it needs a Windows domain.
var (
	passwordMethods  = []gomail.SMTPAuthType{gomail.SMTPAuthPlain, gomail.SMTPAuthLogin}
	challengeMethods = []gomail.SMTPAuthType{
		gomail.SMTPAuthSCRAMSHA256PLUS, gomail.SMTPAuthSCRAMSHA256, gomail.SMTPAuthSCRAMSHA1PLUS, gomail.SMTPAuthSCRAMSHA1,
		gomail.SMTPAuthCramMD5,
	}

	// A server that stores only hashes of passwords may offer challenges that it cannot verify.
	signInOverTLS    = gomail.WithOpportunisticSMTPAuth(slices.Concat(passwordMethods, challengeMethods)...)
	signInWithoutTLS = gomail.WithOpportunisticSMTPAuth(slices.Concat(challengeMethods, passwordMethods)...)
)

type smtpServer struct {
	host string
	port int
	// implicitTLS is set for smtps://, which uses TLS from the start instead of STARTTLS.
	implicitTLS bool
}

// IsValid reports whether m.Server and m.From are well-formed.
func (m *Mail) IsValid() bool {
	server, ok := m.parseServer()
	hasInnerAt := strings.Contains(strings.Trim(m.From, "@"), "@")
	isValidSender := hasInnerAt && !strings.ContainsAny(m.From, " <>\r\n")
	return ok && server.host != "" && isValidSender
}

func (m *Mail) parseServer() (server smtpServer, ok bool) {
	u, err := url.Parse(m.Server)
	if err != nil {
		return server, false
	}
	isSMTP := u.Scheme == "smtp" || u.Scheme == "smtps"
	if !isSMTP || u.User != nil || strings.Trim(u.Path, "/") != "" {
		return server, false
	}

	const startTLSPort, implicitTLSPort = 587, 465
	server = smtpServer{host: u.Hostname(), port: startTLSPort, implicitTLS: u.Scheme == "smtps"}
	if u.Port() != "" {
		server.port, err = strconv.Atoi(u.Port())
	} else if server.implicitTLS {
		server.port = implicitTLSPort
	}

	return server, err == nil
}

func isLoopback(host string) bool {
	ip := net.ParseIP(host)
	return host == "localhost" || (ip != nil && ip.IsLoopback())
}

// tlsConfig skips certificate verification for a loopback address, because Debian's Postfix uses a self-signed
// certificate and no other machine can answer at that address.
func (m *Mail) tlsConfig(host string) *tls.Config {
	return &tls.Config{
		ServerName: host, RootCAs: m.Roots, MinVersion: tls.VersionTLS12,
		InsecureSkipVerify: m.Roots == nil && isLoopback(host),
	}
}

// domain returns the domain of the sender's address. It is used in HELO and in message ids, so that they do not reveal
// this machine's host name.
func (m *Mail) domain() string {
	_, domain, _ := strings.Cut(m.From, "@")
	return domain
}

// newClient returns an SMTP client for m. It requires TLS unless the server is on this machine.
func (m *Mail) newClient() (client *gomail.Client, err error) {
	if err := m.Hold.Err(); err != nil {
		return nil, err
	}

	server, ok := m.parseServer()
	if !ok {
		return nil, errors.New("people: invalid mail server URL")
	}

	policy := gomail.TLSMandatory
	if isLoopback(server.host) {
		policy = gomail.TLSOpportunistic
	}

	tlsConfig := m.tlsConfig(server.host)
	options := []gomail.Option{
		gomail.WithPort(server.port), gomail.WithTimeout(mailTimeout), gomail.WithTLSPolicy(policy),
		gomail.WithHELO(m.domain()), gomail.WithTLSConfig(tlsConfig),
	}
	if server.implicitTLS {
		options = append(options, gomail.WithSSL())
	}
	if m.User != "" {
		options = append(options, signInWithoutTLS, gomail.WithUsername(m.User), gomail.WithPassword(m.Password))
		// Only the handshake shows whether a server on this machine has TLS.
		tlsConfig.VerifyConnection = func(tls.ConnectionState) error { return signInOverTLS(client) }
	}

	return gomail.NewClient(server.host, options...)
}

func (m *Mail) newMessageWithoutBody(to string, content message) (*gomail.Msg, error) {
	email := gomail.NewMsg(gomail.WithNoDefaultUserAgent())
	from := netmail.Address{Name: "Tavolo", Address: m.From}
	if content.sender != "" {
		from.Name = usertext.Line(content.sender) + " via Tavolo"
	}
	if isMailAddress(content.replyTo) {
		_ = email.ReplyTo(content.replyTo) // an error is harmless, because the body also names this address
	}
	if email.From(from.String()) != nil || email.To(to) != nil {
		// Do not wrap the library's error, because it contains the address and would be logged.
		return nil, errors.New("people: invalid sender or recipient e-mail address")
	}

	email.Subject(content.title)
	email.SetDate()
	email.SetMessageIDWithValue(uuid.NewV4().String() + "@" + m.domain())
	email.SetGenHeader("Auto-Submitted", "auto-generated")
	if content.unsubscribeURL != "" { // RFC 8058: one-click unsubscribe
		email.SetGenHeader(gomail.HeaderListUnsubscribe, "<"+content.unsubscribeURL+">")
		email.SetGenHeader(gomail.HeaderListUnsubscribePost, "List-Unsubscribe=One-Click")
	}

	return email, nil
}

// send makes one attempt, and is called only through m.queue. It calls markSent as late as possible: after the server
// has accepted the recipient, just before the body is written. If markSent fails, the message is aborted.
func (m *Mail) send(ctx context.Context, to string, content message, markSent func() error) (outcome, error) {
	client, err := m.newClient()
	if err != nil {
		return retryLater, err
	}
	email, err := m.newMessageWithoutBody(to, content)
	if err != nil {
		return recipientUnknown, err
	}

	var bodySent bool
	var markErr error
	email.SetBodyWriter(gomail.TypeTextPlain, func(w io.Writer) (int64, error) {
		if markErr = markSent(); markErr != nil {
			return 0, markErr
		}
		bodySent = true
		n, err := io.WriteString(w, content.text)
		return int64(n), err
	})
	if content.html != "" {
		email.AddAlternativeString(gomail.TypeTextHTML, content.html)
	}

	ctx, cancel := context.WithTimeout(ctx, 2*mailTimeout)
	defer cancel()

	session, err := client.DialToSMTPClientWithContext(ctx)
	if err != nil {
		return retryLater, errors.New("people: failed to connect to the mail server, start TLS or sign in")
	}

	err = client.SendWithSMTPClient(session, email)
	if sendErr, ok := errors.AsType[*gomail.SendError](err); ok && sendErr.Reason == gomail.ErrWriteContent {
		// Writing the body failed. Drop the connection without QUIT, because the server would otherwise deliver the
		// message without a body.
		_ = session.Close()
	} else {
		_ = client.CloseWithSMTPClient(session) // the outcome is already known, so an error here does not matter
	}
	if markErr != nil {
		return retryLater, fmt.Errorf("people: mark e-mail as sent: %w", markErr)
	}

	return classifyMailError(err, bodySent)
}

// Notify sends an alert to the operator. After an error the caller calls it again later, so an alert that may have
// arrived is no error. Status reports it.
func (m *Mail) Notify(ctx context.Context, to, title, text string) error {
	result, err := m.queue.attempt("alert to "+to, to, func() (outcome, error) {
		result, err := m.send(ctx, to, message{title: title, text: text}, func() error { return nil })
		if rejection, ok := errors.AsType[rejectionError](err); ok && strings.HasPrefix(rejection.codes, "5") {
			rejection.needsOperator = true // who would otherwise miss every alert
			err = rejection
		}
		if result == recipientUnknown { // the address is a setting, so the operator can fix it
			result = retryLater
		}
		return result, err
	})
	if result == sentOrUnknown {
		return nil
	}
	return err
}
