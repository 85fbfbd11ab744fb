package decision

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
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

// Room is a snapshot of a decision's surroundings: who belongs to the group, who is in the meeting room, and the
// group's settings.
type Room struct {
	// Roll is the group's membership lookup. It returns a participant's stakeholder group and employment.
	Roll Roll
	// ShowsSide reports whether a person shows her side to the group. It is nil in a meeting that a facilitator writes
	// up later, whose decisions count all sides.
	ShowsSide func(participant string) bool
	// marksHidden is true once Roll sets Capacity.Hidden.
	marksHidden bool
	// Members lists the group's current members, in order of enrolment.
	Members       []string
	FormerMembers []FormerMember
	// Seats is the meeting's attendance list, in order of arrival. It omits expected people who never came.
	Seats []Attendance
	// Merged is for people who enrolled twice. It maps the duplicate participant id to the original id.
	Merged map[string]string
	// Split records undone merges: two ids were taken for one person by mistake, and then separated again. It maps the
	// participant id to the log sequence of the separation.
	Split map[string]uint64
	// Places is an optional index of the attendance list (Seats): it maps participant ids to positions. It may be nil.
	Places Places
	// AsOf is the log sequence at which the attendance was read: the session's last commit. If it is 0, the attendance
	// is unknown and does not affect who may vote.
	AsOf uint64
	// Over is true if the meeting has ended, so that nobody can arrive any more. A vote with its own deadline can
	// outlast the meeting, and people may then vote remotely.
	Over bool
	// StandingRule looks up the group's default voting rule at a given time. The function and its result may be nil.
	StandingRule func(at time.Time) *StandingRule
	// Chair is the participant who chairs the session, or empty.
	Chair string
	// StandIn is the member who leads the meeting in place of a facilitator, or empty.
	StandIn string
	// Management is who answers the group's requests.
	Management Management
	// IsInLetter is true if a letter has the outcome.
	IsInLetter bool
	// LinkedLetterSeq is the log sequence of the letter whose link the command has, or 0.
	LinkedLetterSeq uint64
	// AfterClose is set if the command changes an outcome after the meeting closed at ClosedAt.
	AfterClose *eventv1.AfterClose
	ClosedAt   time.Time
	// SamePeopleAs is the outcome whose people count in one that is added after the close, or nil.
	SamePeopleAs *State
	// WrittenLater and AnswersUntil go into a new outcome. See State.
	WrittenLater bool
	AnswersUntil time.Time
	// SmallCells holds the privacy thresholds. A count of fewer people (a "small cell" in statistics) is not published.
	SmallCells disclosure.Thresholds
}

// LookUpMember returns a participant's side and employment, or false if they are not enrolled.
func (r *Room) LookUpMember(participant string) (Capacity, bool) { return r.Roll(participant) }

// Attendance says whether a participant is currently present at a meeting.
type Attendance struct {
	Participant string
	// Here is true if the participant is present now.
	Here bool
	// Seq is the log sequence of the participant's last arrival or departure.
	Seq uint64
	// At is the time of the participant's last arrival or departure.
	At time.Time
	// Moves has the times of all her arrivals and departures, as far as they are known.
	Moves []time.Time
}

// wasHereAt undoes each later move.
func (a Attendance) wasHereAt(at time.Time) bool {
	wasHere := a.Here
	for _, movedAt := range a.Moves {
		if movedAt.After(at) {
			wasHere = !wasHere
		}
	}
	return wasHere
}

// Joined is one change to the electorate during a vote: a newcomer, or an elector declaring their stakeholder group.
type Joined struct {
	Participant string
	// Seq is the log sequence of the commit that added or changed the elector.
	Seq uint64
	// Was is the elector's previous record, from before they declared their stakeholder group. It is nil for a
	// newcomer.
	Was *eventv1.Elector
}

// isAttendanceKnown reports whether r includes a meeting's attendance. AsOf, the log sequence at which the attendance
// was read, is 0 otherwise.
func (r *Room) isAttendanceKnown() bool { return r.AsOf != 0 }

func (r *Room) isPresent(participant string) bool {
	attendees, attendeeIndexByID := r.Seats, r.Places
	attendsUnderOtherID := func(a Attendance) bool { return a.Here && r.Merged[a.Participant] == participant }
	if len(r.Merged) > 0 && slices.ContainsFunc(attendees, attendsUnderOtherID) {
		return true
	}

	if attendeeIndexByID != nil {
		i, hasArrived := attendeeIndexByID[participant]
		return hasArrived && attendees[i].Here
	}

	return slices.ContainsFunc(attendees, func(a Attendance) bool { return a.Participant == participant && a.Here })
}

func (r *Room) canonicalID(participant string) string {
	return cmp.Or(r.Merged[participant], participant)
}

