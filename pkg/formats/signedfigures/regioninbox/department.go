// Package regioninbox keeps the signed files that a region's server has received, and selects from them the figures of a
// period (docs/rules/figures.md, "Departments on other servers"). Package signedfigures defines the format.
package regioninbox

import (
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/italy"
	"tavolo/pkg/domain/territory"
	"tavolo/pkg/formats/signedfigures"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Department is a department on another server. Readers share it, and must not change it.
type Department struct {
	signedfigures.Department
	SignedAt time.Time
	Rules    string
}

// SummaryOnly reports whether the department's file has version 1.
func (d *Department) SummaryOnly() bool { return d.Detail == nil }

// RegionAt returns the region to which the department belonged at the end of the quarter that contains t.
func (d *Department) RegionAt(t time.Time) string {
	if d.SummaryOnly() || len(d.Detail.Views) == 0 {
		return d.Region
	}

	region := d.Region
	for i, quarter := range d.Detail.Views[0].Quarters {
		if i == 0 || !QuarterStart(quarter).After(t) {
			region = quarter.Region
		}
	}
	return region
}

// View returns the department as ListWorkspaces lists it, with its region at asOf.
func (d *Department) View(asOf time.Time) *apiv1.WorkspaceView {
	view := &apiv1.WorkspaceView{Id: d.ID, Name: d.Name, Region: d.RegionAt(asOf), SignedAt: timestamppb.New(d.SignedAt)}
	if found, ok := territory.Find(view.Region); ok {
		view.RegionCode = found.Code
	}
	if !d.SummaryOnly() {
		view.SmallCells = d.Detail.SmallCells
	}
	return view
}

// Excerpt is what a file says about a period.
type Excerpt struct {
	Quarters []*apiv1.SignedQuarter
	// Year is nil unless the period is one calendar year or the whole record.
	Year *apiv1.SignedYear
}

// Excerpt returns the figures from from up to but excluding to, either of which may be zero. It has no quarters if the
// department did not exist then. ok is false if the file cannot tell.
func (d *Department) Excerpt(who string, from, to time.Time) (excerpt Excerpt, ok bool) {
	if d.SummaryOnly() {
		return excerpt, false
	}
	i := slices.IndexFunc(d.Detail.Views, func(view *apiv1.SignedView) bool { return view.Who == who })
	if i < 0 || len(d.Detail.Views[i].Quarters) == 0 || from.After(d.SignedAt) {
		return excerpt, false
	}

	view := d.Detail.Views[i]
	isOpenEnded := to.IsZero() || to.After(d.SignedAt)
	for _, quarter := range view.Quarters {
		start := QuarterStart(quarter)
		end := start.AddDate(0, 3, 0)
		switch {
		case !end.After(from), !isOpenEnded && !start.Before(to):
		case start.Before(from), !isOpenEnded && end.After(to):
			return Excerpt{}, false
		default:
			excerpt.Quarters = append(excerpt.Quarters, quarter)
		}
	}

	if year, ok := yearOf(view.Quarters, excerpt.Quarters, from); ok {
		if i := slices.IndexFunc(view.Years, func(y *apiv1.SignedYear) bool { return y.Year == year }); i >= 0 {
			excerpt.Year = view.Years[i]
		}
	}
	return excerpt, true
}

// YearsWithDecisions returns the calendar years in which the department decided anything, in one view of service users.
func (d *Department) YearsWithDecisions(who string) (years []uint32) {
	if d.SummaryOnly() {
		return nil
	}

	for _, view := range d.Detail.Views {
		for _, year := range view.Years {
			basis := year.Headline.GetBasis()
			if view.Who == who && year.Year != 0 && basis.GetDecisions()+basis.GetLeftOut() > 0 {
				years = append(years, year.Year)
			}
		}
	}
	return years
}

// yearOf returns the calendar year whose quarters are exactly the selected ones, or 0 if they are the whole record. A
// record within one year is both, so from decides.
func yearOf(all, selected []*apiv1.SignedQuarter, from time.Time) (year uint32, ok bool) {
	if len(selected) == 0 {
		return 0, false
	}

	year = selected[0].Year
	isOtherYear := func(quarter *apiv1.SignedQuarter) bool { return quarter.Year != year }
	isOneYear := slices.Equal(selected, slices.DeleteFunc(slices.Clone(all), isOtherYear))
	if len(selected) == len(all) && (from.IsZero() || !isOneYear) {
		return 0, true
	}
	return year, isOneYear
}

// QuarterStart returns the midnight in Italy at which a quarter begins.
func QuarterStart(quarter *apiv1.SignedQuarter) time.Time {
	return time.Date(int(quarter.Year), time.Month(3*quarter.Quarter-2), 1, 0, 0, 0, 0, italy.Zone)
}
