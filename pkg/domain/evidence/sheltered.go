package evidence

import (
	"slices"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Ballot-based figures for evaluators (figures.md, "What evaluators read"). Evaluators can choose any period and
// group, and could isolate a single decision by comparing two responses. So these figures cover whole quarters of a
// department or are omitted.

// minContested is the minimum number of contested decisions in a quarter.
const minContested = 5

// ForEvaluators returns the reading without data that could reveal individual votes. It keeps success only for
// quarters (UTC) that lie within the period and have ended, with at least minContested contested decisions, of
// which users won some and lost some; otherwise the result of each would be known. It removes pivotality and
// margins, because together with the totals they show which decision was close.
func (r *Reading) ForEvaluators(from, to, asOf time.Time) *Reading {
	redacted := *r
	redacted.decisions = slices.Clone(r.decisions)

	type count struct{ contested, won int }
	quarters := map[time.Time]perView[count]{}
	for _, d := range redacted.decisions {
		quarter := quarters[quarterStart(d.closedAt)]
		for n, influence := range d.users {
			if influence.contested && influence.success != "" {
				quarter[n].contested++
				if influence.success == "yes" {
					quarter[n].won++
				}
			}
		}
		quarters[quarterStart(d.closedAt)] = quarter
	}

	for i := range redacted.decisions {
		d := &redacted.decisions[i]
		begin := quarterStart(d.closedAt)
		end := begin.AddDate(0, 3, 0)
		isWholeQuarter := !begin.Before(from) && (to.IsZero() || !end.After(to)) && !end.After(asOf)

		for n := range d.users {
			influence := &d.users[n]
			quarter := quarters[begin][n]
			influence.pivotal, influence.margin = "", 0
			influence.traced = influence.takenUp // without objections, which are ballots
			if !isWholeQuarter || quarter.contested < minContested || quarter.won == 0 || quarter.won == quarter.contested {
				influence.success, influence.divergent = "", false
			}
		}
	}

	return &redacted
}

func quarterStart(at time.Time) time.Time {
	at = at.UTC()
	return time.Date(at.Year(), (at.Month()-1)/3*3+1, 1, 0, 0, 0, 0, time.UTC)
}

// isContested reports whether evaluators see the total, and it does not reveal what most members of a group wanted.
func isContested(state *decision.State, group role.Party) bool {
	var vote disclosure.Vote
	voted := 0 // members of the group
	for _, voter := range state.Poll().Voters {
		vote.Weighted = vote.Weighted || voter.Weight != 1
		switch state.Choice(voter.Participant) {
		case eventv1.Choice_CHOICE_FOR:
			vote.All.For++
		case eventv1.Choice_CHOICE_AGAINST:
			vote.All.Against++
		case eventv1.Choice_CHOICE_ABSTAIN:
			vote.All.Abstain++
		default:
			continue
		}

		if slices.Contains(group.Members, voter.Participant) {
			voted++
		}
	}

	return vote.ForEvaluators(state.SmallCells.Current()).Total && vote.All.Open(voted)
}
