package privacy

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// Three departments hold the same meeting, except that the choices are exchanged among the nine voters. Everything
// that an evaluator can read is the same for each department, so no ballot can be attributed. Each voter chose
// differently in at least one department.
func TestEvaluatorsCannotReconstructBallots(t *testing.T) {
	t.Parallel()

	now := testclock.Now().UTC().Truncate(time.Second)
	server := StartServer(t, node.Options{Clock: func() time.Time { return now }, Limits: WithoutRateLimits()})

	attempt := &reconstruction{NodeServer: server, departments: []string{"dsm-uno", "dsm-due", "dsm-tre"}}
	for n, votes := range [][]string{
		// Choices of u1 to u3 and p1 to p6 in the first three votes and in a nearly unanimous one, the objector, and
		// the advice given.
		{"FFFFFAAAA", "FFFFFFFFF", "u1", "FFA"},
		{"AAAFFFFFA", "AFFFFFFFF", "p3", "FAF"},
		{"FAAAAFFFF", "FFFAFFFFF", "u2", "AFF"},
	} {
		attempt.importMeeting(attempt.departments[n], votes)
	}

	attempt.enter()
	first := attempt.read(attempt.departments[0])
	for source, text := range first {
		// These meetings had no questionnaire and no visit, and nothing waits for an evaluator.
		isHome := strings.HasPrefix(source, apipath.WorkspaceServiceGetHome+" ")
		isVisits := strings.HasPrefix(source, apipath.GroupServiceListOwnVisits+" ")
		if len(text) < 3 && !isHome && !isVisits && !strings.Contains(source, "tavolo.api.v1.QuestionnaireService") {
			t.Errorf("%s has only %q, want something to compare", source, text)
		}
	}

	for source, want := range map[string]string{
		apipath.DecisionServiceGetDecision + " 0":          `"for": "5"`,
		apipath.RoleServiceWhy + " 0":                      `"prevent"`,
		"page of " + reconstructedSession + ":maggioranza": "For 5, against 4", "roles.csv": "decisive",
	} {
		if !strings.Contains(first[source], want) {
			t.Errorf("%s does not say %s, which reveals no ballot:\n%s", source, want, first[source])
		}
	}

	for _, department := range attempt.departments[1:] {
		if diff := cmp.Diff(first, attempt.read(department)); diff != "" {
			t.Errorf("what an evaluator reads of %s (-first +this):\n%s", department, diff)
		}
	}
}

// reconstruction is an evaluator with access to three departments.
type reconstruction struct {
	*NodeServer
	departments []string
	evaluator   *Browser
	commonNames *strings.Replacer // ids that differ between the departments
}

const reconstructedSession = "gruppo:2026-03-05"

