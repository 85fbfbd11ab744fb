// Package sideroles says what members and the public read about the sides in a decision (docs/rules/readers.md).
package sideroles

import (
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
)

// Role is what a member reads about one side.
type Role struct {
	Who    string
	Role   role.Role
	Reason role.Reason
	// IsPublic is true if the public reads it too.
	IsPublic bool
}

// Of returns the roles of all sides in a closed decision.
func Of(decided *role.Case, meeting *session.State, isPublicGroup bool) (roles []Role) {
	decided.OnlyRoles = true
	public := NewPublic(decided, meeting)
	for _, party := range decided.Parties() {
		if !party.Group {
			continue
		}

		judgement, _ := role.JudgeOf(decided, party.Who)
		isPublic := isPublicGroup && public.Reads(party.Who)
		roles = append(roles, Role{Who: party.Who, Role: judgement.Role, Reason: judgement.Reason, IsPublic: isPublic})
	}
	return roles
}
