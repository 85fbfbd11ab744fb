package options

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

// Round has the votes of each option in one round of a count, followed by those of "none of these". The entry of an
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
		case rank == 0: // unranked
		case best == 0 || rank < bestRank:
			best, bestRank = 1<<i, rank
		case rank == bestRank:
			best |= 1 << i
		}
	}

	return best
}

// transferCount is the state of one branch of a count in rounds. Ballots with the same ranking may be combined into one
// "pile"; piles has the ranking of each.
type transferCount struct {
	rule  Rule
	piles []ranking // one ranking for each pile of identical ballots
	// votes has the votes that each pile currently gives to each option, at index pile*(Options+1) + option.
	votes []amount
	// oneVote is the integer that represents one whole vote; it grows when votes must be divided. quota is the number
	// of votes that elects an option, on the same scale.
	oneVote, quota amount
	continuing     optionSet     // the options that are neither elected nor eliminated yet
	elected        []int         // the options elected so far, in order
	rounds         []roundTotals // the totals of each round so far
}

// roundTotals has the votes of each option in one round, as scaled integers. Dividing them by oneVote gives the Round.
type roundTotals struct {
	votes      []amount
	continuing optionSet // the options that were neither elected nor eliminated yet
	oneVote    amount    // the integer that represents one whole vote in this round
}

// fractions converts the totals from their scaled integer unit to exact fractions of votes.
func (t roundTotals) fractions() Round {
	round := make(Round, len(t.votes))
	for i, votes := range t.votes {
		if t.continuing.has(i) {
			round[i] = new(big.Rat).SetFrac(votes.big(), t.oneVote.big())
		}
	}
	return round
}

// branchResults collects the results of a count in rounds. The count splits into branches when several options tie for
// elimination.
type branchResults struct {
	branches       int                 // number of branches started so far
	visited        map[optionSet]bool  // sets of continuing options already explored; single winner only
	electionOrders map[optionSet][]int // for each distinct set of elected options, their order of election
	rounds         []roundTotals       // of the first branch
	undecided      optionSet           // the continuing options of branches cut off by maxBranches
}

// minBallotsToPile is the minimum number of ballots for which combining equal rankings into piles is faster than
// counting each ballot separately.
const minBallotsToPile = 64

// newTransferCount returns the state before the first round, with each ballot's vote given to its first preference.
// cast is the total weight of the ballots.
func newTransferCount(r Rule, ballots []Ballot, cast int64) *transferCount {
	allOptions := optionSet(1<<(r.Options+1) - 1) // including "none of these"
	droopQuota := cast/int64(r.places()+1) + 1
	tc := &transferCount{
		rule: r, piles: make([]ranking, 0, len(ballots)), continuing: allOptions,
		oneVote: amount{small: 1}, quota: amount{small: uint64(droopQuota)},
	}

	// Combine ballots with the same ranking into one pile, if there are enough ballots for that to save time.
	pileWeights := make([]amount, 0, len(ballots))
	pileByRanking := map[ranking]int{} // index in tc.piles
	for _, b := range ballots {
		ranks := b.ranking()
		if i, ok := pileByRanking[ranks]; ok {
			pileWeights[i].small += uint64(b.Weight)
			continue
		}
		if len(ballots) >= minBallotsToPile {
			pileByRanking[ranks] = len(tc.piles)
		}
		tc.piles = append(tc.piles, ranks)
		pileWeights = append(pileWeights, amount{small: uint64(b.Weight)})
	}

	tc.votes = make([]amount, len(tc.piles)*(r.Options+1))
	tc.distribute(pileWeights, allVotes)
	return tc
}

// countInRounds counts a ranked vote in rounds (run-off or single transferable vote), and sets the winners and ties in
// result. If ties split the count into several branches, it returns the rounds of the first branch.
func (r Rule) countInRounds(ballots []Ballot, result *Result) []roundTotals {
	branches := &branchResults{visited: map[optionSet]bool{}, electionOrders: map[optionSet][]int{}}
	newTransferCount(r, ballots, result.Cast).run(branches)
	r.combineBranches(branches, ballots, result)
	return branches.rounds
}

