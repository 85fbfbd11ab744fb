package minutes

import (
	"strings"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestFacilitatorReadsWhoNeedsPaperDespiteRefusal(t *testing.T) {
	t.Parallel()

	s := sending{
		Locale: "it", grants: []*apiv1.GrantLine{{Participant: "p1", HasDevice: true}, {Participant: "p3", HasDevice: true}},
		group: &apiv1.InitiativeView{Participants: []*apiv1.ParticipantView{
			{Participant: "p1", Name: "Marta"},
			{Participant: "p2", Name: "Carla Rota"},
			{Participant: "p3", Name: "Carla", MergedInto: "p2"},
			{Participant: "p5", Ref: "t5", Name: "Ilaria", Consents: []*eventv1.ConsentStated{{Consent: "name_in_minutes"}}},
		}},
	}
	if got := s.whoNeedsPaper(); !strings.HasSuffix(got, ": Ilaria.") {
		t.Errorf("who needs paper = %q, want Ilaria alone", got)
	}
}
