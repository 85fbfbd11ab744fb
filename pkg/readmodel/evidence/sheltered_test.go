package evidence_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/evidence"
)

// evaluatorsRates returns what evaluators read of one measure: the bands, and then the exact numbers.
func (w *testWorkspace) evaluatorsRates(measure evidence.Measure, from, to, asOf time.Time) []evidence.BallotSpan {
	rates := w.reading().ForEvaluators(from, to, asOf).PeriodData(evidence.Strict, from, to, asOf).Ballots
	return slices.DeleteFunc(rates, func(rate evidence.BallotSpan) bool { return rate.Measure != measure })
}

// Evaluators see the users' win rate only for whole quarters, and only if it does not reveal the result of single
// decisions.
func TestForEvaluators_KeepsWinRateOfWholeQuarters(t *testing.T) {
	t.Parallel()

	const (
		won   = "u1:for u2:for p1:for p2:against p3:against"
		lost  = "u1:against p1:for p2:for p3:for p4:against"
		alike = "u1:for p1:for p2:for p3:for p4:for"
		// Five of the seven voters are users, so the totals show that most of them voted yes.
		telling = "u1:for u2:for u3:for u4:for u5:for p1:against p2:against"
	)
	afterQuarter := day("2026-07-01")

	for name, c := range map[string]struct {
		ballots  []string
		from, to time.Time
		asOf     time.Time
		want     evidence.Share
	}{
		"some won, some lost": {
			[]string{won, lost, lost, won, lost, alike}, anyTime, anyTime, afterQuarter, evidence.Share{Part: 2, Whole: 5},
		},
		"a quarter in Italian days": {
			[]string{won, lost, lost, won, lost}, time.Date(2025, 12, 31, 23, 0, 0, 0, time.UTC),
			time.Date(2026, 3, 31, 22, 0, 0, 0, time.UTC), afterQuarter, evidence.Share{Part: 2, Whole: 5},
		},
		"a quarter in the days of UTC": {
			[]string{won, lost, lost, won, lost}, time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC),
			time.Date(2026, 4, 1, 0, 0, 0, 0, time.UTC), afterQuarter, evidence.Share{Part: 2, Whole: 5},
		},
		"a period that cuts it": {
			[]string{won, lost, lost, won, lost}, day("2026-02-01"), anyTime, afterQuarter, evidence.Share{},
		},
		"a period that ends in it": {
			[]string{won, lost, lost, won, lost}, anyTime, day("2026-03-30"), afterQuarter, evidence.Share{},
		},
		"a quarter that is not over": {
			[]string{won, lost, lost, won, lost}, anyTime, anyTime, day("2026-03-30"), evidence.Share{},
		},
		"totals that show what the users wanted hide no other vote": {
			[]string{won, lost, lost, won, telling}, anyTime, anyTime, afterQuarter, evidence.Share{},
		},
		"four that were contested":    {[]string{won, lost, lost, won, alike, alike}, anyTime, anyTime, afterQuarter, evidence.Share{}},
		"the users always won":        {[]string{won, won, won, won, won}, anyTime, anyTime, afterQuarter, evidence.Share{}},
		"they lost all but the clear": {[]string{lost, lost, lost, lost, lost, telling}, anyTime, anyTime, afterQuarter, evidence.Share{}},
	} {
		w := newTestWorkspace(t)
		var items []string
		for n, ballots := range c.ballots {
			items = append(items, vote(fmt.Sprint("i", n), fmt.Sprint("d", n), majority, ballots, ""))
		}

		w.importMinutes(meeting("2026-03-05", "meeting", "u1 u2 u3 u4 u5 p1 p2 p3 p4", items...))

		var got evidence.Share
		for _, rate := range w.evaluatorsRates(evidence.VotesWon, c.from, c.to, c.asOf) {
			got = rate.Share
		}
		if got != c.want {
			t.Errorf("%s: win rate = %+v, want %+v", name, got, c.want)
		}
	}
}

// The totals of four ballots are hidden whatever they are, so any of these votes could be the users' abstention.
func TestForEvaluators_CountsAbstentionsInSmallVotes(t *testing.T) {
	t.Parallel()

	w := newTestWorkspace(t)
	w.monthly(2, func(id string, _ int) string { return adopted(id, "u1:abstain u2:abstain p1:for p2:for") })

	bands := w.evaluatorsRates(evidence.AllAbstained, anyTime, anyTime, endOfYear)
	if len(bands) != 1 || bands[0].Band != evidence.BandHigh {
		t.Errorf("bands = %+v, want one high band", bands)
	}
}

func TestForEvaluators_HidesWhetherAdviceWasFollowed(t *testing.T) {
	t.Parallel()

	w := newTestWorkspace(t)
	w.importMinutes(`format: tavolo-minutes/1
department: {id: dsm}
initiative: {id: g}
session: {id: s, opened_at: "2026-06-01T16:00:00Z", closed_at: "2026-06-01T18:00:00Z"}
participants: [{id: u1, constituency: user}, {id: p1, constituency: professional}]
items:
  - id: i
    decision:
      id: d
      question: Open on Saturdays?
      charter: {rule: {method: majority}}
      electorate:
        - {participant: u1, standing: consulted, advice: for}
        - {participant: p1, standing: binding_vote, ballot: for}
`)

	var always time.Time
	for want, facts := range map[role.Reason]*evidence.Reading{
		role.AdviceAdopted: w.reading(), role.AdviceGiven: w.reading().ForEvaluators(always, always, endOfYear),
	} {
		if got := facts.PeriodData(evidence.Strict, always, always, endOfYear).Votes[0].Reason; got != want {
			t.Errorf("reason = %s, want %s", got, want)
		}
	}
}
