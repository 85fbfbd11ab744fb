package evidence

import (
	"maps"
	"slices"
	"time"
)

// This file summarizes how service users voted over a span of time. Facilitators see exact numbers. Evaluators see only
// a band (low, middle or high), and only for spans with so many votes that the band does not reveal any single vote
// (docs/rules/figures.md, "Bands").

// Measure is the statistic that a BallotSpan reports. Its values are part of the API and must not change.
type Measure string

const (
	// VotesWon is the share of votes that service users won when most professionals wanted the opposite.
	VotesWon Measure = "won"
	// AllAbstained is the share of votes in which all service users abstained. Only votes in which they cast non-secret
	// ballots are counted.
	AllAbstained Measure = "abstained"
)

// Band is a coarse classification of a share, shown where the exact numbers must be withheld. Its values are part of
// the API and must not change.
type Band string

// The bands. wonBand and abstainedBand define their limits.
const (
	BandLow    Band = "low"
	BandMiddle Band = "middle"
	BandHigh   Band = "high"
)

// BallotSpan is one statistic about service users' ballots over a span of time.
type BallotSpan struct {
	// Measure says which statistic this is, such as the share of votes that service users won.
	Measure Measure
	// From (inclusive) and To (exclusive) delimit the span. Both are zero if it covers the whole requested period.
	From, To time.Time
	// Band is the coarse value of the statistic: low, middle or high.
	Band Band
	// Share holds the exact numbers. It is zero if they are withheld.
	Share Share
	// decisions lists the ids of the votes to warn about: those that service users lost (for VotesWon), or in which
	// they all abstained (for AllAbstained). It is empty if the reader may not know them.
	decisions []string
}

// wonBand classifies the share of votes won. It is BandLow below one third and BandHigh above two thirds, provided that
// the confidence interval excludes one half. Otherwise it is BandMiddle.
func wonBand(won Share) Band {
	switch interval := won.Wilson(); {
	case 3*won.Part < won.Whole && interval.High < 0.5:
		return BandLow
	case 3*won.Part > 2*won.Whole && interval.Low > 0.5:
		return BandHigh
	}
	return BandMiddle
}

// abstainedBand returns BandHigh if all users abstained in at least half of minCases or more votes, else BandLow.
func abstainedBand(abstained Share) Band {
	if atLeastHalf(abstained) {
		return BandHigh
	}
	return BandLow
}

// ballotSpans returns two statistics for the time between from and to: how often service users won the votes in which
// professionals disagreed, and how often they all abstained.
//
// If r was redacted for evaluators, the result starts with coarse ratings (bands) for parts of the period. withheld
// reports whether some redacted vote is not even covered by a band.
func (r *Reading) ballotSpans(definition string, from, to time.Time) (spans []BallotSpan, withheld bool) {
	spans = slices.Clone(r.bands.under(definition))
	won, abstained := BallotSpan{Measure: VotesWon}, BallotSpan{Measure: AllAbstained}
	for i := range r.decisions {
		d := &r.decisions[i]
		users := d.users.under(definition)
		if !inPeriod(d.closedAt, from, to) {
			continue
		}

		isCoveredByBand := slices.ContainsFunc(spans, func(s BallotSpan) bool {
			return s.Measure == VotesWon && inPeriod(d.closedAt, s.From, s.To)
		})
		if users.withheld && !isCoveredByBand {
			withheld = true
		}

		if users.opposedProfessionals {
			usersWon := users.gotPreferredOutcome == "yes"
			won.Share.addCase(usersWon)
			if !usersWon && !r.redacted { // list the lost votes, except for evaluators
				won.decisions = append(won.decisions, d.id)
			}
		}
		if users.castOpenly && !r.redacted {
			abstained.Share.addCase(users.abstained)
			if users.abstained {
				abstained.decisions = append(abstained.decisions, d.id)
			}
		}
	}

	won.Band, abstained.Band = wonBand(won.Share), abstainedBand(abstained.Share)
	for _, span := range []BallotSpan{won, abstained} {
		if span.Share.Whole >= minCases {
			spans = append(spans, span)
		}
	}

	return spans, withheld
}

// Bands returns the time spans for which evaluators see a statistic (measure) only as low, middle or high. It is empty
// unless r is the result of ForEvaluators.
func (r *Reading) Bands(definition string, measure Measure) []BallotSpan {
	return filter(r.bands.under(definition), func(s *BallotSpan) bool { return s.Measure == measure })
}

// quarterBallots counts the votes of one or more calendar quarters. The int fields decide what may be published. That
// leaks nothing, because evaluators can compute these fields from the published totals.
type quarterBallots struct {
	// hiddenPreferenceVotes is the number of votes whose published totals do not reveal what most service users wanted.
	hiddenPreferenceVotes int
	// maxHiddenInQuarter is the highest value of hiddenPreferenceVotes in any single quarter.
	maxHiddenInQuarter int
	// possibleAbstentions is the number of votes whose totals are consistent with all service users abstaining.
	possibleAbstentions int
	// The shares of disputed votes that service users won, and of votes in which they all abstained.
	won, abstained Share
}

