package evidence

import (
	"math"
	"slices"
)

// Agreement is how well two evaluators agree who judged the same cases independently.
type Agreement struct {
	// Same is how many of the Cases got the same judgement.
	Same, Cases int
	// Kappa is Cohen's kappa (1960): 1 for full agreement, 0 for agreement by chance. It is valid only if Defined.
	Kappa float64
	Interval
	// Defined is false without cases, or if one evaluator always gave the same judgement. Agreement then cannot be
	// distinguished from chance.
	Defined bool
}

// Agree compares two evaluators. table counts the cases, with a row for each judgement of the first and a column for
// each of the second, in the same order.
//
// The interval is the 95% interval for large samples (Fleiss, Cohen and Everitt 1969). With full agreement it would
// have no width, which a small sample cannot justify. Its lower end then comes from the Wilson interval of the share
// of agreement, with the observed agreement by chance.
func Agree(table [][]int) Agreement {
	k := len(table)
	rows, columns := make([]float64, k), make([]float64, k)
	a := Agreement{Interval: Interval{-1, 1}}
	for i, row := range table {
		for j, n := range row {
			a.Cases += n
			rows[i], columns[j] = rows[i]+float64(n), columns[j]+float64(n)
		}
		a.Same += row[i]
	}

	all := float64(a.Cases)
	chance := 0.0
	for i := range k {
		rows[i], columns[i] = rows[i]/all, columns[i]/all
		chance += rows[i] * columns[i]
	}

	// Otherwise kappa would always be 0 with an interval of no width.
	if a.Cases == 0 || slices.Max(rows) == 1 || slices.Max(columns) == 1 {
		return a
	}

	a.Defined = true
	same := float64(a.Same) / all
	a.Kappa = (same - chance) / (1 - chance)
	if a.Same == a.Cases {
		a.Interval = Interval{(Share{a.Same, a.Cases}.Wilson().Low - chance) / (1 - chance), 1}
		return a
	}

	on, off := 0.0, 0.0
	for i, row := range table {
		for j, n := range row {
			p := float64(n) / all
			if i == j {
				on += p * math.Pow(1-(rows[i]+columns[i])*(1-a.Kappa), 2)
			} else {
				off += p * math.Pow(columns[i]+rows[j], 2)
			}
		}
	}

	rest := math.Pow(a.Kappa-chance*(1-a.Kappa), 2)
	half := normalQuantile * math.Sqrt(max(on+math.Pow(1-a.Kappa, 2)*off-rest, 0)/all) / (1 - chance)
	a.Interval = Interval{max(a.Kappa-half, -1), min(a.Kappa+half, 1)}

	return a
}
