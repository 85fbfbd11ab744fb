// Package requeststage reads from a summary how far a request has come, and who can answer it (docs/rules/requests.md).
package requeststage

import (
	"cmp"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Of returns the stage of an adopted outcome, which two labels hide. What is overdue counts as in progress.
func Of(s *feedv1.Summary) followup.Stage {
	if decision.Label(s.GetLabel()) == decision.LabelOverdue {
		return followup.InProgress
	}
	return followup.Stage(cmp.Or(s.GetStage(), s.GetLabel()))
}

// TakesAnswer reports whether those who were asked can give an answer, or another one.
func TakesAnswer(s *feedv1.Summary) bool { return s.GetRequest() != nil && !Of(s).IsGivenUp() }

// IsOpen reports whether a request lacks its answer, also before it is sent and after the group has stopped waiting.
func IsOpen(s *feedv1.Summary) bool { return s.GetRequest() != nil && Of(s).LacksAnswer() }

// IsUnsent reports whether a request has not left the group. Older confirmations count as sent without a time.
func IsUnsent(s *feedv1.Summary) bool {
	if s.GetWaitsFor() == decision.NextStepConfirmation {
		return s.Unsent
	}
	return s.GetRequest() != nil && s.Request.SentAt == nil && s.Request.Answer == ""
}

// NeedsSending reports whether the group is to be reminded of a request that has not left in its present words.
func NeedsSending(s *feedv1.Summary) bool {
	return Of(s) == followup.Unsent && !s.Request.GetDormant() || IsWaiting(s) && s.Request.SendAgain
}

// IsWaiting reports whether a request was sent, and the group waits for those whom it asked.
func IsWaiting(s *feedv1.Summary) bool { return s.GetRequest() != nil && Of(s) == followup.Waiting }

// HasWrittenAnswer reports whether the group wrote down an answer that those who were asked can still correct.
func HasWrittenAnswer(s *feedv1.Summary) bool {
	return s.GetRequest().GetAnswer() != "" && s.Request.WrittenDown && !Of(s).HasEnded()
}

// HasWrittenSending reports whether a request waits since the group wrote down that it was handed over.
func HasWrittenSending(s *feedv1.Summary) bool { return IsWaiting(s) && s.Request.HandedOver }

// IsWithManagement reports whether the group's member and link for the management can answer a request.
func IsWithManagement(s *feedv1.Summary) bool {
	return s.GetRequest() != nil && !s.Request.ToOtherBody && !IsUnsent(s)
}

// IsAddressedTo reports whether a member answers a request, because it names them or they answer for the management.
func IsAddressedTo(participant string, outcome *apiv1.ListedOutcome, management *apiv1.ManagementView) bool {
	isUsual := management.GetParticipant() == participant && IsWithManagement(outcome.Summary)
	return participant != "" && (isUsual || outcome.Request.GetConfirmer() == participant)
}

// Writer returns the member who wrote down the answer or, while there is none, that the request was handed over.
func Writer(request *apiv1.ConfirmationView) string {
	if request.GetAnsweredAt() != nil {
		return request.AnswerRecordedBy
	}
	return request.GetSendingRecordedBy()
}
