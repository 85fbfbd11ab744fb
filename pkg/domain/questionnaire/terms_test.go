package questionnaire_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/questionnaire"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	number    = eventv1.QuestionKind_QUESTION_KIND_NUMBER
	note      = eventv1.QuestionKind_QUESTION_KIND_NOTE
	anonymous = eventv1.Anonymity_ANONYMITY_ANONYMOUS
	listed    = eventv1.Respondents_RESPONDENTS_LISTED
	present   = eventv1.Respondents_RESPONDENTS_PRESENT

	totalFirst         = eventv1.Breakdown_BREAKDOWN_TOTAL_FIRST
	constituenciesOnly = eventv1.Breakdown_BREAKDOWN_CONSTITUENCIES_ONLY
)

func TestNumbersAndNotes(t *testing.T) {
	t.Parallel()

	open := openCommand(named, group)
	open.Questions = []*commandv1.NewQuestion{{Kind: note, Text: words}}
	scenario(t, decidertest.Now).When(open).Refused("questionnaire/how-many-questions") // nothing to answer
	events := opened(named)
	events[1] = &eventv1.QuestionsSet{Questions: []*eventv1.Question{
		{Code: "q1", Kind: note, Text: sealed}, {Code: "q2", Kind: number, Text: sealed},
	}}
	given := scenario(t, decidertest.Now).Given(events...)

	answer := func(question string, n uint32) *commandv1.SubmitAnswers {
		return &commandv1.SubmitAnswers{Respondent: "u1", Answers: []*commandv1.GivenAnswer{
			{Question: question, Number: new(n), By: "u1"},
		}}
	}

	given.When(answer("q1", 3)).Refused("questionnaire/answer-malformed")
	given.When(answer("q2", questionnaire.MostNumber+1)).Refused("questionnaire/answer-malformed")
	given.When(answer("q2", 0)).Then(&eventv1.AnswersSubmitted{Respondent: "u1", Answers: []*eventv1.NamedAnswer{
		{Question: "q2", Number: proto.Uint32(0), By: "u1"},
	}})
}

func TestQuestionDependsOnAnEarlierOne(t *testing.T) {
	t.Parallel()

	open := openCommand(named, group)
	open.Questions[1].AskedIf, open.Questions[1].AnyOf = 1, []uint32{4, 5}
	given := scenario(t, decidertest.Now)
	set := &eventv1.QuestionsSet{Questions: []*eventv1.Question{
		{Code: "q1", Kind: scale, Text: sealed},
		{Code: "q2", Kind: text, Text: sealed, AskedIf: "q1", AnyOf: []string{"4", "5"}},
	}}
	terms := opened(named)
	given.When(open).Then(terms[0], set, &eventv1.QuestionnaireOpened{
		Anonymity: named, Respondents: group, ClosesAt: closesAt,
		Asked: []*eventv1.ConstituencyCount{{Constituency: "professional", People: 3, Employed: 3}, {
			Constituency: "user", People: 3,
		}},
	})

	terms[1] = set

	answer := func(degree string) *commandv1.SubmitAnswers {
		return &commandv1.SubmitAnswers{Respondent: "u1", Answers: []*commandv1.GivenAnswer{
			{Question: "q2", Text: words, By: "u1"}, {Question: "q1", Options: []string{degree}, By: "u1"},
		}}
	}

	given.Given(terms...).When(answer("3")).Refused("questionnaire/answer-malformed")
	if state := given.Given(terms...).State(); !state.Questions[1].IsAsked(map[string][]string{"q1": {"5"}}) {
		t.Error("q2 is not asked after the answer 5")
	}

	for _, invalid := range [][]uint32{{6}, nil} {
		open.Questions[1].AnyOf = invalid
		given.When(open).Refused("command/malformed")
	}
}

func TestPresentPeopleAnswer(t *testing.T) {
	t.Parallel()

	open := openCommand(named, present)
	open.Session = "csm:s1"
	events := opened(named)
	events[0] = &eventv1.QuestionnaireCreated{Title: sealed, Session: "csm:s1"}
	events[2] = &eventv1.QuestionnaireOpened{
		Anonymity: named, Respondents: present, ClosesAt: closesAt,
		Asked: []*eventv1.ConstituencyCount{{Constituency: "user", People: 2}},
	}
	given := scenario(t, decidertest.Now)
	given.When(open).Then(events...)

	degree := func(respondent string) *commandv1.SubmitAnswers {
		return &commandv1.SubmitAnswers{
			Respondent: respondent, Answers: []*commandv1.GivenAnswer{{Question: "q1", Options: []string{"1"}, By: respondent}},
		}
	}

	given.Given(events...).When(degree("u3")).Refused("questionnaire/not-asked")
	given.Given(events...).When(degree("u2")).Then(&eventv1.AnswersSubmitted{
		Respondent: "u2", Answers: []*eventv1.NamedAnswer{{Question: "q1", Options: []string{"1"}, By: "u2"}},
	})
	given.When(withBox(openCommand(totals, present), &commandv1.BoxWork{Box: box})).Refused("questionnaire/too-few-asked")
}

