package overviewtext

import (
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/wording/outcometext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// accepted returns the number of requests that were accepted, wholly or in part.
func accepted(counts *apiv1.RequestCounts) uint32 { return counts.GetYes() + counts.GetInPart() }

// Answered returns the number of requests that got any answer.
func Answered(counts *apiv1.RequestCounts) uint32 {
	return counts.GetYes() + counts.GetInPart() + counts.GetNo() + counts.GetQuestionsAnswered()
}

// Deed tells a yes from what was done about it, as in "Accepted in part" and "not recorded as done". answer is a code of
// RequestSummary.answer, or "" if only the label is known. Both results are "" where the label says it all.
func (w Writer) Deed(label decision.Label, answer string) (word, deed string) {
	isInPart := answer == "in_part" || label == decision.LabelAcceptedInPart
	isAccepted := isInPart || answer == "yes" || label == decision.LabelAccepted
	key := deedKeys[label]
	switch {
	case key == "" || !isAccepted || label == decision.LabelDone && !isInPart:
		return "", ""
	case isInPart:
		return outcometext.Label(w.Language, decision.LabelAcceptedInPart), w.say(key)
	}
	return outcometext.Label(w.Language, decision.LabelAccepted), w.say(key)
}

var deedKeys = map[decision.Label]string{
	decision.LabelAccepted: "page/overview-deed-none", decision.LabelAcceptedInPart: "page/overview-deed-none",
	decision.LabelInProgress: "page/overview-deed-begun", decision.LabelOverdue: "page/overview-deed-overdue",
	decision.LabelDone: "page/overview-deed-part",
}

// knownWaits returns the waits that a first page tells of, the oldest first. Requests that were passed on can fill its
// list of the longest, so this adds the one whose answer the page asks of the management. It may be there twice.
func knownWaits(page *apiv1.FirstPage) []*apiv1.Quote {
	waits := slices.Clone(page.GetLongestWaits())
	for _, step := range page.GetNextSteps() {
		if step.Code == string(evidence.NextAnswer) && step.Decision != nil {
			waits = append(waits, step.Decision)
		}
	}
	return waits
}

// OpenWaits is the part of Management that is about the requests which still wait.
func (w Writer) OpenWaits(page *apiv1.FirstPage) string {
	var elsewhere string
	if slices.ContainsFunc(page.GetLongestWaits(), isPassedOn) {
		elsewhere = w.passedOn(page)
	}
	return emphasized(join(" ", w.longestWait(page), elsewhere)).String()
}

func isPassedOn(wait *apiv1.Quote) bool { return decision.Label(wait.Label) == decision.LabelPassedOn }

// Waited says how long a request has waited, such as "for 7 months".
func (w Writer) Waited(sentAt *timestamppb.Timestamp) string {
	switch n, inMonths := outcometext.WaitLength(sentAt.AsTime(), w.Now); {
	case inMonths:
		return w.say("page/first-for-months", "n", n)
	case n > 0:
		return w.say("page/first-for-days", "n", n)
	}
	return w.say("page/first-since-today")
}
