package personroles

import (
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// RolesInDecisions has the role of each person who took part, by full id of the decision and by pseudonym.
type RolesInDecisions map[string]map[string]role.Role

// ByMatter counts one person's roles in the votes of their group. Decisions without a matter come last.
func ByMatter(participant string, votes []*evidence.Vote, roles RolesInDecisions) (matters []*apiv1.MatterRoles) {
	for _, matter := range append(decision.Matters(), eventv1.Matter_MATTER_UNSPECIFIED) {
		counts, isDecided := &apiv1.MatterRoles{Matter: matter}, false
		for _, vote := range votes {
			if people, isCounted := roles[vote.Decision]; isCounted && vote.Matter == matter && vote.Row() == matter {
				addToMatter(counts, people[participant], vote.Questioned)
				isDecided = true
			}
		}
		if isDecided {
			matters = append(matters, counts)
		}
	}
	return matters
}

func addToMatter(counts *apiv1.MatterRoles, r role.Role, isQuestioned bool) {
	switch {
	case r == "":
		counts.Missed++
	case isQuestioned:
		counts.Questioned++
	case r == role.Decisive:
		counts.Decisive++
	case r == role.Consultative:
		counts.Consultative++
	case r == role.None:
		counts.None++
	default:
		counts.Other++
	}
}

// OnePerPerson returns the first of each person's yearly rows, which must be sorted by initiative and number.
func OnePerPerson(rows []*apiv1.PersonRoles) []*apiv1.PersonRoles {
	return slices.CompactFunc(slices.Clone(rows), func(a, b *apiv1.PersonRoles) bool {
		return a.Initiative == b.Initiative && a.Number == b.Number
	})
}
