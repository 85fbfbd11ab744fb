package notify

import (
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"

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

// classifyMailError interprets the result of sending an e-mail. textSent is set if the whole text was sent.
func classifyMailError(err error, textSent bool) (outcome, error) {
	if err == nil {
		return sent, nil
	}

	step := gomail.ErrAmbiguous
	var code int
	var enhanced string
	if sendErr, ok := errors.AsType[*gomail.SendError](err); ok {
		step = sendErr.Reason
		if reply := smtpReply.FindStringSubmatch(sendErr.Error()); reply != nil {
			code, _ = strconv.Atoi(reply[1]) // always three digits
			enhanced = reply[2]
		}
	}

	codes := strings.TrimSpace(strconv.Itoa(code) + " " + enhanced)
	refusal := serverRefusal{server: "the mail server", codes: codes, permanent: code >= 500}
	switch {
	case textSent && step == gomail.ErrSMTPReset: // the server had accepted the message
		return sent, nil
	case textSent && code == 0:
		return sent, refusal
	case step != gomail.ErrSMTPMailFrom && refusal.permanent && slices.Contains(badRecipient, enhanced),
		step == gomail.ErrSMTPRcptTo && code == mailboxUnavailable && enhanced == "":
		return recipientUnknown, refusal
	default:
		return retryLater, refusal
	}
}
