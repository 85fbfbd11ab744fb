package power_test

import (
	"math/rand/v2"
	"reflect"
	"testing"

	"pgregory.net/rapid"

	"tavolo/pkg/domain/power"
)

func TestMemo_ReturnsTheResultsOfTheFunctions(t *testing.T) {
	t.Parallel()

	var memo power.Memo // one Memo for all games, to detect keys that collide
	rapid.Check(t, func(t *rapid.T) {
		g := games(6).Draw(t, "game")

		want, err := power.All(g)
		if err != nil {
			t.Fatal(err)
		}

		for range 2 {
			got, err := memo.AllWithin(g, power.Budget{Work: power.MaxWork})
			if err != nil || !reflect.DeepEqual(got, want) {
				t.Fatalf("Memo.AllWithin = %v, %v; want %v", got, err, want)
			}
		}
	})
}

func TestMemo_WorksBeyondItsCapacity(t *testing.T) {
	t.Parallel()
	var memo power.Memo
	for i := range 4000 {
		g := weighted(int64(i+1), int64(i+1), rand.Int64N(1000))
		g.Players = append(g.Players, make([]power.Player, 10)...)
		for n := range g.Players[2:] {
			g.Players[2+n].Weights = []int64{0}
		}
		if _, err := memo.AllWithin(g, power.Budget{Work: power.MaxWork}); err != nil {
			t.Fatal(err)
		}
	}
}
