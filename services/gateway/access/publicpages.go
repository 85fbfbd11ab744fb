package access

import (
	"slices"

	"tavolo/internal/wording/gaptext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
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

// WordingWaits reports whether the views keep the wording of a decision from an outsider until its meeting has closed.
func WordingWaits(decision *apiv1.DecisionView, meeting *apiv1.SessionSummary) bool {
	return (meeting.GetClosedAt() == nil || meeting.EndUnconfirmed) && gaptext.IsWaiting(decision.GetQuestion())
}

// RedactPublicRoles returns copies of the roles from the query PublicRoles, apart from those that it withholds. The copies
// have no figures and no flags, because some reveal how a side voted.
func RedactPublicRoles(roles []*apiv1.Judgement) (public []*apiv1.Judgement) {
	for _, j := range roles {
		if j.Participant == "" && j.Role != "" {
			public = append(public, &apiv1.Judgement{Who: j.Who, Role: j.Role, Rule: j.Rule, Reason: j.Reason})
		}
	}
	return public
}

// RedactPublicEntry removes from a public feed entry the role flags that could reveal a person's stakeholder group.
// Group members can read the public feed too, and they know who proposed the item.
func RedactPublicEntry(entry *feedv1.Entry) {
	for _, role := range entry.GetRoles() {
		role.Flags = slices.DeleteFunc(role.Flags, func(flag string) bool {
			return slices.Contains(groupFlagsRevealingMembers, flag)
		})
	}
}
