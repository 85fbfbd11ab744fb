package decision

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/disclosure"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file determines who may vote. The charter names one of three electorate rules, which is fixed when voting opens:
//
//	here     the people present when voting opens, and those who arrive before it closes
//	group    all members when voting opens, and the people who arrive before it closes
//	listed   only the people listed; this also applies to charters without an electorate rule, as in all older events
//
// People who leave keep their vote and their ballot, but no longer count as present. Arrivals and departures are
// events of the session. With its next command, the decision copies them into events of its own (attendanceEvents), so
// that its electorate can be rebuilt from the decision's events alone.

// Room holds what a decision needs to know about its group and its meeting, mainly the membership and the attendance.
type Room struct {
	// Roll looks up a participant's constituency and employment in the group.
	Roll Roll
	// Members lists the group's current members, in order of enrolment. Former lists those whose membership ended.
	Members []string
	Former  []FormerMember
	// Seats lists the people who came to the session, in order of arrival. It omits expected people who never came.
	Seats []Attendance
	// Merged maps each duplicate participant id of a person to that person's first participant id.
	Merged map[string]string
	// Split holds the participants whose mistaken merge with another participant was undone. It maps each participant
	// id to the log sequence of the commit that undid the merge.
	Split map[string]uint64
	// Places maps participant ids to indexes in Seats. If it is nil, Seats is searched linearly.
	Places Places
	// AsOf is the log sequence of the session's last commit. If it is 0, the attendance is unknown and the electorate
	// is used as listed.
	AsOf uint64
	// Over is true if the session has ended. No more people can arrive, and voters need not be present to take part in
	// a vote that is still open.
	Over bool
	// StandingRule returns the group's default voting rule at a given time, or nil. The function itself may be nil.
	StandingRule func(at time.Time) *StandingRule
	// Chair is the participant who chairs the session, or empty.
	Chair string
	// SmallCells holds the group's privacy thresholds. Smaller counts of people are not published.
	SmallCells disclosure.Thresholds
}

// Attendance says whether a participant is currently present at a meeting.
type Attendance struct {
	Participant string
	// Here is true if the participant is present now.
	Here bool
	// Seq is the log sequence of the participant's last arrival or departure.
	Seq uint64
	// At is the time of the participant's last arrival or departure.
	At time.Time
}

// Joined records that an elector joined the electorate, or declared their constituency, while voting was open.
type Joined struct {
	Participant string
	// Seq is the log sequence of the commit that added or changed the elector.
	Seq uint64
	// Was is the elector's entry from before they declared their constituency. It is nil if the elector newly joined.
	Was *eventv1.Elector
}

// isAttendanceKnown reports whether r includes the attendance of a meeting.
func (r *Room) isAttendanceKnown() bool { return r.AsOf != 0 }

// isPresent reports whether the participant is at the meeting now, under their own id or a merged duplicate id.
func (r *Room) isPresent(participant string) bool {
	attendees, attendeeIndexByID := r.Seats, r.Places
	isPresentDuplicate := func(a Attendance) bool { return a.Here && r.Merged[a.Participant] == participant }
	if len(r.Merged) > 0 && slices.ContainsFunc(attendees, isPresentDuplicate) {
		return true
	}

	if attendeeIndexByID != nil {
		i, hasArrived := attendeeIndexByID[participant]
		return hasArrived && attendees[i].Here
	}

	return slices.ContainsFunc(attendees, func(a Attendance) bool { return a.Participant == participant && a.Here })
}

// canonicalID returns the participant into whom this participant was merged, or the same id if there was no merge.
func (r *Room) canonicalID(participant string) string {
	return cmp.Or(r.Merged[participant], participant)
}

// isPresentOrMeetingOver reports whether the participant is present or the meeting has ended. After the meeting, people
// can vote from anywhere. It returns false if r is nil.
func (r *Room) isPresentOrMeetingOver(participant string) bool {
	return r != nil && (r.Over || r.isPresent(participant))
}

