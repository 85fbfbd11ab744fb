package evaluation

import (
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// countDeciders returns nil unless the record shows a service user among those who decided. It reads who voted, and
// never how.
func countDeciders(vote *decision.State, whoCountsAsUser string) *apiv1.Deciders {
	poll := vote.Poll()
	hasVoted := map[string]bool{}
	for participant := range vote.Ballots {
		hasVoted[participant] = true
	}
	for _, participant := range vote.ReportedTotals().GetTookPart() {
		hasVoted[participant] = true
	}

	// Under the rule of consent, a person who says nothing agrees.
	isCounted := !vote.IsAgreement() && vote.Charter.GetRule().GetMethod() != eventv1.Method_METHOD_CONSENT
	if isCounted && len(hasVoted) == 0 && totalsOmitSomeone(vote, poll) {
		return nil
	}
	decided := func(i int) bool {
		voter := poll.Voters[i]
		return hasVoted[voter.Participant] || voter.Here && (!isCounted || len(hasVoted) == 0)
	}

	deciders, isUser := &apiv1.Deciders{}, usersIn(vote, whoCountsAsUser)
	var sides []string
	for i, voter := range poll.Voters {
		if !decided(i) {
			continue
		}

		deciders.People++
		if isUser[voter.Participant] {
			deciders.Users++
		}
		if !slices.Contains(sides, voter.Constituency) {
			sides = append(sides, voter.Constituency)
		}
	}
	if deciders.Users == 0 {
		return nil
	}

	deciders.UsersIncomplete = slices.Contains(sides, "")
	if isCounted && len(vote.Options) == 0 && len(sides) > 1 {
		deciders.SufficientSide = sufficientSide(poll.RestrictedTo(decided), sides)
	}
	return deciders
}

func totalsOmitSomeone(vote *decision.State, poll *decision.Poll) bool {
	var votesInRoom uint64
	for _, voter := range poll.Voters {
		if voter.Here {
			votesInRoom += voter.Weight
		}
	}

	tally := vote.ReportedTotals().GetTotal()
	return vote.ReportedTotals() != nil && tally.GetFor()+tally.GetAgainst()+tally.GetAbstain() < votesInRoom
}

func usersIn(vote *decision.State, whoCountsAsUser string) map[string]bool {
	isUser := map[string]bool{}
	for _, party := range role.NewCase(vote, nil, nil, vote.ClosedAt).Parties() {
		if party.Who == whoCountsAsUser {
			for _, member := range party.Members {
				isUser[member] = true
			}
		}
	}
	return isUser
}

func sufficientSide(poll *decision.Poll, sides []string) string {
	for _, side := range sides {
		if canAdopt, _ := poll.Sways(func(v decision.Voter) bool { return v.Constituency == side }); canAdopt && side != "" {
			return side
		}
	}
	return ""
}
