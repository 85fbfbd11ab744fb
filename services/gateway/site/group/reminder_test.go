package group

import (
	"strings"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestReminder_SparesImportedPeopleAndEndedGroups(t *testing.T) {
	t.Parallel()

	input := startInput{groupResponse: &apiv1.GroupView{Group: &apiv1.InitiativeView{
		Initiative: &apiv1.InitiativeSummary{},
		Participants: []*apiv1.ParticipantView{
			{Participant: "imported"},
			{Participant: "listed", Consents: []*eventv1.ConsentStated{{Consent: "research", Unasked: true}}},
		},
	}}}
	var state pageState
	state.Locale, state.Facilitates = "en", true
	if got := state.newStartPage(input).Reminder; !strings.HasPrefix(got, "1 person") {
		t.Errorf("reminder = %q, want one about 1 person", got)
	}

	state.hasEnded = true
	if got := state.newStartPage(input).Reminder; got != "" {
		t.Errorf("reminder of an ended group = %q, want none", got)
	}
}
