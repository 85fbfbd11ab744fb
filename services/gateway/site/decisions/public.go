package decisions

import (
	"strings"

	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
)

// What a public page must not reveal: anything about a person, including through figures of a small group ("Small
// cells" in the role rules).

// figures returns the counts that this page may show: all of them within the group, and on a public page only
// those that package disclosure permits. Feeds and open data publish the same ones.
func (c Builder) figures() disclosure.Figures {
	if c.Anonymous {
		return export.Figures(c.Decision)
	}

	count, voters := export.Count(c.Decision), 0
	for _, size := range count.Voters {
		voters += size
	}

	return disclosure.Figures{
		Voters: &voters, Sizes: count.Voters, Tally: &count.All, Parts: map[string]disclosure.Tally{},
	}
}

// isSmall reports whether n people are too few for a published figure.
func (c Builder) isSmall(n int) bool {
	return n > 0 && n < export.Thresholds(c.Decision).Current()
}

// showsCondition reports whether the numbers of a condition may be shown. k is its index: first come the thresholds,
// then the required number of members in favour, then the people whose vote the rule requires.
func (c Builder) showsCondition(k int, x *apiv1.ConditionView) bool {
	if !c.Anonymous {
		return true
	}

	figures := c.figures()
	size, hasTally := figures.Voters, figures.Tally != nil
	if len(x.Of) > 0 {
		sum := 0
		for _, code := range x.Of {
			sum += figures.Sizes[code]
		}
		size, hasTally = &sum, figures.Parts != nil
	}

	rule := c.Decision.Charter.GetRule()
	thresholds := access.Thresholds(rule)
	namesPeople := k > thresholds || k == thresholds && rule.GetMinMembersFor() == 0
	switch {
	case !hasTally || namesPeople:
		return false
	case uint64(x.Base) == x.For+x.Against && k < thresholds: // the votes cast, which are disclosed
		return true
	}

	return size != nil && !c.isSmall(*size-int(x.Base))
}

// showsPresence reports whether the number of people present may be shown. size
// is the size of their group, or nil if it is withheld.
func (c Builder) showsPresence(there uint32, size *int) bool {
	return !c.Anonymous || size != nil && !c.isSmall(int(there)) && !c.isSmall(*size-int(there))
}

// totalSize returns the total size of constituencies whose codes are joined by "+"; nil if one of them is withheld.
func (c Builder) totalSize(joined string) *int {
	told, n := c.figures(), 0
	for _, code := range strings.Split(joined, "+") {
		size, known := told.Sizes[code]
		if !known {
			return nil
		}
		n += size
	}

	return &n
}
