package questionnaire_test

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/questionnaire"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	named  = eventv1.Anonymity_ANONYMITY_NAMED
	totals = eventv1.Anonymity_ANONYMITY_TOTALS
	group  = eventv1.Respondents_RESPONDENTS_GROUP
	link   = eventv1.Respondents_RESPONDENTS_LINK

	one     = eventv1.QuestionKind_QUESTION_KIND_ONE
	several = eventv1.QuestionKind_QUESTION_KIND_SEVERAL
	scale   = eventv1.QuestionKind_QUESTION_KIND_SCALE
	text    = eventv1.QuestionKind_QUESTION_KIND_TEXT
)

var (
	sealed   = &eventv1.Sealed{KeyId: []byte("key"), Version: 1, Ciphertext: []byte("words")}
	words    = &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: sealed}}
	closesAt = timestamppb.New(decidertest.Now.Add(24 * time.Hour))
	box      = &eventv1.Box{Id: "box"}
)

// newGroup returns a group whose users have ids with a u, and whose professionals have ids with a p. The first two
// people are at the meeting.
func newGroup(members ...string) questionnaire.Group {
	return questionnaire.Group{
		Members: members, Present: members[:2],
		Takes:  func(participant string) bool { return slices.Contains(members, participant) },
		Person: func(participant string) string { return participant },
		Roll: func(participant string) (decision.Capacity, bool) {
			side := map[byte]string{'u': "user", 'p': "professional"}[participant[0]]
			return decision.Capacity{Constituency: side, EmployedByDepartment: side == "professional"}, true
		},
	}
}

var groupOfSix = newGroup("u1", "u2", "u3", "p1", "p2", "p3")

// scenario has a group of users and professionals: u1 to u3, and p1 to p3.
func scenario(t *testing.T, now time.Time) decidertest.Scenario[questionnaire.State] {
	return decidertest.For(t, decidertest.Rules[questionnaire.State]{
		Decide: func(s *questionnaire.State, cmd *commandv1.Command) ([]*eventv1.Event, error) {
			return questionnaire.Decide(s, cmd, groupOfSix, now)
		},
		Evolve: questionnaire.Evolve,
	})
}

func openCommand(anonymity eventv1.Anonymity, respondents eventv1.Respondents) *commandv1.OpenQuestionnaire {
	return &commandv1.OpenQuestionnaire{
		Title: words, Anonymity: anonymity, Respondents: respondents, ClosesAt: closesAt, Link: words,
		Questions: []*commandv1.NewQuestion{{Kind: scale, Text: words}, {Kind: text, Text: words}},
	}
}

// opened returns the events of an open questionnaire with a scale (q1) and a text (q2).
func opened(anonymity eventv1.Anonymity) []proto.Message {
	terms := &eventv1.QuestionnaireOpened{Anonymity: anonymity, Respondents: group, ClosesAt: closesAt}
	if anonymity == totals {
		terms.Box = box
	}

	return []proto.Message{
		&eventv1.QuestionnaireCreated{Title: sealed},
		&eventv1.QuestionsSet{
			Questions: []*eventv1.Question{{Code: "q1", Kind: scale, Text: sealed}, {Code: "q2", Kind: text, Text: sealed}},
		},
		terms,
	}
}

func withBox(body proto.Message, work *commandv1.BoxWork) *commandv1.Command {
	cmd := decidertest.Command(body)
	cmd.Box = work
	return cmd
}

func TestOpenQuestionnaire_ChecksTerms(t *testing.T) {
	t.Parallel()

	given := scenario(t, decidertest.Now)
	given.When(openCommand(named, link)).Refused("questionnaire/link-with-names")
	given.When(openCommand(totals, group)).Refused("decision/box-missing") // the ballots service adds the box
	given.When(withBox(openCommand(totals, group), &commandv1.BoxWork{Box: box})).Then(&eventv1.QuestionnaireCreated{Title: sealed},
		&eventv1.QuestionsSet{
			Questions: []*eventv1.Question{{Code: "q1", Kind: scale, Text: sealed}, {Code: "q2", Kind: text, Text: sealed}},
		},
		&eventv1.QuestionnaireOpened{Anonymity: totals, Respondents: group, ClosesAt: closesAt, Box: box, Way: signedIn,
			Asked: []*eventv1.ConstituencyCount{{Constituency: "professional", People: 3, Employed: 3}, {
				Constituency: "user", People: 3,
			}}})

	late, without, short := openCommand(named, group), openCommand(named, group), openCommand(named, group)
	late.ClosesAt = timestamppb.New(decidertest.Now.Add(questionnaire.OpenFor + time.Second))
	without.Questions = nil
	short.Questions = []*commandv1.NewQuestion{{Kind: one, Text: words, Options: []*commandv1.NewOption{{Title: words}}}}
	given.When(late).Refused("questionnaire/open-too-long")
	given.When(without).Refused("questionnaire/how-many-questions")
	given.When(short).Refused("questionnaire/how-many-options")
	given.Given(opened(named)...).When(openCommand(named, group)).Refused("questionnaire/already-open")
	past, untitled, blank := openCommand(named, group), openCommand(named, group), openCommand(named, group)
	past.ClosesAt = timestamppb.New(decidertest.Now)
	untitled.Title, blank.Questions[1].Text = nil, nil
	given.When(past).Refused("questionnaire/closing-time")
	given.When(untitled).Refused("questionnaire/title-missing")
	given.When(blank).Refused("questionnaire/question-empty")
}

