package export_test

import (
	"context"
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// sevenVoters answers every query for a decision with the same vote: 4 for, 3 against.
type sevenVoters struct{ export.Asker }

func (sevenVoters) GetDecision(_ context.Context, req *apiv1.GetDecisionRequest) (*apiv1.DecisionView, error) {
	decision := &apiv1.DecisionView{
		Id: req.Decision, Phase: apiv1.DecisionPhase_DECISION_PHASE_CLOSED, Tally: &eventv1.Tally{For: 4, Against: 3},
	}
	for participant := range strings.SplitSeq("abcdefg", "") {
		decision.Electors = append(decision.Electors, &eventv1.Elector{
			Participant: participant, Constituency: "user", Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1,
		})
	}

	return decision, nil
}

// A document of several departments hides what the strictest of them hides.
func TestLargestThresholdAppliesToSeveralDepartments(t *testing.T) {
	t.Parallel()

	for _, tc := range []struct {
		departments []string
		shown       bool
		method      string
	}{
		{[]string{"usual"}, true, "below five"},
		{[]string{"usual", "low"}, true, "below five"},
		{[]string{"usual", "high"}, false, "below ten"},
	} {
		evaluation := emptyEvaluation()
		evaluation.Workspaces.Workspaces = []*apiv1.WorkspaceView{
			{Id: "usual"}, {Id: "low", SmallCells: 3}, {Id: "high", SmallCells: 10},
		}
		evaluation.Roles.Decisions = []*apiv1.DecisionRoles{{Workspace: "usual", Initiative: "csm", Session: "s", Id: "d"}}
		evaluation.Findings.Findings = []*apiv1.FindingView{
			{Workspace: "usual", Code: "entitled_absent", People: 7, At: timestamppb.New(testTime)},
		}
		for _, id := range tc.departments {
			evaluation.Departments.Rows = append(evaluation.Departments.Rows, &apiv1.LedgerRow{Key: id})
		}

		votes, err := export.Votes(t.Context(), sevenVoters{}, evaluation, nil)
		if err != nil {
			t.Fatal(err)
		}

		if shown := votes.Votes[0].Told.Tally != nil; shown != tc.shown {
			t.Errorf("%v: ballots shown = %t, want %t", tc.departments, shown, tc.shown)
		}

		accept := func(context.Context, *peoplev1.ReleaseRequest) error { return nil }
		if err := evaluation.Release(t.Context(), accept); err != nil {
			t.Fatal(err)
		}

		people := evaluation.DocumentOf("findings").Tables[0].Rows[0][5]
		if _, hidden := people.(export.Suppressed); hidden == tc.shown {
			t.Errorf("%v: people of the finding = %#v, want shown = %t", tc.departments, people, tc.shown)
		}

		method := evaluation.Document().Method
		if got := method[len(method)-1].En; !strings.Contains(got, tc.method) {
			t.Errorf("%v: method = %q, want it to contain %q", tc.departments, got, tc.method)
		}
	}
}
