package multichoice_test

import (
	"encoding/csv"
	"fmt"
	"math"
	"math/big"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"tavolo/pkg/domain/multichoice"
	"tavolo/pkg/testkit/longrun"
)

func TestPowerMatchesPublishedValues(t *testing.T) {
	t.Parallel()

	f, err := os.Open("testdata/choices_power.csv")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = f.Close() }()

	rows, err := csv.NewReader(f).ReadAll()
	if err != nil || len(rows) < 30 {
		t.Fatalf("read reference: %d rows, error %v; want at least 30", len(rows), err)
	}

	for _, row := range rows[1:] {
		n := make([]int, 3)
		for i := range n {
			if n[i], err = strconv.Atoi(row[i+1]); err != nil {
				t.Fatal(err)
			}
		}
		rule := multichoice.Rule{Method: map[string]multichoice.Method{"one": multichoice.One, "approval": multichoice.Approval}[row[0]], Options: n[0]}
		if got := multichoice.PowerOf(rule, n[1], n[2], nil); got.Exact == nil || got.Exact.RatString() != row[4] {
			t.Errorf("PowerOf %v = %v, want %s", row[:4], got.Exact, row[4])
		}
	}
}

// allBallots returns all ballots that a rule allows, for One, Approval and Dots.
func allBallots(r multichoice.Rule) (ballots [][]int) {
	marks := make([]int, r.Options)
	var fill func(i int)
	fill = func(i int) {
		if i == r.Options {
			if r.Check(multichoice.Ballot{Marks: marks}) == nil {
				ballots = append(ballots, slices.Clone(marks))
			}
			return
		}

		for m := range max(1, r.DotsOnOne) + 1 {
			marks[i] = m
			fill(i + 1)
		}

		marks[i] = 0
	}

	fill(0)
	return ballots
}

// countByEnumeration enumerates the choices of the others. It returns in how many cases a group can change the result, if each
// member chooses separately and if all vote alike, and the number of all cases.
func countByEnumeration(r multichoice.Rule, others, group []int64) (apart, alike, profiles int) {
	possible := allBallots(r)
	ballots := make([]multichoice.Ballot, 0, len(others)+len(group))
	var choose func(weights []int64, then func())
	choose = func(weights []int64, then func()) {
		if len(weights) == 0 {
			then()
			return
		}
		for _, marks := range possible {
			ballots = append(ballots, multichoice.Ballot{Marks: marks, Weight: weights[0]})
			choose(weights[1:], then)
			ballots = ballots[:len(ballots)-1]
		}
	}

	choose(others, func() {
		profiles++
		results := map[string]bool{}
		choose(group, func() { results[outcomeKey(multichoice.Count(r, ballots))] = true })

		if len(results) > 1 {
			apart++
		}

		results = map[string]bool{}
		for _, marks := range possible {
			profile := slices.Clone(ballots)
			for _, w := range group {
				profile = append(profile, multichoice.Ballot{Marks: marks, Weight: w})
			}
			results[outcomeKey(multichoice.Count(r, profile))] = true
		}

		if len(results) > 1 {
			alike++
		}
	})

	return apart, alike, profiles
}

func outcomeKey(r *multichoice.Result) string { return fmt.Sprint(r.Winners, r.Tied) }

func TestPowerOf_EqualsCountingEveryProfile(t *testing.T) {
	t.Parallel()

	for _, method := range []multichoice.Method{multichoice.One, multichoice.Approval} {
		for n := 1; n <= 3; n++ {
			for others := 1; others <= longrun.Choose(3, 4); others++ {
				for side := 1; side <= 2; side++ {
					for _, support := range []multichoice.Fraction{{}, {Num: 1, Of: 2}, {Num: 2, Of: 3}} {
						rule := multichoice.Rule{Method: method, Options: n, MinSupport: support}
						_, alike, profiles := countByEnumeration(rule, slices.Repeat([]int64{1}, others), slices.Repeat([]int64{1}, side))
						if got, want := multichoice.PowerOf(rule, others+side, side, nil).Exact, big.NewRat(int64(alike), int64(profiles)); got.Cmp(want) != 0 {
							t.Errorf("%+v, %d others, %d together: %v, want %v", rule, others, side, got, want)
						}
					}
				}
			}
		}
	}
}

