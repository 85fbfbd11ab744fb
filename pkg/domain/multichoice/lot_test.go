package multichoice

import (
	"fmt"
	"slices"
	"testing"
)

// The hash of each option is what `printf 'f3Zk0 sat' | sha256sum` prints. The smallest hash comes first.
func TestDrawn_FollowsHashOfSeedAndOption(t *testing.T) {
	t.Parallel()
	if got := LotOrder("f3Zk0", []string{"sat", "sun", "mon"}); !slices.Equal(got, []string{"mon", "sun", "sat"}) {
		t.Errorf("Drawn = %v, want mon, sun, sat", got)
	}
	if got := LotOrder("f3Zk0", []string{"mon", "sat", "sun"}); !slices.Equal(got, LotOrder("f3Zk0", []string{"sat", "sun", "mon"})) {
		t.Errorf("Drawn of reordered options = %v, want the same result", got)
	}
}

func TestDrawn_IsFair(t *testing.T) {
	t.Parallel()
	won := map[string]int{}
	const draws = 3000
	for i := range draws {
		won[LotOrder(fmt.Sprint("seed", i), []string{"a", "b", "c"})[0]]++
	}

	for id, n := range won {
		if n < 900 || n > 1100 { // 1,000 expected, with a standard deviation of 26
			t.Errorf("%s wins %d of %d draws, want 900 to 1100", id, n, draws)
		}
	}
}
