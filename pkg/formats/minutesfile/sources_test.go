package minutesfile_test

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"
	"pgregory.net/rapid"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/formats/minutesfile"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// withSource returns minutes in which one professional decides, and whose item has a questionnaire with these keys.
func withSource(keys string) string {
	return `format: tavolo-minutes/1
department: {id: dsm}
initiative: {id: csm}
session: {id: s1, opened_at: 2026-03-05}
participants: [{id: p1, constituency: professional}, {id: f1, constituency: family, present: false}]
items:
  - id: i1
    sources: [{id: q1, kind: questionnaire, ` + keys + `}]
    decision:
      id: d1
      charter: {rule: {method: majority}}
      electorate: [{participant: p1, standing: binding_vote, ballot: for}]
`
}

func (record *testRecord) reimport(f *minutesfile.File) (int, error) {
	record.t.Helper()

	steps := minutesfile.Steps(f, record.recorded(), idsAsPseudonyms(f))
	for _, s := range steps {
		s.Command.Actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_IMPORT}
		seal(s.Command.ProtoReflect())
		_, key, _ := aggregate.TargetOf(s.Command)
		if _, err := aggregate.Decide(record.aggregates[key], s.Command, record.load, opening); err != nil {
			return 0, err
		}
		record.execute(s.Command)
	}

	return len(steps), nil
}

func (record *testRecord) mustBeUnchangedBy(f *minutesfile.File) {
	record.t.Helper()
	if n, err := record.reimport(f); n != 0 || err != nil {
		record.t.Fatalf("second import = %d commands, %v; want none", n, err)
	}
}

// mustSurviveExport checks that the export changes nothing here, and gives the same roles and the same file elsewhere.
func (record *testRecord) mustSurviveExport() {
	record.t.Helper()
	f, raw := writeAndParse(record.t, record.snapshot().File(decrypt))
	record.mustBeUnchangedBy(f)

	elsewhere := importFile(record.t, f)
	if diff := decidertest.Differ(record.roles(), elsewhere.roles()); diff != "" {
		record.t.Fatalf("roles after an import elsewhere (-want +got):\n%s\n%s", diff, raw)
	}

	hasNames := func(source minutesfile.SourceRecord) bool {
		return source.Result != nil && source.Result.RecordsNames()
	}
	if slices.ContainsFunc(record.snapshot().Sources["csm:i1"], hasNames) {
		return // a file has no names, so the import masks the counts that they allowed
	}
	if _, again := writeAndParse(record.t, elsewhere.snapshot().File(decrypt)); again != raw {
		record.t.Fatalf("export after an import elsewhere (-want +got):\n%s", decidertest.Differ(strings.Split(raw, "\n"), strings.Split(again, "\n")))
	}
}

func TestSourcesInFilesProveAdvice(t *testing.T) {
	t.Parallel()

	const given, unknown, none = "consultative R4 advice_given", "other R4 participation_unknown", "none R4 not_invited"
	const twelve = "asked: {user: 3, professional: 9}, "
	for _, c := range []struct{ keys, who, want string }{
		{twelve + "answered: 10", "users:strict", given},
		{twelve + "answered: 9", "users:strict", unknown},
		{twelve + "answered: 0", "users:strict", none},
		{twelve + "answered: {user: 1}", "users:strict", given},
		{twelve + "answered: {professional: 9}", "users:strict", none},
		{twelve + "answered: {professional: 5, undeclared: 2}", "users:strict", unknown},
		{twelve + "answered: 6, answered_at_least: {user: 2}", "users:strict", given},
		{twelve + "answered: 6, answered_at_least: {user: 2}, employed_users: {asked: 2}", "users:strict", unknown},
		{twelve + "answered: 10, employed_users: {asked: 1}", "users:strict", unknown},
		{twelve + "answered: 10, employed_users: {asked: 1}", "users:broad", given},
		{twelve + "answered: {user: 1}, employed_users: {asked: 1, answered: 1}", "users:strict", none},
		{twelve + "answered: {user: 1}, employed_users: {asked: 1, answered: 0}", "users:strict", given},
		{"answered: {user: 4}", "users:strict", given},
		{"asked: 30, answered: {user: 4, undeclared: 9}", "users:strict", given},
		{"asked: 30, answered: 30", "users:strict", none},
		{"answered: {family: 1}, respondents: [f1]", "f1", given},
		{"answered: {family: 1}", "f1", none},
	} {
		t.Run(c.keys, func(t *testing.T) {
			f := parse(t, "f.yaml", []byte(withSource(c.keys)))
			record := importFile(t, f)
			if got := record.roles()[c.who]; got != c.want {
				t.Errorf("role of %s = %s, want %s", c.who, got, c.want)
			}
			record.mustBeUnchangedBy(f)
			record.mustSurviveExport()
		})
	}
}

