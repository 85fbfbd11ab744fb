package decisions

import (
	"strings"

	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/formats/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
)

// This file decides which figures a public page may show. The page must reveal nothing about an individual, not even
// through the counts of a small group (see "Small cells" in the role rules).

// A signed-in member sees all counts. A public page gets only the counts that feeds and open data also publish.
func (b Builder) visibleCounts() disclosure.Figures {
	if b.Anonymous {
		return export.PublicFigures(b.Decision)
	}

	count := export.Count(b.Decision)
	votersByGroup, totalVoters := count.Voters, 0
	for _, size := range votersByGroup {
		totalVoters += size
	}

	return disclosure.Figures{
		Voters: &totalVoters, Sizes: votersByGroup, Tally: &count.All,
		Parts: map[string]disclosure.Tally{}, // the tally of each stakeholder group; nil would mean "hidden"
	}
}

// Zero is not considered small.
func (b Builder) isTooSmallToPublish(n int) bool {
	return n > 0 && n < export.Thresholds(b.Decision).Current()
}

// mayShowConditionCounts reports whether the page may show the vote counts for one condition that a proposal had to
// meet. Only public (Anonymous) pages hide counts.
//
// index is the condition's position in the list of conditions. That list has the vote thresholds first, then an
// optional minimum number of supporters. The remaining conditions each need a named person's support, and are never
// public.
func (b Builder) mayShowConditionCounts(index int, condition *apiv1.ConditionView) bool {
	if !b.Anonymous {
		return true
	}

	visibleCounts := b.visibleCounts()
	voterCount, isTallyPublic := visibleCounts.Voters, visibleCounts.Tally != nil
	if groupCodes := condition.Of; len(groupCodes) > 0 {
		votersInGroups := 0
		for _, code := range groupCodes {
			votersInGroups += visibleCounts.Sizes[code]
		}
		voterCount, isTallyPublic = &votersInGroups, visibleCounts.Parts != nil
	}

	rule := b.Decision.Charter.GetRule()
	thresholdCount := access.MajorityCount(rule)
	// A condition's position tells its kind: first come the thresholds, then the minimum number of supporters.
	isThresholdCondition := index < thresholdCount
	isMinSupportersCondition := index == thresholdCount && rule.GetMinMembersFor() > 0
	needsNamedPerson := !isThresholdCondition && !isMinSupportersCondition
	if !isTallyPublic || needsNamedPerson {
		return false
	}

	// Base is the number of votes against which the threshold is measured. If it is For + Against, it is public
	// already.
	if isThresholdCondition && uint64(condition.Base) == condition.For+condition.Against {
		return true
	}
	// Readers could work out how many voters are not in Base, so that number must not be too small to publish.
	return voterCount != nil && !b.isTooSmallToPublish(*voterCount-int(condition.Base))
}

// On a public page neither the number present nor the number absent may be small. groupSize is nil if it is withheld.
func (b Builder) mayShowAttendance(present uint32, groupSize *int) bool {
	if !b.Anonymous {
		return true
	}
	if groupSize == nil {
		return false
	}
	return !b.isTooSmallToPublish(int(present)) && !b.isTooSmallToPublish(*groupSize-int(present))
}

// combinedHeadCount adds up the voters of several stakeholder groups, given as codes joined by "+", such as
// "user+family". It returns nil if the size of any of the groups may not be shown.
func (b Builder) combinedHeadCount(joinedCodes string) *int {
	visibleCounts, total := b.visibleCounts(), 0
	for code := range strings.SplitSeq(joinedCodes, "+") {
		size, disclosed := visibleCounts.Sizes[code]
		if !disclosed {
			return nil
		}
		total += size
	}

	return &total
}
