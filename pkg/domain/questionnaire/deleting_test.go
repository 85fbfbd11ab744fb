package questionnaire_test

import (
	"testing"

	"tavolo/pkg/domain/decider/decidertest"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func sealedWithKey(key string) *eventv1.Sealed { return &eventv1.Sealed{KeyId: []byte(key)} }

func keys(ids ...string) (keyIDs [][]byte) {
	for _, id := range ids {
		keyIDs = append(keyIDs, []byte(id))
	}
	return keyIDs
}

var closedWithTexts = &eventv1.QuestionnaireClosed{Answered: 6, Rows: sealedWithKey("rows"), Results: []*eventv1.QuestionResult{
	{Question: "q2", Texts: []*eventv1.ReleasedText{{Text: sealedWithKey("first")}, {Text: sealedWithKey("second")}}},
}}

func TestDeleteAnswerText_DestroysOneKey(t *testing.T) {
	t.Parallel()
	text := func(number uint32) *commandv1.DeleteAnswerText {
		return &commandv1.DeleteAnswerText{Question: "q2", Number: number}
	}

	open := scenario(t, decidertest.Now).Given(opened(totals)...)
	open.When(text(1)).Refused("questionnaire/no-such-text")
	closed := open.Given(closedWithTexts)
	closed.When(text(0)).Refused("questionnaire/no-such-text")
	closed.When(text(3)).Refused("questionnaire/no-such-text")
	first := &eventv1.AnswerTextDeleted{Question: "q2", Number: 1, DestroyedKeys: keys("first")}
	closed.When(text(1)).Then(first)
	closed.Given(first).When(text(1)).Then()
	closed.Given(first).When(text(2)).Then(&eventv1.AnswerTextDeleted{Question: "q2", Number: 2, DestroyedKeys: keys("second")})
}

func TestForgetAnswers_DestroysTextsAndRowsOfPeople(t *testing.T) {
	t.Parallel()

	forget := &commandv1.ForgetAnswers{}
	open := scenario(t, decidertest.Now).Given(opened(totals)...)
	open.When(forget).Refused("questionnaire/still-open")
	closed, forgotten := open.Given(closedWithTexts), &eventv1.AnswersForgotten{DestroyedKeys: keys("rows", "first", "second")}
	closed.When(forget).Then(forgotten)
	closed.Given(forgotten).When(forget).Then()
	open.Given(&eventv1.RecipientsAdded{Organisations: []*eventv1.Organisation{{Name: sealed}}}, closedWithTexts).When(forget).Then()

	withName := scenario(t, decidertest.Now).Given(opened(eventv1.Anonymity_ANONYMITY_NAMED)...).Given(
		&eventv1.AnswersSubmitted{Respondent: "u1", Answers: []*eventv1.NamedAnswer{
			{Question: "q1", Options: []string{"1"}}, {Question: "q2", Text: sealedWithKey("own")},
		}}, &eventv1.QuestionnaireClosed{Answered: 1})
	withName.When(forget).Then(&eventv1.AnswersForgotten{DestroyedKeys: keys("own")})

	if state := withName.Given(forgotten).State(); len(state.PersonalKeys()) > 0 || len(state.Answers["u1"][0].Options) != 1 {
		t.Errorf("answers after forgetting = %v, want the option without the text", state.Answers)
	}
}
