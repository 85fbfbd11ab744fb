package questionnaires

import (
	"slices"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestStateNotes_NeverCountMoreAnswersThanPeople(t *testing.T) {
	t.Parallel()
	for answered, want := range map[uint32]string{13: "13 of 13 people answered.", 14: "14 people answered."} {
		view := &apiv1.QuestionnaireView{
			Phase: apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN, Anonymity: eventv1.Anonymity_ANONYMITY_NAMED,
			Asked: 13, Answered: answered,
		}
		if got := StateNotes("en", view); !slices.Contains(got, want) {
			t.Errorf("StateNotes with %d answers = %q, want %q among them", answered, got, want)
		}
	}
}
