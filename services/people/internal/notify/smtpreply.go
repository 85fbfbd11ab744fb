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

// smtpReplyPattern finds the reply code, and the enhanced code (RFC 3463) if there is one, in an error of the mail
// library. The library parses enhanced codes only from servers that announce them, but many send them without.
var smtpReplyPattern = regexp.MustCompile(`: ([45]\d\d)(?:[ -]"?(\d\.\d{1,3}\.\d{1,3})\b)?`)

// badRecipientCodes lists the enhanced codes for an address that does not exist or accepts no mail.
var badRecipientCodes = []string{"5.1.1", "5.1.2", "5.1.3", "5.1.4", "5.1.5", "5.1.6", "5.1.10"}

// classifyMailError interprets the result of sending an e-mail. textSent is set if the whole text was sent.
func classifyMailError(err error, textSent bool) (outcome, error) {
	if err == nil {
		return sentOrUnknown, nil
	}

	step := gomail.ErrAmbiguous
	var code int
	var enhanced string
	if sendErr, ok := errors.AsType[*gomail.SendError](err); ok {
		step = sendErr.Reason
		if reply := smtpReplyPattern.FindStringSubmatch(sendErr.Error()); reply != nil {
			code, _ = strconv.Atoi(reply[1]) // always three digits
			enhanced = reply[2]
		}
	}

	codes := strings.TrimSpace(strconv.Itoa(code) + " " + enhanced)
	refusal := serverRefusal{server: "the mail server", codes: codes, permanent: code >= 500}
	// A reply without an enhanced code proves nothing: Exim sends a bare 550 also when it does not relay.
	isBadRecipient := step != gomail.ErrSMTPMailFrom && refusal.permanent && slices.Contains(badRecipientCodes, enhanced)
	switch {
	case textSent && step == gomail.ErrSMTPReset: // the server had accepted the message
		return sentOrUnknown, nil
	case textSent && code == 0: // no reply: the server may have accepted the message
		return sentOrUnknown, refusal
	case isBadRecipient:
		return recipientUnknown, refusal
	default:
		return retryLater, refusal
	}
}