// drawGroup returns a few voters who vote alike. They belong to one side, or rarely to several.
func drawGroup(t *rapid.T, most int, label string) (group []multichoice.Voter) {
	side := rapid.SampledFrom([]string{"user", "family", "professional"})
	groupSide := side.Draw(t, label+" side")
	for range rapid.IntRange(1, most).Draw(t, label) {
		voterSide := groupSide
		if rapid.IntRange(0, 9).Draw(t, "mixed") == 0 {
			voterSide = side.Draw(t, "another side")
		}
		group = append(group, multichoice.Voter{Weight: rapid.SampledFrom([]int64{1, 1, 1, 0, 2, 3}).Draw(t, "weight"), Side: voterSide})
	}

	return group
}

// With several places, required support, required consent, different weights and groups that vote alike, the exact
// power equals the count of every profile.
func TestPowerAmong_EqualsCountingEveryProfile(t *testing.T) {
	t.Parallel()

	exact, tried := 0, 0
	rapid.Check(t, func(t *rapid.T) {
		r := multichoice.Rule{Method: rapid.SampledFrom([]multichoice.Method{multichoice.One, multichoice.Approval, multichoice.Approval}).Draw(t, "method"), Options: rapid.IntRange(1, 3).Draw(t, "options")}
		r.Places = rapid.IntRange(0, r.Options).Draw(t, "places")
		r.MinSupport = rapid.SampledFrom([]multichoice.Fraction{{}, {Num: 1, Of: 3}, {Num: 1, Of: 2}, {Num: 2, Of: 3}, {Num: 1, Of: 1}}).Draw(t, "support")
		if r.Method == multichoice.Approval {
			r.Consent = rapid.SampledFrom([][]string{nil, {"user"}, {"user", "family"}, {"family"}}).Draw(t, "consent")
		}

		side := drawGroup(t, 2, "side")
		var others [][]multichoice.Voter
		for range rapid.IntRange(0, 4).Draw(t, "others") {
			others = append(others, drawGroup(t, 2, "group"))
		}

		possible, changed, profiles := allBallots(r), 0, 0
		var ballots []multichoice.Ballot
		var choose func(i int)
		choose = func(i int) {
			if i < len(others) {
				for _, marks := range possible {
					length := len(ballots)
					for _, v := range others[i] {
						ballots = append(ballots, multichoice.Ballot{Marks: marks, Weight: v.Weight, Side: v.Side})
					}
					choose(i + 1)
					ballots = ballots[:length]
				}
				return
			}

			results := map[string]bool{}
			for _, marks := range possible {
				profile := slices.Clone(ballots)
				for _, v := range side {
					profile = append(profile, multichoice.Ballot{Marks: marks, Weight: v.Weight, Side: v.Side})
				}
				results[outcomeKey(multichoice.Count(r, profile))] = true
			}

			if profiles++; len(results) > 1 {
				changed++
			}
		}

		choose(0)
		p, ok := multichoice.PowerAmong(r, side, others, multichoice.Seeded(1))
		want := big.NewRat(int64(changed), int64(profiles))

		if tried++; p.Exact != nil {
			exact++
		}
		if share, _ := want.Float64(); !ok || p.Exact != nil && p.Exact.Cmp(want) != 0 || math.Abs(p.Share-share) > 5*max(p.Error, 0.01) {
			t.Fatalf("%+v, %v against %v: %+v, want %v", r, side, others, p, want)
		}
		if powerless, err := multichoice.PowerlessAmong(r, side, others); err == nil && powerless != (changed == 0) {
			t.Fatalf("%+v, %v against %v: powerless %v, and in %d of %d cases it changes something", r, side, others, powerless, changed, profiles)
		}
	})

	if exact < tried*3/4 {
		t.Errorf("of %d figures only %d are exact, want three quarters", tried, exact)
	}
}

