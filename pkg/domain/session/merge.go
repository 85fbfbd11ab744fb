package session

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file lists a person who joined twice once in the attendance, and undoes that (docs/rules/ownership.md, section 8).

// merge has what a split restores.
type merge struct {
	// duplicate and first are the two entries before the merge. first is nil if that id was not listed.
	duplicate Seat
	first     *Seat
	// combined is the first id's entry right after the merge.
	combined Seat
}

// FollowMerges returns the facts that bring the attendance up to date with the group's merges.
func (s *State) FollowMerges(canonicalID func(string) string, roll decision.Roll) (facts []proto.Message) {
	if s.Phase != Open && s.Phase != Closed {
		return nil
	}

	current := s
	record := func(more ...proto.Message) {
		current, facts = current.with(more...), append(facts, more...)
	}

	for _, seat := range slices.Backward(s.Seats) {
		if seat.MergedInto != "" && canonicalID(seat.Participant) != canonicalID(seat.MergedInto) {
			record(current.splitFacts(seat)...)
		}
	}
	for _, seat := range current.Seats {
		if first := canonicalID(seat.Participant); first != seat.Participant && seat.MergedInto == "" {
			record(current.mergeFacts(seat.Participant, first, roll)...)
		}
	}
	return facts
}

// SideOf returns the side of an entry. A merged duplicate has that of the person's first seat.
func (s *State) SideOf(seat Seat) decision.Capacity {
	if seat.MergedInto == "" {
		return seat.Capacity
	}
	if i := s.attendeeIndex(s.FirstSeat(seat.MergedInto)); i >= 0 {
		return s.Seats[i].Capacity
	}
	return seat.Capacity
}

// FirstSeat returns the id under which the attendance lists a participant.
func (s *State) FirstSeat(participant string) string {
	if i := s.attendeeIndex(participant); i >= 0 && s.Seats[i].MergedInto != "" {
		return s.FirstSeat(s.Seats[i].MergedInto)
	}
	return participant
}

func (s *State) with(facts ...proto.Message) *State {
	changed := s.Clone()
	for _, event := range decider.Events(nil, facts...) {
		Evolve(changed, decider.Fact{Event: event})
	}
	return changed
}

func (s *State) mergeFacts(duplicate, first string, roll decision.Roll) []proto.Message {
	facts := []proto.Message{&eventv1.AttendeeMerged{Participant: duplicate, Into: first}}
	if s.attendeeIndex(first) < 0 {
		side, _ := roll(first)
		facts = append(facts, sideNoted(first, side))
	}
	if s.Lead == duplicate {
		facts = append(facts, &eventv1.LeadGiven{Participant: first})
	}
	return facts
}

func (s *State) splitFacts(duplicate Seat) []proto.Message {
	split := &eventv1.AttendeeMerged{Participant: duplicate.Participant}
	if s.Lead == duplicate.MergedInto && !s.with(split).isPresent(s.Lead) {
		return []proto.Message{split, &eventv1.LeadGiven{Participant: duplicate.Participant}}
	}
	return []proto.Message{split}
}

func (s *State) evolveMerged(e *eventv1.AttendeeMerged, seq uint64, at time.Time) {
	switch i := s.attendeeIndex(e.Participant); {
	case i < 0:
	case e.Into == "":
		s.applySplit(s.Seats[i], seq, at)
	default:
		s.applyMerge(s.Seats[i], e.Into, seq, at)
	}
}

func (s *State) applyMerge(duplicate Seat, first string, seq uint64, at time.Time) {
	record := merge{duplicate: duplicate}
	if i := s.attendeeIndex(first); i >= 0 {
		record.first = new(s.Seats[i])
	} else {
		s.Seats = append(s.Seats, Seat{Participant: first, Absent: true, Left: true, Seq: duplicate.Seq})
	}

	entry := &s.Seats[s.attendeeIndex(first)]
	wasAway := entry.Left
	entry.addStayOf(duplicate)
	if entry.Left != wasAway { // the duplicate's entry keeps her stay until now
		entry.Moves = append(slices.Clip(entry.Moves), at)
	}
	record.combined = *entry
	s.merges = append(slices.Clip(s.merges), record)

	s.applyDeparture(&eventv1.ParticipantLeft{Participant: duplicate.Participant, MergedInto: first}, seq, at)
	if s.Phase == Closed { // a vote can outlast its meeting, and no one leaves that
		entry = &s.Seats[s.attendeeIndex(duplicate.Participant)]
		entry.MovedSeq, entry.MovedAt = duplicate.MovedSeq, time.Time{}
	}
}

