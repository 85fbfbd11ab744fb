package people

import (
	"errors"
	"regexp"
	"slices"
	"strconv"

	gomail "github.com/wneessen/go-mail"
)

// Only a refusal of the recipient counts against an address. Other refusals are about the sender, the sign-in, the
// text or the server's state. The operator can fix these, so the message is retried, and /status reports the problem.

// smtpReply finds the reply code, and the enhanced code (RFC 3463) if there is one, in an error of the mail
// library. The library parses enhanced codes only from servers that announce them, but many send them without.
var smtpReply = regexp.MustCompile(`: ([45]\d\d)(?:[ -]"?(\d\.\d{1,3}\.\d{1,3})\b)?`)

// badRecipient lists the enhanced codes for an address that does not exist or accepts no mail.
var badRecipient = []string{"5.1.1", "5.1.2", "5.1.3", "5.1.4", "5.1.5", "5.1.6", "5.1.10"}

// mailboxUnavailable is the reply to RCPT TO for an unknown address.
const mailboxUnavailable = 550

// classifyMailError interprets the result of sending an e-mail. left is set if the whole text was sent.
func classifyMailError(err error, left bool) (outcome, error) {
	if err == nil {
		return sent, nil
	}

	var failed *gomail.SendError
	step, code, enhanced := gomail.ErrAmbiguous, 0, ""
	if errors.As(err, &failed) {
		step = failed.Reason
		if reply := smtpReply.FindStringSubmatch(failed.Error()); reply != nil {
			code, _ = strconv.Atoi(reply[1]) // always three digits
			enhanced = reply[2]
		}
	}

	r := serverRefusal{server: "the mail server", answer: strconv.Itoa(code), permanent: code >= 500}
	if enhanced != "" {
		r.answer += " " + enhanced
	}

	switch {
	case left && step == gomail.ErrSMTPReset: // the server had accepted the message
		return sent, nil
	case left && code == 0:
		return sent, r
	case step != gomail.ErrSMTPMailFrom && r.permanent && slices.Contains(badRecipient, enhanced),
		step == gomail.ErrSMTPRcptTo && code == mailboxUnavailable && enhanced == "":
		return refused, r
	}

	return later, r
}
