package power_test

import (
	"errors"
	"math"
	"math/big"
	"testing"

	"tavolo/pkg/domain/power"
)

func weighted(quota int64, weights ...int64) power.Game {
	g := power.Game{Quotas: []int64{quota}}
	for _, w := range weights {
		g.Players = append(g.Players, power.Player{Weights: []int64{w}})
	}
	return g
}

func checkRefused(t *testing.T, err error, code string) {
	t.Helper()
	refusal, ok := errors.AsType[*power.Error](err)
	if !ok || refusal.Code != code || refusal.Error() != code+": "+refusal.Text || refusal.Text == "" {
		t.Errorf("got %v, want %s", err, code)
	}
}

func TestValidate_RefusesInvalidGames(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		code string
		game power.Game
	}{
		{power.CodeNoPlayers, power.Game{Quotas: []int64{1}}},
		{power.CodeNoConditions, power.Game{Players: []power.Player{{}}}},
		{power.CodeWeightsMismatch, power.Game{Quotas: []int64{1, 1}, Players: []power.Player{{Weights: []int64{1}}}}},
		{power.CodeNegativeWeight, weighted(1, 2, -1)},
		{power.CodeWeightsTooHeavy, weighted(1, math.MaxInt64, 1)},
		{power.CodeQuotaNotPositive, weighted(0, 1)},
		{power.CodeQuotaNotPositive, weighted(-3, 1)},
		{power.CodeQuotaOutOfReach, weighted(9, 4, 4)},
		{power.CodeQuotaOutOfReach, weighted(1, 0, 0)},
	} {
		checkRefused(t, c.game.Validate(), c.code)
		_, err := power.All(c.game)
		checkRefused(t, err, c.code)
		_, err = power.Of(c.game, 0)
		checkRefused(t, err, c.code)

	}
}

func TestUnknownPlayerIsRefused(t *testing.T) {
	t.Parallel()
	g := weighted(2, 1, 1, 1)
	for _, player := range []int{-1, 3} {
		_, err := power.Of(g, player)
		checkRefused(t, err, power.CodeNoSuchPlayer)
	}

}

// Sixty distinct weights without structure have about 2^59 distinct sums: refused, not approximated and not attempted.
func TestTooLargeCountIsRefused(t *testing.T) {
	t.Parallel()

	var weights []int64
	w, total := uint64(1), int64(0)
	for range 60 {
		w = w*6364136223846793005 + 1442695040888963407
		weights = append(weights, int64(w>>8))
		total += int64(w >> 8)
	}

	g := weighted(total/2+1, weights...)
	_, err := power.All(g)
	checkRefused(t, err, power.CodeTooLarge)
	_, err = power.Of(g, 59)
	checkRefused(t, err, power.CodeTooLarge)

	_, err = power.All(constituencies(3334, 3333, 3333)) // small in memory, minutes of multiplication
	checkRefused(t, err, power.CodeTooLarge)

	crowd := weighted(1, make([]int64, 10_001)...)
	crowd.Players[0].Weights = []int64{1}
	_, err = power.Of(crowd, 0)
	checkRefused(t, err, power.CodeTooLarge)
	_, err = power.All(crowd)
	checkRefused(t, err, power.CodeTooLarge)
}

// Requirements of single players are free: however many there are, they become one condition.
func TestRequiredPlayersDoNotCountAsConditions(t *testing.T) {
	t.Parallel()

	separate := func(n int, quota, size int64) power.Game {
		g := power.Game{}
		for k := range n {
			g.Quotas = append(g.Quotas, quota)
			for range size {
				weights := make([]int64, n)
				weights[k] = 1
				g.Players = append(g.Players, power.Player{Weights: weights})
			}
		}
		return g
	}

	index, err := power.Of(separate(100, 1, 1), 7)
	if err != nil || index.Swings.Int64() != 1 || index.Shapley.Cmp(big.NewRat(1, 100)) != 0 {
		t.Errorf("a hundred vetoes: got %v, %v; want 1 swing and Shapley-Shubik 1/100", index, err)
	}

	index, err = power.Of(separate(64, 2, 3), 7) // own constituency 2 of 4, each of the other 63 passes in 4 of 8
	want := new(big.Int).Lsh(big.NewInt(2), 2*63)
	if err != nil || index.Swings.Cmp(want) != 0 || index.Shapley.Cmp(big.NewRat(1, 192)) != 0 {
		t.Errorf("64 constituencies: %v, %v, want %s swings", index, err, want)
	}

	_, err = power.Of(separate(65, 2, 3), 7)
	checkRefused(t, err, power.CodeTooManyConditions)
}

// Beyond 64 voters no count fits a machine word; the closed form is C(n-1, quota-1).
func TestTwoThousandVotersAreCountedExactly(t *testing.T) {
	t.Parallel()

	ones := make([]int64, 2000)
	for i := range ones {
		ones[i] = 1
	}

	indices, err := power.All(weighted(1001, ones...))
	if err != nil {
		t.Fatal(err)
	}

	want := new(big.Int).Binomial(1999, 1000)
	for _, i := range []int{0, 1999} {
		if indices[i].Swings.Cmp(want) != 0 || indices[i].Shapley.Cmp(big.NewRat(1, 2000)) != 0 {
			t.Errorf("player %d: %d bits of swings, Shapley-Shubik %s; want C(1999,1000) and 1/2000", i, indices[i].Swings.BitLen(), indices[i].Shapley)
		}
	}
}

// Weights near the limit of the 64-bit integer keep their meaning: only their ratio to the quota counts.
func TestHugeWeightsDoNotOverflow(t *testing.T) {
	t.Parallel()

	const third = math.MaxInt64 / 3
	indices, err := power.All(weighted(2*third, third, third, third))
	if err != nil {
		t.Fatal(err)
	}

	lumpy, err := power.All(weighted(2*third, third, third-1, third+1))
	if err != nil {
		t.Fatal(err)
	}

	for i, index := range indices { // any two of three
		if index.Swings.Int64() != 2 {
			t.Errorf("equal thirds, player %d: %s swings, want 2", i, index.Swings)
		}
	}

	for i, want := range []int64{1, 1, 3} { // {1,3} and {2,3} reach it, {1,2} misses by one
		if lumpy[i].Swings.Int64() != want {
			t.Errorf("uneven thirds, player %d: %s swings, want %d", i, lumpy[i].Swings, want)
		}
	}
}
