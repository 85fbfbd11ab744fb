package role

import (
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/session"
)

// NewCase builds the case of a closed decision from the decision, its item and its session. The states must contain
// only events up to asOf. Electors have the constituency that they had when voting opened, and all others in the
// room the one of their seat.
func NewCase(d *decision.State, i *item.State, s *session.State, asOf time.Time) *Case {
	c := &Case{Decision: d, AsOf: asOf}
	if i != nil {
		c.ProposedBy, c.ProposedSeq = i.ProposedBy, i.ProposedSeq
		c.Replies = i.Contributions
		for _, said := range i.Contributions {
			if !said.At.After(d.ClosedAt) {
				c.Contributions = append(c.Contributions, said)
			}
		}
	}

	c.attributeMerged()
	l := c.listed()

	// participants of the session, marked before the final index is built.
	placed, electors := l.participants, l.electors
	if s != nil {
		c.Participants = make([]Participant, 0, max(len(s.Seats), len(d.Electors)))
		for _, seat := range s.Seats {
			who := d.Person(seat.Participant)
			if who != seat.Participant && (electors[who] != nil || slices.ContainsFunc(s.Seats, func(x session.Seat) bool {
				return x.Participant == who
			})) {
				continue // the person is listed as the participant into whom this one was merged
			}

			p := Participant{
				ID: who, Constituency: seat.Constituency, EmployedByDepartment: seat.EmployedByDepartment, SpeaksFor: seat.Sides(),
				Away: seat.Absent,
			}

			if e := electors[who]; e != nil {
				p.Constituency, p.EmployedByDepartment, p.SpeaksFor = e.Constituency, e.EmployedByDepartment, e.SpeaksFor
			}

			placed[p.ID] = nil
			c.Participants = append(c.Participants, p)
		}
	}

	for _, e := range d.Electors {
		if _, sat := placed[e.Participant]; !sat {
			c.Participants = append(c.Participants, Participant{ID: e.Participant, Constituency: e.Constituency, EmployedByDepartment: e.EmployedByDepartment, SpeaksFor: e.SpeaksFor})
		}
	}

	there := d.Unnamed()
	if s != nil {
		there = maxCounts(there, s.Unnamed)
	}

	for _, e := range decision.Unnamed(there) {
		c.Participants = append(c.Participants, Participant{ID: e.Participant, Constituency: e.Constituency, Unnamed: true})
	}

	l.indexParticipants(c.Participants)
	return c
}

// attributeMerged attributes the words and proposals of a merged participant to the person's first participant.
func (c *Case) attributeMerged() {
	if len(c.Decision.Merged) == 0 {
		return
	}

	c.ProposedBy = c.Decision.Person(c.ProposedBy)
	c.Contributions = slices.Clone(c.Contributions)
	for i, said := range c.Contributions {
		if who := c.Decision.Person(said.By); who != said.By {
			c.Contributions[i].ContributionRecorded = proto.CloneOf(said.ContributionRecorded)
			c.Contributions[i].By = who
		}
	}
}

// maxCounts returns the larger count for each constituency, because the unnamed voters are among the unnamed people
// present.
func maxCounts(a, b map[string]uint32) map[string]uint32 {
	most := maps.Clone(b)
	for code, n := range a {
		if most == nil {
			return a
		}
		most[code] = max(most[code], n)
	}

	return most
}
