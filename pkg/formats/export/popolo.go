package export

import (
	"cmp"
	"io"
	"maps"
	"slices"
	"time"

	"tavolo/pkg/domain/disclosure"
)

// This file writes Popolo JSON, the format of parliamentary monitoring tools. Departments become organizations,
// sessions become events, questions become motions, and votes become vote events.
//
// The group results show how each constituency voted, and therefore whether service users changed the outcome. Group
// results and totals are included only where disclosure.Vote allows their publication. The file has no people and no
// individual ballots.

// Vote is a closed decision in a form that may be published.
type Vote struct {
	// Workspace and Initiative are plain ids. Session and Decision are full ids, such as "initiative:session:decision".
	Workspace, Initiative, Session, Decision string
	// Question is the text of the question, or "" if it must not be published.
	Question string
	// Rule is the code of the voting method, such as "majority" or "consent".
	Rule string
	// Outcome is adopted, rejected or no_decision.
	Outcome        string
	Opened, Closed time.Time
	// State is the code of the decision's current state, for example that it awaits ratification.
	State string
	// NextDeadline is the deadline of the decision's next step, such as ratification, or "" if there is none.
	NextDeadline string
	// Kind and Label are those of the decision's summary. Only the kind "decision" is the group's own.
	Kind, Label string
	// Role is the role of service users (strictly defined) in the decision. Reason is the code that explains it.
	Role, Reason string
	// GroupRole is the group's role, which the public gets instead, and GroupReason its reason.
	GroupRole, GroupReason string
	// Told holds the vote totals that the public may be told. Totals that could reveal someone's ballot are left out.
	Told disclosure.Figures
	// AbstainUnknown is true if the minutes do not give the number of abstentions. The export then omits that number.
	AbstainUnknown bool
	// SmallCells is the privacy threshold: a count of fewer people must not be published. Zero means the default.
	SmallCells int
}

// Published is the content of a public export of votes. WritePopolo writes it in Popolo, a JSON format for
// parliamentary data.
type Published struct {
	// Departments maps workspace ids to the names of the departments.
	Departments map[string]string
	Votes       []Vote
	// Sealed is a proof of integrity, not encrypted data: the signed checkpoints of the event log, as text. It is empty
	// if there is no signature.
	Sealed string
}

type popoloFile struct {
	Organizations []popoloOrganization `json:"organizations"`
	Events        []popoloEvent        `json:"events"`
	Motions       []popoloMotion       `json:"motions"`
	VoteEvents    []popoloVoteEvent    `json:"vote_events"`
	Checkpoints   string               `json:"tavolo:checkpoints,omitempty"` // signed checkpoints of the event log
}

type popoloOrganization struct {
	ID             string `json:"id"`
	Name           string `json:"name"`
	Classification string `json:"classification"`
	ParentID       string `json:"parent_id,omitempty"`
}

// popoloEvent is a meeting in Popolo, a JSON format for parliamentary data.
type popoloEvent struct {
	ID             string `json:"id"`
	Name           string `json:"name"`
	Classification string `json:"classification"`
	OrganizationID string `json:"organization_id"`
	StartDate      string `json:"start_date"`
}

// popoloMotion is a proposal that was put to the vote, in the Popolo format for parliamentary data.
type popoloMotion struct {
	ID                   string   `json:"id"`
	OrganizationID       string   `json:"organization_id"`
	LegislativeSessionID string   `json:"legislative_session_id"`
	Text                 string   `json:"text,omitempty"`
	Date                 string   `json:"date"`
	Requirement          string   `json:"requirement,omitempty"`
	Result               string   `json:"result"`
	VoteEvents           []string `json:"vote_event_ids"`
	// State and NextDeadline extend Popolo with the decision's current state and the deadline of its next step.
	State        string `json:"tavolo:state,omitempty"`
	NextDeadline string `json:"tavolo:until,omitempty"`
	// Kind and Label tell a decision from a request and from a decision of others, which all have the result "pass".
	Kind  string `json:"tavolo:kind,omitempty"`
	Label string `json:"tavolo:label,omitempty"`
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
	// UserRole is an extension of Popolo with the role of service users in the decision.
	UserRole popoloRole `json:"tavolo:user_role,omitzero"`
	// GroupRole takes its place in the public's file.
	GroupRole popoloRole `json:"tavolo:group_role,omitzero"`
}

// popoloGroupResult says how one stakeholder group voted, in Popolo, a JSON format for parliamentary data.
type popoloGroupResult struct {
	GroupID string `json:"group_id"`
	Result  string `json:"result"`
}

type popoloCount struct {
	Option  string `json:"option"`
	Value   int    `json:"value"`
	GroupID string `json:"group_id,omitempty"`
}