// importMeeting imports the meeting. F and A in votes are choices for and against, in the order of u1 to u3 and p1 to
// p6.
func (rc *reconstruction) importMeeting(department string, votes []string) {
	rc.T.Helper()

	voters := []string{"u1", "u2", "u3", "p1", "p2", "p3", "p4", "p5", "p6"}
	choiceNames := map[byte]string{'F': "for", 'A': "against"}

	electorate := func(standing, pattern string, vote func(byte) string) (lines string) {
		for i, who := range voters[:len(pattern)] {
			lines += fmt.Sprintf("        - {participant: %s, standing: %s, %s}\n", who, standing, vote(pattern[i]))
		}
		return lines
	}

	ballot := func(c byte) string { return "ballot: " + choiceNames[c] }

	item := func(id, charter, rest, electorate string) string {
		return fmt.Sprintf(
			"  - id: %s\n    title: Punto\n    proposed_by: p1\n    decision:\n      id: %[1]s\n      question: Si fa?\n      charter: {rule: %s}\n%s      electorate:\n%s",
			id, charter, rest, electorate,
		)
	}

	sides := "{method: constituencies, constituencies: [{of: [user], threshold: majority, base: cast}, {of: [professional], threshold: majority, base: cast}]}"
	file := "format: tavolo-minutes/1\ndepartment: {id: " + department + ", name: DSM, region: Emilia-Romagna}\n" +
		"initiative: {id: gruppo, title: Orari, scope: area, area: rehabilitation, stage: design}\n" +
		"session: {id: 2026-03-05, title: Incontro, kind: meeting, opened_at: 2026-03-05T16:00:00+01:00, closed_at: 2026-03-05T18:00:00+01:00}\nparticipants:\n"

	// The voters agree to research. They have the same pseudonyms in each department, and so the same numbers.
	enrolment := &commandv1.EnrolParticipants{Workspace: department, Initiative: "gruppo"}
	for i, who := range voters {
		side := map[byte]string{'u': "user", 'p': "professional"}[who[0]]
		file += "  - {id: " + who + ", constituency: " + side + "}\n"
		enrolment.Enrolments = append(enrolment.Enrolments, &commandv1.Enrolment{
			Ref: ClearText(who), DrawnParticipant: fmt.Sprint("01900000-0000-7000-8000-00000000000", i), Constituency: side,
			Consents: []*eventv1.ConsentStated{{Consent: "research", Given: true}},
		})
	}
	rc.Operator().SendAll(
		&commandv1.FoundWorkspace{Workspace: department, Name: ClearText("DSM"), Region: "Emilia-Romagna"},
		&commandv1.OpenInitiative{
			Workspace: department, Initiative: "gruppo", Title: ClearText("Orari"),
			Scope: eventv1.Scope_SCOPE_AREA, Area: eventv1.Area_AREA_REHABILITATION, Stage: eventv1.Stage_STAGE_DESIGN,
		},
		enrolment,
	)

	file += "items:\n" + item("maggioranza", "{method: majority}", "", electorate("binding_vote", votes[0], ballot)) +
		item("lati", sides, "", electorate("binding_vote", votes[0], ballot)) +
		item("scelta", "{method: one}", "      options: [{id: o1, title: Sabato}, {id: o2, title: Domenica}]\n",
			electorate("binding_vote", votes[0], func(c byte) string {
				return "choices: " + map[byte]string{'F': "o1", 'A': "o2"}[c]
			})) +
		item("quasi-tutti", "{method: majority}", "", electorate("binding_vote", votes[1], ballot)) +
		item("consenso", "{method: consent}",
			"      amendments: [{text: Si fa per tre mesi., objector: "+votes[2]+"}]\n      acts: [{kind: objection_raised, objector: "+votes[2]+
				"}, {kind: objection_integrated, objector: "+votes[2]+"}]\n", electorate("consent", "FFFFFFFFF", ballot)) +
		item("parere", "{method: sole, holder: p6}", "", electorate("consulted", votes[3], func(c byte) string {
			return "advice: " + choiceNames[c]
		})+
			"        - {participant: p6, standing: binding_vote, ballot: for}\n")

	rc.ImportMinutes([]byte(file))
}

// enter admits the evaluator to the three departments, and maps the ids of each department to common names.
func (rc *reconstruction) enter() {
	rc.T.Helper()

	invitation := MustCallAs[apiv1.InvitationMade](rc.Operator(), &apiv1.InviteRequest{
		Workspace: rc.departments[0], Also: rc.departments[1:], Grant: apiv1.Grant_GRANT_READ,
	})
	rc.evaluator = rc.Browser()
	rc.evaluator.Enter(invitation.Secret, "Eva")

	var ids []string
	for _, department := range rc.departments {
		ids = append(ids, department, "DEPARTMENT")
		var group struct{ Decisions []struct{ Phase string } }

		Until(rc.T, "the meeting of "+department+" is known", func() bool {
			rc.CallJSON(apipath.InitiativeServiceGetInitiative,
				`{"workspace":"`+department+`","initiative":"gruppo"}`, &group)
			return len(group.Decisions) == 6 && !slices.ContainsFunc(group.Decisions, func(d struct{ Phase string }) bool {
				return d.Phase != "DECISION_PHASE_CLOSED"
			})
		})
	}

	rc.commonNames = strings.NewReplacer(ids...)
}

