package access

import (
	"fmt"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func readAsEvaluator(q *apiv1.QuestionnaireView) {
	evaluator.RedactQuestionnaires(&apiv1.ListQuestionnairesResponse{Questionnaires: []*apiv1.QuestionnaireView{q}})
}

func TestEvaluatorsReadNoSmallCountsOfAnswers(t *testing.T) {
	t.Parallel()

	const one, several = eventv1.QuestionKind_QUESTION_KIND_ONE, eventv1.QuestionKind_QUESTION_KIND_SEVERAL
	for _, c := range []struct {
		kind                eventv1.QuestionKind
		answered, threshold uint32
		organisation        string
		counts              []uint32
		want                string
	}{
		{one, 35, 0, "", []uint32{20, 15}, "20 15"},
		{one, 51, 0, "", []uint32{14, 4, 6, 22, 5}, "14 – – 22 5"},
		{one, 12, 0, "", []uint32{11, 1}, "– –"},
		{one, 35, 16, "", []uint32{20, 15}, "– –"},
		{several, 20, 0, "", []uint32{18, 10, 3}, "– 10 –"},
		{one, 12, 0, "DSM Bari", []uint32{11, 1}, "11 1"},
	} {
		x := &apiv1.QuestionView{Kind: c.kind, Answered: c.answered, Telling: eventv1.AnswerTelling_ANSWER_TELLING_COUNTS}
		for _, people := range c.counts {
			x.Options = append(x.Options, &apiv1.OptionResult{People: people})
		}

		readAsEvaluator(&apiv1.QuestionnaireView{
			SmallCells: c.threshold, Questions: []*apiv1.QuestionView{x},
			Recipients: []*apiv1.RecipientView{{Organisation: c.organisation}},
		})

		var got []string
		for _, o := range x.Options {
			if got = append(got, fmt.Sprint(o.People)); o.Bound == eventv1.CountBound_COUNT_BOUND_HIDDEN && o.People == 0 {
				got[len(got)-1] = "–"
			}
		}

		if strings.Join(got, " ") != c.want {
			t.Errorf("evaluator reads the counts %v as %v, want %s", c.counts, got, c.want)
		}
	}
}

func TestEvaluatorsReadNoTextsOrAnswersWithNames(t *testing.T) {
	t.Parallel()

	for _, anonymity := range []eventv1.Anonymity{eventv1.Anonymity_ANONYMITY_NAMED, eventv1.Anonymity_ANONYMITY_TOTALS} {
		q := &apiv1.QuestionnaireView{}
		fill(q.ProtoReflect(), 3)
		q.Anonymity, q.Phase, q.Recipients[0].Organisation = anonymity, apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN, ""

		x := q.Questions[0]
		if x.Answered, x.Options[0].People = 77, 77; anonymity != eventv1.Anonymity_ANONYMITY_NAMED {
			x.Options[0].ChosenBy = nil
		}

		readAsEvaluator(q)
		read := protojson.Format(q)
		for _, field := range []string{"texts", "authors", "chosen_by", "respondent", "link", "cancelled_because"} {
			if strings.Contains(read, `"words in `+field+`"`) {
				t.Errorf("%v: evaluator reads the field %s, want it cleared", anonymity, field)
			}
		}

		if strings.Contains(read, "77") == (anonymity == eventv1.Anonymity_ANONYMITY_NAMED) {
			t.Errorf("%v: evaluator reads %s, want the count 77 only of answers without names", anonymity, read)
		}
	}
}
