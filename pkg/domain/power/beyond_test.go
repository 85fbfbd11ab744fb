package power_test

import (
	"maps"
	"math/big"
	"testing"

	"tavolo/pkg/domain/power"
	"tavolo/pkg/testkit/longrun"
)

// Electorates that are too large for brute force, compared with a plain count and with the closed form.

// countPlayerByPlayer counts the swings of a player as the definition says, player by player: how many sets of the others have
// these sums and this size. It is slow, but works for electorates that are too large for brute force.
func countPlayerByPlayer(g power.Game, player int) (swings *big.Int, shapley *big.Rat) {
	type sums struct {
		weight [4]int64
		size   int
	}
	sets := map[sums]*big.Int{{}: big.NewInt(1)}

	for i, p := range g.Players {
		if i == player {
			continue
		}

		next := maps.Clone(sets) // the sets without p; no count is changed in place
		for s, n := range sets {
			for k, w := range p.Weights {
				s.weight[k] += w
			}
			if s.size++; sets[s] != nil {
				n = new(big.Int).Add(n, sets[s])
			}
			next[s] = n
		}

		sets = next
	}

	swings, shapley = new(big.Int), new(big.Rat)
	single := power.Game{Quotas: g.Quotas, Any: g.Any, Players: make([]power.Player, 1)}
	bySize := make([]big.Int, len(g.Players))
	for s, n := range sets {
		with := make([]int64, len(g.Quotas))
		for k := range with {
			with[k] = s.weight[k] + g.Players[player].Weights[k]
		}
		single.Players[0].Weights = s.weight[:len(g.Quotas)]
		lost := !wins(single, 1)
		if single.Players[0].Weights = with; lost && wins(single, 1) {
			swings.Add(swings, n)
			bySize[s.size].Add(&bySize[s.size], n)
		}
	}

	for size := range bySize {
		orders := new(big.Int).Binomial(int64(len(g.Players)-1), int64(size))
		orders.Mul(orders, big.NewInt(int64(len(g.Players))))
		shapley.Add(shapley, new(big.Rat).SetFrac(&bySize[size], orders))
	}

	return swings, shapley
}

func TestPowerBeyondBruteForceEqualsAPlainCount(t *testing.T) {
	t.Parallel()

	crossed := withOverallMajority(constituencies(10, 13, 12), func(i int) int64 { return int64(i*i%7) + 1 })
	crossedAny := crossed
	crossedAny.Any = true
	for name, g := range map[string]power.Game{
		"63 voters":                     constituencies(63),
		"64 voters":                     constituencies(64),
		"65 voters":                     constituencies(65),
		"128 voters in two halves":      constituencies(64, 64),
		"130 voters, majority of users": withOverallMajority(majorityOf80Users(130), equalWeight),
		"70 voters with ten weights":    withOverallMajority(power.Game{Players: make([]power.Player, 70)}, oneToTen),
		"constituencies and weights":    crossed,
		"constituencies or weights":     crossedAny,
	} {
		t.Run(name, func(t *testing.T) {
			indices, err := power.All(g)
			if err != nil {
				t.Fatal(err)
			}

			for i := 0; i < len(g.Players); i += 1 + len(g.Players)/longrun.Choose(2, 4) {
				swings, shapley := countPlayerByPlayer(g, i)
				if indices[i].Swings.Cmp(swings) != 0 || indices[i].Shapley.Cmp(shapley) != 0 {
					t.Errorf("player %d: swings %s, Shapley-Shubik %s; want %s, %s",
						i, indices[i].Swings, indices[i].Shapley, swings, shapley)
				}
			}
		})
	}
}

// In independent constituencies a vote decides when it decides in its own constituency and every other one passes
// (decision-rules, "Power: algorithms", 4). The counts have a thousand bits, so that every carry matters.
func TestConstituenciesFollowTheClosedForm(t *testing.T) {
	t.Parallel()

	sizes := []int64{401, 300, 299}
	g := constituencies(401, 300, 299)
	indices, err := power.All(g)
	if err != nil {
		t.Fatal(err)
	}

	passes := func(size int64) *big.Int {
		sum, c := new(big.Int), new(big.Int)
		for yes := size/2 + 1; yes <= size; yes++ {
			sum.Add(sum, c.Binomial(size, yes))
		}
		return sum
	}

	first := 0
	for k, size := range sizes {
		swings, winning := new(big.Int).Binomial(size-1, size/2), passes(size)
		for l, other := range sizes {
			if l != k {
				swings.Mul(swings, passes(other))
				winning.Mul(winning, passes(other))
			}
		}

		if index := indices[first]; index.Swings.Cmp(swings) != 0 || index.Winning.Cmp(winning) != 0 {
			t.Errorf("constituency of %d: swings %s of %s, want %s of %s", size, index.Swings, index.Winning, swings, winning)
		}

		first += int(size)
	}
}
