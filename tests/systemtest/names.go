package systemtest

import (
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"

	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// This file has what the tests of docs/rules/names.md share.

// fieldsWithoutProse are the text fields in which a group cannot write about its members.
var fieldsWithoutProse = slices.Concat(
	// A person's own name or short id.
	strings.Fields("Enrolment.ref Enrolment.name NameParticipant.name NameInParagraph.name AnswerDates.name"),
	// Secrets and codes, which the server chooses.
	strings.Fields("WriteCharter.lot AskDates.link OpenQuestionnaire.link AnswerAgreement.answer"),
	// What the department or an evaluator says of itself (see the limits in names.md).
	strings.Fields(`FoundWorkspace.name DescribeWorkspace.name StateRetention.basis PublishContact.contact
		RecordVisit.organisation NoticeEntry.value`),
)

// FieldName returns a name such as "PoseDecision.question".
func FieldName(field protoreflect.FieldDescriptor) string {
	return string(field.ContainingMessage().Name() + "." + field.Name())
}

// IsProse reports whether a field of a command holds a text of a group, which can name its members.
func IsProse(field protoreflect.FieldDescriptor) bool {
	return field.Message() != nil && field.Message().FullName() == "tavolo.command.v1.Text" &&
		!slices.Contains(fieldsWithoutProse, FieldName(field))
}

// EachProseField visits the prose fields of a command and of the messages that it contains, whether set or not.
func EachProseField(message protoreflect.Message, visit func(protoreflect.Message, protoreflect.FieldDescriptor)) {
	fields := message.Descriptor().Fields()
	for i := range fields.Len() {
		switch field := fields.Get(i); {
		case IsProse(field):
			visit(message, field)
		case field.Message() == nil || field.IsMap() || !message.Has(field):
		case field.IsList():
			for n := range message.Get(field).List().Len() {
				EachProseField(message.Get(field).List().Get(n).Message(), visit)
			}
		default:
			EachProseField(message.Get(field).Message(), visit)
		}
	}
}

// Pattern finds the place of a text, as a regular expression does.
type Pattern interface {
	FindStringIndex(text string) []int
}

// AnyWordOf matches each word of the names, with or without capitals.
func AnyWordOf(names ...string) Pattern {
	return anyWord(strings.Fields(strings.ToLower(strings.Join(names, " "))))
}

type anyWord []string

// FindStringIndex uses a regular expression only to locate a word that is there, because it is slow on long texts.
func (words anyWord) FindStringIndex(text string) []int {
	lower := strings.ToLower(text)
	for _, word := range words {
		if strings.Contains(lower, word) {
			if at := regexp.MustCompile(`(?i)` + regexp.QuoteMeta(word)).FindStringIndex(text); at != nil {
				return at
			}
		}
	}
	return nil
}

// ExpectHidden fails if a source has a forbidden text. It also expects some words among the sources, without which the
// search would prove nothing.
func ExpectHidden(t *testing.T, reader string, sources map[string]string, forbidden Pattern, words ...string) {
	t.Helper()

	searched := map[string]bool{} // most requests have one of a few responses
	for source, text := range sources {
		text = strings.ReplaceAll(text, "\r\n ", "") // calendars fold their lines
		if searched[text] {
			continue
		}
		searched[text] = true

		words = slices.DeleteFunc(slices.Clone(words), func(word string) bool { return strings.Contains(text, word) })
		if at := forbidden.FindStringIndex(text); at != nil {
			t.Errorf("%s, %s: got %q, want no %q",
				reader, source, text[max(0, at[0]-80):min(len(text), at[1]+40)], text[at[0]:at[1]])
		}
	}

	if t.Logf("%s: %d responses", reader, len(sources)); len(words) > 0 {
		t.Errorf("%s: none of %d responses has %q, want at least one for each", reader, len(sources), words)
	}
}

// ReceiveWebhooks adds a receiver on this machine to a subscription. The server needs the option AllowLoopback.
func (srv *NodeServer) ReceiveWebhooks(subscription string) *LogBuffer {
	srv.T.Helper()

	received := &LogBuffer{}
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, request *http.Request) {
		body, _ := io.ReadAll(request.Body) // the server repeats a broken delivery
		_, _ = received.Write(body)
	}))
	srv.T.Cleanup(receiver.Close)

	MustCallAs[feedv1.WebhookAdded](srv.Operator(), &apiv1.AddWebhookRequest{Subscription: subscription, Url: receiver.URL})
	return received
}

var summaryLink = regexp.MustCompile(`/summaries/[\w-]+`)

// FollowOnce follows a department by e-mail until the first summary has come, which is sent at once and covers a month.
func (b *Browser) FollowOnce(inbox Inbox, workspace, language string) (confirmation, summary string) {
	t := b.Server.T
	t.Helper()
	nextWithLink := func() (text string) {
		for !summaryLink.MatchString(text) { // members' notices arrive here too
			text = inbox.Next(t)
		}
		return text
	}

	b.Page("/summaries?department="+workspace+"&lang="+language,
		url.Values{"address": {"rete@example.org"}, "frequency": {"monthly"}})
	confirmation = nextWithLink()
	link := summaryLink.FindString(confirmation)

	b.Page(link, url.Values{"do": {"news-confirm"}})
	summary = nextWithLink()
	b.Page(link, url.Values{"do": {"news-stop"}})
	return confirmation, summary
}
