package overviewtext

import (
	"tavolo/pkg/domain/followup"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Number returns the value of a figure for which IsNumber holds.
func (f Figure) Number() (n int, isMinimum bool) { return int(f.n), f.state == minimum }

// CountsToCompute is Counts for a file, in which no neighbouring word or note says what a number leaves out.
func (d Department) CountsToCompute() Counts {
	counts := d.Counts()
	if counts.Decisions.IsZero() { // people count only at meetings with decisions
		counts.Users, counts.People = Figure{}, Figure{}
	}
	if !counts.Proposed.IsNumber() {
		counts.Adopted = counts.Proposed
	}
	if counts.Confirmed.IsZero() && d.Page().GetAnswersWithheld() {
		counts.Confirmed.state = withheld
	}
	return counts
}

// WithResult returns the number of decisions on a matter in which service users had a say, and of which this came.
func (d Department) WithResult(matter eventv1.Matter, result followup.Result) Figure {
	counts, isKnown := Results(PartsOn(matter, d.Page())...)
	if !isKnown || d.Page() == nil {
		return Figure{}
	}
	return exactly(counts[result])
}
