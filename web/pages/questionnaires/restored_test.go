package questionnaires

import (
	"slices"
	"strings"
	"testing"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestStateNotes_SayWhatARestoreDid(t *testing.T) {
	t.Parallel()
	loc := doc.Locale("it")
	for key, view := range map[string]*apiv1.QuestionnaireView{
		"page/ask-restore-closed": {Phase: apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED, ClosedByRestore: true},
		"page/ask-restore-cancelled": {
			Phase: apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CANCELLED, KeyLost: true, MayHaveResult: true,
		},
	} {
		if got := StateNotes(loc, view); !slices.Contains(got, loc.Say(key)) {
			t.Errorf("StateNotes(%v) = %q, want %s among them", view, got, key)
		}
	}
}

func TestPrivacyNotes_SayWhetherBackupsHoldAnswers(t *testing.T) {
	t.Parallel()
	loc := doc.Locale("it")
	for _, want := range []bool{true, false} {
		view := &apiv1.QuestionnaireView{
			Anonymity: eventv1.Anonymity_ANONYMITY_TOTALS, Questions: []*apiv1.QuestionView{{}}, AnswersInBackups: want,
		}
		if got := slices.Contains(privacyNotes(loc, nil, view, 0), loc.Say("page/ask-in-backups")); got != want {
			t.Errorf("the form names the backups = %t, want %t", got, want)
		}
	}
}

func TestConstituencyResults_CallNoLostSideUndeclared(t *testing.T) {
	t.Parallel()
	question := &apiv1.QuestionView{
		Kind: eventv1.QuestionKind_QUESTION_KIND_NUMBER, Constituencies: []*eventv1.ConstituencyResult{{Answered: 14}},
	}
	for want, isRestored := range map[string]bool{"Parte non dichiarata (14)": false, "Parte non nota dopo il ripristino (14)": true} {
		got := constituencyResults(doc.Locale("it"), &apiv1.QuestionnaireView{ClosedByRestore: isRestored}, question)
		if !strings.HasPrefix(got[0], want) {
			t.Errorf("constituencyResults = %q, want %q", got, want)
		}
	}
}
