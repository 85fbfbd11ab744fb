package evidence

import "math"

// Uncertainty of shares (figures.md, uncertainty). A complete log is a census of its decisions, so past shares have
// no sampling interval. Intervals are used in two cases only: if the departments that answered represent all
// departments (Table 3), and for a rate estimated from the decisions so far (conditional success). Neither is a
// test, and there are no p-values.

// normalQuantile is the standard normal quantile of a two-sided interval of 95%.
const normalQuantile = 1.959963984540054

// Interval has the two ends of an interval of shares in [0,1].
type Interval struct{ Low, High float64 }

// Wilson returns the 95% score interval of a share (Wilson 1927). For an empty whole it is [0,1].
func (s Share) Wilson() Interval { return wilson(s, float64(s.Whole)) }

// WilsonOf is Wilson with the correction for a finite population, of which Whole were observed: the effective sample
// size is n(N-1)/(N-n). If all were observed, there is no uncertainty.
func (s Share) WilsonOf(population int) Interval {
	if s.Whole > 0 && s.Whole >= population {
		return Interval{s.fraction(), s.fraction()}
	}
	n, N := float64(s.Whole), float64(population)
	return wilson(s, n*(N-1)/(N-n))
}

// wilson returns the score interval for an effective sample size n. p and z are named as in the formula.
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

// WorstCase returns the shares of a population, of which Whole were observed, if none or all of the others counted.
func (s Share) WorstCase(population int) (low, high Share) {
	unseen := max(population-s.Whole, 0)
	return Share{s.Part, s.Whole + unseen}, Share{s.Part + unseen, s.Whole + unseen}
}

// Percent formats both ends as percentages with one decimal.
func (i Interval) Percent() (low, high string) { return oneDecimal(i.Low), oneDecimal(i.High) }

func oneDecimal(share float64) string {
	return Share{int(math.Floor(share*thousand + 0.5)), thousand}.Percent()
}
