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

	d := &apiv1.DecisionView{
		Id: "i:s:d", Question: "Una panca?", Phase: apiv1.DecisionPhase_DECISION_PHASE_CANCELLED,
		CancelledBecause: "Domanda sbagliata.",
	}
	d.Electors = []*eventv1.Elector{{Participant: "a", Standing: eventv1.Standing_STANDING_BINDING_VOTE}}

	in := ballot(d, &apiv1.OwnBallot{Participant: "a"})
	if s := ballotPage("it", in).Slips[0]; s.Status != "Il voto è stato annullato e non ha deciso nulla." {
		t.Errorf("a person who may have voted reads %q", s.Status)
	}

	for _, again := range []string{"", "i:s:e"} {
		in.RepeatID = again
		b, recorded := ballotPage("it", in), doctest.Markdown(t, recordedPage("it", in))
		doctest.WantTexts(t, "the ballot", b.Deadline, "Voto annullato: Domanda sbagliata.")
		doctest.WantTexts(t, "the page of what is recorded", recorded, "Voto annullato: Domanda sbagliata.")

		if strings.Contains(recorded, "Il voto è registrato") {
			t.Error("a page still says that the vote is recorded")
		}

		decision := doctest.HTML(
			t, "it",
			Decision("it", Input{
				Workspace: "w", Decision: d, Initiative: in.Initiative, Me: "a", RepeatID: again,
			}),
		)

		doctest.WantTexts(t, "the decision", decision, "Voto annullato: Domanda sbagliata.")
		if strings.Contains(decision, "Nessun voto") {
			t.Error("the decision says that nobody voted")
		}
		if can := strings.Contains(decision, "Puoi votare di nuovo"); can != (again != "") || (len(b.Repeat) > 0) != can {
			t.Errorf("with %q as the next vote it says that one can vote again: %v", again, can)
		}
	}
}

func TestRepeatedQuestionExplainsTheChange(t *testing.T) {
	t.Parallel()

	d := &apiv1.DecisionView{Id: "i:s:d", Question: "Aperto fino alle sei?", Proposal: "Aperto fino alle due?",
		Phase: apiv1.DecisionPhase_DECISION_PHASE_OPEN, ConsentRound: 2,
		OpenedAt:   &timestamppb.Timestamp{Seconds: 1},
		Amendments: []*apiv1.AmendmentView{{Text: "Aperto fino alle due?", At: &timestamppb.Timestamp{Seconds: 2}}},
		AskedAgain: &apiv1.AskedAgainView{
			Before: "Aperto fino alle sei?", Removed: "sei?", Added: "due?",
			Objections: []*apiv1.ObjectionView{{By: "b", Reason: "Mancano le chiavi."}},
		}}

	in := ballot(d, &apiv1.OwnBallot{Participant: "a", Open: true})
	why := []string{
		"Il testo è cambiato", "Bruno aveva un'obiezione.", "Mancano le chiavi.", "Prima c'era scritto:", "sei?",
		"Adesso c'è scritto:", "due?",
	}

	if b := ballotPage("it", in); b.Question != "Aperto fino alle due?" {
		t.Errorf("the ballot still asks %q", b.Question)
	}

	d.Charter = &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT}}
	var form bytes.Buffer
	if err := ballotPage("it", in).Render(&form, doc.Frame{Lang: "it", Here: &url.URL{Path: "/here"}}); err != nil {
		t.Fatal(err)
	}

	if !strings.Contains(form.String(), `name="consent" value="2"`) || parseConsentRound("2") != 2 ||
		parseConsentRound("yes") != 0 {
		t.Errorf("the form does not state its round: %s", form.String())
	}

	said := ""
	for _, l := range ballotPage("it", in).Changes {
		for _, p := range l {
			said += p.Text
		}
	}

	doctest.WantTexts(t, "the ballot", said, why...)
	doctest.WantTexts(t, "the decision", doctest.Markdown(
		t, Decision("it", Input{Workspace: "w", Decision: d, Initiative: in.Initiative, Me: "a"}),
	), why...)

	// The text changes once more, and the next round has not begun.
	d.Reworded, in.Own[0].Choice = true, eventv1.Choice_CHOICE_FOR
	if s := ballotPage("it", in).Slips[0]; s.Open ||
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
	in := Input{Workspace: "w", Decision: d, Initiative: ballot(d).Initiative, Me: "a"}
	doctest.WantTexts(
		t, "the decision", doctest.Markdown(t, Decision("it", in)), "Ada aveva votato «A favore», non «Contro».",
		"Conto di prima: Respinta. A favore 2, contro 3", "Conto giusto: Approvata. A favore 3, contro 2",
		"Hanno confermato: Bruno.",
	)

	in.Public = true
	if page := doctest.Markdown(t, Decision("it", in)); strings.Contains(page, "Ada") ||
		strings.Contains(page, "Conto di prima") || !strings.Contains(page, "Un voto è stato corretto") {
		t.Errorf("anybody reads:\n%s", page)
	}
}

func TestBallotClaimFormsWithoutJavaScript(t *testing.T) {
	t.Parallel()

	d := &apiv1.DecisionView{Id: "i:s:d", Question: "Una panca?", Phase: apiv1.DecisionPhase_DECISION_PHASE_CLOSED,
		Ballots: []*eventv1.BallotCast{{Participant: "a", Choice: eventv1.Choice_CHOICE_AGAINST}, {
			Participant: "b", Choice: eventv1.Choice_CHOICE_FOR,
		}}}
	home := ballot(d).Initiative

	asks := func(me string) (does []string) {
		for _, f := range actsPage("it", forms.Reader{Workspace: "w", Me: me, NewCommandID: func() string {
			return "id"
		}}, d, home).Forms {
			does = append(does, f.Act+" "+f.Subject)
		}
		return does
	}

	doctest.WantTexts(t, "the form of the voter", strings.Join(asks("a"), ", "), "claim for", "claim abstain", "contest ")
	d.OpenDisputes = []*apiv1.OpenDisputeView{{By: "a", Ballot: &apiv1.BallotClaimView{
		Counted: eventv1.Choice_CHOICE_AGAINST, Choice: eventv1.Choice_CHOICE_FOR, Asked: []string{"b"},
	}}}
	doctest.WantTexts(t, "the form of who was there", strings.Join(asks("b"), ", "), "claim-right a", "claim-wrong a")

	if got := strings.Join(asks("a"), ", "); strings.Contains(got, "claim-right") {
		t.Errorf("the voter confirms their own ballot: %s", got)
	}
}