// addStayOf extends an entry to the first arrival and the last departure under either id.
func (s *Seat) addStayOf(other Seat) {
	for _, office := range other.Offices {
		if !slices.Contains(s.Offices, office) {
			s.Offices = append(slices.Clip(s.Offices), office)
		}
	}
	if other.Absent {
		s.Excused = s.Absent && (s.Excused || other.Excused)
		return
	}

	if s.Absent || other.Seq < s.Seq {
		s.CameAt = other.CameAt
	}
	if s.Absent || s.Left && (!other.Left || other.MovedAt.After(s.MovedAt)) {
		s.Left, s.LeftAt, s.Elsewhere, s.Untimed = other.Left, other.LeftAt, other.Elsewhere, other.Untimed
		s.MovedSeq, s.MovedAt = other.MovedSeq, other.MovedAt
	}
	s.Absent, s.Excused = false, false
}

// applySplit leaves the first id's entry as it is if the person has come or gone since the merge.
func (s *State) applySplit(duplicate Seat, seq uint64, at time.Time) {
	record := s.takeMerge(duplicate)
	s.restoreSeat(record.duplicate, seq, at)

	i := s.attendeeIndex(duplicate.MergedInto)
	switch {
	case i < 0, s.Seats[i].MovedSeq != record.combined.MovedSeq, s.Seats[i].Absent != record.combined.Absent:
	case record.first != nil:
		s.restoreSeat(*record.first, seq, at)
	case s.Phase == Open: // the open votes learn from the entry that she is not there
		s.restoreSeat(Seat{Participant: duplicate.MergedInto, Absent: true, Left: true, Seq: s.Seats[i].Seq}, seq, at)
	default:
		s.Seats = slices.Delete(s.Seats, i, i+1)
	}
}

func (s *State) takeMerge(duplicate Seat) merge {
	i := slices.IndexFunc(s.merges, func(m merge) bool { return m.duplicate.Participant == duplicate.Participant })
	if i < 0 {
		return s.earlierMerge(duplicate)
	}

	record := s.merges[i]
	s.merges = slices.Delete(slices.Clone(s.merges), i, i+1)
	return record
}

// earlierMerge reconstructs a merge of version 1.8.0 or an earlier one, which recorded an arrival and a departure.
func (s *State) earlierMerge(duplicate Seat) merge {
	record := merge{duplicate: duplicate, combined: Seat{MovedSeq: duplicate.MovedSeq}}
	record.duplicate.Left, record.duplicate.MergedInto, record.duplicate.MergedHere = !duplicate.MergedHere, "", false
	if n := len(duplicate.Moves); duplicate.MergedHere && n > 0 {
		record.duplicate.Moves = duplicate.Moves[:n-1]
	}
	if i := s.attendeeIndex(duplicate.MergedInto); i >= 0 && s.Seats[i].Seq != duplicate.MovedSeq {
		record.first = new(s.Seats[i])
	}
	return record
}

// restoreSeat keeps the entry's side, which may have been stated since. In an open meeting, a change of presence is a new
// arrival or departure, because the open votes follow those.
func (s *State) restoreSeat(was Seat, seq uint64, at time.Time) {
	entry := &s.Seats[s.attendeeIndex(was.Participant)]
	was.Capacity = entry.Capacity
	if s.Phase == Open && was.Left != entry.Left {
		if was.Left {
			was.LeftAt = was.LeftEarlyAt()
			s.applyDeparture(&eventv1.ParticipantLeft{Participant: was.Participant}, seq, at)
		}
		was.MovedSeq, was.MovedAt = seq, at
	}
	*entry = was
}
