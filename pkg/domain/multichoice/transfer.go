package multichoice

import (
	"cmp"
	"math/big"
	"math/bits"
	"slices"
)

// This file counts ranked votes in rounds, by the single transferable vote. For one place, that is an instant run-off.
//
// An option wins a place when it reaches the Droop quota. Its surplus above the quota is transferred to the next
// preferences, as the same fraction of each of its ballots. If no option reaches the quota, the weakest option is
// eliminated, and all its votes are transferred. If a ballot gives several options the same rank, they share its vote
// equally.
//
// "None of these" takes part like an option. Once it wins a place, no further options are elected. If it is tied for
// the fewest votes with real options, these are eliminated first.
//
// If several options are tied for the fewest votes, the count explores one branch for the elimination of each. An
// option that is elected in all branches has won; an option that is elected in only some of them is tied.
//
// The arithmetic is exact. Votes are integer multiples of a common unit, which is made smaller whenever a transfer has
// to divide votes.

// maxBranches limits how many branches the count explores after repeated ties. When it is reached, all options that are
// still in the count are reported as tied.
const maxBranches = 20_000

// Round has the votes of each option in one round of a count. The last entry is for "none of these". The entry of an
// option that was already eliminated or elected is nil.
type Round []*big.Rat

// optionSet is a bit set of option indexes. The index after the last option stands for "none of these".
type optionSet uint32

func setOf(options ...int) (set optionSet) {
	for _, i := range options {
		set |= 1 << i
	}
	return set
}

func (s optionSet) has(option int) bool { return s&(1<<option) != 0 }

func (s optionSet) size() uint64 { return uint64(bits.OnesCount32(uint32(s))) }

// ranking is a ballot's ranking in a form that can be a map key: the rank of each option and of "none of these", or 0
// if it is unranked.
type ranking [Most + 1]uint8

// ranking returns the ballot's ranks as an array that can be a map key. An unranked option has 0.
func (b Ballot) ranking() (ranks ranking) {
	choices := len(b.Marks) + 1 // the options and "none of these"
	for i := range choices {
		if rank := b.rank(i); rank <= choices { // a larger value means unranked
			ranks[i] = uint8(rank)
		}
	}
	return ranks
}

// bestRanked returns the candidates that have the best (lowest) rank. The result is empty if the ballot ranks none of
// them.
func (r *ranking) bestRanked(candidates optionSet) (best optionSet) {
	var bestRank uint8
	for ; candidates != 0; candidates &= candidates - 1 { // visit each set bit
		i := bits.TrailingZeros32(uint32(candidates))
		switch rank := r[i]; {
		case rank == 0:
		case best == 0 || rank < bestRank:
			best, bestRank = 1<<i, rank
		case rank == bestRank:
			best |= 1 << i
		}
	}

	return best
}

// runOffState is the state of a ranked vote that is counted in rounds. When options tie for elimination, the state is
// copied once for each tied option. Ballots with the same ranking may be counted together as a group.
type runOffState struct {
	rule         Rule
	ballotGroups []ranking
	// votes has the current votes of each ballot group for each option, at index group*(Options+1) + option.
	votes []amount
	// oneVote is the integer that represents one whole vote; it grows when votes must be divided. quota is the number
	// of votes that elects an option, on the same scale.
	oneVote, quota amount
	continuing     optionSet // the options that are neither elected nor eliminated yet
	elected        []int
	rounds         []roundTotals
}

// roundTotals has the votes of each option in one round, as scaled integers: option i has votes[i]/oneVote votes.
type roundTotals struct {
	votes      []amount
	continuing optionSet
	oneVote    amount // the integer that represents one whole vote in this round
}

func (t roundTotals) fractions() Round {
	votesByOption := make(Round, len(t.votes))
	for i, votes := range t.votes {
		if t.continuing.has(i) {
			votesByOption[i] = new(big.Rat).SetFrac(votes.big(), t.oneVote.big())
		}
	}
	return votesByOption
}

// branchResults collects the results of a count in rounds. The count splits into branches when several options tie for
// elimination.
type branchResults struct {
	branches       int
	visited        map[optionSet]bool  // sets of continuing options already explored; single winner only
	electionOrders map[optionSet][]int // for each distinct set of elected options, their order of election
	rounds         []roundTotals       // of the first branch
	undecided      optionSet           // options still in the running when maxBranches stopped the count
}

// minBallotsForGrouping is the number of ballots from which it is faster to group identical ballots than to count each
// ballot separately.
const minBallotsForGrouping = 64

