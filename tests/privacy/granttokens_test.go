package privacy

import (
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/testkit/testclock"
	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/site"
	. "tavolo/tests/systemtest"
	"tavolo/web/pages"
)

// These tests are about the tokens that carry a person's grant: a facilitator's in one group, or an evaluator's.

const (
	facilitates = apiv1.TokenRight_TOKEN_RIGHT_FACILITATE
	evaluates   = apiv1.TokenRight_TOKEN_RIGHT_EVALUATE
)

func tokenRequest(name string, right apiv1.TokenRight) *apiv1.CreateTokenRequest {
	request := &apiv1.CreateTokenRequest{
		Workspace: DSM, Name: name, Right: right, ExpiresAt: timestamppb.New(testclock.Now().AddDate(0, 1, 0)),
	}
	if right == facilitates {
		request.Initiative = Orari
	}
	return request
}

func newProgram(creator *Browser, name string, right apiv1.TokenRight) *Browser {
	creator.Server.T.Helper()
	secret := MustCallAs[apiv1.CreateTokenResponse](creator, tokenRequest(name, right)).Secret
	return &Browser{Server: creator.Server, Client: &http.Client{Transport: Bearer(secret)}}
}

func TestTokenReadsWhatItsGrantReads(t *testing.T) {
	t.Parallel()

	group := prepareGroup(t)
	record := group.holdMeeting(t, drawSecrets(0, len(group.people)))
	isData := regexp.MustCompile(`^/(tavolo\.api\.v1\.|v1/(workspaces|export|citations))`)

	for token, person := range map[string]string{"evaluating token": "evaluator", "facilitating token": "facilitator"} {
		byToken := record.readAbout(token, exchangeDecisions[0])
		byPerson := record.readAbout(person, exchangeDecisions[0])

		for _, source := range slices.Sorted(maps.Keys(byToken)) {
			tokenReads, personReads := strings.HasPrefix(byToken[source], statusOK), strings.HasPrefix(byPerson[source], statusOK)
			switch {
			case !isData.MatchString(source):
				// Public pages answer without looking at the token.
				if tokenReads && !strings.HasPrefix(record.Read(&http.Client{}, "en", http.MethodGet, strings.TrimSpace(source), ""), statusOK) {
					t.Errorf("the %s opens %s, want only data for programs", token, source)
				}
			case tokenReads && !personReads:
				t.Errorf("the %s reads %s, want the %s's refusal %.200s", token, source, person, byPerson[source])
			case strings.Contains(source, "/answers.") && person == "evaluator":
				if tokenReads {
					t.Errorf("the %s reads %s, want the rows of answers only for a person", token, source)
				}
			case personReads && !tokenReads && !strings.Contains(byToken[source], "gateway/for-oneself"):
				t.Errorf("the %s gets %.200s for %s, want what the %s reads", token, byToken[source], source, person)
			case tokenReads && person == "evaluator":
				if got, want := withoutRandomParts(byToken[source], byPerson[source], maskShortParts); got != want {
					got, want = firstDifference(got, want)
					t.Errorf("%s, %s: got %q, want the evaluator's %q", token, source, got, want)
				}
			}
		}
	}
}

func TestTokenGivesNoOneAccess(t *testing.T) {
	t.Parallel()

	server, giulia := StartWithExample(t)
	for _, right := range []apiv1.TokenRight{facilitates, evaluates} {
		program := newProgram(giulia, "Gestionale", right)
		refuses := func(path, body string) bool {
			response, _ := MustSend(t, program.Client, http.MethodPost, server.URL()+path, body)
			return response.Header.Get("Tavolo-Code") == "token/not-allowed"
		}
		isRefused := func(path string) bool { return refuses(path, `{}`) }

		for _, method := range APIMethods() {
			isForPeople := regexp.MustCompile(`\.(AccountService|FeedService)/|/(EndMembership|ResumeMembership|HandOverLead|NameManagement|RevokeLetterLink|WordContribution)$`).MatchString(method.Procedure)
			if want := isForPeople || (right == evaluates && !method.ReadOnly()); isRefused(method.Procedure) != want {
				t.Errorf("%v, %s: want refused = %t", right, method.Procedure, want)
			}

			if fields := method.Descriptor.Input().Fields(); fields.ByName("link_hash") != nil {
				target := map[protoreflect.Name]string{"initiative": Orari, "decision": Orari + ":s:d"}[fields.ByNumber(2).Name()]
				withLink := fmt.Sprintf(`{"workspace": %q, %q: %q, "linkHash": "AAAA"}`, DSM, fields.ByNumber(2).Name(), target)
				if !refuses(method.Procedure, withLink) {
					t.Errorf("%v, %s: a link for the management is accepted, want a refusal", right, method.Procedure)
				}
			}
		}

		for _, route := range slices.Concat(pages.Routes(true), gateway.FileRoutes(new(files.Files))) {
			path := regexp.MustCompile(`\{[^}]*}`).ReplaceAllString(route.Path, DSM)
			if route.Post != nil && route.Kind != site.NoAuthPageRoute && !isRefused(path) {
				t.Errorf("%v may post to %s, want a refusal", right, route.Path)
			}
		}
	}
}

