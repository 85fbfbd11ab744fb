package decisions

import (
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestDecisionPageShowsCorrectionsAndInquiries(t *testing.T) {
	t.Parallel()

	instant := &timestamppb.Timestamp{Seconds: 1772726400}
	decision := &apiv1.DecisionView{
		Id: "i:s:d", Question: "Una panca?", Phase: apiv1.DecisionPhase_DECISION_PHASE_CLOSED, Corrections: 2,
		RecordCorrections: []*apiv1.CorrectionView{{
			RecordedAt: instant, By: "a", Reason: "Il verbale era incompleto.", RuleChanged: true,
			RuleAfter: &eventv1.Rule{
				Method:    eventv1.Method_METHOD_MAJORITY,
				Threshold: &eventv1.Threshold{Of: &eventv1.Threshold_Votes{Votes: 14}},
			},
			TallyBefore: &eventv1.Tally{For: 3, Against: 4}, TallyAfter: &eventv1.Tally{For: 6, Against: 1},
		}, {RecordedAt: instant, Capacity: eventv1.Capacity_CAPACITY_IMPORT, QuestionBefore: "Panca?",
			QuestionAfter: "Una panca?", WithoutReason: true}, {
			RecordedAt: instant, By: "a", RatificationBefore: eventv1.Ratification_RATIFICATION_MERIT,
			RatificationAfter: eventv1.Ratification_RATIFICATION_NONE,
		}},
		Inquiries: []*apiv1.InquiryView{
			{Number: 1, Text: "Chi mancava?", AskedAt: instant, Answer: "Due persone.", AnsweredAt: instant},
			{Number: 2, Text: "Perché di sera?", AskedAt: instant},
		},
	}

	input := Input{Workspace: "w", Decision: decision, Initiative: ballotInput(decision).Initiative}
	for lang, sentences := range map[doc.Locale][]string{
		"it": {
			"Il verbale era incompleto.", "14", "importando un verbale", "Nessun motivo indicato.",
			"Panca?",
			"Motivo: Il testo è stato cancellato.", "Chi mancava?", "Due persone.", "Perché di sera?", "Aspetta una risposta.",
			"La direzione decide sul contenuto", "Nessuno da fuori ha l",
		},
		"en":          {"No reason was given.", "The count was corrected.", "Waiting for an answer."},
		"it-x-facile": {"Non si sa perché."},
	} {
		doctest.WantTexts(t, string(lang), doctest.HTML(t, lang, Decision(lang, input)), sentences...)
	}

	doctest.WantNoTexts(t, "former totals", doctest.HTML(t, "it", Decision("it", input)), newBuilder("it", input).tallyText(decision.RecordCorrections[0].TallyBefore))

	input.Public = true
	public := doctest.HTML(t, "it", Decision("it", input))
	doctest.WantNoTexts(t, "page", public, "Il verbale era incompleto.", "Chi mancava?", "Due persone.")
}