// isPresentOrMeetingOver returns false if r is nil. After the meeting, people can vote from anywhere.
func (r *Room) isPresentOrMeetingOver(participant string) bool {
	return r != nil && (r.Over || r.isPresent(participant))
}

func admitsLatecomers(c *eventv1.Charter) bool {
	rule := c.GetElectorate().GetRule()
	return rule == eventv1.ElectorateRule_ELECTORATE_RULE_HERE || rule == eventv1.ElectorateRule_ELECTORATE_RULE_GROUP
}

// newElector builds the elector record for a participant. It copies their record from the planned electorate or, if
// they have none, uses the vote's defaults. It returns nil if the participant is not enrolled or the plan excludes
// them.
func (s *State) newElector(participant string, present bool, lookUpMember Roll) *eventv1.Elector {
	affiliation, enrolled := lookUpMember(participant)
	if !enrolled {
		return nil
	}

	elector := &eventv1.Elector{
		Participant: participant, Standing: defaultVotingRight(s.Charter, affiliation.countedSide()), Weight: 1,
	}
	if plannedEntry := findElector(s.Planned, participant); plannedEntry != nil {
		elector = proto.CloneOf(plannedEntry)
		elector.Proxy = nil // the plan gave them a proxy only because it expected them to be absent
	}

	if isExcluded(elector) {
		return nil
	}

	affiliation.copyTo(elector)
	elector.Present = present
	return elector
}

// isExcluded reports whether an entry gives the elector no part in the vote. Such entries keep individual people out of
// an electorate that otherwise admits everyone.
func isExcluded(e *eventv1.Elector) bool {
	return e.Standing == eventv1.Standing_STANDING_UNSPECIFIED || e.Standing == eventv1.Standing_STANDING_NONE
}

func defaultVotingRight(c *eventv1.Charter, constituency string) eventv1.Standing {
	electorate := c.GetElectorate()
	votingConstituencies := electorate.GetConstituencies() // empty means all
	isOfOtherSide := len(votingConstituencies) > 0 && !slices.Contains(votingConstituencies, constituency)
	switch {
	case isOfOtherSide && electorate.OthersAdvise:
		return eventv1.Standing_STANDING_CONSULTED
	case isOfOtherSide:
		return eventv1.Standing_STANDING_INFORMED
	case electorate.GetStanding() != eventv1.Standing_STANDING_UNSPECIFIED:
		return electorate.Standing
	case ByObjection(c.GetRule()):
		return eventv1.Standing_STANDING_CONSENT
	}

	return eventv1.Standing_STANDING_BINDING_VOTE
}

