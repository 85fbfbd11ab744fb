package export

import (
	"cmp"
	"encoding/json"
	"io"
	"maps"
	"slices"
	"time"

	"tavolo/pkg/domain/disclosure"
)

// Popolo JSON for parliamentary monitors: departments as organizations, sessions as events, questions as motions,
// votes as vote events.
//
// The group results show how each constituency voted, and so whether the users changed the outcome. They and the
// counts are included only where they may be published (disclosure.Vote). The file contains no people and no
// individual ballots.

// Vote is a closed decision in a form that may be published.
type Vote struct {
	// Workspace and Initiative are ids, Session and Decision full ids.
	Workspace, Initiative, Session, Decision string
	// Question is the text of the question, or "" if it must not be published.
	Question string
	// Rule is the code of the method: majority, consent …
	Rule string
	// Outcome is adopted, rejected or no_decision.
	Outcome        string
	Opened, Closed time.Time
	// Role is the role of the users in the strict view, Reason its reason.
	Role, Reason string
	// Told contains the counts that may be published.
	Told disclosure.Figures
	// SmallCells is the threshold for small counts of people. 0: disclosure.People.
	SmallCells int
}

// Published is the content of a Popolo file.
type Published struct {
	// Departments contains the names of the departments by workspace.
	Departments map[string]string
	Votes       []Vote
	// Sealed is as in a Document.
	Sealed string
}

type popoloFile struct {
	Organizations []popoloOrganization `json:"organizations"`
	Events        []popoloEvent        `json:"events"`
	Motions       []popoloMotion       `json:"motions"`
	VoteEvents    []popoloVoteEvent    `json:"vote_events"`
	Sealed        string               `json:"tavolo:checkpoints,omitempty"`
}

type popoloOrganization struct {
	ID             string `json:"id"`
	Name           string `json:"name"`
	Classification string `json:"classification"`
	ParentID       string `json:"parent_id,omitempty"`
}

type popoloEvent struct {
	ID             string `json:"id"`
	Name           string `json:"name"`
	Classification string `json:"classification"`
	OrganizationID string `json:"organization_id"`
	StartDate      string `json:"start_date"`
}

type popoloMotion struct {
	ID                   string   `json:"id"`
	OrganizationID       string   `json:"organization_id"`
	LegislativeSessionID string   `json:"legislative_session_id"`
	Text                 string   `json:"text,omitempty"`
	Date                 string   `json:"date"`
	Requirement          string   `json:"requirement,omitempty"`
	Result               string   `json:"result"`
	VoteEvents           []string `json:"vote_event_ids"`
}

type popoloVoteEvent struct {
	ID                   string              `json:"id"`
	MotionID             string              `json:"motion_id"`
	OrganizationID       string              `json:"organization_id"`
	LegislativeSessionID string              `json:"legislative_session_id"`
	StartDate            string              `json:"start_date"`
	EndDate              string              `json:"end_date"`
	Result               string              `json:"result"`
	GroupResults         []popoloGroupResult `json:"group_results"`
	Counts               []popoloCount       `json:"counts"`
	// UserRole is an extension of Popolo with the role of the users and its reason.
	UserRole popoloRole `json:"tavolo:user_role"`
}

type popoloGroupResult struct {
	GroupID string `json:"group_id"`
	Result  string `json:"result"`
	// Value repeats the result in the form of earlier files, which some programs read.
	Value string `json:"value"`
}

type popoloCount struct {
	Option  string `json:"option"`
	Value   int    `json:"value"`
	GroupID string `json:"group_id,omitempty"`
}

type popoloRole struct {
	Role   string `json:"role"`
	Reason string `json:"reason"`
}

// results maps outcomes to Popolo's results.
var results = map[string]string{"adopted": "pass", "rejected": "fail"}

// WritePopolo writes the votes in the order in which they were closed.
func WritePopolo(w io.Writer, p *Published) error {
	f := popoloFile{Organizations: []popoloOrganization{}, Events: []popoloEvent{}, Motions: []popoloMotion{}, VoteEvents: []popoloVoteEvent{}, Sealed: p.Sealed}
	organizations, events := map[string]popoloOrganization{}, map[string]popoloEvent{}
	votes := slices.Clone(p.Votes)

	slices.SortStableFunc(votes, func(a, b Vote) int {
		return cmp.Or(a.Closed.Compare(b.Closed), cmp.Compare(a.Workspace, b.Workspace), cmp.Compare(a.Decision, b.Decision))
	})

	for _, v := range votes {
		home, in := v.Workspace, v.Workspace+"/"+v.Session
		organizations[home] = popoloOrganization{ID: home, Name: cmp.Or(p.Departments[home], home), Classification: "mental_health_department"}
		if e, known := events[in]; !known || moment(v.Opened) < e.StartDate {
			events[in] = popoloEvent{ID: in, Name: v.Session, Classification: "session", OrganizationID: home, StartDate: moment(v.Opened)}
		}

		id, result := v.Workspace+"/"+v.Decision, cmp.Or(results[v.Outcome], v.Outcome)
		f.Motions = append(f.Motions, popoloMotion{ID: id, OrganizationID: home, LegislativeSessionID: in, Text: v.Question, Date: moment(v.Closed), Requirement: v.Rule, Result: result, VoteEvents: []string{id}})
		event := popoloVoteEvent{ID: id, MotionID: id, OrganizationID: home, LegislativeSessionID: in, StartDate: moment(v.Opened), EndDate: moment(v.Closed), Result: result,
			GroupResults: []popoloGroupResult{}, Counts: []popoloCount{}, UserRole: popoloRole{v.Role, v.Reason}}
		event.tallies(&v, organizations)
		f.VoteEvents = append(f.VoteEvents, event)
	}

	f.Organizations, f.Events = inOrder(organizations), inOrder(events)
	e := json.NewEncoder(w)
	e.SetIndent("", " ")
	e.SetEscapeHTML(false)

	return e.Encode(f)
}

// tallies adds the counts that may be published.
func (e *popoloVoteEvent) tallies(v *Vote, organizations map[string]popoloOrganization) {
	if v.Told.Tally == nil {
		return
	}

	e.count("", *v.Told.Tally)
	for _, code := range slices.Sorted(maps.Keys(v.Told.Parts)) {
		t, name := v.Told.Parts[code], cmp.Or(code, "undeclared")
		group := v.Workspace + "/constituency/" + name
		organizations[group] = popoloOrganization{ID: group, Name: name, Classification: "constituency", ParentID: v.Workspace}
		result, value := "split", "split"

		switch {
		case t.For > t.Against:
			result, value = "pass", "approved"
		case t.Against > t.For:
			result, value = "fail", "rejected"
		}

		e.GroupResults = append(e.GroupResults, popoloGroupResult{group, result, value})
		e.count(group, t)
	}
}

func (e *popoloVoteEvent) count(group string, t disclosure.Tally) {
	e.Counts = append(e.Counts, popoloCount{"yes", t.For, group}, popoloCount{"no", t.Against, group}, popoloCount{"abstain", t.Abstain, group})
}

func moment(t time.Time) string { return t.UTC().Format(time.RFC3339) }

func inOrder[T any](by map[string]T) []T {
	out := []T{}
	var ids []string
	for id := range by {
		ids = append(ids, id)
	}

	slices.Sort(ids)
	for _, id := range ids {
		out = append(out, by[id])
	}

	return out
}
