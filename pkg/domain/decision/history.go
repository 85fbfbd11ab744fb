package decision

import (
	"slices"

	"tavolo/pkg/domain/followup"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file hands a decision's acts to package followup.

// Act is something that was recorded about a decision, such as an objection, an answer or its implementation.
type Act = followup.Act

// HistoryOf returns what has come of a decision. Its stage means something only if the decision was adopted.
func HistoryOf(s *State) followup.History {
	return followup.Fold(termsOf(s), s.Acts)
}

// StandingActs returns the acts that no later step has overtaken.
func StandingActs(s *State) []Act {
	if len(s.Acts) == 0 {
		return nil
	}
	return followup.Standing(termsOf(s), s.Acts)
}

// CameWithAnswer reports whether an act is the due date that an answer promised.
func CameWithAnswer(s *State, due Act) bool {
	return due.Kind == eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE &&
		followup.AnswerOf(s.Acts, due) != nil
}

func termsOf(s *State) followup.Terms {
	charter, kind := s.Charter, s.Kind()

	// Older records cannot say that a link was sent.
	isPresumedSent := !charter.GetConfirmFromSending() && NeedsConfirmation(charter) && s.confirmationEdits.Links > 0

	wasSent := !s.confirmationEdits.SentAt.IsZero() || s.firstSending() != nil
	return followup.Terms{
		IsAdopted: s.IsAdopted(), IsRejected: s.Final() == eventv1.Outcome_OUTCOME_REJECTED,
		IsOwn: kind == KindDecision, IsOutside: kind == KindOutside,
		ExpectsAnswer: ExpectsAnswer(charter), NeedsYes: NeedsConfirmation(charter), IsQuestion: charter.GetOpenQuestion(),
		IsSent:          charter.GetConfirmer() != "" || wasSent || isPresumedSent,
		IsReworded:      s.wasSentInOtherWords(),
		MayHaveFollowed: !ExpectsAnswer(charter) && charter.GetFollowed() == 0 && s.WasHeard(),
		Owner:           charter.GetImplementer(), Due: charter.GetDue(),
	}
}

// IsAnswer reports whether a step answers a request.
func IsAnswer(step eventv1.FollowUpStep) bool { return followup.Answers(step) }

// Step returns the step that an act records, or 0 if it is none, such as an objection or the day of an answer.
// An act without WrittenAt has only a step that was released with it, because approved minutes word it by that.
func (s *State) Step(a Act) eventv1.FollowUpStep {
	terms := followup.Terms{
		ExpectsAnswer: ExpectsAnswer(s.Charter) || a.WrittenAt == nil, IsQuestion: s.Charter.GetOpenQuestion(),
	}
	step := terms.Step(a.ActRecorded)
	if a.WrittenAt == nil && !isMeetingStep(step) || CameWithAnswer(s, a) {
		return eventv1.FollowUpStep_FOLLOW_UP_STEP_UNSPECIFIED
	}
	return step
}

// isMeetingStep reports whether "Since last time" has a step. These were released first.
func isMeetingStep(step followup.Step) bool { return step <= followup.StepAskedAgain }

// Before returns the state without the steps that a session wrote down.
func (s *State) Before(sessionID string) *State {
	return without(s, func(a Act) bool { return a.InSession == sessionID })
}

func without(s *State, matches func(Act) bool) *State {
	rest := *s
	rest.Acts = slices.DeleteFunc(slices.Clone(s.Acts), matches)
	return &rest
}

// DueOf returns the due date that was recorded together with an answer, or "".
func (s *State) DueOf(answer Act) string {
	for _, act := range s.Acts {
		if act.Seq == answer.Seq && act.Kind == eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE && answer.SameAsOutcome {
			return act.Due
		}
	}
	return ""
}
