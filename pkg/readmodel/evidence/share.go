// Package evidence computes statistics on the influence of service users from the event log. It summarizes their roles
// in single decisions for each department, and compares the departments with Table 3 of the national survey of 2025.
// Each statistic includes the counts on which it is based.
//
//	line.go       one group's role in one decision
//	aggregate.go  the median role over any rows, with its distribution and the excluded decisions
//	table3.go     departments by role, compared with the published table, with confidence intervals
//	headline.go   a period's counts of roles, and the decisions, meetings and people behind them
//	firstpage.go  the counts by matter
//	cautions.go   warnings about patterns that the counts do not show
//	findings.go   individual cases that an auditor should look at
//
// A Share always includes its denominator. Percentages are rounded half up to one decimal using integers, which
// reproduces every correct percentage of the published tables.
//
// Package role derives the role in a decision. Package disclosure decides what may be published about small groups.
package evidence

import "fmt"

// Share is a proportion given as two counts: Part out of Whole cases, with 0 <= Part <= Whole.
type Share struct{ Part, Whole int }

// fraction returns the share as a number in [0,1]. s.Whole must not be 0.
func (s Share) fraction() float64 { return float64(s.Part) / float64(s.Whole) }

// perMilleScale is the scale to which shares are rounded, which gives percentages with one decimal.
const perMilleScale = 1000

// Thousandths returns the share in thousandths, rounded half up. ok is false if there are no cases.
func (s Share) Thousandths() (n int, ok bool) {
	if s.Whole <= 0 {
		return 0, false
	}
	// This is thousand*Part/Whole + 1/2, in integer arithmetic.
	return (2*perMilleScale*s.Part + s.Whole) / (2 * s.Whole), true
}

// Percent formats the share as a percentage with one decimal, such as "34.4". It returns "" if there are no cases.
func (s Share) Percent() string {
	thousandths, ok := s.Thousandths()
	if !ok {
		return ""
	}
	return fmt.Sprintf("%d.%d", thousandths/10, thousandths%10)
}

func (s *Share) addCase(matches bool) {
	s.Whole++
	if matches {
		s.Part++
	}
}

func (s Share) plus(other Share) Share { return Share{s.Part + other.Part, s.Whole + other.Whole} }
