package export_test

import (
	"context"
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/export"
	"tavolo/pkg/releases"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// sevenVoters answers every query for a decision with the same vote: 4 for, 3 against.
type sevenVoters struct{ export.Asker }

func (sevenVoters) GetDecision(_ context.Context, q *apiv1.GetDecisionRequest) (*apiv1.DecisionView, error) {
	d := &apiv1.DecisionView{
		Id: q.Decision, Phase: apiv1.DecisionPhase_DECISION_PHASE_CLOSED, Tally: &eventv1.Tally{For: 4, Against: 3},
	}
	for _, who := range strings.Split("abcdefg", "") {
		d.Electors = append(d.Electors, &eventv1.Elector{
			Participant: who, Constituency: "user", Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1,
		})
	}

	return d, nil
}

// A document of several departments hides what the strictest of them hides.
func TestLargestThresholdAppliesToSeveralDepartments(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		departments []string
		shown       bool
		method      string
	}{{[]string{"usual"}, true, "below five"}, {[]string{"usual", "low"}, true, "below five"}, {
		[]string{"usual", "high"}, false, "below ten",
	}} {
		e := &export.Evaluation{
			Workspaces: &apiv1.ListWorkspacesResponse{Workspaces: []*apiv1.WorkspaceView{
				{Id: "usual"}, {Id: "low", SmallCells: 3}, {Id: "high", SmallCells: 10},
			}},
			Departments: &apiv1.ListRoleLedgerResponse{},
			Roles: &apiv1.ListRolesResponse{
				AsOf:      timestamppb.New(at),
				Decisions: []*apiv1.DecisionRoles{{Workspace: "usual", Initiative: "csm", Session: "s", Id: "d"}},
			},
			Findings: &apiv1.ListFindingsResponse{Findings: []*apiv1.FindingView{{
				Workspace: "usual", Code: "entitled_absent", People: 7, At: timestamppb.New(at),
			}}},
		}

		for _, id := range c.departments {
			e.Departments.Rows = append(e.Departments.Rows, &apiv1.LedgerRow{Key: id})
		}

		votes, err := export.Votes(t.Context(), sevenVoters{}, e, nil)
		if err != nil {
			t.Fatal(err)
		}

		if told := votes.Votes[0].Told.Tally != nil; told != c.shown {
			t.Errorf("%v: the ballots are shown: %v", c.departments, told)
		}

		store, err := releases.Open(t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = store.Close() })

		if err := e.Release(t.Context(), store); err != nil {
			t.Fatal(err)
		}

		for _, table := range e.Document().Tables {
			if table.Name != "findings" {
				continue
			}
			row := table.Rows[0]
			if _, hidden := row[5].(export.Suppressed); hidden == c.shown {
				t.Errorf("%v: the people of the finding: %v", c.departments, row)
			}
		}

		method := e.Document().Method
		if got := method[len(method)-1].En; !strings.Contains(got, c.method) {
			t.Errorf("%v: %s", c.departments, got)
		}
	}
}
