package privacy

import (
	"encoding/csv"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// The test of docs/rules/readers.md, "Single people's roles".

// The positions of the people who stay out of research.
const refuses, withdraws, isUnasked, isErased, leadsAndRefuses = 4, 5, 6, 7, 8

const (
	researchAgreement, researchVeto = exchangeSession + ":accordo", exchangeSession + ":veto"
	researchNextMeeting             = "casa:prossimo"
)

var staysOut = []int{refuses, withdraws, isUnasked, isErased, leadsAndRefuses}

func TestEvaluatorsGetNoEntryWithoutConsent(t *testing.T) {
	t.Parallel()

	group := prepareGroup(t)
	secrets := drawSecrets(0, len(group.people))
	secrets.speaker = refuses
	for _, position := range staysOut {
		secrets.sides[position] = "user"
	}
	srv := group.holdMeeting(t, secrets)
	srv.actInEveryWay()

	evaluator := &Browser{Server: srv.Browser().Server, Client: group.readers["evaluator"]}
	readVote := func() *apiv1.DecisionView {
		return MustCallAs[apiv1.DecisionView](evaluator, &apiv1.GetDecisionRequest{
			Workspace: exchangeWorkspace, Decision: exchangeDecisions[0], AtLeastSequence: srv.LastSequence(),
		})
	}
	before := readVote()
	numbers, aliases := srv.numbersFor(evaluator)

	// While a page stays open, later subscribers share its document, which must follow the refusals.
	WatchTopicIn(t, evaluator, exchangeWorkspace, "session:"+exchangeSession).Until("snapshot", aliases[group.people[withdraws]])

	srv.stayOutOfResearch()
	after := readVote()
	if got, want := len(after.Electors), len(group.people)-len(staysOut); got != want {
		t.Errorf("the vote lists %d people, want %d", got, want)
	}
	totals := func(vote *apiv1.DecisionView) []any { return []any{vote.Tally, vote.Sides, vote.Count, vote.Headcount} }
	if diff := cmp.Diff(totals(before), totals(after), protocmp.Transform()); diff != "" {
		t.Errorf("totals (-before +after):\n%s", diff)
	}
	if got, want := int(after.Headcount.GetBallots()), len(group.people); got != want {
		t.Errorf("the vote counts %d ballots, want %d", got, want)
	}

	var outside, outsideAliases, outsideNumbers []string
	for _, position := range staysOut {
		outside = append(outside, group.people[position])
		outsideNumbers = append(outsideNumbers, numbers[group.people[position]])
		if position != isUnasked { // the evaluator never had hers
			outsideAliases = append(outsideAliases, aliases[group.people[position]])
		}
	}
	consenting := group.people[firstPerson]

	for _, phase := range []string{"during the meeting", "after the meeting"} {
		sources := srv.readAsEvaluator(append(outsideAliases, aliases[consenting]), append(outsideNumbers, numbers[consenting]))

		// No one's pseudonym may appear, because it begins with the time of joining.
		ExpectHidden(t, "an evaluator "+phase, sources, anyPerson(slices.Concat(group.people, outsideAliases), outsideNumbers),
			aliases[consenting], "persona "+numbers[consenting], "Person "+numbers[consenting])

		maps.DeleteFunc(sources, func(source, text string) bool {
			isTabPeople := strings.Contains(source, "/audit/people") || strings.Contains(text, "Person "+numbers[consenting]+"</h1>")
			isClient := strings.Contains(text, `id="app"`) // its page has responses of the API, and a browser test
			return isTabPeople || isClient || !strings.Contains(text, "<html")
		})
		ExpectHidden(t, "an evaluator's other pages "+phase, sources, anyPerson(slices.Collect(maps.Values(aliases)), []string{`\d+`}),
			fmt.Sprint(len(group.people), " people"))

		if phase == "during the meeting" {
			srv.asFacilitator(
				&commandv1.CloseVoting{Workspace: exchangeWorkspace, Decision: exchangeDecisions[3]},
				&commandv1.CloseSession{Workspace: exchangeWorkspace, Session: exchangeSession},
			)
			readVote()
		}
	}

	for _, file := range []string{"marks.csv"} {
		inFile := srv.numbersInFile(file)
		isOutside := func(number string) bool { return slices.Contains(outsideNumbers, number) }
		if slices.ContainsFunc(inFile, isOutside) || !slices.Contains(inFile, numbers[consenting]) {
			t.Errorf("%s has the people %v, want %s and none of %v", file, inFile, numbers[consenting], outsideNumbers)
		}
	}

	for _, reader := range []string{"facilitator", "operator"} {
		vote := srv.Read(group.readers[reader], "en", http.MethodPost, apipath.DecisionServiceGetDecision,
			fmt.Sprintf(`{"workspace":%q,"decision":%q}`, exchangeWorkspace, exchangeDecisions[0]))
		ExpectTexts(t, "the vote of the "+reader, vote, outside...)
	}
}

// anyPerson matches the pseudonyms, and the numbers as the API and the pages give them.
func anyPerson(pseudonyms, numbers []string) Pattern {
	number := `(` + strings.Join(numbers, "|") + `)\b`
	return regexp.MustCompile(strings.Join(pseudonyms, "|") + `|[Pp]ersona? ` + number + `|"number": ?` + number)
}

// actInEveryWay puts the people who later stay out into the places that the meeting does not fill.
func (srv *exchangeServer) actInEveryWay() {
	const workspace, session, item = exchangeWorkspace, exchangeSession, exchangeItem
	people := srv.group.people
	author, other := people[refuses], people[withdraws]

	for position, person := range people {
		if position != isUnasked { // she has no entry yet, like a person from a minutes file
			srv.stateResearch(person, &eventv1.ConsentStated{Given: true})
		}
	}

	var electors []*eventv1.Elector
	for _, person := range people {
		electors = append(electors, BindingElector(person))
	}
	electors[withdraws].Standing = eventv1.Standing_STANDING_CONSULTED
	srv.asFacilitator(
		&commandv1.RecordAgreement{
			Workspace: workspace, Decision: researchAgreement, Item: item, Wording: ClearText("Apriamo il sabato."),
			LastWord: eventv1.LastWord_LAST_WORD_GROUP, Implementer: author,
		},
		&commandv1.PoseDecision{Workspace: workspace, Decision: researchVeto, Item: item, Question: ClearText("Chiudiamo?")},
		&commandv1.WriteCharter{Workspace: workspace, Decision: researchVeto, Charter: &eventv1.Charter{
			Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY, Veto: []string{author}},
		}},
		&commandv1.OpenVoting{Workspace: workspace, Decision: researchVeto, Electors: electors},
		&commandv1.GiveAdvice{Workspace: workspace, Decision: researchVeto, Advice: []*eventv1.AdviceGiven{
			{Participant: other, Advice: eventv1.Choice_CHOICE_FOR},
		}},
		&commandv1.CloseVoting{Workspace: workspace, Decision: researchVeto},
		&commandv1.SetCurrentItem{Workspace: workspace, Session: session, Item: item},
		&commandv1.PrepareSession{Workspace: workspace, Session: researchNextMeeting, Kind: eventv1.SessionKind_SESSION_KIND_MEETING},
		&commandv1.SeatParticipants{Workspace: workspace, Session: researchNextMeeting, Seats: []*eventv1.ParticipantSeated{
			{Participant: author, Absent: true, Excused: true},
		}},
	)

	srv.as(other, &commandv1.RaiseHand{Workspace: workspace, Item: item, Session: session, Participant: other})
	srv.as(other, &commandv1.ContestMinutes{
		Workspace: workspace, Decision: exchangeDecisions[1], By: other, Text: ClearText("Non era così."),
	})
	srv.as(author, &commandv1.ReportUnloggedDecision{
		Workspace: workspace, Initiative: exchangeGroup, By: author, Text: ClearText("Hanno chiuso la cucina."),
	})
}

