package role

import (
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// NewCase builds the case of a closed decision from the decision, its item and its session. The states must contain
// only events up to asOf. Electors have the constituency that they had when voting opened, and all others in the
// room the one of their seat.
func NewCase(vote *decision.State, agendaItem *item.State, meeting *session.State, asOf time.Time) *Case {
	c := &Case{Decision: vote, AsOf: asOf}
	if agendaItem != nil {
		c.ProposedBy, c.ProposedSeq = agendaItem.ProposedBy, agendaItem.ProposedSeq
		c.Replies = agendaItem.Contributions
		for _, contribution := range agendaItem.Contributions {
			if !contribution.At.After(vote.ClosedAt) {
				c.Contributions = append(c.Contributions, contribution)
			}
		}
	}

	c.attributeMerged()
	index := c.index()
	unnamed := vote.Unnamed()
	if meeting != nil {
		c.addSeats(meeting.Seats)
		unnamed = maxCounts(unnamed, meeting.Unnamed)
	}

	for _, e := range vote.Electors {
		if _, seated := index.participants[e.Participant]; !seated {
			c.Participants = append(c.Participants, electorAsParticipant(e))
		}
	}
	for _, e := range decision.Unnamed(unnamed) {
		c.Participants = append(c.Participants, Participant{ID: e.Participant, Constituency: e.Constituency, Unnamed: true})
	}

	index.indexParticipants(c.Participants)
	return c
}

// addSeats adds the people of the session. It reserves their ids in the index, which NewCase then fills.
func (c *Case) addSeats(seats []session.Seat) {
	c.Participants = make([]Participant, 0, max(len(seats), len(c.Decision.Electors)))
	for _, seat := range seats {
		person := c.Decision.Person(seat.Participant)
		elector := c.findElector(person)
		isSeatOfPerson := func(other session.Seat) bool { return other.Participant == person }
		if person != seat.Participant && (elector != nil || slices.ContainsFunc(seats, isSeatOfPerson)) {
			continue // the person is listed as the participant into whom this one was merged
		}

		p := Participant{
			ID: person, Constituency: seat.Constituency, EmployedByDepartment: seat.EmployedByDepartment,
			SpeaksFor: seat.Sides(),
		}
		if elector != nil {
			p = electorAsParticipant(elector)
		}
		p.Away = seat.Absent

		c.index().participants[person] = nil
		c.Participants = append(c.Participants, p)
	}
}

func electorAsParticipant(e *eventv1.Elector) Participant {
	return Participant{
		ID: e.Participant, Constituency: e.Constituency, EmployedByDepartment: e.EmployedByDepartment, SpeaksFor: e.SpeaksFor,
	}
}

// attributeMerged attributes the words and proposals of a merged participant to the person's first participant.
func (c *Case) attributeMerged() {
	if len(c.Decision.Merged) == 0 {
		return
	}

	c.ProposedBy = c.Decision.Person(c.ProposedBy)
	c.Contributions = slices.Clone(c.Contributions)
	for i, contribution := range c.Contributions {
		if person := c.Decision.Person(contribution.By); person != contribution.By {
			c.Contributions[i].ContributionRecorded = proto.CloneOf(contribution.ContributionRecorded)
			c.Contributions[i].By = person
		}
	}
}

// maxCounts returns the larger count for each constituency, because the unnamed voters are among the unnamed people
// present.
func maxCounts(a, b map[string]uint32) map[string]uint32 {
	if b == nil {
		return a
	}

	most := maps.Clone(b)
	for code, n := range a {
		most[code] = max(most[code], n)
	}

	return most
}
