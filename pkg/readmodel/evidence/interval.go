package evidence

import "math"

// This file computes confidence intervals for shares (docs/rules/figures.md, "Uncertainty"). A complete event log
// contains all decisions, so a share that describes the past has no sampling error. Intervals apply only if the
// observed departments are taken to represent all departments (Table 3), or if the decisions so far are used to
// estimate a rate.

// normalQuantile is the z-value of a two-sided 95% confidence interval.
const normalQuantile = 1.959963984540054

// Interval holds the lower and upper bounds of a confidence interval. For a share, both are in [0,1].
type Interval struct{ Low, High float64 }

// Wilson returns the 95% Wilson score interval of the share (Wilson 1927). It returns [0,1] if there are no cases.
func (s Share) Wilson() Interval { return wilson(s, float64(s.Whole)) }

// WilsonOf returns the 95% Wilson interval with the finite population correction, for a share that was sampled from a
// population of known size. The interval has zero width if the whole population was observed.
func (s Share) WilsonOf(population int) Interval {
	if s.Whole > 0 && s.Whole >= population {
		return Interval{s.fraction(), s.fraction()}
	}
	sampleSize, populationSize := float64(s.Whole), float64(population)
	correctedSampleSize := sampleSize * (populationSize - 1) / (populationSize - sampleSize)
	return wilson(s, correctedSampleSize)
}

func wilson(s Share, n float64) Interval {
	if s.Whole <= 0 {
		return Interval{0, 1}
	}

	const z = normalQuantile
	p := s.fraction()
	middle := (p + z*z/(2*n)) / (1 + z*z/n)
	halfWidth := z / (1 + z*z/n) * math.Sqrt(p*(1-p)/n+z*z/(4*n*n))

	return Interval{max(middle-halfWidth, 0), min(middle+halfWidth, 1)}
}

// WorstCase returns bounds for the share in a population of which only s.Whole cases were observed. low assumes that
// none of the unobserved cases has the property, and high assumes that all of them do.
func (s Share) WorstCase(population int) (low, high Share) {
	unobservedCount := max(population-s.Whole, 0)
	total := s.Whole + unobservedCount
	return Share{s.Part, total}, Share{s.Part + unobservedCount, total}
}

// Percent formats the two bounds as percentages with one decimal.
func (i Interval) Percent() (low, high string) { return oneDecimal(i.Low), oneDecimal(i.High) }

func oneDecimal(share float64) string {
	return Share{int(math.Floor(share*perMilleScale + 0.5)), perMilleScale}.Percent()
}