// popoloRole is a role in a decision. It extends Popolo, a JSON format for parliamentary data.
type popoloRole struct {
	Role   string `json:"role"`
	Reason string `json:"reason"`
}

// popoloResults maps the outcome of a decision to Popolo's word for it.
var popoloResults = map[string]string{"adopted": "pass", "rejected": "fail"}

// WritePopolo writes the votes, in the order in which they closed, in Popolo, a JSON format for parliamentary data.
// Each vote becomes a motion and a vote event.
func WritePopolo(w io.Writer, p *Published) error {
	votes := slices.Clone(p.Votes)
	slices.SortStableFunc(votes, func(a, b Vote) int {
		return cmp.Or(a.Closed.Compare(b.Closed), cmp.Compare(a.Workspace, b.Workspace), cmp.Compare(a.Decision, b.Decision))
	})

	file := popoloFile{Motions: []popoloMotion{}, VoteEvents: []popoloVoteEvent{}, Checkpoints: p.Sealed}
	organizations, sessions := map[string]popoloOrganization{}, map[string]popoloEvent{}
	for _, vote := range votes {
		workspace := vote.Workspace
		organizations[workspace] = popoloOrganization{
			ID: workspace, Name: cmp.Or(p.Departments[workspace], workspace), Classification: "mental_health_department",
		}

		sessionID := workspace + "/" + vote.Session
		opened, closed := formatUTC(vote.Opened), formatUTC(vote.Closed)
		session, seen := sessions[sessionID]
		if !seen || opened < session.StartDate {
			sessions[sessionID] = popoloEvent{
				ID: sessionID, Name: vote.Session, Classification: "session", OrganizationID: workspace, StartDate: opened,
			}
		}

		id := workspace + "/" + vote.Decision
		result := cmp.Or(popoloResults[vote.Outcome], vote.Outcome)
		file.Motions = append(file.Motions, popoloMotion{
			ID: id, OrganizationID: workspace, LegislativeSessionID: sessionID, Text: vote.Question, Date: closed,
			Requirement: vote.Rule, Result: result, VoteEvents: []string{id}, State: vote.State, NextDeadline: vote.NextDeadline,
			Kind: vote.Kind, Label: vote.Label,
		})

		event := popoloVoteEvent{
			ID: id, MotionID: id, OrganizationID: workspace, LegislativeSessionID: sessionID,
			StartDate: opened, EndDate: closed, Result: result, UserRole: popoloRole{Role: vote.Role, Reason: vote.Reason},
			GroupRole:    popoloRole{Role: vote.GroupRole, Reason: vote.GroupReason},
			GroupResults: []popoloGroupResult{}, Counts: []popoloCount{},
		}
		event.addTallies(&vote, organizations)
		file.VoteEvents = append(file.VoteEvents, event)
	}

	file.Organizations, file.Events = valuesSortedByKey(organizations), valuesSortedByKey(sessions)
	return writeJSON(w, file)
}

func (e *popoloVoteEvent) addTallies(vote *Vote, organizations map[string]popoloOrganization) {
	overall, talliesByConstituency := vote.Told.Tally, vote.Told.Parts
	if overall == nil {
		return
	}

	e.addCounts("", *overall)
	for _, code := range slices.Sorted(maps.Keys(talliesByConstituency)) {
		tally, name := talliesByConstituency[code], cmp.Or(code, "undeclared")
		groupID := vote.Workspace + "/constituency/" + name
		organizations[groupID] = popoloOrganization{
			ID: groupID, Name: name, Classification: "constituency", ParentID: vote.Workspace,
		}

		// "split" means a tie within the group.
		result := "split"
		switch {
		case tally.For > tally.Against:
			result = "pass"
		case tally.Against > tally.For:
			result = "fail"
		}

		e.GroupResults = append(e.GroupResults, popoloGroupResult{GroupID: groupID, Result: result})
		e.addCounts(groupID, tally)
	}

	if vote.AbstainUnknown {
		e.Counts = slices.DeleteFunc(e.Counts, func(c popoloCount) bool { return c.Option == "abstain" })
	}
}

func (e *popoloVoteEvent) addCounts(group string, tally disclosure.Tally) {
	e.Counts = append(e.Counts,
		popoloCount{Option: "yes", Value: tally.For, GroupID: group},
		popoloCount{Option: "no", Value: tally.Against, GroupID: group},
		popoloCount{Option: "abstain", Value: tally.Abstain, GroupID: group})
}

func formatUTC(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// valuesSortedByKey never returns nil, so the result encodes as a JSON array.
func valuesSortedByKey[T any](byKey map[string]T) []T {
	values := []T{}
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		values = append(values, byKey[key])
	}
	return values
}
