package present

import (
	"context"
	"slices"

	"tavolo/pkg/privacy/audience"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/disclosure"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// ReadableTally returns the totals of a group's closed yes-or-no vote, or nil. A reader outside the group gets only those
// that both evaluators and the public may read.
func ReadableTally(ctx context.Context, workspace string, d *aggregate.Aggregate) *eventv1.Tally {
	vote, tally := d.Decision, d.Decision.Tally
	if vote.Phase != decision.Closed || len(vote.Options) > 0 || vote.IsAgreement() || vote.IsOutside() ||
		tally.GetFor()+tally.GetAgainst()+tally.GetAbstain() == 0 {
		return nil
	}

	group, _, _ := decision.Split(d.ID)
	if audience.From(ctx).ReadsAllTotals(audience.Group{Workspace: workspace, Initiative: group}) {
		return tally
	}

	counts := disclosure.Vote{
		All:      disclosure.Tally{For: int(tally.For), Against: int(tally.Against), Abstain: int(tally.Abstain)},
		Weighted: slices.ContainsFunc(vote.Poll().Voters, func(voter decision.Voter) bool { return voter.Weight != 1 }),
	}
	if !vote.CorrectedTotals.StayPublic(vote.Corrections) || !counts.ForEvaluators(vote.SmallCells.Current()).Total {
		return nil
	}
	return tally
}
