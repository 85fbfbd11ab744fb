package evidence

import (
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
)

// pendingConfirmation describes an answer from the management (confirming or refusing a decision) that is missing or
// came late. The zero value means that no answer is missing or late.
type pendingConfirmation struct {
	deadline time.Time
	// lateAnswerSeq is the log sequence of the management's late answer, or 0 if they have not answered yet.
	lateAnswerSeq uint64
}

// managementRequest returns nil unless the management is asked to grant or to confirm the outcome.
func managementRequest(vote *decision.State) *decision.Confirmation {
	if vote.Charter.GetToOtherBody() {
		return nil
	}
	return vote.Request()
}

// lacksAnswer is also true before a request is sent, and after the group has stopped waiting.
func lacksAnswer(vote *decision.State) bool {
	progress := vote.Progress()
	return progress == decision.LabelUnsent || progress == decision.LabelWaiting || progress == decision.LabelUnanswered
}

// earliestTime allows for a step that a meeting wrote down, which can have happened at any time since the one before.
func earliestTime(step *decision.Act) time.Time {
	if step.InSession != "" {
		return step.At.Add(-reportingGrace)
	}
	return step.At
}

// missingOrLateConfirmation returns the zero value if the management answered in time, or was never sent the request.
func missingOrLateConfirmation(vote *decision.State) pendingConfirmation {
	request := managementRequest(vote)
	if request == nil || request.Unsent {
		return pendingConfirmation{}
	}

	deadline, err := decision.DueEnd(request.Due)
	switch {
	case err != nil: // there is no deadline
	case lacksAnswer(vote):
		return pendingConfirmation{deadline: deadline}
	case request.Answer != nil && !earliestTime(request.Answer).Before(deadline):
		return pendingConfirmation{deadline: deadline, lateAnswerSeq: request.Answer.Seq}
	}
	return pendingConfirmation{}
}

// lateConfirmationFindings returns an audit finding if the management missed its deadline for confirming or refusing
// the decision. d.confirmation is zero if they answered in time, so only the deadline needs checking.
func (d *decisionFacts) lateConfirmationFindings(asOf time.Time) []Finding {
	if d.confirmation.deadline.IsZero() || asOf.Before(d.confirmation.deadline) {
		return nil
	}

	finding := Finding{Code: AnswerLate, Decisions: []string{d.id}, Item: d.item, At: d.closedAt}
	finding.Evidence = []uint64{d.closedSeq}
	if d.confirmation.lateAnswerSeq != 0 {
		finding.Evidence = append(finding.Evidence, d.confirmation.lateAnswerSeq)
	}

	return []Finding{finding}
}

// isRequestOverdue reports whether the request to the management is unsent, or was sent too late. Only decisions whose
// deadline counts from the sending record it reliably.
func isRequestOverdue(vote *decision.State) bool {
	request := managementRequest(vote)
	if request == nil || !vote.Charter.ConfirmFromSending {
		return false
	}

	askedAt := request.SentAt
	if request.Sending != nil && askedAt.Equal(request.Sending.At) {
		askedAt = earliestTime(request.Sending)
	} else if askedAt.IsZero() && request.Answer != nil {
		askedAt = earliestTime(request.Answer)
	}
	return request.Unsent && lacksAnswer(vote) || askedAt.Sub(vote.ClosedAt) > decision.SendWithin
}

func (d *decisionFacts) unsentRequestFindings(asOf time.Time) []Finding {
	if !d.isRequestOverdue || asOf.Sub(d.closedAt) <= decision.SendWithin {
		return nil
	}
	return []Finding{{
		Code: RequestUnsent, Decisions: []string{d.id}, Item: d.item, At: d.closedAt, Evidence: []uint64{d.closedSeq},
	}}
}

func removedMemberFindings(d *aggregate.Aggregate) []Finding {
	if len(d.Decision.RemovedMembers) == 0 {
		return nil
	}

	finding := newFinding(PeopleRemoved, d, d.Decision.OpenedSeq)
	finding.People = len(d.Decision.RemovedMembers)
	return []Finding{finding}
}