// newRunOffState gives each ballot's vote to its first preference. cast is the total weight of the ballots.
func newRunOffState(r Rule, ballots []Ballot, cast int64) *runOffState {
	allOptions := optionSet(1<<(r.Options+1) - 1)
	droopQuota := cast/int64(r.places()+1) + 1
	s := &runOffState{
		rule: r, ballotGroups: make([]ranking, 0, len(ballots)), continuing: allOptions,
		oneVote: amount{small: 1}, quota: amount{small: uint64(droopQuota)},
	}

	// Combine ballots with the same ranking into one group, if there are enough ballots for that to save time.
	groupWeights := make([]amount, 0, len(ballots))
	groupByRanking := map[ranking]int{}
	for _, b := range ballots {
		ranks := b.ranking()
		if i, ok := groupByRanking[ranks]; ok {
			groupWeights[i].small += uint64(b.Weight)
			continue
		}
		if len(ballots) >= minBallotsForGrouping {
			groupByRanking[ranks] = len(s.ballotGroups)
		}
		s.ballotGroups = append(s.ballotGroups, ranks)
		groupWeights = append(groupWeights, amount{small: uint64(b.Weight)})
	}

	s.votes = make([]amount, len(s.ballotGroups)*(r.Options+1))
	s.distribute(groupWeights, allVotes)
	return s
}

// countInRounds counts a ranked vote in rounds (run-off or single transferable vote), and sets the winners and ties in
// result. If ties split the count into several branches, it returns the rounds of the first branch.
func (r Rule) countInRounds(ballots []Ballot, result *Result) []roundTotals {
	branches := &branchResults{visited: map[optionSet]bool{}, electionOrders: map[optionSet][]int{}}
	newRunOffState(r, ballots, result.Cast).run(branches)
	r.combineBranches(branches, ballots, result)
	return branches.rounds
}

// combineBranches sets the winners and ties in result. When options tie for elimination, the count is repeated for each
// way to break the tie; each repetition is a branch. An option wins if every branch elected it. It is tied if only some
// branches did, or if the count gave up early.
func (r Rule) combineBranches(branches *branchResults, ballots []Ballot, result *Result) {
	winsByOption := make([]int, r.Options)

	for _, elected := range branches.electionOrders {
		if len(elected) == 0 { // "none of these" won this branch, which is enough to reject all options
			return
		}
		for _, i := range elected {
			winsByOption[i]++
		}
	}

	for i := range r.Options {
		neverElected := winsByOption[i] == 0 && !branches.undecided.has(i)
		alwaysElected := winsByOption[i] == len(branches.electionOrders) && branches.undecided == 0
		switch {
		case neverElected, !r.hasMinSupport(r.rankedSupport(ballots, i), result.Cast):
		case alwaysElected:
			result.Winners = append(result.Winners, i)
		default:
			result.Tied = append(result.Tied, i)
		}
	}

	for _, elected := range branches.electionOrders {
		if len(branches.electionOrders) == 1 { // all branches agree, so this only entry gives the order
			result.Order = elected
		}
	}
}

// fraction is the share num/den of an option's votes that is transferred to the next preferences.
type fraction struct{ num, den amount }

// allVotes is the fraction 1/1, with which all votes of an option are transferred.
var allVotes = fraction{num: amount{small: 1}, den: amount{small: 1}}

// distribute transfers votes to the voters' next preferences. votesByGroup has the available votes of each group of
// identical ballots, and transferred is the fraction to pass on. A group's votes go to its best-ranked option that is
// still in the count. Equally ranked options share the votes equally.
func (s *runOffState) distribute(votesByGroup []amount, transferred fraction) {
	// Votes are integers. Multiply them all by scale first, so that they can be split among options without a
	// remainder.
	scale := amount{small: 1} // least common multiple of the numbers of options that share a group's votes
	for group, groupVotes := range votesByGroup {
		if groupVotes.isZero() {
			continue
		}
		nextOptions := s.ballotGroups[group].bestRanked(s.continuing)
		if nextOptions.size() > 1 {
			optionCount := amount{small: nextOptions.size()}
			scale = scale.times(optionCount.dividedBy(scale.gcd(optionCount)))
		}
	}
	s.scaleVotes(scale.times(transferred.den))

	for group, groupVotes := range votesByGroup {
		if groupVotes.isZero() {
			continue
		}

		nextOptions := s.ballotGroups[group].bestRanked(s.continuing)
		if nextOptions == 0 {
			continue
		}

		scalePerOption := scale.dividedBy(amount{small: nextOptions.size()})
		votesPerOption := groupVotes.times(transferred.num).times(scalePerOption)
		for ; nextOptions != 0; nextOptions &= nextOptions - 1 { // visit each set bit
			optionVotes := s.votesOf(group, bits.TrailingZeros32(uint32(nextOptions)))
			*optionVotes = optionVotes.plus(votesPerOption)
		}
	}
}

func (s *runOffState) votesOf(group, option int) *amount {
	return &s.votes[group*(s.rule.Options+1)+option] // each group has an extra entry for "none of these"
}

// scaleVotes multiplies all stored amounts, including the value of one vote, by factor. This lets a later division by
// factor stay exact in integers.
func (s *runOffState) scaleVotes(factor amount) {
	if factor == (amount{small: 1}) {
		return
	}

	s.oneVote, s.quota = s.oneVote.times(factor), s.quota.times(factor)
	for i, votes := range s.votes {
		if !votes.isZero() {
			s.votes[i] = votes.times(factor)
		}
	}
}