// A facilitator asks two participants and four people outside the group, prints codes, and later adds another person.
func TestListedPeopleAnswerWithCodes(t *testing.T) {
	t.Parallel()

	open := openCommand(totals, listed)
	given := scenario(t, decidertest.Now)
	given.When(withBox(open, &commandv1.BoxWork{Box: box})).Refused("questionnaire/no-recipients")
	open.Recipients = &commandv1.NewRecipients{Organisations: []*commandv1.NewOrganisation{{Name: words, Region: "Maria"}}}
	given.When(withBox(open, &commandv1.BoxWork{Box: box})).Refused("questionnaire/unknown-region")
	open.Recipients = &commandv1.NewRecipients{Participants: []string{"x9"}}
	given.When(withBox(open, &commandv1.BoxWork{Box: box})).Refused("questionnaire/not-a-participant")
	open.Recipients = &commandv1.NewRecipients{Participants: []string{"u1", "p1", "u1"}, People: 4}
	added := &eventv1.RecipientsAdded{Participants: []string{"u1", "p1"}, People: 4}
	events := opened(totals)
	events = []proto.Message{events[0], events[1], added, &eventv1.QuestionnaireOpened{
		Anonymity: totals, Respondents: listed, ClosesAt: closesAt, Box: box, Way: byCodes, Asked: []*eventv1.ConstituencyCount{
			{People: 4}, {Constituency: "professional", People: 1, Employed: 1}, {Constituency: "user", People: 1},
		},
	}}
	given.When(withBox(open, &commandv1.BoxWork{Box: box})).Then(events...)

	given = given.Given(events...)
	codes := func(respondents ...string) *commandv1.GiveAnswerCodes {
		return &commandv1.GiveAnswerCodes{Respondents: respondents}
	}
	given.When(codes("u1", "#4")).Then(&eventv1.AnswerCodesGiven{Respondents: []string{"u1", "#4"}})

	for _, invalid := range []string{"#5", "#0", "#04", "u2", ""} {
		given.When(codes(invalid)).Refused("questionnaire/not-asked")
	}

	given.When(codes("#1", "#1")).Refused("questionnaire/not-asked")
	more := &commandv1.AddRecipients{Recipients: &commandv1.NewRecipients{Participants: []string{"p1"}, People: 1}}
	given = given.Given(&eventv1.RecipientsAdded{People: 1})
	given.When(more).Then(&eventv1.RecipientsAdded{People: 1})
	given.When(codes("#5")).Then(&eventv1.AnswerCodesGiven{Respondents: []string{"#5"}})

	if asked := given.State().Asked(); asked != 7 {
		t.Errorf("%d people are asked, want 7", asked)
	}

	drawn := &commandv1.DrawnAnswers{Box: box.Id, Answered: 6}
	given.When(withBox(&commandv1.CloseQuestionnaire{}, &commandv1.BoxWork{Answers: drawn})).Then(
		&eventv1.QuestionnaireClosed{Answered: 6, Results: given.State().Release(drawn), Asked: []*eventv1.ConstituencyCount{
			{People: 5}, {Constituency: "professional", People: 1, Employed: 1}, {Constituency: "user", People: 1},
		}},
	)
	more.Recipients.People = questionnaire.MostRecipients
	given.When(more).Refused("questionnaire/too-many-recipients")
	scenario(t, decidertest.Now).Given(opened(totals)...).When(more).Refused("questionnaire/no-list")
	scenario(t, decidertest.Now).Given(opened(named)...).When(codes("u1")).Refused("questionnaire/code-with-name")
}

func TestClosingTimeCanMove(t *testing.T) {
	t.Parallel()
	move := func(days int) *commandv1.MoveClosingTime {
		return &commandv1.MoveClosingTime{ClosesAt: timestamppb.New(decidertest.Now.AddDate(0, 0, days))}
	}

	given := scenario(t, decidertest.Now).Given(opened(totals)...)
	moved := &eventv1.ClosingTimeMoved{ClosesAt: move(10).ClosesAt}
	given.When(move(10)).Then(moved)
	given.When(move(0)).Refused("questionnaire/closing-time")
	given.When(move(121)).Refused("questionnaire/open-too-long")
	later := scenario(t, decidertest.Now.AddDate(0, 0, 5))
	later.Given(opened(totals)...).When(move(10)).Refused("questionnaire/not-open")
	later.Given(opened(totals)...).Given(moved).When(move(12)).Then(&eventv1.ClosingTimeMoved{ClosesAt: move(12).ClosesAt})
}

