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
// cannot choose whose vote counts. The events of the other participant are not changed.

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

// CanonicalID returns the id under which a participant takes part. This is their own id, unless they were merged as a
// duplicate into a participant who was enrolled earlier.
func (s *State) CanonicalID(participant string) string {
	return cmp.Or(s.canonicalIDs[participant], participant)
}

// Merged maps each duplicate participant id to the id that the person keeps. The caller must not modify the map.
func (s *State) Merged() map[string]string { return s.canonicalIDs }

// Split returns the participants who were split off again after being merged as duplicates. The map goes from the
// participant id to the log sequence of the commit that undid the merge. The caller must not modify it.
func (s *State) Split() map[string]uint64 { return s.unmergeSeqByID }

// SharedSince returns the log sequence of the first merge into a participant, or 0. What was recorded under the id
// since then may come from either account.
func (s *State) SharedSince(participant string) uint64 { return s.sharedSinceSeq[participant] }

// IDsOf returns a person's canonical id, and then the ids that were merged into it.
func (s *State) IDsOf(participant string) []string {
	ids := []string{s.CanonicalID(participant)}
	for _, duplicate := range slices.Sorted(maps.Keys(s.canonicalIDs)) {
		if s.canonicalIDs[duplicate] == ids[0] {
			ids = append(ids, duplicate)
		}
	}
	return ids
}

// TwoPeople reports whether the participants a and b are confirmed to be two people, and not duplicates of one person.
func (s *State) TwoPeople(a, b string) bool { return s.differentPeople[s.orderedPair(a, b)] }

// mergeParticipants merges the participant who was enrolled later into the other. Organisations cannot be merged.
func (s *State) mergeParticipants(c *commandv1.MergeSeats) ([]proto.Message, error) {
	if err := cmp.Or(s.checkMember(c.Participant), s.checkMember(c.With)); err != nil {
		return nil, err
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

	merged := &eventv1.SeatsMerged{Participant: orderedIDs.second, Into: orderedIDs.first}
	return append([]proto.Message{merged}, carriedRefusals(&later, &earlier)...), nil
}

func (s *State) splitParticipants(c *commandv1.SplitSeats) ([]proto.Message, error) {
	if err := cmp.Or(s.checkMember(c.Participant), s.checkMember(c.From)); err != nil {
		return nil, err
	}

	pair := s.orderedPair(c.Participant, c.From)
	areMerged := s.CanonicalID(pair.first) == s.CanonicalID(pair.second)
	switch {
	case c.Participant == c.From:
		return nil, decider.Refuse("initiative/merge-oneself")
	case !areMerged && s.differentPeople[pair]:
		return nil, nil
	}

	facts := []proto.Message{&eventv1.SeatsSplit{Participant: pair.second, From: pair.first}}
	if areMerged {
		facts = append(facts, s.separatedConsents(pair.second)...)
	}
	return facts, nil
}

func (s *State) evolveMerged(e *eventv1.SeatsMerged, f decider.Fact) {
	s.lastSeatChange = seatChange{seq: f.Seq, duplicate: e.Participant}
	s.noteAnswersBeforeMerge(e.Into)
	s.noteAnswersBeforeMerge(e.Participant)

	s.editMerges(func() {
		s.mergedInto[e.Participant] = e.Into
		s.sharedSinceSeq[e.Into] = cmp.Or(s.sharedSinceSeq[e.Into], f.Seq)
		delete(s.differentPeople, s.orderedPair(e.Participant, e.Into))
	})
}

func (s *State) evolveSplit(e *eventv1.SeatsSplit, f decider.Fact) {
	s.lastSeatChange = seatChange{seq: f.Seq, duplicate: e.Participant, isSplit: true}
	first := s.CanonicalID(e.Participant)

	s.editMerges(func() {
		if s.mergedInto[e.Participant] != "" {
			s.unmergeSeqByID[e.Participant] = f.Seq
		}
		delete(s.mergedInto, e.Participant)

		// Turn off the facilitators' warning about the two similar names, unless an ordinary participant sent the
		// command.
		if f.Actor.GetCapacity() != eventv1.Capacity_CAPACITY_PARTICIPANT {
			s.differentPeople[s.orderedPair(e.Participant, e.From)] = true
		}
	})

	if wasMerged := first != e.Participant; wasMerged {
		s.reassignRefusals(s.mustMember(first))
		s.reassignRefusals(s.mustMember(e.Participant))
	}
}

// editMerges first replaces the maps with copies, because other goroutines may be reading the previous state.
func (s *State) editMerges(edit func()) {
	s.mergedInto, s.unmergeSeqByID = maps.Clone(s.mergedInto), maps.Clone(s.unmergeSeqByID)
	s.differentPeople, s.sharedSinceSeq = maps.Clone(s.differentPeople), maps.Clone(s.sharedSinceSeq)
	if s.mergedInto == nil {
		s.mergedInto, s.unmergeSeqByID = map[string]string{}, map[string]uint64{}
		s.differentPeople, s.sharedSinceSeq = map[participantPair]bool{}, map[string]uint64{}
	}

	edit()

	s.canonicalIDs = make(map[string]string, len(s.mergedInto))
	for duplicateID, canonicalID := range s.mergedInto {
		for s.mergedInto[canonicalID] != "" {
			canonicalID = s.mergedInto[canonicalID]
		}
		s.canonicalIDs[duplicateID] = canonicalID
	}
}
