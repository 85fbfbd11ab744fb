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
	judgements := len(table)
	rows, columns := make([]float64, judgements), make([]float64, judgements)
	result := Agreement{Interval: Interval{-1, 1}}
	for i, row := range table {
		for j, n := range row {
			result.Cases += n
			rows[i] += float64(n)
			columns[j] += float64(n)
		}
		result.Same += row[i]
	}

	cases := float64(result.Cases)
	chance := 0.0
	for i := range judgements {
		rows[i], columns[i] = rows[i]/cases, columns[i]/cases
		chance += rows[i] * columns[i]
	}

	// Otherwise kappa would always be 0 with an interval of no width.
	if result.Cases == 0 || slices.Max(rows) == 1 || slices.Max(columns) == 1 {
		return result
	}

	result.Defined = true
	observed := float64(result.Same) / cases
	result.Kappa = (observed - chance) / (1 - chance)
	if result.Same == result.Cases {
		lowestAgreement := Share{result.Same, result.Cases}.Wilson().Low
		result.Interval = Interval{Low: (lowestAgreement - chance) / (1 - chance), High: 1}
		return result
	}

	diagonal, offDiagonal := 0.0, 0.0
	for i, row := range table {
		for j, n := range row {
			p := float64(n) / cases
			if i == j {
				diagonal += p * math.Pow(1-(rows[i]+columns[i])*(1-result.Kappa), 2)
			} else {
				offDiagonal += p * math.Pow(columns[i]+rows[j], 2)
			}
		}
	}

	correction := math.Pow(result.Kappa-chance*(1-result.Kappa), 2)
	spread := max(diagonal+math.Pow(1-result.Kappa, 2)*offDiagonal-correction, 0)
	halfWidth := normalQuantile * math.Sqrt(spread/cases) / (1 - chance)
	result.Interval = Interval{max(result.Kappa-halfWidth, -1), min(result.Kappa+halfWidth, 1)}

	return result
}
