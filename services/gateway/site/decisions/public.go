package decisions

import (
	"strings"

	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
)

// This file decides which figures a public page may show. The page must reveal nothing about an individual, not even
// through the counts of a small group (see "Small cells" in the role rules).

// visibleCounts returns the counts of voters and votes that this page may show. Group members see all counts. A public
// page gets only the counts that feeds and open data also publish.
func (b Builder) visibleCounts() disclosure.Figures {
	if b.Anonymous {
		return export.Figures(b.Decision)
	}

	count := export.Count(b.Decision)
	votersByGroup, totalVoters := count.Voters, 0
	for _, size := range votersByGroup {
		totalVoters += size
	}

	return disclosure.Figures{
		Voters: &totalVoters, Sizes: votersByGroup, Tally: &count.All,
		Parts: map[string]disclosure.Tally{}, // the tallies per group; nil would mean that they are withheld
	}
}

// isTooSmallToPublish reports whether a count of n people is too small to publish. Zero is not considered small.
func (b Builder) isTooSmallToPublish(n int) bool {
	return n > 0 && n < export.Thresholds(b.Decision).Current()
}

// mayShowConditionCounts reports whether the page may show the vote counts for one of the conditions that a proposal
// had to meet. index is the condition's position in the list of conditions. Only public pages hide counts.
func (b Builder) mayShowConditionCounts(index int, condition *apiv1.ConditionView) bool {
	if !b.Anonymous {
		return true
	}

	visibleCounts := b.visibleCounts()
	voterCount, isTallyPublic := visibleCounts.Voters, visibleCounts.Tally != nil
	if groupCodes := condition.Of; len(groupCodes) > 0 { // the condition counts only these stakeholder groups
		votersInGroups := 0
		for _, code := range groupCodes {
			votersInGroups += visibleCounts.Sizes[code]
		}
		voterCount, isTallyPublic = &votersInGroups, visibleCounts.Parts != nil // Parts has the tallies per group
	}

	// The list has the vote thresholds first, then the minimum number of supporters if the rule has one. Any further
	// conditions require the support of named individuals, and are never public.
	rule := b.Decision.Charter.GetRule()
	thresholdCount := access.MajorityCount(rule)
	isThreshold := index < thresholdCount
	isMinSupporters := index == thresholdCount && rule.GetMinMembersFor() > 0
	isAboutIndividuals := !isThreshold && !isMinSupporters
	if !isTallyPublic || isAboutIndividuals {
		return false
	}

	// Base is the total that the threshold is a share of. If it equals the votes cast, it is public already.
	if isThreshold && uint64(condition.Base) == condition.For+condition.Against {
		return true
	}
	// Readers could subtract the base from the number of voters, so the difference must be publishable too.
	return voterCount != nil && !b.isTooSmallToPublish(*voterCount-int(condition.Base))
}

// mayShowAttendance reports whether the page may show how many members of a group were present. On a public page
// neither the number present nor the number absent may be small. groupSize is nil if it is withheld.
func (b Builder) mayShowAttendance(present uint32, groupSize *int) bool {
	if !b.Anonymous {
		return true
	}
	if groupSize == nil {
		return false
	}
	absent := *groupSize - int(present)
	return !b.isTooSmallToPublish(int(present)) && !b.isTooSmallToPublish(absent)
}

// combinedHeadCount adds up the voters of several stakeholder groups, given as codes joined by "+", such as
// "user+family". It returns nil if the size of any of the groups may not be shown.
func (b Builder) combinedHeadCount(joinedCodes string) *int {
	visibleCounts, total := b.visibleCounts(), 0
	for _, code := range strings.Split(joinedCodes, "+") {
		size, disclosed := visibleCounts.Sizes[code]
		if !disclosed {
			return nil
		}
		total += size
	}

	return &total
}
