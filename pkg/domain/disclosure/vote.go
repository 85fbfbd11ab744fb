package disclosure

import (
	"maps"
	"slices"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file decides which counts of a vote may be published outside its workspace. Feeds, pages and files must all use
// it, because outputs that hide different counts could be combined to reveal them.

// Vote holds the counts of one vote, as numbers of people.
type Vote struct {
	// Voters is the number of people entitled to vote, by constituency code.
	Voters map[string]int
	// Weighted is true if any ballot has a weight above one. The totals are then never published, because a sum of
	// weights can reveal whose ballots it contains.
	Weighted bool
	// SimpleMajority is true if the proposal only needs more votes for than against; see IsSimpleMajority.
	SimpleMajority bool
	// All is the tally of all ballots.
	All Tally
	// Parts holds the tally of each constituency (stakeholder group) that has a voter. It is nil if unknown.
	Parts map[string]Tally
}

// Figures holds the counts of a vote that may be published. A withheld count is nil.
type Figures struct {
	// Voters is the total number of people entitled to vote.
	Voters *int
	// Sizes is the number of voters by constituency code. Withheld constituencies have no entry.
	Sizes map[string]int
	Tally *Tally
	// Parts holds the tallies by constituency code.
	Parts map[string]Tally
}

// Figures returns the counts of the vote that may be published. It omits every count that, alone or combined with the
// others, reveals something about fewer people than the threshold.
//
// Deprecated: use FiguresUnder.
func (v Vote) Figures(threshold int) Figures { return v.FiguresUnder(Thresholds{threshold}) }

// FiguresUnder returns the counts of the vote that may be published under all of the given privacy thresholds. It omits
// every count that, alone or combined with the others, reveals something about fewer people than a threshold.
func (v Vote) FiguresUnder(thresholds Thresholds) (figures Figures) {
	electorateSize := 0
	for _, n := range v.Voters {
		electorateSize += n
	}
	if electorateSize == 0 {
		return figures
	}

	constituencies := slices.Sorted(maps.Keys(v.Voters))
	cellNames, sizes := make([]string, len(constituencies)), make([]int, len(constituencies))
	for i, code := range constituencies {
		cellNames[i] = "of " + code // the prefix avoids a clash with a constituency named "total"
		sizes[i] = v.Voters[code]
	}

	sizeTable := OneWay(cellNames, sizes)
	allowed := permissions{tally: true, constituencyTallies: true, voterCounts: true}
	for _, threshold := range thresholds.orDefault() {
		sizeTable = sizeTable.Protect(threshold) // hides the sizes of small constituencies
		allowed = allowed.intersect(v.permissionsUnder(threshold, electorateSize))
	}

	if allowed.tally {
		figures.Tally = &v.All
	}
	if allowed.constituencyTallies {
		figures.Parts = v.Parts // the tally of each constituency
	}
	if !allowed.voterCounts {
		return figures
	}
	if total, ok := sizeTable.Shown(Total); ok {
		figures.Voters = &total
	}

	figures.Sizes = map[string]int{}
	for i, code := range constituencies {
		if size, ok := sizeTable.Shown(cellNames[i]); ok {
			figures.Sizes[code] = size
		}
	}

	return figures
}

// permissions says which counts of a vote may be published.
type permissions struct {
	tally               bool // the overall numbers for, against and abstaining
	constituencyTallies bool // the numbers for, against and abstaining in each constituency
	voterCounts         bool // the numbers of people entitled to vote
}

// intersect returns the permissions that both p and other grant.
func (p permissions) intersect(other permissions) permissions {
	return permissions{
		tally:               p.tally && other.tally,
		constituencyTallies: p.constituencyTallies && other.constituencyTallies,
		voterCounts:         p.voterCounts && other.voterCounts,
	}
}

// permissionsUnder returns which counts of the vote may be published under one privacy threshold.
func (v Vote) permissionsUnder(threshold, electorateSize int) (allowed permissions) {
	overall, byConstituency := v.All, v.Parts
	isSmall := func(n int) bool { return n > 0 && n < threshold }

	// Evaluators also read public data, so start from what they may see.
	forEvaluators := v.ForEvaluators(threshold)
	allowed.tally, allowed.constituencyTallies = forEvaluators.Total, forEvaluators.Sides

	// That hides nearly unanimous tallies. As an exception, show a tally whose only deviation is one abstention.
	if !v.Weighted && overall.voters() >= threshold && v.onlyOneAbstained() {
		allowed.tally = true
	}
	if revealsNonMembership(overall, byConstituency) {
		allowed.constituencyTallies = false
	}

	// Readers can subtract the ballots from the number of eligible voters. That must not single out a few non-voters.
	for code, eligible := range v.Voters {
		if isSmall(eligible - byConstituency[code].voters()) {
			allowed.constituencyTallies = false
		}
	}
	revealsFewNonVoters := allowed.tally && isSmall(electorateSize-overall.voters())
	allowed.voterCounts = !revealsFewNonVoters

	return allowed
}

// onlyOneAbstained reports whether a vote by simple majority was unanimous except for one abstention. Such a tally may
// be published, although other nearly unanimous tallies are hidden.
//
// The exception is safe because a hidden tally could still be either 7 to 0 or 6 to 1. Under a stricter rule than a
// simple majority, the outcome of the vote could tell those two apart.
func (v Vote) onlyOneAbstained() bool {
	const minVoters = 4 // with fewer voters, a single ballot against could change the outcome
	tally := v.All
	othersAgree := min(tally.For, tally.Against) == 0
	isUnanimousButForOneAbstention := tally.Abstain == 1 && othersAgree
	return v.SimpleMajority && tally.voters() >= minVoters && isUnanimousButForOneAbstention
}

// IsSimpleMajority reports whether more votes for than against adopt a proposal under the rule. It ignores the quorum.
func IsSimpleMajority(rule *eventv1.Rule) bool {
	threshold, base := rule.GetThreshold(), rule.GetBase()
	needsMoreThanHalf := threshold.GetOf() == nil || threshold.GetMajority() // an unset threshold means a majority
	countsCastBallots := base == eventv1.Base_BASE_UNSPECIFIED || base == eventv1.Base_BASE_CAST
	isMajorityOfCast := rule.GetMethod() == eventv1.Method_METHOD_MAJORITY && needsMoreThanHalf && countsCastBallots

	someoneCanBlock := len(rule.GetVeto()) > 0 || len(rule.GetRequiresFor()) > 0
	hasExtraMinimums := len(rule.GetConstituencies()) > 0 || rule.GetMinMembersFor() > 0
	return isMajorityOfCast && !someoneCanBlock && !hasExtraMinimums
}
