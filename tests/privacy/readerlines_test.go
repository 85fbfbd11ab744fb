package privacy

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/net/html"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	gatewaysite "tavolo/services/gateway/site"
	. "tavolo/tests/systemtest"
	"tavolo/web/pages"
)

const consentVote, doneAgreement = exchangeSession + ":assenso", exchangeSession + ":fatto"

// linedForms has each line on readers, a page that shows it to Ada, and the text that she enters under it. A ballot has
// no text, and a line that this meeting's pages do not show her has no page.
var linedForms = []struct{ line, page, text string }{
	{"page/who-reads-words", "/s/casa:poi/beforehand", "Xcontribution"},
	{"page/wrong-words-what", "/s/casa:dopo/minutes/wrong", "Xcontribution"},
	{"page/who-reads-item", "/i/casa/items/new", "Xitem"},
	{"page/who-reads-named", "/i/casa/tasks/new", "Xtask"},
	{"page/who-reads-report", "/i/casa/unlogged/new", "Xreport"},
	{"page/who-reads-document", "/s/casa:dopo/documents", "Xphoto"},
	{"page/who-reads-passage", "/t/casa:regole", "Xpassage"},
	{"page/who-reads-dispute", "/t/casa:regole/passages/1", "Xdisagreement"},
	{"page/who-reads-dispute", "/d/casa:dopo:lati/change", "Xdispute"},
	{"page/who-reads-claim", "/d/casa:dopo:lati/change", "Xdispute"}, // a claim is a dispute with a ballot
	{"page/who-reads-objection", "/d/" + consentVote + "/ballot", "Xobjection"},
	{"page/ask-with-name", "/casa:idee", "Xanswer"},
	{"page/who-reads-leaving", "", "Xstep"}, // only a facilitator gets this line
	{"page/who-reads-open-ballot", "/d/casa:dopo:aperto/ballot", ""},
	{"page/who-reads-advice", "", ""},
	{"page/do-seen-what", "/d/" + doneAgreement, ""},
	{"page/do-seen-few", "", ""},
}

// linesOnAnswers name those who read her side and consents.
var linesOnAnswers = []string{
	"page/who-reads-side", "page/who-reads-research", "page/who-reads-minutes", "page/who-reads-withdrawal",
	"page/wrong-about-me-what",
}

// linesOnSecrets hold under every consent. The tests that exchange secrets prove them.
var linesOnSecrets = []string{
	"page/who-reads-secret-ballot", "page/few-may-guess", "page/was-so-secret", "page/influence-who-reads",
	"page/ask-without-name", "page/ask-text-without-name", "page/who-reads-proxy-ballot", "page/who-reads-proxy-objection",
	"page/who-reads-shown-side",
}

