package power_test

import (
	"math/big"
	"math/bits"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"tavolo/pkg/domain/power"
)

// Laws that every game obeys, and a comparison with counting all coalitions one by one.

// wins implements the definition of a Game. The coalition is a bit set.
func wins(g power.Game, coalition int) bool {
	for k, quota := range g.Quotas {
		sum := int64(0)
		for i, p := range g.Players {
			if coalition>>i&1 == 1 {
				sum += p.Weights[k]
			}
		}
		if reached := sum >= quota; reached == g.Any {
			return reached
		}
	}

	return !g.Any
}

// referenceIndex is an index computed by brute force.
type referenceIndex struct {
	swings, winning int64
	shapley         *big.Rat
}

func bruteForce(g power.Game) []referenceIndex {
	n := len(g.Players)
	won, winning := make([]bool, 1<<n), int64(0)
	for s := range won {
		if won[s] = wins(g, s); won[s] {
			winning++
		}
	}

	indices := make([]referenceIndex, n)
	for i := range indices {
		c := referenceIndex{winning: winning, shapley: new(big.Rat)}
		bySize := make([]int64, n)
		for s := range won {
			if s>>i&1 == 0 && !won[s] && won[s|1<<i] {
				c.swings++
				bySize[bits.OnesCount(uint(s))]++
			}
		}

		for size, k := range bySize { // k/(n*C(n-1,size))
			share := new(big.Int).Binomial(int64(n-1), int64(size))
			c.shapley.Add(c.shapley, new(big.Rat).SetFrac(big.NewInt(k), share.Mul(share, big.NewInt(int64(n)))))
		}

		indices[i] = c
	}

	return indices
}

// games generates small games: several conditions, zeros, repeated weight vectors, common factors, dictators.
func games(maxPlayers int) *rapid.Generator[power.Game] {
	return rapid.Custom(func(t *rapid.T) power.Game {
		conditions := rapid.IntRange(1, 4).Draw(t, "conditions")
		n := rapid.IntRange(1, maxPlayers).Draw(t, "players")
		heaviest := rapid.SampledFrom([]int64{1, 2, 9, 1_000, 1 << 40}).Draw(t, "heaviest")
		factor := rapid.Int64Range(1, 3).Draw(t, "factor")

		weight := rapid.Custom(func(t *rapid.T) int64 {
			if rapid.Bool().Draw(t, "outsider") {
				return 0
			}
			return factor * rapid.Int64Range(0, heaviest).Draw(t, "weight")
		})

		g := power.Game{Any: rapid.Bool().Draw(t, "any"), Quotas: make([]int64, conditions)}
		vectors := rapid.SliceOfN(rapid.SliceOfN(weight, conditions, conditions), 1, n).Draw(t, "vectors")
		for range n {
			g.Players = append(g.Players, power.Player{Weights: slices.Clone(rapid.SampledFrom(vectors).Draw(t, "player"))})
		}

		for k := range g.Quotas {
			total := int64(0)
			for _, p := range g.Players {
				total += p.Weights[k]
			}
			if total == 0 { // no coalition could pass it: give one player weight
				g.Players[rapid.IntRange(0, n-1).Draw(t, "required")].Weights[k] = 1
				total = 1
			}
			g.Quotas[k] = rapid.Int64Range(1, total).Draw(t, "quota")
		}

		return g
	})
}

func allIndices(t *rapid.T, g power.Game) []power.Index {
	t.Helper()
	indices, err := power.All(g)
	if err != nil {
		t.Fatal(err)
	}
	return indices
}

func TestPowerEqualsCountingEveryCoalition(t *testing.T) {
	t.Parallel()

	rapid.Check(t, func(t *rapid.T) {
		g := games(9).Draw(t, "game")
		indices := allIndices(t, g)
		for i, want := range bruteForce(g) {
			index := indices[i]
			if index.Swings.Int64() != want.swings || index.Winning.Int64() != want.winning || index.Shapley.Cmp(want.shapley) != 0 {
				t.Fatalf("player %d: swings %s, winning %s, Shapley %s; want %d, %d, %s",
					i, index.Swings, index.Winning, index.Shapley, want.swings, want.winning, want.shapley)
			}
			if index.Voters != len(g.Players) || index.Banzhaf.Cmp(big.NewRat(want.swings, 1<<(len(g.Players)-1))) != 0 {
				t.Fatalf("player %d: Banzhaf %s of %d voters, want that of %+v", i, index.Banzhaf, index.Voters, want)
			}
			if index.Prevent().Cmp(big.NewRat(want.swings, want.winning)) != 0 ||
				index.Initiate().Cmp(big.NewRat(want.swings, 1<<len(g.Players)-want.winning)) != 0 {
				t.Fatalf("player %d: prevent %s, initiate %s; want those of %+v", i, index.Prevent(), index.Initiate(), want)
			}

			if index.Null() != (want.swings == 0) {
				t.Fatalf("player %d: Null = %v with %d swings, want true only with 0", i, index.Null(), want.swings)
			}
		}
	})
}

func TestOf_EqualsAllForEachPlayer(t *testing.T) {
	t.Parallel()

	rapid.Check(t, func(t *rapid.T) {
		g := games(9).Draw(t, "game")
		i := rapid.IntRange(0, len(g.Players)-1).Draw(t, "player")
		index, err := power.Of(g, i)
		if err != nil {
			t.Fatal(err)
		}

		want := allIndices(t, g)[i]
		if index.Swings.Cmp(want.Swings) != 0 || index.Shapley.Cmp(want.Shapley) != 0 || index.Winning.Cmp(want.Winning) != 0 {
			t.Fatalf("Of = %v, want %v", index, want)
		}
	})
}

