package export_test

import (
	"bytes"
	"encoding/csv"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func assertColumn(t *testing.T, e *export.Evaluation, tableName, name, lang string, want ...string) {
	t.Helper()

	table := e.DocumentOf(tableName).Tables[0]
	var b bytes.Buffer
	if err := (export.CSV{Labels: true, Lang: lang}).Write(&b, &table); err != nil {
		t.Fatal(err)
	}

	rows, err := csv.NewReader(&b).ReadAll()
	if err != nil {
		t.Fatal(err)
	}

	var cells []string
	for i, c := range table.Columns {
		for _, row := range rows[1:] {
			if c.Name == name {
				cells = append(cells, row[i])
			}
		}
	}

	assertEqual(t, tableName+"."+name, cells, want)
}

func TestDepartments_SameNameHasDistinctColumn(t *testing.T) {
	t.Parallel()
	e := emptyEvaluation()
	e.Workspaces.Workspaces = []*apiv1.WorkspaceView{
		{Id: "a", Name: "Salute mentale", Apart: "Lazio"}, {Id: "b", Name: "Salute mentale", Apart: "Umbria"},
		{Id: "c", Name: "Ovest"},
	}
	e.Departments.Rows = []*apiv1.LedgerRow{{Key: "a"}, {Key: "b"}, {Key: "c"}}

	assertColumn(t, e, "departments", "name", "it", "Salute mentale", "Salute mentale", "Ovest")
	assertColumn(t, e, "departments", "distinct_name", "it", "Salute mentale (Lazio)", "Salute mentale (Umbria)", "Ovest")
}

func TestFindings_SayWhetherACorrectionHasAReason(t *testing.T) {
	t.Parallel()
	finding := func(r *apiv1.Replacement) *apiv1.FindingView {
		return &apiv1.FindingView{Workspace: "a", Code: "rewritten", At: timestamppb.New(testTime), Replacement: r}
	}

	e := emptyEvaluation()
	e.Findings.Findings = []*apiv1.FindingView{
		finding(&apiv1.Replacement{WithoutReason: true}), finding(&apiv1.Replacement{Reason: "Il verbale era incompleto."}),
		finding(&apiv1.Replacement{}), finding(nil), // the reason of the third was erased
	}

	assertColumn(t, e, "findings", "correction_reason", "it", "Nessun motivo indicato", "Indicato", "Indicato", "")
	assertColumn(t, e, "findings", "correction_reason", "en", "No reason was given", "Given", "Given", "")
}
