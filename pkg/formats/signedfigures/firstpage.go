package signedfigures

import (
	"slices"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	// MaxPublicPlans is the number of wordings on plans that a file carries for each year.
	MaxPublicPlans = 3
	// maxWordingLength, in code points, is more than any page quotes.
	maxWordingLength = 500
)

var (
	rowWords = []evidence.RowWord{
		evidence.WordDecisive, evidence.WordConsultative, evidence.WordNone, evidence.WordOther,
		evidence.WordNotConfirmed, evidence.WordQuestioned, evidence.WordTooFew, evidence.WordNothing,
	}
	nextStepCodes = []evidence.NextStepCode{
		evidence.NextAnswer, evidence.NextHear, evidence.NextTalkAgain, evidence.NextTalkAfterVisit, evidence.NextVisit,
	}
)

// PublicPlans returns quotes as a file carries them: the first few, without ids, each as one line of limited length.
// They are the only words of a group in a file.
func PublicPlans(quotes []*apiv1.Quote) (carried []*apiv1.Quote) {
	for _, quote := range quotes {
		wording := usertext.Line(quote.Wording)
		if runes := []rune(wording); len(runes) > maxWordingLength {
			wording = string(runes[:maxWordingLength-1]) + "…"
		}
		if wording != "" && quote.At != nil && len(carried) < MaxPublicPlans {
			carried = append(carried, &apiv1.Quote{Wording: wording, At: quote.At, Label: quote.Label, Tally: quote.Tally})
		}
	}
	return carried
}

// DropSingleCases removes from a first page what points to one decision, proposal, group or person. Of the waiting
// requests, it keeps since when the oldest has waited.
func DropSingleCases(page *apiv1.FirstPage) {
	for _, row := range page.Rows {
		for _, part := range row.Parts {
			part.Latest = nil
		}
	}
	for _, step := range page.NextSteps {
		step.Initiative, step.Decision = "", nil
	}
	for _, visit := range page.Visits {
		visit.Initiative, visit.Number, visit.Evaluator, visit.Organisation, visit.RightGivenBy = "", 0, "", "", ""
		visit.RightGivenByOperator = false
	}

	if len(page.LongestWaits) > 0 {
		page.LongestWaits = []*apiv1.Quote{{At: page.LongestWaits[0].At}}
	}
	if page.Proposals != nil {
		page.Proposals.Listed = nil
	}
}

func isValidFirstPage(page *apiv1.FirstPage) bool {
	isRowOf := func(row *apiv1.MatterRow, matter eventv1.Matter) bool { return row.Matter == matter && isValidRow(row) }
	isUnknownStep := func(step *apiv1.NextStep) bool {
		return !slices.Contains(nextStepCodes, evidence.NextStepCode(step.Code))
	}

	hasWaitWithoutDay := len(page.LongestWaits) > 0 && page.LongestWaits[0].At == nil
	proposals := page.Proposals
	return slices.EqualFunc(page.Rows, decision.Matters(), isRowOf) && isValidRequests(page.Requests) &&
		!slices.ContainsFunc(page.NextSteps, isUnknownStep) && !hasWaitWithoutDay &&
		proposals.GetPassed()+proposals.GetFailed() <= proposals.GetRaised() &&
		(proposals.GetAllItems() == 0 || proposals.Raised+proposals.Unattributed <= proposals.AllItems)
}

func isValidRow(row *apiv1.MatterRow) bool {
	var decisions uint32
	laterKinds := evidence.PartKinds()
	for _, part := range row.Parts {
		i := slices.Index(laterKinds, evidence.RowWord(part.Kind))
		if i < 0 || part.Decisions == 0 || part.GetConfirmed() > part.Decisions || !hasValidResults(part) {
			return false
		}
		laterKinds, decisions = laterKinds[i+1:], decisions+part.Decisions
	}

	word := evidence.RowWord(row.Word)
	return decisions == row.Decisions && slices.Contains(rowWords, word) && (word == evidence.WordNothing) == (decisions == 0) &&
		(row.Role == "" || isRole(row.Role)) && max(row.PeersDecided, row.Progress.GetInForce()) <= decisions
}

// hasValidResults accepts a part without results, as earlier versions signed it.
func hasValidResults(part *apiv1.RowPart) bool {
	var sum uint64
	for _, result := range part.Results {
		if !slices.Contains(followup.Results, followup.Result(result.Code)) {
			return false
		}
		sum += uint64(result.Decisions)
	}

	hadSay := part.Kind == string(evidence.WordDecisive) || part.Kind == string(evidence.WordConsultative)
	return len(part.Results) == 0 || hadSay && sum == uint64(part.Decisions)
}

func hasInvalidOutcome(quote *apiv1.Quote) bool {
	tally := quote.Tally
	return quote.Label != "" && !slices.Contains(decision.Labels(), decision.Label(quote.Label)) ||
		max(tally.GetFor(), tally.GetAgainst(), tally.GetAbstain()) > maxCount
}

func isValidRequests(r *apiv1.RequestCounts) bool {
	granted := r.GetYes() + r.GetInPart()
	others := r.GetNo() + r.GetQuestionsAnswered() + r.GetWaiting() + r.GetUnanswered() + r.GetPassedOn()
	return r.GetSent() == granted+others && r.GetDone() <= granted
}

func isValidVisit(visit *apiv1.VisitView) bool {
	isUnknown := func(matter eventv1.Matter) bool { return !slices.Contains(decision.Matters(), matter) }
	_, err := time.Parse(time.DateOnly, visit.Day)
	return err == nil && !slices.ContainsFunc(slices.Concat(visit.Confirmed, visit.Denied, visit.Missing.GetMatters()), isUnknown)
}
