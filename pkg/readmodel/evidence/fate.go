package evidence

import (
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// fate is what came of a closed decision, as every figure reads it (docs/rules/figures.md, "What came of an outcome").
type fate int

const (
	fateUndecided fate = iota
	// fateFailed is an outcome that was rejected or undone, or a decision of others that did not follow the group.
	fateFailed
	// fateNotGranted is a request that was refused, or that ended without an answer.
	fateNotGranted
	fateAwaited
	// fateDormant is an opinion of which the record cannot say that it was ever sent.
	fateDormant
	// fateAnswered is an open question that got its answer, and leaves nothing to carry out.
	fateAnswered
	// fateOutside is a decision of others, of which the record does not say that it followed the group.
	fateOutside
	fateInForce
)

func fateOf(vote *decision.State) fate {
	switch {
	case vote.Final() == eventv1.Outcome_OUTCOME_NO_DECISION:
		return fateUndecided
	case vote.IsOutside():
		return fateOfOutsideDecision(vote)
	case !vote.IsAdopted():
		return fateFailed
	}

	switch h, request := decision.HistoryOf(vote), vote.Request(); {
	case isUndone(decision.Label(h.Stage)):
		return fateFailed
	case h.Stage == followup.Refused, h.Stage == followup.Unanswered, h.Stage.HasEnded() && request != nil && h.Answer == nil:
		return fateNotGranted
	case h.Stage == followup.Unsent && request.Dormant:
		return fateDormant
	case h.Stage.LacksAnswer():
		return fateAwaited
	case vote.Charter.GetOpenQuestion():
		return fateAnswered
	}
	return fateInForce
}

func fateOfOutsideDecision(vote *decision.State) fate {
	switch followed := vote.Followed(); {
	case followed == eventv1.Followed_FOLLOWED_NO:
		return fateFailed
	case followed == eventv1.Followed_FOLLOWED_UNSPECIFIED, !vote.IsAdopted(), isUndone(vote.Progress()):
		return fateOutside
	}
	return fateInForce
}

func isUndone(progress decision.Label) bool {
	return progress == decision.LabelReversed || progress == decision.LabelReplaced
}

// leavesNothingToDo reports whether no one has taken on a request, so that its due date binds no one.
func (f fate) leavesNothingToDo() bool {
	return f == fateNotGranted || f == fateAwaited || f == fateDormant || f == fateAnswered
}

// fateSince returns when the time for an outcome's next step began: at its answer, its sending, or else its close.
func fateSince(vote *decision.State) time.Time {
	since := vote.ClosedAt
	if request := vote.Request(); request != nil && request.Answer != nil {
		since = request.Answer.At
	} else if request != nil {
		since = request.SentAt
	}

	if since.Before(vote.ClosedAt) {
		return vote.ClosedAt
	}
	return since
}