// add adds the counts of one more quarter to q.
func (q *quarterBallots) add(other quarterBallots) {
	q.hiddenPreferenceVotes += other.hiddenPreferenceVotes
	q.maxHiddenInQuarter = max(q.maxHiddenInQuarter, other.hiddenPreferenceVotes)
	q.possibleAbstentions += other.possibleAbstentions
	q.won, q.abstained = q.won.plus(other.won), q.abstained.plus(other.abstained)
}

// abstentionPrivacyMargin protects the secrecy of abstentions. "Service users abstained in at least n votes" is
// published only if the totals leave n plus this many votes in which they might have.
const abstentionPrivacyMargin = 2

// bandRules has one entry for each statistic on ballots that evaluators see only as a band (low, middle or high). The
// function band rates the votes of a time span, and returns "" if they are too few to rate. isLongEnough is false if
// publishing the band could reveal ballots.
var bandRules = []struct {
	measure Measure
	band    func(quarterBallots) (band Band, isLongEnough bool)
}{
	{VotesWon, func(q quarterBallots) (Band, bool) {
		hiddenOutsideFullestQuarter := q.hiddenPreferenceVotes - q.maxHiddenInQuarter
		isLongEnough := hiddenOutsideFullestQuarter >= LeastDivergent
		if q.won.Whole < LeastDivergent {
			return "", isLongEnough
		}
		return wonBand(q.won), isLongEnough
	}},
	{AllAbstained, func(q quarterBallots) (Band, bool) {
		// BandHigh means that users abstained in at least half of the votes. If hardly more votes than that could
		// have been such abstentions, the band would reveal which votes they were.
		half := (q.abstained.Whole + 1) / 2
		wouldIdentifyVotes := q.possibleAbstentions >= half && q.possibleAbstentions < half+abstentionPrivacyMargin
		return abstainedBand(q.abstained), q.abstained.Whole >= minCases && !wouldIdentifyVotes
	}},
}

// publishableBands summarizes the service users' ballots for evaluators as coarse bands (low, middle or high). Each
// band covers as many consecutive quarters of one year as are needed to keep the ballots secret. It returns only the
// spans that lie between from and to and have ended by asOf.
//
// isExact reports whether the votes won in a quarter are published as exact numbers. Those votes need no band.
func (r *Reading) publishableBands(
	definition string, isExact func(quarter time.Time) bool, from, to, asOf time.Time,
) []BallotSpan {
	ballotsByQuarter := r.countBallotsByQuarter(definition, isExact)
	quarterStarts := slices.SortedFunc(maps.Keys(ballotsByQuarter), time.Time.Compare)

	var spans []BallotSpan
	for _, rule := range bandRules {
		var spanStart time.Time // zero if no span is in progress
		var sum quarterBallots
		for _, start := range quarterStarts {
			if spanStart.Year() != start.Year() { // no span is in progress, or a new year has begun
				spanStart, sum = start, quarterBallots{}
			}
			sum.add(ballotsByQuarter[start])

			band, isLongEnough := rule.band(sum)
			if !isLongEnough {
				continue
			}

			spanEnd := start.AddDate(0, monthsPerQuarter, 0)
			if band != "" && liesWithin(spanStart, spanEnd, from, to, asOf) {
				spans = append(spans, BallotSpan{Measure: rule.measure, From: spanStart, To: spanEnd, Band: band})
			}
			spanStart = time.Time{}
		}
	}

	return spans
}

// countBallotsByQuarter counts the service users' wins and abstentions, keyed by the start of the quarter. It skips the
// wins of the quarters for which isExact is true, because those are published as exact numbers.
func (r *Reading) countBallotsByQuarter(
	definition string, isExact func(quarter time.Time) bool,
) map[time.Time]quarterBallots {
	ballotsByQuarter := map[time.Time]quarterBallots{}
	for i := range r.decisions {
		d := &r.decisions[i]
		users, quarter := d.users.under(definition), quarterStart(d.closedAt)
		counts := ballotsByQuarter[quarter]
		if users.preferenceHidden && !isExact(quarter) { // evaluators cannot tell what the users wanted
			counts.hiddenPreferenceVotes++
			if users.opposedProfessionals {
				counts.won.addCase(users.gotPreferredOutcome == "yes")
			}
		}
		if users.castOpenly { // an abstention counts only if it fits what evaluators see of the vote
			counts.abstained.addCase(users.abstained && users.mayAllHaveAbstained)
		}
		if users.mayAllHaveAbstained {
			counts.possibleAbstentions++
		}
		ballotsByQuarter[quarter] = counts
	}

	return ballotsByQuarter
}

// liesWithin reports whether a time span lies within the period [from, to) and has ended by asOf. A zero to means that
// the period has no end.
func liesWithin(spanStart, spanEnd, from, to, asOf time.Time) bool {
	startsTooEarly := spanStart.Before(from)
	endsTooLate := !to.IsZero() && spanEnd.After(to)
	isUnfinished := spanEnd.After(asOf)
	return !startsTooEarly && !endsTooLate && !isUnfinished
}
