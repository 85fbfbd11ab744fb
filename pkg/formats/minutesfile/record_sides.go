package minutesfile

import (
	"cmp"
	"slices"

	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The ledger gives people the sides that they have today. A correction of a recorded meeting must not, so its commands
// state the sides of that day.

func (m Member) hasSideOf(participant Participant) bool {
	participant.Body = m.Body
	return m.matches(participant)
}

// keepOmittedSides gives each person whose side or employment the file does not state the one that the record has for
// that meeting, or else today's. An import would otherwise erase it.
func keepOmittedSides(f *File, recorded *Recorded) {
	attendees := map[string]Participant{}
	if recorded.Session != nil {
		attendees = recorded.Session.participantsByID()
	}

	for i := range f.Participants {
		person := &f.Participants[i]
		known, hasAttended := attendees[person.ID]
		if !hasAttended {
			member := recorded.Members[person.ID]
			known = member.affiliation()
		}

		if statesNothing := person.sameAffiliation(Participant{}); statesNothing {
			person.Body, person.SpeaksFor = known.Body, known.SpeaksFor
		}
		if person.Body == known.Body {
			person.Constituency = cmp.Or(person.Constituency, known.Constituency)
			person.EmployedByDepartment = person.EmployedByDepartment || known.EmployedByDepartment && !person.NotEmployed
		}
		person.NotEmployed = false // the record does not say how a file stated the fact
	}
}

// stateEmployment completes each side of an export, so that a server which imports it does not keep the employment of an
// earlier meeting.
func (f *File) stateEmployment() {
	for i, person := range f.Participants {
		f.Participants[i].NotEmployed = person.Constituency != "" && !person.EmployedByDepartment
	}
}

// changesSideToday reports whether a file's side also holds from now on. A correction leaves a side that the member has
// taken since the meeting. recorded is zero for a person whom the recorded meeting lacks.
func (p *importPlan) changesSideToday(member Member, inFile, recorded Participant) bool {
	isFirstStatement := p.baseline.Session == nil || member.Body != inFile.Body
	return !member.matches(inFile) && (isFirstStatement || member.hasSideOf(recorded))
}

// stateSides completes the steps that seat people or record a decision.
func (p *importPlan) stateSides() {
	for _, step := range p.steps {
		switch cmd := step.Command; {
		case cmd.GetCorrectDecision() != nil:
			cmd.SidesThen = p.sidesIn(localIDOf(cmd.GetCorrectDecision().Decision))
		case cmd.GetCorrectSession() != nil, cmd.GetWriteCharter() != nil, cmd.GetOpenVoting() != nil, cmd.GetNotePresence() != nil:
			cmd.SidesThen = p.sidesIn("")
		}
	}
}

// sidesIn returns the sides that people have in a decision or, without an id, in the attendance.
func (p *importPlan) sidesIn(decisionID string) []*eventv1.AddedSide {
	return mapSlice(p.peopleIn(decisionID), func(person Participant) *eventv1.AddedSide {
		return &eventv1.AddedSide{
			Participant: p.pseudonyms[person.ID], Constituency: string(person.Constituency),
			EmployedByDepartment: person.EmployedByDepartment, SpeaksFor: slices.Sorted(slices.Values(toStrings(person.SpeaksFor))),
		}
	})
}

// peopleIn returns the file's participants. In a meeting that was held in Tavolo, a person's side can differ between
// decisions, which a file cannot say. She keeps it unless the file gives her a new one.
func (p *importPlan) peopleIn(decisionID string) []Participant {
	if !slices.Contains(p.baseline.HeldHere, decisionID) {
		return p.file.Participants
	}

	recorded := p.baseline.Session.participantsByID()
	return mapSlice(p.file.Participants, func(person Participant) Participant {
		if voter, isVoter := p.baseline.Frozen[decisionID][person.ID]; isVoter && person.sameAffiliation(recorded[person.ID]) {
			person.Constituency, person.EmployedByDepartment = voter.Constituency, voter.EmployedByDepartment
			person.SpeaksFor = voter.SpeaksFor
		}
		return person
	})
}

func (p *importPlan) changesVotersSide(decisionID string) bool {
	return slices.ContainsFunc(p.peopleIn(decisionID), func(person Participant) bool {
		voter, isVoter := p.baseline.Frozen[decisionID][person.ID]
		return isVoter && !voter.hasSideOf(person)
	})
}

// HasVoterWithTwoSides reports whether a person had another side in a decision than in the attendance or in another
// decision. A file has one side for each person, so it would give other roles where it is new.
func (r *Record) HasVoterWithTwoSides() bool {
	sides := map[string]decision.Capacity{}
	for _, seat := range r.attendeeSeats() {
		sides[seat.Participant] = seat.Capacity
	}

	const includeUnclosed = false
	for _, d := range r.Decisions {
		if !d.isIncluded(includeUnclosed) {
			continue
		}

		for _, voter := range d.Electors {
			if voter.Constituency == "" {
				continue
			}

			side := decision.Capacity{Constituency: voter.Constituency, EmployedByDepartment: voter.EmployedByDepartment}
			other := sides[voter.Participant]
			if other.Constituency == "" {
				sides[voter.Participant] = side
			} else if other.Constituency != side.Constituency || other.EmployedByDepartment != side.EmployedByDepartment {
				return true
			}
		}
	}
	return false
}
