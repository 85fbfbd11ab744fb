// Package sideroles says what members and the public read about the sides in a decision (docs/rules/readers.md).
package sideroles

import "tavolo/pkg/domain/role"

// Role is what a member reads about one side.
type Role struct {
	Who    string
	Role   role.Role
	Reason role.Reason
	// IsPublic is true if the public reads it too.
	IsPublic bool
}

// Of returns the roles of all sides in a closed decision.
func Of(decided *role.Case, isPublicGroup bool) (roles []Role) {
	decided.OnlyRoles = true
	for _, party := range decided.Parties() {
		if !party.Group {
			continue
		}

		judgement, _ := role.JudgeOf(decided, party.Who)
		isPublic := isPublicGroup && IsPublic(&party, decided.Decision.SmallCells.Current())
		roles = append(roles, Role{Who: party.Who, Role: judgement.Role, Reason: judgement.Reason, IsPublic: isPublic})
	}
	return roles
}

// IsPublic reports whether a side is large enough to publish its role. That of service users is withheld only if there
// is exactly one of them.
func IsPublic(side *role.Party, threshold int) bool {
	if side.Users {
		return len(side.Members) != 1
	}
	return len(side.Members) >= threshold
}
