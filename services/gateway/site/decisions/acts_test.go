package decisions

import (
	"encoding/json"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/testclock"
	"tavolo/pkg/domain/initiative"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/internal/doctest"
	"tavolo/services/gateway/site/forms"
)

// Only a facilitator's view of the group has the others' consents.
func TestFacilitatorReadsTheSettlementThatHeAnswers(t *testing.T) {
	t.Parallel()

	const proposal = "We ask again in May."
	group := &apiv1.InitiativeView{Participants: []*apiv1.ParticipantView{
		{Participant: "giulia", Consents: []*eventv1.ConsentStated{{Consent: initiative.WordsInMinutes}}},
		{Participant: "bruno"},
	}}
	decision := &apiv1.DecisionView{Id: "orari:s:d", OpenDisputes: []*apiv1.OpenDisputeView{
		{By: "bruno", ProposedBy: "giulia", Proposal: proposal, ProposedAt: timestamppb.New(testclock.Now())},
	}}

	bruno := forms.Viewer{Me: "bruno", Facilitates: true, NewCommandID: func() string { return "id" }}
	page, err := json.Marshal(changePage("en", bruno, decision, group))
	if err != nil {
		t.Fatal(err)
	}
	doctest.WantTexts(t, "his forms", string(page), proposal)
}
