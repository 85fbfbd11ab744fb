package privacy

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"
	"google.golang.org/protobuf/types/known/timestamppb"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	gatewaysite "tavolo/services/gateway/site"
	. "tavolo/tests/systemtest"
	"tavolo/web/pages"
)

// The test takes its pages from the routing table, so it covers a new form without a change here, if the meeting offers
// it to one of the readers. It logs the routes that offer none.
func TestEveryFormKeepsTextAndIgnoresEnter(t *testing.T) {
	t.Parallel()

	group := prepareGroup(t)
	srv := group.holdMeeting(t, drawSecrets(1, len(group.people)))
	parameters := srv.addSubjectsOfForms(group.parameters())
	routes := slices.DeleteFunc(pages.Routes(true), func(route gatewaysite.Route) bool {
		return route.Get == nil || route.Kind == gatewaysite.FileRoute || route.Kind == gatewaysite.AssetRoute
	})

	seen := map[string]bool{}
	offersForms := func(route gatewaysite.Route) bool {
		return srv.checkForms(route.Path, parameters, seen) || route.Post == nil
	}
	routes = slices.DeleteFunc(routes, offersForms)

	srv.asFacilitator( // some forms wait for the end of the votes
		&commandv1.CloseVoting{Workspace: exchangeWorkspace, Decision: exchangeDecisions[3]},
		&commandv1.CloseVoting{Workspace: exchangeWorkspace, Decision: secretVoteOfForms},
		&commandv1.CloseSession{Workspace: exchangeWorkspace, Session: exchangeSession},
	)
	srv.AwaitViews()
	for _, route := range slices.DeleteFunc(routes, offersForms) {
		t.Logf("%s offers no form", route.Path)
	}

	for _, field := range []string{"text", "code", "when", "q1", "purpose", "organisations", "name", "new"} {
		if !strings.Contains(fmt.Sprint(seen), " "+field+" ") {
			t.Errorf("no page has a field %q, so the test misses forms", field)
		}
	}
	t.Logf("%d kinds of pages", len(seen))
}

// checkForms checks the pages of a route whose forms are not among those seen, and reports whether it found any.
func (srv *exchangeServer) checkForms(pattern string, parameters map[string][]string, seen map[string]bool) (found bool) {
	query := "?lang=it"
	if strings.HasSuffix(pattern, "/correct") {
		query += "&of=q1"
	}

	for _, path := range PathsFor(pattern, parameters) {
		for _, reader := range []string{"facilitator", "member", "administrator", "evaluator"} {
			open := func() *Tab { return srv.browserOf(reader).OpenTab(path + query) }
			page := open()
			shape := pattern + formShapes(page)
			if page.Status != http.StatusOK || len(page.All("form", "method", "post")) == 0 || seen[shape] {
				continue
			}

			seen[shape], found = true, true
			expectHarmlessEnter(page)
			expectTextsSurvive(page, open)
		}
	}

	return found
}

const secretVoteOfForms = "casa:dopo:urna"

// addSubjectsOfForms adds what the meeting of the exchange test lacks, and returns the parameters with its ids.
func (srv *exchangeServer) addSubjectsOfForms(parameters map[string][]string) map[string][]string {
	srv.T.Helper()

	const workspace, planned, undated, document = exchangeWorkspace, "casa:poi", "casa:quando", "casa:regole"
	const awaitsManagement, link = "casa:dopo:direzione", "the-secret-of-all-links-0123456789"
	tomorrow, author := timestamppb.New(srv.Options.Clock().AddDate(0, 0, 1)), srv.group.people[0]
	ask := func(id string, respondents eventv1.Respondents, list *commandv1.NewRecipients) *commandv1.OpenQuestionnaire {
		parameters["questionnaire"] = append(slices.Clip(parameters["questionnaire"]), id)
		return &commandv1.OpenQuestionnaire{
			Workspace: workspace, Questionnaire: id, Title: ClearText("Idee"), ClosesAt: tomorrow,
			Anonymity: eventv1.Anonymity_ANONYMITY_NAMED, Respondents: respondents, Recipients: list,
			Questions: []*commandv1.NewQuestion{DraftQuestion(KindText, 0)},
		}
	}
	write := func(passage uint32, replaces ...uint32) *commandv1.WritePassage {
		return &commandv1.WritePassage{
			Workspace: workspace, Jointdocument: document, By: author, Passage: passage, Replaces: replaces,
			Text: ClearText(fmt.Sprint("Testo ", passage)),
		}
	}

	majority := &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}
	srv.holdVote(awaitsManagement, &eventv1.Charter{Rule: majority, Ratification: eventv1.Ratification_RATIFICATION_MERIT},
		slices.Repeat([]eventv1.Choice{eventv1.Choice_CHOICE_FOR}, len(srv.group.people)))
	srv.openVoting(secretVoteOfForms, &eventv1.Charter{Rule: majority, Boxed: true})

	linkHash := sha256.Sum256([]byte(link))
	srv.asFacilitator(
		&commandv1.RequestConfirmation{Workspace: workspace, Decision: awaitsManagement, LinkHash: linkHash[:]},
		&commandv1.PrepareSession{Workspace: workspace, Session: planned, StartsAt: tomorrow},
		&commandv1.PrepareSession{Workspace: workspace, Session: undated},
		&commandv1.AskDates{
			Workspace: workspace, Session: undated, Link: ClearText(link),
			StartsAt: []*timestamppb.Timestamp{tomorrow, timestamppb.New(tomorrow.AsTime().AddDate(0, 0, 1))},
		},
		&commandv1.CreateJointDocument{Workspace: workspace, Jointdocument: document, Title: ClearText("Regole")},
		write(0), write(0), write(1, 1),
		ask("casa:idee", eventv1.Respondents_RESPONDENTS_GROUP, nil),
		ask("casa:enti", eventv1.Respondents_RESPONDENTS_LISTED,
			&commandv1.NewRecipients{Organisations: []*commandv1.NewOrganisation{{Name: ClearText("DSM Trento")}}}),
		ask("casa:temi", eventv1.Respondents_RESPONDENTS_GROUP, nil),
	)
	for _, person := range srv.group.people[:2] {
		srv.as(person, &commandv1.SubmitAnswers{
			Workspace: workspace, Questionnaire: "casa:temi", Respondent: person,
			Answers: []*commandv1.GivenAnswer{{Question: "q1", By: person, Text: ClearText("Un divano.")}},
		})
	}
	srv.asFacilitator(&commandv1.CloseQuestionnaire{Workspace: workspace, Questionnaire: "casa:temi"})
	srv.AwaitViews()

	parameters["session"], parameters["jointdocument"] = []string{exchangeSession, planned, undated}, []string{document}
	parameters["decision"] = append(slices.Clip(parameters["decision"]), awaitsManagement, secretVoteOfForms)
	parameters["link"], parameters["data"], parameters["months"] = []string{link}, []string{"words"}, []string{"6"}

	return parameters
}

