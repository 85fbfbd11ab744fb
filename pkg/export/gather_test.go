package export

import (
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestDescribeFilter_NamesAGroupCalledUnspecified(t *testing.T) {
	t.Parallel()

	const want = "initiative = unspecified"
	if got := describeFilter(&apiv1.ListRoleLedgerRequest{Initiative: "unspecified"}); got != want {
		t.Errorf("describeFilter = %q, want %q", got, want)
	}

	cited := &apiv1.ListRoleLedgerRequest{Initiative: "unspecified", Period: &apiv1.EvidencePeriod{LatestLabels: true}}
	if got := describeFilter(cited); got != "" {
		t.Errorf("describeFilter in version 1 of the figures = %q, want no filter", got)
	}
}
