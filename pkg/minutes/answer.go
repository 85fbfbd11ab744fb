package minutes

import (
	"encoding/csv"
	"encoding/json"
	"io"
	"strconv"
	"strings"
	"time"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// The public format of the output of `tavolo audit` and `tavolo roles` (AnswerSchema). The command line and the
// server write the same object.

// Answer lists the roles in the requested decisions.
type Answer struct {
	Rules string    `json:"rules"`
	AsOf  time.Time `json:"as_of"`
	// KnownAt is the state of knowledge of the record, nil for a minutes file that was read without a record.
	KnownAt   *time.Time       `json:"known_at,omitempty"`
	Decisions []AnswerDecision `json:"decisions"`
}

// AnswerDecision is one decision with the role of each person and group.
type AnswerDecision struct {
	Department string  `json:"department"`
	Initiative string  `json:"initiative"`
	Session    string  `json:"session"`
	ID         string  `json:"id"`
	Outcome    Outcome `json:"outcome"`
	// StatedOutcome is the outcome that the minutes state, if any. It can differ from Outcome.
	StatedOutcome Outcome `json:"stated_outcome,omitempty"`
	// Winners are the adopted options in the order in which they won. Tied are the tied options that leave the
	// decision open.
	Winners  []string     `json:"winners,omitempty"`
	Tied     []string     `json:"tied,omitempty"`
	ClosedAt time.Time    `json:"closed_at"`
	Roles    []AnswerRole `json:"roles"`
}

// AnswerRole is the role of one person or group.
type AnswerRole struct {
	Who            string   `json:"who"`
	Role           string   `json:"role"`
	Rule           uint32   `json:"rule"`
	Reason         string   `json:"reason"`
	RoleAtDecision string   `json:"role_at_decision"`
	Power          string   `json:"power,omitempty"`
	Shapley        string   `json:"shapley,omitempty"`
	Pivotal        any      `json:"pivotal,omitempty"` // true, false or "suppressed"
	Flags          []string `json:"flags"`
	CanStop        bool     `json:"can_stop,omitempty"`
	Evidence       []uint64 `json:"evidence"`
}

// AnswerOf converts the API's response to its public format.
func AnswerOf(r *apiv1.ListRolesResponse) *Answer {
	a := &Answer{Rules: r.Rules, AsOf: r.AsOf.AsTime().UTC().Truncate(time.Second), Decisions: []AnswerDecision{}}
	if r.KnownAt != nil {
		known := r.KnownAt.AsTime().UTC().Truncate(time.Second)
		a.KnownAt = &known
	}

	for _, d := range r.Decisions {
		x := AnswerDecision{Department: d.Workspace, Initiative: d.Initiative, Session: d.Session, ID: d.Id, Outcome: Outcome(Word(d.Outcome)), StatedOutcome: Outcome(Word(d.StatedOutcome)), ClosedAt: d.ClosedAt.AsTime().UTC(), Winners: d.Winners, Tied: d.Tied, Roles: []AnswerRole{}}
		for _, j := range d.Roles {
			x.Roles = append(x.Roles, RoleOf(j))
		}
		a.Decisions = append(a.Decisions, x)
	}

	return a
}

// RoleOf converts one judgement of the API to its public format.
func RoleOf(j *apiv1.Judgement) AnswerRole {
	r := AnswerRole{
		Who: j.Who, Role: j.Role, Rule: j.Rule, Reason: j.Reason, RoleAtDecision: j.RoleAtDecision, Power: j.Power,
		Shapley: j.Shapley, Flags: j.Flags, CanStop: j.CanStop, Evidence: j.Evidence,
	}

	switch j.Pivotal {
	case "true":
		r.Pivotal = true
	case "false":
		r.Pivotal = false
	case "":
	default:
		r.Pivotal = j.Pivotal
	}

	if r.Flags == nil {
		r.Flags = []string{}
	}
	if r.Evidence == nil {
		r.Evidence = []uint64{}
	}

	return r
}

// WriteJSON writes the answer as a single object.
func (a *Answer) WriteJSON(w io.Writer) error {
	e := json.NewEncoder(w)
	e.SetEscapeHTML(false)
	e.SetIndent("", " ")
	return e.Encode(a)
}

// WriteCSV writes one line for each role, for spreadsheets: UTF-8, with commas and a header with the keys of the
// JSON format.
func (a *Answer) WriteCSV(w io.Writer) error {
	c := csv.NewWriter(w)
	lines := [][]string{{"department", "initiative", "session", "decision", "outcome", "closed_at", "who", "role", "rule", "reason", "role_at_decision", "power", "shapley", "pivotal", "flags", "evidence", "as_of", "rules"}}
	known := []string(nil)
	if a.KnownAt != nil { // added as the last column, so that the position of the others does not change
		lines[0], known = append(lines[0], "known_at"), []string{a.KnownAt.Format(time.RFC3339)}
	}

	for _, d := range a.Decisions {
		for _, r := range d.Roles {
			pivotal := ""
			switch x := r.Pivotal.(type) {
			case bool:
				pivotal = strconv.FormatBool(x)
			case string:
				pivotal = x
			}

			var evidence []string
			for _, s := range r.Evidence {
				evidence = append(evidence, strconv.FormatUint(s, 10))
			}

			lines = append(lines, append([]string{d.Department, d.Initiative, d.Session, d.ID, string(d.Outcome), d.ClosedAt.Format(time.RFC3339), r.Who, r.Role, strconv.Itoa(int(r.Rule)), r.Reason, r.RoleAtDecision,
				r.Power, r.Shapley, pivotal, strings.Join(r.Flags, " "), strings.Join(evidence, " "), a.AsOf.Format(time.RFC3339), a.Rules}, known...))
		}
	}

	if err := c.WriteAll(lines); err != nil {
		return err
	}

	return c.Error()
}