// expectedElectorate updates a preliminary list of electors with the meeting's current attendance (room). It refreshes
// their presence, and leaves out former members and duplicate ids. If the vote is open to everyone present or to the
// whole group, it appends the attendees or members who are missing from the list.
func (s *State) expectedElectorate(preliminary []*eventv1.Elector, room Room) []*eventv1.Elector {
	preliminary = room.withoutFormer(mergeElectors(preliminary, room))
	if !room.isAttendanceKnown() || !admitsLatecomers(s.Charter) {
		return preliminary
	}

	var electorate []*eventv1.Elector
	seen := map[string]bool{}
	for _, e := range preliminary {
		elector := proto.CloneOf(e)
		elector.Present = room.isPresent(e.Participant)
		if elector.Present {
			elector.Proxy = nil
		}
		electorate = append(electorate, elector)
		seen[e.Participant] = true
	}

	addElector := func(participant string) {
		if seen[participant] || room.isExMember(participant) {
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

// openingElectorate returns the electorate with which the vote would open now, given a preliminary list of electors and
// the meeting's attendance (room). If the electorate follows the attendance, it omits people who are excluded from the
// vote. If only those present may vote, it also omits absent people who gave no proxy.
func (s *State) openingElectorate(preliminary []*eventv1.Elector, room Room) []*eventv1.Elector {
	electorate := s.expectedElectorate(preliminary, room)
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

// attendanceEvents returns the events that bring the electorate up to date with the meeting's attendance list
// (room.Seats): merges of duplicate participants, departures, returns, and new arrivals. It compares log sequences to
// find the arrivals and departures that this vote has not recorded yet.
func (s *State) attendanceEvents(room Room, at *timestamppb.Timestamp) (events []*eventv1.Event) {
	if events = s.mergeEvents(room, at); len(events) > 0 {
		s = s.withEvents(events, room)
	}

	openingSeq, seats := s.attendanceSeqAtOpening(), room.Seats
	if room.isAttendanceKnown() && room.AsOf <= openingSeq { // no one has come or left, as with most ballots
		seats = nil
	}

	hasEvent := map[string]bool{}
	for i := range seats {
		attendee := &seats[i]
		if attendee.Seq <= openingSeq || s.isPastDeadline(attendee.At) {
			continue
		}

		participant := room.canonicalID(attendee.Participant)
		if hasEvent[participant] || attendee.Seq <= s.lastPresenceSeq(participant) {
			continue
		}
		if change := s.attendanceChange(participant, attendee, &room); change != nil {
			events = append(events, eventv1.NewEvent(at, change))
			hasEvent[participant] = true
		}
	}

	return append(events, s.rejoinEvents(room, hasEvent, at)...)
}

// attendanceChange returns the event that records a participant's arrival or departure in this vote: PresenceNoted for
// an existing elector, or ElectorJoined for an admitted newcomer. It returns nil if nothing needs to change. The
// event's RoomAsOf is the log sequence of the arrival or departure.
func (s *State) attendanceChange(participant string, attendance *Attendance, meeting *Room) proto.Message {
	isPresent := attendance.Here
	if len(meeting.Merged) > 0 { // the person may still be present under a merged duplicate id
		isPresent = meeting.isPresent(participant)
	}

	switch elector := s.electorByID(participant); {
	case elector != nil && elector.Present != isPresent:
		return &eventv1.PresenceNoted{Participant: participant, Present: isPresent, RoomAsOf: attendance.Seq}
	case elector == nil && admitsLatecomers(s.Charter):
		if newcomer := s.newElector(participant, isPresent, meeting.Roll); newcomer != nil {
			return &eventv1.ElectorJoined{Elector: newcomer, RoomAsOf: attendance.Seq}
		}
	}

	return nil
}

// rejoinEvents returns an ElectorJoined event for each member who was mistaken for a duplicate of another,
// if that merge was undone during the vote (room.Split). It applies only to votes of the whole group. It skips the
// participants in hasEvent, whose attendance already produced an event.
func (s *State) rejoinEvents(room Room, hasEvent map[string]bool, at *timestamppb.Timestamp) (events []*eventv1.Event) {
	allMembersMayVote := s.Charter.GetElectorate().GetRule() == eventv1.ElectorateRule_ELECTORATE_RULE_GROUP
	if len(room.Split) == 0 || !allMembersMayVote {
		return nil
	}

	for _, participant := range room.Members {
		unmergedDuringVote := room.Split[participant] > s.OpenedSeq
		if !unmergedDuringVote || hasEvent[participant] || s.electorByID(participant) != nil {
			continue
		}
		if elector := s.newElector(participant, room.isPresent(participant), room.Roll); elector != nil {
			events = append(events, eventv1.NewEvent(at, &eventv1.ElectorJoined{Elector: elector}))
		}
	}

	return events
}

// lastPresenceSeq returns the log sequence of the participant's last arrival or departure that this vote has recorded.
// If there is none, it returns the sequence from when voting opened.
func (s *State) lastPresenceSeq(participant string) uint64 {
	if seq, noted := s.presenceSeq[participant]; noted {
		return seq
	}
	return s.attendanceSeqAtOpening()
}

// attendanceSeqAtOpening returns the log sequence of the attendance snapshot with which the vote opened. The opening
// electorate already reflects all earlier arrivals and departures.
func (s *State) attendanceSeqAtOpening() uint64 { return cmp.Or(s.sessionSeqAtOpening, s.OpenedSeq) }

// WithRoom returns the decision updated with a snapshot of the meeting's attendance and the group's membership (room).
// It does not modify s. Before voting opens, it recomputes the planned electorate. During the vote, it applies new
// arrivals and departures.
func (s *State) WithRoom(room Room) *State {
	room = s.asCounted(room)
	switch {
	case s.isBeforeVoting():
		updated := s.Clone()
		updated.Planned = s.withSidesShownNow(s.expectedElectorate(s.Planned, room), room)
		return updated
	case s.Phase == Open:
		attendanceChanges := s.attendanceEvents(room, nil) // no timestamp, because these events are not stored
		return s.withEvents(attendanceChanges, room)
	}

	return s
}

func (s *State) withEvents(events []*eventv1.Event, room Room) *State {
	stateCopy := new(*s) // a shallow copy is enough if there are no events to apply
	if len(events) > 0 {
		stateCopy = s.Clone()
	}

	stateCopy.room = &room
	for _, e := range events {
		Evolve(stateCopy, decider.Fact{Event: e})
	}

	return stateCopy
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

// Moved reports an elector's comings and goings: whether they arrived after voting opened, and whether they left before
// it closed. Both results are false if the elector gave a proxy, and for old votes whose attendance was entered by
// hand.
func (s *State) Moved(participant string) (arrivedLate, leftEarly bool) {
	elector := s.electorByID(participant)
	presenceKnown := s.Charter.GetElectorate() != nil || s.tracksPresence // old votes have no electorate rule
	if elector == nil || elector.Proxy != nil || !presenceKnown {
		return false, false
	}

	presentAtOpening := slices.ContainsFunc(s.AtOpening, func(e *eventv1.Elector) bool {
		return e.Participant == participant && isRepresented(s.AtOpening, e)
	})
	_, voted := s.Ballots[participant]
	joinedLater := slices.ContainsFunc(s.ElectorateChanges(), func(j Joined) bool {
		return j.Participant == participant && j.Was == nil
	})
	attended := elector.Present || voted || joinedLater

	arrivedLate = !presentAtOpening && attended
	leftEarly = !elector.Present && (presentAtOpening || attended)
	return arrivedLate, leftEarly
}

// NoteCapacity returns the event that records a participant's declaration, during an open vote, of the capacity in
// which they attend: their stakeholder group and employment. It returns nil if the participant has already voted, or
// had already declared this when they joined the vote. In a vote by shown sides, only a shown side counts as declared.
func (s *State) NoteCapacity(participant string, capacity Capacity, isShown bool) *eventv1.CapacityNoted {
	capacity.Hidden = s.ByShownSides && (capacity.Constituency == "" || !isShown)
	elector := s.electorByID(participant)
	// A participant who first declared a constituency during the vote can correct it until they vote.
	if s.Phase != Open || elector == nil || !s.joinedWithoutAffiliation(elector) {
		return nil
	}

	// A hidden side is recorded each time, or the numbers of the entries would tell whether it has changed.
	isUnchanged := !capacity.Hidden && !elector.SideHidden &&
		elector.Constituency == capacity.Constituency && elector.EmployedByDepartment == capacity.EmployedByDepartment
	_, votedOpenly := s.Ballots[participant]
	hasToken := s.HasPaper(participant) // an anonymous voting token may have been used, so it counts as a vote
	mayHaveVoted := votedOpenly || hasToken || slices.Contains(s.ReportedTotals().GetTookPart(), participant)
	if isUnchanged || mayHaveVoted {
		return nil
	}

	votingRight := elector.Standing
	// A default voting right follows the new constituency. A right that was set for this person individually stays.
	if admitsLatecomers(s.Charter) && votingRight == defaultVotingRight(s.Charter, CountedSide(elector)) {
		votingRight = defaultVotingRight(s.Charter, capacity.countedSide())
	}

	return &eventv1.CapacityNoted{
		Participant: participant, Standing: votingRight, SideHidden: capacity.Hidden,
		Constituency: capacity.Constituency, EmployedByDepartment: capacity.EmployedByDepartment,
	}
}

func (s *State) joinedWithoutAffiliation(e *eventv1.Elector) bool {
	atJoining := cmp.Or(s.electorBeforeDeclaration(e.Participant), e)
	if s.ByShownSides {
		return atJoining.SideHidden
	}
	return atJoining.Constituency == "" && !atJoining.EmployedByDepartment && len(atJoining.SpeaksFor) == 0
}

func (s *State) electorBeforeDeclaration(participant string) *eventv1.Elector {
	for _, joined := range s.ElectorateChanges() {
		if joined.Participant == participant && joined.Was != nil {
			return joined.Was
		}
	}
	return nil
}

func (s *State) foldAffiliation(e *eventv1.CapacityNoted, f decider.Fact) {
	i := s.indexOfElector(e.Participant)
	if i < 0 {
		return
	}

	originalEntry := s.Electors[i]
	elector := proto.CloneOf(originalEntry)
	elector.Constituency, elector.EmployedByDepartment = e.Constituency, e.EmployedByDepartment
	elector.Standing, elector.SideHidden = e.Standing, e.SideHidden
	s.Electors[i] = elector

	if s.electorBeforeDeclaration(e.Participant) == nil {
		s.Joined = append(s.Joined, Joined{Participant: e.Participant, Seq: f.Seq, Was: originalEntry})
	}
}

// foldPresence takes as sessionSeq the log sequence of the change in the meeting's attendance list, or 0 if the change
// has another source.
func (s *State) foldPresence(participant string, present bool, sessionSeq uint64, f decider.Fact) {
	if s.presenceSeq == nil {
		s.presenceSeq, s.departed = map[string]uint64{}, map[string]bool{}
	}

	s.presenceSeq[participant] = cmp.Or(sessionSeq, f.Seq)
	// Only the attendance list or imported minutes prove a departure. Manual entries from old Tavolo versions do not.
	hasTrustedSource := sessionSeq != 0 || isImport(f.Actor)
	s.departed[participant] = !present && hasTrustedSource
	s.tracksPresence = s.tracksPresence || hasTrustedSource

	if i := s.indexOfElector(participant); i >= 0 {
		elector := proto.CloneOf(s.Electors[i])
		elector.Present = present
		s.Electors[i] = elector
	}
}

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
