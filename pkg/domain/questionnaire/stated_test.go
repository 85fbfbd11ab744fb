package questionnaire_test

import (
	"testing"

	"tavolo/pkg/domain/questionnaire"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A client may send exact counts. The record gets only what exposes no respondent.
func TestNewStated_RecordsOnlyReleasedTotals(t *testing.T) {
	t.Parallel()

	scale := &commandv1.NewQuestion{
		Kind: eventv1.QuestionKind_QUESTION_KIND_SCALE,
		Text: &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: &eventv1.Sealed{}}},
	}

	total := func(question string, low, high uint32) *eventv1.QuestionResult {
		return &eventv1.QuestionResult{Question: question, Answered: low + high, Counts: []*eventv1.OptionCount{
			{Option: "1", People: low}, {Option: "5", People: high}, {Option: "Ada Rossi"},
		}}
	}

	stated, err := questionnaire.NewStated(&commandv1.NewSource{
		Questions: []*commandv1.NewQuestion{scale, scale, scale},
		Results:   []*eventv1.QuestionResult{total("q1", 1, 3), total("q2", 1, 7), total("q3", 2, 8), total("Ada Rossi", 5, 5)},
	})
	if err != nil || len(stated.Results) != 2 {
		t.Fatalf("NewStated = %v, %v; want two results", stated, err)
	}

	if r := stated.Results[0]; r.Question != "q2" || r.AlmostAll != "5" || r.Counts != nil {
		t.Errorf("seven of eight: got %v, want q2 with almost all at 5 and no counts", r)
	}
	if r := stated.Results[1]; len(r.Counts) != 5 || r.Counts[0].People != 2 || r.Counts[4].People != 8 {
		t.Errorf("eight of ten: got %v, want the exact counts 2 and 8", r)
	}
}
