package evidence

import (
	"math"
	"slices"
)

// Agreement measures how well two evaluators agree after judging the same cases independently.
type Agreement struct {
	// Same counts the cases that both evaluators judged identically. Cases counts all cases that they judged.
	Same, Cases int
	// Kappa is Cohen's kappa (1960), if Defined is true: 1 means full agreement, and 0 means chance level.
	Kappa float64
	Interval
	// Defined is true if Kappa is meaningful. It is false if nothing was judged, or if an evaluator's answer never
	// varied.
	Defined bool
}

// Agree computes Cohen's kappa for two evaluators, with its 95% confidence interval. table[i][j] is the number of cases
// to which the first evaluator gave judgement i and the second gave judgement j.
func Agree(table [][]int) Agreement {
	categoryCount := len(table)
	rowMarginals, colMarginals := make([]float64, categoryCount), make([]float64, categoryCount)
	result := Agreement{Interval: Interval{-1, 1}}
	for i, row := range table {
		for j, n := range row {
			result.Cases += n
			rowMarginals[i] += float64(n)
			colMarginals[j] += float64(n)
		}
		result.Same += row[i]
	}

	sampleSize := float64(result.Cases)
	chanceAgreement := 0.0
	for i := range categoryCount {
		rowMarginals[i], colMarginals[i] = rowMarginals[i]/sampleSize, colMarginals[i]/sampleSize
		chanceAgreement += rowMarginals[i] * colMarginals[i]
	}

	// If an evaluator never varied, kappa would be 0 with an interval of zero width, so leave it undefined.
	if result.Cases == 0 || slices.Max(rowMarginals) == 1 || slices.Max(colMarginals) == 1 {
		return result
	}

	result.Defined = true
	result.Kappa = (float64(result.Same)/sampleSize - chanceAgreement) / (1 - chanceAgreement)
	if result.Same == result.Cases {
		// With perfect agreement, the variance formula below gives an interval of zero width, which a small sample
		// cannot justify. Use the lowest plausible rate of agreement (by the Wilson interval) for the lower end.
		minAgreementRate := Share{result.Same, result.Cases}.Wilson().Low
		result.Interval = Interval{Low: (minAgreementRate - chanceAgreement) / (1 - chanceAgreement), High: 1}
		return result
	}

	// Sum the two terms of kappa's large-sample variance, from Fleiss, Cohen and Everitt (1969).
	diagonalTerm, offDiagonalTerm := 0.0, 0.0
	for i, row := range table {
		for j, n := range row {
			p := float64(n) / sampleSize
			if i == j {
				diagonalTerm += p * math.Pow(1-(rowMarginals[i]+colMarginals[i])*(1-result.Kappa), 2)
			} else {
				offDiagonalTerm += p * math.Pow(colMarginals[i]+rowMarginals[j], 2)
			}
		}
	}

	correction := math.Pow(result.Kappa-chanceAgreement*(1-result.Kappa), 2)
	scaledVariance := max(diagonalTerm+math.Pow(1-result.Kappa, 2)*offDiagonalTerm-correction, 0)
	halfWidth := normalQuantile * math.Sqrt(scaledVariance/sampleSize) / (1 - chanceAgreement)
	result.Interval = Interval{max(result.Kappa-halfWidth, -1), min(result.Kappa+halfWidth, 1)}

	return result
}
