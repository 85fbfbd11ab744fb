package role_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func hurriedVote(weights []uint64) *role.Case {
	meeting, vote := &session.State{}, &decision.State{
		Phase: decision.Closed, Outcome: eventv1.Outcome_OUTCOME_ADOPTED, Ballots: map[string]decision.Ballot{},
		Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY, Base: eventv1.Base_BASE_CAST}},
	}

	for i, weight := range weights {
		who, side := fmt.Sprint("p", i), []string{role.User, role.Family, "professional"}[i%3]
		meeting.Seats = append(meeting.Seats, session.Seat{Participant: who, Constituency: side})
		vote.Electors = append(vote.Electors, &eventv1.Elector{
			Participant: who, Constituency: side, Standing: eventv1.Standing_STANDING_BINDING_VOTE,
			Weight: weight, Present: true,
		})
		vote.Ballots[who] = decision.Ballot{Choice: eventv1.Choice_CHOICE_FOR, Seq: uint64(i + 1)}
	}

	c := role.NewCase(vote, nil, meeting, time.Time{})
	c.Hurried = true
	return c
}

func weightsToSixty(people int) (weights []uint64) {
	for i := range people {
		weights = append(weights, uint64(1+i%60))
	}
	return weights
}

// One person outweighs all others, who have no power. That is known although their figures are not.
func TestLargeWeightedVoteHasRolesBeforePower(t *testing.T) {
	t.Parallel()

	weights := append([]uint64{10_000}, weightsToSixty(120)...)
	for i, j := range role.Judge(hurriedVote(weights))[:len(weights)] {
		if j.Power != nil || !slices.Contains(j.Flags, role.PowerLater) {
			t.Fatalf("%s: got the power %v and the flags %v, want it postponed", j.Who, j.Power, j.Flags)
		}
		if isDecisive := j.Role == role.Decisive; isDecisive != (i == 0) {
			t.Errorf("%s: got the role %s (%s), want only the first person to be decisive", j.Who, j.Role, j.Reason)
		}
	}
}

func TestUnreachableRulePromisesNoLaterPower(t *testing.T) {
	t.Parallel()

	c := hurriedVote([]uint64{1, 1, 1})
	c.Decision.Charter.Rule.MinMembersFor, c.Decision.Outcome = 4, eventv1.Outcome_OUTCOME_REJECTED
	for _, j := range role.Judge(c) {
		if slices.Contains(j.Flags, role.PowerLater) {
			t.Errorf("%s has the flags %v, want no figure that is still to come", j.Who, j.Flags)
		}
	}
}
