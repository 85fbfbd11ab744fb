package initiative

import (
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Tutor returns the member whom the participant chose as their tutor (support person), or "".
func (s *State) Tutor(participant string) string { return s.tutors[participant] }

// ChosenBy returns the members who chose the given participant as their tutor (support person), in order of enrolment.
func (s *State) ChosenBy(tutor string) (members []string) {
	for _, m := range s.Members {
		if tutor != "" && s.tutors[m.Participant] == tutor {
			members = append(members, m.Participant)
		}
	}
	return members
}

// chooseTutor removes the current tutor if c.Tutor is empty. The gateway has already checked that the member sent the
// command.
func (s *State) chooseTutor(c *commandv1.ChooseTutor) (proto.Message, error) {
	if err := s.checkMember(c.Participant); err != nil {
		return nil, err
	}

	tutorIsCurrentMember := s.checkMember(c.Tutor) == nil && !s.IsFormer(c.Tutor)
	switch {
	case c.Tutor == c.Participant:
		return nil, decider.Refuse("initiative/tutor-oneself")
	case c.Tutor == s.tutors[c.Participant]:
		return nil, nil
	case c.Tutor != "" && !tutorIsCurrentMember:
		return nil, decider.Refuse("initiative/tutor-unknown")
	}

	return &eventv1.TutorChosen{Participant: c.Participant, Tutor: c.Tutor}, nil
}
