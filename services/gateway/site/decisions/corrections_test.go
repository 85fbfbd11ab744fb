package decisions

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/internal/doctest"
	"tavolo/services/gateway/site/doc"
)

func TestDecisionPageShowsCorrectionsAndInquiries(t *testing.T) {
	t.Parallel()

	at := &timestamppb.Timestamp{Seconds: 1772726400}
	d := &apiv1.DecisionView{
		Id: "i:s:d", Question: "Una panca?", Phase: apiv1.DecisionPhase_DECISION_PHASE_CLOSED, Corrections: 2,
		RecordCorrections: []*apiv1.CorrectionView{{
			RecordedAt: at, By: "a", Reason: "Il verbale era incompleto.", RuleChanged: true,
			RuleAfter: &eventv1.Rule{
				Method:    eventv1.Method_METHOD_MAJORITY,
				Threshold: &eventv1.Threshold{Of: &eventv1.Threshold_Votes{Votes: 14}},
			},
			TallyBefore: &eventv1.Tally{For: 3, Against: 4}, TallyAfter: &eventv1.Tally{For: 6, Against: 1},
		}, {RecordedAt: at, Capacity: eventv1.Capacity_CAPACITY_IMPORT, QuestionBefore: "Panca?",
			QuestionAfter: "Una panca?", WithoutReason: true}, {
			RecordedAt: at, By: "a", RatificationBefore: eventv1.Ratification_RATIFICATION_MERIT,
			RatificationAfter: eventv1.Ratification_RATIFICATION_NONE,
		}},
		Inquiries: []*apiv1.InquiryView{
			{Number: 1, Text: "Chi mancava?", AskedAt: at, Answer: "Due persone.", AnsweredAt: at},
			{Number: 2, Text: "Perché di sera?", AskedAt: at},
		},
	}

	in := Input{Workspace: "w", Decision: d, Initiative: ballot(d).Initiative}
	for lang, sentences := range map[doc.Locale][]string{
		"it": {
			"Il verbale era incompleto.", "A favore 3", "A favore 6", "14", "importando un verbale", "Nessun motivo indicato.",
			"Panca?",
			"Motivo: Il testo è stato cancellato.", "Chi mancava?", "Due persone.", "Perché di sera?", "Aspetta una risposta.",
			"autorità esterna decide sul contenuto", "Nessuna conferma esterna",
		},
		"en":          {"No reason was given.", "It waits for an answer."},
		"it-x-facile": {"Non si sa perché."},
	} {
		doctest.WantTexts(t, string(lang), doctest.HTML(t, lang, Decision(lang, in)), sentences...)
	}

	in.Public = true
	public := doctest.HTML(t, "it", Decision("it", in))
	for _, text := range []string{"Il verbale era incompleto.", "Chi mancava?", "Due persone."} {
		if strings.Contains(public, text) {
			t.Errorf("the public page says %q", text)
		}
	}
}