func (srv *exchangeServer) stateResearch(person string, answer *eventv1.ConsentStated) {
	answer.Participant, answer.Consent = person, initiative.Research
	srv.as(person, &commandv1.StateConsents{
		Workspace: exchangeWorkspace, Initiative: exchangeGroup, Participant: person, Consents: []*eventv1.ConsentStated{answer},
	})
}

func (srv *exchangeServer) stayOutOfResearch() {
	people := srv.group.people
	for _, position := range []int{refuses, withdraws, leadsAndRefuses} {
		srv.stateResearch(people[position], &eventv1.ConsentStated{})
	}
	srv.stateResearch(people[isUnasked], &eventv1.ConsentStated{Unasked: true})

	MustCallAs[apiv1.ForgetPersonResponse](srv.Operator(), &apiv1.ForgetPersonRequest{
		Workspace: exchangeWorkspace, Initiative: exchangeGroup, Participant: people[isErased], AtOnce: true,
		Reason: "Lo ha chiesto.",
	})
	Until(srv.T, "the person is erased", func() bool {
		group := MustCallAs[apiv1.InitiativeView](srv.Operator(),
			&apiv1.GetInitiativeRequest{Workspace: exchangeWorkspace, Initiative: exchangeGroup})
		return FindParticipant(group, people[isErased]).Forgotten
	})
}

