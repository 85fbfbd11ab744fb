package decisions

import (
	"bytes"
	"net/url"
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/internal/doctest"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

func TestCancelledVoteExplainsWhyAndLinksRepeat(t *testing.T) {
	t.Parallel()

	decision := &apiv1.DecisionView{
		Id: "i:s:d", Question: "Una panca?", Phase: apiv1.DecisionPhase_DECISION_PHASE_CANCELLED,
		CancelledBecause: "Domanda sbagliata.",
	}
	decision.Electors = []*eventv1.Elector{{Participant: "a", Standing: eventv1.Standing_STANDING_BINDING_VOTE}}

	input := ballot(decision, &apiv1.OwnBallot{Participant: "a"})
	if s := ballotPage("it", input).Slips[0]; s.Status != "Il voto è stato annullato e non ha deciso nulla." {
		t.Errorf("a person who may have voted reads %q", s.Status)
	}

	for _, again := range []string{"", "i:s:e"} {
		input.RepeatID = again
		ballot, recorded := ballotPage("it", input), doctest.Markdown(t, recordedPage("it", input))
		doctest.WantTexts(t, "the ballot", ballot.Deadline, "Voto annullato: Domanda sbagliata.")
		doctest.WantTexts(t, "the page of what is recorded", recorded, "Voto annullato: Domanda sbagliata.")

		if strings.Contains(recorded, "Il voto è registrato") {
			t.Error("a page still says that the vote is recorded")
		}

		decision := doctest.HTML(
			t, "it",
			Decision("it", Input{
				Workspace: "w", Decision: decision, Initiative: input.Initiative, Me: "a", RepeatID: again,
			}),
		)

		doctest.WantTexts(t, "the decision", decision, "Voto annullato: Domanda sbagliata.")
		if strings.Contains(decision, "Nessun voto") {
			t.Error("the decision says that nobody voted")
		}
		if can := strings.Contains(decision, "Puoi votare di nuovo"); can != (again != "") ||
			(len(ballot.Repeat) > 0) != can {
			t.Errorf("with %q as the next vote it says that one can vote again: %v", again, can)
		}
	}
}

func TestRepeatedQuestionExplainsTheChange(t *testing.T) {
	t.Parallel()

	decision := &apiv1.DecisionView{Id: "i:s:d", Question: "Aperto fino alle sei?", Proposal: "Aperto fino alle due?",
		Phase: apiv1.DecisionPhase_DECISION_PHASE_OPEN, ConsentRound: 2,
		OpenedAt:   &timestamppb.Timestamp{Seconds: 1},
		Amendments: []*apiv1.AmendmentView{{Text: "Aperto fino alle due?", At: &timestamppb.Timestamp{Seconds: 2}}},
		AskedAgain: &apiv1.AskedAgainView{
			Before: "Aperto fino alle sei?", Removed: "sei?", Added: "due?",
			Objections: []*apiv1.ObjectionView{{By: "b", Reason: "Mancano le chiavi."}},
		}}

	input := ballot(decision, &apiv1.OwnBallot{Participant: "a", Open: true})
	explanation := []string{
		"Il testo è cambiato", "Bruno aveva un'obiezione.", "Mancano le chiavi.", "Prima c'era scritto:", "sei?",
		"Adesso c'è scritto:", "due?",
	}

	if b := ballotPage("it", input); b.Question != "Aperto fino alle due?" {
		t.Errorf("the ballot still asks %q", b.Question)
	}

	decision.Charter = &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT}}
	var form bytes.Buffer
	if err := ballotPage("it", input).Render(&form, doc.Frame{Lang: "it", Here: &url.URL{Path: "/here"}}); err != nil {
		t.Fatal(err)
	}

	if !strings.Contains(form.String(), `name="consent" value="2"`) || parseConsentRound("2") != 2 ||
		parseConsentRound("yes") != 0 {
		t.Errorf("the form does not state its round: %s", form.String())
	}

	text := ""
	for _, l := range ballotPage("it", input).Changes {
		for _, p := range l {
			text += p.Text
		}
	}

	doctest.WantTexts(t, "the ballot", text, explanation...)
	doctest.WantTexts(t, "the decision", doctest.Markdown(
		t, Decision("it", Input{Workspace: "w", Decision: decision, Initiative: input.Initiative, Me: "a"}),
	), explanation...)

	// The text changes once more, and the next round has not begun.
	decision.Reworded, input.Own[0].Choice = true, eventv1.Choice_CHOICE_FOR
	if s := ballotPage("it", input).Slips[0]; s.Open ||
		s.Status != "Il testo è cambiato. Tra poco si chiede di nuovo a tutti." {
		t.Errorf("a ballot about the earlier text: %+v", s)
	}
}

