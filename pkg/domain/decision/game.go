package decision

import (
	"errors"
	"math/bits"
	"slices"

	"tavolo/pkg/domain/power"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Game converts the rule to a weighted voting game, the input for computing voting power. Each bloc lists voters who
// vote together, and becomes a single player. Overlapping blocs are joined. playerByVoter maps each voter's index to
// their player.
//
// The game assumes that every player votes for or against, so it ignores the quorum. Each threshold becomes a quota
// that the weights in favour must reach.
func (p *Poll) Game(blocs ...[]int) (game power.Game, playerByVoter []int) {
	playerCount, playerByVoter := p.Contract(blocs...)
	game.Players = make([]power.Player, playerCount)

	addQuota := func(quota int64, weightOf func(i int) int64) {
		game.Quotas = append(game.Quotas, quota)
		for n := range game.Players {
			game.Players[n].Weights = append(game.Players[n].Weights, 0)
		}
		quotaIndex := len(game.Quotas) - 1
		for i := range p.Voters {
			game.Players[playerByVoter[i]].Weights[quotaIndex] += weightOf(i)
		}
	}

	if p.rule.GetMethod() == eventv1.Method_METHOD_SOLE {
		addQuota(1, func(i int) int64 { return oneIf(i == p.soleDeciderIndex) })
	} else {
		for k := range p.thresholds {
			if quota, weightOf := p.quota(&p.thresholds[k]); quota > 0 || !p.thresholds[k].tieSuffices {
				addQuota(quota, weightOf)
			}
		}
	}

	if minInFavour := p.rule.GetMinMembersFor(); minInFavour > 0 {
		addQuota(int64(minInFavour), func(int) int64 { return 1 })
	}

	// Every veto holder and every required voter must vote in favour. If a required voter is not in this poll, the
	// quota cannot be reached.
	indispensableCount := int64(p.requiredVoterCount)
	for i := range p.Voters {
		if p.hasVeto[i] && !p.isRequired[i] {
			indispensableCount++
		}
	}
	if indispensableCount > 0 {
		addQuota(indispensableCount, func(i int) int64 { return oneIf(p.hasVeto[i] || p.isRequired[i]) })
	}

	return game, playerByVoter
}

// quota converts a threshold to the terms of a weighted voting game in which everyone votes. It returns the minimum
// weight in favour that adopts a proposal, and a function that gives the weight of voter i.
func (p *Poll) quota(threshold *pollThreshold) (int64, func(i int) int64) {
	weightOf := func(i int) int64 { return oneIf(threshold.countsVoter[i]) * int64(p.Voters[i].Weight) }

	canTie := threshold.kind == moreThanHalf && !threshold.cannotTie
	if canTie && threshold.tieSuffices { // the quota is 0 if no one of a side votes
		return int64(threshold.totalWeight+1) / 2, weightOf
	}
	if canTie && p.rule.GetTie() == eventv1.Tie_TIE_CHAIR && p.chairIndex >= 0 {
		// Double all weights and give the chair 1 more, which matters only in a tie. For example, 10 votes become 20
		// plus the chair's 1, and a majority is 11.
		doubledWeightOf := func(i int) int64 { return 2*weightOf(i) + oneIf(i == p.chairIndex) }
		return int64(threshold.totalWeight) + 1, doubledWeightOf
	}

	return int64(threshold.neededWeight(threshold.totalWeight)), weightOf
}

// shareOf returns ceil(num * whole / den) for num <= den, without overflow. The result is at least 1, so that a
// threshold always needs one vote in favour.
func shareOf(num, whole, den uint64) int64 {
	high, low := bits.Mul64(num, whole)
	quotient, remainder := bits.Div64(high, low, den)
	return max(int64(quotient)+oneIf(remainder > 0), 1)
}

// Contract merges voters into the players of a voting game, like contracting nodes in a graph. The voters in a bloc
// share one player, and every other voter is a player alone. It returns the number of players and each voter's player.
func (p *Poll) Contract(blocs ...[]int) (playerCount int, playerByVoter []int) {
	// Union-find: following parent from a voter leads to the representative of the voter's bloc.
	parent := make([]int, len(p.Voters))
	for i := range parent {
		parent[i] = i
	}

	findRoot := func(i int) int {
		for parent[i] != i {
			i = parent[i]
		}
		return i
	}

	for _, bloc := range blocs {
		for _, i := range bloc {
			parent[findRoot(i)] = findRoot(bloc[0])
		}
	}

	playerByBloc := map[int]int{}
	playerByVoter = make([]int, len(p.Voters))
	for i := range p.Voters {
		root := findRoot(i)
		if _, ok := playerByBloc[root]; !ok {
			playerByBloc[root] = len(playerByBloc)
		}
		playerByVoter[i] = playerByBloc[root]
	}

	return len(playerByBloc), playerByVoter
}

// Power returns the voting power of the given voters when they vote together. The voters in each of the blocs also vote
// together, and all others vote independently. Use OutOfReach to test for the error that no proposal can pass.
func (p *Poll) Power(voters []int, blocs [][]int, budget *power.Budget) (power.Index, error) {
	game, playerByVoter := p.Game(append(slices.Clone(blocs), voters)...)
	return budget.Banzhaf(game, playerByVoter[voters[0]])
}

// OutOfReach reports whether an error from Poll.Power means that the rule cannot be met even if all of the poll's
// voters agree, because a required person is missing or the votes are too few. No voter has any power in that case.
func OutOfReach(err error) bool {
	var e *power.Error
	return errors.As(err, &e) && e.Code == power.CodeQuotaOutOfReach
}

// RestrictedTo returns a poll with the same rule, restricted to the voters for whom voted(i) is true. It is used to
// measure the power of those who actually voted.
//
// If a threshold is a share of those present, the poll also keeps everyone who attended. If a threshold is a share of
// all members, the required weight stays the same; if it then cannot be reached, no voter has any power.
func (p *Poll) RestrictedTo(voted func(i int) bool) *Poll {
	isShareOfPresent := func(c pollThreshold) bool { return c.base == eventv1.Base_BASE_PRESENT }
	needsShareOfPresent := slices.ContainsFunc(p.thresholds, isShareOfPresent)
	subPoll := &Poll{rule: p.rule, requiredVoterCount: p.requiredVoterCount, quorate: p.quorate}
	subPoll.indexByID = map[string]int{}
	var originalIndexes []int
	for i, v := range p.Voters {
		leftAfterVoting := p.votedAndLeft != nil && p.votedAndLeft[i]
		countsAsPresent := needsShareOfPresent && (v.Here || leftAfterVoting)
		if !voted(i) && !countsAsPresent {
			continue
		}
		subPoll.indexByID[v.Participant] = len(originalIndexes)
		originalIndexes = append(originalIndexes, i)
		subPoll.Voters = append(subPoll.Voters, v)
		subPoll.hasVeto = append(subPoll.hasVeto, p.hasVeto[i] && voted(i)) // a person who did not vote used no veto
		subPoll.isRequired = append(subPoll.isRequired, p.isRequired[i])
	}

	subPoll.chairIndex = subPoll.Index(p.rule.GetChair())
	subPoll.soleDeciderIndex = subPoll.Index(p.rule.GetHolder())
	for _, threshold := range p.thresholds {
		subPoll.thresholds = append(subPoll.thresholds, p.restrictThreshold(threshold, originalIndexes, voted))
	}

	return subPoll
}

// restrictThreshold returns a copy of the threshold for a poll that keeps only some voters. keptVoters holds their
// indexes in p.Voters, and voted(i) reports whether p.Voters[i] cast a ballot.
func (p *Poll) restrictThreshold(original pollThreshold, keptVoters []int, voted func(i int) bool) pollThreshold {
	newThreshold := original
	newThreshold.countsVoter = make([]bool, len(keptVoters))
	newThreshold.voterCount, newThreshold.totalWeight = 0, 0
	countsNonVoters := original.base != eventv1.Base_BASE_CAST
	for newIndex, i := range keptVoters {
		if original.countsVoter[i] && (voted(i) || countsNonVoters) {
			newThreshold.countsVoter[newIndex] = true
			newThreshold.voterCount++
			newThreshold.totalWeight += p.Voters[i].Weight
			newThreshold.cannotTie = newThreshold.cannotTie || !voted(i)
		}
	}

	// A share of all members still refers to the weight of all members.
	if original.base == eventv1.Base_BASE_MEMBERS && newThreshold.totalWeight < original.totalWeight {
		newThreshold.totalWeight, newThreshold.cannotTie = original.totalWeight, true
	}

	return newThreshold
}

// TieVariants returns further polls in whose games these voters have power if a tie lets them change the result. Game
// alone misses two ways:
//
//   - A tie of those present or of all members needs everyone's yes or no. So an abstention can defeat a proposal that
//     the casting vote would have passed against the voter's no.
//   - If another side is tied, or the rule has a further condition such as a veto, their vote can decide between a
//     rejection and a deferral or a lot.
func (p *Poll) TieVariants(voters []int) []*Poll {
	variant := func(theyAbstain bool) *Poll {
		changed := *p
		changed.thresholds = slices.Clone(p.thresholds)
		for k := range changed.thresholds {
			threshold := &changed.thresholds[k]
			countsThem := slices.ContainsFunc(voters, func(i int) bool { return threshold.countsVoter[i] })
			threshold.cannotTie = theyAbstain && countsThem && threshold.base != eventv1.Base_BASE_CAST
			threshold.tieSuffices = p.defersUnevenTie()
		}
		return &changed
	}

	switch {
	case p.hasCastingVoteOfFixedBase():
		return []*Poll{variant(true)}
	case p.defersUnevenTie():
		return []*Poll{variant(true), variant(false)}
	}
	return nil
}

// Sways reports how far a bloc of voters controls the outcome: whether it can adopt a proposal against everyone else,
// and whether it can block one. isInBloc selects the bloc. Sways assumes that the quorum is met and everyone votes.
func (p *Poll) Sways(isInBloc func(v Voter) bool) (canAdopt, canBlock bool) {
	pollWithQuorum := *p
	pollWithQuorum.quorate = true

	outcomeIf := func(blocChoice, othersChoice eventv1.Choice) eventv1.Outcome {
		return pollWithQuorum.Outcome(func(i int) eventv1.Choice {
			if isInBloc(p.Voters[i]) {
				return blocChoice
			}
			return othersChoice
		}).Outcome
	}

	yes, no := eventv1.Choice_CHOICE_FOR, eventv1.Choice_CHOICE_AGAINST
	canAdopt = outcomeIf(yes, no) == eventv1.Outcome_OUTCOME_ADOPTED
	canBlock = outcomeIf(no, yes) != eventv1.Outcome_OUTCOME_ADOPTED
	return canAdopt, canBlock
}

func oneIf(condition bool) int64 {
	if condition {
		return 1
	}
	return 0
}