func TestWholeAnswersNeedTwentyPeopleForTexts(t *testing.T) {
	t.Parallel()
	given := scenario(t, decidertest.Now)
	open := openCommand(anonymous, group)
	given.When(withBox(open, &commandv1.BoxWork{Box: box})).Refused("questionnaire/too-few-asked")

	open.Questions = open.Questions[:1]
	if _, err := questionnaire.Decide(
		&questionnaire.State{}, withBox(open, &commandv1.BoxWork{Box: box}), groupOfSix, decidertest.Now,
	); err != nil {
		t.Errorf("open without text questions: %v, want no refusal", err)
	}

	open.Respondents, open.Breakdown = link, totalFirst
	given.When(withBox(open, &commandv1.BoxWork{Box: box})).Refused("questionnaire/no-constituencies")
}

// byConstituency returns answers to a question with two options: in each constituency, dissent people choose the
// second.
func byConstituency(people map[string]int, dissent int) (submissions []questionnaire.SealedAnswers) {
	for code, n := range people {
		for i := range n {
			option := "1"
			if i < dissent {
				option = "2"
			}
			submissions = append(submissions, questionnaire.SealedAnswers{
				Respondent: code + string(rune('a'+i)), Constituency: code,
				Answers: []*commandv1.SecretAnswer{{Question: "q1", Options: []string{option}}},
			})
		}
	}

	return submissions
}

// 14 users, 4 family members, 6 peer workers, 22 professionals and 5 directors answer.
func TestRelease_ByConstituency(t *testing.T) {
	t.Parallel()

	people := map[string]int{"user": 14, "family": 4, "psw": 6, "professional": 22, "director": 5}

	state := func(breakdown eventv1.Breakdown) *questionnaire.State {
		return &questionnaire.State{
			Questions: []questionnaire.Question{{
				Code: "q1", Kind: one, Options: []questionnaire.Option{{Code: "1"}, {Code: "2"}},
			}},
			Terms: &eventv1.QuestionnaireOpened{Anonymity: totals, Breakdown: breakdown},
		}
	}

	released := func(
		breakdown eventv1.Breakdown, submissions []questionnaire.SealedAnswers,
	) (total uint32, constituencies string) {
		q := state(breakdown)
		r := q.Release(q.AnonymizeAnswers(submissions, everyone))[0]
		var codes []string
		for _, c := range r.Constituencies {
			codes = append(codes, c.Constituency)
		}
		return r.Answered, strings.Join(codes, " ")
	}

	for name, c := range map[string]struct {
		breakdown      eventv1.Breakdown
		people         map[string]int
		dissent        int
		total          uint32
		constituencies string
	}{
		"four family members hide all": {totalFirst, people, 2, 51, ""},
		"without the total":            {constituenciesOnly, people, 2, 0, "director professional psw user"},
		"where almost all agree":       {constituenciesOnly, people, 1, 0, ""},
		"all constituencies are large": {
			totalFirst, map[string]int{"user": 6, "professional": 5}, 2, 11, "professional user",
		},
		"a single constituency is no total": {totalFirst, map[string]int{"user": 12}, 2, 12, ""},
		"without a breakdown":               {0, map[string]int{"user": 6, "professional": 5}, 2, 11, ""},
	} {
		total, codes := released(c.breakdown, byConstituency(c.people, c.dissent))
		if total != c.total || codes != c.constituencies {
			t.Errorf("%s: total of %d and %q, want %d and %q", name, total, codes, c.total, c.constituencies)
		}
	}

	// Two people of one constituency exchange their answers.
	for _, breakdown := range []eventv1.Breakdown{totalFirst, constituenciesOnly} {
		submissions := byConstituency(people, 2)
		exchanged := slices.Clone(submissions)
		slices.Reverse(exchanged)
		i := slices.IndexFunc(exchanged, func(a questionnaire.SealedAnswers) bool { return a.Respondent == "usera" })

		j := slices.IndexFunc(exchanged, func(a questionnaire.SealedAnswers) bool {
			return a.Respondent == "userz" || a.Respondent == "usern"
		})

		exchanged[i].Answers, exchanged[j].Answers = exchanged[j].Answers, exchanged[i].Answers
		if q := state(breakdown); !proto.Equal(q.AnonymizeAnswers(submissions, everyone), q.AnonymizeAnswers(exchanged, everyone)) {
			t.Error("an exchange of answers changes the closing command")
		}
	}
}

