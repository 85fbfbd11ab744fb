package present

import (
	"cmp"
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/item"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var proposalStates = map[item.Phase]string{
	item.Proposed: "proposed", item.Admitted: "admitted", item.Refused: "not_admitted", item.Withdrawn: "withdrawn",
}

// Proposal returns an item with what became of it. decisions may include those on other items.
func Proposal(
	proposed *aggregate.Aggregate, decisions []*aggregate.Aggregate, now time.Time, decrypt Decrypt,
) *apiv1.OwnProposal {
	proposal := ProposalWithoutReasons(proposed, decisions, now, decrypt)
	if decided := latestDecision(decisions, proposed.ID); decided != nil {
		SealedRequestTexts(decided.Decision).fill(proposal.Summary, decrypt)
		proposal.Reason = decrypt(reasonOfRefusal(decided.Decision))
	} else if proposed.Item.Phase == item.Refused {
		proposal.Reason = decrypt(proposed.Item.RefusedBecause)
	}
	return proposal
}

// ProposalWithoutReasons is like Proposal, for readers outside the group.
func ProposalWithoutReasons(
	proposed *aggregate.Aggregate, decisions []*aggregate.Aggregate, now time.Time, decrypt Decrypt,
) *apiv1.OwnProposal {
	state := proposed.Item
	proposal := &apiv1.OwnProposal{
		Item: proposed.ID, Title: decrypt(state.Title), State: proposalStates[state.Phase], At: Time(state.ProposedAt),
	}

	switch decided := latestDecision(decisions, proposed.ID); {
	case decided != nil:
		vote := decided.Decision
		proposal.Decision, proposal.Summary = decided.ID, SummaryWithoutSteps(vote, now, decrypt)
		proposal.State = string(vote.Summary().At(now).Status)
		if vote.IsOutside() && proposal.State == string(decision.StatusAdopted) {
			proposal.State = decision.WayElsewhere
		}
		proposal.At = cmp.Or(Time(vote.ClosedAt), Time(vote.OpenedAt))
	case state.Phase == item.Refused:
		proposal.At = Time(state.RefusedAt)
	}

	return proposal
}

// latestDecision returns one member's request only if the item has nothing else, because it has no opening time.
func latestDecision(decisions []*aggregate.Aggregate, itemID string) (latest *aggregate.Aggregate) {
	phases := []decision.Phase{decision.Open, decision.Closed, decision.Asked}
	for _, d := range decisions {
		counts := d.Decision.Item == itemID && slices.Contains(phases, d.Decision.Phase)
		if counts && (latest == nil || !d.Decision.OpenedAt.Before(latest.Decision.OpenedAt)) {
			latest = d
		}
	}
	return latest
}

func reasonOfRefusal(vote *decision.State) (reason decider.Words) {
	if !vote.IsAdopted() {
		return reason
	}

	progress := vote.Progress()
	for _, act := range decision.StandingActs(vote) {
		if progress == decision.LabelRefused && act.Kind == eventv1.ActKind_ACT_KIND_FINAL_ACT ||
			progress == decision.LabelCalledOff && act.Kind == eventv1.ActKind_ACT_KIND_CALLED_OFF ||
			progress == decision.LabelNotDone && act.Kind == eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED {
			reason = act.Words
		}
	}
	return reason
}
