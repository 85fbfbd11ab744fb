package access

import (
	"cmp"
	"slices"

	"tavolo/pkg/domain/disclosure"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// QuestionView.Telling tells clients how to display a question's result. These two values display no result.
const (
	displayNoResult      = eventv1.AnswerTelling_ANSWER_TELLING_UNSPECIFIED // show no result, and give no reason
	displayTooFewAnswers = eventv1.AnswerTelling_ANSWER_TELLING_TOO_FEW     // show no result, because too few answered
)

// redactQuestionnaireResult reduces a questionnaire to what evaluators may read: the questions, the group's reply, and
// the answer counts if it is anonymous. Small counts are suppressed (see docs/rules/asking.md).
func redactQuestionnaireResult(questionnaire *apiv1.QuestionnaireView) {
	minCount := int(cmp.Or(questionnaire.SmallCells, disclosure.People))
	onlyOrganisations := len(questionnaire.Recipients) > 0 && !slices.ContainsFunc(questionnaire.Recipients, isPerson)
	if onlyOrganisations {
		minCount = 0 // small counts of organisations expose no person
	} else {
		questionnaire.Recipients = nil
	}

	questionnaire.ForEvaluators = true
	questionnaire.Sender, questionnaire.ReplyTo = "", "" // these fields can contain a person's name
	questionnaire.Link, questionnaire.CancelledBecause = "", ""
	questionnaire.AskedBy = nil
	questionnaire.WithCode = 0

	for _, question := range questionnaire.Questions {
		// Remove the individual answers, and the themes drawn from them.
		question.Texts, question.TextNumbers, question.Authors, question.Numbers, question.Themes = nil, nil, nil, nil, nil
		switch {
		// If respondents are named, a change in the counts would expose a respondent who withdraws.
		case questionnaire.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED:
			withholdResult(question, displayNoResult)
		case !onlyOrganisations && revealsHiddenCount(question, questionnaire.Questions):
			withholdResult(question, displayTooFewAnswers)
		case question.Answered == 0: // no overall result, but there may be results per stakeholder group
			suppressSmallConstituencies(question, minCount)
		case int(question.Answered) < minCount:
			withholdResult(question, displayTooFewAnswers)
		default:
			// Show only the overall result. With the results per constituency, a suppressed count could be computed.
			question.Constituencies = nil
			suppressSmallCounts(question, minCount)
		}
	}
}

// revealsHiddenCount reports whether the number of answers to a follow-up question would reveal a suppressed count.
// That happens if the follow-up is asked only of people who chose an option whose count is suppressed. The parent
// question must already have been redacted.
func revealsHiddenCount(question *apiv1.QuestionView, questions []*apiv1.QuestionView) bool {
	parentCode, triggeringOptions := question.AskedIf, question.AnyOf
	parentIndex := slices.IndexFunc(questions, func(q *apiv1.QuestionView) bool { return q.Code == parentCode })
	isFollowUp := parentCode != "" && parentIndex >= 0
	if !isFollowUp || question.Disclosure() == displayNoResult {
		return false
	}

	parent := questions[parentIndex]
	if parent.Answered == 0 {
		return true
	}
	return slices.ContainsFunc(parent.Options, func(o *apiv1.OptionResult) bool {
		isSuppressed := o.Bound != eventv1.CountBound_COUNT_BOUND_UNSPECIFIED
		return isSuppressed && slices.Contains(triggeringOptions, o.Code)
	})
}

func withholdResult(question *apiv1.QuestionView, displayMode eventv1.AnswerTelling) {
	question.Telling = displayMode
	question.Answered, question.Constituencies = 0, nil
	question.Median, question.LowerQuartile, question.UpperQuartile = 0, 0, 0
	for _, option := range question.Options {
		option.People, option.ChosenBy = 0, nil
		option.Bound, option.AlmostAll = 0, false
	}
}

// suppressSmallCounts suppresses the counts below threshold in a question's overall result, and any counts from which
// they could be computed.
func suppressSmallCounts(question *apiv1.QuestionView, threshold int) {
	if question.Disclosure() != eventv1.AnswerTelling_ANSWER_TELLING_COUNTS {
		return
	}

	var counts []int
	for _, option := range question.Options {
		counts = append(counts, int(option.People))
	}

	mustHide := countsToHide(question.Kind, counts, int(question.Answered), threshold)
	for i, option := range question.Options {
		if mustHide[i] && option.Bound == eventv1.CountBound_COUNT_BOUND_UNSPECIFIED {
			option.People, option.Bound = 0, eventv1.CountBound_COUNT_BOUND_HIDDEN
		}
	}
}

// suppressSmallConstituencies redacts a question's results per constituency (stakeholder group). It drops the
// constituencies with fewer than threshold answers, and hides the small counts in the rest.
func suppressSmallConstituencies(question *apiv1.QuestionView, threshold int) {
	hadGroupResults := len(question.Constituencies) > 0
	question.Constituencies = slices.DeleteFunc(question.Constituencies, func(c *eventv1.ConstituencyResult) bool {
		return int(c.Answered) < threshold
	})
	if hadGroupResults && len(question.Constituencies) == 0 {
		question.Telling = displayTooFewAnswers
	}

	for _, result := range question.Constituencies {
		var counts []int
		for _, count := range result.Counts {
			counts = append(counts, int(count.People))
		}
		mustHide := countsToHide(question.Kind, counts, int(result.Answered), threshold)
		for i, count := range result.Counts {
			if mustHide[i] {
				count.People, count.Bound = 0, eventv1.CountBound_COUNT_BOUND_HIDDEN
			}
		}
	}
}

// countsToHide assumes that readers know the total number of respondents.
func countsToHide(kind eventv1.QuestionKind, counts []int, respondents, threshold int) []bool {
	mustHide := make([]bool, len(counts))
	if kind == eventv1.QuestionKind_QUESTION_KIND_SEVERAL {
		for i, chosenBy := range counts {
			mustHide[i] = chosenBy < threshold || respondents-chosenBy < threshold
		}
		return mustHide
	}

	blankLabels := make([]string, len(counts))
	// Build a one-dimensional table of the counts and their total, and mark the cells that must be hidden.
	protectedTable := disclosure.OneWay(blankLabels, counts).Protect(threshold)
	total := protectedTable.Cells[len(counts)]
	for i := range counts {
		// Protect hides small counts, and further cells that would allow computing them. Readers already know the
		// total, so if Protect had to hide the total, every count must be hidden instead.
		mustHide[i] = protectedTable.Cells[i].Hidden || total.Hidden
	}

	return mustHide
}