// numbersFor returns everyone's number, and the aliases of those whom the evaluator finds, by pseudonym.
func (srv *exchangeServer) numbersFor(evaluator *Browser) (numbers, aliases map[string]string) {
	group := &initiative.State{}
	request := &apiv1.GetInitiativeRequest{Workspace: exchangeWorkspace, Initiative: exchangeGroup}
	for _, person := range MustCallAs[apiv1.InitiativeView](srv.Operator(), request).Participants {
		group.Members = append(group.Members, initiative.Member{Participant: person.Participant})
	}

	found := MustCallAs[apiv1.InitiativeView](evaluator, request).Participants
	for i, person := range found {
		if i > 0 && person.Number < found[i-1].Number || person.MemberSince != nil {
			srv.T.Errorf("the evaluator reads %v, want the people by number and without the day of joining", found)
		}
	}

	numbers, aliases = map[string]string{}, map[string]string{}
	for participant, number := range audience.Numbers(group) {
		numbers[participant] = strconv.Itoa(int(number))
		if i := slices.IndexFunc(found, func(p *apiv1.ParticipantView) bool { return p.Number == number }); i >= 0 {
			aliases[participant] = found[i].Participant
		}
	}
	return numbers, aliases
}

// readAsEvaluator also asks for each of the people. A response loses the pseudonym that its request had, because
// pages repeat their address.
func (srv *exchangeServer) readAsEvaluator(pseudonyms, numbers []string) map[string]string {
	parameters := srv.group.parameters()
	parameters["session"] = []string{exchangeSession, researchNextMeeting}
	parameters["decision"] = append(slices.Clone(exchangeDecisions), researchAgreement, researchVeto)
	parameters["participant"], parameters["number"] = pseudonyms, numbers
	parameters["who"] = append([]string{"users:strict"}, pseudonyms...)

	client := srv.group.readers["evaluator"]
	sources := srv.ReadEverything(client, "en", parameters)
	for pattern, values := range map[string][]string{"who": pseudonyms, "person": numbers} {
		for _, value := range values {
			path := "/w/" + exchangeWorkspace + "/d/" + exchangeDecisions[0] + "/why?" + pattern + "=" + value
			if text := srv.Read(client, "en", http.MethodGet, path, ""); pattern == "who" {
				ExpectTexts(srv.T, path+", which leads to the tab People", text, "people-tab")
				sources["/audit/people from "+path] = text
			} else {
				sources[path] = text
			}
		}
	}

	for source := range sources {
		for _, pseudonym := range pseudonyms {
			if strings.Contains(source, pseudonym) {
				sources[source] = strings.ReplaceAll(sources[source], pseudonym, "")
			}
		}
	}
	return sources
}

func (srv *exchangeServer) numbersInFile(name string) (numbers []string) {
	srv.T.Helper()

	file := srv.Read(srv.group.readers["evaluator"], "en", http.MethodGet, "/v1/workspaces/"+exchangeWorkspace+"/export/"+name, "")
	rows, err := csv.NewReader(strings.NewReader(strings.TrimPrefix(file, statusOK))).ReadAll()
	if err != nil {
		srv.T.Fatalf("read %s: %v", name, err)
	}

	column := slices.Index(rows[0], "person")
	for _, row := range rows[1:] {
		numbers = append(numbers, row[column])
	}
	return numbers
}
