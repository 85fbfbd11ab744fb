package evidence

import (
	"slices"
	"time"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Replacement describes a correction that replaced the rule or the votes of a closed decision.
type Replacement struct {
	// RecordedAt is when the correction was written to the event log, regardless of the date of the meeting.
	RecordedAt time.Time
	// By is the participant who made the correction. It can be empty if an operator or an import made it.
	By string
	// Capacity says in what function the correction was made, for example as facilitator or by an import.
	Capacity eventv1.Capacity
	// Because is the reason that was given. It is empty if there is none.
	Because decider.Words
	// Rule is true if the voting rule was replaced, and Votes is true if the votes were.
	Rule, Votes bool
	// Roles holds the role of service users before and after the correction, for the strict and the broad definition.
	Roles []RoleChange
}

// RoleChange says how a correction of a decision's rule or votes changed the role of service users.
type RoleChange struct {
	// Who is the definition of service users: Strict or Broad.
	Who           string
	Before, After role.Role
}

// rewriteFindings returns a finding for each correction that replaced the rule or the votes of a closed decision. Each
// finding includes the role of service users before and after the correction. judgements holds the current roles.
func rewriteFindings(
	d *aggregate.Aggregate, agendaItem *item.State, meeting *session.State, asOf time.Time, judgements []role.Judgement,
) (findings []Finding) {
	userRolesIn := func(vote *decision.State) (roles []role.Judgement) {
		roleInput := role.NewCase(vote, agendaItem, meeting, asOf)
		roleInput.OnlyRoles = true // skip the slow power computations, which the finding does not need
		for _, definition := range userDefinitions {
			if judgement, hasRole := role.JudgeOf(roleInput, definition); hasRole {
				roles = append(roles, judgement)
			}
		}
		return roles
	}

	rewrites := d.Decision.Rewrites // oldest first; each holds the state before it in Was
	for n, rewrite := range rewrites {
		rolesBefore := userRolesIn(rewrite.Was)
		stateAfter, rolesAfter := d.Decision, judgements // the last correction led to the current state
		if n+1 < len(rewrites) {
			stateAfter = rewrites[n+1].Was
			rolesAfter = userRolesIn(stateAfter)
		}

		replacement := &Replacement{
			RecordedAt: rewrite.At, Because: rewrite.Because,
			By: rewrite.Actor.GetParticipant(), Capacity: rewrite.Actor.GetCapacity(),
		}
		replacement.Rule, replacement.Votes = rewrite.Changed(stateAfter)
		for _, definition := range userDefinitions {
			before, after := roleIn(rolesBefore, definition), roleIn(rolesAfter, definition)
			replacement.Roles = append(replacement.Roles, RoleChange{Who: definition, Before: before, After: after})
		}

		f := newFinding(Rewritten, d, rewrite.Was.ClosedSeq, rewrite.Seq)
		f.Rewrite = replacement
		findings = append(findings, f)
	}

	return findings
}

// roleIn returns the role of the person or group with the id who, or role.Other if judgements has no such entry.
func roleIn(judgements []role.Judgement, who string) role.Role {
	if n := slices.IndexFunc(judgements, func(j role.Judgement) bool { return j.Who == who }); n >= 0 {
		return judgements[n].Role
	}
	return role.Other
}
