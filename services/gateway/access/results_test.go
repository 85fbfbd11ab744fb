package access

import (
	"fmt"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func readAsEvaluator(questionnaire *apiv1.QuestionnaireView) {
	list := &apiv1.ListQuestionnairesResponse{Questionnaires: []*apiv1.QuestionnaireView{questionnaire}}
	evaluator.RedactQuestionnaires(list)
}

func TestEvaluatorsReadNoSmallCountsOfAnswers(t *testing.T) {
	t.Parallel()

	const one, several = eventv1.QuestionKind_QUESTION_KIND_ONE, eventv1.QuestionKind_QUESTION_KIND_SEVERAL
	for _, test := range []struct {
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
		question := &apiv1.QuestionView{
			Kind: test.kind, Answered: test.answered, Telling: eventv1.AnswerTelling_ANSWER_TELLING_COUNTS,
		}
		for _, people := range test.counts {
			question.Options = append(question.Options, &apiv1.OptionResult{People: people})
		}

		readAsEvaluator(&apiv1.QuestionnaireView{
			SmallCells: test.threshold, Questions: []*apiv1.QuestionView{question},
			Recipients: []*apiv1.RecipientView{{Organisation: test.organisation}},
		})

		var got []string
		for _, option := range question.Options {
			got = append(got, fmt.Sprint(option.People))
			if option.Bound == eventv1.CountBound_COUNT_BOUND_HIDDEN && option.People == 0 {
				got[len(got)-1] = "–"
			}
		}

		if strings.Join(got, " ") != test.want {
			t.Errorf("evaluator reads the counts %v as %v, want %s", test.counts, got, test.want)
		}
	}
}

func TestEvaluatorsReadNoTextsOrAnswersWithNames(t *testing.T) {
	t.Parallel()

	for _, anonymity := range []eventv1.Anonymity{eventv1.Anonymity_ANONYMITY_NAMED, eventv1.Anonymity_ANONYMITY_TOTALS} {
		questionnaire := &apiv1.QuestionnaireView{}
		fill(questionnaire.ProtoReflect(), 3)
		questionnaire.Anonymity, questionnaire.Phase = anonymity, apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN
		questionnaire.Recipients[0].Organisation = ""

		question := questionnaire.Questions[0]
		question.Answered, question.Options[0].People = 77, 77
		if anonymity != eventv1.Anonymity_ANONYMITY_NAMED {
			question.Options[0].ChosenBy = nil
		}

		readAsEvaluator(questionnaire)
		visible := protojson.Format(questionnaire)
		for _, field := range []string{"texts", "authors", "chosen_by", "respondent", "link", "cancelled_because"} {
			if strings.Contains(visible, `"words in `+field+`"`) {
				t.Errorf("%v: evaluator reads the field %s, want it cleared", anonymity, field)
			}
		}

		if strings.Contains(visible, "77") == (anonymity == eventv1.Anonymity_ANONYMITY_NAMED) {
			t.Errorf("%v: evaluator reads %s, want the count 77 only of answers without names", anonymity, visible)
		}
	}
}

func TestWhoReadsWhatOfAQuestionnaire(t *testing.T) {
	t.Parallel()

	const (
		open, closed = `phase: QUESTIONNAIRE_PHASE_OPEN `, `phase: QUESTIONNAIRE_PHASE_CLOSED `
		person       = `recipients: {respondent: "ada"} `
		organisation = `recipients: {organisation: "DSM Bari"} `
		ofGroup      = `sender: "Ada" reply_to: "ada@example.it" cancelled_because: "Ada left" asked_by: {} with_code: 2 `
		answers      = `questions: {text: "Why?" texts: "So" text_numbers: 1 authors: "ada" numbers: 3 themes: {}} `
	)
	for _, test := range []struct{ name, given, forMembers, forFacilitators, forEvaluators string }{
		{"an open one", open + `link: "a"`, open + `link: "a"`, open + `link: "a"`, open},
		{"the link of a closed one", closed + `link: "a"`, closed, closed, closed},
		{"its sender and single answers", ofGroup + answers, ofGroup + answers, ofGroup + answers, `questions: {text: "Why?"}`},
		{"asked organisations", organisation, organisation, organisation, organisation},
		{"asked people", person + organisation, organisation, person + organisation, ``},
	} {
		checkReaders(t, test.name, Reader.RedactQuestionnaires, `questionnaires: {`+test.given+`}`, becomes{
			members: `questionnaires: {` + test.forMembers + `}`, facilitators: `questionnaires: {` + test.forFacilitators + `}`,
			evaluators: `questionnaires: {for_evaluators: true ` + test.forEvaluators + `}`,
		})
	}
}

// See docs/rules/asking.md, "What totals reveal".
func TestEvaluatorsReadResultsFromTheThresholdUpwards(t *testing.T) {
	t.Parallel()

	const (
		counts, tooFew  = `telling: ANSWER_TELLING_COUNTS `, `telling: ANSWER_TELLING_TOO_FEW `
		almostAll       = `telling: ANSWER_TELLING_ALMOST_ALL answered: 8 options: [{almost_all: true}, {}]`
		several, hidden = `kind: QUESTION_KIND_SEVERAL ` + counts, `{bound: COUNT_BOUND_HIDDEN}`
		numbers         = counts + `median: 3 lower_quartile: 2 upper_quartile: 4 `
		users           = `constituencies: {constituency: "user" answered: 12 counts: [{people: 7}, {people: 5}]} `
	)
	for _, test := range []struct{ name, terms, given, want string }{
		{"fewer answers than the threshold", `small_cells: 8`, numbers + `answered: 7`, tooFew},
		{"as many as the threshold", `small_cells: 8`, numbers + `answered: 8`, numbers + `answered: 8`},
		{"the usual threshold", ``, numbers + `answered: 4`, tooFew},
		{"almost all, below the threshold", `small_cells: 10`, almostAll, tooFew + `options: [{}, {}]`},
		{"almost all has no counts to hide", ``, almostAll, almostAll},
		{
			"answers with names", `anonymity: ANONYMITY_NAMED`,
			numbers + users + `answered: 20 options: {title: "Yes" people: 10 chosen_by: "ada"
				bound: COUNT_BOUND_ALMOST_ALL}`, `options: {title: "Yes"}`,
		},
		{
			"several options: five chose it, and five did not", ``,
			several + `answered: 12 options: [{people: 4}, {people: 5}, {people: 7}, {people: 8}, {bound: COUNT_BOUND_FEW_OR_NONE}]`,
			several + `answered: 12 options: [` + hidden + `, {people: 5}, {people: 7}, ` + hidden + `, {bound: COUNT_BOUND_FEW_OR_NONE}]`,
		},
		{"no sides beside a total", ``, counts + users + `answered: 24`, counts + `answered: 24`},
		{"sides without a total", ``, counts + users, counts + users},
		{
			"small sides and their small counts", ``,
			counts + users + `constituencies: [{answered: 4 counts: {people: 4}}, {answered: 5 counts: [{people: 3}, {people: 2}]}]`,
			counts + users + `constituencies: {answered: 5 counts: [` + hidden + `,` + hidden + `]}`,
		},
		{"only a small side", ``, counts + `constituencies: {answered: 4}`, tooFew},
		{"no answers yet", ``, ``, ``},
	} {
		questionnaire := parse[*apiv1.QuestionnaireView](t, test.terms+` questions: {`+test.given+`}`)
		readAsEvaluator(questionnaire)
		checkMessage(t, test.name, questionnaire.Questions[0], test.want)
	}
}

func TestFollowUpResultNeedsExactCounts(t *testing.T) {
	t.Parallel()

	const (
		counts = `telling: ANSWER_TELLING_COUNTS `
		parent = counts + `code: "q1" kind: QUESTION_KIND_SEVERAL answered: 20 options: [{code: "exact" people: 10},
			{code: "hidden" people: 18}]`
		result = counts + `answered: 10`
		tooFew = `telling: ANSWER_TELLING_TOO_FEW`
	)
	for _, test := range []struct{ name, terms, parent, condition, given, want string }{
		{"after an exact count", ``, parent, `asked_if: "q1" any_of: "exact"`, result, result},
		{"after a hidden count", ``, parent, `asked_if: "q1" any_of: ["exact", "hidden"]`, result, tooFew},
		{"after a question without a result", ``, counts + `code: "q1" answered: 4`, `asked_if: "q1" any_of: "exact"`, result, tooFew},
		{"without a result of its own", ``, parent, `asked_if: "q1" any_of: "hidden"`, ``, ``},
		{"no follow-up", ``, ``, ``, result, result},
		{"of a question that is not listed", ``, parent, `asked_if: "q0" any_of: "hidden"`, result, result},
		{"organisations need no protection", `recipients: {organisation: "DSM Bari"}`, `code: "q1"`, `asked_if: "q1"`, result, result},
	} {
		questionnaire := parse[*apiv1.QuestionnaireView](t,
			test.terms+` questions: [{`+test.parent+`}, {code: "q2" `+test.condition+` `+test.given+`}]`)
		readAsEvaluator(questionnaire)
		checkMessage(t, test.name, questionnaire.Questions[1], `code: "q2" `+test.condition+` `+test.want)
	}
}
