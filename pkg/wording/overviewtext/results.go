package overviewtext

import (
	"strings"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/wording/outcometext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Results adds up what came of the decisions in which service users had a say. isKnown is false if a signed file has
// such decisions without their results.
func Results(parts ...*apiv1.RowPart) (counts map[followup.Result]uint32, isKnown bool) {
	counts = map[followup.Result]uint32{}
	for _, part := range parts {
		kind := evidence.RowWord(part.Kind)
		if hadSay := kind == evidence.WordDecisive || kind == evidence.WordConsultative; hadSay && len(part.Results) == 0 {
			return nil, false
		}
		for _, result := range part.Results {
			counts[followup.Result(result.Code)] += result.Decisions
		}
	}
	return counts, true
}

// Result returns a text such as "2 done".
func (w Writer) Result(result followup.Result, n uint32) string {
	return w.count(resultKeys[result], n)
}

// ResultOf words one decision as its cell counts it, such as "Accepted in part, overdue". It is "" if no cell does,
// and for a questioned outcome, which keeps its label.
func (w Writer) ResultOf(evaluated *apiv1.EvaluatedDecision) string {
	result, summary := followup.Result(evaluated.Result), evaluated.Decision.GetSummary()
	label := outcometext.LabelOf(summary)
	if resultKeys[result] == "" || label == "" || label == decision.LabelQuestioned {
		return ""
	}

	lead, _ := w.Deed(label, summary.GetRequest().GetAnswer())
	if label == decision.LabelDecided || result == followup.ResultReversed && label == decision.LabelRejected {
		lead = outcometext.Label(w.Language, label)
	}
	return capitalized(join(", ", lead, strings.TrimPrefix(w.Result(result, 1), "1 ")))
}

var resultKeys = map[followup.Result]string{
	followup.ResultDone:            "page/came-done",
	followup.ResultDoneInPart:      "page/came-done-in-part",
	followup.ResultFollowed:        "page/came-followed",
	followup.ResultFollowedInPart:  "page/came-followed-in-part",
	followup.ResultAnswered:        "page/came-answered",
	followup.ResultInProgress:      "page/came-in-progress",
	followup.ResultAnswerOverdue:   "page/came-answer-overdue",
	followup.ResultUnanswered:      "page/came-unanswered",
	followup.ResultOverdue:         "page/came-overdue",
	followup.ResultBlocked:         "page/came-blocked",
	followup.ResultReversed:        "page/came-reversed",
	followup.ResultNotFollowed:     "page/came-not-followed",
	followup.ResultRefused:         "page/came-refused",
	followup.ResultRejected:        "page/came-rejected",
	followup.ResultCalledOff:       "page/came-called-off",
	followup.ResultReplaced:        "page/came-replaced",
	followup.ResultUnsent:          "page/came-unsent",
	followup.ResultWaiting:         "page/came-waiting",
	followup.ResultPassedOn:        "page/came-passed-on",
	followup.ResultDecidedByOthers: "page/came-decided-by-others",
	followup.ResultToDo:            "page/came-to-do",
}