func TestCorrectedFileCorrectsSourcesAndRoles(t *testing.T) {
	t.Parallel()

	nine := withSource("title: Orari, asked: {user: 3, professional: 9}, answered: 9")
	ten := strings.Replace(nine, "answered: 9", "answered: 10", 1)
	without := nine[:strings.Index(nine, "    sources:")] + nine[strings.Index(nine, "    decision:"):]
	record := importFile(t, parse(t, "f.yaml", []byte(without)))

	for _, c := range []struct {
		name, text, role string
		commands, stated int
	}{
		{"added", nine, "other", 2, 1},
		{"another number", ten, "consultative", 2, 1},
		{"another title", strings.Replace(ten, "Orari", "Gli orari", 1), "consultative", 1, 1},
		{"closed after the vote", strings.Replace(ten, "id: d1", "id: d1\n      sources: []", 1), "none", 2, 1},
		{"closed before the vote", ten, "consultative", 1, 1},
		{"removed", without, "none", 2, 0},
	} {
		f := parse(t, c.name, []byte(c.text))
		n, err := record.reimport(f)
		role, stated := record.roles()["users:strict"], record.snapshot().Items[0].Stated
		if n != c.commands || err != nil || !strings.HasPrefix(role, c.role) || len(stated) != c.stated {
			t.Errorf("source %s: %d commands, error %v, role %s, %d sources; want %d commands, role %s, %d sources",
				c.name, n, err, role, len(stated), c.commands, c.role, c.stated)
		}
		record.mustBeUnchangedBy(f)
		record.mustSurviveExport()
	}
}

// The record gets of counts on paper only what it would release of answers without names.
func TestCountsOnPaperAreReleasedLikeOthers(t *testing.T) {
	t.Parallel()

	for question, want := range map[string]string{
		"options: [{title: a, people: 3}, {title: b, people: 1}]": `"options":[{"title":"a"},{"title":"b"}]`,
		"options: [{title: a, people: 7}, {title: b, people: 1}]": `"answered":8,"options":[{"title":"a","people":"almost_all"},` +
			`{"title":"b","people":"few_or_none"}]`,
		"options: [{title: a, people: 6}, {title: b, people: 2}]": `"answered":8,"options":[{"title":"a","people":6},` +
			`{"title":"b","people":2}]`,
		"ratings: [0, 0, 2, 0, 10]": `"answered":12,"ratings":[0,0,2,0,10]`,
		"ratings: [0, 0, 1, 0, 1]":  ``,
		"several: true, answered: 6, options: [{title: a, people: 5}, {title: b, people: 3}], none_of_these: 1": `"several":true,` +
			`"answered":6,"options":[{"title":"a","people":"almost_all"},{"title":"b","people":3}],"none_of_these":"few_or_none"`,
		"answered: 7": `"answered":7`,
	} {
		f := parse(t, "f.yaml", []byte(withSource("answered: {user: 12}, questions: [{text: x, "+question+"}]")))
		record := importFile(t, f)
		got, _ := json.Marshal(record.snapshot().File(decrypt).Items[0].Sources[0].Questions[0])
		if want = strings.TrimSuffix(`{"text":"x",`+want, ",") + "}"; string(got) != want {
			t.Errorf("%s\nis recorded as %s\n          want %s", question, got, want)
		}
		record.mustBeUnchangedBy(f)
		record.mustSurviveExport()
	}
}