func TestOnlyAnImportOpensAQuestionnaireInThePast(t *testing.T) {
	t.Parallel()

	aYearLater := decidertest.Now.AddDate(1, 0, 0)
	for capacity, isAccepted := range map[eventv1.Capacity]bool{
		eventv1.Capacity_CAPACITY_IMPORT: true, eventv1.Capacity_CAPACITY_FACILITATOR: false,
	} {
		command := commandv1.NewCommand(openCommand(named, group))
		command.OccurredAt, command.Actor = timestamppb.New(decidertest.Now), &eventv1.Actor{Capacity: capacity}
		if _, err := questionnaire.Decide(&questionnaire.State{}, command, groupOfSix, aYearLater); (err == nil) != isAccepted {
			t.Errorf("%s: got the error %v, want accepted = %v", capacity, err, isAccepted)
		}
	}
}

// With four people in the group, totals would show who answered what.
func TestOpenQuestionnaire_WithoutNamesNeedsFivePeople(t *testing.T) {
	t.Parallel()
	four := newGroup("u1", "u2", "u3", "u4")

	decide := func(s *questionnaire.State, cmd *commandv1.Command) ([]*eventv1.Event, error) {
		return questionnaire.Decide(s, cmd, four, decidertest.Now)
	}

	given := decidertest.For(t, decidertest.Rules[questionnaire.State]{Decide: decide, Evolve: questionnaire.Evolve})
	withKey := &commandv1.BoxWork{Box: box}
	given.When(withBox(openCommand(totals, group), withKey)).Refused("questionnaire/too-few-asked")

	for _, cmd := range []*commandv1.Command{withBox(openCommand(totals, link), withKey), decidertest.Command(openCommand(named, group))} {
		if _, err := decide(&questionnaire.State{}, cmd); err != nil {
			t.Errorf("Decide(%v) = %v, want no refusal", cmd, err)
		}
	}
}

func TestSecretAnswers_FollowTheTerms(t *testing.T) {
	t.Parallel()

	write := func(texts ...string) *commandv1.SubmitSecretAnswers {
		c := &commandv1.SubmitSecretAnswers{Respondent: "u1"}
		for i, text := range texts {
			c.Answers = append(c.Answers, &commandv1.SecretAnswer{Question: "q" + strconv.Itoa(i+2), Words: text})
		}
		return c
	}

	given := scenario(t, decidertest.Now)
	given.When(write("No")).Refused("questionnaire/unknown")
	given.Given(opened(named)...).When(write("No")).Refused("questionnaire/with-names")
	given.Given(opened(totals)...).When(&commandv1.SubmitAnswers{Respondent: "u1"}).Refused("questionnaire/without-names")

	events := opened(totals)
	set := &eventv1.QuestionsSet{Questions: []*eventv1.Question{{Code: "q1", Kind: scale, Text: sealed}}}
	for i := range 5 {
		set.Questions = append(set.Questions, &eventv1.Question{Code: "q" + strconv.Itoa(i+2), Kind: text, Text: sealed})
	}

	events[1] = set
	given = given.Given(events...)
	full := strings.Repeat("a", questionnaire.MostCharacters)
	given.When(write(full, full, full, full)).Then()
	given.When(write(full + "a")).Refused("questionnaire/text-too-long")
	given.When(write(full, full, full, full, "a")).Refused("questionnaire/texts-too-long")
}

