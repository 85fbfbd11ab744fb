package questionnaire_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"

	"tavolo/pkg/domain/questionnaire"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func optionCounts(first, second uint32) []*eventv1.OptionCount {
	return []*eventv1.OptionCount{{Option: yes, People: first}, {Option: no, People: second}}
}

func closedWith(kind eventv1.QuestionKind, result *eventv1.QuestionResult) *questionnaire.State {
	result.Question, result.Telling = "q1", eventv1.AnswerTelling_ANSWER_TELLING_COUNTS
	return &questionnaire.State{
		Questions: []questionnaire.Question{{Code: "q1", Kind: kind, Options: []questionnaire.Option{{Code: yes}, {Code: no}}}},
		Closing:   &eventv1.QuestionnaireClosed{Answered: 30, Results: []*eventv1.QuestionResult{result}},
	}
}

func TestResults_StoredAllAndAllButOneReadAlike(t *testing.T) {
	t.Parallel()

	for _, kind := range []eventv1.QuestionKind{one, several} {
		read := func(others uint32) []*eventv1.QuestionResult {
			return closedWith(kind, &eventv1.QuestionResult{Answered: 30, Counts: optionCounts(30-others, others)}).Results()
		}

		if d := cmp.Diff(read(0), read(1), protocmp.Transform()); d != "" {
			t.Errorf("%v (-all +all but one):\n%s", kind, d)
		}
		if d := cmp.Diff(optionCounts(28, 2), read(2)[0].Counts, protocmp.Transform()); d != "" {
			t.Errorf("%v, all but two (-want +got):\n%s", kind, d)
		}
	}
}

func TestResults_SidesStayUnlessSubtractionUnmasksACount(t *testing.T) {
	t.Parallel()

	for name, test := range map[string]struct {
		ofUsers, ofStaff uint32
		sides            int
	}{
		"both sides tick the second option": {4, 5, 2},
		"almost no one ticks it":            {0, 1, 2},
		"only one side ticks it":            {0, 5, 0},
	} {
		state := closedWith(several, &eventv1.QuestionResult{
			Answered: 30, Counts: optionCounts(16, test.ofUsers+test.ofStaff),
			Constituencies: []*eventv1.ConstituencyResult{
				{Constituency: "professional", Answered: 15, Counts: optionCounts(8, test.ofStaff)},
				{Constituency: "user", Answered: 15, Counts: optionCounts(8, test.ofUsers)},
			},
		})
		if got := state.Results()[0].Constituencies; len(got) != test.sides {
			t.Errorf("%s: got the sides %v, want %d", name, got, test.sides)
		}
	}
}
