package overview

import (
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/text/catalogue"
	"tavolo/pkg/text/placeholder"
	"tavolo/pkg/wording/outcometext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// An overview lists this many of the latest decisions on plans, and on each other matter.
const rowsOnPlans, rowsOnOthers = 10, 5

func latestOn(row *apiv1.MatterRow, decisions []*apiv1.EvaluatedDecision) (latest []*apiv1.EvaluatedDecision) {
	limit := rowsOnOthers
	if row.Matter == eventv1.Matter_MATTER_PLANS {
		limit = rowsOnPlans
	}

	for _, d := range decisions {
		if d.Decision.Matter == row.Matter && len(latest) < limit && MayBeQuoted(d, row) {
			latest = append(latest, d)
		}
	}
	return latest
}

// MayBeQuoted admits a questioned agreement only if its row quotes it, which it does not where few could answer.
func MayBeQuoted(d *apiv1.EvaluatedDecision, row *apiv1.MatterRow) bool {
	if evidence.RowWord(d.Kind) != evidence.WordQuestioned {
		return !placeholder.IsWaiting(d.Decision.Summary.GetWording())
	}

	return slices.ContainsFunc(row.Parts, func(part *apiv1.RowPart) bool {
		return slices.ContainsFunc(part.Latest, func(quote *apiv1.Quote) bool { return quote.Decision == doc.FullID(d.Decision) })
	})
}

// decisionsOnUsersItems returns the decisions on the items that service users proposed.
func (f Figures) decisionsOnUsersItems() map[string]bool {
	items, decisions := map[string]bool{}, map[string]bool{}
	for _, proposal := range f.Headline.GetProposals() {
		items[proposal.Item] = proposal.ByUser
	}
	for _, vote := range f.Headline.GetVotes() {
		decisions[vote.Decision] = items[vote.Item]
	}
	return decisions
}

// Rows returns the latest decisions on one matter.
func (f Figures) Rows(matter *apiv1.MatterRow) (rows []doc.OverviewRow) {
	isOnUsersItem := f.decisionsOnUsersItems()
	for _, evaluated := range latestOn(matter, f.Decisions) {
		rows = append(rows, f.row(evaluated, isOnUsersItem[doc.FullID(evaluated.Decision)]))
	}
	return rows
}

func (f Figures) row(evaluated *apiv1.EvaluatedDecision, isOnUsersItem bool) doc.OverviewRow {
	loc, d := f.locale(), evaluated.Decision
	summary, label := d.Summary, outcometext.LabelOf(d.Summary)
	quote := f.Words.Quote(&apiv1.Quote{Wording: summary.GetWording(), At: d.ClosedAt})
	row := doc.OverviewRow{
		Square: doc.SquareOf(evaluated), Role: loc.MarkWord(evaluated.Kind),
		Wording: doc.Link{Text: quote.Text, Href: f.Links.Decision(d)},
		Note:    sentences(outcometext.Marks(string(loc), evaluated), f.note(d)), Day: quote.Day,
	}

	if evaluated.RoleWithheld && evaluated.Kind == "" {
		row.Role = loc.Say("page/overview-role-withheld")
	}

	row.Outcome = outcometext.AsPublished(string(loc), summary, outcometext.Names{}).Label // reports print these rows
	if accepted, deed := f.Words.Deed(label, summary.GetRequest().GetAnswer()); accepted != "" {
		row.Outcome, row.Detail = accepted, ", "+deed
	}
	if counted := f.Words.ResultOf(evaluated); counted != "" && followup.Result(evaluated.Result).IsStalled() {
		row.Outcome, row.Detail, row.Tone = counted, "", doc.Stalled
	} else if label == decision.LabelRejected {
		row.Tone = "mild"
	}
	if sentAt := summary.GetRequest().GetSentAt(); label == decision.LabelWaiting && sentAt != nil {
		row.Detail = " " + f.Words.Waited(sentAt)
		if row.Tone == doc.Stalled { // the wait is longer than the delay
			row.Detail = "; " + loc.Say("page/overview-waited", "wait", f.Words.Waited(sentAt))
		}
	}
	if result := loc.Result(d); result != "" {
		row.Detail += "; " + result
	}

	// What outsiders decided about an item is not what its proposer asked for.
	var proposer string
	if isOnUsersItem && decision.Kind(summary.GetKind()) != decision.KindOutside {
		proposer = loc.Say("page/overview-by-user")
		if f.Words.Broad {
			proposer = loc.Say("page/overview-by-user-broad")
		}
	}
	row.Sides = sentences(proposer, f.Deciders(evaluated.Deciders))
	return row
}

// Deciders says how many of those who decided were service users, and whether one side had enough votes by itself.
func (f Figures) Deciders(deciders *apiv1.Deciders) string {
	var sufficient string
	if side := deciders.GetSufficientSide(); side != "" {
		sufficient = f.locale().Say("page/overview-sufficient-side", "side", f.locale().Constituency(side))
	}
	return sentences(f.Words.Deciders(deciders), sufficient)
}

func (f Figures) note(d *apiv1.DecisionRoles) string {
	var group string
	if f.NamesGroups {
		group = f.Words.GroupTitle(d.Initiative) + "."
	}
	return sentences(group, f.ByManagement(d), f.Followed(d), f.reason(d))
}

// ByManagement says that the management took an outside decision, or is "".
func (f Figures) ByManagement(d *apiv1.DecisionRoles) string {
	if !d.Summary.GetOutside().GetByManagement() {
		return ""
	}
	return f.locale().Say("page/overview-by-management")
}

// Followed says whether an outside decision followed the group, or is "".
func (f Figures) Followed(d *apiv1.DecisionRoles) string {
	if _, followed := catalogue.EnumCode(d.Summary.GetOutside().GetFollowed()); followed != "" {
		return f.locale().Say("followed/"+followed) + "."
	}
	return ""
}

func (f Figures) reason(d *apiv1.DecisionRoles) string {
	request := d.Summary.GetRequest()
	if request.GetAnswer() == "" || request.Reason == "" || placeholder.IsWaiting(request.Reason) {
		return ""
	}

	key := "page/overview-reason"
	if request.WrittenDown || request.PassedOnAt != nil {
		key = "page/overview-reason-noted"
	}
	return f.locale().Say(key, "reason", f.Words.Quote(&apiv1.Quote{Wording: request.Reason}).Text)
}