func TestOnlyAnAdministratorCreatesGrantTokens(t *testing.T) {
	t.Parallel()

	server, giulia := StartWithExample(t)
	facilitator, member := server.Browser(), server.Browser()
	facilitator.Enter(giulia.Invite(apiv1.Grant_GRANT_FACILITATE).Secret, "Gino")
	member.Enter(giulia.Invite(apiv1.Grant_GRANT_TAKE_PART).Secret, "Nadia")

	for name, person := range map[string]*Browser{"facilitator": facilitator, "member": member, "evaluator": giulia.Evaluator("Vera")} {
		for _, right := range []apiv1.TokenRight{facilitates, evaluates} {
			code := person.Call(tokenRequest("Mio", right), &apiv1.CreateTokenResponse{})
			ExpectCode(t, name+" creates "+right.String(), code, "gateway/not-permitted")
		}
	}

	forOneGroup := tokenRequest("Mio", evaluates)
	forOneGroup.Initiative = Orari
	ExpectCode(t, "to evaluate one group", giulia.Call(forOneGroup, &apiv1.CreateTokenResponse{}), "token/group-missing")
	forAllGroups := tokenRequest("Mio", facilitates)
	forAllGroups.Initiative = ""
	ExpectCode(t, "to facilitate all groups", giulia.Call(forAllGroups, &apiv1.CreateTokenResponse{}), "token/group-missing")
}

func TestMembersSeeWhatProgramsRead(t *testing.T) {
	t.Parallel()

	server, giulia := StartWithExample(t)
	member := server.Browser()
	member.Enter(giulia.Invite(apiv1.Grant_GRANT_TAKE_PART).Secret, "Nadia")
	recorder, tables := newProgram(giulia, "Registro <b>", facilitates), newProgram(server.Operator(), "Tabelle", evaluates)
	recorderName := catalogue.Pages.Say("en", "page/readers-program-of", "program", "Registro &lt;b&gt;", "name", "Giulia")
	tablesName := catalogue.Pages.Say("en", "page/readers-program", "program", "Tabelle")

	member.ExpectPage("/w/"+DSM+"/data", nil, http.StatusOK, "!Registro")
	member.ExpectPage("/w/"+DSM+"/readers", nil, http.StatusOK, tablesName, "Has not opened anything yet")

	MustCallAs[apiv1.HomeView](recorder, &apiv1.GetHomeRequest{}) // it names no group
	member.ExpectPage("/w/"+DSM+"/data", nil, http.StatusOK, recorderName)

	recorder.ExpectPage("/v1/workspaces/"+DSM+"/export/roles.csv?initiative="+Orari, nil, http.StatusOK)
	tables.ExpectPage("/v1/workspaces/"+DSM+"/export/decisions.csv", nil, http.StatusOK)
	member.ExpectPage("/w/"+DSM+"/data", nil, http.StatusOK, "roles.csv", "!decisions.csv", "!Tabelle")
	member.ExpectPage("/w/"+DSM+"/readers", nil, http.StatusOK, "Has access", "decisions.csv", "!roles.csv", "!Registro")

	for _, token := range MustCallAs[apiv1.ListTokensResponse](giulia, &apiv1.ListTokensRequest{Workspace: DSM}).Tokens {
		giulia.ExpectPage("/w/"+DSM+"/tokens", url.Values{"do": {"withdraw"}, "who": {token.Id}}, http.StatusOK)
	}
	ExpectCode(t, "after the withdrawal", tables.Call(&apiv1.ListRolesRequest{Workspace: DSM}, &apiv1.ListRolesResponse{}), "token/withdrawn")
	member.ExpectPage("/w/"+DSM+"/data", nil, http.StatusOK, recorderName)
	member.ExpectPage("/w/"+DSM+"/readers", nil, http.StatusOK, tablesName, "No longer has access", "decisions.csv")
}

