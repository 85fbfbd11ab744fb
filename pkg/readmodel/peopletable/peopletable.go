// Package peopletable marks each person's part in each decision of a group. Pages, files, the terminal and the API all
// show its result (docs/rules/roles.md, "The table of people").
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
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Record is what one group recorded in a period.
type Record struct {
	ID, Title string
	Group     *initiative.State
	// Meetings began in the period. They include no working group, which is part of another meeting.
	Meetings []*session.State
	// Decisions are in the order in which they closed.
	Decisions []Decision
}

// Decision is a closed decision. Its judgements name people by their pseudonyms.
type Decision struct {
	ID         string
	Matter     eventv1.Matter
	Summary    *feedv1.Summary
	Judgements []*apiv1.Judgement
	Vote       *decision.State
	Meeting    *session.State
	// Plenary is the meeting of which Meeting is a working group, or nil.
	Plenary      *session.State
	IsQuestioned bool
	// IsWithheld is true if the reader gets no one's mark.
	IsWithheld bool
}

// View says who is in a table. It is a decision.UserView or a Side.
type View interface {
	Includes(decision.Capacity) bool
	Sides() []string
}

// Side is the View of everyone who sits for the side with this code.
type Side string

// Includes implements View.
func (s Side) Includes(c decision.Capacity) bool { return c.Constituency == string(s) }

// Sides implements View.
func (s Side) Sides() []string { return []string{string(s)} }

// Of returns a row for each person in the view who has a number, sorted by it, and whether others are or may be missing.
func Of(record Record, view View, numbers map[string]uint32) (_ *apiv1.MarkTable, isIncomplete bool) {
	table, columns := record.layOut(func(d *Decision) bool { return !d.pointsAtObjector() })
	isIncomplete = slices.ContainsFunc(record.Decisions, func(d Decision) bool { return hasUnnamed(d.Meeting, view) })

	for _, p := range record.people() {
		isInView := func(d *Decision) bool { return view.Includes(p.sideIn(d)) }
		mayBeInView := func(d *Decision) bool { return p.sideIn(d) == decision.Capacity{} }
		switch wasInView := p.belongedAtAny(record.Decisions, isInView); {
		case p.OrganisationKind() != "":
		case wasInView && numbers[p.Participant] > 0:
			row := p.row(record.Meetings, columns, func(d *Decision) *apiv1.RoleMark {
				if !isInView(d) {
					return &apiv1.RoleMark{}
				}

				mark, side := p.mark(d), p.sideIn(d)
				if d.IsQuestioned {
					mark = questioned()
				}
				mark.Side, mark.Employed = side.Constituency, side.EmployedByDepartment
				return mark
			})
			row.Number = numbers[p.Participant]
			table.People = append(table.People, row)
		case wasInView, p.belongedAtAny(record.Decisions, mayBeInView):
			isIncomplete = true
		}
	}

	slices.SortFunc(table.People, func(a, b *apiv1.MarkRow) int { return cmp.Compare(a.Number, b.Number) })
	return table, isIncomplete
}

// AddEarlierAttendance gives those who came to none of a period's meetings the last one to which they came before.
func AddEarlierAttendance(table *apiv1.MarkTable, group *initiative.State, earlier []*session.State) {
	lastAttended := map[string]time.Time{}
	for _, meeting := range earlier {
		for _, seat := range meeting.Seats {
			if id := group.CanonicalID(seat.Participant); !seat.Absent && meeting.OpenedAt.After(lastAttended[id]) {
				lastAttended[id] = meeting.OpenedAt
			}
		}
	}

	for _, row := range table.People {
		if at, hasCome := lastAttended[row.Participant]; hasCome && row.LastAttended == nil {
			row.LastAttended = timestamppb.New(at)
		}
	}
}

// Own returns the one row of a member of any side. proposed has the full ids of the items that they proposed.
func Own(record Record, participant string, proposed []string) *apiv1.MarkTable {
	table, columns := record.layOut(func(*Decision) bool { return true })

	for _, p := range record.people() {
		if p.Participant != record.Group.CanonicalID(participant) {
			continue
		}

		table.People = append(table.People, p.row(record.Meetings, columns, func(d *Decision) *apiv1.RoleMark {
			mark := p.mark(d)
			if d.IsQuestioned && mark.Kind != Absent {
				mark = questioned()
			}
			mark.Proposed = slices.Contains(proposed, d.Vote.Item)
			mark.Excused = mark.Reason == NotAtMeeting && p.seats[d.Meeting] != nil && p.seats[d.Meeting].Excused
			return mark
		}))
	}

	return table
}

func (r Record) layOut(mayMark func(*Decision) bool) (table *apiv1.MarkTable, columns [][]*Decision) {
	table = &apiv1.MarkTable{Initiative: r.ID, Title: r.Title}
	byMatter := map[eventv1.Matter][]*Decision{}
	for i := range r.Decisions {
		if d := &r.Decisions[i]; d.IsWithheld || d.decidedNothing() || !mayMark(d) {
			table.Unmarked++
		} else {
			byMatter[d.Matter] = append(byMatter[d.Matter], d)
		}
	}

	for _, matter := range append(decision.Matters(), eventv1.Matter_MATTER_UNSPECIFIED) {
		column := &apiv1.MarkColumn{Matter: matter}
		for _, d := range byMatter[matter] {
			column.Decisions = append(column.Decisions, &apiv1.MarkedDecision{Id: d.ID, Summary: d.Summary})
		}
		if len(column.Decisions) > 0 {
			table.Columns, columns = append(table.Columns, column), append(columns, byMatter[matter])
		}
	}
	return table, columns
}

func (d *Decision) decidedNothing() bool {
	return decision.Label(d.Summary.GetLabel()) == decision.LabelNoDecision
}

// pointsAtObjector reports whether objectors would have another mark than the rest: because an objection was set
// aside, or because the record shows of no one else that they took part.
func (d *Decision) pointsAtObjector() bool {
	objectors := map[string]bool{}
	for _, act := range d.Vote.Acts {
		if decision.IsObjection(act.Kind) && act.Objector != "" {
			objectors[act.Objector] = true
		}
	}

	othersTookPart := len(d.Vote.ReportedTotals().GetTookPart()) > len(objectors)
	for voter := range d.Vote.Ballots {
		othersTookPart = othersTookPart || !objectors[voter]
	}
	isDismissed := func(j *apiv1.Judgement) bool { return role.Reason(j.Reason) == role.ObjectionDismissed }
	return len(objectors) > 0 && !othersTookPart || slices.ContainsFunc(d.Judgements, isDismissed)
}

func hasUnnamed(meeting *session.State, view View) bool {
	return slices.ContainsFunc(append([]string{""}, view.Sides()...), func(side string) bool {
		return meeting.Unnamed[side] > 0
	})
}
