package evidence

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/domain/italy"
)

const drawnQuarters = 24

var (
	lostVote = userInfluence{
		castNonSecretBallot: true, totalsHideUsersSide: true, usersSideIsSecret: true,
		professionalsDisagreed: true, gotPreferredOutcome: "no",
	}
	undisputedVote = userInfluence{castNonSecretBallot: true, usersSideIsSecret: true, gotPreferredOutcome: "yes"}
	unanimousVote  = userInfluence{castNonSecretBallot: true, gotPreferredOutcome: "yes"}
	spanFields     = cmp.AllowUnexported(BallotSpan{})
)

func quarterName(at time.Time) string {
	start := quarterStart(at)
	return fmt.Sprintf("%d-Q%d", start.Year(), (start.Month()-time.January)/monthsPerQuarter+1)
}

func nthQuarter(n int) time.Time {
	return time.Date(2020, time.Month(1+n*monthsPerQuarter), 1, 0, 0, 0, 0, italy.Zone)
}

func (facts *Reading) addVote(quarter int, users userInfluence) {
	facts.decisions = append(facts.decisions, decisionFacts{
		closedAt: nthQuarter(quarter).AddDate(0, 1, 0), userInfluence: perUserDefinition[userInfluence]{users, users},
	})
}

func (facts *Reading) evaluatorsBands(from, to, asOf time.Time) []BallotSpan {
	return facts.ForEvaluators(from, to, asOf).coarseRatings.get(Strict)
}

func TestSpans_JoinYearsWithoutOne(t *testing.T) {
	t.Parallel()

	// A word is a year from 2020 on. A digit is a quarter's lost votes, u two undisputed votes, and a a unanimous one.
	for record, want := range map[string][]string{
		"1110 1110 1111": {"2020-Q1 to 2022-Q1"},
		"0011 0000 2200": nil,
		"0111 0000 2200": {"2020-Q1 to 2023-Q1"},
		"aaaa 1110 1110": {"2021-Q1 to 2023-Q1"},
		"1110 111":       nil,
		"9000 1111":      nil,
		"1110 5503 1110": {"2021-Q1 to 2021-Q3"},
		"1110 uuuu 1110": nil,
	} {
		facts, quarters := &Reading{}, strings.ReplaceAll(record, " ", "")
		for quarter, sign := range quarters {
			votes, isLetter := map[rune][]userInfluence{'u': {undisputedVote, undisputedVote}, 'a': {unanimousVote}}[sign]
			if !isLetter {
				votes = slices.Repeat([]userInfluence{lostVote}, int(sign-'0'))
			}
			for _, vote := range votes {
				facts.addVote(quarter, vote)
			}
		}

		var got []string
		for _, span := range facts.evaluatorsRates(VotesWon, time.Time{}, nthQuarter(len(quarters))) {
			got = append(got, fmt.Sprint(quarterName(span.From), " to ", quarterName(span.To)))
		}
		if d := cmp.Diff(want, got); d != "" {
			t.Errorf("spans of %q (-want +got):\n%s", record, d)
		}
	}
}

func drawVotes(seed uint64) *Reading {
	random, facts := rand.New(rand.NewPCG(seed, 0)), &Reading{}
	won, abstained := lostVote, userInfluence{castNonSecretBallot: true, abstained: true, mayAllHaveAbstained: true}
	won.gotPreferredOutcome = "yes"
	kinds := []userInfluence{lostVote, lostVote, lostVote, lostVote, won, undisputedVote, unanimousVote, abstained, {}}

	for year := range drawnQuarters / 4 {
		for range []int{0, 3, 4, 6, 7, 25}[random.IntN(6)] {
			facts.addVote(4*year+random.IntN(4), kinds[random.IntN(len(kinds))])
		}
	}
	return facts
}

// releasedBands is the rule of version 1.5, which dropped an unfinished span at New Year.
func releasedBands(facts *Reading) (spans []BallotSpan) {
	wins := facts.secretWinRateByQuarter(Strict)
	byQuarter := facts.countBallotsByQuarter(Strict, func(q time.Time) bool {
		return wins[q].Whole >= minVotesForExactWinRate && wins[q].Part > 0 && wins[q].Part < wins[q].Whole
	})

	for _, rule := range ratingRules {
		var start time.Time
		var pooled ballotTotals
		for _, quarter := range slices.SortedFunc(maps.Keys(byQuarter), time.Time.Compare) {
			if start.Year() != quarter.Year() {
				start, pooled = quarter, ballotTotals{}
			}
			pooled.add(byQuarter[quarter])

			if band, isSafe := rule.band(pooled); isSafe {
				spans = append(spans, BallotSpan{Measure: rule.measure, From: start, To: quarter.AddDate(0, 3, 0), Band: band})
				start = time.Time{}
			}
		}
	}
	return filter(spans, func(s *BallotSpan) bool { return s.Band != "" })
}

func TestSpans_KeepReleasedBandsAndNeverOverlap(t *testing.T) {
	t.Parallel()

	joined := 0
	for seed := range uint64(500) {
		facts := drawVotes(seed)
		all := facts.evaluatorsBands(time.Time{}, time.Time{}, nthQuarter(drawnQuarters))
		ofOneYear := filter(all, func(s *BallotSpan) bool { return !s.To.After(s.From.AddDate(1, 0, 0)) })
		joined += len(all) - len(ofOneYear)
		if d := cmp.Diff(releasedBands(facts), ofOneYear, spanFields); d != "" {
			t.Fatalf("seed %d: bands within a year (-released +got):\n%s", seed, d)
		}

		for i := 1; i < len(all); i++ {
			if all[i].Measure == all[i-1].Measure && all[i].From.Before(all[i-1].To) {
				t.Fatalf("seed %d: %+v overlaps %+v", seed, all[i], all[i-1])
			}
		}
	}

	if joined == 0 {
		t.Error("no record has a band of several years, want some")
	}
}

// No period loses a band, and no choice of a period or a day gives one that could be subtracted from another.
func TestSpans_AreTheSameForEveryPeriodAndDay(t *testing.T) {
	t.Parallel()

	for seed := range uint64(200) {
		facts, random := drawVotes(seed), rand.New(rand.NewPCG(seed, 1))
		all := facts.evaluatorsBands(time.Time{}, time.Time{}, nthQuarter(drawnQuarters))
		drawDay := func(earliest int) time.Time {
			return nthQuarter(earliest+random.IntN(drawnQuarters)).AddDate(0, 0, 45*random.IntN(2))
		}

		for range 20 {
			first := random.IntN(drawnQuarters)
			from, to, asOf := nthQuarter(first), drawDay(first+1), drawDay(first)
			known := &Reading{decisions: filter(facts.decisions, func(d *decisionFacts) bool { return !d.closedAt.After(asOf) })}
			excerpt := known.During(yearStart(from), yearStart(to.Add(-time.Nanosecond)).AddDate(1, 0, 0))

			want := filter(all, func(s *BallotSpan) bool { return liesWithin(s.From, s.To, from, to, asOf) })
			if d := cmp.Diff(want, excerpt.evaluatorsBands(from, to, asOf), spanFields); d != "" {
				t.Fatalf("seed %d: bands from %v to %v as of %v (-want +got):\n%s", seed, from, to, asOf, d)
			}
		}
	}
}
