package multichoice

import (
	"cmp"
	"encoding/binary"
	"slices"

	"tavolo/pkg/domain/decider"
)

// This file checks whether some voters could change the result: in any possible vote (PowerlessAmong), or in a vote
// that was actually held (Pivotal).

// extremeBallots returns the marks of the ballots that are most likely to change a result: the empty ballot, and for
// each option the ballot that favours it most. For a ranked vote, it adds variants that rank one of the winners last.
// The ranked list is only a heuristic, because some other ranking might have a greater effect.
func (r Rule) extremeBallots(winners []int) (ballots [][]int) {
	for favourite := range r.Options {
		if r.Method != Ranked {
			marks := make([]int, r.Options)
			marks[favourite] = r.maxMark()
			ballots = append(ballots, marks)
			continue
		}

		const firstRank, middleRank, lastRank = 1, 2, 3
		marks := slices.Repeat([]int{middleRank}, r.Options)
		marks[favourite] = firstRank
		ballots = append(ballots, marks)
		for _, winner := range winners {
			if winner != favourite {
				marksWithWinnerLast := slices.Clone(marks)
				marksWithWinnerLast[winner] = lastRank
				ballots = append(ballots, marksWithWinnerLast)
			}
		}
	}

	return append(ballots, make([]int, r.Options))
}

// Pivotal reports whether some voters could have changed the winners or the ties by voting differently, as a bloc.
// isExamined(i) reports whether ballots[i] belongs to these voters. It tries only the most promising alternative
// ballots.
func Pivotal(r Rule, ballots []Ballot, isExamined func(i int) bool) bool {
	actual := r.outcome(ballots)
	trialBallots := slices.Clone(ballots)
	for _, marks := range r.extremeBallots(slices.Concat(actual.Winners, actual.Tied)) {
		for i := range trialBallots {
			if isExamined(i) {
				trialBallots[i].Marks = marks
				trialBallots[i].None = 0
			}
		}
		if !r.outcome(trialBallots).sameOutcome(actual) {
			return true
		}
	}

	return false
}

// maxSplits limits how many partial distributions of the votes closeResultSearch examines.
const maxSplits = 200_000

// PowerlessAmong reports whether testedVoters can never change the result, whatever the others choose. Each element of
// others is a group of voters who vote alike. The answer is exact; if it would take too long, PowerlessAmong returns
// the error options/too-large.
func PowerlessAmong(r Rule, testedVoters []Voter, others [][]Voter) (bool, error) {
	testedWeight := totalWeight(testedVoters)
	var otherWeights []int64
	for _, group := range others {
		if weight := totalWeight(group); weight > 0 {
			otherWeights = append(otherWeights, weight)
		}
	}

	allowsSeveralMarks := r.Method == Approval || r.Method == Ranked || (r.Method == Dots && r.Dots > 1)
	canBackSeveralOptions := r.Options > 1 && allowsSeveralMarks
	onlyThresholdsDecide := r.places() == r.Options && r.hasRequirements() // all options may win together
	switch {
	case testedWeight <= 0:
		return true, nil
	case len(otherWeights) == 0:
		return false, nil
	// The options do not compete here, so there is never a tie to break. The exact voting power must be computed.
	case onlyThresholdsDecide && (canBackSeveralOptions || r.Method == Approval):
		votingPower, _ := r.computeExactPower(testedVoters, others)
		if votingPower == nil {
			return false, decider.Refuse("options/too-large")
		}
		return votingPower.Sign() == 0, nil
	case canBackSeveralOptions: // the others can produce a tie, which any vote breaks
		return false, nil
	}

	return r.isPowerlessInSingleChoice(testedWeight, otherWeights)
}

