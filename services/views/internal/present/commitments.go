package present

import (
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Confirmation returns the view of the request that asks the management to confirm a decision, or nil if there is no
// such request. The view includes the management's answer, if any. It is meant for lists, so it omits the reason for
// the answer and the secret link.
func Confirmation(vote *decision.State) *apiv1.ConfirmationView {
	return confirmationView(vote.Confirmation())
}

func confirmationView(confirmationRequest *decision.Confirmation) *apiv1.ConfirmationView {
	if confirmationRequest == nil {
		return nil
	}

	view := &apiv1.ConfirmationView{
		Confirmer: confirmationRequest.Confirmer, Due: confirmationRequest.Due, SentAt: Time(confirmationRequest.SentAt),
	}
	if sending := confirmationRequest.Sending; sending != nil && sending.IsWrittenDown() {
		view.SendingRecordedBy = sending.Actor.GetParticipant()
	}

	answer := confirmationRequest.Answer
	if answer == nil {
		return view
	}

	if answer.By != "" || !answer.IsWrittenDown() {
		view.Confirmer = answer.By // not always the person who was asked
	}
	view.AnsweredAt, view.Confirmed = Time(answer.At), answer.SameAsOutcome
	switch {
	case answer.InPerson():
		view.Origin = apiv1.AnswerOrigin_ANSWER_ORIGIN_IN_PERSON
	case answer.ByLink():
		view.Origin = apiv1.AnswerOrigin_ANSWER_ORIGIN_LINK
	default:
		view.Origin, view.AnswerRecordedBy = apiv1.AnswerOrigin_ANSWER_ORIGIN_RECORDED, answer.Actor.GetParticipant()
	}

	return view
}

// Request returns the view of a request or an opinion, or nil if no answer is expected. Unlike Confirmation, it
// includes the reason for the answer and the hash of the secret link for answering.
func Request(vote *decision.State, group *initiative.State, decrypt Decrypt) *apiv1.ConfirmationView {
	request := vote.Request()
	if request == nil {
		return nil
	}

	view := confirmationView(request)
	view.Confirmer, view.LinkHash = group.CanonicalID(view.Confirmer), request.LinkHash
	view.AnswerRecordedBy = group.CanonicalID(view.AnswerRecordedBy)
	view.SendingRecordedBy = group.CanonicalID(view.SendingRecordedBy)
	view.Links, view.WordingSequence = uint32(request.Links), vote.Worded.Seq
	if h := decision.HistoryOf(vote); h.Reply() != nil {
		view.AnswerSequence, view.ClosedToLinks = h.Reply().Seq, h.IsClosedToLinks
	}
	if request.Answer != nil {
		view.Reason = decrypt(request.Answer.Words)
	}

	return view
}

// Minutes returns the approval status of a session's minutes: draft, approved or contested. It returns nil unless the
// session is closed. contested must be true if one of the session's decisions has an open dispute.
func Minutes(meeting *session.State, contested bool) *apiv1.MinutesView {
	if meeting.Phase != session.Closed {
		return nil
	}

	view := &apiv1.MinutesView{ApprovedAt: Time(meeting.Adoption.At), ApprovedIn: meeting.Adoption.BySession, Lapse: meeting.Lapse}
	switch {
	case contested:
		view.State = apiv1.MinutesState_MINUTES_STATE_CONTESTED
	case meeting.MinutesApproved():
		view.State = apiv1.MinutesState_MINUTES_STATE_APPROVED
	default:
		view.State = apiv1.MinutesState_MINUTES_STATE_DRAFT
	}

	return view
}

// MembershipEnd returns when and why a person's membership of a group ended, or nil if they are still a member.
func MembershipEnd(ending initiative.Ending, decrypt Decrypt) *apiv1.MembershipEndView {
	if !ending.Ended() {
		return nil
	}
	return &apiv1.MembershipEndView{At: Time(ending.At), End: ending.How, Reason: decrypt(ending.Reason)}
}
