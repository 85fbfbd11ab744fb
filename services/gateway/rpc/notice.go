package rpc

import (
	"context"
	"net/url"
	"regexp"
	"strconv"
	"strings"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/text/usertext"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/access"
)

// NoticeLimit returns how many characters an entry of the privacy notice may have. With every entry at its limit, the
// notice still fits one printed sheet.
func NoticeLimit(part eventv1.NoticePart) int {
	switch part {
	case eventv1.NoticePart_NOTICE_PART_PURPOSES, eventv1.NoticePart_NOTICE_PART_BASIS:
		return 350
	case eventv1.NoticePart_NOTICE_PART_OFFICER, eventv1.NoticePart_NOTICE_PART_AUTHORITY:
		return 150
	}
	return 250
}

var (
	// blankPattern matches what a suggestion leaves for the administrator to fill in, such as "[address]".
	blankPattern = regexp.MustCompile(`\[[^\]]*\]`)
	// consentPattern matches the word, and the usual ways to cite consent: Articles 6(1)(a) and 9(2)(a) of the GDPR.
	consentPattern = regexp.MustCompile(
		`(?i)\bconsen(t|so)\b|\b(6\W+((par|co?)[a-z]*\W*)?1|9\W+((par|co?)[a-z]*\W*)?2)\W*((lett|point)[a-z]*\W*)?a\b`)
)

// CheckNoticeEntry refuses a text that cannot stand in the privacy notice. An empty text passes.
func CheckNoticeEntry(part eventv1.NoticePart, text string) error {
	limit := NoticeLimit(part)
	if over := usertext.Excess(text, limit); over > 0 {
		return decider.Refuse("workspace/notice-too-long", "over", strconv.Itoa(over), "limit", strconv.Itoa(limit))
	}

	switch {
	case text == "":
	case blankPattern.MatchString(text):
		return decider.Refuse("workspace/notice-blank")
	case part == eventv1.NoticePart_NOTICE_PART_ACCESSIBILITY_STATEMENT && (!isWebAddress(text) || strings.Contains(text, " ")):
		return decider.Refuse("workspace/notice-link")
	case part == eventv1.NoticePart_NOTICE_PART_MINUTES_BASIS && !citesOtherBasis(text):
		return decider.Refuse("workspace/notice-minutes-basis")
	}

	return nil
}

// citesOtherBasis keeps an answer such as "none" or "consent" from ending the need for consent, as any text would.
func citesOtherBasis(text string) bool {
	return strings.ContainsAny(text, "0123456789") && !consentPattern.MatchString(text)
}

func isWebAddress(text string) bool {
	address, err := url.Parse(text)
	return err == nil && (address.Scheme == "http" || address.Scheme == "https") && address.Host != ""
}

func (*API) checkNotice(_ context.Context, _ *access.Request, cmd *commandv1.WriteNotice) error {
	for _, entry := range cmd.Entries {
		if entry.GetValue().GetSealed() != nil {
			return decider.Refuse("command/sealed-by-client")
		}

		text := usertext.Line(entry.GetValue().GetClear())
		if err := CheckNoticeEntry(entry.GetPart(), text); err != nil {
			return err
		}
		entry.Value = ClearText(text)
	}

	return nil
}
