package main

import (
	"os"
	"strings"

	"tavolo/services/people"
)

// mail returns the configured mail server, or nil without one. The password is not an option, because all users of
// the machine can see a command line.
func (c *serveCmd) mail() (*people.Mail, error) {
	if c.SMTP == "" {
		return nil, nil
	}

	m := &people.Mail{Server: c.SMTP, From: c.SMTPFrom, User: os.Getenv("TAVOLO_SMTP_USER"), Password: os.Getenv("TAVOLO_SMTP_PASSWORD")}
	if c.SMTPLogin != "" {
		data, err := readPrivateFile(c.SMTPLogin)
		if err != nil {
			return nil, err
		}
		m.User, m.Password, _ = strings.Cut(strings.TrimRight(strings.ReplaceAll(data, "\r\n", "\n"), "\n"), "\n")
	}

	if !m.Check() {
		return nil, refuse("tavolo: --smtp takes smtps://HOST or smtp://HOST:587, without a name and password in it, and needs --smtp-from ADDRESS.")
	}

	return m, nil
}
