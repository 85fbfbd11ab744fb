package followup

import eventv1 "tavolo/proto/tavolo/event/v1"

// Step is what a person can say has happened to an outcome.
type Step = eventv1.FollowUpStep

// The values of Step, which the contract explains.
const (
	StepSent           = eventv1.FollowUpStep_FOLLOW_UP_STEP_SENT
	StepYes            = eventv1.FollowUpStep_FOLLOW_UP_STEP_YES
	StepInPart         = eventv1.FollowUpStep_FOLLOW_UP_STEP_IN_PART
	StepNo             = eventv1.FollowUpStep_FOLLOW_UP_STEP_NO
	StepAnswered       = eventv1.FollowUpStep_FOLLOW_UP_STEP_ANSWERED
	StepNotYet         = eventv1.FollowUpStep_FOLLOW_UP_STEP_NOT_YET
	StepStoppedWaiting = eventv1.FollowUpStep_FOLLOW_UP_STEP_STOPPED_WAITING
	StepDone           = eventv1.FollowUpStep_FOLLOW_UP_STEP_DONE
	StepAskedAgain     = eventv1.FollowUpStep_FOLLOW_UP_STEP_ASKED_AGAIN
	StepPassedOn       = eventv1.FollowUpStep_FOLLOW_UP_STEP_PASSED_ON
	StepBegun          = eventv1.FollowUpStep_FOLLOW_UP_STEP_BEGUN
	StepDelayed        = eventv1.FollowUpStep_FOLLOW_UP_STEP_DELAYED
	StepPromised       = eventv1.FollowUpStep_FOLLOW_UP_STEP_PROMISED
	StepCalledOff      = eventv1.FollowUpStep_FOLLOW_UP_STEP_CALLED_OFF
	StepBlocked        = eventv1.FollowUpStep_FOLLOW_UP_STEP_BLOCKED
	StepReversed       = eventv1.FollowUpStep_FOLLOW_UP_STEP_REVERSED
	StepReplaced       = eventv1.FollowUpStep_FOLLOW_UP_STEP_REPLACED
	StepFollowed       = eventv1.FollowUpStep_FOLLOW_UP_STEP_FOLLOWED
)

// stepOfKind lacks the final act and the reversal, each of which stores several steps.
var stepOfKind = map[eventv1.ActKind]Step{
	eventv1.ActKind_ACT_KIND_SENT:                     StepSent,
	eventv1.ActKind_ACT_KIND_NOT_YET:                  StepNotYet,
	eventv1.ActKind_ACT_KIND_STOPPED_WAITING:          StepStoppedWaiting,
	eventv1.ActKind_ACT_KIND_IMPLEMENTED:              StepDone,
	eventv1.ActKind_ACT_KIND_PASSED_ON:                StepPassedOn,
	eventv1.ActKind_ACT_KIND_BEGUN:                    StepBegun,
	eventv1.ActKind_ACT_KIND_IMPLEMENTATION_EXPLAINED: StepDelayed,
	eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE:       StepPromised,
	eventv1.ActKind_ACT_KIND_CALLED_OFF:               StepCalledOff,
	eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED:   StepBlocked,
}

// Grants reports whether a step answers yes, wholly or in part.
func Grants(step Step) bool { return step == StepYes || step == StepInPart }

// Answers reports whether a step answers a request.
func Answers(step Step) bool { return Grants(step) || step == StepNo || step == StepAnswered }

// Replies reports whether a step answers a request or passes it on.
func Replies(step Step) bool { return Answers(step) || step == StepPassedOn }

// NamesOthers reports whether a step must say to whom the request went, or who stopped the outcome.
func NamesOthers(step Step) bool {
	return step == StepPassedOn || step == StepBlocked || step == StepReversed
}

// Event returns the event that stores a step, without its texts and days. It returns nil for an unknown step.
func Event(step Step) *eventv1.ActRecorded {
	switch {
	case Answers(step), step == StepFollowed:
		return &eventv1.ActRecorded{
			Kind: eventv1.ActKind_ACT_KIND_FINAL_ACT, SameAsOutcome: step != StepNo, InPart: step == StepInPart,
		}
	case step == StepReversed, step == StepReplaced:
		return &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_REVERSED, ByElectorate: step == StepReplaced}
	}

	for kind, stored := range stepOfKind {
		if stored == step {
			return &eventv1.ActRecorded{Kind: kind}
		}
	}
	return nil
}

// Step reads a stored event as a step. It returns 0 for an objection, a deferral, a witness and a doubt.
func (t Terms) Step(e *eventv1.ActRecorded) Step {
	isReversal := e.Kind == eventv1.ActKind_ACT_KIND_REVERSED ||
		e.Kind == eventv1.ActKind_ACT_KIND_FINAL_ACT && !e.SameAsOutcome && !t.ExpectsAnswer

	switch {
	case HasSuccessor(e):
		return StepAskedAgain
	case isReversal && e.ByElectorate:
		return StepReplaced
	case isReversal:
		return StepReversed
	case e.Kind != eventv1.ActKind_ACT_KIND_FINAL_ACT:
		return stepOfKind[e.Kind]
	case !t.ExpectsAnswer:
		return StepFollowed
	case !e.SameAsOutcome:
		return StepNo
	case t.IsQuestion:
		return StepAnswered
	case e.InPart:
		return StepInPart
	}
	return StepYes
}