func TestRelease_Numbers(t *testing.T) {
	t.Parallel()

	q := &questionnaire.State{Questions: []questionnaire.Question{{Code: "q1", Kind: number}}}

	numbers := func(n int) (submissions []questionnaire.SealedAnswers) {
		for i := range n {
			answer := &commandv1.SecretAnswer{Question: "q1", Number: new(uint32(i * 10))}
			submissions = append(submissions, questionnaire.SealedAnswers{
				Respondent: string(rune('a' + i)), Answers: []*commandv1.SecretAnswer{answer},
			})
		}
		return submissions
	}

	counts := eventv1.AnswerTelling_ANSWER_TELLING_COUNTS
	for n, want := range map[int]*eventv1.QuestionResult{
		4:  {Question: "q1", Telling: eventv1.AnswerTelling_ANSWER_TELLING_TOO_FEW},
		6:  {Question: "q1", Telling: counts, Answered: 6, Median: 25},
		10: {Question: "q1", Telling: counts, Answered: 10, Median: 45, LowerQuartile: 22.5, UpperQuartile: 67.5},
	} {
		if got := q.Release(q.AnonymizeAnswers(numbers(n), everyone))[0]; !proto.Equal(got, want) {
			t.Errorf("%d numbers: %v, want %v", n, got, want)
		}
	}
}

// The file of whole answers has no order, text or respondent, and a constituency only if each one is large.
func TestDraw_WholeAnswers(t *testing.T) {
	t.Parallel()

	q := &questionnaire.State{
		Questions: []questionnaire.Question{
			{Code: "q1", Kind: one, Options: []questionnaire.Option{{Code: "1"}, {Code: "2"}}},
			{
				Code: "q2", Kind: several, Options: []questionnaire.Option{{Code: "1"}, {Code: "0"}}, AskedIf: "q1",
				AnyOf: []string{"2"},
			},
			{Code: "q3", Kind: number}, {Code: "q4", Kind: text},
		},
		Terms: &eventv1.QuestionnaireOpened{Anonymity: anonymous, Asked: []*eventv1.ConstituencyCount{
			{Constituency: "user", People: 5}, {Constituency: "psw", People: 6},
		}},
	}

	submissions := byConstituency(map[string]int{"user": 5, "psw": 5}, 2)
	for i := range submissions {
		submissions[i].Answers = append(submissions[i].Answers, &commandv1.SecretAnswer{Question: "q4", Words: "zz"})
	}

	want := "constituency,q1,q2_1,q2_0,q3\n"
	for _, side := range []string{"psw", "user"} {
		want += strings.Repeat(side+",1,-8,-8,-7\n", 3) + strings.Repeat(side+",2,-7,-7,-7\n", 2)
	}
	if got := q.AnonymizeAnswers(submissions, everyone).Rows.GetClear(); got != want {
		t.Errorf("file of whole answers:\n%s\nwant:\n%s", got, want)
	}

	later := slices.Clone(submissions)
	later[0].Constituency = "family"
	if got := q.AnonymizeAnswers(later, everyone).Rows.GetClear(); strings.Contains(got, "family") {
		t.Errorf("the file names the constituency of a person who joined later:\n%s", got)
	}

	q.Terms.Asked[0].People = 4
	if got := q.AnonymizeAnswers(submissions, everyone).Rows.GetClear(); strings.Contains(got, "user") {
		t.Errorf("the file names a constituency of four people:\n%s", got)
	}
	if q.AnonymizeAnswers(submissions[:4], everyone).Rows != nil {
		t.Error("Draw of four answers has a file of whole answers, want none")
	}
}

func TestReminders(t *testing.T) {
	t.Parallel()
	day := func(month time.Month, day int) time.Time { return time.Date(2025, month, day, 9, 0, 0, 0, time.UTC) }
	want := []time.Time{day(1, 29), day(2, 12), day(2, 26)}
	if got := questionnaire.Reminders(day(1, 15), day(2, 28)); !slices.Equal(got, want) {
		t.Errorf("reminders on %v, want %v", got, want)
	}
}

func TestSecondReminderMustWait(t *testing.T) {
	t.Parallel()

	remind, reminded := &commandv1.RemindRespondents{}, &eventv1.ReminderRequested{}
	scenario(t, decidertest.Now).Given(opened(named)...).When(remind).Then(reminded)
	scenario(t, decidertest.Now).Given(append(opened(named), reminded)...).When(remind).
		Refused("questionnaire/just-reminded")
}
