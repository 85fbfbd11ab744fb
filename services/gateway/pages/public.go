package pages

import (
	"slices"
	"strings"

	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// What a public page must not reveal: anything about a person, including through figures of a small group ("Small
// cells" in the role rules).

// figures returns the counts that this page may show: all of them within the group, and on a public page only
// those that package disclosure permits. Feeds and open data publish the same ones.
func (c decisionPage) figures() disclosure.Figures {
	if c.anonymous {
		return export.Figures(c.d)
	}

	count, voters := export.Count(c.d), 0
	for _, size := range count.Voters {
		voters += size
	}

	return disclosure.Figures{Voters: &voters, Sizes: count.Voters, Tally: &count.All, Parts: map[string]disclosure.Tally{}}
}

// isSmall reports whether n people are too few for a published figure.
func (c decisionPage) isSmall(n int) bool { return n > 0 && n < export.Thresholds(c.d).Current() }

// showsCondition reports whether the numbers of a condition may be shown. k is its index: first come the thresholds,
// then the required number of members in favour, then the people whose vote the rule requires.
func (c decisionPage) showsCondition(k int, x *apiv1.ConditionView) bool {
	if !c.anonymous {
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

	rule := c.d.Charter.GetRule()
	thresholds := Thresholds(rule)
	namesPeople := k > thresholds || k == thresholds && rule.GetMinMembersFor() == 0
	switch {
	case !hasTally || namesPeople:
		return false
	case uint64(x.Base) == x.For+x.Against && k < thresholds: // the votes cast, which are disclosed
		return true
	}

	return size != nil && !c.isSmall(*size-int(x.Base))
}

// Thresholds returns how many conditions of a count are thresholds; they come first.
func Thresholds(rule *eventv1.Rule) int {
	if rule.GetMethod() != eventv1.Method_METHOD_CONSTITUENCIES {
		return 1
	}
	if rule.Threshold != nil {
		return len(rule.Constituencies) + 1
	}
	return len(rule.Constituencies)
}

// showsPresence reports whether the number of people present may be shown. size
// is the size of their group, or nil if it is withheld.
func (c decisionPage) showsPresence(there uint32, size *int) bool {
	return !c.anonymous || size != nil && !c.isSmall(int(there)) && !c.isSmall(*size-int(there))
}

// totalSize returns the total size of constituencies whose codes are joined by "+"; nil if one of them is withheld.
func (c decisionPage) totalSize(joined string) *int {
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

// PublicRoles keeps the roles of groups that cannot identify a person: users from two
// people, because their role is the purpose of publication, and constituencies from the threshold for small counts on.
// It removes the flags, because some reveal how a group voted.
func PublicRoles(d *apiv1.DecisionView, roles []*apiv1.Judgement) (shown []*apiv1.Judgement) {
	for _, j := range roles {
		if j.Participant != "" {
			continue
		}

		least := export.Thresholds(d).Current()
		of, one := strings.CutPrefix(j.Who, "constituency:")
		size := 0
		for _, e := range d.Electors {
			user := e.Constituency == "user" && !e.EmployedByDepartment
			broad := slices.Contains([]string{"user", "family", "psw"}, e.Constituency)
			if one && e.Constituency == of || j.Who == evidence.Strict && user || j.Who == evidence.Broad && broad {
				size++
			}
		}

		if !one {
			least = 2
		}
		if size >= least {
			shown = append(shown, &apiv1.Judgement{Who: j.Who, Role: j.Role, Rule: j.Rule, Reason: j.Reason})
		}
	}

	return shown
}
