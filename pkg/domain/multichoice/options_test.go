package multichoice_test

import (
	"encoding/json"
	"os"
	"reflect"
	"slices"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/multichoice"
)

// referenceCase is a case with known winners (testdata/ranked-cases.json).
type referenceCase struct {
	Case    string
	Ballots [][2]json.RawMessage
	IRV     []any              `json:"irv_put"`
	Rounds  []map[string]int64 `json:"irv_rounds"`
	Schulze []string
	One     []string `json:"plurality"`
	Seats   int
	Elected []string
	STV     []map[string]string `json:"rounds"`
}

// read returns the names of the options, and the ballots with the options by number.
func (k referenceCase) read(t *testing.T) (names []string, ballots []multichoice.Ballot) {
	t.Helper()

	type order struct {
		names  []string
		weight int64
	}
	var orders []order

	for _, b := range k.Ballots {
		var o order
		if json.Unmarshal(b[0], &o.names) != nil || json.Unmarshal(b[1], &o.weight) != nil {
			t.Fatalf("%s: cannot parse the ballot %s", k.Case, b)
		}
		orders = append(orders, o)
		for _, n := range o.names {
			if !slices.Contains(names, n) {
				names = append(names, n)
			}
		}
	}

	slices.Sort(names)
	for _, o := range orders {
		marks := make([]int, len(names))
		for place, n := range o.names {
			marks[slices.Index(names, n)] = place + 1
		}
		ballots = append(ballots, multichoice.Ballot{Marks: marks, Weight: o.weight})
	}

	return names, ballots
}

func winnerNames(names []string, r *multichoice.Result) (winners []string) {
	for _, i := range slices.Concat(r.Winners, r.Tied) {
		winners = append(winners, names[i])
	}
	slices.Sort(winners)
	return winners
}

func votesByName(names []string, r multichoice.Round) map[string]string {
	votes := map[string]string{}
	for i, n := range names {
		if r[i] != nil {
			votes[n] = r[i].RatString()
		}
	}
	return votes
}

func TestKnownWinnersWin(t *testing.T) {
	t.Parallel()

	data, err := os.ReadFile("testdata/ranked-cases.json")
	if err != nil {
		t.Fatal(err)
	}

	var cases struct {
		Single []referenceCase `json:"single_winner"`
		STV    []referenceCase `json:"stv"`
	}
	if err := json.Unmarshal(data, &cases); err != nil || len(cases.Single) == 0 || len(cases.STV) == 0 {
		t.Fatalf("parse reference cases: error %v, or a list is empty", err)
	}

	for _, k := range cases.Single {
		names, ballots := k.read(t)
		if got := winnerNames(names, multichoice.Count(multichoice.Rule{Method: multichoice.Ranked, Options: len(names)}, ballots)); !slices.Equal(got, k.Schulze) {
			t.Errorf("%s: Schulze gives %v, want %v", k.Case, got, k.Schulze)
		}

		r := multichoice.Count(multichoice.Rule{Method: multichoice.Ranked, Options: len(names), RunOff: true}, ballots)
		var want []string
		for _, n := range k.IRV {
			want = append(want, n.(string))
		}

		if got := winnerNames(names, r); !slices.Equal(got, want) || r.Adopted() != (len(want) == 1) {
			t.Errorf("%s: the run-off gives %v, want %v", k.Case, got, want)
		}

		for i, round := range k.Rounds {
			want := map[string]string{}
			for n, v := range round {
				want[n] = strconv.FormatInt(v, 10)
			}
			if got := votesByName(names, r.Rounds[i]); !reflect.DeepEqual(got, want) {
				t.Errorf("%s: round %d has %v, want %v", k.Case, i+1, got, want)
			}
		}

		first := slices.Clone(ballots)
		for i, b := range first {
			first[i].Marks = slices.Clone(b.Marks)
			for n, place := range b.Marks {
				first[i].Marks[n] = map[bool]int{true: 1}[place == 1]
			}
		}

		if got := winnerNames(names, multichoice.Count(multichoice.Rule{Method: multichoice.One, Options: len(names)}, first)); !slices.Equal(got, k.One) {
			t.Errorf("%s: most votes has %v, want %v", k.Case, got, k.One)
		}
	}

	for _, k := range cases.STV {
		names, ballots := k.read(t)
		r := multichoice.Count(multichoice.Rule{Method: multichoice.Ranked, Options: len(names), Places: k.Seats}, ballots)
		if got := winnerNames(names, r); !slices.Equal(got, k.Elected) || !r.Adopted() {
			t.Errorf("%s: elected %v, want %v", k.Case, got, k.Elected)
		}

		var rounds []map[string]string
		for _, round := range r.Rounds {
			rounds = append(rounds, votesByName(names, round))
		}

		if !reflect.DeepEqual(rounds, k.STV) {
			t.Errorf("%s: rounds %v, want %v", k.Case, rounds, k.STV)
		}
	}
}