func TestSourcesAtTheLimitsAreRecorded(t *testing.T) {
	t.Parallel()
	options := "options: [" + strings.Repeat("{title: a}, ", questionnaire.MostOptions) + "]"
	keys := "answered: {user: 10000}, questions: [{text: x, " + options + "}, " +
		strings.Repeat("{text: x}, ", questionnaire.MostQuestions-1) + "]"

	for i := range questionnaire.MostSources - 1 {
		keys += fmt.Sprintf("}, {id: f%d, kind: focus_group, answered: {user: 1}", i)
	}

	importFile(t, parse(t, "f.yaml", []byte(withSource(keys)))).mustSurviveExport()
}

func TestExampleWithSourcesSurvivesExport(t *testing.T) {
	t.Parallel()

	text, err := os.ReadFile("../../../examples/sources/questionario.yaml")
	if err != nil {
		t.Fatal(err)
	}

	ids := strings.NewReplacer("dsm-esempio", "dsm", "id: mensa", "id: csm", "id: 2026-04-09-", "id: ", "id: 2026-04-09", "id: s1")
	f := parse(t, "questionario.yaml", []byte(ids.Replace(string(text))))
	record := importFile(t, f)
	record.mustSurviveExport()
	want := slices.Clone(f.Items[0].Sources)

	for i, answered := range []int64{17, 17, 16} { // an export states what a file may omit
		want[0].Questions[i].Answered = answered
	}

	if diff := decidertest.Differ(want, record.snapshot().File(decrypt).Items[0].Sources); diff != "" || len(f.Remarks()) > 0 {
		t.Errorf("exported sources (-want +got):\n%s\nremarks = %v, want none", diff, f.Remarks())
	}
}

// surveyMeeting holds a meeting in Tavolo in which p1 decides. Before the vote and after it, its group may ask questions.
type surveyMeeting struct {
	*testRecord
	t       *rapid.T
	members []string
	count   int // of questionnaires
}

func (m *surveyMeeting) enrol(prefix string, n int) {
	enrol := &commandv1.EnrolParticipants{Workspace: "dsm", Initiative: "csm"}
	for i := range n {
		id := prefix + strconv.Itoa(i)
		m.members = append(m.members, id)
		enrol.Enrolments = append(enrol.Enrolments, &commandv1.Enrolment{
			Participant: id, Ref: sealedText(id), EmployedByDepartment: rapid.IntRange(0, 3).Draw(m.t, "employed") == 0,
			Constituency: rapid.SampledFrom([]string{"user", "user", "professional", "family", ""}).Draw(m.t, "constituency"),
		})
	}

	m.run(enrol)
}

