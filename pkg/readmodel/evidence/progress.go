package evidence

import "time"

// RowProgress says how many of a row's decisions are done.
type RowProgress struct {
	InForce, Done int
	// Distant counts those that are due in more than a year. Such a day keeps a decision from being overdue.
	Distant, LastDueYear int
}

func (p *RowProgress) add(v *Vote, asOf time.Time) {
	isNotFollowedUp := v.Effect == EffectUndated && v.Traits.Has(WasDecidedElsewhere)
	if v.Effect == EffectNotAdopted || isNotFollowedUp {
		return
	}

	p.InForce++
	switch {
	case v.Effect == EffectDone:
		p.Done++
	case v.Effect == EffectDueLater && v.due.After(asOf.AddDate(1, 0, 0)):
		p.Distant++
		p.LastDueYear = max(p.LastDueYear, LastMonth(v.due).Year())
	}
}
