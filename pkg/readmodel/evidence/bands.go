package evidence

import (
	"slices"
	"time"
)

// This file summarizes how service users voted over a span of time. Facilitators see exact numbers. Evaluators see only
// a band (low, middle or high), and only for spans with so many votes that the band does not reveal any single vote
// (docs/rules/readers.md, "Bands").

// Measure selects a statistic on the service users' ballots. Its values are part of the API and must not change.
type Measure string

const (
	// VotesWon is the service users' win rate in disputed votes, in which most professionals wanted the opposite.
	VotesWon Measure = "won"
	// AllAbstained is the share of votes in which all service users abstained. Only votes in which they cast non-secret
	// ballots are counted.
	AllAbstained Measure = "abstained"
)

// Band is a coarse classification of a share, shown where the exact numbers must be withheld. Its values are part of
// the API and must not change.
type Band string

// The bands. rateWins and rateAbstentions define their limits.
const (
	BandLow    Band = "low"    // service users rarely won, or did not often abstain
	BandMiddle Band = "middle" // service users neither clearly won nor clearly lost most disputed votes
	BandHigh   Band = "high"   // service users usually won, or often abstained
)

// BallotSpan is the service users' win rate or abstention rate during one span of time.
type BallotSpan struct {
	// Measure says which rate is reported for the time span: the service users' win rate or their abstention rate.
	Measure Measure
	// From (inclusive) and To (exclusive) delimit the span. Both are zero if it covers the whole requested period.
	From, To time.Time
	// Band rates the service users' win rate or abstention rate coarsely, as low, middle or high.
	Band Band
	// Share holds the exact numbers. It is zero if they are withheld.
	Share Share
	// flaggedVoteIDs lists the votes behind a bad rate: the votes that service users lost, or in which they all
	// abstained. It is empty if the reader may not know these votes.
	flaggedVoteIDs []string
}

// rateWins rates the service users' win rate as low (below one third), high (above two thirds) or middle. Low and high
// also require that the confidence interval excludes one half.
func rateWins(winRate Share) Band {
	switch interval := winRate.Wilson(); {
	case 3*winRate.Part < winRate.Whole && interval.High < 0.5:
		return BandLow
	case 3*winRate.Part > 2*winRate.Whole && interval.Low > 0.5:
		return BandHigh
	}
	return BandMiddle
}

// rateAbstentions rates the abstention rate as high if it is 50% or more, over at least minCases votes, or else as low.
func rateAbstentions(abstained Share) Band {
	if atLeastHalf(abstained) {
		return BandHigh
	}
	return BandLow
}

// winAndAbstentionRates returns two rates for the time between from and to: how often service users won the votes in
// which professionals disagreed, and how often they all abstained.
//
// If the facts were redacted for evaluators, the result starts with coarse ratings (low, middle or high) for parts of
// the period. withheld is true if a redacted vote lies outside all of these parts, so that no rate includes it.
func (facts *Reading) winAndAbstentionRates(
	whoCountsAsUser string, from, to time.Time,
) (rates []BallotSpan, withheld bool) {
	rates = slices.Clone(facts.coarseRatings.get(whoCountsAsUser))
	winStats, abstentionStats := BallotSpan{Measure: VotesWon}, BallotSpan{Measure: AllAbstained}
	for i := range facts.decisions {
		d := &facts.decisions[i]
		influence := d.userInfluence.get(whoCountsAsUser)
		if !inPeriod(d.closedAt, from, to) {
			continue
		}

		isInRatedPeriod := slices.ContainsFunc(rates, func(s BallotSpan) bool {
			return s.Measure == VotesWon && inPeriod(d.closedAt, s.From, s.To)
		})
		if influence.isRedacted && !isInRatedPeriod {
			withheld = true
		}

		if influence.professionalsDisagreed {
			usersWon := influence.gotPreferredOutcome == "yes"
			winStats.Share.addCase(usersWon)
			if !usersWon && !facts.redacted {
				winStats.flaggedVoteIDs = append(winStats.flaggedVoteIDs, d.id)
			}
		}
		if influence.castNonSecretBallot && !facts.redacted {
			abstentionStats.Share.addCase(influence.abstained)
			if influence.abstained {
				abstentionStats.flaggedVoteIDs = append(abstentionStats.flaggedVoteIDs, d.id)
			}
		}
	}

	winStats.Band, abstentionStats.Band = rateWins(winStats.Share), rateAbstentions(abstentionStats.Share)
	for _, rate := range []BallotSpan{winStats, abstentionStats} {
		if rate.Share.Whole >= minCases {
			rates = append(rates, rate)
		}
	}

	return rates, withheld
}

