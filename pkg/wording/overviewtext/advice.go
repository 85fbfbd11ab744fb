package overviewtext

import (
	"slices"

	"tavolo/pkg/domain/followup"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// onlyOfRequests are the results that no outside decision has. Any other can hide one that heard the group.
var onlyOfRequests = []followup.Result{
	followup.ResultUnsent, followup.ResultWaiting, followup.ResultPassedOn, followup.ResultAnswerOverdue,
	followup.ResultUnanswered, followup.ResultAnswered, followup.ResultRefused, followup.ResultDoneInPart, followup.ResultToDo,
}

// Advice says how often others heard the group before they decided, and whether they followed it. It does not say who
// they were, because the counts do not.
func (w Writer) Advice(page *apiv1.FirstPage) Text {
	var followed, inPart, notFollowed, unstated uint32
	var isMinimum bool
	for _, part := range Parts(page) {
		isAdvice := evidence.RowWord(part.Kind) == evidence.WordConsultative
		for _, count := range part.Results {
			switch result := followup.Result(count.Code); {
			case result == followup.ResultFollowed:
				followed += count.Decisions
			case result == followup.ResultFollowedInPart:
				inPart += count.Decisions
			case result == followup.ResultNotFollowed:
				notFollowed += count.Decisions
			case isAdvice && result == followup.ResultDecidedByOthers:
				unstated += count.Decisions
			case isAdvice && !slices.Contains(onlyOfRequests, result):
				isMinimum = true
			}
		}
	}

	heard := followed + inPart + notFollowed + unstated
	if heard == 0 {
		return nil
	}

	times := w.count("page/advice-times", heard)
	if isMinimum {
		times = w.say("page/overview-at-least", "n", times)
	}
	var stated string
	if ways := nonEmpty(w.count("page/advice-followed", followed), w.count("page/advice-in-part", inPart),
		w.count("page/advice-not-followed", notFollowed)); len(ways) > 0 {
		stated = w.say("page/advice-was", "list", w.list(ways))
	}
	return emphasized(join(" ", w.say("page/advice-heard", "times", times), stated, w.count("page/advice-unstated", unstated)))
}
