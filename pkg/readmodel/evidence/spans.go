package evidence

import (
	"maps"
	"slices"
	"time"
)

// spans divides a department's record into the spans whose bands reveal no ballot, in order of time. They never
// overlap, and depend on no period, because the difference between two bands could reveal a vote.
func (rule ratingRule) spans(byQuarter map[time.Time]ballotTotals) (spans []BallotSpan) {
	quartersByYear := map[time.Time][]time.Time{}
	for _, quarter := range slices.SortedFunc(maps.Keys(byQuarter), time.Time.Compare) {
		year := yearStart(quarter)
		quartersByYear[year] = append(quartersByYear[year], quarter)
	}

	var firstYear time.Time
	var joined ballotTotals
	for _, year := range slices.SortedFunc(maps.Keys(quartersByYear), time.Time.Compare) {
		// A span without a band counts too, because the lack of a band says that few of its votes were disputed.
		if own := rule.spansWithinYear(quartersByYear[year], byQuarter); len(own) > 0 {
			spans, joined = append(spans, own...), ballotTotals{}
			continue
		}

		if joined.votes(rule.measure) == 0 {
			firstYear = year
		}
		for _, quarter := range quartersByYear[year] {
			joined.add(byQuarter[quarter])
		}

		if band, isSafeToPublish := rule.band(joined); isSafeToPublish {
			spans = append(spans, BallotSpan{Measure: rule.measure, From: firstYear, To: year.AddDate(1, 0, 0), Band: band})
			joined = ballotTotals{}
		}
	}

	return spans
}

func (rule ratingRule) spansWithinYear(quarters []time.Time, byQuarter map[time.Time]ballotTotals) (spans []BallotSpan) {
	first, joined := 0, ballotTotals{}
	for i, quarter := range quarters {
		joined.add(byQuarter[quarter])

		if band, isSafeToPublish := rule.band(joined); isSafeToPublish {
			end := quarter.AddDate(0, monthsPerQuarter, 0)
			spans = append(spans, BallotSpan{Measure: rule.measure, From: quarters[first], To: end, Band: band})
			first, joined = i+1, ballotTotals{}
		}
	}

	return spans
}

// votes does not count the disputed votes alone, because the start of a span would then tell where one of them is.
func (q *ballotTotals) votes(measure Measure) int {
	if measure == VotesWon {
		return q.secretSideVotes
	}
	return q.abstentionRate.Whole
}
