package regioninbox

import (
	"slices"

	"tavolo/pkg/domain/italy"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/wording/overviewtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file derives from the quarters of a signed file what Tavolo 1.1.0 and earlier did not state in it.

// HasUnknownArea reports whether service users attended a group that states no area.
func HasUnknownArea(quarter *apiv1.SignedQuarter) bool {
	if quarter.AreaUnknown != nil {
		return *quarter.AreaUnknown
	}

	tookPartWithoutArea := func(t *apiv1.SignedTally) bool {
		return evidence.IsAreaUnknown(t.Scope, t.Area) && (t.Role == string(role.Decisive) || t.Role == string(role.Consultative))
	}
	return quarter.Engages && slices.ContainsFunc(quarter.Tallies, tookPartWithoutArea)
}

// CompleteVisits says for each visit whether the record has a decision without service users. The file names no group,
// so any decision in the visit's quarters counts. page may be nil.
func CompleteVisits(page *apiv1.FirstPage, quarters []*apiv1.SignedQuarter) {
	if page == nil {
		return
	}

	hadNoRole := func(t *apiv1.SignedTally) bool { return t.Role == string(role.None) }
	for _, visit := range page.Visits {
		if !visit.DecidedWithoutThem || visit.WithoutThemRecorded != nil {
			continue
		}

		day, _ := italy.ParseDay(visit.Day) // checked when the file was read
		from, to := (&evidence.Visit{Day: day}).Months()
		visit.WithoutThemRecorded = new(slices.ContainsFunc(quarters, func(quarter *apiv1.SignedQuarter) bool {
			start := QuarterStart(quarter)
			return start.Before(to) && start.AddDate(0, 3, 0).After(from) && slices.ContainsFunc(quarter.Tallies, hadNoRole)
		}))
	}

	if !slices.ContainsFunc(page.Visits, overviewtext.Contradicts) {
		page.NextSteps = slices.DeleteFunc(page.NextSteps, func(step *apiv1.NextStep) bool {
			return step.Code == string(evidence.NextTalkAfterVisit)
		})
	}
}