// admitsLatecomers reports whether people who arrive during the vote join the electorate. They do if the terms of the
// vote (c) open it to everyone present or to the whole group.
func admitsLatecomers(c *eventv1.Charter) bool {
	rule := c.GetElectorate().GetRule()
	return rule == eventv1.ElectorateRule_ELECTORATE_RULE_HERE || rule == eventv1.ElectorateRule_ELECTORATE_RULE_GROUP
}

// newElector builds the electorate entry for a participant. It copies their entry in the planned electorate or, if they
// have none, uses the charter's defaults. It returns nil if the participant is not enrolled or the plan excludes them.
func (s *State) newElector(participant string, present bool, roster Roll) *eventv1.Elector {
	capacity, enrolled := roster(participant)
	if !enrolled {
		return nil
	}

	elector := &eventv1.Elector{
		Participant: participant, Standing: defaultVotingRight(s.Charter, capacity.Constituency), Weight: 1,
	}
	if plannedEntry := findElector(s.Planned, participant); plannedEntry != nil {
		elector = proto.CloneOf(plannedEntry)
		elector.Proxy = nil // a planned proxy applied only while they were absent
	}

	if isExcluded(elector) {
		return nil
	}

	capacity.copyTo(elector) // constituency and employment
	elector.Present = present
	return elector
}

// isExcluded reports whether an entry gives the elector no part in the vote. Such entries keep individual people out of
// an electorate that otherwise admits everyone.
func isExcluded(e *eventv1.Elector) bool {
	return e.Standing == eventv1.Standing_STANDING_UNSPECIFIED || e.Standing == eventv1.Standing_STANDING_NONE
}

// defaultVotingRight returns the right that the members of a constituency (stakeholder group) have in a vote by
// default: to vote, to object, or only to be informed. c holds the terms of the vote.
func defaultVotingRight(c *eventv1.Charter, constituency string) eventv1.Standing {
	electorate := c.GetElectorate()
	votingConstituencies := electorate.GetConstituencies() // empty means all
	switch {
	case len(votingConstituencies) > 0 && !slices.Contains(votingConstituencies, constituency):
		return eventv1.Standing_STANDING_INFORMED
	case electorate.GetStanding() != eventv1.Standing_STANDING_UNSPECIFIED:
		return electorate.Standing
	case ByObjection(c.GetRule()): // decided by consent or consensus
		return eventv1.Standing_STANDING_CONSENT
	}

	return eventv1.Standing_STANDING_BINDING_VOTE
}

// expectedElectorate returns the electorate that follows from the meeting's current attendance (room). The listed
// electors come first, with their presence updated. Everyone else whom the vote admits is appended. Former members and
// duplicate ids are left out.
func (s *State) expectedElectorate(listed []*eventv1.Elector, room Room) []*eventv1.Elector {
	listed = room.withoutFormer(mergeElectors(listed, room))
	if !room.isAttendanceKnown() || !admitsLatecomers(s.Charter) {
		return listed
	}

	var electorate []*eventv1.Elector
	seen := map[string]bool{}
	for _, e := range listed {
		elector := proto.CloneOf(e)
		elector.Present = room.isPresent(e.Participant)
		if elector.Present {
			elector.Proxy = nil
		}
		electorate = append(electorate, elector)
		seen[e.Participant] = true
	}

	addElector := func(participant string) {
		if seen[participant] || room.isFormer(participant) {
			return
		}
		seen[participant] = true
		if elector := s.newElector(participant, room.isPresent(participant), room.Roll); elector != nil {
			electorate = append(electorate, elector)
		}
	}

	for _, attendee := range room.Seats {
		if attendee.Here {
			addElector(room.canonicalID(attendee.Participant))
		}
	}

	if s.Charter.Electorate.Rule == eventv1.ElectorateRule_ELECTORATE_RULE_GROUP {
		for _, member := range room.Members {
			addElector(member)
		}
	}

	return electorate
}

