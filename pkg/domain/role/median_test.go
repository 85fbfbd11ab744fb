package role_test

import (
	"math"
	"math/big"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"tavolo/pkg/domain/role"
)

// decisions returns one decision for each letter: D, C and N for the roles, L for a lot (Other, included), X for no
// decision (Other, excluded).
func decisions(letters string) []role.Tally {
	var list []role.Tally
	for _, l := range letters {
		one := map[rune]role.Tally{
			'D': {Role: role.Decisive, Reason: role.BindingVote}, 'C': {Role: role.Consultative, Reason: role.AdviceGiven}, 'N': {Role: role.None, Reason: role.Absent},
			'L': {Role: role.Other, Reason: role.DrawnByLot}, 'X': {Role: role.Other, Reason: role.NoDecision},
		}[l]
		one.N = 1
		list = append(list, one)
	}

	return list
}

func TestMedian_IsHeldInHalfOfTheDecisions(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		letters  string
		least    int
		want     role.Role
		included int
	}{
		{"DDC", 0, role.Decisive, 3},
		{"DCC", 0, role.Consultative, 3},
		{"DNN", 0, role.None, 3},
		{"DN", 2, role.Decisive, 2},
		{"CNNN", 0, role.None, 4},
		{"DDNN", 0, role.Decisive, 4},
		{"DCNN", 0, role.Consultative, 4},
		{"", 0, role.Other, 0},
		{"", -1, role.Other, 0},
		{"DCXN", 0, role.Consultative, 3},
		{"DN", 0, role.Other, 2},
		{"D", 1, role.Decisive, 1},
		{"XXX", 0, role.Other, 0},
		{"DDDXXXXX", 0, role.Decisive, 3},
		{"DDLL", 0, role.Other, 4},
		{"DDDLL", 0, role.Decisive, 5},
		{"DDLLN", 0, role.None, 5},
		{"CCCLLN", 0, role.Consultative, 6},
	} {
		got := role.Median(decisions(c.letters), c.least)
		if got.Role != c.want || got.Included != c.included {
			t.Errorf("[%s] of at least %d: %s over %d, want %s over %d", c.letters, c.least, got.Role, got.Included, c.want, c.included)
		}
	}
}

func TestMedian_HasDistribution(t *testing.T) {
	t.Parallel()
	got := role.Median(append(decisions("DCCNXXL"), role.Tally{Role: role.Other, Reason: role.Erased, N: 1}), 0)
	if got.Role != role.Consultative {
		t.Errorf("got %s, want consultative", got.Role)
	}
	if got.Distribution[role.Consultative] != 2 || got.Distribution[role.Other] != 1 || got.Excluded[role.NoDecision] != 2 || got.Excluded[role.Erased] != 1 || len(got.Excluded) != 2 {
		t.Errorf("got %v and excluded %v, want 2 consultative, 1 other, 2 no_decision, 1 erased", got.Distribution, got.Excluded)
	}
}

func TestMedian_CountsEachDecisionOfATally(t *testing.T) {
	t.Parallel()

	list := decisions("DNNN")
	list[0].N = 3
	if got := role.Median(list, 0).Role; got != role.Decisive {
		t.Errorf("Median with 3 of 6 decisive = %s, want decisive", got)
	}

	list[0].N = 2
	if got := role.Median(list, 0).Role; got != role.None {
		t.Errorf("Median with 2 of 5 decisive = %s, want none", got)
	}

	list[0].N, list[1].N = math.MaxInt32, math.MaxInt32
	if got := role.Median(list, 0).Role; got != role.None {
		t.Errorf("Median with just under half of a huge number = %s, want none", got)
	}
}

// Compares the median with its definition in fractions over random aggregates, and checks what it must not depend on.
func TestMedian_MatchesItsDefinition(t *testing.T) {
	t.Parallel()

	kinds := decisions("DCNLX")
	rapid.Check(t, func(t *rapid.T) {
		list := rapid.SliceOfN(rapid.Custom(func(t *rapid.T) role.Tally {
			d := rapid.SampledFrom(kinds).Draw(t, "decision")
			d.N = rapid.IntRange(0, 3).Draw(t, "n")
			return d
		}), 0, 9).Draw(t, "decisions")

		share := func(roles ...role.Role) *big.Rat {
			part, total := int64(0), int64(0)
			for _, d := range list {
				if d.Reason == role.NoDecision {
					continue
				}
				w := int64(d.N)
				total += w
				if slices.Contains(roles, d.Role) {
					part += w
				}
			}

			return big.NewRat(part, max(total, 1))
		}

		got := role.Median(list, 0)
		want, half := role.None, big.NewRat(1, 2)
		switch {
		case got.Included < 3 || share(role.Other).Cmp(half) >= 0:
			want = role.Other
		case share(role.Decisive).Cmp(half) >= 0:
			want = role.Decisive
		case share(role.Decisive, role.Consultative).Cmp(half) >= 0:
			want = role.Consultative
		}

		if got.Role != want {
			t.Fatalf("Median(%v) = %s, want %s", list, got.Role, want)
		}

		reordered := role.Median(rapid.Permutation(list).Draw(t, "order"), 0)
		if reordered.Role != got.Role {
			t.Fatalf("Median in another order = %+v, want %+v", reordered, got)
		}
	})
}

func TestReasonsThatLeaveADecisionOut(t *testing.T) {
	t.Parallel()

	var unknown, leftOut []role.Reason
	for _, rule := range role.Rules {
		for _, given := range rule.Gives {
			if given.Reason.Unknown() {
				unknown = append(unknown, given.Reason)
			}
			if given.Reason.Excludes() {
				leftOut = append(leftOut, given.Reason)
			}
		}
	}

	if want := []role.Reason{"capacity_undeclared", "erased"}; !slices.Equal(unknown, want) {
		t.Errorf("people are unknown under %v, want %v", unknown, want)
	}
	if want := []role.Reason{"capacity_undeclared", "erased", "no_rule", "no_decision"}; !slices.Equal(leftOut, want) {
		t.Errorf("decisions are left out under %v, want %v", leftOut, want)
	}
}
