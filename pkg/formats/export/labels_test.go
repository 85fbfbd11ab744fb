package export_test

import (
	"strings"
	"testing"

	"tavolo/pkg/formats/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// A key without a text gives a sentence that contains the key.
func TestEveryColumnHasALabel(t *testing.T) {
	t.Parallel()

	evaluation := &export.Evaluation{Roles: &apiv1.ListRolesResponse{}}
	for _, table := range evaluation.Document().Tables {
		if strings.Contains(table.En, "table/") {
			t.Errorf("label of table %s = %q, want a text of the catalogue", table.Name, table.En)
		}

		for _, column := range table.Columns {
			if strings.Contains(column.En, "/"+column.Name) || strings.Contains(column.En, "share/") {
				t.Errorf("label of %s.%s = %q, want a text of the catalogue", table.Name, column.Name, column.En)
			}
		}
	}
}

func TestValueLabelsHaveTheWordsOfThePages(t *testing.T) {
	t.Parallel()

	evaluation := &export.Evaluation{Roles: &apiv1.ListRolesResponse{}}
	labels := map[string]string{}
	for _, column := range evaluation.DocumentOf("decisions").Tables[0].Columns {
		for _, value := range column.Values {
			labels[column.Name+"="+value.Code] = value.It
		}
	}

	assertEqual(t, "label of done", labels["label=done"], "Attuata")
}
