package notify

import (
	"time"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func membershipNotices(initiative *apiv1.InitiativeView, participant string, now time.Time) []notice {
	for _, member := range initiative.GetParticipants() {
		ending := member.MembershipEnd
		wasRemoved := ending != nil && ending.End != eventv1.MembershipEnd_MEMBERSHIP_END_LEFT
		if member.Participant != participant || !wasRemoved {
			continue
		}

		if endedAt := ending.At.AsTime(); now.Sub(endedAt) < recentNewsLifetime {
			initiativeID := initiative.GetInitiative().GetId()
			return []notice{
				recentNotice(noticeMembershipEnded, initiativeID, endedAt, groupPagePath(initiative)+"/membership"),
			}
		}
	}

	return nil
}
