package decisions

import (
	"encoding/json"
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/formats/doc/doctest"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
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

func TestRewordingWarnsOnlyAPublicGroup(t *testing.T) {
	decision := &apiv1.DecisionView{Id: "g:s:d", Phase: apiv1.DecisionPhase_DECISION_PHASE_POSED}
	leader := forms.Viewer{Leads: true, NewCommandID: func() string { return "id" }}
	for _, isPublic := range []bool{true, false} {
		page := changePage("en", leader, decision, &apiv1.InitiativeView{Public: isPublic})
		if hint := page.Forms[0].Text.Hint; strings.Contains(hint, "This group is public") != isPublic {
			t.Errorf("public = %t: the hint is %q", isPublic, hint)
		}
	}
}
