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

// Record holds the folded aggregates of one workspace as of the time AsOf, from which roles, statistics and findings
// are computed. Each list is sorted by id.
type Record struct {
	Workspace, Region string
	AsOf              time.Time
	Initiatives       []*aggregate.Aggregate
	Sessions          []*aggregate.Aggregate
	Items             []*aggregate.Aggregate
	Decisions         []*aggregate.Aggregate // the closed decisions
	Undecided         []*aggregate.Aggregate // the decisions that are not closed: not yet open, open, cancelled or struck
	Questionnaires    []*aggregate.Aggregate
	byKey             map[aggregate.Key]*aggregate.Aggregate
}

// NewRecord groups the aggregates of a workspace by kind and sorts them by id. The aggregates must contain only events
// up to asOf, and are not modified.
func NewRecord(workspace string, asOf time.Time, aggregates []*aggregate.Aggregate) *Record {
	r := &Record{Workspace: workspace, AsOf: asOf, byKey: map[aggregate.Key]*aggregate.Aggregate{}}
	byID := func(a, b *aggregate.Aggregate) int { return cmp.Compare(a.ID, b.ID) }
	for _, a := range slices.SortedFunc(slices.Values(aggregates), byID) {
		r.byKey[a.Key] = a
		switch a.Kind {
		case aggregate.Workspace:
			r.Region = a.Workspace.Region
		case aggregate.Initiative: // a group that meets and decides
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

// Case collects the vote, agenda item and session from which package role derives the roles in the decision d.
func (r *Record) Case(d *aggregate.Aggregate) *role.Case {
	_, sessionID, _ := decision.Split(d.ID)
	return role.NewCase(d.Decision, r.Item(d.Decision.Item), r.Session(sessionID), r.AsOf)
}

// Lines returns the table of roles, which has one row for each person or stakeholder group in each closed decision.
func (r *Record) Lines() []Line {
	var lines []Line
	for _, d := range r.Decisions {
		template := r.lineTemplate(d)
		for _, judgement := range role.Judge(r.Case(d)) {
			line := template
			line.Who, line.Role, line.RoleAtDecision = judgement.Who, judgement.Role, judgement.RoleAtDecision
			line.Rule, line.Reason = judgement.Rule, judgement.Reason
			line.Power, line.Pivotal, line.Flags = judgement.Power, judgement.Pivotal, judgement.Flags
			lines = append(lines, line)
		}
	}

	return lines
}

// lineTemplate returns a row of the table of roles for the decision d. The caller adds the person and their role.
func (r *Record) lineTemplate(d *aggregate.Aggregate) Line {
	initiativeID, sessionID, _ := decision.Split(d.ID)
	line := Line{
		Workspace: r.Workspace, Region: r.Region, Initiative: initiativeID, Session: sessionID, Decision: d.ID,
		ClosedAt: d.Decision.ClosedAt,
	}
	if group := r.byKey[aggregate.Key{Kind: aggregate.Initiative, ID: initiativeID}]; group != nil {
		// Use the labels that the group had when the decision was first recorded.
		label := group.Initiative.Labels.At(d.Decision.FirstSeq)
		line.Scope, line.Area, line.Stage = label.Scope, label.Area, label.Stage
	}
	if s := r.Session(sessionID); s != nil {
		line.Kind = s.Kind
	}

	return line
}

// Department derives the department's answers to the national survey's questions from its sessions and decisions
// between from (inclusive) and to (exclusive). definition says who counts as a service user: Strict or Broad.
func (r *Record) Department(definition string, from, to time.Time) Department {
	planningFilter := Filter{Who: definition, Scope: eventv1.Scope_SCOPE_STRATEGIC_PLANNING, From: from, To: to}
	planningRoles := Tallies(planningFilter.Choose(r.Lines()))
	department := Department{Workspace: r.Workspace, Region: r.Region, Planning: planningRoles}
	for _, meeting := range r.Sessions {
		if inPeriod(meeting.Session.OpenedAt, from, to) {
			r.addMeetingTo(&department, meeting, definition)
		}
	}

	slices.Sort(department.Areas)

	// A questionnaire that users answered before a decision counts as one of the survey's "tools" for involving them.
	requiredAudience := AskedStrict
	if definition == Broad {
		requiredAudience = AskedBroad
	}

	consultedUsers := func(d *aggregate.Aggregate) bool {
		return inPeriod(d.Decision.ClosedAt, from, to) && AskedUsers(d.Decision) >= requiredAudience
	}
	department.Tools = department.Tools || slices.ContainsFunc(r.Decisions, consultedUsers)

	return department
}

// addMeetingTo updates a department's answers to the national survey with one meeting that it held.
func (r *Record) addMeetingTo(department *Department, meeting *aggregate.Aggregate, definition string) {
	department.Met = true
	if meeting.Session.Kind == eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP {
		department.Tools = true // a focus group is a tool for involving service users
	}

	usersAttended := UsersAttended(meeting.Session, definition)
	if usersAttended == "" {
		department.Unsaid = true // service users may have attended without being recorded as such
	}

	initiativeKey, _ := meeting.InitiativeKey()
	if group := r.byKey[initiativeKey]; group != nil && usersAttended == "yes" {
		department.Engages = true
		labelAtMeeting := group.Initiative.Labels.At(meeting.Session.OpenedSeq)
		if labelAtMeeting.Area != eventv1.Area_AREA_UNSPECIFIED {
			department.Areas = appendNew(department.Areas, labelAtMeeting.Area)
		}
	}
}

// The kinds of service users that a questionnaire can reach, as returned by AskedUsers.
const (
	AskedBroad  = 1 // only family members, peer workers, or users whom the department employs
	AskedStrict = 2 // at least one service user whom the department does not employ
)

// AskedUsers returns which kind of service users were consulted by questionnaire before the vote on d opened:
// AskedStrict, AskedBroad, or 0 for none.
func AskedUsers(d *decision.State) (audience int) {
	for _, source := range d.Sources {
		isImportedFocusGroup := source.FromMinutes && source.Session != ""
		if isImportedFocusGroup { // counts under both definitions of service users, like a focus group held in Tavolo
			return AskedStrict
		}

		for _, asked := range decision.AskedIn(source) { // head counts by stakeholder group
			switch {
			case source.Questionnaire == "" || asked.People == 0: // not a questionnaire, or nobody was asked
			case asked.Constituency == role.User && asked.People > asked.Employed: // some users are not employees
				audience = AskedStrict
			case isUserInBroadSense(asked.Constituency):
				audience = max(audience, AskedBroad)
			}
		}
	}

	return audience
}

// inPeriod reports whether instant is in the period [from, to). A zero from or to leaves that side unbounded. A zero
// instant is in no period.
func inPeriod(instant, from, to time.Time) bool {
	isTooEarly := !from.IsZero() && instant.Before(from)
	isTooLate := !to.IsZero() && !instant.Before(to)
	return !instant.IsZero() && !isTooEarly && !isTooLate
}

// InView reports whether a person or organisation counts as a service user under the given definition, Strict or Broad.
// c holds their constituency (stakeholder group) and whether the department employs them.
func InView(definition string, c decision.Capacity) bool {
	// An organisation counts if every constituency that it represents counts.
	if represented := c.Sides(); len(represented) > 0 {
		for _, code := range represented {
			if !InView(definition, decision.Capacity{Constituency: code, EmployedByDepartment: c.EmployedByDepartment}) {
				return false
			}
		}
		return true
	}

	if definition == Broad {
		return isUserInBroadSense(c.Constituency)
	}

	return c.Constituency == role.User && !c.EmployedByDepartment
}

// isUserInBroadSense reports whether a stakeholder group is that of users, family members or peer support workers.
func isUserInBroadSense(constituency string) bool {
	return constituency == role.User || constituency == role.Family || constituency == role.PSW
}

// Findings returns the irregularities between from and to that an auditor should look at. The timeline must have been
// built from the same events as the record.
func (r *Record) Findings(timeline *Timeline, from, to time.Time) []Finding {
	return r.Reading(timeline).Findings(from, to, r.AsOf)
}

// Figures computes all statistics on the influence of service users between from and to.
func (r *Record) Figures(definition string, from, to time.Time) Figures {
	facts := r.Reading(nil) // no statistic needs the history of rule and membership changes
	return facts.Figures(definition, from, to, r.AsOf)
}
