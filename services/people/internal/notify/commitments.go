package notify

import (
	"time"

	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// confirmationNotices returns a participant's notices about decisions that the department's management has to confirm.
// The management's representative (the confirmer) is notified of each open request for confirmation. All other members
// are notified of the management's recent answers.
func confirmationNotices(initiative *apiv1.InitiativeView, participant string, now time.Time) (notices []notice) {
	for _, vote := range initiative.GetDecisions() {
		request := vote.Confirmation
		isConfirmer := request.GetConfirmer() == participant
		answeredAt := request.GetAnsweredAt()
		isRecentlyAnswered := answeredAt != nil && now.Sub(answeredAt.AsTime()) < recentNewsLifetime

		switch {
		case isConfirmer && vote.Summary.GetWaitsFor() == decision.NextStepConfirmation:
			notices = append(notices, confirmationRequestNotice(vote, now))
		case !isConfirmer && isRecentlyAnswered:
			notices = append(notices, recentNotice(managementAnswered, vote.Id, answeredAt.AsTime(), decisionPage(vote.Id)))
		}
	}

	return notices
}

// confirmationRequestNotice returns the notice that asks the management to confirm a decision. Shortly before the due
// date it returns a reminder instead. The notice does not expire while the request is unanswered.
func confirmationRequestNotice(vote *apiv1.DecisionSummary, now time.Time) notice {
	request := recentNotice(confirmationRequested, vote.Id, vote.ClosedAt.AsTime(), decisionPage(vote.Id)+"/confirm")
	request.obsoleteAt = now.Add(recentNewsLifetime)

	if dueDate, err := time.Parse(time.DateOnly, vote.Confirmation.Due); err == nil { // the due date is optional
		request.kind, request.when = confirmationRequestedByDate, dueDate
		if dueDate.Sub(now) <= taskReminderLead {
			request.kind = confirmationDueSoon
		}
	}

	return request
}

// membershipNotices returns a notice if someone else recently removed the participant from the group.
func membershipNotices(initiative *apiv1.InitiativeView, participant string, now time.Time) []notice {
	for _, member := range initiative.GetParticipants() {
		ending := member.MembershipEnd
		wasRemoved := ending != nil && ending.End != eventv1.MembershipEnd_MEMBERSHIP_END_LEFT
		if member.Participant != participant || !wasRemoved {
			continue
		}

		if endedAt := ending.At.AsTime(); now.Sub(endedAt) < recentNewsLifetime {
			initiativeID := initiative.GetInitiative().GetId()
			return []notice{recentNotice(membershipEnded, initiativeID, endedAt, groupPage(initiative)+"/membership")}
		}
	}

	return nil
}