func (s *runOffState) totals() []amount {
	totals := make([]amount, s.rule.Options+1)
	for groupVotes := range slices.Chunk(s.votes, len(totals)) {
		for i, votes := range groupVotes {
			if !votes.isZero() {
				totals[i] = totals[i].plus(votes)
			}
		}
	}

	return totals
}

// remove takes an elected or eliminated option out of the count. It transfers the given share of the option's votes to
// the voters' next preferences.
func (s *runOffState) remove(option int, share fraction) {
	s.continuing &^= setOf(option)

	votesByGroup := make([]amount, len(s.ballotGroups))
	for group := range votesByGroup {
		votes := s.votesOf(group, option)
		votesByGroup[group], *votes = *votes, amount{}
	}

	if !share.num.isZero() {
		s.distribute(votesByGroup, share)
	}
}

func (s *runOffState) clone() *runOffState {
	clone := *s
	clone.votes, clone.elected, clone.rounds = slices.Clone(s.votes), slices.Clone(s.elected), slices.Clone(s.rounds)
	return &clone
}

// run counts round after round until all places are filled or no option is left, and adds the outcome to results. If
// several options tie for elimination, it continues once for each of them.
func (s *runOffState) run(results *branchResults) {
	for {
		votes := s.totals()
		s.rounds = append(s.rounds, roundTotals{votes: votes, continuing: s.continuing, oneVote: s.oneVote})
		remaining := make([]int, 0, len(votes)) // most votes first; in a tie, "none of these" comes first
		for i := range votes {
			if s.continuing.has(i) {
				remaining = append(remaining, i)
			}
		}

		slices.SortFunc(remaining, func(a, b int) int { return cmp.Or(votes[b].compare(votes[a]), cmp.Compare(b, a)) })
		freePlaces := s.rule.places() - len(s.elected)
		allRemainingCanWin := len(remaining) <= freePlaces
		switch {
		case freePlaces == 0 || len(remaining) == 0:
			s.recordOutcome(results)
			return
		case allRemainingCanWin || votes[remaining[0]].compare(s.quota) >= 0:
			if ended := s.elect(votes, remaining, allRemainingCanWin); ended {
				s.recordOutcome(results)
				return
			}
			continue
		}

		fewestVotes := votes[remaining[len(remaining)-1]]
		firstWeakest := slices.IndexFunc(remaining, func(i int) bool { return votes[i].compare(fewestVotes) == 0 })
		weakest := slices.Clone(remaining[firstWeakest:])
		if fewestVotes.isZero() { // nothing to transfer, so eliminate them all without recording a round
			s.continuing &^= setOf(weakest...)
			s.rounds = s.rounds[:len(s.rounds)-1]
			continue
		}

		if len(weakest) > 1 { // "none of these" is removed last
			weakest = slices.DeleteFunc(weakest, func(i int) bool { return i == s.rule.Options })
		}

		if len(weakest) == 1 {
			s.remove(weakest[0], allVotes)
			continue
		}

		s.fork(results, weakest)
		return
	}
}

// elect elects every option that has reached the quota, and transfers its surplus votes. If allRemainingCanWin is true,
// there are enough places for all remaining options, so the quota does not apply. remaining must be sorted by votes,
// the most first. elect reports whether the count is over.
func (s *runOffState) elect(votes []amount, remaining []int, allRemainingCanWin bool) (ended bool) {
	var elected []int
	for _, i := range remaining {
		isElectable := allRemainingCanWin || votes[i].compare(s.quota) >= 0
		if !isElectable || votes[i].isZero() { // an option without votes gets no place, even if one stays free
			break
		}
		if i == s.rule.Options { // once "none of these" wins a place, no further option is elected
			ended = true
			break
		}
		elected = append(elected, i)
	}

	s.elected = append(s.elected, elected...)
	if allRemainingCanWin || ended {
		return true
	}

	s.continuing &^= setOf(elected...) // their surplus goes only to options without a place
	quota := s.quota                   // copied, because each transfer rescales s.quota but not votes
	for _, i := range elected {
		surplus := votes[i].minus(quota)
		gcd := surplus.gcd(votes[i])
		s.remove(i, fraction{num: surplus.dividedBy(gcd), den: votes[i].dividedBy(gcd)})
	}

	return false
}

// fork handles a tie for elimination: for each of the weakest options, it finishes a copy of the count in which that
// option is eliminated.
func (s *runOffState) fork(results *branchResults, weakest []int) {
	// With a single winner, the rest of the count depends only on the continuing options, so explore each set once.
	if s.rule.places() == 1 {
		if results.visited[s.continuing] {
			return
		}
		results.visited[s.continuing] = true
	}

	for _, i := range weakest {
		results.branches++
		if results.branches > maxBranches {
			results.undecided |= s.continuing
			return
		}

		branch := s.clone()
		branch.remove(i, allVotes)
		branch.run(results)
	}
}

func (s *runOffState) recordOutcome(results *branchResults) {
	key := setOf(s.elected...)
	if _, ok := results.electionOrders[key]; !ok { // branches that differ only in the order count once
		results.electionOrders[key] = s.elected
	}
	if results.rounds == nil {
		results.rounds = s.rounds
	}
}
