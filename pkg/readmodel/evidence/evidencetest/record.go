// Package evidencetest computes figures straight from a department's aggregates, without the stored parts and caches of
// the views. Tests compare the views with it, and use it to get facts from commands.
package evidencetest

import (
	"cmp"
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/readmodel/evidence"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Record is an evidence.Record from which all figures can be computed.
type Record struct {
	*evidence.Record
	Workspace string
	// undecided has the decisions that are not yet open, open, cancelled or withdrawn.
	undecided, questionnaires []*aggregate.Aggregate
	byKey                     map[aggregate.Key]*aggregate.Aggregate
}

// NewRecord takes aggregates that contain only events up to asOf.
func NewRecord(workspace string, asOf time.Time, aggregates []*aggregate.Aggregate) *Record {
	r := &Record{
		Record: evidence.NewRecord(asOf, aggregates), Workspace: workspace, byKey: map[aggregate.Key]*aggregate.Aggregate{},
	}
	byID := func(a, b *aggregate.Aggregate) int { return cmp.Compare(a.ID, b.ID) }
	for _, a := range slices.SortedFunc(slices.Values(aggregates), byID) {
		r.byKey[a.Key] = a

		switch {
		case a.Kind == aggregate.Decision && !decision.Counts(a.InFigures().Decision):
			r.undecided = append(r.undecided, a.InFigures())
		case a.Kind == aggregate.Questionnaire:
			r.questionnaires = append(r.questionnaires, a)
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

// Department derives the department's answers to the national survey's questions from its sessions and decisions
// between from (inclusive) and to (exclusive). whoCountsAsUser is Strict or Broad.
func (r *Record) Department(whoCountsAsUser string, from, to time.Time) evidence.Department {
	plans := r.Reading(nil).PeriodData(whoCountsAsUser, from, to, r.AsOf).FirstPage(r.AsOf).Plans()
	department := evidence.Department{Workspace: r.Workspace, Planning: plans.Roles.Tallies(), PlansWord: plans.Word}
	for _, meeting := range r.Sessions {
		if inPeriod(meeting.Session.OpenedAt, from, to) {
			r.addMeetingTo(&department, meeting, whoCountsAsUser)
		}
	}

	slices.Sort(department.Areas)
	department.Areas = slices.Compact(department.Areas)

	// The survey asks about "tools" for involving users. A questionnaire before a decision counts as such a tool if it
	// reached the right audience: service users in the narrow sense, or in the wide sense if that is selected.
	minAudience := evidence.AskedStrict
	if whoCountsAsUser == evidence.Broad {
		minAudience = evidence.AskedBroad
	}

	hadUserQuestionnaire := func(d *aggregate.Aggregate) bool {
		return inPeriod(d.Decision.ClosedAt, from, to) && evidence.AskedUsers(d.Decision) >= minAudience
	}
	department.Tools = department.Tools || slices.ContainsFunc(r.Decisions, hadUserQuestionnaire)

	return department
}

func (r *Record) addMeetingTo(department *evidence.Department, meeting *aggregate.Aggregate, whoCountsAsUser string) {
	department.Met = true
	if meeting.Session.Kind == eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP {
		department.Tools = true
	}

	usersAttended := evidence.UsersAttended(meeting.Session, whoCountsAsUser)
	if usersAttended == "" {
		department.Unsaid = true
	}

	initiativeKey, _ := meeting.InitiativeKey()
	if group := r.byKey[initiativeKey]; group != nil && usersAttended == "yes" {
		department.Engages = true
		groupAtMeeting := group.Initiative.Classifications.At(meeting.Session.OpenedSeq)
		department.AreaUnknown = department.AreaUnknown || evidence.IsAreaUnknown(groupAtMeeting.Scope, groupAtMeeting.Area)
		if groupAtMeeting.Area != eventv1.Area_AREA_UNSPECIFIED {
			department.Areas = append(department.Areas, groupAtMeeting.Area)
		}
	}
}

// Findings returns the workspace's irregularities between from and to, for an auditor to look at. timeline holds the
// history of voting rules and memberships. It must have been built from the same events as the snapshot r.
func (r *Record) Findings(timeline *Timeline, from, to time.Time) []evidence.Finding {
	return r.Reading(timeline).Findings(from, to, r.AsOf)
}

// Reading extracts the facts for the statistics and audit findings from each aggregate in r, and combines them.
// timeline must be built from the same events as r. If timeline is nil, changes to the voting rule or the membership
// shortly before a vote are not detected.
func (r *Record) Reading(timeline *Timeline) *evidence.Reading {
	var extracts []evidence.Part
	for _, a := range r.Initiatives {
		extracts = append(extracts, evidence.OfInitiative(a))
	}

	for _, s := range r.Sessions {
		extracts = append(extracts, evidence.OfSession(s))
	}

	for _, i := range r.Items {
		extracts = append(extracts, evidence.OfItem(i))
		for sessionID := range i.Item.SaidSeq {
			extracts = append(extracts, evidence.OfTalk(i, sessionID))
		}
	}

	for _, d := range r.undecided {
		extracts = append(extracts, evidence.OfUndecided(d))
	}

	for _, q := range r.questionnaires {
		extracts = append(extracts, evidence.OfQuestionnaire(q))
	}

	for _, d := range r.Decisions {
		_, sessionID, _ := decision.Split(d.ID)
		roleInput := r.Case(d)
		agendaItem, changes := r.Item(d.Decision.Item), timeline.changesBefore(d)
		judgements := role.Judge(roleInput)
		extracts = append(extracts, evidence.OfDecision(d, agendaItem, r.Session(sessionID), roleInput, judgements, changes))
	}

	facts := evidence.Assemble(extracts)
	for _, a := range r.Initiatives {
		facts.ApplyLabels(a.ID, a.Initiative.Classifications)
	}

	return facts
}

func inPeriod(at, from, to time.Time) bool {
	return !at.IsZero() && !at.Before(from) && (to.IsZero() || at.Before(to))
}
