package evidence

import (
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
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

// earliestTime allows for a step that a meeting wrote down, which can have happened at any time since the one before.
func earliestTime(step *followup.Act) time.Time {
	if step.InSession != "" && !step.WholeDay {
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
	switch h := decision.HistoryOf(vote); {
	case err != nil: // there is no deadline
	case h.FirstReply == nil && h.LackedAnswerAt(deadline):
		return pendingConfirmation{deadline: deadline}
	case h.FirstReply != nil && !earliestTime(h.FirstReply).Before(deadline):
		return pendingConfirmation{deadline: deadline, lateAnswerSeq: h.FirstReply.Seq}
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

// missedSendBy returns the time for sending a request to the management that is unsent or was sent too late, and
// otherwise zero. Only decisions whose deadline counts from the sending record it reliably.
func missedSendBy(vote *decision.State) time.Time {
	request := managementRequest(vote)
	if request == nil || !vote.Charter.ConfirmFromSending {
		return time.Time{}
	}

	h, askedAt := decision.HistoryOf(vote), request.SentAt
	if h.Sending != nil && askedAt.Equal(h.Sending.At) {
		askedAt = earliestTime(h.Sending)
	} else if askedAt.IsZero() && h.FirstReply != nil {
		askedAt = earliestTime(h.FirstReply)
	}

	deadline := vote.SendBy()
	if staysUnsent := request.Unsent && h.LackedAnswerAt(deadline); staysUnsent || askedAt.After(deadline) {
		return deadline
	}
	return time.Time{}
}

func (d *decisionFacts) unsentRequestFindings(asOf time.Time) []Finding {
	if d.missedSendBy.IsZero() || !asOf.After(d.missedSendBy) {
		return nil
	}
	return []Finding{{
		Code: RequestUnsent, Decisions: []string{d.id}, Item: d.item, At: d.closedAt, Evidence: []uint64{d.closedSeq},
	}}
}

// changedAnswerFindings leaves out what earlier versions recorded, and an answer of the group that a later one confirms.
func changedAnswerFindings(d *aggregate.Aggregate) []Finding {
	vote := d.Decision
	if vote.Request() == nil {
		return nil
	}

	var proof []uint64
	latest := decision.HistoryOf(vote).Reply()
	for _, act := range slices.Concat(vote.CorrectedActs, vote.Acts) {
		switch {
		case !decision.IsAnswer(vote.Step(act)), act.Corrected:
		case act.Mistaken:
			proof = append(proof, act.Seq)
		case latest == nil, latest.WrittenAt == nil, latest.Seq == act.Seq:
		case !act.IsWrittenDown(), vote.Step(act) != vote.Step(decision.Act(*latest)):
			proof = append(proof, act.Seq, latest.Seq)
		}
	}
	if len(proof) == 0 {
		return nil
	}

	slices.Sort(proof)
	return []Finding{newFinding(AnswerChanged, d, slices.Compact(proof)...)}
}

func removedMemberFindings(d *aggregate.Aggregate) []Finding {
	if len(d.Decision.RemovedMembers) == 0 {
		return nil
	}

	finding := newFinding(PeopleRemoved, d, d.Decision.OpenedSeq)
	finding.People = len(d.Decision.RemovedMembers)
	return []Finding{finding}
}