// openingElectorate returns the electorate with which the vote would open now, given the meeting's attendance (room).
// It omits people who are excluded from the vote. If only those present may vote, it also omits absent people who gave
// no proxy.
func (s *State) openingElectorate(listed []*eventv1.Elector, room Room) []*eventv1.Elector {
	electorate := s.expectedElectorate(listed, room)
	electorate = withoutUnusableProxies(electorate, &room)
	if !room.isAttendanceKnown() || !admitsLatecomers(s.Charter) {
		return electorate
	}

	requiresPresence := s.Charter.Electorate.Rule == eventv1.ElectorateRule_ELECTORATE_RULE_HERE
	return slices.DeleteFunc(electorate, func(e *eventv1.Elector) bool {
		isUnrepresented := !e.Present && e.Proxy == nil
		return isExcluded(e) || (requiresPresence && isUnrepresented)
	})
}

// attendanceEvents returns the events that bring the electorate up to date with the meeting (room): merges of duplicate
// participants, departures, returns, and new arrivals.
func (s *State) attendanceEvents(room Room, at *timestamppb.Timestamp) (events []*eventv1.Event) {
	if events = s.mergeEvents(room, at); len(events) > 0 {
		s = s.withEvents(events, room)
	}

	openingSeq := s.attendanceSeqAtOpening()
	hasEvent := map[string]bool{}
	for i := range room.Seats {
		attendee := &room.Seats[i]
		if attendee.Seq <= openingSeq || s.isPastDeadline(attendee.At) { // last came or left outside the voting period
			continue
		}

		participant := room.canonicalID(attendee.Participant)
		if hasEvent[participant] || attendee.Seq <= s.attendanceSeq(participant) { // already recorded
			continue
		}
		if change := s.attendanceChange(participant, attendee, &room); change != nil {
			events = append(events, eventv1.NewEvent(at, change))
			hasEvent[participant] = true
		}
	}

	return append(events, s.splitEvents(room, hasEvent, at)...)
}

// attendanceChange returns the event that records a participant's arrival or departure in this vote: PresenceNoted for
// an existing elector, or ElectorJoined for an admitted newcomer. It returns nil if nothing needs to change.
func (s *State) attendanceChange(participant string, attendance *Attendance, room *Room) proto.Message {
	isPresent := attendance.Here
	if len(room.Merged) > 0 { // the person may still be present under a merged duplicate id
		isPresent = room.isPresent(participant)
	}

	switch elector := s.electorByID(participant); {
	case elector != nil && elector.Present != isPresent:
		return &eventv1.PresenceNoted{Participant: participant, Present: isPresent, RoomAsOf: attendance.Seq}
	case elector == nil && admitsLatecomers(s.Charter):
		if newcomer := s.newElector(participant, isPresent, room.Roll); newcomer != nil {
			return &eventv1.ElectorJoined{Elector: newcomer, RoomAsOf: attendance.Seq}
		}
	}

	return nil
}

// splitEvents returns an ElectorJoined event for each member who was mistakenly merged with another participant and was
// separated ("split") again during the vote. It applies only to votes of the whole group. It skips the participants in
// hasEvent, whose attendance already produced an event.
func (s *State) splitEvents(room Room, hasEvent map[string]bool, at *timestamppb.Timestamp) (events []*eventv1.Event) {
	wholeGroupVotes := s.Charter.GetElectorate().GetRule() == eventv1.ElectorateRule_ELECTORATE_RULE_GROUP
	if len(room.Split) == 0 || !wholeGroupVotes {
		return nil
	}

	for _, participant := range room.Members {
		splitSinceOpening := room.Split[participant] > s.OpenedSeq
		if !splitSinceOpening || hasEvent[participant] || s.electorByID(participant) != nil {
			continue
		}
		if elector := s.newElector(participant, room.isPresent(participant), room.Roll); elector != nil {
			events = append(events, eventv1.NewEvent(at, &eventv1.ElectorJoined{Elector: elector}))
		}
	}

	return events
}

// attendanceSeq returns the log sequence up to which this vote has recorded the participant's arrivals and departures.
func (s *State) attendanceSeq(participant string) uint64 {
	if seq, noted := s.presenceSeq[participant]; noted {
		return seq
	}
	return s.attendanceSeqAtOpening()
}

