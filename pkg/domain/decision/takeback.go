package decision

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/followup"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file takes steps back: a meeting's slip without a trace, and any other step with one.

// CanBeTakenBack reports whether the writer of an act can take it back. What follows from the terms, from tasks, from a
// file or from another outcome is changed there. A reply proves the sending, without which it could not be late.
func CanBeTakenBack(s *State, a Act) bool {
	if a.Kind == eventv1.ActKind_ACT_KIND_SENT && HasReplySince(s, a.Written()) {
		return false
	}

	isStep := termsOf(s).Step(a.ActRecorded) != 0 || a.Kind == eventv1.ActKind_ACT_KIND_IMPLEMENTATION_SEEN
	return isStep && a.IsLive() && !a.FromTasks && a.Seq != s.ClosedSeq && !CameWithAnswer(s, a) &&
		!slices.ContainsFunc(s.Acts, followup.HasSuccessor)
}

func takeBackStep(s *State, c *commandv1.TakeBackStep, actor *eventv1.Actor, room Room) ([]proto.Message, error) {
	isNamed := func(a Act) bool { return a.Seq == c.Sequence }
	i := slices.IndexFunc(s.Acts, func(a Act) bool { return isNamed(a) && CanBeTakenBack(s, a) })
	if i < 0 && slices.ContainsFunc(s.CorrectedActs, isNamed) {
		return nil, nil
	}
	if i < 0 {
		return nil, decider.Refuse("decision/step-of-another")
	}

	switch act := s.Acts[i]; {
	case isWriter(act, actor, room):
	case !s.IsAddressee(c.Link, actor, room), !followup.IsReply(act) && !act.ByLink():
		return nil, decider.Refuse("decision/step-of-another")
	case HistoryOf(s).IsClosedToLinks && !s.IsAddressee("", actor, room):
		return nil, decider.Refuse("decision/answered-signed-in")
	}

	_, facts := s.takeBack(func(a Act) bool { return a.Number == s.Acts[i].Number }, "")
	for _, fact := range facts {
		fact.(*eventv1.ActTakenBack).Mistaken = true
	}
	return facts, nil
}

// isWriter cannot tell apart facilitators without a pseudonym. The holder of a link must show it again.
func isWriter(act Act, actor *eventv1.Actor, room Room) bool {
	if writer := act.Actor.GetParticipant(); writer != "" {
		return room.canonicalID(writer) == room.canonicalID(actor.GetParticipant())
	}
	return !act.ByLink() && actor.GetParticipant() == "" && !isOrdinaryParticipant(actor)
}

// TakesBackSlip reports whether an event undoes a step that a meeting wrote down by mistake.
func (s *State) TakesBackSlip(event *eventv1.Event) bool {
	undone := event.GetActTakenBack()
	return undone != nil && !undone.Corrected && !undone.Mistaken && slices.ContainsFunc(s.Acts, func(a Act) bool {
		return a.Seq == undone.Sequence && a.InSession != "" && !a.FromTasks
	})
}

// takeBack returns the facts that remove the matching acts, each answer with its due date, and the state after them.
// Only what was written down in the session inSession leaves no trace.
func (s *State) takeBack(matches func(Act) bool, inSession string) (after *State, facts []proto.Message) {
	after = s.Clone()
	for _, act := range s.Acts {
		if !matches(act) {
			continue
		}

		isSlip := inSession != "" && act.InSession == inSession
		events := []*eventv1.ActTakenBack{{Sequence: act.Seq, Kind: act.Kind, Corrected: !isSlip}}
		if IsAnswer(s.Step(act)) && s.DueOf(act) != "" {
			events = append(events, &eventv1.ActTakenBack{
				Sequence: act.Seq, Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE,
			})
		}
		for _, event := range events {
			after.foldTakenBack(event)
			facts = append(facts, event)
		}
	}

	return after, facts
}

func (s *State) foldTakenBack(e *eventv1.ActTakenBack) {
	i := slices.IndexFunc(s.Acts, func(a Act) bool { return a.Seq == e.Sequence && a.Kind == e.Kind })
	if i < 0 {
		return
	}

	if e.Corrected {
		corrected := s.Acts[i]
		corrected.Mistaken = e.Mistaken
		if e.SetAside {
			corrected.SetAsideFrom = s.kindAndAddressee()
		}
		s.CorrectedActs = append(slices.Clip(s.CorrectedActs), corrected)
	}
	s.Acts = slices.Delete(slices.Clone(s.Acts), i, i+1)
	for ; i < len(s.Acts); i++ {
		s.Acts[i].Number = i
	}
}