func TestCancel_NeedsAReason(t *testing.T) {
	t.Parallel()
	given := scenario(t, decidertest.Now).Given(opened(totals)...)
	given.When(&commandv1.CancelQuestionnaire{}).Refused("questionnaire/reason-missing")
	lost := &commandv1.BoxWork{KeyLost: true}
	given.When(withBox(&commandv1.CancelQuestionnaire{}, lost)).Then(&eventv1.QuestionnaireCancelled{KeyLost: true})
	given.When(&commandv1.CloseSession{}).Refused("questionnaire/not-its-command")
}

func TestNamedAnswers_CanBeReplacedAndWithdrawn(t *testing.T) {
	t.Parallel()

	answer := func(respondent string, answers ...*commandv1.GivenAnswer) *commandv1.SubmitAnswers {
		return &commandv1.SubmitAnswers{Respondent: respondent, Answers: answers}
	}

	submitted := &eventv1.AnswersSubmitted{
		Respondent: "u1", Answers: []*eventv1.NamedAnswer{{Question: "q2", Text: sealed, By: "u1"}},
	}
	degree := &commandv1.GivenAnswer{Question: "q1", Options: []string{"4"}, By: "u1"}
	given := scenario(t, decidertest.Now).Given(opened(named)...)
	given.When(answer("u1", &commandv1.GivenAnswer{Question: "q2", Text: words, By: "u1"})).Then(submitted)
	given.Given(submitted).When(answer("u1", degree)).Then(&eventv1.AnswersSubmitted{
		Respondent: "u1", Answers: []*eventv1.NamedAnswer{
			{Question: "q1", Options: []string{"4"}, By: "u1"},
		}, DestroyedKeys: [][]byte{sealed.KeyId},
	})
	given.When(
		answer("x9", &commandv1.GivenAnswer{Question: "q1", Options: []string{"4"}, By: "x9"}),
	).Refused("questionnaire/not-asked")
	given.When(answer("u2", degree)).Refused("questionnaire/answer-malformed") // the text or the choice is u1's
	given.When(
		answer("u1", &commandv1.GivenAnswer{Question: "q1", Options: []string{"6"}, By: "u1"}),
	).Refused("questionnaire/answer-malformed")

	later := scenario(t, closesAt.AsTime()).Given(opened(named)...).Given(submitted)
	later.When(answer("u1", degree)).Refused("questionnaire/not-open")
	later.When(answer("u1")).Then(&eventv1.AnswersWithdrawn{Respondent: "u1", DestroyedKeys: [][]byte{sealed.KeyId}})
}

func TestReply_WaitsForTheClose(t *testing.T) {
	t.Parallel()
	reply := &commandv1.PublishReply{Reply: eventv1.AnswerReply_ANSWER_REPLY_PARTLY, Text: words, Due: "2026-04-01"}
	published := &eventv1.ReplyPublished{Reply: eventv1.AnswerReply_ANSWER_REPLY_PARTLY, Text: sealed, Due: "2026-04-01"}
	scenario(t, decidertest.Now).Given(opened(named)...).When(reply).Refused("questionnaire/reply-too-early")
	scenario(t, closesAt.AsTime()).Given(opened(named)...).When(reply).Then(published)
	uncounted := scenario(t, closesAt.AsTime()).Given(opened(totals)...)
	uncounted.When(reply).Refused("questionnaire/reply-too-early")
	closed := scenario(t, decidertest.Now).Given(opened(totals)...).Given(&eventv1.QuestionnaireClosed{})
	closed.When(reply).Then(published)
	closed.When(&commandv1.PublishReply{Text: words}).Refused("questionnaire/reply-incomplete")
}

func TestClose_NeedsTheAnswersOfItsOwnBox(t *testing.T) {
	t.Parallel()
	given := scenario(t, decidertest.Now).Given(opened(totals)...)
	given.When(&commandv1.CloseQuestionnaire{}).Refused("decision/box-closed")
	given.When(
		withBox(&commandv1.CloseQuestionnaire{}, &commandv1.BoxWork{Answers: &commandv1.DrawnAnswers{Box: "other"}}),
	).Refused("decision/box-closed")
}

// Roles depend on how many people could answer, also those who joined the group after the opening.
func TestClose_CountsPeopleWhoJoinedLater(t *testing.T) {
	t.Parallel()
	events := opened(totals)
	events[2].(*eventv1.QuestionnaireOpened).Asked = []*eventv1.ConstituencyCount{{Constituency: "user", People: 3}}
	given := scenario(t, decidertest.Now).Given(events...)
	drawn := &commandv1.DrawnAnswers{Box: box.Id, Answered: 4}
	given.When(withBox(&commandv1.CloseQuestionnaire{}, &commandv1.BoxWork{Answers: drawn})).Then(
		&eventv1.QuestionnaireClosed{Answered: 4, Results: given.State().Release(drawn), Asked: []*eventv1.ConstituencyCount{
			{Constituency: "professional", People: 3, Employed: 3}, {Constituency: "user", People: 3},
		}},
	)
}

