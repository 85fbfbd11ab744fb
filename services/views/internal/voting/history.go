package views

import (
	"slices"

	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Counted ballots that a voter disputes, and corrected ones (docs/rules/ownership.md).

// claimView returns the ballot that a dispute claims to be wrong, or nil if the dispute is about something else.
func claimView(d *decision.State, x decision.Dispute) *apiv1.BallotClaimView {
	if !d.Answerable(x) {
		return nil
	}

	r, counted := d.Recount(x.By, x.Claim), d.Ballots[x.By]
	return &apiv1.BallotClaimView{
		Counted: counted.Choice, CountedSelection: counted.Selection, Choice: x.Claim.Choice, Selection: x.Claim.Selection,
		ChangesOutcome: r.Changes, Outcome: r.Result.Outcome, Needed: uint32(r.Needed),
		Agreed: x.Claim.Agreed, Disagreed: x.Claim.Disagreed, Asked: r.Asked,
	}
}

// unansweredBy lists the people who can still answer a claim about a ballot.
func unansweredBy(d *decision.State, x decision.Dispute) []string {
	if !d.Answerable(x) {
		return nil
	}
	return slices.DeleteFunc(d.Recount(x.By, x.Claim).Asked, func(id string) bool {
		return slices.Contains(x.Claim.Agreed, id) || slices.Contains(x.Claim.Disagreed, id)
	})
}

func correctedBallots(d *decision.State) (all []*apiv1.CorrectedBallotView) {
	for _, c := range d.CorrectedBallots {
		all = append(all, &apiv1.CorrectedBallotView{
			Participant: c.Participant, Counted: c.Before.Choice, CountedSelection: c.Before.Selection, Choice: c.After.Choice,
			Selection:     c.After.Selection,
			OutcomeBefore: c.CountedBefore.GetOutcome(), Outcome: c.CountedAfter.GetOutcome(),
			TallyBefore: c.CountedBefore.GetTally(), Tally: c.CountedAfter.GetTally(),
			WinnersBefore: c.CountedBefore.GetWinners(), Winners: c.CountedAfter.GetWinners(), Agreed: c.Agreed,
			At: timestamp(c.At), Sequence: c.Seq,
		})
	}

	return all
}
