package decisions

import (
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/internal/doctest"
)

func ballot(d *apiv1.DecisionView, own ...*apiv1.OwnBallot) BallotInput {
	for _, o := range own {
		o.Decision = d.Id
	}
	return BallotInput{Workspace: "w", Decision: d, Me: "a", Own: own,
		NewCommandID: func() string { return "01980000-0000-7000-8000-000000000000" },
		Initiative: &apiv1.InitiativeView{Participants: []*apiv1.ParticipantView{
			{Participant: "a", Ref: "u1", Name: "Ada"}, {Participant: "b", Ref: "u2", Name: "Bruno"},
		}}}
}

func TestBallotNamesChoicesByTheRule(t *testing.T) {
	t.Parallel()

	decision := &apiv1.DecisionView{
		Id: "i:s:d", Question: "Si?", Phase: apiv1.DecisionPhase_DECISION_PHASE_OPEN,
		Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT}},
	}
	b := ballotPage(
		"it",
		ballot(decision, &apiv1.OwnBallot{Participant: "a", Open: true}, &apiv1.OwnBallot{
			Participant: "b", Open: true, Choice: eventv1.Choice_CHOICE_AGAINST,
		}),
	)
	if len(b.Slips) != 2 || b.Slips[0].Choices[1].Text != "Obiezione motivata" || b.Slips[0].Choices[1].Hint == "" {
		t.Fatalf("%+v", b.Slips)
	}
	if b.Slips[1].Title != "Il voto di Bruno, per delega" || !b.Slips[1].Choices[1].Chosen ||
		b.Slips[1].Status != "È registrato: Obiezione motivata." {
		t.Errorf("the slip of the proxy: %+v", b.Slips[1])
	}

	decision.Charter.Rule.Method = eventv1.Method_METHOD_MAJORITY
	if b := ballotPage("en", ballot(decision, &apiv1.OwnBallot{Participant: "a", Open: true})); b.Slips[0].Choices[0].Text != "For" || b.Slips[0].Choices[0].Hint != "" {
		t.Errorf("%+v", b.Slips[0])
	}

	decision.Phase = apiv1.DecisionPhase_DECISION_PHASE_CLOSED
	if b := ballotPage("en", ballot(decision, &apiv1.OwnBallot{Participant: "a"})); b.Slips[0].Open ||
		b.Slips[0].Status != "Voting is closed and this vote was not cast." {
		t.Errorf("%+v", b.Slips[0])
	}
}

func TestRecordedPageDistinguishesMissingBallots(t *testing.T) {
	t.Parallel()
	d := &apiv1.DecisionView{Id: "i:s:d", Phase: apiv1.DecisionPhase_DECISION_PHASE_OPEN}
	none := recordedPage("en", ballot(d, &apiv1.OwnBallot{Participant: "a", Open: true}))
	document := recordedPage(
		"en", ballot(d, &apiv1.OwnBallot{Participant: "a", Open: true, Choice: eventv1.Choice_CHOICE_FOR}),
	)
	if none.Title[0].Text != "No vote is recorded" || document.Title[0].Text != "The vote is recorded" {
		t.Error(none.Title, document.Title)
	}
}

func TestRecordedPageShowsItsTime(t *testing.T) {
	t.Parallel()
	d := &apiv1.DecisionView{Id: "i:s:d", Question: "Una panca?", Phase: apiv1.DecisionPhase_DECISION_PHASE_OPEN}
	input := ballot(d, &apiv1.OwnBallot{Participant: "a", Open: true, Choice: eventv1.Choice_CHOICE_FOR})
	input.Now = &timestamppb.Timestamp{Seconds: 1772726400}
	page := doctest.HTML(t, "it", recordedPage("it", input))
	doctest.WantTexts(t, "the page", page, "Così è alle 17:00.", "Guarda come sta adesso", "data-renews", "/pages.js")
}
