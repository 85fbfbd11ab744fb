package multichoice_test

import (
	"testing"

	"tavolo/pkg/domain/multichoice"
)

func BenchmarkEstimateOfRankedVote(b *testing.B) {
	var others [][]multichoice.Voter
	for i := range int64(40) {
		others = append(others, []multichoice.Voter{{Weight: 1 + i*3/2}})
	}

	rule := multichoice.Rule{Method: multichoice.Ranked, Options: 4, Places: 2}
	for b.Loop() {
		multichoice.PowerAmong(rule, []multichoice.Voter{{Weight: 60}}, others, multichoice.Seeded(1))
	}
}
