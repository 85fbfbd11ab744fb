package initiative

import (
	"cmp"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file merges two participants who turn out to be the same person, and undoes such merges
// (docs/rules/ownership.md, section 8). The participant who was enrolled first is always kept, so that the facilitator
// cannot choose whose vote counts. Package person says which answers then hold.

// participantPair holds two participant ids, ordered by enrolment so that it can serve as a map key.
type participantPair struct{ first, second string }

func (s *State) orderedPair(a, b string) participantPair {
	if s.indexByID[b] < s.indexByID[a] {
		a, b = b, a
	}
	return participantPair{a, b}
}

// EnrolledBefore reports whether participant was enrolled before other.
func (s *State) EnrolledBefore(participant, other string) bool {
	return s.indexByID[participant] < s.indexByID[other]
}

// Split returns the participants who were split off again after being merged as duplicates. The map goes from the
// participant id to the log sequence of the commit that undid the merge. The caller must not modify it.
func (s *State) Split() map[string]uint64 { return s.unmergeSeqByID }

// SharedSince returns the log sequence of the first merge into a participant, or 0. What was recorded under the id
// since then may come from either account.
func (s *State) SharedSince(participant string) uint64 { return s.sharedSinceSeq[participant] }

// TwoPeople reports whether the participants a and b are confirmed to be two people, and not duplicates of one person.
func (s *State) TwoPeople(a, b string) bool { return s.differentPeople[s.orderedPair(a, b)] }

// mergeParticipants merges the participant who was enrolled later into the other. Organisations cannot be merged.
func (s *State) mergeParticipants(c *commandv1.MergeSeats) (proto.Message, error) {
	if err := cmp.Or(s.checkMember(c.Participant), s.checkMember(c.With)); err != nil {
		return nil, err
	}
	if slices.ContainsFunc(slices.Concat(s.IDsOf(c.Participant), s.IDsOf(c.With)), s.IsErased) {
		return nil, decider.Refuse("initiative/forgotten") // no erasure would follow this merge
	}
	if c.Participant == c.With {
		return nil, decider.Refuse("initiative/merge-oneself")
	}

	orderedIDs := s.orderedPair(s.CanonicalID(c.Participant), s.CanonicalID(c.With))
	earlier, later := s.Members[s.indexByID[orderedIDs.first]], s.Members[s.indexByID[orderedIDs.second]]
	switch {
	case orderedIDs.first == orderedIDs.second:
		return nil, nil
	case earlier.OrganisationKind() != "" || later.OrganisationKind() != "":
		return nil, decider.Refuse("initiative/merge-body")
	}

	return &eventv1.SeatsMerged{Participant: orderedIDs.second, Into: orderedIDs.first}, nil
}

// splitParticipants accepts an erased seat, because another person may have been merged with it by mistake.
func (s *State) splitParticipants(c *commandv1.SplitSeats) (proto.Message, error) {
	for _, participant := range []string{c.Participant, c.From} {
		if _, isMember := s.LookUpMember(participant); !isMember {
			return nil, decider.Refuse("initiative/not-enrolled", "participant", participant)
		}
	}

	pair := s.orderedPair(c.Participant, c.From)
	areMerged := s.CanonicalID(pair.first) == s.CanonicalID(pair.second)
	switch {
	case c.Participant == c.From:
		return nil, decider.Refuse("initiative/merge-oneself")
	case !areMerged && s.differentPeople[pair]:
		return nil, nil
	}

	return &eventv1.SeatsSplit{Participant: pair.second, From: pair.first}, nil
}

func (s *State) evolveMerged(e *eventv1.SeatsMerged, f decider.Fact) {
	s.lastMergeSeq = f.Seq
	s.Link(e.Participant, e.Into)
	s.sharedSinceSeq = with(s.sharedSinceSeq, e.Into, cmp.Or(s.sharedSinceSeq[e.Into], f.Seq))
	s.differentPeople = with(s.differentPeople, s.orderedPair(e.Participant, e.Into), false)
}

func (s *State) evolveSplit(e *eventv1.SeatsSplit, f decider.Fact) {
	s.lastMergeSeq = f.Seq
	if s.isDuplicate(e.Participant) {
		s.unmergeSeqByID = with(s.unmergeSeqByID, e.Participant, f.Seq)
	}
	s.Unlink(e.Participant)

	// Turn off the facilitators' warning about the two similar names, unless an ordinary participant sent the command.
	if f.Actor.GetCapacity() != eventv1.Capacity_CAPACITY_PARTICIPANT {
		s.differentPeople = with(s.differentPeople, s.orderedPair(e.Participant, e.From), true)
	}
}

func (s *State) isDuplicate(participant string) bool {
	return s.CanonicalID(participant) != participant
}

// with returns a copy of a map with one more entry, because other goroutines may be reading the previous state.
func with[Key comparable, Value any](entries map[Key]Value, key Key, value Value) map[Key]Value {
	changed := make(map[Key]Value, len(entries)+1)
	maps.Copy(changed, entries)
	changed[key] = value
	return changed
}