// requests returns the requests of an evaluator about a department, by method. A method that is not listed here gets
// the requests that RequestsFor derives from the contract.
func (rc *reconstruction) requests(department string) map[string][]proto.Message {
	decisions := []string{"maggioranza", "lati", "scelta", "quasi-tutti", "consenso", "parere"}

	day := func(n int) *timestamppb.Timestamp {
		return timestamppb.New(time.Date(2026, 3, n, 0, 0, 0, 0, time.UTC))
	}

	var periods []*apiv1.EvidencePeriod
	for _, who := range []string{"users:strict", "users:broad"} {
		periods = append(
			periods, &apiv1.EvidencePeriod{Who: who}, &apiv1.EvidencePeriod{Who: who, From: day(5), To: day(6)},
			&apiv1.EvidencePeriod{Who: who, AsOf: day(7)},
		)
	}

	byProcedure := map[string][]proto.Message{}
	add := func(requests ...proto.Message) {
		for _, request := range requests {
			byProcedure[Procedure(request)] = append(byProcedure[Procedure(request)], request)
		}
	}

	ledger := &apiv1.ListRoleLedgerRequest{Workspace: department}
	add(
		&apiv1.ListRolesRequest{Workspace: department},
		&apiv1.SummariseRolesRequest{Decisions: &apiv1.ListRolesRequest{Workspace: department}},
		&apiv1.PowerRequest{
			Rule:     &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY},
			Electors: []*eventv1.Elector{{Participant: "a", Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1}},
		},
		&apiv1.SearchGroupRequest{Workspace: department, Initiative: "gruppo", Words: "punto"},
		&apiv1.ListRevisionsRequest{Workspace: department, Since: day(6)},
		ledger,
	)

	for _, id := range decisions {
		full := reconstructedSession + ":" + id
		add(&apiv1.GetDecisionRequest{Workspace: department, Decision: full})
		add(&apiv1.GetDecisionOriginRequest{Workspace: department, Decision: full})
		add(&apiv1.ListContributionsRequest{
			Workspace: department, Item: "gruppo:" + id, Session: reconstructedSession,
		})
		add(&apiv1.PowerRequest{Recorded: &apiv1.GetDecisionRequest{
			Workspace: department, Decision: full,
		}})

		for _, who := range slices.Concat(
			[]string{"users:strict", "users:broad", "constituency:user", "constituency:professional"}, rc.people(department),
		) {
			add(&apiv1.WhyRequest{Workspace: department, Decision: full, Who: who})
			add(&apiv1.ListRolesRequest{Workspace: department, Decision: full, Who: who})
		}
	}

	for _, p := range periods {
		add(&apiv1.GetTable3Request{Workspace: department, Period: p})
		add(&apiv1.ListFindingsRequest{Workspace: department, Period: p})
		add(&apiv1.ListHeadlinesRequest{Workspace: department, Period: p, WithRows: true})
		add(&apiv1.GetPeopleTableRequest{Workspace: department, Period: p})
		add(&apiv1.ListPersonRolesRequest{Workspace: department, Period: p})
		add(&apiv1.ListHeadlinesRequest{Workspace: department, Period: p, Initiative: "gruppo"})
		add(&apiv1.ListHeadlinesRequest{Period: &apiv1.EvidencePeriod{
			Who: p.Who, Departments: []string{department},
		}})

		add(&apiv1.ListRoleLedgerRequest{Workspace: department, Period: p})
		add(&apiv1.GetFactsRequest{
			Workspace: department, Period: p, WithSides: true, NamedCases: 100, Quoted: apiv1.QuotedDecisions_QUOTED_DECISIONS_LATEST,
		})
	}

	parameters := map[string][]string{
		"workspace": {department}, "initiative": {"gruppo"}, "session": {reconstructedSession},
	}
	for _, method := range APIMethods() {
		if method.ReadOnly() && byProcedure[method.Procedure] == nil {
			byProcedure[method.Procedure] = RequestsFor(method.Descriptor.Input(), parameters)
		}
	}

	return byProcedure
}

// people returns the aliases in one department, in the order of the evaluator's list.
func (rc *reconstruction) people(department string) (sources []string) {
	rc.T.Helper()
	var group apiv1.InitiativeView
	request := &apiv1.GetInitiativeRequest{Workspace: department, Initiative: "gruppo"}
	ExpectCode(rc.T, "the evaluator reads the group", rc.evaluator.Call(request, &group), "")

	for _, p := range group.Participants {
		sources = append(sources, p.Participant)
	}

	return sources
}

