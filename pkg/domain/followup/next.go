package followup

// Next returns the steps that the group can sensibly write down now.
func (h History) Next() (steps []Step) {
	offer := func(fits bool, offered ...Step) {
		if fits {
			steps = append(steps, offered...)
		}
	}

	terms, stage := h.terms, h.Stage
	if !terms.IsAdopted || first(h.Standing, HasSuccessor) != nil {
		offer(terms.IsRejected && !stage.HasEnded(), StepReversed)
		return steps
	}

	if terms.ExpectsAnswer && !stage.IsGivenUp() {
		offer(stage == Unsent || h.MustBeSentAgain(), StepSent)
		if !h.MustBeSentAgain() {
			offer(terms.IsQuestion, StepAnswered)
			offer(!terms.IsQuestion, StepYes, StepNo)
			offer(!terms.IsQuestion && !terms.IsOwn, StepInPart)
			offer(!terms.IsOwn && stage != Done, StepPassedOn)
		}
		offer(stage.LacksAnswer(), StepNotYet)
		offer(stage.LacksAnswer() && stage != Unanswered, StepStoppedWaiting, StepCalledOff)
	}

	offer(stage == Done, StepNotYet)
	offer(terms.MayHaveFollowed && h.Answer == nil, StepFollowed)
	if !h.IsGranted() || terms.IsQuestion {
		return steps
	}

	offer(stage != Done && stage != Reversed || h.IsDoubted, StepDone)
	offer(stage != Done && stage != InProgress && stage != Blocked && stage != Reversed, StepBegun)
	offer(stage.IsToBeDone() && h.Due != "", StepDelayed)
	offer(stage.IsToBeDone() && !terms.IsOwn, StepPromised)

	// To give in to those who stopped it must not restore the roles. Older acts had no other word for calling off.
	wasStopped := (stage == Blocked || stage == Reversed) && h.Ending.WrittenAt != nil
	mayGiveUp := !terms.IsOutside && !wasStopped
	offer(mayGiveUp && stage != Done && stage != CalledOff, StepCalledOff)
	offer(mayGiveUp && stage != Replaced, StepReplaced)
	offer(stage != Done && stage != Blocked && stage != Reversed, StepBlocked)
	offer(stage != Reversed, StepReversed)
	return steps
}
