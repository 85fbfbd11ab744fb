package report

import (
	"testing"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestTable3GivesToolsAsAMinimum(t *testing.T) {
	t.Parallel()

	rows := []*apiv1.Table3Row{
		{Item: "tools", Option: "no"}, {Item: "tools", Option: "yes", Answerable: true, Evidenced: shareOf(2, 11, "18.2")},
	}
	table := report{"en", sampleTerritory()}.table3Question(rows, &apiv1.GetTable3Response{})[0].Table

	doctest.Want(t, "no", doc.PlainText(table.Rows[0][1]), "Not recorded")
	doctest.Want(t, "yes", doc.PlainText(table.Rows[1][1]), "At least 2 of 11")
}
