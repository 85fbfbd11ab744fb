package evidence

import (
	"math"
	"slices"
)

// Agreement measures how well two evaluators agree after judging the same cases independently.
type Agreement struct {
	// Cases is the number of cases, and Same the number on which both evaluators gave the same judgement.
	Same, Cases int
	// Kappa is Cohen's kappa (1960), if Defined is true: 1 means full agreement, and 0 means chance level.
	Kappa float64
	Interval
	// Defined is false if Kappa is meaningless: there are no cases, or one evaluator never varied their judgement.
	Defined bool
}

// Agree computes Cohen's kappa for two evaluators, with its 95% confidence interval. table[i][j] is the number of cases
// to which the first evaluator gave judgement i and the second gave judgement j.
func Agree(table [][]int) Agreement {
	judgementCount := len(table)
	// rows and columns first hold the table's totals, and then their shares of all cases.
	rows, columns := make([]float64, judgementCount), make([]float64, judgementCount)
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
	chanceAgreement := 0.0
	for i := range judgementCount {
		rows[i], columns[i] = rows[i]/cases, columns[i]/cases
		chanceAgreement += rows[i] * columns[i]
	}

	// If an evaluator never varied, kappa would be 0 with an interval of zero width, so leave it undefined.
	if result.Cases == 0 || slices.Max(rows) == 1 || slices.Max(columns) == 1 {
		return result
	}

	result.Defined = true
	observedAgreement := float64(result.Same) / cases
	result.Kappa = (observedAgreement - chanceAgreement) / (1 - chanceAgreement)
	if result.Same == result.Cases {
		// The usual interval would have zero width, which a small sample cannot justify. Compute the lower end from the
		// Wilson interval of the observed agreement instead.
		lowestAgreement := Share{result.Same, result.Cases}.Wilson().Low
		result.Interval = Interval{Low: (lowestAgreement - chanceAgreement) / (1 - chanceAgreement), High: 1}
		return result
	}

	// The large-sample variance of kappa, from Fleiss, Cohen and Everitt (1969).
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

	correction := math.Pow(result.Kappa-chanceAgreement*(1-result.Kappa), 2)
	scaledVariance := max(diagonal+math.Pow(1-result.Kappa, 2)*offDiagonal-correction, 0)
	halfWidth := normalQuantile * math.Sqrt(scaledVariance/cases) / (1 - chanceAgreement)
	result.Interval = Interval{max(result.Kappa-halfWidth, -1), min(result.Kappa+halfWidth, 1)}

	return result
}
