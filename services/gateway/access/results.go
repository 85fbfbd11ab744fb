package access

import (
	"cmp"
	"slices"

	"tavolo/pkg/domain/disclosure"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// What evaluators read of a questionnaire: the questions, the reply, and the counts of answers without names, with
// small counts of people hidden as in every other table (docs/rules/asking.md).

// restrictResult removes from a questionnaire what evaluators may not read.
func restrictResult(q *apiv1.QuestionnaireView) {
	threshold := int(cmp.Or(q.SmallCells, disclosure.People))
	organisations := len(q.Recipients) > 0 &&
		!slices.ContainsFunc(q.Recipients, func(r *apiv1.RecipientView) bool { return r.Organisation == "" })
	if organisations {
		threshold = 0
	} else {
		q.Recipients = nil
	}

	q.ForEvaluators, q.Link, q.CancelledBecause, q.AskedBy, q.WithCode = true, "", "", nil, 0
	for _, x := range q.Questions {
		x.Texts, x.TextNumbers, x.Authors, x.Numbers, x.Themes = nil, nil, nil, nil, nil
		switch {
		case q.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED: // counts change when a respondent withdraws
			withholdResult(x, eventv1.AnswerTelling_ANSWER_TELLING_UNSPECIFIED)
		case x.Answered == 0: // constituencies instead of the total, or no result
			protectConstituencies(x, threshold)
		case int(x.Answered) < threshold:
			withholdResult(x, eventv1.AnswerTelling_ANSWER_TELLING_TOO_FEW)
		default:
			x.Constituencies = nil // hidden counts would follow from the total and the other constituencies
			protectTotal(x, threshold)
		}
	}
}

func withholdResult(x *apiv1.QuestionView, telling eventv1.AnswerTelling) {
	x.Telling, x.Answered, x.Median, x.LowerQuartile, x.UpperQuartile, x.Constituencies = telling, 0, 0, 0, 0, nil
	for _, o := range x.Options {
		o.People, o.Bound, o.AlmostAll, o.ChosenBy = 0, 0, false, nil
	}
}

func protectTotal(x *apiv1.QuestionView, threshold int) {
	if x.Telling != eventv1.AnswerTelling_ANSWER_TELLING_COUNTS {
		return
	}

	var counts []int
	for _, o := range x.Options {
		counts = append(counts, int(o.People))
	}

	for i, hidden := range hiddenCounts(x.Kind, counts, int(x.Answered), threshold) {
		if o := x.Options[i]; hidden && o.Bound == eventv1.CountBound_COUNT_BOUND_UNSPECIFIED {
			o.People, o.Bound = 0, eventv1.CountBound_COUNT_BOUND_HIDDEN
		}
	}
}

func protectConstituencies(x *apiv1.QuestionView, threshold int) {
	released := len(x.Constituencies) > 0

	x.Constituencies = slices.DeleteFunc(x.Constituencies, func(c *eventv1.ConstituencyResult) bool {
		return int(c.Answered) < threshold
	})

	if released && len(x.Constituencies) == 0 {
		x.Telling = eventv1.AnswerTelling_ANSWER_TELLING_TOO_FEW
	}

	for _, c := range x.Constituencies {
		var counts []int
		for _, o := range c.Counts {
			counts = append(counts, int(o.People))
		}
		for i, hidden := range hiddenCounts(x.Kind, counts, int(c.Answered), threshold) {
			if hidden {
				c.Counts[i].People, c.Counts[i].Bound = 0, eventv1.CountBound_COUNT_BOUND_HIDDEN
			}
		}
	}
}

// hiddenCounts reports for each option whether its count must be hidden. Readers know how many people answered.
func hiddenCounts(kind eventv1.QuestionKind, counts []int, answered, threshold int) []bool {
	hidden := make([]bool, len(counts))
	if kind == eventv1.QuestionKind_QUESTION_KIND_SEVERAL {
		for i, people := range counts {
			hidden[i] = people < threshold || answered-people < threshold
		}
		return hidden
	}

	table := disclosure.OneWay(make([]string, len(counts)), counts).Protect(threshold)
	for i := range counts {
		// If the table is safe only without its total, no count can be shown beside the known number of answers.
		hidden[i] = table.Cells[i].Hidden || table.Cells[len(counts)].Hidden
	}

	return hidden
}
