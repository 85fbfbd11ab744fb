package group

import (
	"slices"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestFacilitatorReadsWhoNeedsPaperDespiteRefusal(t *testing.T) {
	t.Parallel()

	group := &apiv1.InitiativeView{Participants: []*apiv1.ParticipantView{{
		Participant: "p5", Ref: "t5", Name: "Ilaria", Consents: []*eventv1.ConsentStated{{Consent: "name_in_minutes"}},
	}}}

	if names, _ := (pageState{Locale: "it"}).withoutDevice(group, nil); !slices.Equal(names, []string{"Ilaria"}) {
		t.Errorf("who needs paper = %v, want Ilaria", names)
	}
}
