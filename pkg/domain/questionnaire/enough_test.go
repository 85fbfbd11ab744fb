package questionnaire_test

import (
	"slices"
	"testing"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// It tries up to six users who sign in, six with a code, and six professionals. Their answers are evenly split.
func TestEnoughAnswersForetellsTheResult(t *testing.T) {
	t.Parallel()

	split := func(people int) sideAnswers { return sideAnswers{people / 2, people - people/2} }
	for breakdown := range eventv1.Breakdown_name {
		state := withFollowUp(one, &eventv1.QuestionnaireOpened{Breakdown: eventv1.Breakdown(breakdown)})
		for n := range 7 * 7 * 7 {
			users, coded, professionals := n%7, n/7%7, n/49
			submissions := slices.Concat(split(users).submissions("user", 0), withCodes(split(coded).submissions("user", 0)),
				split(professionals).submissions("professional", 0))

			result := state.Release(state.AnonymizeAnswers(submissions, everyone))[0]
			want := result.Telling != eventv1.AnswerTelling_ANSWER_TELLING_TOO_FEW
			if got := state.HasEnoughAnswers(submissions); got != want {
				t.Errorf("%v, %d+%d users, %d professionals: enough = %t, but the result is %v",
					state.Terms.Breakdown, users, coded, professionals, got, result)
			}
		}
	}
}
