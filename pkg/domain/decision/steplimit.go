package decision

import (
	"slices"
	"strconv"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/followup"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	// maxSteps limits the steps of an outcome, because each becomes an entry of the feeds that repeats those before it.
	// Steps that were taken back count too, because they stay visible.
	maxSteps = 50
	// reservedSteps is how many concluding steps an outcome takes however many others it has. Those who were asked have
	// as many for their own answers, so that the group cannot silence them.
	reservedSteps = 10
)

// checkStepLimit refuses a command that adds a step beyond the limits. A minutes file may state an older, longer history.
func (s *State) checkStepLimit(cmd *commandv1.Command, events []*eventv1.Event, room Room) error {
	answer := cmd.GetAnswerConfirmation()
	if !isLive(cmd.Actor) || answer == nil && cmd.GetRecordFollowUp() == nil && cmd.GetRecordAct() == nil {
		return nil
	}

	terms := termsOf(s)
	i := slices.IndexFunc(events, func(e *eventv1.Event) bool {
		return e.GetActRecorded() != nil && terms.Step(e.GetActRecorded()) != 0
	})
	if i < 0 {
		return nil
	}

	var steps, concluding, ownAnswers int
	for _, act := range slices.Concat(s.Acts, s.CorrectedActs) {
		step := terms.Step(act.ActRecorded)
		if step == 0 || act.FromTasks || CameWithAnswer(s, act) {
			continue
		}

		steps++
		if followup.Replies(step) && !act.IsWrittenDown() {
			ownAnswers++
		} else if concludes(step) {
			concluding++
		}
	}

	step := terms.Step(events[i].GetActRecorded())
	isOwnAnswer := followup.Replies(step) && answer != nil && s.IsAddressee(answer.Link, cmd.Actor, room)
	switch {
	case steps < maxSteps,
		isOwnAnswer && ownAnswers < reservedSteps,
		!isOwnAnswer && concludes(step) && concluding < reservedSteps:
		return nil
	case concludes(step):
		return decider.Refuse("decision/steps-full")
	default:
		return decider.Refuse("decision/steps-too-many", "most", strconv.Itoa(maxSteps))
	}
}

// concludes reports whether a step says what the reply was, or how the outcome ended.
func concludes(step followup.Step) bool {
	return followup.Replies(step) || slices.Contains([]followup.Step{
		followup.StepDone, followup.StepStoppedWaiting, followup.StepCalledOff, followup.StepReplaced, followup.StepBlocked,
		followup.StepReversed, followup.StepFollowed, followup.StepAskedAgain,
	}, step)
}
