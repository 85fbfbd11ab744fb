package evidence

import (
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Visit is what service users told an evaluator about their group's decisions (docs/rules/figures.md, "An evaluator's
// visit").
type Visit struct {
	Initiative string
	Number     uint32
	// Day is the first moment of the visit's day.
	Day time.Time
	// SheetMadeAt is the minute in which the list of decisions was made, or zero if the visit does not say.
	SheetMadeAt time.Time
	// Seq is the log sequence of the commit that recorded the visit.
	Seq   uint64
	Asked uint32
	// Confirmed and Denied are the matters for which they said that it was, or was not, as recorded.
	Confirmed, Denied  []eventv1.Matter
	DecidedWithoutThem bool
	// WithoutThemRecorded is true if the record itself has a decision without them. Reading.ApplyLabels sets it.
	WithoutThemRecorded bool
	// Missing has the matters on which they miss a decision in the list.
	Missing            []eventv1.Matter
	AskedWhatIsMissing bool
	// DeniedDecisions has the full ids of the decisions on the denied matters that it covers. Only PeriodData sets it.
	DeniedDecisions []string
}

func visitsOf(group *aggregate.Aggregate) (visits []Visit) {
	for _, v := range group.Initiative.Visits {
		if !v.Withdrawn {
			visits = append(visits, Visit{
				Initiative: group.ID, Number: v.Number, Day: v.Day, SheetMadeAt: v.SheetMadeAt, Seq: v.Seq, Asked: v.Asked,
				Confirmed: v.Confirmed, Denied: v.Denied, DecidedWithoutThem: v.DecidedWithoutThem,
				Missing: v.Missing.GetMatters(), AskedWhatIsMissing: v.Missing != nil,
			})
		}
	}
	return visits
}

// Months returns the twelve months up to the end of the visit's day, about which the evaluator asks.
func (v *Visit) Months() (from, to time.Time) {
	day := v.Day.In(italy.Zone) // a decoded instant is in UTC
	return day.AddDate(-1, 0, 0), day.AddDate(0, 0, 1)
}

// sheetHas reports whether the visit's sheet could show a commit.
func (v *Visit) sheetHas(seq uint64, recordedAt time.Time) bool {
	_, end := v.Months()
	if !v.SheetMadeAt.IsZero() {
		end = v.SheetMadeAt.Add(time.Minute)
	}
	return seq < v.Seq && recordedAt.Before(end)
}

func (v *Visit) covers(d *decisionFacts) bool {
	from, to := v.Months()
	return v.sheetHas(d.firstSeq, d.firstClosedRecordedAt) && inPeriod(d.closedAt, from, to) &&
		initiativeOf(d.id) == v.Initiative
}

// Contradicts reports whether service users said that the record is wrong or incomplete.
func (v *Visit) Contradicts() bool {
	return len(v.Denied) > 0 || len(v.Missing) > 0 || v.DecidedWithoutThem && !v.WithoutThemRecorded
}

func (d *decisionFacts) wasTakenWithoutUsers() bool {
	users := &d.userInfluence[0]
	return users.role == role.None || users.traits.Has(WasDecidedElsewhere|WasDecidedAlone)
}

func (d *decisionFacts) applyVisits(visits []Visit) {
	for i := range visits {
		if visit := &visits[i]; visit.covers(d) {
			isUncorrected := visit.sheetHas(d.lastClosedSeq, d.lastClosedRecordedAt)
			d.isConfirmedAtVisit = d.isConfirmedAtVisit || isUncorrected && slices.Contains(visit.Confirmed, d.matter)
			d.isDeniedAtVisit = d.isDeniedAtVisit || slices.Contains(visit.Denied, d.matter)
			visit.WithoutThemRecorded = visit.WithoutThemRecorded || d.wasTakenWithoutUsers()
		}
	}
}

// visitsAbout returns the visits that took place in a period or cover one of its decisions, the latest first.
func (facts *Reading) visitsAbout(from, to time.Time) []Visit {
	var visits []Visit
	for _, visit := range facts.visits {
		isAboutPeriod := inPeriod(visit.Day, from, to)
		for i := range facts.decisions {
			d := &facts.decisions[i]
			if !inPeriod(d.closedAt, from, to) || !visit.covers(d) {
				continue
			}

			isAboutPeriod = true
			if slices.Contains(visit.Denied, d.matter) {
				visit.DeniedDecisions = append(visit.DeniedDecisions, d.id)
			}
		}
		if isAboutPeriod {
			visits = append(visits, visit)
		}
	}

	slices.Reverse(visits)
	slices.SortStableFunc(visits, func(a, b Visit) int { return b.Day.Compare(a.Day) })
	return visits
}
