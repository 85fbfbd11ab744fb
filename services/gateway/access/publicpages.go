package access

import (
	"slices"
	"strings"

	"tavolo/internal/wording/gaptext"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/export"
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

// PublicRoles returns copies of the assessed roles (Judgements) in a decision that may be published. Only stakeholder
// groups' roles are published, and only if the group is so large that no person can be identified. The copies omit the
// flags, because some flags reveal how a group voted.
func PublicRoles(decision *apiv1.DecisionView, roles []*apiv1.Judgement) (public []*apiv1.Judgement) {
	for _, role := range roles {
		// A group needs this many voters to be published. Two are enough for service users, because the public page is
		// about their influence. Any other group must reach the decision's privacy threshold.
		minGroupSize := 2
		if strings.HasPrefix(role.Who, "constituency:") {
			minGroupSize = export.Thresholds(decision).Current()
		}

		isGroup := role.Participant == ""
		if isGroup && groupSize(decision.Electors, role.Who) >= minGroupSize {
			public = append(public, &apiv1.Judgement{Who: role.Who, Role: role.Role, Rule: role.Rule, Reason: role.Reason})
		}
	}

	return public
}

func groupSize(electors []*eventv1.Elector, group string) (size int) {
	for _, elector := range electors {
		isMember := group == "constituency:"+elector.Constituency
		if evidence.IsUserGroup(group) {
			isMember = evidence.IsServiceUser(group, decision.StatedCapacity(elector))
		}
		if isMember {
			size++
		}
	}

	return size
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
