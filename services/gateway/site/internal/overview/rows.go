package overview

import (
	"slices"
	"strings"

	"tavolo/internal/gaptext"
	"tavolo/internal/outcometext"
	"tavolo/pkg/catalogue"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

// An overview lists this many of the latest decisions on plans, and on each other matter.
const rowsOnPlans, rowsOnOthers = 10, 5

func latestOn(row *apiv1.MatterRow, decisions []*apiv1.EvaluatedDecision) (latest []*apiv1.EvaluatedDecision) {
	limit := rowsOnOthers
	if row.Matter == eventv1.Matter_MATTER_PLANS {
		limit = rowsOnPlans
	}

	for _, d := range decisions {
		if d.Decision.Matter == row.Matter && len(latest) < limit && mayBeQuoted(d, row) {
			latest = append(latest, d)
		}
	}
	return latest
}

// mayBeQuoted admits a questioned agreement only if its row quotes it, which it does not where few could answer.
func mayBeQuoted(d *apiv1.EvaluatedDecision, row *apiv1.MatterRow) bool {
	if evidence.RowWord(d.Kind) != evidence.WordQuestioned {
		return !gaptext.IsWaiting(d.Decision.Summary.GetWording())
	}

	return slices.ContainsFunc(row.Parts, func(part *apiv1.RowPart) bool {
		return slices.ContainsFunc(part.Latest, func(quote *apiv1.Quote) bool { return quote.Decision == doc.FullID(d.Decision) })
	})
}

// usersProposals maps each decision on an item that a service user proposed to what came of that item.
func (f Figures) usersProposals() map[string]evidence.ProposalResult {
	byItem, byDecision := map[string]evidence.ProposalResult{}, map[string]evidence.ProposalResult{}
	for _, proposal := range f.Headline.GetProposals() {
		if proposal.ByUser {
			byItem[proposal.Item] = evidence.ProposalResult(proposal.Result)
		}
	}

	for _, vote := range f.Headline.GetVotes() {
		if result, isTheirs := byItem[vote.Item]; isTheirs {
			byDecision[vote.Decision] = result
		}
	}
	return byDecision
}

func (f Figures) row(evaluated *apiv1.EvaluatedDecision, proposals map[string]evidence.ProposalResult) doc.OverviewRow {
	loc, d := f.locale(), evaluated.Decision
	summary, label := d.Summary, outcometext.LabelOf(d.Summary)
	quote := f.Words.Quote(&apiv1.Quote{Wording: summary.GetWording(), At: d.ClosedAt})
	row := doc.OverviewRow{
		Kind: evaluated.Kind, Role: loc.MarkWord(evaluated.Kind), Wording: doc.Link{Text: quote.Text, Href: f.Links.Decision(d)},
		Note: f.note(d), Day: quote.Day,
	}

	words := loc.OutcomeWords(summary, outcometext.Names{})
	row.Outcome, row.IsBadOutcome = words.Label, words.Tone == "stop" || label == decision.LabelRejected
	if sentAt := summary.GetRequest().GetSentAt(); label == decision.LabelWaiting && sentAt != nil {
		row.Detail, row.IsBadOutcome = " "+f.Words.Waited(sentAt), summary.Late
	}
	if result := loc.Result(d); result != "" {
		row.Detail += "; " + result
	}

	// What outsiders decided about an item is not what its proposer asked for.
	result, isTheirs := proposals[doc.FullID(d)]
	if isTheirs && decision.Kind(summary.GetKind()) != decision.KindOutside {
		row.Proposer = loc.Say("page/overview-by-user")
		if f.Words.Broad {
			row.Proposer = loc.Say("page/overview-by-user-broad")
		}
	}
	if result == evidence.ProposalFailed && label == decision.LabelRejected && evidence.RowWord(row.Kind) == evidence.WordDecisive {
		row.Lost = loc.Say("page/overview-lost")
	}
	return row
}

func (f Figures) note(d *apiv1.DecisionRoles) string {
	var sentences []string
	if f.NamesGroups {
		sentences = append(sentences, f.Words.GroupTitle(d.Initiative)+".")
	}
	if d.Summary.GetOutside().GetByManagement() {
		sentences = append(sentences, f.locale().Say("page/overview-by-management"))
	}
	if _, followed := catalogue.EnumCode(d.Summary.GetOutside().GetFollowed()); followed != "" {
		sentences = append(sentences, f.locale().Say("followed/"+followed)+".")
	}

	if request := d.Summary.GetRequest(); request.GetAnswer() != "" && request.Reason != "" && !gaptext.IsWaiting(request.Reason) {
		key := "page/overview-reason"
		if request.WrittenDown || request.PassedOnAt != nil {
			key = "page/overview-reason-noted"
		}
		sentences = append(sentences, f.locale().Say(key, "reason", f.Words.Quote(&apiv1.Quote{Wording: request.Reason}).Text))
	}
	return strings.Join(sentences, " ")
}