func anyRule() *rapid.Generator[multichoice.Rule] {
	return rapid.Custom(func(t *rapid.T) multichoice.Rule {
		r := multichoice.Rule{Method: multichoice.Method(rapid.IntRange(1, 4).Draw(t, "method")), Options: rapid.IntRange(2, 5).Draw(t, "options")}
		r.Places = rapid.IntRange(0, r.Options-1).Draw(t, "places")
		r.RunOff = rapid.Bool().Draw(t, "run-off")
		if r.Method == multichoice.Dots {
			r.Dots = rapid.IntRange(1, 5).Draw(t, "dots")
			r.DotsOnOne = rapid.IntRange(1, r.Dots).Draw(t, "on one")
		}

		r.MinSupport = rapid.SampledFrom([]multichoice.Fraction{{}, {Num: 1, Of: 3}, {Num: 1, Of: 2}}).Draw(t, "support")
		if r.Method == multichoice.Approval && rapid.Bool().Draw(t, "consent") {
			r.Consent = []string{"user"}
		}

		return r
	})
}

func anyBallot(r multichoice.Rule) *rapid.Generator[multichoice.Ballot] {
	return rapid.Custom(func(t *rapid.T) multichoice.Ballot {
		b := multichoice.Ballot{Marks: make([]int, r.Options), Weight: rapid.Int64Range(0, 3).Draw(t, "weight"), Side: rapid.SampledFrom([]string{"user", "professional"}).Draw(t, "side")}
		most := map[multichoice.Method]int{multichoice.One: 1, multichoice.Approval: 1, multichoice.Dots: r.DotsOnOne, multichoice.Ranked: r.Options + 1}[r.Method]
		left := map[multichoice.Method]int{multichoice.One: 1, multichoice.Dots: r.Dots}[r.Method]
		for i := range b.Marks {
			b.Marks[i] = rapid.IntRange(0, most).Draw(t, "mark")
			if left > 0 || r.Method == multichoice.One || r.Method == multichoice.Dots {
				b.Marks[i] = min(b.Marks[i], left)
				left -= b.Marks[i]
			}
		}

		if r.Method == multichoice.Ranked {
			b.None = rapid.IntRange(0, r.Options+1).Draw(t, "none")
		}

		return b
	})
}

// For any ballots: no winner is tied, there are no more winners than places, and the order of the ballots and of the
// options does not matter.
func TestCountingTreatsBallotsAndOptionsAlike(t *testing.T) {
	t.Parallel()

	rapid.Check(t, func(t *rapid.T) {
		r := anyRule().Draw(t, "rule")
		if err := r.Validate(); err != nil {
			t.Fatal(err)
		}

		ballots := rapid.SliceOfN(anyBallot(r), 0, 9).Draw(t, "ballots")
		for _, b := range ballots {
			if err := r.Check(b); err != nil {
				t.Fatalf("Check(%+v): %v", b, err)
			}
		}

		got := multichoice.Count(r, ballots)
		if len(got.Winners) > max(1, r.Places) || len(got.Tied) == 1 && len(got.Winners) == 0 && r.Method != multichoice.Ranked {
			t.Fatalf("Count = %+v, want no more winners than places, and no tie of one option", got)
		}

		for _, w := range got.Winners {
			if slices.Contains(got.Tied, w) {
				t.Fatalf("%d wins and is tied: %+v", w, got)
			}
		}

		places := rapid.Permutation(indices(r.Options)).Draw(t, "other order")
		other := make([]multichoice.Ballot, len(ballots))
		for i, k := range rapid.Permutation(indices(len(ballots))).Draw(t, "ballots in another order") {
			other[i] = ballots[k]
			other[i].Marks = make([]int, r.Options)
			for from, to := range places {
				other[i].Marks[to] = ballots[k].Marks[from]
			}
		}

		moved := func(indices []int) (result []int) {
			for _, i := range indices {
				result = append(result, places[i])
			}
			slices.Sort(result)
			return result
		}

		if reordered := multichoice.Count(r, other); !slices.Equal(reordered.Winners, moved(got.Winners)) || !slices.Equal(reordered.Tied, moved(got.Tied)) {
			t.Fatalf("reordered Count = %+v, want %+v permuted by %v", reordered, got, places)
		}
	})
}

func indices(n int) (result []int) {
	for i := range n {
		result = append(result, i)
	}
	return result
}

