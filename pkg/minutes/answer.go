package minutes

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file defines the published output format of `tavolo audit` and `tavolo roles` (see AnswerSchema). The command
// line and the server write the same object.

// Answer is the result of an audit. It lists the role (for example decisive or consultative) that each person and group
// had in each requested decision.
type Answer struct {
	// Rules is the version of the rules that assigned the roles.
	Rules string `json:"rules"`
	// AsOf is the time for which the roles were computed. Events that occurred later are ignored.
	AsOf time.Time `json:"as_of"`
	// KnownAt limits the result to the events that had been recorded by that time. It is nil if the roles were computed
	// from a minutes file instead of the event log.
	KnownAt   *time.Time       `json:"known_at,omitempty"`
	Decisions []AnswerDecision `json:"decisions"`
}

// AnswerDecision is one decision in an audit result (Answer), with the role that each person and group had in it.
type AnswerDecision struct {
	Department string  `json:"department"`
	Initiative string  `json:"initiative"`
	Session    string  `json:"session"`
	ID         string  `json:"id"`
	Outcome    Outcome `json:"outcome"`
	// StatedOutcome is the outcome that the minutes state, if any. It can differ from Outcome.
	StatedOutcome Outcome `json:"stated_outcome,omitempty"`
	// Winners are the ids of the adopted options, in the order in which they won.
	Winners []string `json:"winners,omitempty"`
	// Tied are the ids of the options whose tie leaves the decision unresolved.
	Tied     []string     `json:"tied,omitempty"`
	ClosedAt time.Time    `json:"closed_at"`
	Roles    []AnswerRole `json:"roles"`
}

// AnswerRole is the role of one person or group in a decision, as printed in an audit result. See docs/rules/roles.md.
type AnswerRole struct {
	Who            string `json:"who"`               // a participant's short id, or a group such as "users:strict"
	Role           string `json:"role"`              // none, consultative, decisive or other
	Rule           uint32 `json:"rule"`              // number of the rule that determined the role
	Reason         string `json:"reason"`            // stable code of the reason for the role
	RoleAtDecision string `json:"role_at_decision"`  // the role when voting closed, ignoring later events
	Power          string `json:"power,omitempty"`   // Banzhaf voting power as a fraction, such as "5/16"
	Shapley        string `json:"shapley,omitempty"` // Shapley-Shubik power index as a fraction
	// Pivotal says whether voting differently would have changed the outcome: true, false or "suppressed".
	Pivotal  any      `json:"pivotal,omitempty"`
	Flags    []string `json:"flags"`              // codes of further observations, which do not affect the role
	CanStop  bool     `json:"can_stop,omitempty"` // a single objection or veto can block the proposal
	Evidence []uint64 `json:"evidence"`           // event log sequence numbers that the role is based on
}

// AnswerOf converts the API's ListRoles response to the audit result that the command line and the server publish.
func AnswerOf(response *apiv1.ListRolesResponse) *Answer {
	answer := &Answer{
		Rules: response.Rules, AsOf: response.AsOf.AsTime().UTC().Truncate(time.Second),
		Decisions: []AnswerDecision{}, // never null in JSON
	}
	if response.KnownAt != nil {
		knownAt := response.KnownAt.AsTime().UTC().Truncate(time.Second)
		answer.KnownAt = &knownAt
	}

	for _, d := range response.Decisions {
		decision := AnswerDecision{
			Department: d.Workspace, Initiative: d.Initiative, Session: d.Session, ID: d.Id,
			Outcome: fromProto[Outcome](d.Outcome), StatedOutcome: fromProto[Outcome](d.StatedOutcome),
			ClosedAt: d.ClosedAt.AsTime().UTC(), Winners: d.Winners, Tied: d.Tied, Roles: []AnswerRole{},
		}
		decision.Roles = append(decision.Roles, mapSlice(d.Roles, RoleOf)...)
		answer.Decisions = append(answer.Decisions, decision)
	}

	return answer
}

// RoleOf converts a judgement (the role of one person or group, with its reason) to the published output format.
func RoleOf(judgement *apiv1.Judgement) AnswerRole {
	role := AnswerRole{
		Who: judgement.Who, Role: judgement.Role, Rule: judgement.Rule, Reason: judgement.Reason,
		RoleAtDecision: judgement.RoleAtDecision, Power: judgement.Power, Shapley: judgement.Shapley,
		Flags: append([]string{}, judgement.Flags...), Evidence: append([]uint64{}, judgement.Evidence...), // never null
		CanStop: judgement.CanStop,
	}

	switch judgement.Pivotal { // whether voting differently would have changed the outcome
	case "true", "false":
		role.Pivotal = judgement.Pivotal == "true"
	case "": // omitted
	default: // "suppressed"
		role.Pivotal = judgement.Pivotal
	}

	return role
}

// WriteJSON writes the audit result as one indented JSON object.
func (a *Answer) WriteJSON(w io.Writer) error {
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", " ")
	return encoder.Encode(a)
}

// WriteCSV writes the audit result as CSV, with one row for each person or group in each decision. The column names
// follow the keys of the JSON format.
func (a *Answer) WriteCSV(w io.Writer) error {
	header := []string{
		"department", "initiative", "session", "decision", "outcome", "closed_at", "who", "role", "rule", "reason",
		"role_at_decision", "power", "shapley", "pivotal", "flags", "evidence", "as_of", "rules",
	}
	auditColumns := []string{a.AsOf.Format(time.RFC3339), a.Rules} // the same in every row
	if a.KnownAt != nil {
		// known_at comes last, so that the other columns keep their positions.
		header = append(header, "known_at")
		auditColumns = append(auditColumns, a.KnownAt.Format(time.RFC3339))
	}

	rows := [][]string{header}
	for _, decision := range a.Decisions {
		decisionColumns := []string{
			decision.Department, decision.Initiative, decision.Session, decision.ID,
			string(decision.Outcome), decision.ClosedAt.Format(time.RFC3339),
		}
		for _, role := range decision.Roles {
			pivotal := ""
			if role.Pivotal != nil {
				pivotal = fmt.Sprint(role.Pivotal)
			}

			evidence := mapSlice(role.Evidence, func(sequence uint64) string { return strconv.FormatUint(sequence, 10) })
			roleColumns := []string{
				role.Who, role.Role, strconv.Itoa(int(role.Rule)), role.Reason, role.RoleAtDecision,
				role.Power, role.Shapley, pivotal, strings.Join(role.Flags, " "), strings.Join(evidence, " "),
			}
			rows = append(rows, slices.Concat(decisionColumns, roleColumns, auditColumns))
		}
	}

	return csv.NewWriter(w).WriteAll(rows)
}
