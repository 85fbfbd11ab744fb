package report

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
)

func TestTable3NeverSaysNoOnTools(t *testing.T) {
	t.Parallel()

	for _, test := range []struct {
		withTools uint32
		knownAt   *timestamppb.Timestamp
		no, yes   string
	}{
		{0, nil, "Not recorded", "Not recorded"},
		{2, nil, "Not recorded", "At least 2 of 11"},
		{2, &timestamppb.Timestamp{Seconds: 1}, "Not recorded", "At least 2 of 11"},
	} {
		row := func(option string, n uint32) *apiv1.Table3Row {
			return &apiv1.Table3Row{Item: "tools", Option: option, Answerable: true, Missing: 1, Evidenced: &apiv1.TableShare{N: n, Of: 10}}
		}
		input := sampleTerritory()
		input.Filter = &apiv1.ListRoleLedgerRequest{Period: &apiv1.EvidencePeriod{KnownAt: test.knownAt}}
		rows := []*apiv1.Table3Row{row("no", 10-test.withTools), row("yes", test.withTools)}

		table := newTerritoryReport("en", input).table3Question(rows, &apiv1.GetTable3Response{})[0].Table
		for i, want := range []string{test.no, test.yes} {
			if got := doc.PlainText(table.Rows[i][1]); !strings.HasPrefix(got, want) {
				t.Errorf("%s = %q, want %q", rows[i].Option, got, want)
			}
		}
	}
}