// answers returns one sealed answer to question q1 for each list of options.
func answers(chosen ...[]string) (sealedAnswers []questionnaire.SealedAnswers) {
	for i, options := range chosen {
		sealedAnswers = append(sealedAnswers, questionnaire.SealedAnswers{
			Respondent: strconv.Itoa(i), Answers: []*commandv1.SecretAnswer{{Question: "q1", Options: options}},
		})
	}
	return sealedAnswers
}

func everyone(string) bool { return true }

func TestRelease_ExposesNoRespondent(t *testing.T) {
	t.Parallel()

	repeat := func(n int, options ...string) (choices [][]string) { return slices.Repeat([][]string{options}, n) }
	options := []questionnaire.Option{{Code: "1"}, {Code: "2"}, {Code: questionnaire.NoneOfThese}}
	few, counts := eventv1.AnswerTelling_ANSWER_TELLING_TOO_FEW, eventv1.AnswerTelling_ANSWER_TELLING_COUNTS
	almost := eventv1.AnswerTelling_ANSWER_TELLING_ALMOST_ALL

	exact := func(a, b, none uint32) []*eventv1.OptionCount {
		return []*eventv1.OptionCount{{Option: "1", People: a}, {Option: "2", People: b}, {Option: "0", People: none}}
	}

	for name, c := range map[string]struct {
		kind   eventv1.QuestionKind
		chosen [][]string
		want   *eventv1.QuestionResult
	}{
		"four answers": {one, repeat(4, "1"), &eventv1.QuestionResult{Telling: few}},
		"seven of eight agree": {
			one, append(repeat(7, "1"), []string{"2"}), &eventv1.QuestionResult{Telling: almost, Answered: 8, AlmostAll: "1"},
		},
		"six of eight agree": {one, append(repeat(6, "1"), repeat(2, "2")...), &eventv1.QuestionResult{
			Telling: counts, Answered: 8, Counts: exact(6, 2, 0),
		}},
		"ten agree": {
			one, repeat(10, "1"), &eventv1.QuestionResult{Telling: almost, Answered: 10, AlmostAll: "1"},
		},
		"several of five": {several, append(
			repeat(4, "1"), []string{"1", "2"},
		), &eventv1.QuestionResult{Telling: counts, Answered: 5, Counts: []*eventv1.OptionCount{
			{Option: "1", Bound: eventv1.CountBound_COUNT_BOUND_ALMOST_ALL}, {
				Option: "2", Bound: eventv1.CountBound_COUNT_BOUND_FEW_OR_NONE,
			},
			{Option: "0", Bound: eventv1.CountBound_COUNT_BOUND_FEW_OR_NONE},
		}}},
	} {
		c.want.Question = "q1"
		q := &questionnaire.State{Questions: []questionnaire.Question{{Code: "q1", Kind: c.kind, Options: options}}}
		got := q.Release(q.AnonymizeAnswers(answers(c.chosen...), everyone))
		if len(got) != 1 || !proto.Equal(got[0], c.want) {
			t.Errorf("%s: Release = %v, want %v", name, got, c.want)
		}
	}
}

func TestDraw_IsTheSameWhenPeopleExchangeAnswers(t *testing.T) {
	t.Parallel()

	original := answers([]string{"1"}, []string{"2"}, []string{"2", "1"}, []string{"1"}, []string{"2"})
	for i := range original {
		original[i].Answers = append(original[i].Answers, &commandv1.SecretAnswer{Question: "q2", Words: "words " + strconv.Itoa(i)})
	}

	exchanged := slices.Clone(original)
	exchanged[0].Answers, exchanged[1].Answers = original[1].Answers, original[0].Answers
	slices.Reverse(exchanged)
	q := &questionnaire.State{}

	before, after := q.AnonymizeAnswers(original, everyone), q.AnonymizeAnswers(exchanged, everyone)
	if before.Answered != 5 || len(before.Texts) != 5 || !proto.Equal(before, after) {
		t.Errorf("Draw after two people exchange their answers = %v, want %v", after, before)
	}

	forgotten := q.AnonymizeAnswers(original, func(respondent string) bool { return respondent != "0" })
	if forgotten.Answered != 4 || len(forgotten.Texts) != 0 {
		t.Errorf("without one of five: %v; want four answers, and no texts of fewer than five", forgotten)
	}
}