func TestEveryLineOnReadersIsTrue(t *testing.T) {
	t.Parallel()

	keys := slices.Concat(linesOnAnswers, linesOnSecrets)
	for _, form := range linedForms {
		keys = append(keys, form.line)
	}
	for _, key := range catalogue.Pages.Codes("en") {
		isLine := strings.Contains(key, "who-reads") || strings.Contains(doc.Locale("en").Say(key, "signed", "§"), "§")
		if isLine && !strings.HasSuffix(key, "-unquoted") && !slices.Contains(keys, key) {
			t.Errorf("the catalogue has the line %s, want it in linedForms", key)
		}
	}

	group := prepareGroup(t)
	srv := group.holdMeeting(t, drawSecrets(1, len(group.people)))
	parameters := srv.addSubjectsOfForms(group.parameters())
	parameters["decision"] = append(parameters["decision"], consentVote, doneAgreement)
	srv.fillInEveryForm()
	MustCallAs[apiv1.MeView](srv.browserOf("member"), &apiv1.SetLanguageRequest{Language: "en"})

	var paths []string
	for _, route := range pages.Routes(true) {
		if route.Get != nil && route.Kind != gatewaysite.FileRoute && route.Kind != gatewaysite.AssetRoute {
			paths = append(paths, PathsFor(route.Path, parameters)...)
		}
	}

	ada := srv.browserOf("member").Me().Memberships[0].Participant
	for _, answers := range [][2]string{{"unasked", "unasked"}, {"no", "no"}, {"yes", "no"}, {"no", "yes"}, {"yes", "yes"}} {
		state := fmt.Sprintf("name %s, words %s", answers[0], answers[1])
		for i, code := range []string{"name_in_minutes", "words_in_minutes"} {
			srv.browserOf("member").SendAll(&commandv1.StateConsents{
				Workspace: exchangeWorkspace, Initiative: exchangeGroup, Participant: ada, Consents: []*eventv1.ConsentStated{
					{Participant: ada, Consent: code, Given: answers[i] == "yes", Unasked: answers[i] == "unasked"},
				},
			})
		}
		view := MustCallAs[apiv1.ReadersView](srv.browserOf("member"),
			&apiv1.GetReadersRequest{Workspace: exchangeWorkspace, Initiative: exchangeGroup})
		word := func(key string) string {
			return doc.Readership(func() *apiv1.ReadersView { return view }).Line("en", key)
		}

		shown := map[string][]string{}
		paths = slices.DeleteFunc(paths, func(path string) bool {
			shown[path] = linesOnReaders(srv.browserOf("member").OpenTab(path))
			for _, line := range shown[path] {
				if !slices.ContainsFunc(keys, func(key string) bool { return strings.HasPrefix(line, word(key)) }) {
					t.Errorf("%s: %s says %q, want a line for these consents", state, path, line)
				}
			}
			return shown[path] == nil
		})

		read := map[string]string{}
		for _, reader := range []string{"stand-in and companion", "facilitator", "administrator", "evaluator", "public"} {
			read[reader] = srv.readEntries(reader)
		}
		for _, form := range linedForms {
			line := word(form.line)
			showsLine := func(path string) bool {
				return strings.HasSuffix(path, form.page) && slices.Contains(shown[path], line)
			}
			if form.page != "" && !slices.ContainsFunc(paths, showsLine) {
				t.Errorf("%s: %s does not say %q", state, form.page, line)
			}
			expectLineHolds(t, state, line, form.text, read)
		}

		for reader, name := range map[string]string{
			"stand-in and companion": "Bruno", "observer": "Olga", "facilitator": "Gino", "administrator": "Ivo",
		} {
			members := MustCallAs[apiv1.InitiativeView](srv.browserOf(reader),
				&apiv1.GetInitiativeRequest{Workspace: exchangeWorkspace, Initiative: exchangeGroup})
			for _, key := range linesOnAnswers {
				if reads := len(FindParticipant(members, ada).Consents) > 0; reads != strings.Contains(word(key), name) {
					t.Errorf("%s: %s reads her answers: %v, but the line says %q", state, name, reads, word(key))
				}
			}
		}
	}
}

func expectLineHolds(t *testing.T, state, line, text string, read map[string]string) {
	t.Helper()

	says := func(words string) bool { return strings.Contains(line, words) }
	for reader, all := range read {
		gotText, gotName := strings.Contains(all, text), strings.Contains(all, `"Ada"`)
		wantText, wantName := !says("No one reads"), says("with your name")
		if says("Only Tavolo's administrators") {
			wantText = reader == "administrator"
		}
		switch {
		case reader == "evaluator" || reader == "public":
			wantText, wantName = gotText && (says("Other people may") || says("People outside")), false
		case says("does not show who wrote"):
			wantName = gotName
		case reader == "facilitator" || reader == "administrator":
			wantName = wantName || says("(today: Gino, Programma (software) and Ivo), see your name")
		}

		if text != "" && gotText != wantText || gotName != wantName {
			t.Errorf("%s: the %s reads %q: %v, and her name: %v, but the line says %q", state, reader, text, gotText, gotName, line)
		}
	}
}

