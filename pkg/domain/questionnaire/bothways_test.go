package questionnaire_test

import (
	"slices"
	"testing"

	"tavolo/pkg/domain/questionnaire"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func withCodes(submissions []questionnaire.SealedAnswers) []questionnaire.SealedAnswers {
	for i := range submissions {
		submissions[i].WithCode = true
	}
	return submissions
}

func TestRelease_CodesDoNotCountTowardsTheFive(t *testing.T) {
	t.Parallel()

	state := withFollowUp(one, &eventv1.QuestionnaireOpened{Anonymity: eventv1.Anonymity_ANONYMITY_TOTALS})
	for _, test := range []struct {
		signedIn, coded  sideAnswers
		counted, leftOut uint32
	}{
		{sideAnswers{1, 0}, sideAnswers{2, 2}, 0, 1},
		{sideAnswers{2, 2}, sideAnswers{3, 3}, 6, 4},
		{sideAnswers{3, 2}, sideAnswers{2, 2}, 9, 0},
		{sideAnswers{}, sideAnswers{3, 2}, 5, 0},
		{sideAnswers{2, 2}, sideAnswers{}, 0, 0},
	} {
		submissions := append(test.signedIn.submissions("", 0), withCodes(test.coded.submissions("", 0))...)
		anonymized := state.AnonymizeAnswers(submissions, everyone)

		if counted := state.Release(anonymized)[0].Answered; counted != test.counted || anonymized.LeftOut != test.leftOut {
			t.Errorf("%v signed in, %v with codes: %d counted and %d left out, want %d and %d",
				test.signedIn, test.coded, counted, anonymized.LeftOut, test.counted, test.leftOut)
		}
	}
}

func TestRelease_CodesDoNotCountWithinASide(t *testing.T) {
	t.Parallel()

	state := withFollowUp(one, &eventv1.QuestionnaireOpened{Breakdown: eventv1.Breakdown_BREAKDOWN_TOTAL_FIRST})
	for coded, wantSides := range []int{2, 2, 0} {
		users := sideAnswers{3, 3}.submissions("user", 0)
		withCodes(users[:coded])
		submissions := slices.Concat(users, sideAnswers{3, 3}.submissions("professional", 0))

		result := state.Release(state.AnonymizeAnswers(submissions, everyone))[0]
		if len(result.Constituencies) != wantSides || result.Answered != 12 {
			t.Errorf("%d of six users with a code: result %v, want all 12 answers and %d sides", coded, result, wantSides)
		}
	}
}