// Powerless is exact, whatever the weights.
func TestPowerless_EqualsCountingEveryProfile(t *testing.T) {
	t.Parallel()

	rapid.Check(t, func(t *rapid.T) {
		r := multichoice.Rule{Method: rapid.SampledFrom([]multichoice.Method{multichoice.One, multichoice.One, multichoice.Approval, multichoice.Dots}).Draw(t, "method"), Options: rapid.IntRange(1, 3).Draw(t, "options")}
		if r.Method == multichoice.Dots {
			r.Options = max(r.Options, multichoice.Fewest)
			r.Dots = rapid.IntRange(1, 2).Draw(t, "dots")
			r.DotsOnOne = rapid.IntRange(1, r.Dots).Draw(t, "on one")
		}

		if r.Method == multichoice.One {
			r.MinSupport = rapid.SampledFrom([]multichoice.Fraction{{}, {}, {Num: 1, Of: 3}, {Num: 2, Of: 3}, {Num: 1, Of: 1}}).Draw(t, "support")
			r.Places = rapid.IntRange(0, r.Options).Draw(t, "places")
		}

		weight := rapid.Int64Range(0, 7)
		others := rapid.SliceOfN(weight, 0, 4).Draw(t, "others")
		group := rapid.SliceOfN(weight, 1, 2).Draw(t, "group")
		side := int64(0)

		for _, w := range group {
			side += w
		}

		got, err := isPowerless(r, side, others)
		if err != nil {
			t.Fatal(err)
		}

		apart, _, _ := countByEnumeration(r, others, group)
		if got != (apart == 0) {
			t.Fatalf("%+v, %v against %v: powerless %v, and in %d cases it changes something", r, group, others, got, apart)
		}
	})

	if got, err := isPowerless(multichoice.Rule{Method: multichoice.One, Options: 2}, 1, []int64{5, 1}); err != nil || !got {
		t.Errorf("Powerless(1 beside 5 and 1) = %v, %v; want true", got, err)
	}
}

func TestAnEstimateIsNearTheExactPower(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2)).Uint64
	for _, n := range []int{2, 3} {
		one := multichoice.PowerOf(multichoice.Rule{Method: multichoice.One, Options: n}, 9, 2, nil)
		dot := multichoice.PowerOf(multichoice.Rule{Method: multichoice.Dots, Dots: 1, DotsOnOne: 1, Options: n}, 9, 2, random)
		if dot.Exact != nil || dot.Error == 0 || math.Abs(dot.Share-one.Share) > 5*dot.Error {
			t.Errorf("one dot on %d options: %+v, want %v", n, dot, one.Share)
		}
	}

	if p := multichoice.PowerOf(multichoice.Rule{Method: multichoice.Ranked, Options: 4}, 9, 3, random); p.Share < 0.3 || p.Share > 1 || p.Error == 0 {
		t.Errorf("three of nine who put four options in order: got %+v, want an estimate from 0.3 to 1", p)
	}
}

func BenchmarkPowerOfTheLargest(b *testing.B) {
	for _, method := range []multichoice.Method{multichoice.One, multichoice.Approval} {
		for _, places := range []int{1, 7} {
			b.Run(fmt.Sprintf("method %d, %d places", method, places), func(b *testing.B) {
				for b.Loop() {
					multichoice.PowerOf(multichoice.Rule{Method: method, Options: multichoice.Most, Places: places}, multichoice.VotersMax, 30, nil)
				}
			})
		}
	}

	people := func(side string, n int) (groups [][]multichoice.Voter) {
		for range n {
			groups = append(groups, []multichoice.Voter{{Weight: 1, Side: side}})
		}
		return groups
	}

	for _, among := range []int{4, multichoice.Most} {
		for _, consent := range [][]string{{"user"}, {"user", "family"}} {
			b.Run(fmt.Sprintf("%d options, consent of %v", among, consent), func(b *testing.B) {
				others := slices.Concat(people("user", 39), people("family", 20), people("professional", 60))
				for b.Loop() {
					p, _ := multichoice.PowerAmong(multichoice.Rule{Method: multichoice.Approval, Options: among, Consent: consent}, []multichoice.Voter{{Weight: 1, Side: "user"}}, others, multichoice.Seeded(1))
					if p.Exact == nil {
						b.Skip("estimated")
					}
				}
			})
		}
	}
}

