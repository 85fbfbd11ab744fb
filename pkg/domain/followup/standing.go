package followup

import (
	"slices"

	"tavolo/pkg/domain/italy"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Standing returns the acts that no later step has overtaken. The caller must not modify the result.
//
// Acts of minutes files and of earlier versions can lack WrittenAt. They all stand, and so keep their released results,
// until a step that has one follows them in the log.
func Standing(terms Terms, acts []Act) []Act {
	end := len(acts)
	for end > 0 && acts[end-1].WrittenAt == nil {
		end--
	}
	if end == 0 {
		return acts
	}

	var released []Act
	steps := slices.Clone(acts[:end])
	for _, act := range acts[end:] {
		if act.FromTasks || IsDoubt(act) {
			steps = append(steps, act)
		} else {
			released = append(released, act)
		}
	}
	Sort(steps)

	s := standing{terms: terms, all: acts, acts: make([]Act, 0, len(acts))}
	for _, step := range steps {
		s.add(step)
	}
	if terms.ExpectsAnswer && first(s.acts, isGrant) == nil {
		hasReply := first(s.acts, IsReply) != nil
		s.drop(func(a Act) bool { return s.isProgress(a) && (hasReply || a.WrittenAt != nil) })
	}
	return append(s.acts, released...)
}

// Sort takes acts in the order of the log, and orders them by their day and then by the order of writing.
func Sort(acts []Act) {
	for i := range acts {
		for j := i; j > 0 && precedes(acts[j], acts[j-1]); j-- {
			acts[j], acts[j-1] = acts[j-1], acts[j]
		}
	}
}

// precedes trusts the log within a day, except for a meeting's step, which may have waited for a connection. The times
// of one meeting's steps are too rough to order them.
func precedes(act, loggedEarlier Act) bool {
	if act.InSession == "" && !act.At.Before(loggedEarlier.At) {
		return false
	}
	if day, other := italy.Day(act.At), italy.Day(loggedEarlier.At); day != other {
		return day < other
	}
	return act.InSession != "" && act.InSession != loggedEarlier.InSession && act.Written().Before(loggedEarlier.Written())
}

// standing holds the latest answer and the latest progress while the steps are added in their order.
type standing struct {
	terms     Terms
	all, acts []Act
}

// add searches the earlier steps only where the new one depends on them, because every entry of a feed folds them all.
func (s *standing) add(act Act) {
	wasDone := func() bool { return first(s.acts, isDone) != nil }

	switch step := s.terms.Step(act.ActRecorded); {
	case (step == StepBegun || step == StepDone || step == StepBlocked) && s.has(StepReversed),
		step == StepBegun && s.has(StepBlocked):
		return // the group's work does not show that those who stopped it have relented
	case Replies(step):
		s.drop(func(earlier Act) bool { return s.yieldsToReply(earlier, act) })
	case step == StepFollowed:
		s.drop(isAnswer)
	case step == StepDone && act.FromTasks && first(s.acts, s.isEnding) != nil:
		return // to finish a leftover task revives nothing
	case step == StepDone && wasDone():
		s.drop(IsDoubt)
		return // it confirms the first day
	case step == StepDone:
		s.drop(s.isEnding)
	case step == StepBegun, s.isEnding(act):
		s.drop(func(earlier Act) bool { return s.isEnding(earlier) || isAboutDone(earlier) })
	case step == StepNotYet && wasDone() && act.IsWrittenDown():
		s.drop(s.isProgress)
	}
	s.acts = append(s.acts, act)
}

func (s *standing) yieldsToReply(earlier, reply Act) bool {
	if answer := AnswerOf(s.all, earlier); answer != nil {
		return answer.IsWrittenDown() || !isGrant(reply) // a second yes without a day does not erase a promise
	}

	switch step := s.terms.Step(earlier.ActRecorded); step {
	case StepPassedOn:
		return !isAnswer(reply) || !reply.IsWrittenDown()
	case StepStoppedWaiting:
		return !isAnswer(reply)
	default:
		return Answers(step) || step == StepBlocked || step == StepReversed
	}
}

func (s *standing) has(step Step) bool {
	return slices.ContainsFunc(s.acts, func(a Act) bool { return s.terms.Step(a.ActRecorded) == step })
}

func (s *standing) drop(matches func(Act) bool) { s.acts = slices.DeleteFunc(s.acts, matches) }

func (s *standing) isEnding(a Act) bool {
	step := s.terms.Step(a.ActRecorded)
	return step == StepCalledOff || step == StepReplaced || step == StepBlocked || step == StepReversed
}

func (s *standing) isProgress(a Act) bool {
	step := s.terms.Step(a.ActRecorded)
	return step == StepBegun || step == StepDelayed || isAboutDone(a)
}

func isAboutDone(a Act) bool {
	return isDone(a) || IsDoubt(a) || a.Kind == eventv1.ActKind_ACT_KIND_IMPLEMENTATION_SEEN
}