// combineBranches sets the winners and ties in result from the branches of a count. Each branch is one way to break the
// ties for elimination. An option wins if every branch elected it, and is tied if only some did.
func (r Rule) combineBranches(branches *branchResults, ballots []Ballot, result *Result) {
	winsByOption := make([]int, r.Options) // number of outcomes that choose each option

	for _, elected := range branches.electionOrders {
		if len(elected) == 0 { // "none of these" won this branch, which is enough to reject all options
			return
		}
		for _, i := range elected {
			winsByOption[i]++
		}
	}

	for i := range r.Options {
		isUndecided := branches.undecided.has(i)
		neverElected := winsByOption[i] == 0 && !isUndecided
		alwaysElected := winsByOption[i] == len(branches.electionOrders) && branches.undecided == 0
		switch {
		case neverElected, !r.hasMinSupport(r.rankedSupport(ballots, i), result.Cast): // the option has lost
		case alwaysElected:
			result.Winners = append(result.Winners, i)
		default:
			result.Tied = append(result.Tied, i)
		}
	}

	for _, elected := range branches.electionOrders {
		if len(branches.electionOrders) == 1 { // the order of election is known only if all branches agree
			result.Order = elected
		}
	}
}

// fraction is the share num/den of an option's votes that is transferred to the next preferences.
type fraction struct{ num, den amount }

// allVotes is the fraction 1/1, with which all votes of an option are transferred.
var allVotes = fraction{num: amount{small: 1}, den: amount{small: 1}}

// distribute transfers votes to the next preferences. A pile is a set of ballots with the same ranking. The given part
// of votesByPile[pile] goes to the pile's best-ranked continuing options, which share it equally.
func (tc *transferCount) distribute(votesByPile []amount, part fraction) {
	// First scale all amounts, so that every division below is exact.
	scale := amount{small: 1} // least common multiple of the numbers of recipients
	for pile, pileVotes := range votesByPile {
		if pileVotes.isZero() {
			continue
		}
		recipients := tc.piles[pile].bestRanked(tc.continuing)
		if recipients.size() > 1 {
			n := amount{small: recipients.size()}
			scale = scale.times(n.dividedBy(scale.gcd(n)))
		}
	}
	tc.scaleVotes(scale.times(part.den))

	for pile, pileVotes := range votesByPile {
		if pileVotes.isZero() {
			continue
		}

		recipients := tc.piles[pile].bestRanked(tc.continuing)
		if recipients == 0 {
			continue // the ballot names no other option that is still open
		}

		scalePerRecipient := scale.dividedBy(amount{small: recipients.size()})
		share := pileVotes.times(part.num).times(scalePerRecipient)
		for ; recipients != 0; recipients &= recipients - 1 { // visit each set bit
			votes := tc.votesOf(pile, bits.TrailingZeros32(uint32(recipients)))
			*votes = votes.plus(share)
		}
	}
}

// votesOf returns a pointer to the votes that a pile of identical ballots currently gives to an option.
func (tc *transferCount) votesOf(pile, option int) *amount {
	return &tc.votes[pile*(tc.rule.Options+1)+option]
}

// scaleVotes multiplies all stored amounts, including the value of one vote, by factor. This lets a later division by
// factor stay exact in integers.
func (tc *transferCount) scaleVotes(factor amount) {
	if factor == (amount{small: 1}) {
		return
	}

	tc.oneVote, tc.quota = tc.oneVote.times(factor), tc.quota.times(factor)
	for i, votes := range tc.votes {
		if !votes.isZero() {
			tc.votes[i] = votes.times(factor)
		}
	}
}

// totals returns the current votes of each option and of "none of these", summed over all piles of ballots.
func (tc *transferCount) totals() []amount {
	totals := make([]amount, tc.rule.Options+1)
	for pileVotes := range slices.Chunk(tc.votes, len(totals)) {
		for i, votes := range pileVotes {
			if !votes.isZero() {
				totals[i] = totals[i].plus(votes)
			}
		}
	}

	return totals
}

// remove takes an elected or eliminated option out of the count. It transfers the given share of the option's votes to
// the voters' next preferences.
func (tc *transferCount) remove(option int, share fraction) {
	tc.continuing &^= setOf(option)

	votesByPile := make([]amount, len(tc.piles))
	for pile := range votesByPile {
		votes := tc.votesOf(pile, option)
		votesByPile[pile], *votes = *votes, amount{}
	}

	if !share.num.isZero() {
		tc.distribute(votesByPile, share)
	}
}

func (tc *transferCount) clone() *transferCount {
	clone := *tc
	clone.votes, clone.elected, clone.rounds = slices.Clone(tc.votes), slices.Clone(tc.elected), slices.Clone(tc.rounds)
	return &clone
}

