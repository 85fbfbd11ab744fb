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

// Record is a snapshot of one workspace's aggregates at the time AsOf. Roles, statistics and findings are computed from
// it. Each list is sorted by id.
type Record struct {
	Workspace, Region string
	AsOf              time.Time
	Initiatives       []*aggregate.Aggregate
	Sessions          []*aggregate.Aggregate
	Items             []*aggregate.Aggregate
	Decisions         []*aggregate.Aggregate
	Undecided         []*aggregate.Aggregate // all other decisions: not yet open, open, cancelled or withdrawn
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
		case aggregate.Initiative:
			r.Initiatives = append(r.Initiatives, a)
		case aggregate.Session:
			r.Sessions = append(r.Sessions, a)
		case aggregate.Item:
			r.Items = append(r.Items, a)
		case aggregate.Decision:
			if a = a.InFigures(); decision.Counts(a.Decision) {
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

// Case returns the input for assessing everyone's role in the decision d: its vote, agenda item and session.
func (r *Record) Case(d *aggregate.Aggregate) *role.Case {
	_, sessionID, _ := decision.Split(d.ID)
	return role.NewCase(d.Decision, r.Item(d.Decision.Item), r.Session(sessionID), r.AsOf)
}

// Lines assesses the role of each person and stakeholder group in each closed decision, and returns one row for each.
func (r *Record) Lines() []Line {
	var lines []Line
	for _, d := range r.Decisions {
		decisionColumns := r.decisionRow(d)
		for _, assessment := range role.Judge(r.Case(d)) {
			line := decisionColumns
			line.Who, line.Role, line.RoleAtDecision = assessment.Who, assessment.Role, assessment.RoleAtDecision
			line.Rule, line.Reason = assessment.Rule, assessment.Reason
			line.Power, line.Pivotal, line.Flags = assessment.Power, assessment.Pivotal, assessment.Flags
			lines = append(lines, line)
		}
	}

	return lines
}

func (r *Record) decisionRow(d *aggregate.Aggregate) Line {
	initiativeID, sessionID, _ := decision.Split(d.ID)
	line := Line{
		Workspace: r.Workspace, Region: r.Region, Initiative: initiativeID, Session: sessionID, Decision: d.ID,
		ClosedAt: d.Decision.ClosedAt,
	}
	if group := r.byKey[aggregate.Key{Kind: aggregate.Initiative, ID: initiativeID}]; group != nil {
		// Use the scope, subject area and stage that the group had when the decision was first recorded.
		classification := group.Initiative.Classifications.At(d.Decision.FirstSeq)
		line.Scope, line.Area, line.Stage = classification.Scope, classification.Area, classification.Stage
	}
	if s := r.Session(sessionID); s != nil {
		line.Kind = s.Kind
	}

	return line
}

// Department derives the department's answers to the national survey's questions from its sessions and decisions
// between from (inclusive) and to (exclusive). whoCountsAsUser is Strict or Broad.
func (r *Record) Department(whoCountsAsUser string, from, to time.Time) Department {
	plans := r.Reading(nil).PeriodData(whoCountsAsUser, from, to, r.AsOf).FirstPage(r.AsOf).Plans()
	department := Department{Workspace: r.Workspace, Region: r.Region, Planning: plans.Roles.Tallies(), PlansWord: plans.Word}
	for _, meeting := range r.Sessions {
		if inPeriod(meeting.Session.OpenedAt, from, to) {
			r.addMeetingTo(&department, meeting, whoCountsAsUser)
		}
	}

	slices.Sort(department.Areas)

	// The survey asks about "tools" for involving users. A questionnaire before a decision counts as such a tool if it
	// reached the right audience: service users in the narrow sense, or in the wide sense if that is selected.
	minAudience := AskedStrict
	if whoCountsAsUser == Broad {
		minAudience = AskedBroad
	}

	hadUserQuestionnaire := func(d *aggregate.Aggregate) bool {
		return inPeriod(d.Decision.ClosedAt, from, to) && AskedUsers(d.Decision) >= minAudience
	}
	department.Tools = department.Tools || slices.ContainsFunc(r.Decisions, hadUserQuestionnaire)

	return department
}

func (r *Record) addMeetingTo(department *Department, meeting *aggregate.Aggregate, whoCountsAsUser string) {
	department.Met = true
	if meeting.Session.Kind == eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP {
		department.Tools = true
	}

	usersAttended := UsersAttended(meeting.Session, whoCountsAsUser)
	if usersAttended == "" {
		department.Unsaid = true
	}

	initiativeKey, _ := meeting.InitiativeKey()
	if group := r.byKey[initiativeKey]; group != nil && usersAttended == "yes" {
		department.Engages = true
		groupAtMeeting := group.Initiative.Classifications.At(meeting.Session.OpenedSeq)
		department.AreaUnknown = department.AreaUnknown || IsAreaUnknown(groupAtMeeting.Scope, groupAtMeeting.Area)
		if groupAtMeeting.Area != eventv1.Area_AREA_UNSPECIFIED {
			department.Areas = appendNew(department.Areas, groupAtMeeting.Area)
		}
	}
}

// The kinds of service users that a questionnaire can reach, as returned by AskedUsers.
const (
	AskedBroad  = 1 // it reached service users only in the broad sense: relatives, peer workers or employed users
	AskedStrict = 2 // it reached at least one service user in the strict sense: not employed by the department
)

// AskedUsers returns which audience a questionnaire reached before the vote on d opened. It is AskedStrict for service
// users in the narrow sense, AskedBroad for only the wide sense (such as family members), and 0 for neither.
func AskedUsers(d *decision.State) (audience int) {
	for _, source := range d.Sources {
		isImportedFocusGroup := source.FromMinutes && source.Session != ""
		if isImportedFocusGroup { // any focus group is taken to have reached service users, like one held in Tavolo
			return AskedStrict
		}

		for _, asked := range decision.AskedIn(source) {
			side := decision.Capacity{Constituency: asked.Constituency, EmployedByDepartment: asked.People <= asked.Employed}
			switch {
			case source.Questionnaire == "" || asked.People == 0:
			case IsServiceUser(Strict, side):
				audience = AskedStrict
			case IsServiceUser(Broad, side):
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

// IsServiceUser reports whether a person or organisation counts as a service user. The definition is narrow (Strict) or
// wide (Broad). c holds their constituency (stakeholder group) and whether the department employs them.
func IsServiceUser(whoCountsAsUser string, c decision.Capacity) bool {
	return decision.UserView(whoCountsAsUser).Includes(c)
}

// Findings returns the workspace's irregularities between from and to, for an auditor to look at. timeline holds the
// history of voting rules and memberships. It must have been built from the same events as the snapshot r.
func (r *Record) Findings(timeline *Timeline, from, to time.Time) []Finding {
	return r.Reading(timeline).Findings(from, to, r.AsOf)
}

// Figures computes all statistics on the influence of service users between from and to, from the snapshot r.
func (r *Record) Figures(whoCountsAsUser string, from, to time.Time) Figures {
	facts := r.Reading(nil)
	return facts.Figures(whoCountsAsUser, from, to, r.AsOf)
}
