package initiative

import (
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A person can be erased from an initiative without changing its evidence. The seat, the constituency, the ballots
// and the speaking times stay in the log, which contains no names, so all figures remain the same. The name and the
// person's texts are sealed, and their keys are destroyed.
//
// An erased participant can no longer act. The initiative refuses new records for
// the seat, so that no import and no other person can add a name again, and the
// seat takes no part in later decisions. A person who returns gets a new pseudonym.

// forget returns the event that destroys a participant's keys. A repeated command names only new keys, so the clerk
// can repeat it until none is left.
func forget(s *State, c *commandv1.ForgetParticipant, at *timestamppb.Timestamp) ([]*eventv1.Event, error) {
	i, ok := s.index[c.Participant]
	if !ok {
		return nil, decider.Refuse("initiative/not-enrolled", "participant", c.Participant)
	}

	m := s.Members[i]
	var keys [][]byte
	for _, key := range slices.Concat(decider.Keys(m.Ref.Sealed, m.Name.Sealed), c.Keys) {
		if !slices.ContainsFunc(keys, func(k []byte) bool { return string(k) == string(key) }) && !m.destroyed[string(key)] {
			keys = append(keys, key)
		}
	}

	if m.Forgotten && len(keys) == 0 {
		return nil, nil
	}

	return []*eventv1.Event{eventv1.NewEvent(at, &eventv1.ParticipantForgotten{Participant: c.Participant, DestroyedKeys: keys, Reason: c.Reason.GetSealed()})}, nil
}

// evolveForgotten folds the erasure. It also ends the person's tutor relations and open tasks.
func (s *State) evolveForgotten(e *eventv1.ParticipantForgotten, f decider.Fact) {
	i, ok := s.index[e.Participant]
	if !ok {
		return
	}

	m := &s.Members[i]
	if !m.Forgotten {
		m.ForgottenBecause = f.Words("reason", e.Reason)
	}

	was := m.destroyed
	// copy: other goroutines may be reading the previous state
	m.destroyed = make(map[string]bool, len(was)+len(e.DestroyedKeys))
	for key := range was {
		m.destroyed[key] = true
	}

	for _, key := range e.DestroyedKeys {
		m.destroyed[string(key)] = true
	}

	m.Forgotten, m.Ref, m.Name = true, decider.Words{}, decider.Words{}
	s.anyForgotten = true
	delete(s.tutors, e.Participant)

	for who, tutor := range s.tutors {
		if tutor == e.Participant {
			delete(s.tutors, who)
		}
	}

	s.Tasks = slices.Clone(s.Tasks)
	for n := range s.Tasks {
		if t := &s.Tasks[n]; t.Participant == e.Participant && t.Open() {
			t.End, t.EndedAt = eventv1.TaskEnd_TASK_END_DROPPED, f.Event.OccurredAt.AsTime()
		}
	}
}

// Forgot reports whether a member was erased.
func (s *State) Forgot(participant string) bool {
	i, ok := s.index[participant]
	return ok && s.Members[i].Forgotten
}

// Present returns the members who can still take part, in the order of enrolment.
// A person with two participants is listed once. An organisation with a delegation is omitted: its delegates take part.
func (s *State) Present() (all []string) {
	for _, m := range s.Members {
		if _, delegates := s.Delegations[m.Participant]; !delegates && !m.Forgotten && s.mergedInto[m.Participant] == "" {
			all = append(all, m.Participant)
		}
	}
	return all
}

// AnyForgotten reports whether any member was erased.
func (s *State) AnyForgotten() bool { return s.anyForgotten }