// readEntries returns the responses to all queries about what fillInEveryForm records.
func (srv *exchangeServer) readEntries(reader string) string {
	parameters := map[string][]string{
		"workspace": {exchangeWorkspace}, "initiative": {exchangeGroup}, "session": {exchangeSession},
		"decision": {exchangeDecisions[0], consentVote, doneAgreement}, "jointdocument": {"casa:regole"},
		"questionnaire": {"casa:risposte"},
	}

	var all strings.Builder
	read := func(request proto.Message) {
		all.WriteString(srv.Read(srv.group.readers[reader], "en", http.MethodPost, Procedure(request), protojson.Format(request)))
	}

	read(&apiv1.ListWordingsRequest{Workspace: exchangeWorkspace, Initiative: exchangeGroup, OfSession: exchangeSession})
	for _, method := range APIMethods() {
		if !method.ReadOnly() {
			continue
		}
		for _, request := range RequestsFor(method.Descriptor.Input(), parameters) {
			read(request)
		}
	}
	return all.String()
}

// linesOnReaders also checks that a screen reader says each line at its form's button.
func linesOnReaders(page *Tab) (lines []string) {
	hasWord := func(node *html.Node, attribute, word string) bool {
		return slices.Contains(strings.Fields(Attribute(node, attribute)), word)
	}

	for _, node := range page.All("") {
		if !hasWord(node, "class", "readers") {
			continue
		}

		var text string
		for part := range node.Descendants() {
			if part.Type == html.TextNode {
				text += part.Data
			}
		}
		lines = append(lines, strings.TrimSpace(text))

		isDescribed := func(button *html.Node) bool { return hasWord(button, "aria-describedby", Attribute(node, "id")) }
		if isInLink := node.Data == "span"; !isInLink && !slices.ContainsFunc(page.All("button"), isDescribed) {
			page.T.Errorf("%s: no button is described by %q", page.Address, text)
		}
	}
	return lines
}

func (srv *exchangeServer) fillInEveryForm() {
	srv.T.Helper()

	const w, group, item, document, questionnaire = exchangeWorkspace, exchangeGroup, "casa:sua", "casa:regole", "casa:risposte"
	phone := srv.browserOf("member")
	ada := phone.Me().Memberships[0].Participant

	srv.openVoting(consentVote, &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT}})
	srv.asFacilitator(
		&commandv1.OpenQuestionnaire{
			Workspace: w, Questionnaire: questionnaire, Title: ClearText("Idee"),
			Anonymity: eventv1.Anonymity_ANONYMITY_NAMED, Respondents: eventv1.Respondents_RESPONDENTS_GROUP,
			Questions: []*commandv1.NewQuestion{DraftQuestion(KindText, 0)},
			ClosesAt:  timestamppb.New(srv.Options.Clock().AddDate(0, 0, 1)),
		},
		&commandv1.RecordAgreement{
			Workspace: w, Decision: doneAgreement, Item: exchangeItem, Wording: ClearText("Si apre."),
			LastWord: eventv1.LastWord_LAST_WORD_GROUP,
		},
	)
	srv.RecordAs(&eventv1.Actor{Participant: ada, Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}, &commandv1.RecordFollowUp{
		Workspace: w, Decision: doneAgreement, Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_DONE, Reason: ClearText("Xstep"),
	})

	phone.SendAll(
		&commandv1.RecordContributions{
			Workspace: w, Item: exchangeItem, Session: exchangeSession, Contributions: []*commandv1.Contribution{
				{By: ada, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT, Text: ClearText("Xcontribution")},
			},
		},
		&commandv1.ProposeItem{Workspace: w, Item: item, ProposedBy: ada, Title: ClearText("Xitem")},
		&commandv1.TakeTask{Workspace: w, Initiative: group, Participant: ada, Text: ClearText("Xtask")},
		&commandv1.ReportUnloggedDecision{Workspace: w, Initiative: group, By: ada, TakenOn: "2020-01-31", Text: ClearText("Xreport")},
		&commandv1.WritePassage{Workspace: w, Jointdocument: document, By: ada, Text: ClearText("Xpassage")},
		&commandv1.TablePassage{
			Workspace: w, Jointdocument: document, Passage: 2, Item: item, By: ada, Objection: ClearText("Xdisagreement"),
		},
		&commandv1.ContestMinutes{Workspace: w, Decision: exchangeDecisions[0], By: ada, Text: ClearText("Xdispute")},
		&commandv1.RecordAct{
			Workspace: w, Decision: consentVote, Reason: ClearText("Xobjection"),
			Act: &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_OBJECTION_RAISED, By: ada, Objector: ada},
		},
		&commandv1.SubmitAnswers{
			Workspace: w, Questionnaire: questionnaire, Respondent: ada,
			Answers: []*commandv1.GivenAnswer{{Question: "q1", By: ada, Text: ClearText("Xanswer")}},
		},
	)
	phone.UploadPhoto(w, exchangeSession, "Xphoto")

	srv.asFacilitator(
		&commandv1.SetAgenda{Workspace: w, Session: "casa:poi", Items: []string{item}},
		&commandv1.CloseQuestionnaire{Workspace: w, Questionnaire: questionnaire},
	)
	srv.AwaitViews()
}

