package initiative

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/person"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file has the one question to the room, about names and words in the minutes (docs/rules/notes.md).

var minutesConsents = []string{NameInMinutes, WordsInMinutes}

// AwaitingRoomQuestion returns the people for whom the question is due. Neighbours see that list, so it never depends
// on one person's answers: it has all members who have not heard the question, or none if they have all answered.
func (s *State) AwaitingRoomQuestion() map[string]bool {
	hasNotHeard := func(m Member) bool {
		isCurrent := !m.Forgotten && !m.Ending.Ended() && !s.isDuplicate(m.Participant)
		return isCurrent && m.OrganisationKind() == "" && !m.HeardRoomQuestion
	}
	isAnswerMissing := slices.ContainsFunc(s.Members, func(m Member) bool {
		return hasNotHeard(m) && !m.Guest && slices.ContainsFunc(s.PersonOf(m.Participant).Consents, func(c person.Consent) bool {
			return c.Unasked && slices.Contains(minutesConsents, c.Code)
		})
	})

	awaiting := map[string]bool{}
	for _, m := range s.Members {
		if hasNotHeard(m) && (m.Guest || isAnswerMissing) {
			awaiting[m.Participant] = true
		}
	}
	return awaiting
}

// askRoom passes over an answer that does not count, because a refusal of the command would tell the room why.
func (s *State) askRoom(c *commandv1.AskRoom, at *timestamppb.Timestamp) ([]*eventv1.Event, error) {
	if err := s.checkRoomAnswers(c); err != nil {
		return nil, err
	}

	asked, seen := &eventv1.RoomAsked{}, map[string]bool{}
	var answers []proto.Message
	for _, participant := range c.Heard {
		member := &s.Members[s.indexByID[s.CanonicalID(participant)]]
		if member.Forgotten || seen[member.Participant] {
			continue
		}

		seen[member.Participant] = true
		if !member.HeardRoomQuestion {
			asked.Heard = append(asked.Heard, member.Participant)
		}
		for _, code := range minutesConsents {
			answer := roomAnswer(c, participant)
			answer.Participant, answer.Consent, answer.Version = member.Participant, code, ConsentsVersion
			if takesFromRoom(s.PersonOf(member.Participant), answer, at.AsTime()) {
				answers = append(answers, answer)
			}
		}
	}

	if len(asked.Heard) > 0 {
		answers = slices.Insert(answers, 0, proto.Message(asked))
	}
	if len(answers) == 0 {
		return nil, nil
	}
	return decider.Events(at, answers...), nil
}

func (s *State) checkRoomAnswers(c *commandv1.AskRoom) error {
	if len(c.Heard) == 0 {
		return decider.Refuse("initiative/nobody-named")
	}
	for _, participant := range c.Heard {
		if _, isKnown := s.indexByID[participant]; !isKnown {
			return decider.Refuse("initiative/not-enrolled", "participant", participant)
		}
	}
	for _, participant := range slices.Concat(c.Agreed, c.Objected) {
		saidBoth := slices.Contains(c.Agreed, participant) && slices.Contains(c.Objected, participant)
		if saidBoth || !slices.Contains(c.Heard, participant) {
			return decider.Refuse("initiative/consent-malformed")
		}
	}

	return nil
}

func roomAnswer(c *commandv1.AskRoom, participant string) *eventv1.ConsentStated {
	switch {
	case slices.Contains(c.Objected, participant):
		return &eventv1.ConsentStated{InRoom: eventv1.RoomAnswer_ROOM_ANSWER_SAID}
	case slices.Contains(c.Agreed, participant):
		return &eventv1.ConsentStated{Given: true, InRoom: eventv1.RoomAnswer_ROOM_ANSWER_SAID}
	case c.Told:
		return &eventv1.ConsentStated{Given: true, InRoom: eventv1.RoomAnswer_ROOM_ANSWER_NOT_OBJECTED}
	}
	return &eventv1.ConsentStated{Unasked: true}
}

// takesFromRoom reports whether an answer from the room counts. It fills a gap. Only a no replaces an answer: an
// earlier yes that the member did not enter herself.
func takesFromRoom(respondent person.Person, answer *eventv1.ConsentStated, at time.Time) bool {
	current, hasEntry := respondent.Consent(answer.Consent)
	switch {
	case !hasEntry:
		return true // also silence, because a person without an entry is named
	case answer.Unasked:
		return false
	case current.Unasked:
		return true
	}
	return !answer.Given && current.Given && current.Source.Kind != person.OwnAnswer && !current.Source.At.After(at)
}

// consentSource never makes an answer from the room a person's own, not even that of the facilitator who recorded it.
func consentSource(f decider.Fact, answer *eventv1.ConsentStated) person.Source {
	if answer.InRoom == eventv1.RoomAnswer_ROOM_ANSWER_UNSPECIFIED {
		return newSource(f, answer.Participant)
	}
	return person.Source{
		Kind: person.EnteredAnswer, By: f.Actor.GetParticipant(), At: f.Event.OccurredAt.AsTime(), InRoom: answer.InRoom,
	}
}

func (s *State) evolveRoomAsked(e *eventv1.RoomAsked) {
	for _, participant := range e.Heard {
		if i, ok := s.indexByID[participant]; ok {
			s.Members[i].HeardRoomQuestion = true
		}
	}
}
