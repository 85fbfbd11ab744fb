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

	judged := func(who, role, reason string) *apiv1.Judgement {
		return &apiv1.Judgement{Who: who, Role: role, RoleAtDecision: role, Reason: reason, Rule: 13}
	}

	decision := func(workspace, id string, roles ...*apiv1.Judgement) *apiv1.DecisionRoles {
		return &apiv1.DecisionRoles{Workspace: workspace, Initiative: "csm", Session: "s", Id: id, ClosedAt: timestamppb.New(at), Roles: roles,
			SessionKind: eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP}
	}

	e := &export.Evaluation{Roles: &apiv1.ListRolesResponse{AsOf: timestamppb.New(at), Decisions: []*apiv1.DecisionRoles{
		decision("a", "d1", judged("users:broad", "decisive", "binding_vote"), judged("users:strict", "none", "absent"), judged("constituency:user", "none", "absent")),
		decision("b", "d1", judged("users:broad", "decisive", "binding_vote")),
	}}}
	tables := e.Document().Tables

	long, wide := tables[0], tables[slices.IndexFunc(tables, func(t export.Table) bool { return t.Name == "decisions" })]
	if wide.Name != "decisions" || len(wide.Rows) != 2 || len(long.Rows) != 3 {
		t.Fatalf("%s: %d lines of %d", wide.Name, len(wide.Rows), len(long.Rows))
	}
	if err := wide.Check(); err != nil {
		t.Error(err)
	}

	cell := func(row int, name string) any {
		for i, c := range wide.Columns {
			if c.Name == name {
				return wide.Rows[row][i]
			}
		}
		t.Fatalf("no column %s", name)
		return nil
	}

	if cell(0, "strict_role") != "none" || cell(0, "broad_role") != "decisive" || cell(0, "strict_reason") != "absent" || cell(1, "strict_role") != nil || cell(1, "broad_role") != "decisive" || cell(1, "workspace") != "b" || cell(1, "session_kind") != "focus_group" {
		t.Errorf("%v", wide.Rows)
	}
}
