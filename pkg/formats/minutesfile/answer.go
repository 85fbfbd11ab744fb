package minutesfile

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
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// This file defines the published output format of `tavolo audit` and `tavolo roles` (see AnswerSchema). The command
// line and the server write the same object.

// Answer is an audit report. It lists how much say each person and group had in each requested decision, as a role such
// as decisive or consultative.
type Answer struct {
	// Rules is a version string. It identifies the algorithm that computed each person's role in the report.
	Rules string `json:"rules"`
	// AsOf is the time for which the roles were computed. Events that occurred later are ignored.
	AsOf time.Time `json:"as_of"`
	// KnownAt limits the result to the events that had been recorded by that time. It is nil if the roles were computed
	// from a minutes file instead of the event log.
	KnownAt   *time.Time       `json:"known_at,omitempty"`
	Decisions []AnswerDecision `json:"decisions"`
}

// AnswerDecision is a report entry, not an action. It describes one decision in an audit report (Answer), with the role
// that each person and group had in the decision.
type AnswerDecision struct {
	Department string  `json:"department"`
	Initiative string  `json:"initiative"`
	Session    string  `json:"session"`
	ID         string  `json:"id"`
	Outcome    Outcome `json:"outcome"`
	// StatedOutcome is the audited decision's outcome as written in the minutes. It may be empty or differ from
	// Outcome.
	StatedOutcome Outcome `json:"stated_outcome,omitempty"`
	// Winners are the ids of the adopted options, in the order in which they won.
	Winners []string `json:"winners,omitempty"`
	// Tied are the ids of the options whose tie leaves the decision unresolved.
	Tied     []string     `json:"tied,omitempty"`
	ClosedAt time.Time    `json:"closed_at"`
	Roles    []AnswerRole `json:"roles"`
	// Course is only in the CSV format, because answer.schema.json admits no further keys.
	Course AnswerCourse `json:"-"`
}

// AnswerCourse says whose outcome a decision is, and what came of it. Its codes are those of the decision's summary.
type AnswerCourse struct {
	Kind, Label, Addressee, SentAt, Answer, AnswerSource string
}

func courseOf(summary *feedv1.Summary) AnswerCourse {
	request := summary.GetRequest()
	course := AnswerCourse{
		Kind: summary.GetKind(), Label: summary.GetLabel(),
		Addressee: request.Addressee(), Answer: request.GetAnswer(), AnswerSource: request.AnswerSource(),
	}
	if sentAt := request.GetSentAt(); sentAt != nil {
		course.SentAt = sentAt.AsTime().Format(time.RFC3339)
	}
	return course
}

// AnswerRole is one row of an audit report: how much say a person or group had in a decision. See docs/rules/roles.md.
type AnswerRole struct {
	// Who is the subject of this audit report row: a participant id such as "u1", or a group id such as "users:strict".
	Who            string `json:"who"`
	Role           string `json:"role"`              // none, consultative, decisive or other
	Rule           uint32 `json:"rule"`              // number of the rule that determined the role
	Reason         string `json:"reason"`            // stable code of the reason for the role
	RoleAtDecision string `json:"role_at_decision"`  // the role when voting closed, ignoring later events
	Power          string `json:"power,omitempty"`   // Banzhaf voting power as a fraction, such as "5/16"
	Shapley        string `json:"shapley,omitempty"` // Shapley-Shubik power index as a fraction
	// Pivotal says whether voting differently would have changed the outcome: true, false or "suppressed".
	Pivotal  any      `json:"pivotal,omitempty"`
	Flags    []string `json:"flags"`              // codes of further observations, which do not affect the role
	CanStop  bool     `json:"can_stop,omitempty"` // audit finding: one objection or veto can block the proposal
	Evidence []uint64 `json:"evidence"`           // event log sequence numbers that the role is based on
}

// AnswerOf builds an audit report (Answer) from a ListRoles response. The command line and the server publish it.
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
			Course: courseOf(d.Summary),
		}
		decision.Roles = append(decision.Roles, mapSlice(d.Roles, RoleOf)...)
		answer.Decisions = append(answer.Decisions, decision)
	}

	return answer
}

// RoleOf converts an API judgement to a row of the audit report (AnswerRole). A judgement says how much say one person
// or group had in a decision, and why. See AnswerRole for the fields.
func RoleOf(judgement *apiv1.Judgement) AnswerRole {
	role := AnswerRole{
		Who: judgement.Who, Role: judgement.Role, Rule: judgement.Rule, Reason: judgement.Reason,
		RoleAtDecision: judgement.RoleAtDecision, Power: judgement.Power, Shapley: judgement.Shapley,
		Flags: append([]string{}, judgement.Flags...), Evidence: append([]uint64{}, judgement.Evidence...), // never null
		CanStop: judgement.CanStop,
	}

	switch judgement.Pivotal {
	case "true", "false":
		role.Pivotal = judgement.Pivotal == "true"
	case "":
	default:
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

// WriteCSV writes the audit report a as CSV, with one row for each person or group in each decision. The columns are
// named like the JSON keys: "rule" is the number of the rule that gave the role, "rules" is the version of the rule
// set, and "evidence" lists the sequence numbers of the supporting events.
func (a *Answer) WriteCSV(w io.Writer) error {
	header := []string{
		"department", "initiative", "session", "decision", "outcome", "closed_at", "who", "role", "rule", "reason",
		"role_at_decision", "power", "shapley", "pivotal", "flags", "evidence", "as_of", "rules",
	}
	auditColumns := []string{a.AsOf.Format(time.RFC3339), a.Rules}
	if a.KnownAt != nil {
		header = append(header, "known_at")
		auditColumns = append(auditColumns, a.KnownAt.Format(time.RFC3339))
	}

	// New columns come last, so that the others keep their positions.
	header = append(header, "outcome_kind", "label", "addressee", "sent_at", "request_answer", "answer_source")

	rows := [][]string{header}
	for _, decision := range a.Decisions {
		decisionColumns := []string{
			decision.Department, decision.Initiative, decision.Session, decision.ID,
			string(decision.Outcome), decision.ClosedAt.Format(time.RFC3339),
		}
		course := decision.Course
		courseColumns := []string{
			course.Kind, course.Label, course.Addressee, course.SentAt, course.Answer, course.AnswerSource,
		}

		for _, role := range decision.Roles {
			pivotalCell := ""
			if role.Pivotal != nil {
				pivotalCell = fmt.Sprint(role.Pivotal)
			}

			evidence := mapSlice(role.Evidence, func(sequence uint64) string { return strconv.FormatUint(sequence, 10) })
			roleColumns := []string{
				role.Who, role.Role, strconv.Itoa(int(role.Rule)), role.Reason, role.RoleAtDecision,
				role.Power, role.Shapley, pivotalCell, strings.Join(role.Flags, " "), strings.Join(evidence, " "),
			}
			rows = append(rows, slices.Concat(decisionColumns, roleColumns, auditColumns, courseColumns))
		}
	}

	return csv.NewWriter(w).WriteAll(rows)
}