// isPowerlessInSingleChoice reports whether voters with a total weight of testedWeight can never change the result, if
// each ballot supports at most one option. weights has the other voters' weights, and is sorted in place. It returns
// options/too-large if the search takes too long.
func (r Rule) isPowerlessInSingleChoice(testedWeight int64, weights []int64) (bool, error) {
	slices.SortFunc(weights, func(a, b int64) int { return cmp.Compare(b, a) })
	// The others can always spread their votes so that the top option leads by no more than weights[0], the largest
	// weight. Tested voters with at least that weight can then close the gap, so they have power.
	if r.Options > 1 && testedWeight >= weights[0] {
		return false, nil
	}

	search := &closeResultSearch{
		rule: r, testedWeight: testedWeight, weights: weights,
		visited: map[string]bool{}, remaining: make([]int64, len(weights)+1),
	}
	for i := len(weights) - 1; i >= 0; i-- {
		search.remaining[i] = search.remaining[i+1] + weights[i]
	}

	othersWeight := search.remaining[0]
	search.requiredSupport = r.requiredSupport(othersWeight + testedWeight)
	zeroScores := make([]int64, r.Options)
	hasPower := search.canReachCloseResult(0, zeroScores, 0)
	if !hasPower && len(search.visited) > maxSplits {
		return false, decider.Refuse("options/too-large")
	}

	return !hasPower, nil
}

// hasRequirements reports whether the rule requires a minimum support or the consent of a constituency, in addition to
// having the most votes.
func (r Rule) hasRequirements() bool { return r.MinSupport.Num > 0 || len(r.Consent) > 0 }

func totalWeight(group []Voter) (sum int64) {
	for _, v := range group {
		sum += v.Weight
	}
	return sum
}

// closeResultSearch tests whether some voters have any power. It tries the ways in which everyone else can vote, and
// looks for a result so close that the tested voters could change it.
type closeResultSearch struct {
	rule            Rule
	testedWeight    int64
	requiredSupport int64
	weights         []int64         // of the other voters, in descending order
	remaining       []int64         // remaining[i] is the sum of weights[i:]
	visited         map[string]bool // partial results already tried, by encoded voter index and scores
}

// canReachCloseResult reports whether the remaining voters, from index i on, can produce a result that additional votes
// of s.testedWeight would change. scores has the options' scores so far in descending order, and noneScore is the score
// of "none of these". It gives up and returns false after maxSplits partial results.
func (s *closeResultSearch) canReachCloseResult(i int, scores []int64, noneOfTheseScore int64) bool {
	firstScore, secondScore := scores[0], int64(0)
	if len(scores) > 1 {
		secondScore = scores[1]
	}

	// With a single winner and no minimum support, only the top option's lead matters.
	onlyLeadMatters := s.rule.places() == 1 && s.rule.MinSupport.Of == 0
	if i == len(s.weights) && !onlyLeadMatters {
		return !resultIsFixed(scores, noneOfTheseScore, s.testedWeight, s.requiredSupport, s.rule.places())
	}

	if i == len(s.weights) {
		topOptionCanWin := firstScore+s.testedWeight > noneOfTheseScore // if the voters under test all choose it
		testedVotesCloseGap := firstScore-max(secondScore, noneOfTheseScore) <= s.testedWeight
		return topOptionCanWin && testedVotesCloseGap
	}

	// Prune the search if the remaining votes cannot make the result close enough.
	gapTooLargeToClose := firstScore-max(secondScore, noneOfTheseScore)-s.remaining[i] > s.testedWeight
	noneOfTheseIsUnbeatable := noneOfTheseScore-firstScore-s.remaining[i] >= s.testedWeight
	if onlyLeadMatters && (gapTooLargeToClose || noneOfTheseIsUnbeatable) {
		return false
	}

	key := make([]byte, 0, 8*(len(scores)+2)) // identifies the search state: i and all scores
	key = binary.LittleEndian.AppendUint64(key, uint64(i))
	key = binary.LittleEndian.AppendUint64(key, uint64(noneOfTheseScore))
	for _, n := range scores {
		key = binary.LittleEndian.AppendUint64(key, uint64(n))
	}

	if s.visited[string(key)] || len(s.visited) > maxSplits {
		return false
	}

	s.visited[string(key)] = true
	for k := len(scores) - 1; k >= 0; k-- { // trying the weakest option first finds a close result soonest
		if k > 0 && scores[k-1] == scores[k] { // options with equal scores lead to the same state
			continue
		}
		next := slices.Clone(scores)
		next[k] += s.weights[i]
		slices.SortFunc(next, func(a, b int64) int { return cmp.Compare(b, a) })
		if s.canReachCloseResult(i+1, next, noneOfTheseScore) {
			return true
		}
	}

	return s.canReachCloseResult(i+1, scores, noneOfTheseScore+s.weights[i])
}
