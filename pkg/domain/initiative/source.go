package initiative

import (
	"slices"
	"time"

	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Source says who recorded a member's side or consent, and when (docs/rules/ownership.md, section 6). The zero value
// means that the member has not been asked.
type Source struct {
	Kind SourceKind
	// By is the facilitator who entered the answer. It is empty if they are not a participant.
	By string
	At time.Time
	// InRoom is set if the question to the room gave the answer. Kind is then EnteredAnswer.
	InRoom eventv1.RoomAnswer
	// CarriedFrom is the merged duplicate under which the member gave this answer, or "".
	CarriedFrom string
}

// SourceKind is the way in which an answer reached the record.
type SourceKind int

const (
	NotAsked SourceKind = iota
	// OwnAnswer is an answer that the member gave while signed in as themselves.
	OwnAnswer
	// EnteredAnswer is an answer that the member told a facilitator.
	EnteredAnswer
	// CardAnswer is an answer given with a personal card, which the facilitator who printed it could use too.
	CardAnswer
	// ImportedAnswer is an answer from past minutes or from the operator.
	ImportedAnswer
)

func sourceKind(actor *eventv1.Actor, participant string) SourceKind {
	isMember := actor.GetParticipant() == participant
	switch {
	case actor.GetCapacity() == eventv1.Capacity_CAPACITY_IMPORT:
		return ImportedAnswer
	case isMember && actor.GetByCard():
		return CardAnswer
	case isMember:
		return OwnAnswer
	case actor.GetCapacity() == eventv1.Capacity_CAPACITY_FACILITATOR:
		return EnteredAnswer
	}

	return ImportedAnswer
}

func newSource(f decider.Fact, participant string) Source {
	source := Source{Kind: sourceKind(f.Actor, participant), At: f.Event.OccurredAt.AsTime()}
	if source.Kind == EnteredAnswer {
		source.By = f.Actor.Participant
	}
	return source
}

// SignedInBefore reports whether a member is known to have signed in before a time, with an identity that no one else
// could use.
func (m *Member) SignedInBefore(at time.Time) bool {
	return m.signedIn(func(when time.Time) bool { return when.Before(at) })
}

func anyTime(time.Time) bool { return true }

func (m *Member) signedIn(isEarlyEnough func(time.Time) bool) bool {
	isOwn := func(source Source) bool { return source.Kind == OwnAnswer && isEarlyEnough(source.At) }
	return m.EnrolledThemselves && isEarlyEnough(m.Since) || isOwn(m.SideSource) ||
		slices.ContainsFunc(m.Consents, func(c Consent) bool { return isOwn(c.Source) })
}

// SignedInMembers returns the canonical ids of the current members who are known to have an identity that no one else
// could use. The log misses a member whom a facilitator added, until that member answers a question in person.
func (s *State) SignedInMembers() (people []string) {
	for i := range s.Members {
		member := &s.Members[i]
		person := &s.Members[s.indexByID[s.CanonicalID(member.Participant)]]
		if !person.Forgotten && !person.Ending.Ended() && member.signedIn(anyTime) {
			people = append(people, person.Participant)
		}
	}

	slices.Sort(people)
	return slices.Compact(people)
}

// needsNoProof reports whether a facilitator could have recorded the answer without the member.
func (k SourceKind) needsNoProof() bool { return k == EnteredAnswer || k == CardAnswer }

func (s Source) checkMayReplace(by SourceKind) error {
	if s.Kind == OwnAnswer && by.needsNoProof() {
		return decider.Refuse("initiative/answered-by-member")
	}
	return nil
}

// ConsentSource returns who recorded the member's answer to a consent.
func (m *Member) ConsentSource(code string) Source {
	if i := m.consentIndex(code); i >= 0 {
		return m.Consents[i].Source
	}
	return Source{}
}

// LacksSide reports whether a person is a current member, and has not been asked for their side.
func (s *State) LacksSide(participant string) bool {
	i, ok := s.indexByID[s.CanonicalID(participant)]
	return ok && !s.Members[i].Guest && !s.Members[i].Ending.Ended() && s.Members[i].lacksSide()
}

// A member who skipped the question on their own device has answered CapacityBesideName instead.
func (m *Member) lacksSide() bool {
	return m.OrganisationKind() == "" && !m.Forgotten &&
		m.SideSource.Kind == NotAsked && m.ConsentSource(CapacityBesideName).Kind == NotAsked
}

// OpenQuestions counts which of two questions the member has not answered: their side, and their name in the minutes.
func (m *Member) OpenQuestions() (n int) {
	if m.OrganisationKind() != "" || m.Forgotten || m.Guest {
		return 0
	}

	if m.lacksSide() {
		n++
	}
	if i := m.consentIndex(NameInMinutes); i >= 0 && m.Consents[i].Unasked {
		n++
	}

	return n
}
