package minutes

import (
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/internal/doctest"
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
	text := doctest.Markdown(t, buildMinutes("it", input))

	doctest.WantTexts(t, "page", text,
		"Quando? – Più scelta: Mattina (8 su 14)", "Dove? – Più scelta: Qui\n", "Con chi? – Hanno risposto meno di 5",
		"Ne facciamo una parte. Apriamo da maggio",
	)

	source.Reply.At = timestamppb.New(end.Add(time.Minute))
	if text := doctest.Markdown(t, buildMinutes("it", input)); strings.Contains(text, "Apriamo da maggio") {
		t.Error("a later reply changes the minutes")
	}

	source.ClosesAt = source.Reply.At
	if text := doctest.Markdown(t, buildMinutes("it", input)); strings.Contains(text, "Domande sugli orari") {
		t.Error("a later result changes the minutes")
	}

	source.ClosesAt = timestamppb.New(end.Add(-time.Hour))
	source.Phase = apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN

	if text := doctest.Markdown(t, buildMinutes("it", input)); strings.Contains(text, "Mattina") {
		t.Error("the minutes show answers before the close")
	}

	source.Item = "csm:another"
	if text := doctest.Markdown(t, buildMinutes("it", input)); strings.Contains(text, "Domande sugli orari") {
		t.Error("the questions appear on another item")
	}

	item.Sources = []*apiv1.ItemSource{{Questionnaire: source.Id}, {
		Session: "csm:f1", FocusGroup: true, Title: "I familiari",
	}}
	text = doctest.Markdown(t, buildMinutes("it", input))
	if !strings.Contains(text, "Domande sugli orari") || !strings.Contains(text, "I familiari") {
		t.Errorf("the minutes lack sources that were linked to the item:\n%s", text)
	}
}