func TestNoneOfTheseWinsWhenItIsLevel(t *testing.T) {
	t.Parallel()

	for _, method := range []multichoice.Method{multichoice.One, multichoice.Approval, multichoice.Dots, multichoice.Ranked} {
		for _, runOff := range []bool{false, true} {
			r := multichoice.Rule{Method: method, Options: 2, Dots: 2, DotsOnOne: 2, RunOff: runOff}
			a := multichoice.Ballot{Marks: []int{1, 0}, Weight: 1}
			if method == multichoice.Dots {
				a.Marks = []int{2, 0}
			}

			none := multichoice.Ballot{Marks: []int{0, 0}, Weight: 1}
			if got := multichoice.Count(r, []multichoice.Ballot{a, none}); len(got.Winners)+len(got.Tied) > 0 {
				t.Errorf("%+v: one for the first, one for none of these: got %+v, want no winner", r, got)
			}
			if got := multichoice.Count(r, []multichoice.Ballot{a, a, none}); !got.Adopted() || !slices.Equal(got.Winners, []int{0}) {
				t.Errorf("%+v: two for the first, one for none of these: got %+v, want the first adopted", r, got)
			}
			if got := multichoice.Count(r, nil); got.Adopted() || len(got.Tied) > 0 {
				t.Errorf("%+v: no ballots: got %+v, want no winner", r, got)
			}
		}
	}
}

// A small side is protected: an option that less than half of it accepts cannot win.
func TestOptionWithoutConsentOfASideCannotWin(t *testing.T) {
	t.Parallel()

	r := multichoice.Rule{Method: multichoice.Approval, Options: 2, Consent: []string{"user"}}
	var ballots []multichoice.Ballot
	for range 8 {
		ballots = append(ballots, multichoice.Ballot{Marks: []int{1, 0}, Weight: 1, Side: "professional"})
	}

	for _, marks := range [][]int{{0, 1}, {0, 1}, {1, 1}} {
		ballots = append(ballots, multichoice.Ballot{Marks: marks, Weight: 1, Side: "user"})
	}

	if got := multichoice.Count(r, ballots); !slices.Equal(got.Winners, []int{1}) {
		t.Errorf("Count = %+v, want the second option: only one user of three approves of the first", got)
	}
	if !multichoice.Pivotal(r, ballots, func(i int) bool { return ballots[i].Side == "user" }) {
		t.Error("Pivotal(users) = false, want true: they could have let the first win")
	}
}

// The largest number of options, all of them level, with more voters than any assembly has.
func TestTheLargestCountsEnd(t *testing.T) {
	t.Parallel()

	r := multichoice.Rule{Method: multichoice.Ranked, Options: multichoice.Most, RunOff: true}
	var ballots []multichoice.Ballot
	for i := range multichoice.Most {
		marks := make([]int, multichoice.Most)
		for k := range marks {
			marks[(i+k)%multichoice.Most] = k + 1
		}
		ballots = append(ballots, multichoice.Ballot{Marks: marks, Weight: 100})
	}

	if got := multichoice.Count(r, ballots); len(got.Tied) != multichoice.Most {
		t.Errorf("a ring of %d: winners %v, tied %v; want all tied", multichoice.Most, got.Winners, got.Tied)
	}

	r.Places = 7
	if got := multichoice.Count(r, ballots); len(got.Tied) != multichoice.Most {
		t.Errorf("a ring of %d for 7 places: winners %v, tied %v; want all tied", multichoice.Most, got.Winners, got.Tied)
	}
}

func when(t *testing.T, err error) decidertest.Answer { return decidertest.Answer{T: t, Err: err} }

func TestInvalidRulesAndBallotsAreRefused(t *testing.T) {
	t.Parallel()

	r := multichoice.Rule{Method: multichoice.One, Options: 3}
	when(t, multichoice.Rule{Method: multichoice.One, Options: 1}.Validate()).Refused("options/how-many")
	when(t, multichoice.Rule{Options: 3}.Validate()).Refused("options/no-method")
	when(t, multichoice.Rule{Method: multichoice.One, Options: 3, Places: 4}.Validate()).Refused("options/places")
	when(t, multichoice.Rule{Method: multichoice.Dots, Options: 3, Dots: 2, DotsOnOne: 3}.Validate()).Refused("options/dots")
	when(t, multichoice.Rule{Method: multichoice.One, Options: 3, MinSupport: multichoice.Fraction{Num: 3, Of: 2}}.Validate()).Refused("options/support")
	when(t, multichoice.Rule{Method: multichoice.One, Options: 3, Consent: []string{"user"}}.Validate()).Refused("options/consent-by-approval")
	when(t, r.Check(multichoice.Ballot{Marks: []int{1}})).Refused("options/ballot-length")
	when(t, r.Check(multichoice.Ballot{Marks: []int{2, 0, 0}})).Refused("options/ballot-mark")
	when(t, r.Check(multichoice.Ballot{Marks: []int{1, 0, 1}})).Refused("options/ballot-one")
	when(t, multichoice.Rule{Method: multichoice.Dots, Options: 2, Dots: 3, DotsOnOne: 2}.Check(multichoice.Ballot{Marks: []int{2, 2}})).Refused("options/ballot-dots")

	var others []int64
	for i := range int64(60) { // one heavy vote, and more distributions of the others than are examined
		others = append(others, 1000+i*i)
	}

	_, err := isPowerless(multichoice.Rule{Method: multichoice.One, Options: 3}, 1, append(others, 1<<40))
	if err != nil {
		when(t, err).Refused("options/too-large")
	}
}