func TestRecordShowsWhatAProgramEntered(t *testing.T) {
	t.Parallel()

	server, giulia := StartWithExample(t)
	program, nadia := newProgram(giulia, "Registro", facilitates), server.Browser()
	voter := nadia.Enter(giulia.Invite(apiv1.Grant_GRANT_TAKE_PART).Secret, "Nadia").Memberships[0].Participant
	others := []string{program.AddByName("Oreste", "user"), program.AddByName("Pina", "user")}

	const session, item, vote = Orari + ":oggi", Orari + ":gita", Orari + ":oggi:d1"
	ballot := func(participant string, choice eventv1.Choice) *commandv1.CastBallots {
		return &commandv1.CastBallots{
			Workspace: DSM, Decision: vote, Ballots: []*eventv1.BallotCast{{Participant: participant, Choice: choice}},
		}
	}
	program.SendAll(
		&commandv1.ProposeItem{Workspace: DSM, Item: item, Title: ClearText("Gita")},
		&commandv1.PrepareSession{Workspace: DSM, Session: session},
		&commandv1.SetAgenda{Workspace: DSM, Session: session, Items: []string{item}},
		&commandv1.OpenSession{Workspace: DSM, Session: session},
		&commandv1.SeatParticipants{Workspace: DSM, Session: session, Seats: []*eventv1.ParticipantSeated{
			{Participant: voter}, {Participant: others[0]}, {Participant: others[1]},
		}},
		&commandv1.RecordContributions{Workspace: DSM, Session: session, Item: item, Contributions: []*commandv1.Contribution{
			{By: voter, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_PROPOSAL, Text: ClearText("Andiamo al lago.")},
		}},
		&commandv1.PoseDecision{Workspace: DSM, Decision: vote, Item: item, Question: ClearText("Al lago?")},
		&commandv1.WriteCharter{Workspace: DSM, Decision: vote, Charter: &eventv1.Charter{
			Rule:       &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY},
			Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE},
		}},
		&commandv1.OpenVoting{Workspace: DSM, Decision: vote},
		ballot(voter, eventv1.Choice_CHOICE_FOR), ballot(others[0], eventv1.Choice_CHOICE_FOR), ballot(others[1], eventv1.Choice_CHOICE_FOR),
	)

	nadia.SendAll(ballot(voter, eventv1.Choice_CHOICE_AGAINST))
	if code := program.Call(ballot(voter, eventv1.Choice_CHOICE_FOR), &commandv1.Receipt{}); code == "" {
		t.Error("the program replaced a voter's own ballot, want a refusal")
	}
	program.SendAll(
		&commandv1.CloseVoting{Workspace: DSM, Decision: vote}, &commandv1.CloseSession{Workspace: DSM, Session: session},
	)

	byProgram := func() bool {
		request := &apiv1.ListContributionsRequest{Workspace: DSM, Session: session, Item: item}
		return MustCallAs[apiv1.ListContributionsResponse](nadia, request).Contributions[0].ByProgram
	}
	if !byProgram() {
		t.Error("the program's contribution reads as the speaker's own, want it marked")
	}
	nadia.SendAll(&commandv1.WordContribution{
		Workspace: DSM, Session: session, Item: item, Number: 1, By: voter, Text: ClearText("Andiamo al mare."),
	})
	if byProgram() {
		t.Error("the speaker's own wording is marked as the program's, want no mark")
	}

	findings := MustCallAs[apiv1.ListFindingsResponse](giulia.Evaluator("Vera"), &apiv1.ListFindingsRequest{Workspace: DSM})
	if !slices.ContainsFunc(findings.Findings, func(f *apiv1.FindingView) bool { return f.Code == "entered_by_staff" }) {
		t.Errorf("findings = %v, want entered_by_staff", findings.Findings)
	}
}
