package tables

import (
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// These periods say how long home pages show each kind of entry (docs/rules/ownership.md). Without them, old and
// imported records that are never completed would accumulate there.
const (
	day = 24 * time.Hour

	// MeetingDisplayPeriod is how long after a meeting home pages show its unapproved minutes and its decisions.
	MeetingDisplayPeriod = 60 * day
	// PendingStepDisplayPeriod is how long home pages show that a confirmation, implementation or endorsement is
	// outstanding. The period starts at the step's deadline. If there is no deadline, it starts when the step became
	// outstanding.
	PendingStepDisplayPeriod = 180 * day
	// ProposalDisplayPeriod is how long home pages show the status of a person's proposal. It must not exceed
	// MeetingDisplayPeriod, because that status depends on the meeting that discussed the proposal.
	ProposalDisplayPeriod = MeetingDisplayPeriod
	// FollowUpDisplayPeriod is how long home pages show a decision again after a follow-up, such as its implementation.
	FollowUpDisplayPeriod = 30 * day
	// RequestDisplayPeriod is how long home pages show what came of a request. It outlasts a quarterly group's pause.
	RequestDisplayPeriod = 180 * day
	// CorrectionDisplayPeriod is how long home pages show that a ballot was corrected.
	CorrectionDisplayPeriod = 30 * day
	// CancellationDisplayPeriod is how long home pages show that a vote was cancelled.
	CancellationDisplayPeriod = 7 * day
	// ResultDisplayPeriod is how long home pages show the result of a questionnaire.
	ResultDisplayPeriod = 14 * day
)

// untilFurtherNotice is a time so far ahead that it is never reached.
var untilFurtherNotice = time.Date(9999, time.January, 1, 0, 0, 0, 0, time.UTC)

// ShownUntil returns the time until which the members' home pages may show an aggregate, given its current state. It
// returns the zero time if home pages do not show the aggregate.
func ShownUntil(agg *aggregate.Aggregate) time.Time {
	switch agg.Kind {
	case aggregate.Session:
		return sessionShownUntil(agg.Session)
	case aggregate.Decision:
		return decisionShownUntil(agg.Decision)
	case aggregate.Item:
		if proposal := agg.Item; proposal.ProposedBy != "" && proposal.Phase != item.Withdrawn {
			return LastStatusChange(proposal).Add(ProposalDisplayPeriod)
		}
	case aggregate.Questionnaire:
		if state := agg.Questionnaire; state.Phase != questionnaire.Cancelled {
			return state.ClosesAt.Add(ResultDisplayPeriod)
		}
	case aggregate.JointDocument:
		// A published version waits for endorsements, unless the document was agreed before the group used Tavolo.
		if versions := agg.JointDocument.Versions; len(versions) > 0 && !agg.JointDocument.IsImported() {
			return versions[len(versions)-1].At.Add(PendingStepDisplayPeriod)
		}
	}

	return time.Time{}
}

func sessionShownUntil(meeting *session.State) time.Time {
	switch meeting.Phase {
	case session.Closed:
		if meeting.End.Unconfirmed {
			return untilFurtherNotice
		}
		return meeting.ClosedAt.Add(MeetingDisplayPeriod)
	case session.CalledOff:
		return meeting.StartsAt
	}

	if pastFrom := meeting.PastFrom(); !pastFrom.IsZero() {
		return pastFrom.Add(MeetingDisplayPeriod)
	}
	return untilFurtherNotice
}

func decisionShownUntil(vote *decision.State) time.Time {
	switch {
	case vote.Phase == decision.Open, vote.Disputed, vote.InquiryOpen():
		return untilFurtherNotice
	case vote.Phase == decision.Cancelled:
		return vote.CancelledAt.Add(CancellationDisplayPeriod)
	case vote.Phase != decision.Closed && vote.Phase != decision.Asked:
		return time.Time{}
	}

	// A closed decision stays on home pages until the latest of the following times.
	shownUntil := vote.ClosedAt.Add(MeetingDisplayPeriod)
	shownUntil = latest(shownUntil, vote.AnswersUntil)
	shownUntil = latest(shownUntil, PendingStepShownUntil(vote))
	shownUntil = latest(shownUntil, LastChange(vote).Add(FollowUpDisplayPeriod))
	if vote.Request() != nil {
		shownUntil = latest(shownUntil, LastChange(vote).Add(RequestDisplayPeriod))
	}
	if n := len(vote.CorrectedBallots); n > 0 {
		shownUntil = latest(shownUntil, vote.CorrectedBallots[n-1].At.Add(CorrectionDisplayPeriod))
	}

	return shownUntil
}

// PendingStepShownUntil returns the time until which home pages show that a decision awaits its sending, an answer or
// its implementation. It returns the zero time if the decision awaits none of them.
func PendingStepShownUntil(vote *decision.State) time.Time {
	summary := vote.Summary()
	due := summary.Until
	if pending := vote.Pending(); pending == decision.SendingPending || pending == decision.AnswerPending {
		due = vote.Request().Due
	} else if pending == decision.ImplementationPending && vote.Phase == decision.Asked {
		due = summary.Due
	} else if summary.WaitsFor == "" {
		return time.Time{}
	}

	deadline, _ := decision.DueEnd(due) // zero without a deadline
	return latest(vote.ClosedAt, deadline).Add(PendingStepDisplayPeriod)
}

// LastChange returns the time of a closed decision's last follow-up act, such as its implementation. If there is none,
// it returns the time at which the vote closed.
func LastChange(vote *decision.State) time.Time {
	lastChangeAt := vote.ClosedAt
	for _, act := range vote.Acts {
		if act.Kind != eventv1.ActKind_ACT_KIND_IMPLEMENTATION_SEEN && !followup.IsDoubt(act) {
			lastChangeAt = latest(lastChangeAt, act.Written())
		}
	}
	return lastChangeAt
}

// LastStatusChange returns when an agenda item was last proposed, admitted or refused.
func LastStatusChange(proposal *item.State) time.Time {
	return latest(proposal.ProposedAt, latest(proposal.AdmittedAt, proposal.RefusedAt))
}

func latest(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
