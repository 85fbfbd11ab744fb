package disclosure

import (
	"maps"
	"slices"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file decides which counts of a vote may be published outside its workspace. Feeds, pages and files must all use
// it, because outputs that hide different counts could be combined to reveal them.

// Vote summarizes one group vote in numbers of people: how many could vote, and how many chose each answer.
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
	// Parts breaks the tally down by stakeholder group, omitting groups without a voter. It is nil if unknown.
	Parts map[string]Tally
}

// Figures is the publishable part of a vote's statistics. A number that is withheld for privacy is nil.
type Figures struct {
	// Voters is the total number of people entitled to vote.
	Voters *int
	// Sizes maps each stakeholder group's code to its number of voters. A group whose size is hidden has no entry.
	Sizes map[string]int
	Tally *Tally
	// Parts is the breakdown of Tally by stakeholder group, keyed by the group's code.
	Parts map[string]Tally
}

// FiguresUnder returns the vote's publishable statistics, applying all of the given privacy thresholds. It omits every
// number that, alone or combined with the others, reveals something about fewer people than a threshold.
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
	allowed := publishable{tally: true, constituencyTallies: true, voterCounts: true}
	for _, threshold := range thresholds.orDefault() {
		sizeTable = sizeTable.Protect(threshold)
		allowed = allowed.intersect(v.publishableUnder(threshold, electorateSize))
	}

	if allowed.tally {
		figures.Tally = &v.All
	}
	if allowed.constituencyTallies {
		figures.Parts = v.Parts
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

// FiguresWithoutSides is FiguresUnder for readers who get no numbers by side. The result does not depend on the sides.
func (v Vote) FiguresWithoutSides(thresholds Thresholds) Figures {
	voters := 0
	for _, n := range v.Voters {
		voters += n
	}

	v.Voters, v.Parts = map[string]int{"": voters}, nil
	figures := v.FiguresUnder(thresholds)
	return Figures{Voters: figures.Voters, Tally: figures.Tally}
}

// publishable says which counts of a vote may be published.
type publishable struct {
	tally               bool
	constituencyTallies bool
	voterCounts         bool
}

func (p publishable) intersect(other publishable) publishable {
	return publishable{
		tally:               p.tally && other.tally,
		constituencyTallies: p.constituencyTallies && other.constituencyTallies,
		voterCounts:         p.voterCounts && other.voterCounts,
	}
}

func (v Vote) publishableUnder(threshold, electorateSize int) (allowed publishable) {
	overallTally, tallyByConstituency := v.All, v.Parts
	isSmall := func(n int) bool { return n > 0 && n < threshold }

	// Anything public is visible to evaluators too, so start from the limits that apply to them.
	evaluatorsMaySee := v.ForEvaluators(threshold)
	allowed.tally, allowed.constituencyTallies = evaluatorsMaySee.Total, evaluatorsMaySee.Sides

	// Those limits hide nearly unanimous tallies. As an exception, show a tally whose only deviation is one abstention.
	if !v.Weighted && overallTally.voters() >= threshold && v.onlyOneAbstained() {
		allowed.tally = true
	}
	if revealsNonMembership(overallTally, tallyByConstituency) { // it would show that a voter is not in a group
		allowed.constituencyTallies = false
	}

	// Readers can subtract the ballots from the number of eligible voters. That must not single out a few non-voters.
	for code, eligible := range v.Voters {
		if isSmall(eligible - tallyByConstituency[code].voters()) {
			allowed.constituencyTallies = false
		}
	}
	wouldExposeNonVoters := allowed.tally && isSmall(electorateSize-overallTally.voters()) // if the tally is public
	allowed.voterCounts = !wouldExposeNonVoters

	return allowed
}

// onlyOneAbstained reports whether a vote by simple majority was unanimous except for one abstention. Such a tally may
// be published, although other nearly unanimous tallies are hidden.
//
// The exception is safe because tallies with one vote against stay hidden. So a reader who sees a hidden tally still
// cannot tell 7 to 0 from 6 to 1. Under a stricter rule, the outcome of the vote could tell those two apart.
func (v Vote) onlyOneAbstained() bool {
	const minVoters = 4 // with fewer voters, a single ballot against could change the outcome
	tally := v.All
	nonAbstainersAgree := min(tally.For, tally.Against) == 0
	isUnanimousButForOneAbstention := tally.Abstain == 1 && nonAbstainersAgree
	return v.SimpleMajority && tally.voters() >= minVoters && isUnanimousButForOneAbstention
}

// IsSimpleMajority reports whether more votes for than against adopt a proposal under the rule. It ignores the quorum.
func IsSimpleMajority(rule *eventv1.Rule) bool {
	threshold, base := rule.GetThreshold(), rule.GetBase()
	needsMoreThanHalf := threshold.GetOf() == nil || threshold.GetMajority()
	countsCastBallots := base == eventv1.Base_BASE_UNSPECIFIED || base == eventv1.Base_BASE_CAST
	isMajorityOfCast := rule.GetMethod() == eventv1.Method_METHOD_MAJORITY && needsMoreThanHalf && countsCastBallots

	someoneCanBlock := len(rule.GetVeto()) > 0 || len(rule.GetRequiresFor()) > 0
	hasOtherConditions := len(rule.GetConstituencies()) > 0 || rule.GetMinMembersFor() > 0
	return isMajorityOfCast && !someoneCanBlock && !hasOtherConditions
}
