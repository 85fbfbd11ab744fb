package membership

import (
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestUnansweredWordsAreNotRefused(t *testing.T) {
	t.Parallel()

	for isUnasked, want := range map[bool]string{false: "No, nor what they say", true: "Answered only in part: ask again"} {
		member := &apiv1.ParticipantView{
			ConsentSources: map[string]*apiv1.AnswerSource{"name_in_minutes": {Own: true}},
			Consents:       []*eventv1.ConsentStated{{Consent: "name_in_minutes"}, {Consent: "words_in_minutes", Unasked: isUnasked}},
		}

		if got := minutesQuestion.answerText("en", member); got != want {
			t.Errorf("words unasked = %t: the answer reads %q, want %q", isUnasked, got, want)
		}
	}
}
