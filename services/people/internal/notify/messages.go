package notify

import (
	"cmp"
	"crypto/hmac"
	"encoding/base64"
	"slices"
	"strconv"
	"strings"
	"time"
	"uuid"

	"tavolo/pkg/domain/italy"
	"tavolo/pkg/text/catalogue"
	"tavolo/pkg/text/locale"
	"tavolo/pkg/wording/outcometext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/people/internal/keys"
)

// Messages appear in mailboxes and on lock screens, so they say nothing about the recipient, the group or its topics. A
// link leads to the relevant page if that page's URL reveals nothing either, and otherwise to the start page. Both
// require signing in.

// tokenMACBytes is the length of the MAC in a link.
const tokenMACBytes = 16

// message is the content of an e-mail or a browser notification.
type message struct {
	title, text string
	// html is the same content as an HTML document, for an e-mail. It can be empty.
	html string
	// lockScreenText is the body of a browser notification.
	lockScreenText string
	// page is the URL path that a browser notification opens.
	page string
	// unsubscribeURL is the unsubscribe link. It is empty in messages that precede a subscription, such as the
	// confirmation e-mail.
	unsubscribeURL string
	// sender is the display name in the From header, and replyTo is the Reply-To address. Both can be empty.
	sender, replyTo string
}

// messageBuilder builds e-mails and browser notifications, including their links to this installation.
type messageBuilder struct {
	// publicURL is the installation's public URL, without a final slash.
	publicURL string
	// keys computes the MACs of the tokens in confirm and unsubscribe links.
	keys *keys.Store
}

// token returns the secret part of a confirm or unsubscribe link. id identifies a notification channel or an
// organisation. The token consists of the id and a MAC of the id, so tokens need not be stored.
func (l messageBuilder) token(id string) string {
	idBytes, err := uuid.Parse(id)
	if err != nil {
		return ""
	}
	mac := l.keys.Hash("news", id)[:tokenMACBytes]
	return base64.RawURLEncoding.EncodeToString(append(idBytes[:], mac...))
}

func (l messageBuilder) parseToken(token string) (id string, ok bool) {
	const idBytes = len(uuid.UUID{})
	raw, err := base64.RawURLEncoding.DecodeString(token)
	if err != nil || len(raw) != idBytes+tokenMACBytes {
		return "", false
	}

	id = uuid.UUID(raw[:idBytes]).String()
	return id, hmac.Equal([]byte(l.token(id)), []byte(token))
}

func (l messageBuilder) channelURL(id string) string { return l.publicURL + "/news/" + l.token(id) }

func (l messageBuilder) confirmationMessage(to channel) message {
	translate := translator(to.language)
	link := l.channelURL(to.id) + "?lang=" + to.language
	return message{
		title: translate("news/ask-title"),
		text:  paragraphs(translate("news/hello"), translate("news/ask"), link, translate("news/ask-not")),
	}
}

func (l messageBuilder) newsMessage(to channel, notices []notice) message {
	translate := translator(to.language)

	var lines []string
	for _, n := range notices {
		when := cmp.Or(n.heldAt, n.when)
		if n.kind == noticeQuestionnaireOpen {
			when = n.obsoleteAt
		}

		text := translate("news/"+n.kind, "day", formatDay(to.language, when), "time", formatTime(when))
		whose := outcometext.AsPublished(to.language, n.outcome, outcometext.Names{}).Whose
		lines = append(lines, strings.TrimSpace("- "+text+" "+whose))
		for _, page := range n.pages {
			lines = append(lines, "  "+l.publicURL+page)
		}
	}

	pathToOpenOnClick := "/"
	if len(notices) == 1 && len(notices[0].pages) > 0 {
		pathToOpenOnClick = notices[0].pages[0]
	}

	count := strconv.Itoa(len(notices))
	unsubscribeURL := l.channelURL(to.id)
	return message{
		title: translate("news/title"), lockScreenText: translate("news/short", "n", count),
		page: pathToOpenOnClick, unsubscribeURL: unsubscribeURL,
		text: paragraphs(
			translate("news/hello"), translate("news/new", "n", count), strings.Join(lines, "\n"),
			translate("news/open"), l.publicURL+"/", translate("news/stop"), unsubscribeURL+"?lang="+to.language,
		),
	}
}

// surveyMessage builds the e-mail that invites or reminds an organisation to answer a survey. Unlike messages to
// members, it names the topic, because the recipient is not expecting the e-mail.
func (l messageBuilder) surveyMessage(
	to organisation, recipient *apiv1.RecipientView, survey *apiv1.QuestionnaireView,
) message {
	translate := translator(to.language)
	mailKindTextKey := "survey/invitation"
	if to.sentCount > 0 {
		mailKindTextKey = "survey/reminder"
	}
	callToActionTextKey := mailKindTextKey
	if recipient.Begun {
		callToActionTextKey = "survey/unfinished"
	}

	// The form has an Italian and an English URL.
	formURL := l.publicURL + "/rispondi"
	if to.language == catalogue.English {
		formURL = l.publicURL + "/answer"
	}

	// Choose the hint "answer in one sitting" or "you can continue later". Anonymous answers cannot be resumed.
	resumeHintTextKey := "survey/at-once"
	if survey.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED {
		resumeHintTextKey = "survey/later"
	}

	var senderLine, contactLine string
	if survey.Sender != "" {
		senderLine = translate("survey/sender", "name", survey.Sender)
	}
	if survey.ReplyTo != "" {
		contactLine = translate("survey/contact", "address", survey.ReplyTo)
	}

	unsubscribeURL, closes := l.channelURL(to.id), survey.ClosesAt.AsTime()
	callToActionText := translate(callToActionTextKey,
		"title", survey.Title, "day", formatDay(to.language, closes), "time", formatTime(closes))
	// The access code is in the URL fragment, which never reaches the server, so no access log contains it.
	directLink := formURL + "?lang=" + to.language + "#" + to.code
	howToTypeCode := translate("survey/code",
		"address", strings.TrimPrefix(formURL, "https://"), "code", groupByFour(to.code))
	body := []string{
		translate("survey/hello", "name", recipient.Organisation), senderLine, survey.Purpose,
		callToActionText, directLink, howToTypeCode,
		translate(resumeHintTextKey), contactLine, translate("survey/stop"), unsubscribeURL + "?lang=" + to.language,
	}
	body = slices.DeleteFunc(body, func(paragraph string) bool { return paragraph == "" })

	return message{
		title: translate(mailKindTextKey+"-title", "title", survey.Title), unsubscribeURL: unsubscribeURL,
		sender: survey.Sender, replyTo: survey.ReplyTo, text: paragraphs(body...),
	}
}

func groupByFour(code string) string {
	if len(code) != 8 {
		return code
	}
	return code[:4] + " " + code[4:]
}

func formatDay(language string, t time.Time) string {
	weekday := strconv.Itoa(int(t.In(italy.Zone).Weekday()))
	return translator(language)("news/day-"+weekday) + " " + locale.DayAndMonth(language, t)
}

func formatTime(t time.Time) string { return t.In(italy.Zone).Format("15:04") }

func paragraphs(texts ...string) string { return strings.Join(texts, "\n\n") + "\n\n" }

func translator(language string) func(key string, pairs ...any) string {
	return func(key string, pairs ...any) string { return catalogue.Notices.Say(language, key, pairs...) }
}

func languageOrItalian(language string) string {
	if slices.Contains(catalogue.Languages(), language) {
		return language
	}
	return catalogue.Italian
}
