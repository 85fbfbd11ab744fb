package power_test

import (
	"errors"
	"math/big"
	"testing"

	"pgregory.net/rapid"

	"tavolo/pkg/domain/power"
)

func TestNullPlayersAndDictatorsAgreeWithTheCount(t *testing.T) {
	t.Parallel()

	var memo power.Memo
	rapid.Check(t, func(t *rapid.T) {
		g := games(9).Draw(t, "game")
		verdicts, err := memo.Verdicts(g, power.MaxWork)
		if err != nil {
			t.Fatal(err)
		}

		for player, index := range allIndices(t, g) {
			if got := verdicts[player]; got == power.Unknown || (got == power.Powerless) != index.Null() {
				t.Fatalf("player %d: got the verdict %d, want one that agrees with %v swings", player, got, index.Swings)
			}
			got, err := memo.BanzhafWithin(g, player, power.Budget{Work: power.MaxWork})
			if err != nil || got.Swings.Cmp(index.Swings) != 0 || got.Winning.Cmp(index.Winning) != 0 {
				t.Fatalf("BanzhafWithin(%d) = %v, %v; want the swings and winning coalitions of %v", player, got, err, index)
			}
			if got, want := g.IsDictator(player), index.Banzhaf.Cmp(big.NewRat(1, 1)) == 0; got != want {
				t.Fatalf("IsDictator(%d) = %v, want %v", player, got, want)
			}
		}
	})
}

// The count refuses these games, so only the quick tests can answer.
func TestMemo_VerdictsInGamesTooLargeToCount(t *testing.T) {
	t.Parallel()

	// Two thousand people whose weights are multiples of ten, and one with a single vote.
	assembly := func(quota int64) power.Game {
		weights := []int64{1}
		for i := range int64(2000) {
			weights = append(weights, 10*(1+i%60))
		}
		return weighted(quota, weights...)
	}

	atLeastTwoPeople := assembly(300_005)
	atLeastTwoPeople.Quotas = append(atLeastTwoPeople.Quotas, 2)
	for i, p := range atLeastTwoPeople.Players {
		atLeastTwoPeople.Players[i].Weights = []int64{p.Weights[0], 1}
	}

	for name, test := range map[string]struct {
		game power.Game
		want power.Verdict
	}{
		"one vote can complete the quota":    {assembly(300_001), power.HasPower},
		"one vote never completes the quota": {assembly(300_005), power.Powerless},
		"heads count too":                    {withOverallMajority(assembly(300_005), equalWeight), power.HasPower},
		"the quota implies enough heads":     {atLeastTwoPeople, power.Powerless},
	} {
		var memo power.Memo
		verdicts, err := memo.Verdicts(test.game, 1<<26)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if verdicts[0] != test.want {
			t.Errorf("%s: got the verdict %d, want %d", name, verdicts[0], test.want)
		}
	}
}

func TestMemo_VerdictsBesideAFewHugeWeights(t *testing.T) {
	t.Parallel()

	// Eleven light players weigh 1, 2, 4, ..., 1024. Twelve heavy ones weigh different multiples of 10,000.
	var weights []int64
	for i := range 11 {
		weights = append(weights, 1<<i)
	}
	for i := range 12 {
		weights = append(weights, 500_000_000+10_000<<i)
	}
	const firstSixHeavy = 3_000_630_000

	for quota, want := range map[int64]power.Verdict{
		firstSixHeavy + 2047: power.HasPower,
		firstSixHeavy + 2048: power.Powerless,
	} {
		var memo power.Memo
		verdicts, err := memo.Verdicts(weighted(quota, weights...), 1<<20)
		if err != nil {
			t.Fatal(err)
		}
		for player, got := range verdicts[:11] {
			if got != want {
				t.Errorf("quota %d, player %d: got the verdict %d, want %d", quota, player, got, want)
			}
		}
	}
}

func TestMemo_RefusesBeyondTheGivenWork(t *testing.T) {
	t.Parallel()

	var memo power.Memo
	g := withOverallMajority(constituencies(6, 6), oneToTen)
	for range 2 { // the second time, the memo has the result of the full count
		_, err := memo.AllWithin(g, power.Budget{Work: 10})
		if refusal, ok := errors.AsType[*power.Error](err); !ok || refusal.Code != power.CodeTooLarge {
			t.Errorf("AllWithin 10 words: got %v, want %s", err, power.CodeTooLarge)
		}
		if _, err := memo.AllWithin(g, power.Budget{Work: power.MaxWork}); err != nil {
			t.Errorf("All: got %v, want the indices", err)
		}
	}
}
