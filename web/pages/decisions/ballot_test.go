package decisions

import (
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func ballotInput(decision *apiv1.DecisionView, own ...*apiv1.OwnBallot) BallotInput {
	for _, ownBallot := range own {
		ownBallot.Decision = decision.Id
	}
	return BallotInput{Workspace: "w", Decision: decision, Me: "a", OwnBallots: own,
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
	ballotForms := ballotPage("it", ballotInput(decision, &apiv1.OwnBallot{Participant: "a", Open: true},
		&apiv1.OwnBallot{Participant: "b", Open: true, Choice: eventv1.Choice_CHOICE_AGAINST})).BallotForms
	if len(ballotForms) != 2 || ballotForms[0].Choices[1].Text != "Obiezione motivata" || ballotForms[0].Choices[1].Hint == "" {
		t.Fatalf("ballotForms = %+v, want two that offer an objection and explain it", ballotForms)
	}
	doctest.Want(t, "title of the proxy's ballot form", ballotForms[1].Title, "Il voto di Bruno, per delega")
	doctest.Want(t, "status of the proxy's ballot form", ballotForms[1].Status, "È registrato: Obiezione motivata.")
	doctest.Want(t, "the objection is marked", ballotForms[1].Choices[1].Chosen, true)

	decision.Charter.Rule.Method = eventv1.Method_METHOD_MAJORITY
	form := ballotPage("en", ballotInput(decision, &apiv1.OwnBallot{Participant: "a", Open: true})).BallotForms[0]
	doctest.Want(t, "first choice in a majority vote", form.Choices[0], Choice{Value: "for", Text: "For"})

	decision.Phase = apiv1.DecisionPhase_DECISION_PHASE_CLOSED
	form = ballotPage("en", ballotInput(decision, &apiv1.OwnBallot{Participant: "a"})).BallotForms[0]
	doctest.Want(t, "open after the close", form.Open, false)
	doctest.Want(t, "status after the close", form.Status, "Voting has closed, and this vote was not cast.")
}

func TestRecordedPageDistinguishesMissingBallots(t *testing.T) {
	t.Parallel()
	decision := &apiv1.DecisionView{Id: "i:s:d", Phase: apiv1.DecisionPhase_DECISION_PHASE_OPEN}
	for choice, want := range map[eventv1.Choice]string{
		eventv1.Choice_CHOICE_UNSPECIFIED: "No vote is recorded", eventv1.Choice_CHOICE_FOR: "The vote is recorded",
	} {
		page := recordedBallotsPage("en", ballotInput(decision, &apiv1.OwnBallot{Participant: "a", Open: true, Choice: choice}))
		doctest.Want(t, "title after "+choice.String(), page.Title[0].Text, want)
	}
}

func TestRecordedPageShowsItsTime(t *testing.T) {
	t.Parallel()
	decision := &apiv1.DecisionView{Id: "i:s:d", Question: "Una panca?", Phase: apiv1.DecisionPhase_DECISION_PHASE_OPEN}
	input := ballotInput(decision, &apiv1.OwnBallot{Participant: "a", Open: true, Choice: eventv1.Choice_CHOICE_FOR})
	input.Now = &timestamppb.Timestamp{Seconds: 1772726400}
	page := doctest.HTML(t, "it", recordedBallotsPage("it", input))
	doctest.WantTexts(t, "the page", page, "Così è alle 17:00.", "Guarda come sta adesso", "data-renews", "/pages.js")
}
