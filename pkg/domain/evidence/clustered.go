package evidence

import "math"

// The methods by which a confidence interval was computed, as reported in the API.
const (
	MethodWilson      = "wilson"      // the Wilson interval of a single share
	MethodDepartments = "departments" // Wilson intervals, widened because decisions are clustered by department
	MethodIndependent = "independent" // Newcombe's interval for the difference of two independent shares
	MethodPaired      = "paired"      // Newcombe's interval for the difference of two shares of the same cases
)

// Clustered adds up the shares of several departments. It returns the sum, its 95% confidence interval, and the name of
// the method used.
//
// Decisions of one department resemble each other, so they are not independent cases. With several departments, the
// interval is therefore computed for a smaller, effective sample size.
func Clustered(departments []Share) (sum Share, interval Interval, method string) {
	var nonEmpty []Share
	for _, d := range departments {
		if d.Whole > 0 {
			nonEmpty = append(nonEmpty, d)
			sum = sum.plus(d)
		}
	}

	if len(nonEmpty) < 2 {
		return sum, sum.Wilson(), MethodWilson
	}

	return sum, wilson(sum, effectiveSampleSize(sum, nonEmpty)), MethodDepartments
}

// effectiveSampleSize returns the number of independent cases that would be as informative as the given departments'
// cases, which are clustered (ratio estimator; Kish 1965). sum is the total of at least two departments.
func effectiveSampleSize(sum Share, departments []Share) float64 {
	caseCount, departmentCount := float64(sum.Whole), float64(len(departments))
	p := sum.fraction()
	if p <= 0 || p >= 1 { // without any variation, each department counts as one case
		return departmentCount
	}

	squaredDeviations := 0.0
	for _, d := range departments {
		squaredDeviations += math.Pow(float64(d.Part)-p*float64(d.Whole), 2)
	}

	variance := departmentCount / (departmentCount - 1) * squaredDeviations / (caseCount * caseCount)
	if variance > 0 {
		return min(caseCount, p*(1-p)/variance)
	}
	return caseCount
}

// IndependentDifference returns first minus second for two independent samples of decisions, with its 95% confidence
// interval and the method used. Each sample has one share per department. ok is false if either sample is empty.
func IndependentDifference(first, second []Share) (d Difference, method string, ok bool) {
	firstSum, firstInterval, firstMethod := Clustered(first)
	secondSum, secondInterval, secondMethod := Clustered(second)
	method = MethodIndependent
	if firstMethod == MethodDepartments || secondMethod == MethodDepartments {
		method = MethodDepartments
	}

	d, ok = newcombeDifference(firstSum, secondSum, firstInterval, secondInterval)
	return d, method, ok
}

// Pairs is a 2x2 table for decisions that were each judged in two ways. It counts the decisions that have some property
// under both judgements, only the first, only the second, or neither.
type Pairs struct{ Both, First, Second, Neither int }

// Shares returns the share of decisions that have the property under the first judgement, and under the second.
func (p Pairs) Shares() (first, second Share) {
	n := p.Both + p.First + p.Second + p.Neither
	return Share{p.Both + p.First, n}, Share{p.Both + p.Second, n}
}

// Difference returns the share under the first judgement minus the share under the second, with its 95% confidence
// interval (Newcombe 1998, paired shares, method 10). ok is false if there are no decisions.
func (p Pairs) Difference() (d Difference, ok bool) {
	first, second := p.Shares()
	if first.Whole == 0 {
		return Difference{Interval: Interval{-1, 1}}, false
	}

	phi := p.correlation()
	combineMargins := func(u, v float64) float64 { return math.Sqrt(max(u*u-2*phi*u*v+v*v, 0)) }

	x, y := first.fraction(), second.fraction()
	xInterval, yInterval := first.Wilson(), second.Wilson()
	marginBelow := combineMargins(x-xInterval.Low, yInterval.High-y)
	marginAbove := combineMargins(xInterval.High-x, y-yInterval.Low)
	return Difference{By: x - y, Interval: Interval{Low: x - y - marginBelow, High: x - y + marginAbove}}, true
}

// correlation returns the phi coefficient of the 2x2 table p, with the continuity correction of Newcombe (1998).
func (p Pairs) correlation() float64 {
	first, second := p.Shares()
	n, firstCount, secondCount := float64(first.Whole), float64(first.Part), float64(second.Part)
	productOfTotals := firstCount * (n - firstCount) * secondCount * (n - secondCount)
	if productOfTotals <= 0 { // one of the two judgements never varies
		return 0
	}

	determinant := float64(p.Both*p.Neither - p.First*p.Second)
	if determinant > 0 {
		determinant = max(determinant-n/2, 0) // the continuity correction
	}
	return determinant / math.Sqrt(productOfTotals)
}

// PairedApart compares two shares of the same decisions, pooled over several departments. It returns their difference
// with a 95% confidence interval, the two pooled shares, and the name of the method used. ok is false if there are no
// decisions.
func PairedApart(departments []Pairs) (difference Difference, first, second Share, method string, ok bool) {
	var sum Pairs
	var nonEmpty []Pairs
	for _, p := range departments {
		if share, _ := p.Shares(); share.Whole > 0 {
			nonEmpty = append(nonEmpty, p)
			sum.Both += p.Both
			sum.First += p.First
			sum.Second += p.Second
			sum.Neither += p.Neither
		}
	}

	first, second = sum.Shares()
	difference, ok = sum.Difference()
	if len(nonEmpty) < 2 || !ok {
		return difference, first, second, MethodPaired, ok
	}

	// Widen the interval if the difference varies between departments.
	caseCount, departmentCount := float64(first.Whole), float64(len(nonEmpty))
	squaredDeviations := 0.0
	for _, p := range nonEmpty {
		share, _ := p.Shares()
		observed, expected := float64(p.First-p.Second), difference.By*float64(share.Whole)
		squaredDeviations += math.Pow(observed-expected, 2)
	}

	halfWidth := normalQuantile * math.Sqrt(departmentCount/(departmentCount-1)*squaredDeviations) / caseCount
	difference.Low = min(difference.Low, difference.By-halfWidth)
	difference.High = max(difference.High, difference.By+halfWidth)
	return difference, first, second, MethodPaired, true
}
