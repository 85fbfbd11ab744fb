package evidence

import (
	"cmp"
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The folded record of one workspace up to an instant, from which lines, figures and findings are computed.

// Record has the folds of one workspace, each kind sorted by id.
type Record struct {
	Workspace, Region string
	AsOf              time.Time
	Initiatives       []*aggregate.Aggregate
	Sessions          []*aggregate.Aggregate
	Items             []*aggregate.Aggregate
	// Decisions are the closed decisions.
	Decisions []*aggregate.Aggregate
	// Undecided are the decisions that are not closed: posed, open, cancelled or struck.
	Undecided      []*aggregate.Aggregate
	Questionnaires []*aggregate.Aggregate
	byKey          map[aggregate.Key]*aggregate.Aggregate
}

// NewRecord sorts the folds of a workspace, which must contain only events up to asOf. It does not change them.
func NewRecord(workspace string, asOf time.Time, folds []*aggregate.Aggregate) *Record {
	r := &Record{Workspace: workspace, AsOf: asOf, byKey: map[aggregate.Key]*aggregate.Aggregate{}}
	for _, a := range folds {
		r.byKey[a.Key] = a
		switch a.Kind {
		case aggregate.Workspace:
			r.Region = a.Workspace.Region
		case aggregate.Initiative:
			r.Initiatives = append(r.Initiatives, a)
		case aggregate.Session:
			r.Sessions = append(r.Sessions, a)
		case aggregate.Item:
			r.Items = append(r.Items, a)
		case aggregate.Decision:
			if a.Decision.Phase == decision.Closed {
				r.Decisions = append(r.Decisions, a)
			} else {
				r.Undecided = append(r.Undecided, a)
			}
		case aggregate.Questionnaire:
			r.Questionnaires = append(r.Questionnaires, a)
		}
	}

	for _, list := range [][]*aggregate.Aggregate{
		r.Initiatives, r.Sessions, r.Items, r.Decisions, r.Undecided, r.Questionnaires,
	} {
		slices.SortFunc(list, func(a, b *aggregate.Aggregate) int { return cmp.Compare(a.ID, b.ID) })
	}

	return r
}

// Item returns an item by its full id, or nil if it was never proposed.
func (r *Record) Item(id string) *item.State {
	if a := r.byKey[aggregate.Key{Kind: aggregate.Item, ID: id}]; a != nil {
		return a.Item
	}
	return nil
}

// Session returns a session by its full id, or nil if it was never prepared.
func (r *Record) Session(id string) *session.State {
	if a := r.byKey[aggregate.Key{Kind: aggregate.Session, ID: id}]; a != nil {
		return a.Session
	}
	return nil
}

// Case returns a closed decision as input for the role rules.
func (r *Record) Case(d *aggregate.Aggregate) *role.Case {
	_, in, _ := decision.Split(d.ID)
	return role.NewCase(d.Decision, r.Item(d.Decision.Item), r.Session(in), r.AsOf)
}

// Lines returns the roles of all closed decisions.
func (r *Record) Lines() []Line {
	var lines []Line
	for _, d := range r.Decisions {
		at := r.groupingLine(d)
		for _, j := range role.Judge(r.Case(d)) {
			l := at
			l.Who, l.Role, l.RoleAtDecision, l.Rule, l.Reason = j.Who, j.Role, j.RoleAtDecision, j.Rule, j.Reason
			l.Power, l.Pivotal, l.Flags = j.Power, j.Pivotal, j.Flags
			lines = append(lines, l)
		}
	}

	return lines
}

// groupingLine returns a line with the properties of a decision.
func (r *Record) groupingLine(d *aggregate.Aggregate) Line {
	home, in, _ := decision.Split(d.ID)
	l := Line{Workspace: r.Workspace, Region: r.Region, Initiative: home, Session: in, Decision: d.ID, ClosedAt: d.Decision.ClosedAt}
	if a := r.byKey[aggregate.Key{Kind: aggregate.Initiative, ID: home}]; a != nil {
		l.Scope, l.Area, l.Stage = a.Initiative.Scope, a.Initiative.Area, a.Initiative.Stage
	}
	if s := r.Session(in); s != nil {
		l.Kind = s.Kind
	}

	return l
}

// Department answers the survey's questions about a department from the record of a period. from is inclusive, to
// exclusive.
func (r *Record) Department(view string, from, to time.Time) Department {
	planning := Filter{Who: view, Scope: eventv1.Scope_SCOPE_STRATEGIC_PLANNING, From: from, To: to}
	d := Department{Workspace: r.Workspace, Region: r.Region, Planning: Tallies(planning.Choose(r.Lines()))}
	for _, s := range r.Sessions {
		if !inPeriod(s.Session.OpenedAt, from, to) {
			continue
		}

		d.Met = true
		d.Tools = d.Tools || s.Session.Kind == eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP
		users := slices.ContainsFunc(s.Session.Seats, func(seat session.Seat) bool { return InView(view, seat.Capacity) })
		d.Unsaid = d.Unsaid || !users && Unsaid(s.Session)

		home, _ := s.InitiativeKey()
		if a := r.byKey[home]; a != nil && users {
			d.Engages = true
			if area := a.Initiative.Area; area != 0 && !slices.Contains(d.Areas, area) {
				d.Areas = append(d.Areas, area)
			}
		}
	}

	slices.Sort(d.Areas)
	least := AskedStrict
	if view == Broad {
		least = AskedBroad
	}

	d.Tools = d.Tools || slices.ContainsFunc(r.Decisions, func(a *aggregate.Aggregate) bool {
		return inPeriod(a.Decision.ClosedAt, from, to) && AskedUsers(a.Decision) >= least
	})

	return d
}

const (
	// AskedBroad means that a questionnaire asked people of the broad view, and AskedStrict that it asked users whom the
	// department does not employ.
	AskedBroad, AskedStrict = 1, 2
)

// AskedUsers reports whether a questionnaire that was closed before voting opened had asked users about the item. It
// returns 0 if not. A focus group that minutes state counts in both views, like one that has its own session.
func AskedUsers(d *decision.State) (asked int) {
	for _, source := range d.Sources {
		if source.FromMinutes && source.Session != "" {
			return AskedStrict
		}

		for _, c := range decision.AskedIn(source) {
			switch {
			case source.Questionnaire == "" || c.People == 0:
			case c.Constituency == role.User && c.People > c.Employed:
				asked = AskedStrict
			case InView(Broad, decision.Capacity{Constituency: c.Constituency}):
				asked = max(asked, AskedBroad)
			}
		}
	}

	return asked
}

// inPeriod reports whether a time lies in a period. A zero end is open, and a zero time lies in no period.
func inPeriod(at, from, to time.Time) bool {
	return !at.IsZero() && (from.IsZero() || !at.Before(from)) && (to.IsZero() || at.Before(to))
}

// InView reports whether a person or body with this capacity belongs to a view of users.
func InView(view string, c decision.Capacity) bool {
	if sides := c.Sides(); len(sides) > 0 { // a body belongs if all constituencies that it represents do
		return !slices.ContainsFunc(sides, func(code string) bool {
			return !InView(view, decision.Capacity{Constituency: code, EmployedByDepartment: c.EmployedByDepartment})
		})
	}

	if view == Broad {
		return c.Constituency == role.User || c.Constituency == role.Family || c.Constituency == role.PSW
	}

	return c.Constituency == role.User && !c.EmployedByDepartment
}

// Findings lists the findings of a period. The timeline holds the same events as the record.
func (r *Record) Findings(t *Timeline, from, to time.Time) []Finding {
	return r.Reading(t).Findings(from, to, r.AsOf)
}

// Figures computes all figures of a period.
func (r *Record) Figures(view string, from, to time.Time) Figures {
	return r.Reading(nil).Figures(view, from, to, r.AsOf)
}
