package evidence

import (
	"slices"
	"testing"

	"tavolo/pkg/domain/role"
)

func TestBlindSpots_AnAgreementHasNoBallotsToWithhold(t *testing.T) {
	t.Parallel()

	for _, isAgreement := range []bool{false, true} {
		vote := Vote{Role: role.Consultative, Reason: role.AdviceAdopted}
		vote.Traits.setIf(true, UsersCouldVote)
		vote.Traits.setIf(isAgreement, WasAgreement)

		spots := BlindSpots(PeriodData{Votes: []Vote{vote}, BallotsWithheld: true}, nil)
		if slices.Contains(spots, BlindSpot{Code: WithheldBallots}) == isAgreement {
			t.Errorf("agreement %t: blind spots = %v, want ballots only for a vote", isAgreement, spots)
		}
	}
}

func TestBlindSpots_OneItemIsTooFewToCompare(t *testing.T) {
	t.Parallel()

	for raised, want := range map[int]bool{0: false, 1: true, 5: true, 6: false} {
		items := Funnel{{Reached: raised}}
		spots := BlindSpots(PeriodData{Path: Path{All: items, Users: items}}, nil)
		if slices.Contains(spots, BlindSpot{TooFewItems, Share{raised, raised}}) != want {
			t.Errorf("users raised %d items: blind spots = %v, want too few items: %t", raised, spots, want)
		}
	}
}

func TestBlindSpots_HalfOfTheProposersAreUnknown(t *testing.T) {
	t.Parallel()

	for unknown, want := range map[int]bool{4: false, 5: true} {
		spots := BlindSpots(PeriodData{Path: Path{All: Funnel{{Reached: 10}}, Others: Funnel{{Reached: 10 - unknown}}}}, nil)
		if slices.Contains(spots, BlindSpot{UnknownProposers, Share{unknown, 10}}) != want {
			t.Errorf("%d of 10 are unknown: blind spots = %v, want unknown proposers: %t", unknown, spots, want)
		}
	}
}
