package role

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// NewCase collects everything that is needed to determine who had which role in a closed decision; see Judge. The
// agenda item and the session may be nil. All three states must contain only events up to asOf.
func NewCase(vote *decision.State, agendaItem *item.State, meeting *session.State, asOf time.Time) *Case {
	c := &Case{Decision: vote, AsOf: asOf}
	if agendaItem != nil {
		c.ProposedBy = agendaItem.ProposedBy
		c.Replies = agendaItem.Contributions // unfiltered, because replies may come after the close
		for _, contribution := range agendaItem.Contributions {
			if !contribution.At.After(vote.ClosedAt) {
				c.Contributions = append(c.Contributions, contribution)
			}
		}
	}

	c.addWaysOfBeingHeard(agendaItem, meeting)
	person := newPersonIDs(vote, meeting)
	c.resolveMergedIDs(person)
	index := c.index()
	// Imported minutes may count people by constituency without naming them.
	unnamedCounts := vote.Unnamed()
	// An elector keeps the constituency that they had when voting opened. Other attendees get theirs from the
	// attendance list.
	if meeting != nil {
		c.addAttendees(meeting.Seats, person)
		unnamedCounts = maxCounts(unnamedCounts, meeting.Unnamed)
	}

	for _, elector := range vote.Electors {
		if _, isAttendee := index.participantsByID[elector.Participant]; !isAttendee {
			p := electorAsParticipant(elector)
			p.onlyInElectorate = true
			c.Participants = append(c.Participants, p)
		}
	}
	for _, placeholder := range decision.Unnamed(unnamedCounts) {
		unnamedPerson := Participant{ID: placeholder.Participant, Constituency: placeholder.Constituency, Unnamed: true}
		c.Participants = append(c.Participants, unnamedPerson)
	}

	index.indexParticipants(c.Participants)
	return c
}

func (c *Case) addAttendees(attendanceList []session.Seat, person personIDs) {
	c.Participants = make([]Participant, 0, max(len(attendanceList), len(c.Decision.Electors)))
	for _, attendee := range attendanceList {
		// A person who joined twice has two ids, and is added only under the main id.
		mainID := person.of(attendee.Participant)
		elector := c.findElector(mainID)
		if attendee.Participant != mainID {
			isMainEntry := func(other session.Seat) bool { return other.Participant == mainID }
			if elector != nil || slices.ContainsFunc(attendanceList, isMainEntry) {
				continue // the person is added anyway, as an eligible voter or from their main entry
			}
		}

		side := cmp.Or(c.Decision.AddedSides[attendee.Participant], attendee.Capacity)
		p := Participant{
			ID: mainID, Constituency: side.Constituency, EmployedByDepartment: side.EmployedByDepartment,
			SpeaksFor: side.Sides(),
		}
		if elector != nil {
			p = electorAsParticipant(elector)
		}
		p.Away = attendee.Absent

		// Mark the id as added, so that NewCase skips it. NewCase fills in the map's values once the list is complete.
		c.index().participantsByID[mainID] = nil
		c.Participants = append(c.Participants, p)
	}
}

func electorAsParticipant(e *eventv1.Elector) Participant {
	return Participant{
		ID: e.Participant, Constituency: e.Constituency, EmployedByDepartment: e.EmployedByDepartment, SpeaksFor: e.SpeaksFor,
	}
}

// maxCounts merges two head counts by constituency, and keeps the larger number for each. It does not add the numbers,
// because the two counts overlap: the voters are also attendees.
func maxCounts(voters, attendees map[string]uint32) map[string]uint32 {
	if attendees == nil {
		return voters
	}

	merged := maps.Clone(attendees)
	for constituency, n := range voters {
		merged[constituency] = max(merged[constituency], n)
	}

	return merged
}