// attendanceSeqAtOpening returns the log sequence at which the attendance was read to open the vote. The opening
// electorate already reflects all earlier arrivals and departures.
func (s *State) attendanceSeqAtOpening() uint64 { return cmp.Or(s.sessionSeqAtOpening, s.OpenedSeq) }

// WithRoom returns the decision updated with the current attendance and membership, which room holds. It does not
// modify s. Before voting opens, it recomputes the planned electorate. During the vote, it applies new arrivals and
// departures.
func (s *State) WithRoom(room Room) *State {
	planDependsOnRoom := admitsLatecomers(s.Charter) || len(room.Merged) > 0 || len(room.Former) > 0
	switch {
	case s.isBeforeVoting() && planDependsOnRoom:
		updated := s.Clone()
		updated.Planned = s.expectedElectorate(s.Planned, room)
		return updated
	case s.Phase == Open:
		attendanceChanges := s.attendanceEvents(room, nil) // no timestamp, because these events are not stored
		return s.withEvents(attendanceChanges, room)
	}

	return s
}

// withEvents returns a copy of the state with the events folded in. The copy keeps room, the meeting's attendance.
func (s *State) withEvents(events []*eventv1.Event, room Room) *State {
	updated := new(*s) // a shallow copy is enough as long as nothing is folded
	if len(events) > 0 {
		updated = s.Clone()
	}

	updated.room = &room
	for _, e := range events {
		Evolve(updated, decider.Fact{Event: e})
	}

	return updated
}

// Arrived returns the voters who are present now but were not when voting opened, in the order of the electorate. It
// returns nil unless the vote is open.
func (s *State) Arrived() []string {
	if s.Phase != Open {
		return nil
	}

	presentAtOpening := map[string]bool{}
	for _, e := range s.AtOpening {
		presentAtOpening[e.Participant] = e.Present
	}

	var arrived []string
	for _, e := range s.Electors {
		if e.Present && !presentAtOpening[e.Participant] && isEligibleVoter(e) {
			arrived = append(arrived, e.Participant)
		}
	}

	return arrived
}

// Moved reports whether an elector arrived after voting opened, and whether they left before it closed. Both results
// are false if the elector gave a proxy, and for old votes whose attendance was entered by hand.
func (s *State) Moved(participant string) (arrivedLate, leftEarly bool) {
	elector := s.electorByID(participant)
	presenceKnown := s.Charter.GetElectorate() != nil || s.tracksPresence
	if elector == nil || elector.Proxy != nil || !presenceKnown {
		return false, false
	}

	presentAtOpening := slices.ContainsFunc(s.AtOpening, func(e *eventv1.Elector) bool {
		return e.Participant == participant && isRepresented(s.AtOpening, e)
	})
	_, voted := s.Ballots[participant]
	joinedLater := slices.ContainsFunc(s.Joined, func(j Joined) bool {
		return j.Participant == participant && j.Was == nil // a newcomer has no previous entry (Was)
	})
	attended := elector.Present || voted || joinedLater

	arrivedLate = !presentAtOpening && attended
	leftEarly = !elector.Present && (presentAtOpening || attended)
	return arrivedLate, leftEarly
}

