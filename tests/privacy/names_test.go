package privacy

import (
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/cmd/tavolo/backups/inventory"
	"tavolo/pkg/text/placeholder"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// The test of docs/rules/names.md. namesrecord_test.go holds the meeting, and package systemtest reads everything.

var anyName = AnyWordOf(append(slices.Clone(typedNames), newName)...)

var (
	isForPeople = regexp.MustCompile(`<html|<w:document|<office:document|<feed|BEGIN:VCALENDAR|^200 # `)
	stableGap   = regexp.MustCompile(`candidate \d|` + regexp.QuoteMeta(placeholder.Waiting))
)

const waitsInItalian = "Il testo si vede quando"

func TestNoNameLeavesTheGroup(t *testing.T) {
	t.Parallel()

	group := prepareGroup(t)
	inbox, mailServer := OpenInbox(t)
	options, later := group.options, group.options.Clock().Add(time.Minute)
	options.AllowLoopback, options.Clock = true, func() time.Time { return later }
	record := &namingRecord{
		exchangeServer: startFromCopy(t, options), names: slices.Clone(typedNames),
		idOf: map[string]string{}, filled: map[protoreflect.FullName]bool{},
	}
	record.group = group

	record.prepareMeeting()
	record.talk()
	record.ask()
	record.decide()
	record.voteOnPassage()
	record.shareDocuments()
	links, invitation := record.handOutLinks()
	record.endOtherGroup()
	record.changeMembers()

	for reader, words := range map[string][]string{"public": nil, "association": nil, "evaluator": {waitsInItalian}} {
		sources := record.readInItalian(reader)
		ExpectHidden(t, reader+" during the meeting", sources, regexp.MustCompile(inDecisions))
		expectNoName(t, reader+" during the meeting", sources, words...)
	}
	_, page := record.Get("", "/confirm/"+exchangeWorkspace+"/"+exchangeDecisions[0]+"/"+managementLink)
	expectNoName(t, "management", map[string]string{"its link": string(page)}, inDecisions)
	_, page = record.Get("", "/confirm/"+exchangeWorkspace+"/"+exchangeGroup+"/requests/"+managementLink)
	expectNoName(t, "management", map[string]string{"the group's link": string(page)}, inDecisions)
	for _, link := range links {
		_, page = record.Get("", link)
		expectNoName(t, "visitor", map[string]string{link: string(page)}, inOtherTexts)
	}
	invited := MustCallAs[apiv1.InvitationView](record.Browser(), &apiv1.LookAtInvitationRequest{Secret: invitation})
	expectNoName(t, "visitor", map[string]string{"the invitation": invited.String()}, inOtherTexts)

	record.send("facilitator",
		&commandv1.AnswerConfirmation{Decision: exchangeDecisions[0], Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_NO},
		&commandv1.AnswerConfirmation{Decision: exchangeDecisions[3], Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_YES},
		&commandv1.CloseSession{Session: exchangeSession},
		&commandv1.CorrectAttendance{Session: exchangeSession, Present: []string{record.idOf[consenting]}},
	)
	record.correct()
	record.expectAllTextFieldsFilled()

	// The member goes first, so that a cache which readers share would hold her texts.
	ExpectTexts(t, "a member's pages", joinAll(record.readAll("member")), consenting, neverAsked, renamed, latecomer)
	expectNoName(t, "webhook", record.webhookDeliveries(), inDecisions, "candidate 2")
	words := []string{inDecisions, inOtherTexts, "candidate 2", "candidatura 1", "candidatura 2"}
	expectNoName(t, "public", record.readInItalian("public"), words...)
	expectNoName(t, "evaluator", record.readInItalian("evaluator"), append(words, passageOutside)...)
	expectNoName(t, "association", record.readAll("association"), inDecisions)
	expectNoName(t, "feeds token", record.readAll("feeds token"), inDecisions)
	expectNoName(t, "evaluating token", record.readAll("evaluating token"), inDecisions)
	expectNoName(t, "figures token", record.readAll("figures token"))
	record.expectSearchFindsNoName()

	record.Stop()
	// This record fills every text field of the contract, so it also shows that a drill can open each of them.
	if opened, err := inventory.Take(t.Context(), record.Options.Dir); err != nil || len(opened.Gaps) > 0 || opened.Files == 0 {
		t.Errorf("inventory of the record = %+v, %v; want a file and no gaps", opened, err)
	}
	record.Options.Mail, record.Options.Clock = mailServer, func() time.Time { return later.Add(time.Minute) }
	record.Start()
	confirmation, summary := record.Browser().FollowOnce(inbox, exchangeWorkspace, "it")
	expectNoName(t, "follower", map[string]string{"confirmation": confirmation, "summary": summary},
		inDecisions, "candidatura 2")
}

// readInItalian also checks that nothing that people read has a gap in its stable, English form.
func (r *namingRecord) readInItalian(reader string) map[string]string {
	inOtherGroup := map[string][]string{"workspace": {exchangeWorkspace}, "initiative": {otherGroup}}
	parameters := r.group.parameters()
	parameters["decision"] = append(slices.Clone(exchangeDecisions), passageVote, correctedDecision)
	parameters["jointdocument"] = []string{jointDocument}
	parameters["questionnaire"] = append(slices.Clone(exchangeQuestionnaires), surveyOfOrganisations)
	sources := r.ReadEverything(r.group.readers[reader], "it", parameters, inOtherGroup)

	forPeople := maps.Clone(sources)
	maps.DeleteFunc(forPeople, func(_, text string) bool { return !isForPeople.MatchString(text) })
	ExpectHidden(r.T, reader+" in Italian", forPeople, stableGap)
	return sources
}

func joinAll(sources map[string]string) string {
	var all strings.Builder
	for _, text := range sources {
		all.WriteString(text)
	}
	return all.String()
}

func expectNoName(t *testing.T, reader string, sources map[string]string, words ...string) {
	t.Helper()
	ExpectHidden(t, reader, sources, anyName, words...)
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
			if IsProse(field) && !r.filled[field.FullName()] {
				r.T.Errorf("%s holds no name, want its command in namesrecord_test.go", FieldName(field))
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
	received := r.ReceiveWebhooks(r.Subscribe(`{}`).Subscription.ID)
	Until(r.T, "the webhook has every decision", func() bool {
		return !slices.ContainsFunc(exchangeDecisions, func(id string) bool { return !received.Has(id) })
	})

	return map[string]string{"deliveries": received.String()}
}

func TestSearchForNamesFindsEachSpelling(t *testing.T) {
	names := AnyWordOf("Annetta Zorzelli", "Niccolò")
	for text, want := range map[string]string{
		"con Annetta.": "Annetta", "id=zorzelli2": "zorzelli", "İ e NICCOLÒ": "NICCOLÒ", "Anna Zorzi": "",
	} {
		got := ""
		if at := names.FindStringIndex(text); at != nil {
			got = text[at[0]:at[1]]
		}
		if got != want {
			t.Errorf("found %q in %q, want %q", got, text, want)
		}
	}
}
