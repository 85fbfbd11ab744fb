package notify

import (
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"

	gomail "github.com/wneessen/go-mail"
)

// Mail servers have many answers to a mistyped address. Every refusal after the sender was accepted therefore counts
// against its address alone, unless it names the sender. Only the badRecipientCodes can end an address.

// smtpReplyPattern extracts the SMTP reply code and the optional enhanced status code (RFC 3463) from an error of the
// mail library. The library parses enhanced codes only if the server advertises them, but many servers send them
// without doing so.
var smtpReplyPattern = regexp.MustCompile(`: ([45]\d\d)(?:[ -]"?(\d\.\d{1,3}\.\d{1,3})\b)?`)

// badRecipientCodes lists the enhanced codes for an address that does not exist or accepts no mail.
var badRecipientCodes = []string{"5.1.1", "5.1.2", "5.1.3", "5.1.4", "5.1.5", "5.1.6", "5.1.10"}

// senderRefusalPattern matches a reply about the sender, the sign-in or the whole server. Postfix and Exim give it only
// once they know the recipient, and Microsoft 365 after the text.
var senderRefusalPattern = regexp.MustCompile(
	`(?i): (421|53[05]|\d{3}[ -]"?([45]\.1\.[78]|5\.7\.60|5\.2\.252))\b|sender (address rejected|verify failed)`)

// policyCodePrefix begins the enhanced codes for what a server's rules forbid, such as relaying.
const policyCodePrefix = "5.7."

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
	ofRecipient := code != 0 && failedStep != gomail.ErrSMTPMailFrom && !senderRefusalPattern.MatchString(err.Error())
	rejection := rejectionError{
		server: "the mail server", codes: codes, ofRecipient: ofRecipient,
		needsOperator: code >= 500 && (!ofRecipient || strings.HasPrefix(enhancedCode, policyCodePrefix)),
	}
	// Require an enhanced code, because the Exim server also sends a plain 550 when it refuses to relay.
	isBadRecipient := ofRecipient && code >= 500 && slices.Contains(badRecipientCodes, enhancedCode)
	switch {
	case bodySent && failedStep == gomail.ErrSMTPReset: // the message was accepted; only the final RSET failed
		return sentOrUnknown, nil
	case bodySent && code == 0: // no reply: the server may have accepted the message
		return sentOrUnknown, errors.New("people: the mail server did not confirm the text")
	case isBadRecipient:
		return recipientUnknown, rejection
	default:
		return retryLater, rejection
	}
}
