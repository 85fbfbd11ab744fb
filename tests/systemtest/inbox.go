package systemtest

import (
	"io"
	"mime"
	"mime/multipart"
	"mime/quotedprintable"
	"net"
	"net/mail"
	"testing"
	"time"

	"github.com/emersion/go-smtp"

	"tavolo/services/people"
)

// Inbox is a mail server on this machine. It yields the subject and the decoded parts of each message.
type Inbox chan string

func (Inbox) Mail(string, *smtp.MailOptions) error { return nil }

func (Inbox) Rcpt(string, *smtp.RcptOptions) error { return nil }

func (Inbox) Reset() {}

func (Inbox) Logout() error { return nil }

func (in Inbox) Data(r io.Reader) error {
	message, err := mail.ReadMessage(r)
	if err != nil {
		return err
	}

	text, err := decodeBody(message)
	in <- message.Header.Get("Subject") + "\n" + string(text)
	return err
}

func decodeBody(message *mail.Message) (text []byte, err error) {
	_, params, _ := mime.ParseMediaType(message.Header.Get("Content-Type"))
	if params["boundary"] == "" {
		return io.ReadAll(quotedprintable.NewReader(message.Body))
	}

	for parts := multipart.NewReader(message.Body, params["boundary"]); ; {
		part, err := parts.NextPart()
		if err == io.EOF {
			return text, nil
		} else if err != nil {
			return nil, err
		}

		decoded, err := io.ReadAll(part)
		if err != nil {
			return nil, err
		}
		text = append(text, decoded...)
	}
}

func (in Inbox) Next(t *testing.T) string {
	t.Helper()
	select {
	case text := <-in:
		return text
	case <-time.After(TestTimeout):
		t.Fatal("no e-mail arrived, want one")
		return ""
	}
}

func OpenInbox(t *testing.T) (Inbox, *people.Mail) {
	t.Helper()
	in := make(Inbox, 10)
	return in, serveSMTP(t, in)
}

// OpenRefusingRelay starts a mail server that refuses to relay to any recipient.
func OpenRefusingRelay(t *testing.T) *people.Mail {
	t.Helper()
	return serveSMTP(t, refusingRelay{})
}

type refusingRelay struct{ Inbox }

func (refusingRelay) Rcpt(string, *smtp.RcptOptions) error {
	return &smtp.SMTPError{Code: 554, EnhancedCode: smtp.EnhancedCode{5, 7, 1}, Message: "relay access denied"}
}

func serveSMTP(t *testing.T, session smtp.Session) *people.Mail {
	t.Helper()

	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}

	server := smtp.NewServer(smtp.BackendFunc(func(*smtp.Conn) (smtp.Session, error) { return session, nil }))
	go func() { _ = server.Serve(listener) }() // ends with Close
	t.Cleanup(func() { _ = server.Close() })

	return &people.Mail{Server: "smtp://" + listener.Addr().String(), From: "tavolo@example.org"}
}
