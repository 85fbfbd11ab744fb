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
func Clustered(departments []Share) (sum Share, i Interval, method string) {
	var seen []Share
	for _, d := range departments {
		if d.Whole > 0 {
			seen, sum = append(seen, d), sum.plus(d)
		}
	}

	if len(seen) < 2 {
		return sum, sum.Wilson(), MethodWilson
	}

	n, k := float64(sum.Whole), float64(len(seen))
	p := float64(sum.Part) / n
	effective := k // if all or none have the property, each department counts once
	if p > 0 && p < 1 {
		squares := 0.0
		for _, d := range seen {
			squares += math.Pow(float64(d.Part)-p*float64(d.Whole), 2)
		}
		variance := k / (k - 1) * squares / (n * n)
		effective = n
		if variance > 0 {
			effective = min(n, p*(1-p)/variance)
		}
	}

	return sum, wilson(sum, effective), MethodDepartments
}

// Apart compares two shares that are counted in different decisions, each in its departments. ok is false if one of
// them has no cases.
func Apart(first, second []Share) (d Difference, method string, ok bool) {
	a, i, one := Clustered(first)
	b, j, other := Clustered(second)
	method = MethodIndependent
	if one == MethodDepartments || other == MethodDepartments {
		method = MethodDepartments
	}
	if a.Whole == 0 || b.Whole == 0 {
		return Difference{Interval: Interval{-1, 1}}, method, false
	}

	p, q := float64(a.Part)/float64(a.Whole), float64(b.Part)/float64(b.Whole)
	return Difference{p - q, Interval{
		p - q - math.Hypot(p-i.Low, j.High-q), p - q + math.Hypot(i.High-p, q-j.Low),
	}}, method, true
}

// Pairs counts decisions that are judged twice: in how many both have a property, only the first, only the second, or
// neither.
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

	n, a, b := float64(first.Whole), first.Wilson(), second.Wilson()
	x, y := float64(first.Part)/n, float64(second.Part)/n
	phi, cross := 0.0, float64(p.Both*p.Neither-p.First*p.Second)
	if margins := float64(first.Part) * (n - float64(first.Part)) * float64(
		second.Part,
	) * (n - float64(second.Part)); margins > 0 {
		if cross > 0 {
			cross = max(cross-n/2, 0)
		}
		phi = cross / math.Sqrt(margins)
	}

	width := func(u, v float64) float64 { return math.Sqrt(max(u*u-2*phi*u*v+v*v, 0)) }
	return Difference{x - y, Interval{x - y - width(x-a.Low, b.High-y), x - y + width(a.High-x, y-b.Low)}}, true
}

// PairedApart is Pairs.Less over several departments, with the department as the unit.
func PairedApart(departments []Pairs) (d Difference, first, second Share, method string, ok bool) {
	var sum Pairs
	var seen []Pairs
	for _, p := range departments {
		if f, _ := p.Shares(); f.Whole > 0 {
			seen = append(seen, p)
			sum = Pairs{sum.Both + p.Both, sum.First + p.First, sum.Second + p.Second, sum.Neither + p.Neither}
		}
	}

	first, second = sum.Shares()
	d, ok = sum.Less()
	if len(seen) < 2 || !ok {
		return d, first, second, MethodPaired, ok
	}

	n, k, squares := float64(first.Whole), float64(len(seen)), 0.0
	for _, p := range seen {
		f, _ := p.Shares()
		squares += math.Pow(float64(p.First-p.Second)-d.By*float64(f.Whole), 2)
	}

	half := normalQuantile * math.Sqrt(k/(k-1)*squares) / n
	d.Low, d.High = min(d.Low, d.By-half), max(d.High, d.By+half)
	return d, first, second, MethodPaired, true
}