func TestCorrectedBallotIsAnonymousOnPublicPages(t *testing.T) {
	t.Parallel()

	corrected := []*apiv1.CorrectedBallotView{{Participant: "a", Counted: eventv1.Choice_CHOICE_AGAINST,
		Choice: eventv1.Choice_CHOICE_FOR, Agreed: []string{"b"},
		OutcomeBefore: eventv1.Outcome_OUTCOME_REJECTED, Outcome: eventv1.Outcome_OUTCOME_ADOPTED,
		TallyBefore: &eventv1.Tally{For: 2, Against: 3}, Tally: &eventv1.Tally{For: 3, Against: 2},
		At: &timestamppb.Timestamp{Seconds: 1772726400}}}
	d := &apiv1.DecisionView{
		Id: "i:s:d", Question: "Una panca?", Phase: apiv1.DecisionPhase_DECISION_PHASE_CLOSED, CorrectedBallots: corrected,
	}
	input := Input{Workspace: "w", Decision: d, Initiative: ballot(d).Initiative, Me: "a"}
	doctest.WantTexts(
		t, "the decision", doctest.Markdown(t, Decision("it", input)), "Ada aveva votato «A favore», non «Contro».",
		"Conto di prima: Respinta. A favore 2, contro 3", "Conto giusto: Approvata. A favore 3, contro 2",
		"Hanno confermato: Bruno.",
	)

	input.Public = true
	if page := doctest.Markdown(t, Decision("it", input)); strings.Contains(page, "Ada") ||
		strings.Contains(page, "Conto di prima") || !strings.Contains(page, "Un voto è stato corretto") {
		t.Errorf("anybody reads:\n%s", page)
	}
}

func TestBallotClaimFormsWithoutJavaScript(t *testing.T) {
	t.Parallel()

	decision := &apiv1.DecisionView{Id: "i:s:d", Question: "Una panca?", Phase: apiv1.DecisionPhase_DECISION_PHASE_CLOSED,
		Ballots: []*eventv1.BallotCast{{Participant: "a", Choice: eventv1.Choice_CHOICE_AGAINST}, {
			Participant: "b", Choice: eventv1.Choice_CHOICE_FOR,
		}}}
	group := ballot(decision).Initiative

	asks := func(me string) (does []string) {
		for _, f := range actsPage("it", forms.Reader{Workspace: "w", Me: me, NewCommandID: func() string {
			return "id"
		}}, decision, group).Forms {
			does = append(does, f.Act+" "+f.Subject)
		}
		return does
	}

	doctest.WantTexts(t, "the form of the voter", strings.Join(asks("a"), ", "), "claim for", "claim abstain", "contest ")
	decision.OpenDisputes = []*apiv1.OpenDisputeView{{By: "a", Ballot: &apiv1.BallotClaimView{
		Counted: eventv1.Choice_CHOICE_AGAINST, Choice: eventv1.Choice_CHOICE_FOR, Asked: []string{"b"},
	}}}
	doctest.WantTexts(t, "the form of who was there", strings.Join(asks("b"), ", "), "claim-right a", "claim-wrong a")

	if got := strings.Join(asks("a"), ", "); strings.Contains(got, "claim-right") {
		t.Errorf("the voter confirms their own ballot: %s", got)
	}
}
