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
