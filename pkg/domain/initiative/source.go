package initiative

import (
	"slices"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/person"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file says who recorded a member's side or consent (docs/rules/ownership.md, section 6).

func sourceKind(actor *eventv1.Actor, participant string) person.SourceKind {
	isMember := actor.GetParticipant() == participant || actor.GetSeat() == participant
	switch {
	case actor.GetCapacity() == eventv1.Capacity_CAPACITY_IMPORT:
		return person.ImportedAnswer
	case isMember && actor.GetByCard():
		return person.CardAnswer
	case isMember:
		return person.OwnAnswer
	case actor.GetCapacity() == eventv1.Capacity_CAPACITY_FACILITATOR:
		return person.EnteredAnswer
	}

	return person.ImportedAnswer
}

func newSource(f decider.Fact, participant string) person.Source {
	source := person.Source{Kind: sourceKind(f.Actor, participant), At: f.Event.OccurredAt.AsTime()}
	if source.Kind == person.EnteredAnswer {
		source.By = f.Actor.Participant
	}
	if f.Actor.GetSeat() == participant {
		source.Seat = participant
	}
	return source
}

// answeringSeat returns the seat under which an answer about a participant is recorded. A member who answers herself
// takes part under her first seat, but may be signed in with another.
func (s *State) answeringSeat(actor *eventv1.Actor, participant string) string {
	if s.IsEnrolled(actor.GetSeat()) && actor.Participant == participant {
		return actor.Seat
	}
	return participant
}

func checkMayReplace(earlier person.Source, by person.SourceKind) error {
	if !by.MayReplace(earlier.Kind) {
		return decider.Refuse("initiative/answered-by-member")
	}
	return nil
}

// SignedInBefore reports whether a member is known to have signed in before a time, with an identity that no one else
// could use.
func (s *State) SignedInBefore(m *Member, at time.Time) bool {
	return s.signedIn(m, func(when time.Time) bool { return when.Before(at) })
}

func (s *State) signedIn(m *Member, isEarlyEnough func(time.Time) bool) bool {
	return (m.EnrolledThemselves && isEarlyEnough(m.Since)) || s.HasAnsweredHerself(m.Participant, isEarlyEnough)
}

// SignedInMembers returns the canonical ids of the current members who are known to have an identity that no one else
// could use. The log misses a member whom a facilitator added, until that member answers a question in person.
func (s *State) SignedInMembers() (people []string) {
	anyTime := func(time.Time) bool { return true }
	for i := range s.Members {
		member := &s.Members[i]
		first := &s.Members[s.indexByID[s.CanonicalID(member.Participant)]]
		if !first.Forgotten && !first.Ending.Ended() && s.signedIn(member, anyTime) {
			people = append(people, first.Participant)
		}
	}

	slices.Sort(people)
	return slices.Compact(people)
}

// LacksSide reports whether a person is a current member, and has not been asked for their side.
func (s *State) LacksSide(participant string) bool {
	i, ok := s.indexByID[s.CanonicalID(participant)]
	return ok && !s.Members[i].Guest && !s.Members[i].Ending.Ended() && s.lacksSide(&s.Members[i])
}

// A member who skipped the question on their own device has answered CapacityBesideName instead.
func (s *State) lacksSide(m *Member) bool {
	answers := s.PersonOf(m.Participant)
	shown, _ := answers.Consent(CapacityBesideName)
	return m.OrganisationKind() == "" && !m.Forgotten &&
		answers.Side.Source.Kind == person.NotAsked && shown.Source.Kind == person.NotAsked
}

// OpenQuestions counts which of two questions a member has not answered: their side, and their name in the minutes.
func (s *State) OpenQuestions(m *Member) (n int) {
	if m.OrganisationKind() != "" || m.Forgotten || m.Guest {
		return 0
	}

	if s.lacksSide(m) {
		n++
	}
	if named, _ := s.PersonOf(m.Participant).Consent(NameInMinutes); named.Unasked {
		n++
	}

	return n
}
