package decisions

import (
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/site/forms"
)

func TestCancelledVoteExplainsWhyAndLinksRepeat(t *testing.T) {
	t.Parallel()

	decision := &apiv1.DecisionView{
		Id: "i:s:d", Question: "Una panca?", Phase: apiv1.DecisionPhase_DECISION_PHASE_CANCELLED,
		CancelledBecause: "Domanda sbagliata.",
	}
	decision.Electors = []*eventv1.Elector{{Participant: "a", Standing: eventv1.Standing_STANDING_BINDING_VOTE}}

	input := ballotInput(decision, &apiv1.OwnBallot{Participant: "a"})
	doctest.Want(t, "status", ballotPage("it", input).BallotForms[0].Status, "La votazione è stata annullata e non ha deciso nulla.")

	for _, replacementID := range []string{"", "i:s:e"} {
		input.ReplacementID = replacementID
		ballot, recorded := ballotPage("it", input), doctest.Markdown(t, recordedBallotsPage("it", input))
		doctest.WantTexts(t, "the ballot", ballot.Deadline, "Votazione annullata: Domanda sbagliata.")
		doctest.WantTexts(t, "the page of what is recorded", recorded, "Votazione annullata: Domanda sbagliata.")
		doctest.WantNoTexts(t, "the page of what is recorded", recorded, "Il voto è registrato")
		doctest.Want(t, "the ballot links to the repeated vote", len(ballot.ReplacementLink) > 0, replacementID != "")

		page := doctest.HTML(t, "it", Decision("it", Input{
			Workspace: "w", Decision: decision, Initiative: input.Initiative, Me: "a", ReplacementID: replacementID,
		}))
		doctest.WantTexts(t, "the decision", page, "Votazione annullata: Domanda sbagliata.")
		doctest.WantNoTexts(t, "the decision", page, "Nessun voto")
		doctest.Want(t, "the decision links to it", strings.Contains(page, "Puoi votare di nuovo"), replacementID != "")
	}
}

func TestRepeatedQuestionExplainsTheChange(t *testing.T) {
	t.Parallel()

	decision := &apiv1.DecisionView{Id: "i:s:d", Question: "Aperto fino alle sei?", Proposal: "Aperto fino alle due?",
		Phase: apiv1.DecisionPhase_DECISION_PHASE_OPEN, ConsentRound: 2,
		AmendedInRound: true,
		Summary:        &feedv1.Summary{Wording: "Aperto fino alle due?", Amended: true, Label: "voting"},
		OpenedAt:       &timestamppb.Timestamp{Seconds: 1},
		Amendments:     []*apiv1.AmendmentView{{Text: "Aperto fino alle due?", At: &timestamppb.Timestamp{Seconds: 2}}},
		AskedAgain: &apiv1.AskedAgainView{
			Before: "Aperto fino alle sei?", Removed: "sei?", Added: "due?",
			Objections: []*apiv1.ObjectionView{{By: "b", Reason: "Mancano le chiavi."}},
		}}

	input := ballotInput(decision, &apiv1.OwnBallot{Participant: "a", Open: true})
	explanation := []string{
		"Il testo è cambiato", "Bruno aveva un'obiezione.", "Mancano le chiavi.", "Prima c'era scritto:", "sei?",
		"Adesso c'è scritto:", "due?",
	}

	doctest.Want(t, "question of the ballot", ballotPage("it", input).Question, "Aperto fino alle due?")

	decision.Charter = &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT}}
	doctest.WantTexts(t, "the form", doctest.HTML(t, "it", ballotPage("it", input)), `name="consent" value="2"`)
	doctest.Want(t, "round in the field 2", parseConsentRound("2"), 2)
	doctest.Want(t, "round in the field yes", parseConsentRound("yes"), 0)

	text := ""
	for _, piece := range slices.Concat(ballotPage("it", input).NewRoundNotes...) {
		text += piece.Text
	}

	doctest.WantTexts(t, "the ballot", text, explanation...)
	doctest.WantTexts(t, "the decision", pageText(
		t, Decision("it", Input{Workspace: "w", Decision: decision, Initiative: input.Initiative, Me: "a"}),
	), explanation...)

	// The text changes once more, and the next round has not begun.
	decision.Reworded, input.OwnBallots[0].Choice = true, eventv1.Choice_CHOICE_FOR
	form := ballotPage("it", input).BallotForms[0]
	doctest.Want(t, "a ballot about the earlier text is open", form.Open, false)
	doctest.Want(t, "its status", form.Status, "Il testo è cambiato. Tra poco si chiede di nuovo a tutti.")
}

func TestCorrectedBallotIsAnonymousOnPublicPages(t *testing.T) {
	t.Parallel()

	corrected := []*apiv1.CorrectedBallotView{{Participant: "a", Counted: eventv1.Choice_CHOICE_AGAINST,
		Choice: eventv1.Choice_CHOICE_FOR, Agreed: []string{"b"},
		OutcomeBefore: eventv1.Outcome_OUTCOME_REJECTED, Outcome: eventv1.Outcome_OUTCOME_ADOPTED,
		TallyBefore: &eventv1.Tally{For: 2, Against: 3}, Tally: &eventv1.Tally{For: 3, Against: 2},
		At: &timestamppb.Timestamp{Seconds: 1772726400}}}
	decision := &apiv1.DecisionView{
		Id: "i:s:d", Question: "Una panca?", Phase: apiv1.DecisionPhase_DECISION_PHASE_CLOSED, CorrectedBallots: corrected,
	}
	input := Input{Workspace: "w", Decision: decision, Initiative: ballotInput(decision).Initiative, Me: "a"}
	doctest.WantTexts(
		t, "the decision", pageText(t, Decision("it", input)), "Ada aveva votato «A favore», non «Contro».",
		"Conto di prima: Respinta. Favorevoli 2, contrari 3", "Conto giusto: Approvata. Favorevoli 3, contrari 2",
		"Hanno confermato: Bruno.",
	)

	input.Public = true
	page := pageText(t, Decision("it", input))
	doctest.WantTexts(t, "public page", page, "Un voto è stato corretto")
	doctest.WantNoTexts(t, "public page", page, "Ada", "Conto di prima")
}

func TestBallotClaimFormsWithoutJavaScript(t *testing.T) {
	t.Parallel()

	decision := &apiv1.DecisionView{Id: "i:s:d", Question: "Una panca?", Phase: apiv1.DecisionPhase_DECISION_PHASE_CLOSED,
		Ballots: []*eventv1.BallotCast{{Participant: "a", Choice: eventv1.Choice_CHOICE_AGAINST}, {
			Participant: "b", Choice: eventv1.Choice_CHOICE_FOR,
		}}}
	group := ballotInput(decision).Initiative

	offered := func(me string) (acts string) {
		reader := forms.Viewer{Workspace: "w", Me: me, NewCommandID: func() string { return "id" }}
		for _, form := range changePage("it", reader, decision, group).Forms {
			acts += form.Act + " " + form.Subject + ", "
		}
		return acts
	}

	doctest.WantTexts(t, "acts of the voter", offered("a"), "claim for", "claim abstain", "contest ")
	decision.OpenDisputes = []*apiv1.OpenDisputeView{{By: "a", Ballot: &apiv1.BallotClaimView{
		Counted: eventv1.Choice_CHOICE_AGAINST, Choice: eventv1.Choice_CHOICE_FOR, Asked: []string{"b"},
	}}}
	doctest.WantTexts(t, "acts of a witness", offered("b"), "claim-right a", "claim-wrong a")
	doctest.WantNoTexts(t, "acts of the voter", offered("a"), "claim-right")
}
