package decision

import (
	"cmp"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// One vote for a person who joined as two participants (docs/rules/ownership.md, 8). The initiative records which
// participants are one person. An open vote records the merge with its next command, as it does with attendance. A
// closed vote keeps its count.
//
//	ElectorMerged  removes the second participant; one of two ballots counts, and the person can choose the other
//	ElectorSplit   restores electors and ballots, except for ballots cast since the merge

// Merged is a participant who was merged into another one of the same person, with the state needed to undo the
// merge.
type Merged struct {
	Participant, Into string
	// Other is the ballot that does not count, until the person casts a new one; nil unless there were two different
	// ballots.
	Other *Ballot

	second, first voterState
	// proxies are the members whose proxy the second participant held.
	proxies           []string
	electorsAtOpening []*eventv1.Elector
}

// voterState is the state that a vote holds about one participant.
type voterState struct {
	who                 string
	line                *eventv1.Elector
	ballot, advice      Ballot
	voted, advised      bool
	moved               uint64
	hasMoved, left      bool
	joined              []Joined
	objections, authors []int // indexes of the acts that name the participant
}

// mergeTarget returns the participant into whom this one was merged in this vote, or "".
func (s *State) mergeTarget(participant string) string {
	for _, m := range s.Merged {
		if m.Participant == participant {
			return m.Into
		}
	}
	return ""
}

// Person returns the participant under whom a person takes part in this vote.
func (s *State) Person(participant string) string {
	return cmp.Or(s.mergeTarget(participant), participant)
}

// mergeEvents returns events for merges that the initiative knows and this vote does not, and for merges undone since.
func (s *State) mergeEvents(in Room, at *timestamppb.Timestamp) (events []*eventv1.Event) {
	if in.AsOf == 0 || len(in.Merged) == 0 && len(s.Merged) == 0 { // without a room, merges are unknown
		return nil
	}

	if i := slices.IndexFunc(s.Merged, func(m Merged) bool { return in.Merged[m.Participant] != m.Into }); i >= 0 {
		// In reverse, because each merge stores the state that the earlier ones left.
		for _, m := range slices.Backward(s.Merged[i:]) {
			events = append(events, eventv1.NewEvent(at, &eventv1.ElectorSplit{Participant: m.Participant}))
		}
		return append(events, s.withEvents(events, in).mergeEvents(in, at)...)
	}

	var seconds []string
	for _, e := range s.Electors {
		seconds = append(seconds, e.Participant)
	}

	for _, a := range in.Seats {
		seconds = append(seconds, a.Participant)
	}

	c, seen := s, map[string]bool{}
	for _, who := range seconds {
		first := in.Merged[who]
		if first == "" || seen[who] || c.mergeTarget(who) != "" {
			continue
		}
		seen[who] = true
		merged := eventv1.NewEvent(at, &eventv1.ElectorMerged{
			Participant: who, Into: first, Elector: c.mergedElector(who, first, in),
		})
		events, c = append(events, merged), c.withEvents([]*eventv1.Event{merged}, in)
	}

	return events
}

// mergedElector returns the elector of a merged person: that of the first participant, present if either was.
func (s *State) mergedElector(second, first string, in Room) *eventv1.Elector {
	was, own := s.Standing(second), s.Standing(first)
	if was == nil {
		return own
	}

	line := proto.CloneOf(cmp.Or(own, was))
	if own == nil {
		line.Participant = first
		if capacity, known := in.Roll(first); known && capacity.Constituency != "" {
			line.Constituency, line.EmployedByDepartment, line.SpeaksFor = capacity.Constituency, capacity.EmployedByDepartment, capacity.Sides()
		}
	}

	line.Present = line.Present || was.Present
	if was.Present || line.Proxy.GetTo() == second || line.Proxy.GetTo() == first {
		line.Proxy = nil
	}

	return line
}

// mergeElectors drops electors who are second participants, and renames the elector to the first one if only the second
// was listed.
func mergeElectors(lines []*eventv1.Elector, in Room) []*eventv1.Elector {
	if len(in.Merged) == 0 {
		return lines
	}

	listed := map[string]bool{}
	for _, e := range lines {
		listed[e.Participant] = true
	}

	var all []*eventv1.Elector
	for _, e := range lines {
		first := in.Merged[e.Participant]
		if first != "" && listed[first] {
			continue
		}

		if holder := in.Merged[e.Proxy.GetTo()]; first != "" || holder != "" {
			e = proto.CloneOf(e)
			e.Participant = cmp.Or(first, e.Participant)
			if holder != "" {
				e.Proxy.To = holder
			}
			listed[first] = true
		}

		all = append(all, e)
	}

	return all
}

// collectSeat collects the state that this vote holds about a participant.
func (s *State) collectSeat(participant string) (x voterState) {
	x.who, x.line = participant, s.Standing(participant)
	x.ballot, x.voted = s.Ballots[participant]
	x.advice, x.advised = s.Advice[participant]
	x.moved, x.hasMoved = s.presenceSeq[participant]
	x.left = s.departed[participant]

	for _, j := range s.Joined {
		if j.Participant == participant {
			x.joined = append(x.joined, j)
		}
	}

	for i, a := range s.Acts {
		if a.Objector == participant {
			x.objections = append(x.objections, i)
		}
		if a.By == participant {
			x.authors = append(x.authors, i)
		}
	}

	return x
}

// foldMerge folds ElectorMerged.
func (s *State) foldMerge(e *eventv1.ElectorMerged) {
	m := Merged{
		Participant: e.Participant, Into: e.Into, second: s.collectSeat(e.Participant), first: s.collectSeat(e.Into),
		electorsAtOpening: s.AtOpening,
	}
	var lines []*eventv1.Elector
	placed := false

	for _, l := range s.Electors {
		switch {
		case l.Participant == e.Into || l.Participant == e.Participant && m.first.line == nil:
			if !placed && e.Elector != nil {
				lines, placed = append(lines, e.Elector), true
			}
		case l.Participant == e.Participant:
		case l.Proxy.GetTo() == e.Participant:
			m.proxies = append(m.proxies, l.Participant)
			l = proto.CloneOf(l)
			l.Proxy.To = e.Into
			lines = append(lines, l)
		default:
			lines = append(lines, l)
		}
	}

	s.setElectors(lines, mergeElectors(s.AtOpening, Room{Merged: map[string]string{e.Participant: e.Into}}))
	s.Joined = slices.DeleteFunc(slices.Clone(s.Joined), func(j Joined) bool { return j.Participant == e.Participant })
	s.renameInActs(m.second, e.Into)
	ballot, other := s.countingBallot(m.first, m.second)
	m.Other = other
	s.setBallot(e.Into, ballot, m.first.voted || m.second.voted)
	delete(s.Ballots, e.Participant)

	if m.second.advised {
		if !m.first.advised {
			s.Advice[e.Into] = m.second.advice
		}
		delete(s.Advice, e.Participant)
	}

	s.Merged = append(slices.Clone(s.Merged), m)
}

// countingBallot returns the ballot of a merged person that counts until they cast another: a signed ballot before an
// entered one, then an objection if the rule has them, then the first participant's ballot. This fixed order keeps
// the choice from the person who merges the participants.
func (s *State) countingBallot(first, second voterState) (counts Ballot, other *Ballot) {
	a, b := first.ballot, second.ballot
	b.As = cmp.Or(b.As, second.who)
	switch {
	case !second.voted:
		return a, nil
	case !first.voted:
		return b, nil
	case a.Same(b):
		return a, nil
	case b.Signed && !a.Signed, a.Signed == b.Signed && ByObjection(s.Charter.GetRule()) &&
		b.Choice == eventv1.Choice_CHOICE_AGAINST:
		return b, &a
	}

	return a, &b
}

func (s *State) setBallot(participant string, b Ballot, voted bool) {
	if !voted {
		delete(s.Ballots, participant)
		return
	}

	if s.Ballots == nil {
		s.Ballots = map[string]Ballot{}
	}

	s.Ballots[participant] = b
}

// setElectors replaces the electorate and checks the quorum at the opening again.
func (s *State) setElectors(now, atOpening []*eventv1.Elector) {
	s.Electors, s.AtOpening = now, atOpening
	s.electorIndex = indexElectors(s.Electors)
	s.ShortAtOpening = asksPresence(s.Charter.GetRule()) &&
		!NewPoll(s.Charter.GetRule(), s.withUnnamed(atOpening)).Quorate(nil)
}

// renameInActs names another participant in the acts that x names.
func (s *State) renameInActs(x voterState, to string) {
	if len(x.objections)+len(x.authors) == 0 {
		return
	}

	s.Acts = slices.Clone(s.Acts)
	for i := range s.Acts {
		objects, writes := slices.Contains(x.objections, i), slices.Contains(x.authors, i)
		if !objects && !writes {
			continue
		}

		s.Acts[i].ActRecorded = proto.CloneOf(s.Acts[i].ActRecorded)
		if objects {
			s.Acts[i].Objector = to
		}
		if writes {
			s.Acts[i].By = to
		}
	}
}

// foldSplit folds ElectorSplit.
func (s *State) foldSplit(participant string) {
	i := slices.IndexFunc(s.Merged, func(m Merged) bool { return m.Participant == participant })
	if i < 0 {
		return
	}

	m := s.Merged[i]
	s.Merged = slices.Delete(slices.Clone(s.Merged), i, i+1)
	var lines []*eventv1.Elector
	for _, l := range s.Electors {
		switch {
		case l.Participant == m.Into && m.first.line == nil:
			continue
		case l.Participant == m.Into:
			own := proto.CloneOf(m.first.line)
			own.Present, own.Proxy = l.Present, cmp.Or(l.Proxy, own.Proxy)
			if own.Present {
				own.Proxy = nil
			}
			l = own
		case slices.Contains(m.proxies, l.Participant) && l.Proxy.GetTo() == m.Into:
			l = proto.CloneOf(l)
			l.Proxy.To = participant
		}

		lines = append(lines, l)
	}

	if m.second.line != nil {
		lines = append(lines, m.second.line)
	}

	s.setElectors(lines, m.electorsAtOpening)
	s.Joined = append(slices.Clone(s.Joined), m.second.joined...)
	s.renameInActs(m.second, participant)

	// No ballot was cast since the merge.
	if counted, _ := s.countingBallot(m.first, m.second); s.Ballots[m.Into].Seq == counted.Seq {
		s.setBallot(m.Into, m.first.ballot, m.first.voted)
	}

	s.setBallot(participant, m.second.ballot, m.second.voted)
	if m.second.advised {
		if !m.first.advised && s.Advice[m.Into].Seq == m.second.advice.Seq {
			delete(s.Advice, m.Into)
		}
		s.Advice[participant] = m.second.advice
	}

	if m.second.hasMoved {
		s.presenceSeq = maps.Clone(s.presenceSeq)
		s.presenceSeq[participant] = m.second.moved
	}
}

// clearMergedBallots clears the stored ballots of merged participants when a new consent round begins.
func (s *State) clearMergedBallots() {
	s.Merged = slices.Clone(s.Merged)
	for i := range s.Merged {
		m := &s.Merged[i]
		m.Other, m.first.ballot, m.first.voted, m.second.ballot, m.second.voted = nil, Ballot{}, false, Ballot{}, false
	}
}

// dropSecondBallots drops one of two secret ballots of a merged person. Their content is unknown, so the first
// participant's ballot counts.
func (s *State) dropSecondBallots(ballots []SecretBallot) []SecretBallot {
	if len(s.Merged) == 0 {
		return ballots
	}

	voted := map[string]bool{}
	for _, b := range ballots {
		voted[b.Participant] = true
	}

	var all []SecretBallot
	for _, b := range ballots {
		if first := s.mergeTarget(b.Participant); first != "" {
			if voted[first] {
				continue
			}
			b.Participant, voted[first] = first, true
		}
		all = append(all, b)
	}

	return all
}

// OtherBallot returns the ballot of a merged person that does not count. ok is false if there is none.
func (s *State) OtherBallot(participant string) (b Ballot, ok bool) {
	for _, m := range s.Merged {
		if m.Into == participant && m.Other != nil {
			return *m.Other, true
		}
	}
	return Ballot{}, false
}

// clearOtherBallot drops the uncounted ballot of a merged person when they cast a new one.
func (s *State) clearOtherBallot(participant string) {
	for i := range s.Merged {
		if s.Merged[i].Into == participant && s.Merged[i].Other != nil {
			s.Merged = slices.Clone(s.Merged)
			s.Merged[i].Other = nil
		}
	}
}