func TestOnlyMembersLearnWhoFacilitatesToday(t *testing.T) {
	t.Parallel()

	server, giulia := StartWithExample(t)
	enter := func(name, group string, grant apiv1.Grant) *Browser {
		device := server.Browser()
		invitation := &apiv1.InviteRequest{Workspace: DSM, Initiative: group, Grant: grant}
		device.Enter(MustCallAs[apiv1.InvitationMade](giulia, invitation).Secret, name)
		return device
	}
	giulia.SendAll(&commandv1.OpenInitiative{Workspace: DSM, Initiative: otherGroup, Title: ClearText("Altro")})
	nadia := enter("Nadia", Orari, apiv1.Grant_GRANT_TAKE_PART)
	enter("Marta", Orari, apiv1.Grant_GRANT_FACILITATE)
	doctor := enter("Dott. Neri", "", apiv1.Grant_GRANT_FACILITATE)

	const people = "/w/" + DSM + "/i/" + Orari + "/people?lang=en"
	request := &apiv1.GetReadersRequest{Workspace: DSM, Initiative: Orari}
	for who, stranger := range map[string]*Browser{
		"a visitor": server.Browser(), "an evaluator": enter("Eva", "", apiv1.Grant_GRANT_READ),
		"an invited reader":           enter("Olga", Orari, apiv1.Grant_GRANT_READ),
		"another group's facilitator": enter("Remo", otherGroup, apiv1.Grant_GRANT_FACILITATE),
	} {
		if stranger.Call(request, &apiv1.ReadersView{}) == "" {
			t.Errorf("%s got the readers, want a refusal", who)
		}
		stranger.OpenTab(people).ExpectNo("Dott. Neri")
	}

	want := &apiv1.ReadersView{Facilitators: []string{"Dott. Neri", "Marta"}, Administrators: []string{"Giulia"}}
	if diff := cmp.Diff(want, MustCallAs[apiv1.ReadersView](nadia, request), protocmp.Transform()); diff != "" {
		t.Errorf("GetReaders (-want +got):\n%s", diff)
	}
	nadia.OpenTab(people).Expect("Dott. Neri", "Giulia", "Administers Tavolo")
	ExpectCode(t, "a member lists the grants",
		nadia.Call(&apiv1.ListGrantsRequest{Workspace: DSM, Initiative: Orari}, &apiv1.ListGrantsResponse{}), "gateway/not-permitted")

	MustCallAs[apiv1.ListRightsResponse](giulia, &apiv1.WithdrawRightRequest{Workspace: DSM, Account: doctor.Me().Account})
	nadia.OpenTab(people).ExpectNo("Dott. Neri")

	nadia.SendAll(&commandv1.EndMembership{Workspace: DSM, Initiative: Orari, Participant: nadia.Me().Memberships[0].Participant})
	nadia.OpenTab("/w/" + DSM + "/i/" + Orari + "/consents?lang=en").Expect("now or later, read your choices")
}
