package evidence

import "math"

// Methods by which intervals are computed, as the API names them.
const (
	MethodWilson      = "wilson"
	MethodDepartments = "departments"
	MethodIndependent = "independent"
	MethodPaired      = "paired"
)

// Clustered returns the interval of a share over several departments. The department is the unit, because decisions of
// one department resemble each other: the Wilson interval uses as many cases as the design effect leaves (ratio
// estimator; Kish 1965). One department has the plain Wilson interval.
func Clustered(departments []Share) (sum Share, interval Interval, method string) {
	var withCases []Share
	for _, d := range departments {
		if d.Whole > 0 {
			withCases = append(withCases, d)
			sum = sum.plus(d)
		}
	}

	if len(withCases) < 2 {
		return sum, sum.Wilson(), MethodWilson
	}

	// As in the formula: n cases in k departments, of which the share p has the property.
	n, k := float64(sum.Whole), float64(len(withCases))
	p := sum.fraction()
	effectiveSize := k // if all or none have the property, each department counts once
	if p > 0 && p < 1 {
		squares := 0.0
		for _, d := range withCases {
			squares += math.Pow(float64(d.Part)-p*float64(d.Whole), 2)
		}
		variance := k / (k - 1) * squares / (n * n)
		effectiveSize = n
		if variance > 0 {
			effectiveSize = min(n, p*(1-p)/variance)
		}
	}

	return sum, wilson(sum, effectiveSize), MethodDepartments
}

// Apart compares two shares of different decisions, each by department. ok is false if one of them has no cases.
func Apart(first, second []Share) (d Difference, method string, ok bool) {
	a, aInterval, aMethod := Clustered(first)
	b, bInterval, bMethod := Clustered(second)
	method = MethodIndependent
	if aMethod == MethodDepartments || bMethod == MethodDepartments {
		method = MethodDepartments
	}

	d, ok = newcombeDifference(a, b, aInterval, bInterval)
	return d, method, ok
}

// Pairs counts decisions that are judged twice, by which of the two judgements have a property.
type Pairs struct{ Both, First, Second, Neither int }

// Shares are those of the first and of the second judgement.
func (p Pairs) Shares() (first, second Share) {
	n := p.Both + p.First + p.Second + p.Neither
	return Share{p.Both + p.First, n}, Share{p.Both + p.Second, n}
}

// Less compares two judgements of the same decisions: the difference and its 95% interval (Newcombe 1998, paired
// shares, method 10). ok is false without decisions.
func (p Pairs) Less() (d Difference, ok bool) {
	first, second := p.Shares()
	if first.Whole == 0 {
		return Difference{Interval: Interval{-1, 1}}, false
	}

	// As in the paper: n pairs, and the correlation phi of the two judgements.
	n := float64(first.Whole)
	phi := 0.0
	cross := float64(p.Both*p.Neither - p.First*p.Second)
	margins := float64(first.Part) * (n - float64(first.Part)) * float64(second.Part) * (n - float64(second.Part))
	if margins > 0 {
		if cross > 0 {
			cross = max(cross-n/2, 0)
		}
		phi = cross / math.Sqrt(margins)
	}

	x, y := first.fraction(), second.fraction()
	a, b := first.Wilson(), second.Wilson()
	width := func(u, v float64) float64 { return math.Sqrt(max(u*u-2*phi*u*v+v*v, 0)) }
	below, above := width(x-a.Low, b.High-y), width(a.High-x, y-b.Low)
	return Difference{By: x - y, Interval: Interval{Low: x - y - below, High: x - y + above}}, true
}

// PairedApart is Pairs.Less over several departments, with the department as the unit.
func PairedApart(departments []Pairs) (difference Difference, first, second Share, method string, ok bool) {
	var sum Pairs
	var withCases []Pairs
	for _, p := range departments {
		if share, _ := p.Shares(); share.Whole > 0 {
			withCases = append(withCases, p)
			sum.Both += p.Both
			sum.First += p.First
			sum.Second += p.Second
			sum.Neither += p.Neither
		}
	}

	first, second = sum.Shares()
	difference, ok = sum.Less()
	if len(withCases) < 2 || !ok {
		return difference, first, second, MethodPaired, ok
	}

	n, k := float64(first.Whole), float64(len(withCases)) // cases and departments, as in Clustered
	squares := 0.0
	for _, p := range withCases {
		share, _ := p.Shares()
		squares += math.Pow(float64(p.First-p.Second)-difference.By*float64(share.Whole), 2)
	}

	halfWidth := normalQuantile * math.Sqrt(k/(k-1)*squares) / n
	difference.Low = min(difference.Low, difference.By-halfWidth)
	difference.High = max(difference.High, difference.By+halfWidth)
	return difference, first, second, MethodPaired, true
}