// holdSurvey opens a questionnaire, has some members answer, closes it and links it to the item.
func (m *surveyMeeting) holdSurvey() {
	m.count++
	id := fmt.Sprint("csm:q", m.count)
	options := []*commandv1.NewOption{{Title: sealedText("bus")}, {Title: sealedText("taxi")}}
	open := decidertest.Command(&commandv1.OpenQuestionnaire{
		Workspace: "dsm", Questionnaire: id, Title: sealedText("Transport"), ClosesAt: timestamppb.New(opening.Add(48 * time.Hour)),
		Respondents: eventv1.Respondents_RESPONDENTS_GROUP, Anonymity: eventv1.Anonymity(rapid.IntRange(1, 2).Draw(m.t, "anonymity")),
		Breakdown: eventv1.Breakdown(rapid.IntRange(0, 2).Draw(m.t, "breakdown")),
		Questions: []*commandv1.NewQuestion{
			{Kind: eventv1.QuestionKind(rapid.IntRange(1, 2).Draw(m.t, "kind")), Text: sealedText("How?"), Options: options},
			{Kind: eventv1.QuestionKind_QUESTION_KIND_NOTE, Text: sealedText("Almost done.")},
			{Kind: eventv1.QuestionKind_QUESTION_KIND_SCALE, Text: sealedText("It is far.")},
		},
	})

	open.Box = &commandv1.BoxWork{Box: &eventv1.Box{Id: "b1"}}
	m.execute(open)

	if rapid.Bool().Draw(m.t, "a member joins") {
		m.enrol(fmt.Sprint("late", m.count, "-"), 1)
	}

	survey, initiative := m.aggregates[aggregate.Key{Kind: aggregate.Questionnaire, ID: id}].Questionnaire, m.snapshot().Initiative
	var sealed []questionnaire.SealedAnswers
	share := rapid.IntRange(0, 4).Draw(m.t, "quarters that answer")
	for _, who := range m.members {
		if rapid.IntRange(1, 4).Draw(m.t, "answers") > share {
			continue
		}

		option := []string{strconv.Itoa(rapid.IntRange(1, 2).Draw(m.t, "option"))}
		capacity, _ := initiative.LookUpMember(who)
		sealed = append(sealed, questionnaire.SealedAnswers{Respondent: who, Constituency: capacity.Constituency,
			Answers: []*commandv1.SecretAnswer{{Question: "q1", Options: option}, {Question: "q3", Options: option}}})

		if survey.RecordsNames() {
			m.run(&commandv1.SubmitAnswers{Workspace: "dsm", Questionnaire: id, Respondent: who,
				Answers: []*commandv1.GivenAnswer{{Question: "q1", Options: option, By: who}, {Question: "q3", Options: option, By: who}}})
		}
	}

	closing := decidertest.Command(&commandv1.CloseQuestionnaire{Workspace: "dsm", Questionnaire: id})
	closing.Box = &commandv1.BoxWork{Answers: survey.AnonymizeAnswers(sealed, func(string) bool { return true })}
	m.execute(closing)
	m.run(&commandv1.LinkSource{Workspace: "dsm", Item: "csm:i1", Questionnaire: id})

	if rapid.Bool().Draw(m.t, "replied") {
		m.run(&commandv1.PublishReply{
			Workspace: "dsm", Questionnaire: id, Reply: eventv1.AnswerReply_ANSWER_REPLY_NO, Text: sealedText("Too dear."),
		})
	}
}

// withdraw has one respondent of each questionnaire with names withdraw their answers.
func (m *surveyMeeting) withdraw() {
	for i := range m.count {
		id := fmt.Sprint("csm:q", i+1)
		if q := m.aggregates[aggregate.Key{Kind: aggregate.Questionnaire, ID: id}].Questionnaire; len(q.Respondents) > 0 {
			m.run(&commandv1.SubmitAnswers{Workspace: "dsm", Questionnaire: id, Respondent: q.Respondents[0]})
		}
	}
}