// The power is exact for equal and for different weights. A side whose consent is required has more power.
func TestPowerAmongUnequalVoters(t *testing.T) {
	t.Parallel()

	random := multichoice.Seeded(34)

	singles := func(weights ...int64) (groups [][]multichoice.Voter) {
		for _, w := range weights {
			groups = append(groups, []multichoice.Voter{{Weight: w, Side: "professional"}})
		}
		return groups
	}

	r := multichoice.Rule{Method: multichoice.Approval, Options: 2}
	p, ok := multichoice.PowerAmong(r, []multichoice.Voter{{Weight: 3}, {Weight: 3}}, singles(3, 3, 3), random)
	if want := multichoice.PowerOf(r, 5, 2, nil); !ok || p.Exact == nil || p.Exact.Cmp(want.Exact) != 0 || p.Fraction().Cmp(want.Exact) != 0 {
		t.Errorf("equal weights of three: %+v, want %v", p, want.Exact)
	}

	for _, others := range [][]int64{{1, 2, 3}, {5, 1}} {
		for _, method := range []multichoice.Method{multichoice.One, multichoice.Approval} {
			r := multichoice.Rule{Method: method, Options: 2}
			_, alike, profiles := countByEnumeration(r, others, []int64{1})
			p, ok := multichoice.PowerAmong(r, []multichoice.Voter{{Weight: 1}}, singles(others...), random)
			if want := big.NewRat(int64(alike), int64(profiles)); !ok || p.Exact == nil || p.Exact.Cmp(want) != 0 {
				t.Errorf("%+v, 1 against %v: %+v, want %v", r, others, p, want)
			}
		}
	}

	r.Consent = []string{"user"}
	withoutConsent, _ := multichoice.PowerAmong(multichoice.Rule{Method: multichoice.Approval, Options: 2}, []multichoice.Voter{{Weight: 1, Side: "user"}}, singles(1, 1, 1, 1, 1, 1, 1, 1), random)
	if withConsent, _ := multichoice.PowerAmong(r, []multichoice.Voter{{Weight: 1, Side: "user"}}, singles(1, 1, 1, 1, 1, 1, 1, 1), random); withConsent.Share < withoutConsent.Share+0.3 {
		t.Errorf("power of one user = %v with required consent and %v without, want 0.3 more with it", withConsent.Share, withoutConsent.Share)
	}
	if _, ok := multichoice.PowerAmong(multichoice.Rule{Method: multichoice.Ranked, Options: 20}, []multichoice.Voter{{Weight: 1}}, singles(slices.Repeat([]int64{1}, 500)...), random); ok {
		t.Error("PowerAmong estimated 500 orders of twenty options, want it to give up")
	}
}

func BenchmarkPowerOfOneAmongElevenWhoPutFourInOrder(b *testing.B) {
	others := slices.Repeat([][]multichoice.Voter{{{Weight: 1}}}, 10)
	for b.Loop() {
		multichoice.PowerAmong(multichoice.Rule{Method: multichoice.Ranked, Options: 4}, []multichoice.Voter{{Weight: 1}}, others, rand.New(rand.NewPCG(1, 2)).Uint64)
	}
}

func TestSeeded_IsUniformAndRepeatable(t *testing.T) {
	t.Parallel()
	first, second, sum := multichoice.Seeded(7), multichoice.Seeded(7), 0.0
	for range 10_000 {
		profile := first()
		if profile != second() {
			t.Fatal("the same seed gives other numbers")
		}
		sum += float64(profile>>11) / (1 << 53)
	}

	if mean := sum / 10_000; math.Abs(mean-0.5) > 0.015 { // five standard errors
		t.Errorf("mean = %v, want about 0.5", mean)
	}
}

func isPowerless(r multichoice.Rule, testedWeight int64, others []int64) (bool, error) {
	groups := make([][]multichoice.Voter, len(others))
	for i, weight := range others {
		groups[i] = []multichoice.Voter{{Weight: weight}}
	}
	return multichoice.PowerlessAmong(r, []multichoice.Voter{{Weight: testedWeight}}, groups)
}
