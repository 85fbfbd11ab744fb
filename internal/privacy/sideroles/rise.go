package sideroles

import (
	"slices"

	"tavolo/pkg/domain/role"
)

// rank puts an undetermined role above None, because it takes a None out of the figures. A missing side has no say.
var rank = map[role.Role]int{role.Other: 1, role.Consultative: 2, role.Decisive: 3}

// AnyRises reports whether any side has a higher role afterwards.
func AnyRises(before, after []Role) bool {
	was := map[string]role.Role{}
	for _, side := range before {
		was[side.Who] = side.Role
	}
	return slices.ContainsFunc(after, func(side Role) bool { return rank[side.Role] > rank[was[side.Who]] })
}
