package notify

import (
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"

	gomail "github.com/wneessen/go-mail"
)

// Only a rejection of the recipient counts as a failure of the address. Other rejections are about the sender, the
// credentials, the content or the server's state. The operator can fix those, so the message is retried and /status
// reports the problem.

// smtpReplyPattern extracts the SMTP reply code and the optional enhanced status code (RFC 3463) from an error of the
// mail library. The library parses enhanced codes only if the server advertises them, but many servers send them
// without doing so.
var smtpReplyPattern = regexp.MustCompile(`: ([45]\d\d)(?:[ -]"?(\d\.\d{1,3}\.\d{1,3})\b)?`)

// badRecipientCodes lists the enhanced codes for an address that does not exist or accepts no mail.
var badRecipientCodes = []string{"5.1.1", "5.1.2", "5.1.3", "5.1.4", "5.1.5", "5.1.6", "5.1.10"}

// classifyMailError maps the result of sending an e-mail to an outcome, and to an error that is safe to log. bodySent
// is set if the whole body was sent.
func classifyMailError(err error, bodySent bool) (outcome, error) {
	if err == nil {
		return sentOrUnknown, nil
	}

	failedStep := gomail.ErrAmbiguous
	var code int
	var enhancedCode string
	if sendErr, ok := errors.AsType[*gomail.SendError](err); ok {
		failedStep = sendErr.Reason
		if reply := smtpReplyPattern.FindStringSubmatch(sendErr.Error()); reply != nil {
			code, _ = strconv.Atoi(reply[1]) // always three digits
			enhancedCode = reply[2]
		}
	}

	codes := strings.TrimSpace(strconv.Itoa(code) + " " + enhancedCode)
	rejection := rejectionError{server: "the mail server", codes: codes, permanent: code >= 500}
	isSenderRejected := failedStep == gomail.ErrSMTPMailFrom
	// Require an enhanced code, because the Exim server also sends a plain 550 when it refuses to relay.
	isBadRecipient := !isSenderRejected && rejection.permanent && slices.Contains(badRecipientCodes, enhancedCode)
	switch {
	case bodySent && failedStep == gomail.ErrSMTPReset: // the message was accepted; only the final RSET failed
		return sentOrUnknown, nil
	case bodySent && code == 0: // no reply: the server may have accepted the message
		return sentOrUnknown, rejection
	case isBadRecipient:
		return recipientUnknown, rejection
	default:
		return retryLater, rejection
	}
}
