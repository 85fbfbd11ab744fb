package access

import (
	"tavolo/pkg/domain/role"
	"tavolo/pkg/text/placeholder"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// MajorityCount returns the number of separate majorities that a vote needs to pass under the rule. A simple rule needs
// one. A rule by constituencies needs one in each constituency, and optionally one overall.
func MajorityCount(rule *eventv1.Rule) int {
	if rule.GetMethod() != eventv1.Method_METHOD_CONSTITUENCIES {
		return 1
	}
	if needsOverallMajority := rule.Threshold != nil; needsOverallMajority {
		return len(rule.Constituencies) + 1
	}
	return len(rule.Constituencies)
}

// IsUnpublished reports whether a decision of a public group belongs to the group's private past, or waits until its
// meeting has closed. decision has the texts for outsiders.
func IsUnpublished(decision *apiv1.DecisionView, meeting *apiv1.SessionSummary) bool {
	waits := (meeting.GetClosedAt() == nil || meeting.EndUnconfirmed) && placeholder.IsWaiting(decision.GetQuestion())
	return waits || decision.GetStaysPrivate()
}

// RedactPublicRoles keeps the roles by standing of a member's list, without their evidence.
func RedactPublicRoles(roles []*apiv1.Judgement) (public []*apiv1.Judgement) {
	for _, j := range roles {
		if role.IsByStanding(j.Who) {
			public = append(public, &apiv1.Judgement{Who: j.Who, Role: j.Role, Rule: j.Rule, Reason: j.Reason})
		}
	}
	return public
}
