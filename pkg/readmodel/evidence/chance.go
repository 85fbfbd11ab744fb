package evidence

import "math"

// This file has the exact significance test that keeps random variation from raising a caution (docs/rules/figures.md,
// "Cautions"). Approximations such as Wilson's raise too many false alarms with the five or ten cases of a small
// department.

// significanceLevel is the one-sided significance level of the test, which corresponds to a two-sided 95% interval.
// The small margin makes an exact tie count as not significant, regardless of rounding.
const significanceLevel = 0.025 - 1e-9

// exceeds reports whether the share is significantly higher than baselineRate, by a one-sided exact binomial test. This
// is equivalent to the share's 95% Clopper-Pearson interval lying above that rate.
func (s Share) exceeds(baselineRate float64) bool {
	pValue := 0.0
	for k := s.Part; k <= s.Whole; k++ {
		// The binomial probability of exactly k matching cases, in logarithms to avoid overflow.
		logProbability := logChoose(s.Whole, k) + float64(k)*math.Log(baselineRate) +
			float64(s.Whole-k)*math.Log1p(-baselineRate)
		pValue += math.Exp(logProbability)
	}
	return pValue < significanceLevel
}

func logChoose(n, k int) float64 {
	logFactorial := func(n int) float64 {
		value, _ := math.Lgamma(float64(n + 1))
		return value
	}
	return logFactorial(n) - logFactorial(k) - logFactorial(n-k)
}

func (s Share) complement() Share { return Share{s.Whole - s.Part, s.Whole} }