// run counts round after round until all places are filled or no option is left, and adds the outcome to results. If
// several options tie for elimination, it continues once for each of them.
func (tc *transferCount) run(results *branchResults) {
	for {
		votes := tc.totals()
		tc.rounds = append(tc.rounds, roundTotals{votes: votes, continuing: tc.continuing, oneVote: tc.oneVote})
		remaining := make([]int, 0, len(votes)) // most votes first; in a tie, "none of these" comes first
		for i := range votes {
			if tc.continuing.has(i) {
				remaining = append(remaining, i)
			}
		}

		slices.SortFunc(remaining, func(a, b int) int { return cmp.Or(votes[b].compare(votes[a]), cmp.Compare(b, a)) })
		freePlaces := tc.rule.places() - len(tc.elected)
		allFit := len(remaining) <= freePlaces
		switch {
		case freePlaces == 0 || len(remaining) == 0:
			tc.recordOutcome(results)
			return
		case allFit || votes[remaining[0]].compare(tc.quota) >= 0:
			if ended := tc.elect(votes, remaining, allFit); ended {
				tc.recordOutcome(results)
				return
			}
			continue
		}

		// No option has reached the quota, so eliminate the weakest.
		fewestVotes := votes[remaining[len(remaining)-1]]
		firstWeakest := slices.IndexFunc(remaining, func(i int) bool { return votes[i].compare(fewestVotes) == 0 })
		weakest := slices.Clone(remaining[firstWeakest:])
		if fewestVotes.isZero() { // nothing to transfer, so eliminate them all without recording a round
			tc.continuing &^= setOf(weakest...)
			tc.rounds = tc.rounds[:len(tc.rounds)-1]
			continue
		}

		if len(weakest) > 1 { // "none of these" is removed last
			weakest = slices.DeleteFunc(weakest, func(i int) bool { return i == tc.rule.Options })
		}

		if len(weakest) == 1 {
			tc.remove(weakest[0], allVotes)
			continue
		}

		tc.fork(results, weakest)
		return
	}
}

// elect elects every option that has reached the quota, and transfers its surplus votes. If allFit is true, there are
// enough places for all remaining options, so the quota does not apply. remaining must be sorted by votes, the most
// first. elect reports whether the count is over.
func (tc *transferCount) elect(votes []amount, remaining []int, allFit bool) (ended bool) {
	var elected []int
	for _, i := range remaining {
		qualifies := allFit || votes[i].compare(tc.quota) >= 0
		if !qualifies || votes[i].isZero() { // an option without votes gets no place, even if one stays free
			break
		}
		if i == tc.rule.Options { // once "none of these" wins a place, no further option is elected
			ended = true
			break
		}
		elected = append(elected, i)
	}

	tc.elected = append(tc.elected, elected...)
	if allFit || ended {
		return true
	}

	tc.continuing &^= setOf(elected...) // their surplus goes only to options without a place
	quota := tc.quota                   // copied, because each transfer rescales tc.quota but not votes
	for _, i := range elected {
		surplus := votes[i].minus(quota)
		gcd := surplus.gcd(votes[i])
		surplusShare := fraction{num: surplus.dividedBy(gcd), den: votes[i].dividedBy(gcd)}
		tc.remove(i, surplusShare)
	}

	return false
}

// fork handles a tie for elimination: for each of the weakest options, it finishes a copy of the count in which that
// option is eliminated.
func (tc *transferCount) fork(results *branchResults, weakest []int) {
	// With a single winner, the rest of the count depends only on the continuing options, so explore each set once.
	if tc.rule.places() == 1 {
		if results.visited[tc.continuing] {
			return
		}
		results.visited[tc.continuing] = true
	}

	for _, i := range weakest {
		results.branches++
		if results.branches > maxBranches {
			results.undecided |= tc.continuing
			return
		}

		branch := tc.clone()
		branch.remove(i, allVotes)
		branch.run(results)
	}
}

// recordOutcome adds the elected options of a finished branch to results.
func (tc *transferCount) recordOutcome(results *branchResults) {
	key := setOf(tc.elected...)
	if _, ok := results.electionOrders[key]; !ok { // branches that differ only in the order count once
		results.electionOrders[key] = tc.elected
	}
	if results.rounds == nil {
		results.rounds = tc.rounds
	}
}
