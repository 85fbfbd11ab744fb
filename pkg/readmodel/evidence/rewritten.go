package evidence

import (
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Replacement describes a correction that replaced the rule or the votes of a closed decision.
type Replacement struct {
	// RecordedAt is when the replacement of the rule or votes was written to the event log, not the meeting's date.
	RecordedAt time.Time
	// By is the participant who made the correction. It can be empty if an operator or an import made it.
	By string
	// Capacity says in what function the correction was made, for example as facilitator or by an import.
	Capacity eventv1.Capacity
	// Because is the encrypted text that explains why the rule or the votes were replaced. It can be empty.
	Because decider.Words
	// Rule and Votes are flags that say what was replaced: the voting rule, the votes, or both.
	Rule, Votes bool
	// Roles says how the replacement changed the service users' role. It has one entry for each definition of them.
	Roles []RoleChange
}

// RoleChange says how a correction of a decision's rule or votes changed the role of service users.
type RoleChange struct {
	// Who says whose role changed: the service users narrowly defined (Strict) or widely defined (Broad).
	Who           string
	Before, After role.Role
}

func correctionFindings(
	d *aggregate.Aggregate, agendaItem *item.State, meeting *session.State, current *role.Case,
	judgements []role.Judgement,
) (findings []Finding) {
	userRolesIn := func(vote *decision.State) (roles []role.Judgement) {
		roleInput := role.NewCase(vote, agendaItem, meeting, current.AsOf)
		roleInput.OnlyRoles = true // skip the slow, unneeded power computations
		for _, whoCountsAsUser := range userDefinitions {
			if judgement, hasRole := role.JudgeOf(roleInput, whoCountsAsUser); hasRole {
				roles = append(roles, judgement)
			}
		}
		return roles
	}

	corrections := d.Decision.Rewrites
	for n, correction := range corrections {
		rolesBefore := userRolesIn(correction.Was)
		correctedState, correctedRoles := d.Decision, judgements
		if n+1 < len(corrections) {
			correctedState = corrections[n+1].Was
			correctedRoles = userRolesIn(correctedState)
		}

		details := &Replacement{
			RecordedAt: correction.At, Because: correction.Because,
			By: correction.Actor.GetParticipant(), Capacity: correction.Actor.GetCapacity(),
		}
		details.Rule, details.Votes = correction.Changed(correctedState)
		for _, whoCountsAsUser := range userDefinitions {
			before, after := roleIn(rolesBefore, whoCountsAsUser), roleIn(correctedRoles, whoCountsAsUser)
			details.Roles = append(details.Roles, RoleChange{Who: whoCountsAsUser, Before: before, After: after})
		}

		f := newFinding(Rewritten, d, correction.Was.ClosedSeq, correction.Seq)
		f.Rewrite = details
		findings = append(findings, f)
	}

	return findings
}

func roleIn(judgements []role.Judgement, who string) role.Role {
	if n := slices.IndexFunc(judgements, func(j role.Judgement) bool { return j.Who == who }); n >= 0 {
		return judgements[n].Role
	}
	return role.Other
}