func anySurveyMeeting(t *rapid.T) *testRecord {
	const workspaceID, sessionID, itemID, decisionID = "dsm", "csm:s1", "csm:i1", "csm:s1:d1"
	m := &surveyMeeting{testRecord: newTestRecord(t), t: t}
	m.run(&commandv1.FoundWorkspace{Workspace: workspaceID}, &commandv1.OpenInitiative{Workspace: workspaceID, Initiative: "csm"},
		&commandv1.EnrolParticipants{Workspace: workspaceID, Initiative: "csm", Enrolments: []*commandv1.Enrolment{
			{Participant: "p1", Ref: sealedText("p1"), Constituency: "director"},
		}})
	m.enrol("m", rapid.IntRange(5, 24).Draw(t, "members"))
	m.run(&commandv1.PrepareSession{Workspace: workspaceID, Session: sessionID, StartsAt: timestamppb.New(opening)},
		&commandv1.OpenSession{Workspace: workspaceID, Session: sessionID},
		&commandv1.SeatParticipants{Workspace: workspaceID, Session: sessionID, Seats: []*eventv1.ParticipantSeated{{Participant: "p1"}, {Participant: "m0"}}},
		&commandv1.ProposeItem{Workspace: workspaceID, Item: itemID}, &commandv1.SetAgenda{Workspace: workspaceID, Session: sessionID, Items: []string{itemID}})

	for range rapid.IntRange(0, 2).Draw(t, "questionnaires before the vote") {
		m.holdSurvey()
	}

	m.run(&commandv1.PoseDecision{Workspace: workspaceID, Decision: decisionID, Item: itemID},
		&commandv1.WriteCharter{Workspace: workspaceID, Decision: decisionID, Charter: &eventv1.Charter{
			Ratification: eventv1.Ratification_RATIFICATION_NONE, Rule: &eventv1.Rule{
				Method: eventv1.Method_METHOD_MAJORITY, Base: eventv1.Base_BASE_CAST, Tie: eventv1.Tie_TIE_DEFER,
				Threshold: &eventv1.Threshold{Of: &eventv1.Threshold_Majority{Majority: true}},
			}}})

	m.execute(decidertest.Asked(&eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}, &commandv1.OpenVoting{
		Workspace: workspaceID, Decision: decisionID,
		Electors: []*eventv1.Elector{{Participant: "p1", Standing: eventv1.Standing_STANDING_BINDING_VOTE, Present: true, Weight: 1}},
	}))
	m.run(
		&commandv1.CastBallots{Workspace: workspaceID, Decision: decisionID, Ballots: []*eventv1.BallotCast{{Participant: "p1", Choice: eventv1.Choice_CHOICE_FOR}}},
		&commandv1.CloseVoting{Workspace: workspaceID, Decision: decisionID})

	if rapid.Bool().Draw(t, "withdrawn") {
		m.withdraw()
	}
	if rapid.Bool().Draw(t, "a questionnaire after the vote") {
		m.holdSurvey()
	}

	m.run(&commandv1.CloseSession{Workspace: workspaceID, Session: sessionID})
	return m.testRecord
}

func TestExportOfAskedMeetingGivesTheSameRoles(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) { anySurveyMeeting(t).mustSurviveExport() })
}

// A file can neither remove the sources of a vote that was held in Tavolo, nor add one afterwards.
func TestFilesCannotChangeSourcesOfLiveVotes(t *testing.T) {
	t.Parallel()

	rapid.Check(t, func(t *rapid.T) {
		record := anySurveyMeeting(t)
		roles := record.roles()
		f, _ := writeAndParse(t, record.snapshot().File(decrypt))
		item, d := &f.Items[0], &f.Items[0].Decisions[0]
		item.Sources, d.Sources = nil, nil // as in an export of an earlier version
		record.mustBeUnchangedBy(f)
		d.Question = "A bus?"

		if n, err := record.reimport(f); n != 1 || err != nil {
			t.Fatalf("import of a corrected question = %d commands, %v; want 1", n, err)
		}

		item.Sources = []minutesfile.Source{{
			ID: "paper", Kind: minutesfile.SourceQuestionnaire, Answered: minutesfile.Answered{Total: 6, By: minutesfile.HeadCount{"user": 6}},
		}}

		if _, err := record.reimport(f); decider.CodeOf(err) != "decision/sources-fixed" {
			t.Fatalf("import of an added source = %v, want decision/sources-fixed", err)
		}

		d.Sources = &[]string{}
		if _, err := record.reimport(f); err != nil || len(record.snapshot().Items[0].Stated) != 1 {
			t.Fatalf("import of a source that does not count = %v, want it recorded", err)
		}
		if diff := decidertest.Differ(roles, record.roles()); diff != "" {
			t.Fatalf("roles after the imports (-want +got):\n%s", diff)
		}
	})
}
