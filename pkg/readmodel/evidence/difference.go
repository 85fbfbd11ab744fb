package evidence

import "math"

// Difference is the difference between two shares, with its confidence interval.
type Difference struct {
	// By is the value of the difference: by how much the first share exceeds the second, in [-1,1].
	By float64
	Interval
}

// Minus returns s minus other, with a 95% confidence interval that treats the shares as independent (Newcombe 1998,
// method 10). ok is false if either share has no cases.
func (s Share) Minus(other Share) (d Difference, ok bool) {
	return newcombeDifference(s, other, s.Wilson(), other.Wilson())
}

// newcombeDifference returns first minus second. It combines the confidence intervals of the two shares into one for
// the difference, by Newcombe's method. ok is false if either share has no cases.
func newcombeDifference(first, second Share, firstInterval, secondInterval Interval) (d Difference, ok bool) {
	if first.Whole <= 0 || second.Whole <= 0 {
		return Difference{Interval: Interval{-1, 1}}, false
	}

	p1, p2 := first.fraction(), second.fraction()
	marginBelow := math.Hypot(p1-firstInterval.Low, secondInterval.High-p2)
	marginAbove := math.Hypot(firstInterval.High-p1, p2-secondInterval.Low)
	return Difference{By: p1 - p2, Low: p1 - p2 - marginBelow, High: p1 - p2 + marginAbove}, true
}

// CanBeChance reports whether the difference is statistically insignificant: its interval contains 0.
func (d Difference) CanBeChance() bool { return d.Low <= 0 && d.High >= 0 }

// InPoints formats a difference of shares as percentage points with one decimal, rounding half away from zero.
func InPoints(difference float64) string {
	if difference < 0 {
		if points := oneDecimal(-difference); points != "0.0" {
			return "-" + points
		}
		return "0.0" // never "-0.0"
	}
	return oneDecimal(difference)
}