func TestSharesSumToOne(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		indices := allIndices(t, games(10).Draw(t, "game"))
		shapley, banzhaf := new(big.Rat), new(big.Rat)
		for i, share := range power.Normalised(indices) {
			shapley.Add(shapley, indices[i].Shapley)
			banzhaf.Add(banzhaf, share)
		}
		if one := big.NewRat(1, 1); shapley.Cmp(one) != 0 || banzhaf.Cmp(one) != 0 {
			t.Fatalf("Shapley-Shubik sums to %s, normalised Banzhaf to %s; want 1", shapley, banzhaf)
		}
	})
}

func TestOrderOfPlayersDoesNotChangePower(t *testing.T) {
	t.Parallel()

	rapid.Check(t, func(t *rapid.T) {
		g := games(10).Draw(t, "game")
		order := rapid.Permutation(playerNumbers(len(g.Players))).Draw(t, "order")
		moved := power.Game{Quotas: g.Quotas, Any: g.Any}
		for _, i := range order {
			moved.Players = append(moved.Players, g.Players[i])
		}

		before, after := allIndices(t, g), allIndices(t, moved)
		for position, i := range order {
			if before[i].Swings.Cmp(after[position].Swings) != 0 || before[i].Shapley.Cmp(after[position].Shapley) != 0 {
				t.Fatalf("player %d at position %d has %v, want %v", i, position, after[position], before[i])
			}
			for j := range g.Players {
				if slices.Equal(g.Players[i].Weights, g.Players[j].Weights) && before[i].Swings.Cmp(before[j].Swings) != 0 {
					t.Fatalf("players %d and %d weigh the same but differ in swings", i, j)
				}
			}
		}
	})
}

func playerNumbers(n int) []int {
	s := make([]int, n)
	for i := range s {
		s[i] = i
	}
	return s
}

// The dual of "all of these quotas" is "any of total-quota+1": a coalition wins it when its complement loses.
func TestDualRuleGivesTheSamePower(t *testing.T) {
	t.Parallel()

	rapid.Check(t, func(t *rapid.T) {
		g := games(9).Draw(t, "game")
		dual := power.Game{Any: !g.Any, Players: g.Players}
		for k, quota := range g.Quotas {
			total := int64(0)
			for _, p := range g.Players {
				total += p.Weights[k]
			}
			dual.Quotas = append(dual.Quotas, total-quota+1)
		}

		a, b := allIndices(t, g), allIndices(t, dual)
		for i := range a {
			if a[i].Swings.Cmp(b[i].Swings) != 0 || a[i].Shapley.Cmp(b[i].Shapley) != 0 || a[i].Prevent().Cmp(b[i].Initiate()) != 0 {
				t.Fatalf("player %d in the dual game: got %v, want %v", i, b[i], a[i])
			}
		}
	})
}

func TestPlayerWithoutWeightHasNoPower(t *testing.T) {
	t.Parallel()

	rapid.Check(t, func(t *rapid.T) {
		g := games(9).Draw(t, "game")
		position := rapid.IntRange(0, len(g.Players)).Draw(t, "at")
		extended := power.Game{Quotas: g.Quotas, Any: g.Any,
			Players: slices.Insert(slices.Clone(g.Players), position, power.Player{Weights: make([]int64, len(g.Quotas))})}

		before, after := allIndices(t, g), allIndices(t, extended)
		if !after[position].Null() || after[position].Banzhaf.Sign() != 0 || after[position].Shapley.Sign() != 0 {
			t.Fatalf("the observer has %v, want no power", after[position])
		}

		for i, index := range slices.Delete(slices.Clone(after), position, position+1) {
			if index.Banzhaf.Cmp(before[i].Banzhaf) != 0 || index.Shapley.Cmp(before[i].Shapley) != 0 {
				t.Fatalf("player %d: %v without, %v with the observer; want the same power", i, before[i], index)
			}
		}
	})
}

func TestMoreWeightNeverMeansLessPower(t *testing.T) {
	t.Parallel()

	rapid.Check(t, func(t *rapid.T) {
		g := games(9).Draw(t, "game")
		i := rapid.IntRange(0, len(g.Players)-1).Draw(t, "player")
		k := rapid.IntRange(0, len(g.Quotas)-1).Draw(t, "condition")
		heavier := power.Game{Quotas: g.Quotas, Any: g.Any, Players: slices.Clone(g.Players)}
		heavier.Players[i].Weights = slices.Clone(heavier.Players[i].Weights)
		heavier.Players[i].Weights[k] += rapid.Int64Range(1, 10).Draw(t, "more")

		before, after := allIndices(t, g), allIndices(t, heavier)[i]
		if after.Swings.Cmp(before[i].Swings) < 0 || after.Shapley.Cmp(before[i].Shapley) < 0 {
			t.Fatalf("swings %s with less weight, %s with more; want no decrease", before[i].Swings, after.Swings)
		}

		for j, p := range g.Players { // within one game, as much weight in every condition means as much power
			dominates := true
			for c := range g.Quotas {
				dominates = dominates && g.Players[i].Weights[c] >= p.Weights[c]
			}
			if dominates && before[i].Swings.Cmp(before[j].Swings) < 0 {
				t.Fatalf("player %d outweighs %d and has less power", i, j)
			}
		}
	})
}
