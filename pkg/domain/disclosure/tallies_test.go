package disclosure_test

import "testing"

func TestUnanimous_CountsAbstainingAsAChoice(t *testing.T) {
	t.Parallel()

	for ballots, want := range map[tally]bool{
		{For: 3}: true, {Against: 3}: true, {Abstain: 3}: true, {For: 3, Against: 1}: false, {Against: 3, Abstain: 1}: false,
	} {
		if got := ballots.Unanimous(); got != want {
			t.Errorf("%+v.Unanimous() = %v, want %v", ballots, got, want)
		}
	}
}