// NoteCapacity returns the event that records the constituency (stakeholder group) that a participant declares during
// an open vote. It returns nil if the participant has already voted, or already had a constituency when they joined the
// vote.
func (s *State) NoteCapacity(participant string, capacity Capacity) *eventv1.CapacityNoted {
	elector := s.electorByID(participant)
	// A participant who first declared a constituency during the vote can correct it until they vote.
	if s.Phase != Open || elector == nil || !s.joinedWithoutCapacity(elector) {
		return nil
	}

	isUnchanged := elector.Constituency == capacity.Constituency &&
		elector.EmployedByDepartment == capacity.EmployedByDepartment
	_, votedOpenly := s.Ballots[participant]
	hasToken := s.HasPaper(participant) // obtaining an anonymous voting token counts as having voted
	voted := votedOpenly || hasToken || slices.Contains(s.Secret.GetTookPart(), participant)
	if isUnchanged || voted {
		return nil
	}

	votingRight := elector.Standing
	// A default voting right follows the new constituency. A right that was set for this person individually stays.
	if admitsLatecomers(s.Charter) && votingRight == defaultVotingRight(s.Charter, elector.Constituency) {
		votingRight = defaultVotingRight(s.Charter, capacity.Constituency)
	}

	return &eventv1.CapacityNoted{
		Participant: participant, Standing: votingRight,
		Constituency: capacity.Constituency, EmployedByDepartment: capacity.EmployedByDepartment,
	}
}

// joinedWithoutCapacity reports whether the elector had declared nothing about themselves when they joined the vote: no
// constituency, no employment and no represented groups.
func (s *State) joinedWithoutCapacity(e *eventv1.Elector) bool {
	originalEntry := cmp.Or(s.entryBeforeDeclaring(e.Participant), e)
	return originalEntry.Constituency == "" && !originalEntry.EmployedByDepartment && len(originalEntry.SpeaksFor) == 0
}

// entryBeforeDeclaring returns an elector's entry from before they declared their constituency during the vote. It
// returns nil if they made no such declaration.
func (s *State) entryBeforeDeclaring(participant string) *eventv1.Elector {
	for _, joined := range s.Joined {
		if joined.Participant == participant && joined.Was != nil {
			return joined.Was
		}
	}
	return nil
}

// foldCapacity updates an elector who declared their constituency during the vote. s.Joined keeps their old entry.
func (s *State) foldCapacity(e *eventv1.CapacityNoted, f decider.Fact) {
	i := s.indexOfElector(e.Participant)
	if i < 0 {
		return
	}

	originalEntry := s.Electors[i]
	elector := proto.CloneOf(originalEntry)
	elector.Constituency, elector.EmployedByDepartment = e.Constituency, e.EmployedByDepartment
	elector.Standing = e.Standing // the right to vote, which can depend on the constituency
	s.Electors[i] = elector

	if s.entryBeforeDeclaring(e.Participant) == nil { // their first declaration
		s.Joined = append(s.Joined, Joined{Participant: e.Participant, Seq: f.Seq, Was: originalEntry})
	}
}

// foldPresence records that an elector arrived or left. sessionSeq is the log sequence of the session commit that
// reported the change, or 0 if none did.
func (s *State) foldPresence(participant string, present bool, sessionSeq uint64, f decider.Fact) {
	if s.presenceSeq == nil {
		s.presenceSeq, s.departed = map[string]uint64{}, map[string]bool{}
	}

	s.presenceSeq[participant] = cmp.Or(sessionSeq, f.Seq)
	// Earlier versions of Tavolo had presence entered by hand. Only the session or imported minutes prove a departure.
	isReliable := sessionSeq != 0 || isImport(f.Actor)
	s.departed[participant] = !present && isReliable
	s.tracksPresence = s.tracksPresence || isReliable

	if i := s.indexOfElector(participant); i >= 0 {
		elector := proto.CloneOf(s.Electors[i])
		elector.Present = present
		s.Electors[i] = elector
	}
}

// foldArrival adds an elector who joined while voting was open, and records their presence.
func (s *State) foldArrival(e *eventv1.ElectorJoined, f decider.Fact) {
	if s.electorByID(e.Elector.GetParticipant()) == nil {
		s.Electors = append(s.Electors, proto.CloneOf(e.Elector))
		if unindexedCount := len(s.Electors) - len(s.electorIndex); unindexedCount > maxUnindexed {
			s.electorIndex = indexElectors(s.Electors)
		}
		s.Joined = append(s.Joined, Joined{Participant: e.Elector.GetParticipant(), Seq: f.Seq})
	}

	s.foldPresence(e.Elector.GetParticipant(), e.Elector.GetPresent(), e.RoomAsOf, f)
}
