package export_test

import (
	"slices"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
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
