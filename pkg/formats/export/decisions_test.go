package export_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestDocument_DecisionsTableCombinesBothViews(t *testing.T) {
	t.Parallel()

	judgement := func(who, role, reason string) *apiv1.Judgement {
		return &apiv1.Judgement{Who: who, Role: role, RoleAtDecision: role, Reason: reason, Rule: 13}
	}

	decision := func(workspace, id string, roles ...*apiv1.Judgement) *apiv1.DecisionRoles {
		return &apiv1.DecisionRoles{
			Workspace: workspace, Initiative: "csm", Session: "s", Id: id, ClosedAt: timestamppb.New(testTime), Roles: roles,
			SessionKind: eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP,
		}
	}

	e := emptyEvaluation()
	e.Roles.Decisions = []*apiv1.DecisionRoles{
		decision("a", "d1", judgement("users:broad", "decisive", "binding_vote"),
			judgement("users:strict", "none", "absent"), judgement("constituency:user", "none", "absent")),
		decision("b", "d1", judgement("users:broad", "decisive", "binding_vote")),
	}

	long, wide := e.DocumentOf("roles").Tables[0], e.DocumentOf("decisions").Tables[0]
	if wide.Name != "decisions" || len(wide.Rows) != 2 || len(long.Rows) != 3 {
		t.Fatalf("got %d rows in %s and %d in roles, want 2 and 3", len(wide.Rows), wide.Name, len(long.Rows))
	}
	if err := wide.Check(); err != nil {
		t.Error(err)
	}

	for name, want := range map[string][]any{
		"strict_role": {"none", nil}, "broad_role": {"decisive", "decisive"}, "strict_reason": {"absent", nil},
		"workspace": {"a", "b"}, "session_kind": {"focus_group", "focus_group"},
	} {
		i := slices.IndexFunc(wide.Columns, func(c export.Column) bool { return c.Name == name })
		if i < 0 {
			t.Fatalf("no column %s", name)
		}
		assertEqual(t, "column "+name, []any{wide.Rows[0][i], wide.Rows[1][i]}, want)
	}
}

// Citations state the checksum of this file.
func TestCitedDecisionsKeepTheirColumns(t *testing.T) {
	t.Parallel()

	want := strings.Fields(`workspace region initiative session decision scope area stage closed_on outcome strict_role
		strict_role_at_decision strict_rule strict_reason strict_power strict_flags strict_counted
		strict_can_prevent strict_can_decide strict_prevent strict_initiate broad_role
		broad_role_at_decision broad_rule broad_reason broad_power broad_flags broad_counted
		broad_can_prevent broad_can_decide broad_prevent broad_initiate session_kind matter matter_assumed label`)

	e := emptyEvaluation()
	e.Roles.Decisions = []*apiv1.DecisionRoles{{
		ClosedAt: timestamppb.New(testTime),
		Roles:    []*apiv1.Judgement{{Who: "users:strict", Role: "none", RoleAtDecision: "none", Reason: "absent"}},
	}}

	var file strings.Builder
	if err := (export.CSV{}).Write(&file, new(e.CitedDecisions())); err != nil {
		t.Fatal(err)
	}

	header, _, _ := strings.Cut(file.String(), "\r\n")
	assertEqual(t, "columns", strings.Split(header, ","), want)
}

func TestFilesSayWhatCameOfARequest(t *testing.T) {
	t.Parallel()

	const plans = eventv1.Matter_MATTER_PLANS
	at := timestamppb.New(time.Date(2026, 3, 4, 23, 30, 0, 0, time.UTC))
	e := emptyEvaluation()
	for _, summary := range []*feedv1.Summary{
		{Kind: "request", Label: "waiting", Request: &feedv1.RequestSummary{SentAt: at}, Matter: plans},
		{Kind: "request", Label: "accepted_in_part", Request: &feedv1.RequestSummary{
			ToOtherBody: true, Body: "Comune", Answer: "in_part", AnsweredAt: at, WrittenDown: true, Reason: "Only one.",
		}},
		{Kind: "outside", Label: "decided_by_others", Outside: &feedv1.OutsideSummary{
			Heard: true, Followed: eventv1.Followed_FOLLOWED_IN_PART,
		}},
	} {
		e.Roles.Decisions = append(e.Roles.Decisions, &apiv1.DecisionRoles{
			Id: summary.Label, ClosedAt: at, Outcome: eventv1.Outcome_OUTCOME_ADOPTED, Summary: summary,
			Roles: []*apiv1.Judgement{
				{Who: "users:strict", Role: "none", RoleAtDecision: "none", Reason: "absent"},
				{Who: "standing:present", Role: "none", RoleAtDecision: "none", Reason: "absent"},
			},
		})
	}
	e.Roles.Decisions[0].Matter, e.Roles.Decisions[2].Matter = plans, plans

	endings := []string{
		",origin,outcome_kind,label,addressee,sent_on,request_answer,request_answered_on,answer_source,followed," +
			"matter,matter_assumed",
		",request,waiting,management,2026-03-05,,,,,plans,no",
		",request,accepted_in_part,other_body,,in_part,2026-03-05,written_down,,,",
		",outside,decided_by_others,,,,,,in_part,plans,yes",
	}
	for _, document := range []*export.Document{e.DocumentOf("roles"), e.DocumentOf("decisions"), e.Open()} {
		var codes, labels strings.Builder
		table := &document.Tables[0]
		if err := errors.Join(
			export.CSV{}.Write(&codes, table), export.CSV{Labels: true, Lang: export.English}.Write(&labels, table),
		); err != nil {
			t.Fatal(err)
		}

		for i, line := range strings.Fields(codes.String()) {
			if table.Name == "decisions" && table.Columns[len(table.Columns)-1].Name == "name" {
				line = line[:strings.LastIndex(line, ",")]
			}
			if !strings.HasSuffix(line, endings[i]) {
				t.Errorf("%s, line %d = %q, want it to end in %q", table.Name, i, line, endings[i])
			}
		}
		if strings.Contains(labels.String(), "Approved") {
			t.Errorf("%s calls something approved that the group did not decide:\n%s", table.Name, &labels)
		}
	}
}

func TestDecisionsHaveTheSameColumnsWithKnownAt(t *testing.T) {
	t.Parallel()

	columnNames := func(knownAt *timestamppb.Timestamp) (names []string) {
		e := &export.Evaluation{Roles: &apiv1.ListRolesResponse{}, KnownAt: knownAt}
		for _, column := range e.DocumentOf("decisions").Tables[0].Columns {
			names = append(names, column.Name)
		}
		return names
	}

	today := columnNames(nil)
	assertEqual(t, "last column", today[len(today)-1], "name")
	assertEqual(t, "columns with knownAt", columnNames(timestamppb.New(testTime)), today)
}
