package export_test

import (
	"bytes"
	"encoding/csv"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// column returns the cells of a column in a file with labels.
func column(t *testing.T, e *export.Evaluation, table, name, lang string) (cells []string) {
	t.Helper()

	x := e.DocumentOf(table).Tables[0]
	var b bytes.Buffer
	if err := (export.CSV{Labels: true, Lang: lang}).Write(&b, &x); err != nil {
		t.Fatal(err)
	}

	rows, err := csv.NewReader(&b).ReadAll()
	if err != nil {
		t.Fatal(err)
	}

	for i, c := range x.Columns {
		for _, row := range rows[1:] {
			if c.Name == name {
				cells = append(cells, row[i])
			}
		}
	}

	return cells
}

func TestDepartments_SameNameHasDistinctColumn(t *testing.T) {
	t.Parallel()
	e := &export.Evaluation{
		Roles: &apiv1.ListRolesResponse{AsOf: timestamppb.New(at)},
		Workspaces: &apiv1.ListWorkspacesResponse{Workspaces: []*apiv1.WorkspaceView{
			{Id: "a", Name: "Salute mentale", Apart: "Lazio"}, {Id: "b", Name: "Salute mentale", Apart: "Umbria"}, {Id: "c", Name: "Ovest"},
		}},
		Departments: &apiv1.ListRoleLedgerResponse{Rows: []*apiv1.LedgerRow{
			{Key: "a", Role: "none"}, {Key: "b", Role: "none"}, {Key: "c", Role: "none"},
		}},
	}

	equal(t, column(t, e, "departments", "name", "it"), "Salute mentale", "Salute mentale", "Ovest")
	equal(t, column(t, e, "departments", "distinct_name", "it"), "Salute mentale (Lazio)", "Salute mentale (Umbria)", "Ovest")
}

func TestFindings_SayWhetherACorrectionHasAReason(t *testing.T) {
	t.Parallel()
	finding := func(r *apiv1.Replacement) *apiv1.FindingView {
		return &apiv1.FindingView{Workspace: "a", Code: "rewritten", At: timestamppb.New(at), Replacement: r}
	}

	e := &export.Evaluation{
		Roles: &apiv1.ListRolesResponse{AsOf: timestamppb.New(at)}, Departments: &apiv1.ListRoleLedgerResponse{},
		Findings: &apiv1.ListFindingsResponse{Findings: []*apiv1.FindingView{
			finding(&apiv1.Replacement{WithoutReason: true}), finding(&apiv1.Replacement{Reason: "Il verbale era incompleto."}),
			finding(&apiv1.Replacement{}), finding(nil), // the reason of the third was erased
		}},
	}

	equal(t, column(t, e, "findings", "correction_reason", "it"), "Nessun motivo indicato", "Indicato", "Indicato", "")
	equal(t, column(t, e, "findings", "correction_reason", "en"), "No reason was given", "Given", "Given", "")
}

func equal(t *testing.T, got []string, want ...string) {
	t.Helper()
	for i := range max(len(got), len(want)) {
		if i >= len(got) || i >= len(want) || got[i] != want[i] {
			t.Fatalf("got %q, want %q", got, want)
		}
	}
}
