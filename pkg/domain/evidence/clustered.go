package evidence

import "math"

// The methods by which a confidence interval was computed, as reported in the API.
const (
	MethodWilson      = "wilson"
	MethodDepartments = "departments" // the Wilson method, adjusted for clustering by department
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
// interval. Each sample has one proportion (Share) per department. method names how the interval was computed, and is
// MethodDepartments if the interval was widened for clustering by department. ok is false if a sample is empty.
func IndependentDifference(first, second []Share) (d Difference, method string, ok bool) {
	firstPooledShare, firstInterval, firstMethod := Clustered(first)
	secondPooledShare, secondInterval, secondMethod := Clustered(second)
	method = MethodIndependent
	if firstMethod == MethodDepartments || secondMethod == MethodDepartments {
		method = MethodDepartments
	}

	d, ok = newcombeDifference(firstPooledShare, secondPooledShare, firstInterval, secondInterval)
	return d, method, ok
}

// Pairs is a 2x2 contingency table for two yes/no questions about the same decisions, such as "were users decisive?"
// and "were professionals decisive?". It counts yes to both, to only the first, to only the second, and to neither.
type Pairs struct{ Both, First, Second, Neither int }

// Shares returns the marginals of the 2x2 table: the share of "yes" for its first question and for its second.
func (p Pairs) Shares() (first, second Share) {
	decisionCount := p.Both + p.First + p.Second + p.Neither
	return Share{p.Both + p.First, decisionCount}, Share{p.Both + p.Second, decisionCount}
}

// Difference returns the 2x2 table's share of "yes" for its first question minus the share for its second, with a 95%
// confidence interval (Newcombe 1998, paired shares, method 10). ok is false if the table is empty.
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

// correlation returns the phi coefficient of the 2x2 contingency table p, with Newcombe's (1998) continuity correction.
func (p Pairs) correlation() float64 {
	rowMarginal, colMarginal := p.Shares()
	n, rowTotal, colTotal := float64(rowMarginal.Whole), float64(rowMarginal.Part), float64(colMarginal.Part)
	productOfTotals := rowTotal * (n - rowTotal) * colTotal * (n - colTotal)
	if productOfTotals <= 0 {
		return 0
	}

	determinant := float64(p.Both*p.Neither - p.First*p.Second)
	if determinant > 0 {
		determinant = max(determinant-n/2, 0) // the continuity correction
	}
	return determinant / math.Sqrt(productOfTotals)
}

// PairedApart compares two paired shares, for example how often users and professionals were decisive in the same
// decisions. It pools one 2x2 table per department. It returns the difference with a 95% confidence interval, the two
// pooled shares, and the name of the method used. ok is false if there are no decisions.
func PairedApart(departments []Pairs) (difference Difference, first, second Share, method string, ok bool) {
	var pooledTable Pairs
	var nonEmptyTables []Pairs
	for _, p := range departments {
		if share, _ := p.Shares(); share.Whole > 0 {
			nonEmptyTables = append(nonEmptyTables, p)
			pooledTable.Both += p.Both
			pooledTable.First += p.First
			pooledTable.Second += p.Second
			pooledTable.Neither += p.Neither
		}
	}

	first, second = pooledTable.Shares()
	difference, ok = pooledTable.Difference()
	if len(nonEmptyTables) < 2 || !ok {
		return difference, first, second, MethodPaired, ok
	}

	// Widen the interval if the difference varies between departments. A department's gap is its first "yes" count
	// minus its second. The expected gap is the overall difference times the department's number of decisions.
	decisionCount, departmentCount := float64(first.Whole), float64(len(nonEmptyTables))
	squaredDeviations := 0.0
	for _, p := range nonEmptyTables {
		share, _ := p.Shares()
		observedGap, expectedGap := float64(p.First-p.Second), difference.By*float64(share.Whole)
		squaredDeviations += math.Pow(observedGap-expectedGap, 2)
	}

	halfWidth := normalQuantile * math.Sqrt(departmentCount/(departmentCount-1)*squaredDeviations) / decisionCount
	difference.Low = min(difference.Low, difference.By-halfWidth)
	difference.High = max(difference.High, difference.By+halfWidth)
	return difference, first, second, MethodPaired, true
}
