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
	out := *r
	out.decisions = slices.Clone(r.decisions)
	type count struct{ all, won int }
	quarters := map[time.Time]both[count]{}

	for _, d := range out.decisions {
		q := quarters[quarterStart(d.at)]
		for n, e := range d.users {
			if e.contested && e.success != "" {
				q[n].all++
				if e.success == "yes" {
					q[n].won++
				}
			}
		}
		quarters[quarterStart(d.at)] = q
	}

	for i := range out.decisions {
		d := &out.decisions[i]
		begin := quarterStart(d.at)
		end := begin.AddDate(0, 3, 0)
		whole := !begin.Before(from) && (to.IsZero() || !end.After(to)) && !end.After(asOf)

		for n := range d.users {
			e, q := &d.users[n], quarters[begin][n]
			e.pivotal, e.margin, e.traced = "", 0, e.takenUp
			if !whole || q.all < minContested || q.won == 0 || q.won == q.all {
				e.success, e.divergent = "", false
			}
		}
	}

	return &out
}

// quarterStart returns the start of the quarter, in UTC.
func quarterStart(at time.Time) time.Time {
	at = at.UTC()
	return time.Date(at.Year(), (at.Month()-1)/3*3+1, 1, 0, 0, 0, 0, time.UTC)
}

// isContested reports whether evaluators see the total, and it does not reveal what most members of a group wanted.
func isContested(d *decision.State, group role.Party) bool {
	v, voted := disclosure.Vote{}, 0
	for _, one := range d.Poll().Voters {
		v.Weighted = v.Weighted || one.Weight != 1
		switch d.Choice(one.Participant) {
		case eventv1.Choice_CHOICE_FOR:
			v.All.For++
		case eventv1.Choice_CHOICE_AGAINST:
			v.All.Against++
		case eventv1.Choice_CHOICE_ABSTAIN:
			v.All.Abstain++
		default:
			continue
		}

		if slices.Contains(group.Members, one.Participant) {
			voted++
		}
	}

	return v.ForEvaluators(d.SmallCells.Current()).Total && v.All.Open(voted)
}
