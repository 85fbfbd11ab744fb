package privacy

import (
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/reflect/protoreflect"

	. "tavolo/internal/systemtest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// The test of docs/rules/names.md. namesrecord_test.go holds the meeting, and exchangeread_test.go reads everything.

// fieldsWithoutProse hold a person's own name, a secret, or a text of the department or an evaluator and not of a group.
var fieldsWithoutProse = strings.Fields(`Enrolment.ref Enrolment.name NameParticipant.name NameInParagraph.name
	AnswerDates.name WriteCharter.lot AskDates.link OpenQuestionnaire.link AnswerAgreement.answer
	FoundWorkspace.name DescribeWorkspace.name StateRetention.basis AnswerCaution.text PublishContact.contact
	RecordVisit.organisation`)

// fieldsLeftOut belong to commands that the meeting does not send: they found or end a group, rewrite or erase what the
// test reads, or need an upload, a minutes file or a survey of organisations.
var fieldsLeftOut = strings.Fields(`OpenInitiative.title EndInitiative.reason CorrectSession.title CorrectSession.place
	CorrectDecision.reason ForgetNotes.reason HideDocument.reason ForgetDocument.reason NewSource.title NewReply.text
	NewOrganisation.name`)

var anyName = regexp.MustCompile(
	`(?i)` + strings.Join(strings.Fields(strings.Join(typedNames, " ")+" "+newName), "|"))

func TestNoNameLeavesTheGroup(t *testing.T) {
	t.Parallel()

	group := prepareGroup(t)
	inbox, mailServer := OpenInbox(t)
	options, later := group.options, group.options.Clock().Add(time.Minute)
	options.AllowLoopback, options.Clock = true, func() time.Time { return later }
	record := &namingRecord{startFromCopy(t, options), map[string]string{}, map[protoreflect.FullName]bool{}}
	record.group = group

	record.prepareMeeting()
	record.talk()
	record.ask()
	record.decide()
	record.changeMembers()

	for _, reader := range []string{"public", "association", "evaluator"} {
		expectNone(t, reader+" during the meeting", record.readAll(reader), regexp.MustCompile(inDecisions+"|"+anyName.String()))
	}
	_, page := record.Get("", "/confirm/"+exchangeWorkspace+"/"+exchangeDecisions[0]+"/"+managementLink)
	expectNoName(t, "management", map[string]string{"its link": string(page)}, inDecisions)
	_, page = record.Get("", "/confirm/"+exchangeWorkspace+"/"+exchangeGroup+"/requests/"+managementLink)
	expectNoName(t, "management", map[string]string{"the group's link": string(page)}, inDecisions)

	record.send("facilitator",
		&commandv1.AnswerConfirmation{Decision: exchangeDecisions[0]},
		&commandv1.AnswerConfirmation{Decision: exchangeDecisions[3], Confirmed: true},
		&commandv1.CloseSession{Session: exchangeSession},
		&commandv1.CorrectAttendance{Session: exchangeSession, Present: []string{record.idOf[consenting]}},
	)
	record.expectAllTextFieldsFilled()

	// The member goes first, so that a cache which readers share would hold her texts.
	ExpectTexts(t, "a member's pages", joinAll(record.readAll("member")), consenting, neverAsked, renamed, latecomer)
	expectNoName(t, "webhook", record.webhookDeliveries(), inDecisions, "candidate 2")
	expectNoName(t, "public", record.readAll("public"), inDecisions, inOtherTexts, "candidate 1", "candidate 2")
	expectNoName(t, "evaluator", record.readAll("evaluator"), inDecisions, inOtherTexts, "candidate 1", "candidate 2")
	expectNoName(t, "association", record.readAll("association"), inDecisions)
	expectNoName(t, "feeds token", record.readAll("feeds token"), inDecisions)
	expectNoName(t, "figures token", record.readAll("figures token"))
	record.expectSearchFindsNoName()

	record.Stop()
	record.Options.Mail, record.Options.Clock = mailServer, func() time.Time { return later.Add(time.Minute) }
	record.Start()
	expectNoName(t, "follower", record.summaryByMail(inbox), inDecisions)
}

func joinAll(sources map[string]string) string {
	var all strings.Builder
	for _, text := range sources {
		all.WriteString(text)
	}
	return all.String()
}

// expectNoName also expects some words, without which the search would prove nothing.
func expectNoName(t *testing.T, reader string, sources map[string]string, words ...string) {
	t.Helper()

	expectNone(t, reader, sources, anyName)
	all := joinAll(sources)
	for _, word := range words {
		if !strings.Contains(all, word) {
			t.Errorf("%s: none of %d responses has %q, want at least one", reader, len(sources), word)
		}
	}
}

func expectNone(t *testing.T, reader string, sources map[string]string, forbidden *regexp.Regexp) {
	t.Helper()

	for source, text := range sources {
		text = strings.ReplaceAll(text, "\r\n ", "") // calendars fold their lines
		if at := forbidden.FindStringIndex(text); at != nil {
			t.Errorf("%s, %s: got %q, want no %q",
				reader, source, text[max(0, at[0]-80):min(len(text), at[1]+40)], text[at[0]:at[1]])
		}
	}
	t.Logf("%s: %d responses", reader, len(sources))
}

func (r *namingRecord) expectAllTextFieldsFilled() {
	visited := map[protoreflect.FullName]bool{}
	var visit func(protoreflect.MessageDescriptor)
	visit = func(message protoreflect.MessageDescriptor) {
		if message == nil || visited[message.FullName()] || message.FullName() == "tavolo.command.v1.Command" {
			return
		}
		visited[message.FullName()] = true

		for i := range message.Fields().Len() {
			field := message.Fields().Get(i)
			isExempt := slices.Contains(slices.Concat(fieldsWithoutProse, fieldsLeftOut), shortName(field))
			if isText(field) && !r.filled[field.FullName()] && !isExempt {
				r.T.Errorf("%s holds no name, want its command in namesrecord_test.go", shortName(field))
			}
			visit(field.Message())
		}
	}

	for _, method := range APIMethods() {
		visit(method.Descriptor.Input())
	}
}

func (r *namingRecord) expectSearchFindsNoName() {
	for _, words := range slices.Concat(typedNames, []string{inDecisions}) {
		request := &apiv1.SearchGroupRequest{Workspace: exchangeWorkspace, Initiative: exchangeGroup, Words: words}
		found := map[string]bool{
			"evaluator": len(MustCallAs[apiv1.SearchGroupResponse](r.device("evaluator"), request).Results) > 0,
		}
		for _, path := range []string{"/public", "/public/feed.atom"} {
			_, page := r.Get("", path+"?q="+url.QueryEscape(words))
			found[path] = strings.Contains(string(page), "/d/"+exchangeSession)
		}

		for reader, got := range found {
			if want := words == inDecisions; got != want {
				r.T.Errorf("%s, search for %q: found = %v, want %v", reader, words, got, want)
			}
		}
	}
}

func (r *namingRecord) webhookDeliveries() map[string]string {
	var received LogBuffer
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, request *http.Request) {
		_, _ = io.Copy(&received, request.Body)
	}))
	defer receiver.Close()

	MustCallAs[feedv1.WebhookAdded](r.Operator(),
		&apiv1.AddWebhookRequest{Subscription: r.Subscribe(`{}`).Subscription.ID, Url: receiver.URL})
	Until(r.T, "the webhook has every decision", func() bool {
		return !slices.ContainsFunc(exchangeDecisions, func(id string) bool { return !received.Has(id) })
	})

	return map[string]string{"deliveries": received.String()}
}

func (r *namingRecord) summaryByMail(inbox Inbox) map[string]string {
	link := regexp.MustCompile(`/summaries/[\w-]+`)
	nextWithLink := func() (text string) {
		for !link.MatchString(text) { // members' notices arrive here too
			text = inbox.Next(r.T)
		}
		return text
	}

	visitor := r.Browser()
	visitor.ExpectPage("/summaries?department="+exchangeWorkspace, url.Values{"address": {"ada@example.it"}}, http.StatusOK)
	confirmation := nextWithLink()
	visitor.ExpectPage(link.FindString(confirmation), url.Values{"do": {"news-confirm"}}, http.StatusOK)

	return map[string]string{"confirmation": confirmation, "summary": nextWithLink()}
}
