package peopletable

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/readmodel/personroles"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// person is what a Record says about one member, under all ids of one who joined twice.
type person struct {
	*initiative.Member
	side       decision.Capacity
	spans      []initiative.Span
	seats      map[*session.State]*session.Seat
	electors   map[*Decision]*eventv1.Elector
	judgements map[*Decision]*apiv1.Judgement
}

// people returns the members, without guests.
func (r Record) people() (people []*person) {
	byID := map[string]*person{}
	for i := range r.Group.Members {
		member := &r.Group.Members[i]
		if !member.Guest && r.Group.CanonicalID(member.Participant) == member.Participant {
			byID[member.Participant] = &person{
				Member: member, side: r.Group.CapacityOf(member), spans: member.Spans(), seats: map[*session.State]*session.Seat{},
				electors: map[*Decision]*eventv1.Elector{}, judgements: map[*Decision]*apiv1.Judgement{},
			}
			people = append(people, byID[member.Participant])
		}
	}
	for i := range r.Group.Members {
		member := &r.Group.Members[i]
		if p := byID[r.Group.CanonicalID(member.Participant)]; p != nil {
			byID[member.Participant] = p
			p.joinedBy(member.Spans()[0].From)
		}
	}

	meetings := map[*session.State]bool{}
	for _, meeting := range r.Meetings {
		meetings[meeting] = true
	}
	for i := range r.Decisions {
		d := &r.Decisions[i]
		meetings[d.Meeting], meetings[cmp.Or(d.Plenary, d.Meeting)] = true, true
		addDecision(byID, d)
	}
	for meeting := range meetings {
		addSeats(byID, meeting)
	}

	return people
}

func addSeats(people map[string]*person, meeting *session.State) {
	for i := range meeting.Seats {
		seat := &meeting.Seats[i]
		if p := people[seat.Participant]; p != nil && (!p.attended(meeting) || seat.Attended()) {
			p.seats[meeting] = seat
			p.joinedBy(meeting.OpenedAt) // minutes can be older than the enrolment
		}
	}
}

func addDecision(people map[string]*person, d *Decision) {
	for _, elector := range d.Vote.Electors {
		if p := people[elector.Participant]; p != nil && !p.electors[d].GetPresent() {
			p.electors[d] = elector
		}
	}

	for _, j := range d.Judgements {
		p := people[j.Who]
		if p == nil {
			continue
		}
		earlier := role.Role(p.judgements[d].GetRole())
		if personroles.Stronger(earlier, role.Role(j.Role)) != earlier {
			p.judgements[d] = j
		}
	}
}

func (p *person) joinedBy(at time.Time) {
	if !at.IsZero() && at.Before(p.spans[0].From) {
		p.spans[0].From = at
	}
}

func (p *person) wasMemberAt(at time.Time) bool {
	return slices.ContainsFunc(p.spans, func(span initiative.Span) bool { return span.Includes(at) })
}

func (p *person) attended(meeting *session.State) bool {
	return p.seats[meeting] != nil && !p.seats[meeting].Absent
}

// isAttendanceUnknown reports whether the person may be among those whom the minutes do not name.
func (p *person) isAttendanceUnknown(meeting *session.State) bool {
	unnamed := meeting.Unnamed[""] + meeting.Unnamed[p.side.Constituency]
	return p.seats[meeting] == nil && (len(meeting.Seats) == 0 || unnamed > 0)
}

func (p *person) belongedAt(d *Decision) bool {
	r := role.Role(p.judgements[d].GetRole())
	return p.wasMemberAt(d.Vote.ClosedAt) || p.electors[d].GetPresent() || r == role.Decisive || r == role.Consultative
}

func (p *person) belongedAtAny(decisions []Decision, matches func(*Decision) bool) bool {
	for i := range decisions {
		if p.belongedAt(&decisions[i]) && matches(&decisions[i]) {
			return true
		}
	}
	return false
}

// sideIn falls back on the nearest meeting that states a side, and then on the person's latest answer.
func (p *person) sideIn(d *Decision) decision.Capacity {
	if e := p.electors[d]; e.GetConstituency() != "" {
		return decision.Capacity{Constituency: e.Constituency, EmployedByDepartment: e.EmployedByDepartment}
	}

	var nearest *session.State
	distance := func(meeting *session.State) time.Duration { return meeting.OpenedAt.Sub(d.Meeting.OpenedAt).Abs() }
	for meeting, seat := range p.seats {
		if seat.Constituency != "" && (nearest == nil ||
			cmp.Or(cmp.Compare(distance(meeting), distance(nearest)), cmp.Compare(meeting.OpenedSeq, nearest.OpenedSeq)) < 0) {
			nearest = meeting
		}
	}

	if nearest == nil {
		return p.side
	}
	return p.seats[nearest].Capacity
}

func (p *person) row(meetings []*session.State, columns [][]*Decision, mark func(*Decision) *apiv1.RoleMark) *apiv1.MarkRow {
	row := &apiv1.MarkRow{Participant: p.Participant}
	for _, meeting := range meetings {
		if p.attended(meeting) {
			if row.Attended == 0 || meeting.OpenedAt.After(row.LastAttended.AsTime()) {
				row.LastAttended = timestamppb.New(meeting.OpenedAt)
			}
			row.Attended++
			row.Meetings++
		} else if p.wasMemberAt(meeting.OpenedAt) && !p.isAttendanceUnknown(meeting) {
			row.Meetings++
		}
	}

	for _, decisions := range columns {
		cell := &apiv1.MarkCell{}
		for _, d := range decisions {
			if p.belongedAt(d) {
				cell.Marks = append(cell.Marks, mark(d))
			} else {
				cell.Marks = append(cell.Marks, &apiv1.RoleMark{})
			}
		}
		cell.Counts = count(cell.Marks)
		row.Cells = append(row.Cells, cell)
	}
	return row
}