// formShapes describes the fields and acts of a page, without their subjects.
func formShapes(page *Tab) string {
	var shapes []string
	for _, node := range page.All("") {
		if name := Attribute(node, "name"); name == "do" {
			shapes = append(shapes, ValueOf(node))
		} else if name != "" && Attribute(node, "type") != "hidden" {
			shapes = append(shapes, name)
		}
	}

	slices.Sort(shapes)
	return " " + strings.Join(slices.Compact(shapes), " ") + " "
}

// expectHarmlessEnter allows Enter only in a search, after a code, and after an answer or a theme, which can be changed.
func expectHarmlessEnter(page *Tab) {
	for _, field := range append(page.All("input"), page.All("select")...) {
		if Attribute(field, "type") == "hidden" || Attribute(page.Owner(field), "method") != "post" {
			continue
		}

		button, name := page.DefaultButton(field), Attribute(field, "name")
		search := page.All("input", "type", "search")
		isSearch := len(search) > 0 && page.Owner(search[0]) == page.Owner(field)
		isHarmless := isSearch || name == "code" || name == "new" || name == "theme" ||
			len(page.All("input", "name", "at")) > 0 && ValueOf(button) == "next"
		if button == nil || !HasAttribute(button, "disabled") && !isHarmless {
			page.T.Errorf("%s: Enter in the field %q sends its form", page.Address, name)
		}
	}
}

// expectTextsSurvive types into all fields of a page, and then changes the language or has one of its forms refused.
func expectTextsSurvive(page *Tab, open func() *Tab) {
	if len(page.TextFields()) == 0 {
		return
	}

	typed := typeEverywhere(page)
	page.Press(page.First("button", "lang", "en"))
	expectTyped(page, "a change of language", typed)
	page.First("html", "lang", "en")
	page.Press(page.First("button", "lang", "it"))
	expectTyped(page, "a second change of language", typed)

	for i := range sendButtons(page) {
		page = open()
		typed, buttons := typeEverywhere(page), sendButtons(page)
		if i >= len(buttons) { // the first page resumed a draft
			return
		}

		spoiled := page.All("input", "name", "command")
		if len(spoiled) == 0 || i > 0 { // refusals on the same page, and on one of their own
			spoiled = page.All("input", "name", "person")
		}
		for _, field := range spoiled {
			Fill(field, "00000000-0000-4000-8000-000000000000")
		}

		if page.Press(buttons[i]); page.Status < http.StatusBadRequest {
			page.T.Errorf("%s: status %d, want a refusal", page.Address, page.Status)
		}
		expectTyped(page, "a refusal", typed)
	}
}

func sendButtons(page *Tab) (buttons []*html.Node) {
	for _, field := range page.TextFields() {
		var main *html.Node
		for _, button := range page.All("button") {
			isMain := main == nil || strings.Contains(Attribute(button, "class"), "btn-primary")
			if EnclosingForm(button) == EnclosingForm(field) && !HasAttribute(button, "hidden") && isMain {
				main = button
			}
		}
		if main != nil && !slices.Contains(buttons, main) {
			buttons = append(buttons, main)
		}
	}

	return buttons
}

func typeEverywhere(page *Tab) (typed []string) {
	for i, field := range page.TextFields() {
		text := fmt.Sprint(`Più "tè" <b> & `, i)
		switch Attribute(field, "type") {
		case "date":
			text = fmt.Sprint(2100+i, "-01-02")
		case "datetime-local":
			text = fmt.Sprint(2100+i, "-01-02T10:30")
		case "number":
			text = fmt.Sprint(700 + i)
		case "":
			text += "\nA capo."
		}

		Fill(field, text)
		typed = append(typed, text)
	}

	return typed
}

func expectTyped(page *Tab, after string, typed []string) {
	var got []string
	for _, field := range page.TextFields() {
		got = append(got, ValueOf(field))
	}

	for _, want := range typed {
		if !slices.Contains(got, want) {
			page.T.Errorf("%s: after %s the fields have %q, want %q among them", page.Address, after, got, want)
		}
	}
}