// ballotTotals holds the service users' win and abstention rates in one or more calendar quarters. Its three counters
// are used to check whether publishing the rates is safe. The check leaks nothing, because evaluators can compute the
// counters from the published totals.
type ballotTotals struct {
	// secretSideVotes counts the votes in which evaluators cannot tell which side the service users took.
	secretSideVotes int
	// maxSecretSideVotes is the largest number of votes in one quarter in which the service users' side is secret.
	maxSecretSideVotes int
	// possibleAbstentions counts the votes in which all service users may have abstained, judging by the totals.
	possibleAbstentions int
	// winRate is how often service users won when professionals disagreed. abstained is how often they all abstained.
	winRate, abstentionRate Share
}

func (q *ballotTotals) add(other ballotTotals) {
	q.secretSideVotes += other.secretSideVotes
	q.maxSecretSideVotes = max(q.maxSecretSideVotes, other.secretSideVotes)
	q.possibleAbstentions += other.possibleAbstentions
	q.winRate, q.abstentionRate = q.winRate.plus(other.winRate), q.abstentionRate.plus(other.abstentionRate)
}

// abstentionPrivacyMargin keeps abstentions secret. "Service users abstained in at least 5 votes" is published only if
// the totals allow for such abstentions in at least 5 + 2 votes, so that no one can tell which 5 they were.
const abstentionPrivacyMargin = 2

// minDisputedVotes is the number of votes in which service users and professionals must have disagreed. With fewer, the
// users' win rate would mostly reflect chance.
const minDisputedVotes = 5

// ratingRule says how to rate a statistic on ballots for evaluators, who see only low, middle or high.
type ratingRule struct {
	measure Measure
	// band returns "" if there are too few votes. isSafeToPublish is false if the rating could reveal ballots.
	band func(ballotTotals) (band Band, isSafeToPublish bool)
}

var ratingRules = []ratingRule{
	{VotesWon, func(q ballotTotals) (Band, bool) {
		// Enough votes must hide which side service users took, even without the quarter that has the most of them.
		secretVotesInOtherQuarters := q.secretSideVotes - q.maxSecretSideVotes
		isSafeToPublish := secretVotesInOtherQuarters >= minDisputedVotes
		if q.winRate.Whole < minDisputedVotes {
			return "", isSafeToPublish
		}
		return rateWins(q.winRate), isSafeToPublish
	}},
	{AllAbstained, func(q ballotTotals) (Band, bool) {
		// The rating "high" says that users abstained in at least half of the votes. If the totals allow for
		// abstentions in barely half of the votes, the rating would reveal which votes those were.
		halfOfVotes := (q.abstentionRate.Whole + 1) / 2
		wouldRevealAbstentions := q.possibleAbstentions >= halfOfVotes &&
			q.possibleAbstentions < halfOfVotes+abstentionPrivacyMargin
		return rateAbstentions(q.abstentionRate), q.abstentionRate.Whole >= minCases && !wouldRevealAbstentions
	}},
}

// publishableRatings rates the service users' win and abstention rates as low, middle or high, for evaluators. It
// returns only the time spans that lie between from and to and have ended by asOf.
//
// isExact reports whether a quarter's win rate is published as exact numbers. Such a win rate needs no rating.
func (facts *Reading) publishableRatings(
	whoCountsAsUser string, isExact func(quarter time.Time) bool, from, to, asOf time.Time,
) []BallotSpan {
	ballotsByQuarter := facts.countBallotsByQuarter(whoCountsAsUser, isExact)

	var spans []BallotSpan
	for _, rule := range ratingRules {
		for _, span := range rule.spans(ballotsByQuarter) {
			if span.Band != "" && liesWithin(span.From, span.To, from, to, asOf) {
				spans = append(spans, span)
			}
		}
	}

	return spans
}

// countBallotsByQuarter counts the service users' wins and abstentions, keyed by the start of the quarter. It also
// counts the votes whose totals keep these secret. It skips the wins of a quarter whose exact win rate is published.
func (facts *Reading) countBallotsByQuarter(
	whoCountsAsUser string, isExact func(quarter time.Time) bool,
) map[time.Time]ballotTotals {
	ballotsByQuarter := map[time.Time]ballotTotals{}
	for i := range facts.decisions {
		d := &facts.decisions[i]
		influence, quarter := d.userInfluence.get(whoCountsAsUser), quarterStart(d.closedAt)
		counts := ballotsByQuarter[quarter]
		if influence.usersSideIsSecret && !isExact(quarter) { // evaluators cannot tell what the users wanted
			counts.secretSideVotes++
			if influence.professionalsDisagreed {
				counts.winRate.addCase(influence.gotPreferredOutcome == "yes")
			}
		}
		if influence.castNonSecretBallot { // count an abstention only if the published totals allow for it
			counts.abstentionRate.addCase(influence.abstained && influence.mayAllHaveAbstained)
		}
		if influence.mayAllHaveAbstained {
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
	return !startsTooEarly && !endsTooLate && !spanEnd.After(asOf)
}
