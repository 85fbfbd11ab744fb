// Package personroles counts each person's roles over a period (docs/rules/figures.md, "Each person's roles").
package personroles

import (
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// TookPart reports whether a person's judgement counts as a role, and not as a missed decision.
func TookPart(judgement *apiv1.Judgement) bool {
	reason := role.Reason(judgement.Reason)
	return reason != role.NotInvited && reason != role.Absent
}

// Stronger returns the stronger of the two roles that a person who joined twice had in one decision.
func Stronger(a, b role.Role) role.Role {
	for _, r := range []role.Role{role.Decisive, role.Consultative, role.Other} {
		if a == r || b == r {
			return r
		}
	}
	return role.None
}

// Add counts one role.
func Add(person *apiv1.PersonRoles, r role.Role) {
	switch r {
	case role.Decisive:
		person.Decisive++
	case role.Consultative:
		person.Consultative++
	case role.None:
		person.None++
	default:
		person.Other++
	}
}