func (rc *reconstruction) read(department string) map[string]string {
	rc.T.Helper()

	sources, byProcedure := map[string]string{}, rc.requests(department)
	for _, method := range APIMethods() {
		rc.callMethod(method.Descriptor, byProcedure, sources)
	}

	for _, path := range []string{
		"/w/%s/i/gruppo", "/w/%s/i/gruppo/decisions", "/w/%s/report", "/report?departments=%s", "/w/%s/coding", "/w/%s/readers",
		"/w/%s/data", "/w/%s/s/" + reconstructedSession + "/minutes", "/w/%s/audit/decisions?cautions=all",
	} {
		sources[path] = rc.page(fmt.Sprintf(path, department))
	}

	for _, d := range byProcedure[apipath.DecisionServiceGetDecision] {
		id := d.(*apiv1.GetDecisionRequest).Decision
		sources["page of "+id] = rc.page("/w/" + department + "/d/" + id + "/page")
		sources["live decision:"+id] = rc.live(department, "decision:"+id)
	}

	for _, name := range []string{
		"roles.csv", "departments.csv", "table3.csv", "findings.csv", "decisions.csv", "events.csv", "decisions-it.csv",
		"roles-it.csv", "events.xes", "tavolo-votes.json",
	} {
		sources[name] = rc.page("/v1/workspaces/" + department + "/export/" + name)
	}

	for _, topic := range []string{
		"initiative:gruppo", "group:gruppo", "roles:gruppo", "session:" + reconstructedSession,
		"room:" + reconstructedSession,
	} {
		sources["live "+topic] = rc.live(department, topic)
	}

	signed := regexp.MustCompile(`"tavolo:checkpoints": ".*"`)
	for source, text := range sources {
		sources[source] = signed.ReplaceAllString(rc.commonNames.Replace(text), "CHECKPOINTS")
	}

	return sources
}

func (rc *reconstruction) callMethod(m protoreflect.MethodDescriptor, byProcedure map[string][]proto.Message, sources map[string]string) {
	rc.T.Helper()

	access, _ := proto.GetExtension(m.Options(), apiv1.E_Access).(*apiv1.Access)
	name := "/" + string(m.Parent().FullName()) + "/" + string(m.Name())
	if access.GetAnyone() && m.Parent().FullName() != "tavolo.api.v1.AccountService" {
		rc.T.Errorf("%s needs no sign-in, and this test does not check what it reveals about ballots", name)
	}

	// a command answers nothing about the record
	if access.GetGrant() != apiv1.Grant_GRANT_READ || m.Output().Name() == "Receipt" {
		return
	}

	requests := byProcedure[name]
	if len(requests) == 0 {
		rc.T.Errorf("%s: evaluators may call it, and the test has no question for it", name)
	}

	response, err := protoregistry.GlobalTypes.FindMessageByName(m.Output().FullName())
	if err != nil {
		rc.T.Fatal(err)
	}

	for n, request := range requests {
		got := response.New().Interface()
		text := rc.evaluator.Call(request, got)
		if text == "" {
			text = protojson.MarshalOptions{Multiline: true}.Format(got)
		}
		sources[fmt.Sprint(name, " ", n)] = strings.ReplaceAll(text, ":  ", ": ") // protojson inserts spaces at random
	}
}

func (rc *reconstruction) page(path string) string {
	rc.T.Helper()
	body, _, status := rc.evaluator.Page(path, nil)
	return fmt.Sprint(status, " ", body)
}

func (rc *reconstruction) live(department, topic string) string {
	rc.T.Helper()
	watch := WatchTopicIn(rc.T, rc.evaluator, department, topic)
	defer func() { _ = watch.Conn.Close() }() // a device may have only 20 sockets

	var parsed any
	if err := json.Unmarshal([]byte(watch.Until("snapshot", "")), &parsed); err != nil {
		rc.T.Fatal(err)
	}

	data, err := json.MarshalIndent(parsed, "", " ")
	if err != nil {
		rc.T.Fatal(err)
	}

	return string(data)
}
