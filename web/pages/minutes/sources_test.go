package minutes

import (
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Minutes leave the group, so they name the answer that most people chose, and a number only if five people chose it
// and five did not.
func TestMinutes_ShowResultsOnTheItemTheyWereFor(t *testing.T) {
	t.Parallel()

	option := func(title string, people uint32) *apiv1.OptionResult {
		return &apiv1.OptionResult{Title: title, People: people}
	}

	input := demoInput(t)
	item := input.Session.Items[0]

	question := func(text string, answered uint32, options ...*apiv1.OptionResult) *apiv1.QuestionView {
		return &apiv1.QuestionView{
			Text: text, Kind: eventv1.QuestionKind_QUESTION_KIND_ONE, Answered: answered, Options: options,
		}
	}

	source := &apiv1.QuestionnaireView{
		Id: "csm:q1", Title: "Domande sugli orari", Item: item.Id, Phase: apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED,
		Anonymity: eventv1.Anonymity_ANONYMITY_TOTALS, Answered: 14,
		Questions: []*apiv1.QuestionView{
			question("Quando?", 14, option("Mattina", 8), option("Sera", 6)),
			question("Dove?", 6, option("Qui", 4), option("Altrove", 2)),
			question("Con chi?", 4, option("Tutti", 3), option("Pochi", 1)),
		},
		Reply: &apiv1.ReplyView{Reply: eventv1.AnswerReply_ANSWER_REPLY_PARTLY, Text: "Apriamo da maggio"},
	}

	end := input.Session.Session.ClosedAt.AsTime()
	source.ClosesAt, source.Reply.At = timestamppb.New(end.Add(-time.Hour)), timestamppb.New(end.Add(-time.Minute))
	input.Sources = []*apiv1.QuestionnaireView{source}
	minutes := func() string { return doctest.Markdown(t, buildMinutes("it", input)) }

	doctest.WantTexts(t, "minutes", minutes(),
		"Quando? – Più scelta: Mattina (8 su 14)", "Dove? – Più scelta: Qui\n", "Con chi? – Hanno risposto meno di 5",
		"Ne facciamo una parte. Apriamo da maggio",
	)

	source.Reply.At = timestamppb.New(end.Add(time.Minute))
	doctest.WantNoTexts(t, "minutes after a later reply", minutes(), "Apriamo da maggio")

	source.ClosesAt = source.Reply.At
	doctest.WantNoTexts(t, "minutes after a later result", minutes(), "Domande sugli orari")

	source.ClosesAt = timestamppb.New(end.Add(-time.Hour))
	source.Phase = apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN
	doctest.WantNoTexts(t, "minutes before the close", minutes(), "Mattina")

	source.Item = "csm:another"
	doctest.WantNoTexts(t, "minutes without the item", minutes(), "Domande sugli orari")

	item.Sources = []*apiv1.ItemSource{
		{Questionnaire: source.Id}, {Session: "csm:f1", FocusGroup: true, Title: "I familiari"},
	}
	doctest.WantTexts(t, "minutes with linked sources", minutes(), "Domande sugli orari", "I familiari")
}
