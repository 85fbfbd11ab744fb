package initiative

import (
	"maps"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file merges two participants who are one person, and splits them again (docs/rules/ownership.md, 8). The
// participant who was enrolled first always stays, so that the facilitator cannot choose whose vote counts. Records
// of the other one do not change.

// pair has two participants in the order of their enrolment.
type pair struct{ first, second string }

func (s *State) pairOf(a, b string) pair {
	if s.index[b] < s.index[a] {
		a, b = b, a
	}
	return pair{a, b}
}

// First reports whether a participant was enrolled before another one.
func (s *State) First(participant, before string) bool { return s.index[participant] < s.index[before] }

// Person returns the participant under whom a person takes part: the first of those who were merged.
func (s *State) Person(participant string) string {
	if first, merged := s.merged[participant]; merged {
		return first
	}
	return participant
}

// Merged maps each merged participant to the first participant of the same person. The caller must not change it.
func (s *State) Merged() map[string]string { return s.merged }

// Split maps participants whose merge was undone to the commit that did so. The caller must not change it.
func (s *State) Split() map[string]uint64 { return s.splits }

// TwoPeople reports whether the group stated that two participants are two people.
func (s *State) TwoPeople(a, b string) bool { return s.differentPeople[s.pairOf(a, b)] }

func mergeSeats(s *State, c *commandv1.MergeSeats, at *timestamppb.Timestamp) ([]*eventv1.Event, error) {
	for _, who := range []string{c.Participant, c.With} {
		if err := s.checkMember(who); err != nil {
			return nil, err
		}
	}

	if c.Participant == c.With {
		return nil, decider.Refuse("initiative/merge-oneself")
	}

	p := s.pairOf(s.Person(c.Participant), s.Person(c.With))
	switch {
	case p.first == p.second:
		return nil, nil // already merged
	case s.Members[s.index[p.first]].Body != "" || s.Members[s.index[p.second]].Body != "":
		return nil, decider.Refuse("initiative/merge-body")
	}

	return []*eventv1.Event{eventv1.NewEvent(at, &eventv1.SeatsMerged{Participant: p.second, Into: p.first})}, nil
}

func splitSeats(s *State, c *commandv1.SplitSeats, at *timestamppb.Timestamp) ([]*eventv1.Event, error) {
	for _, who := range []string{c.Participant, c.From} {
		if err := s.checkMember(who); err != nil {
			return nil, err
		}
	}

	p := s.pairOf(c.Participant, c.From)
	switch {
	case c.Participant == c.From:
		return nil, decider.Refuse("initiative/merge-oneself")
	case s.Person(p.first) != s.Person(p.second) && s.differentPeople[p]:
		return nil, nil // already recorded
	}

	return []*eventv1.Event{eventv1.NewEvent(at, &eventv1.SeatsSplit{Participant: p.second, From: p.first})}, nil
}

// foldMergeOrSplit folds SeatsMerged and SeatsSplit. It replaces the maps, because other goroutines may be reading the
// previous state.
//
// A split by one of the two participants only undoes the merge. It does not state that they are two people, so the
// facilitator still sees that their names are similar.
func (s *State) foldMergeOrSplit(participant, with string, merges bool, f decider.Fact) {
	into, apart, splits := maps.Clone(s.mergedInto), maps.Clone(s.differentPeople), maps.Clone(s.splits)
	if into == nil {
		into, apart, splits = map[string]string{}, map[pair]bool{}, map[string]uint64{}
	}

	if merges {
		into[participant] = with
		delete(apart, s.pairOf(participant, with))
	} else {
		if into[participant] != "" {
			splits[participant] = f.Seq
		}
		delete(into, participant)
		if f.Actor.GetCapacity() != eventv1.Capacity_CAPACITY_PARTICIPANT {
			apart[s.pairOf(participant, with)] = true
		}
	}

	s.mergedInto, s.differentPeople, s.splits, s.merged = into, apart, splits, make(map[string]string, len(into))
	for second, first := range into {
		for into[first] != "" { // merged into an earlier participant itself
			first = into[first]
		}
		s.merged[second] = first
	}
}
